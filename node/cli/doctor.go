package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/alecthomas/kong"

	"malla/httpapi/cli"
	"malla/node/doctor"
)

// doctorCmd tests what this machine can convert.
type doctorCmd struct {
	Data string `default:"data" env:"MALLA_DATA" placeholder:"DIR" help:"Data directory whose free space is checked. It is not changed."`
	JSON bool   `name:"json" help:"Print a report for a bug. It has no personal data."`
}

// Help is shown by malla doctor --help.
func (doctorCmd) Help() string {
	return `Converts a generated film with each encoder and graphics card, and prints what works and
how fast. For the rest, it prints FFmpeg's reason and the cure. It also checks FFmpeg's
parts, the fonts, the sandbox and the free disk. It needs no node. Run it as the user that
runs malla.

Exit codes: 0 this machine can convert video, 1 it cannot.

    malla doctor
    sudo -u malla malla doctor --data /var/lib/malla --json > report.json`
}

// Run tests and prints the report.
func (c doctorCmd) Run(ctx context.Context, program kong.Vars) error {
	progress := cli.NewProgress(os.Stderr)
	report, err := doctor.Examine(ctx, doctor.Config{
		Version: program["version"], Data: c.Data, Progress: func(step string) { progress.Show("Testing %s", step) },
	})
	progress.End()
	if err != nil {
		return err
	}

	if c.JSON {
		out := json.NewEncoder(os.Stdout)
		out.SetIndent("", "  ")
		err = out.Encode(report)
	} else {
		_, err = fmt.Print(report)
	}
	if err == nil && !report.Converts {
		return errors.New("this machine cannot convert video")
	}
	return err
}
