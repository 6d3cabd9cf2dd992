package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"malla/httpapi/api"
)

// LeaveCmd removes a running node from the mesh.
type LeaveCmd struct {
	Remote
	Node  string `arg:"" help:"Name or id of the node."`
	Force bool   `help:"Remove the node even if files in its served folders have no other copy. They are removed from the library, with their tags, playlists and links."`
}

// Help is shown by --help.
func (LeaveCmd) Help() string {
	return `Drains the node like malla nodes drain, then permanently removes it from the mesh and
stops its process. Keep it running until then. You cannot use its data directory again.
For administrators.

If the node serves folders (malla folders), the other nodes first copy their files. If files
have no other copy, the command lists them and changes nothing, unless you add --force. The
files on the disk are never deleted.

To take a node offline temporarily, just stop it: it stays a member.

    malla nodes leave attic`
}

// Run drains the node and removes it.
func (c LeaveCmd) Run(env *Env, s *session) error {
	folders, err := s.foldersOf(env, c.Node)
	if err != nil {
		return err
	}
	if !c.Force {
		if err := s.copyFolders(env, folders, c.JSON); err != nil {
			return err
		}
	}
	if err := s.DrainNode(env.ctx, c.Node); err != nil {
		return err
	}
	if !c.Force { // draining changes which nodes should hold the copies
		if err := s.copyFolders(env, folders, c.JSON); err != nil {
			return err
		}
	}
	remove := s.RemoveCopiedSource
	if c.Force {
		remove = s.RemoveSource
	}
	for _, f := range folders {
		if err := remove(env.ctx, f.ID); err != nil {
			return err
		}
	}
	if err := s.forgetOnceDrained(env, c.Node, c.JSON); err != nil {
		return err
	}
	return printForgotten(env, c.Node, c.JSON, "left the mesh")
}

// forgetOnceDrained waits until a node is empty, and removes it. The report that it is empty may be left from an earlier drain.
// The mesh refuses the removal when a newer one has arrived, so a refusal is a reason to wait again.
func (s *session) forgetOnceDrained(env *Env, node string, quiet bool) (err error) {
	const attempts = 3
	for range attempts {
		if err := s.waitDrained(env, node, quiet); err != nil {
			return err
		}
		err = s.ForgetNode(env.ctx, node, api.Safely)
		if api.StatusOf(err) != http.StatusConflict {
			break
		}
	}
	return err
}

// foldersOf returns the folders that a node serves.
func (s *session) foldersOf(env *Env, node string) (folders []api.Source, err error) {
	nodes, err := s.Nodes(env.ctx)
	if err != nil {
		return nil, err
	}
	all, err := s.Sources(env.ctx)
	for _, f := range all {
		if slices.ContainsFunc(nodes, func(n api.NodeStatus) bool { return n.Name == f.Node && (n.Name == node || n.ID == node) }) {
			folders = append(folders, f)
		}
	}
	return folders, err
}

// copyFolders waits until other nodes have copies of the files in the folders. If some files will
// not be copied, it fails at once and lists them.
func (s *session) copyFolders(env *Env, folders []api.Source, quiet bool) error {
	var losses []string
	for _, f := range folders {
		left, err := s.Uncopied(env.ctx, f.ID)
		if err != nil {
			return err
		}
		if left.Files > 0 {
			losses = append(losses, lossOf(f, left))
		}
	}
	for _, f := range folders {
		if len(losses) > 0 {
			break
		}
		left, err := s.waitCopied(env, f, quiet)
		if err != nil {
			return err
		}
		if left.Files > 0 {
			losses = append(losses, lossOf(f, left))
		}
	}
	if len(losses) > 0 {
		return fmt.Errorf("%s\nnothing was removed: use --force to remove the node anyway", strings.Join(losses, "\n"))
	}
	return nil
}

// ForgetCmd removes a dead node from the mesh.
type ForgetCmd struct {
	Remote
	Node  string `arg:"" help:"Name or id of the node."`
	Force bool   `help:"Remove the node even if it is running or its files have not been copied. Files that only it has are lost."`
}

// Help is shown by --help.
func (ForgetCmd) Help() string {
	return `Removes a node that is permanently offline. A minute after it stopped, the other
nodes begin to copy its files; until they have them all, the mesh refuses to remove it.
A removed node cannot rejoin with its old data: start it with an empty data
directory. For administrators.

A convert-only node may be running: it loses its access at once.

After malla recover or malla restore, it also stops the wait for an old node that has not
returned. The mesh reports files as lost only when no old node can still supply them.

    malla nodes forget attic
    malla nodes forget attic --force     # loses files that only it has`
}

// Run removes the node.
func (c ForgetCmd) Run(env *Env, s *session) error {
	how := api.Safely
	if c.Force {
		how = api.Forced
		fmt.Fprintf(env.Stderr, "Removing %s with --force: files that exist only on this node will be lost.\n", sanitize(c.Node))
	}
	if err := s.ForgetNode(env.ctx, c.Node, how); err != nil {
		return err
	}
	return printForgotten(env, c.Node, c.JSON, "is no longer a node of the mesh")
}

func printForgotten(env *Env, node string, asJSON bool, what string) error {
	if asJSON {
		return env.printJSON(struct {
			Node      string `json:"node"`
			Forgotten bool   `json:"forgotten"`
		}{node, true})
	}
	_, err := fmt.Fprintf(env.Stdout, "%s %s\n", sanitize(node), what)
	return err
}
