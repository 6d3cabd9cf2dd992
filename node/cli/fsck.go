package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/dustin/go-humanize"

	"malla/blobs"
	"malla/httpapi/cli"
	"malla/httpapi/cli/screen"
	"malla/node"
)

// fsckCmd checks a data directory while no node uses it.
type fsckCmd struct {
	Data   string `default:"data" env:"MALLA_DATA" placeholder:"DIR" help:"Data directory of a stopped node."`
	Repair bool   `help:"Move corrupt chunks to DIR/blobs/quarantine and remove incomplete files. Changes nothing else."`
	JSON   bool   `name:"json" help:"Print the report as JSON."`
}

// Help is shown by malla fsck --help.
func (fsckCmd) Help() string {
	return `Reads and hashes every chunk, decodes manifests, and reads the records of unfinished
uploads. Stop the node first. --repair quarantines corrupt chunks, so that the node
fetches them from other nodes when it runs again.

The command sees only this disk, so it cannot find missing chunks. A running node finds
and fetches them, and shows that on the dashboard.

Exit codes: 0 clean, 1 corrupt data found (repaired or not), 2 could not check.

    malla fsck --data /var/lib/malla
    malla fsck --data /var/lib/malla --json | jq '.findings[] | select(.kind == "damaged")'`
}

// Run checks and prints the report.
func (c fsckCmd) Run(ctx context.Context) error {
	progress, began := cli.NewProgress(os.Stderr), time.Now()
	report, err := node.Fsck{Data: c.Data, Repair: c.Repair, Progress: func(done, of, bytes int64) {
		progress.Show("%d of %s, %s, %s/s", done, screen.Count(of, "chunk"), humanize.Bytes(uint64(bytes)),
			humanize.Bytes(uint64(float64(bytes)/time.Since(began).Seconds())))
	}}.Run(ctx)
	progress.End()
	if err != nil {
		return cli.WithCode(cli.ExitUsage, err)
	}
	if c.JSON {
		err = json.NewEncoder(os.Stdout).Encode(report)
	} else {
		err = printReport(os.Stdout, report)
	}
	if err != nil {
		return cli.WithCode(cli.ExitUsage, err)
	}
	if report.Damaged > 0 {
		return fmt.Errorf("corrupt files: %d", report.Damaged)
	}
	return nil
}

// kindName returns what people call a kind of finding. Programs read "damaged" in the JSON.
func kindName(kind blobs.FindingKind) string {
	if kind == blobs.FoundDamaged {
		return "corrupt"
	}
	return string(kind)
}

func printReport(w io.Writer, r *node.FsckReport) error {
	for _, f := range r.Findings {
		done := ""
		if f.Fixed != "" {
			done = " (" + f.Fixed + ")"
		}
		if _, err := fmt.Fprintf(w, "%-11s %s: %s%s\n", kindName(f.Kind), f.File, f.Text, done); err != nil {
			return err
		}
	}
	_, err := fmt.Fprintf(w, "%s: %s intact, %s; %s, %s with all chunks on this node; %s; %s corrupt\n",
		r.Data, screen.Count(r.Chunks, "chunk"), humanize.Bytes(uint64(r.Bytes)), screen.Count(r.Manifests, "manifest"), humanize.Comma(r.Complete),
		screen.Count(r.Uploads, "upload record"), humanize.Comma(r.Damaged))
	return err
}
