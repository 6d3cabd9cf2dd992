package cli

import (
	"context"
	"errors"
	"os"
	"time"

	"malla/httpapi/cli"
	"malla/node/demo"
)

// demoCmd runs a temporary mesh on this machine.
type demoCmd struct {
	Film     string        `arg:"" optional:"" help:"Video file to convert. Default: a generated film."`
	Nodes    int           `default:"5" help:"Number of nodes, from 1 to 9."`
	Chaos    bool          `help:"Kill, pause and restart nodes automatically. Implies --exit."`
	Exit     bool          `help:"Exit after the conversion: with 0 if the output was verified."`
	Duration time.Duration `default:"40s" help:"Roughly how long the generated film takes to convert, from 1s to 10m."`
	Port     int           `placeholder:"PORT" help:"First of the ports to use, three for each node. Default: any free ports."`
}

// Help is shown by malla demo --help.
func (demoCmd) Help() string {
	return `Starts real nodes in a temporary folder, converts a film on all of them, and
verifies the result. Meanwhile, keys kill, pause and restart nodes. Only this
machine can reach them. Ctrl-C stops them and deletes the folder.

    malla demo
    malla demo --nodes 3 holiday.mov
    malla demo --chaos`
}

func (c demoCmd) Run(ctx context.Context) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	err = demo.Run(ctx, demo.Config{
		Program: program, Film: c.Film, Nodes: c.Nodes, Chaos: c.Chaos, Exit: c.Exit || c.Chaos,
		Duration: c.Duration, Port: c.Port, In: os.Stdin, Out: os.Stdout,
	})
	if _, ok := errors.AsType[demo.UsageError](err); ok {
		return cli.WithCode(cli.ExitUsage, err)
	}
	return err
}

// demoWatchdogCmd is the process that cleans up after malla demo.
type demoWatchdogCmd struct{}

func (demoWatchdogCmd) Run() error { return demo.Watchdog(os.Stdin, os.Stdout) }
