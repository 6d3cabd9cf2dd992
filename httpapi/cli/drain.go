package cli

import (
	"fmt"
	"strings"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/screen"
)

// DrainCmd moves all files off a node.
type DrainCmd struct {
	Remote
	Node string `arg:"" help:"Name or id of the node."`
	Wait bool   `default:"true" negatable:"" help:"Show progress and wait until the node is empty."`
	Undo bool   `help:"Cancel the drain, so that the node accepts files and conversions again."`
}

// Help is shown by --help.
func (DrainCmd) Help() string {
	return `The node gets no new files and no new tasks, and the other nodes copy its files.
Keep it running until it is empty; then you can stop and remove it. It stays drained
after a restart, until you use --undo. You cannot drain a node whose disk is failing or
read-only: the other nodes automatically restore its files from other copies. For
administrators.

    malla nodes drain attic
    malla nodes drain attic --no-wait
    malla nodes drain attic --undo`
}

// Run starts or undoes the drain and, by default, waits until the node is empty.
func (c DrainCmd) Run(env *Env, s *session) error {
	if c.Undo {
		if err := s.UndrainNode(env.ctx, c.Node); err != nil {
			return err
		}
		return c.print(env, "", "accepts files and conversions again")
	}
	if err := s.DrainNode(env.ctx, c.Node); err != nil {
		return err
	}
	if !c.Wait {
		return c.print(env, api.IsDraining, "is draining: run malla nodes to see when you can stop it")
	}
	if err := s.waitDrained(env, c.Node, c.JSON); err != nil {
		return err
	}
	return c.print(env, api.IsEmpty, "is empty: you can stop it now")
}

// waitDrained waits until the node is empty, showing progress.
func (s *session) waitDrained(env *Env, node string, quiet bool) error {
	bar := console.Output{Stderr: env.Stderr, JSON: quiet}.PercentBar(node)
	defer bar.Clear()
	most := uint64(1)
	return s.WaitDrained(env.ctx, node, func(n api.NodeStatus) {
		if what := waitReason(n); what != "" {
			bar.Describe(sanitize(node + ": " + what))
		}
		if n.Repair != nil {
			most = max(most, n.Repair.Bytes)
			bar.Set(int(100 - 100*n.Repair.Bytes/most))
		}
	})
}

// waitReason describes what a draining node is waiting for.
func waitReason(n api.NodeStatus) string {
	why := map[api.Waits]string{
		api.WaitsRoom:     "not enough nodes or free space to move the files: free up space or add a node",
		api.WaitsTasks:    "waiting for running conversions",
		api.WaitsDisk:     "its disk is failing or read-only: repair it to move the files",
		api.WaitsNode:     "not responding: keep it running until it is empty",
		api.WaitsReplaced: "replaced by another node: it will be removed once other nodes have its files",
		api.WaitsFolders:  "waiting for other nodes to copy its served folders",
		api.WaitsUploads:  "its waiting uploads must sync or be discarded: run malla waiting --all for a list",
		api.WaitsLook:     "checking for remaining files",
	}[n.Waits]
	switch {
	case n.Repair == nil:
		return why
	case why == "":
		return remainingText(n.Repair)
	}
	return remainingText(n.Repair) + "; " + why
}

func (c DrainCmd) print(env *Env, state api.Draining, what string) error {
	if c.JSON {
		return env.printJSON(struct {
			Node     string       `json:"node"`
			Draining api.Draining `json:"draining"`
		}{c.Node, state})
	}
	_, err := fmt.Fprintf(env.Stdout, "%s %s\n", sanitize(c.Node), what)
	return err
}

// remainingText describes how much a node still has to copy.
func remainingText(r *api.Repair) string {
	words := []string{screen.Count(int64(r.Chunks), "chunk"), size(int64(r.Bytes)) + " left"}
	if r.Seconds > 0 {
		words = append(words, "about "+(time.Duration(r.Seconds)*time.Second).String())
	}
	return strings.Join(words, ", ")
}
