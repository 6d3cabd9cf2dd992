package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"malla/httpapi/cli"
	"malla/node"
)

// recoverCmd makes a new mesh from one surviving node.
type recoverCmd struct {
	Data   string `default:"data" env:"MALLA_DATA" placeholder:"DIR" help:"Data directory of the node. Stop the node first."`
	DryRun bool   `help:"Only show what this node has, to compare the remaining nodes."`
	Yes    bool   `help:"Create the new mesh, and confirm that the missing nodes are permanently lost."`
	Force  bool   `help:"With --yes: replace the old mesh even if a majority of it is running. Its nodes stop when they connect to this one, and lose their newer changes."`
	Log    string `placeholder:"DIR" help:"Use a Raft log that --rejoin moved aside (raft.damaged-…) instead of the current one."`
	Keep   string `name:"keep-unnamed" default:"7d" placeholder:"TIME" help:"How long to keep files that are not listed in the recovered state: 7d, 12h; 0 to not keep them. Ends early if all other nodes return and none has newer records."`
	JSON   bool   `name:"json" help:"Print the node's status as JSON."`
}

// Help is shown by malla recover --help.
func (recoverCmd) Help() string {
	return `Use this when a mesh has permanently lost a majority of its voting nodes and is
read-only. If those nodes are only turned off or unreachable, bring them back
instead: no recovery is needed.

 1. Stop all remaining nodes.
 2. Run malla recover --dry-run on each. Choose the node with the highest
    generation, then the highest term, then the highest entry. Changes that only
    lost nodes had confirmed are lost.
 3. Run malla recover --yes on that node, then start it as usual. It is now a
    single-node mesh. Its whole log is applied, even if no majority ever confirmed it.
 4. Start the other remaining nodes once with malla serve --rejoin --join ADDRESS.
    New nodes join as usual. The mesh copies chunks until there are enough copies again.

If malla serve --rejoin moved the log aside and the node has not received a new one
from the other nodes yet, the command restores that log.

Other nodes may have records of more files than this one. The new mesh therefore keeps
unknown files until all nodes have returned and none has newer records, or until
--keep-unnamed expires. Its log lists the nodes it is waiting for. To recover the records
of such a node, run malla recover --log on it, with the log that --rejoin moved aside.

The new mesh removes the other nodes and restarts their tasks. If a node of the old mesh
returns, it stops when it connects to this one, and tells you to use --rejoin.

If a majority of the old mesh is still running, nothing was lost, and this node stops at
startup: run malla serve --rejoin to bring it back. With --force, the other nodes stop
instead when they connect to this node, and lose their newer changes.

    malla recover --data /var/lib/malla --dry-run
    malla recover --data /var/lib/malla --yes`
}

// Run recovers the node or, with --dry-run, prints its state.
func (c recoverCmd) Run() error {
	keep, err := parseKeep(c.Keep)
	if err != nil {
		return err
	}
	r := node.Recover{Data: c.Data, Force: c.Force, Log: c.Log, Keep: keep, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)), CheckLog: checkLog()}
	if !c.DryRun && !c.Yes {
		return cli.Usage(
			"this creates a new single-node mesh, which all other nodes of the old mesh have to rejoin: see malla recover --help, compare the remaining nodes with --dry-run, then add --yes")
	}
	var s *node.Survivor
	if c.DryRun {
		s, err = r.Survey()
	} else {
		s, err = r.Run()
	}
	if err != nil {
		return err
	}
	if c.JSON {
		return json.NewEncoder(os.Stdout).Encode(s)
	}
	fmt.Printf("node %s: last entry %s of term %d, generation %d; voters: %s; known nodes: %s\n", s.ID,
		humanize.Comma(int64(s.Index)), s.Term, s.Generation, strings.Join(s.Voters, ", "), strings.Join(s.Nodes, ", "))
	if s.Aside != "" {
		fmt.Println("This is the log that --rejoin moved aside at " + s.Aside)
	}
	if c.Yes && !c.DryRun {
		fmt.Println("This node is now a single-node mesh: start it. Start the other remaining nodes with malla serve --rejoin --join ADDRESS")
		if keep > 0 {
			fmt.Printf("Unknown files are kept on disk until %s, or until all nodes have returned and none has newer records.\n",
				time.Now().Add(keep).Format(time.DateTime))
		}
	}
	return nil
}

// parseKeep parses the flag --keep-unnamed. It returns -1 for 0, which keeps nothing.
func parseKeep(text string) (time.Duration, error) {
	keep, err := parseDays(text)
	if err != nil || keep < 0 {
		return 0, cli.Usage("--keep-unnamed %q: expected a duration of at least an hour, such as 7d or 12h, or 0 to keep nothing", text)
	}
	return cmp.Or(keep, -1), nil
}

// checkLogCmd checks a Raft log for a starting node. It runs in its own process because a damaged
// log may crash its reader.
type checkLogCmd struct {
	Dir string `arg:""`
}

// Run reports the result in the exit code.
func (c checkLogCmd) Run() error {
	os.Exit(node.ReportLog(c.Dir, os.Stdout, os.Stderr))
	return nil
}

// checkLog returns a function that checks a Raft log in a child process of this program.
func checkLog() func(dir string) ([]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil // the node checks it in its own process
	}
	return node.CheckLogIn(self, "check-log")
}
