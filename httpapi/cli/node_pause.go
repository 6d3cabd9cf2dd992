package cli

import (
	"cmp"
	"fmt"
	"strings"

	"malla/httpapi/api"
)

// NodeArg is the start of a command that changes one node.
type NodeArg struct {
	Remote
	Node string `arg:"" help:"Name or id of the node."`
}

// PauseCmd stops conversions on a node.
type PauseCmd struct{ NodeArg }

// Help is shown by --help.
func (PauseCmd) Help() string {
	return `The node's running tasks start again on other nodes, or wait. It still stores and serves
files, and stays paused after a restart. For administrators.

    malla nodes pause laptop`
}

// Run pauses the node.
func (c PauseCmd) Run(env *Env, s *session) error {
	return c.change(env, s, api.NodeChange{Paused: new(true)})
}

// ResumeCmd ends a node's pause.
type ResumeCmd struct{ NodeArg }

// Help is shown by --help.
func (ResumeCmd) Help() string {
	return `If the node has hours, they still apply. For administrators.

    malla nodes resume laptop`
}

// Run resumes the node.
func (c ResumeCmd) Run(env *Env, s *session) error {
	return c.change(env, s, api.NodeChange{Paused: new(false)})
}

// HoursCmd limits a node's conversions to certain hours.
type HoursCmd struct {
	NodeArg
	Hours string `arg:"" help:"Periods such as 22:00-07:00, separated by commas, or always."`
}

// Help is shown by --help.
func (HoursCmd) Help() string {
	return `The hours are in the time zone of the node's machine. When they end, the node finishes its
running tasks and starts no more. For administrators.

    malla nodes hours laptop 22:00-07:00
    malla nodes hours laptop 00:00-07:00,09:00-17:00
    malla nodes hours laptop always`
}

// Run sets the hours.
func (c HoursCmd) Run(env *Env, s *session) error {
	if c.Hours == "always" {
		c.Hours = ""
	}
	return c.change(env, s, api.NodeChange{Hours: &c.Hours})
}

func (c NodeArg) change(env *Env, s *session, change api.NodeChange) error {
	now, err := s.ChangeNode(env.ctx, c.Node, change)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(now)
	}
	_, err = fmt.Fprintln(env.Stdout, sanitize(c.Node+": "+cmp.Or(pauseText(now), "converts at any time")))
	return err
}

// pauseText describes a node's pause and hours, or returns "" if it has neither.
func pauseText(a api.Availability) string {
	var words []string
	if a.Faulty {
		words = append(words, "paused because it made wrong pictures")
	} else if a.Paused {
		words = append(words, "paused")
	}
	if a.OffHours {
		words = append(words, "outside its hours "+a.Hours+" "+a.TimeZone)
	} else if a.Hours != "" {
		words = append(words, "hours "+a.Hours+" "+a.TimeZone)
	}
	return strings.Join(words, ", ")
}

// availabilityRows returns the rows of malla status for nodes that only convert or have limits.
func availabilityRows(workers []api.Worker) (rows [][]string) {
	const mostNamed = 3
	var off []string
	for _, w := range workers {
		limits := pauseText(w.Availability)
		switch {
		case w.ConvertOnly && w.Status == api.Offline:
			off = append(off, w.ID)
		case w.ConvertOnly:
			rows = append(rows, []string{"Convert-only", w.ID + ": " + cmp.Or(limits, w.Status)})
		case limits != "":
			rows = append(rows, []string{"Note", w.ID + ": " + limits})
		}
	}
	if len(off) > mostNamed {
		return append(rows, []string{"Convert-only", fmt.Sprint(len(off), " nodes are off")})
	}
	for _, name := range off {
		rows = append(rows, []string{"Convert-only", name + ": off"})
	}
	return rows
}
