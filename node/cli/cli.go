// Package cli implements the commands that need a node's machine: serve, doctor, fsck, recover and restore.
// The commands that call a running node are in [malla/httpapi/cli], along with the exit codes and
// progress output that all commands share.
package cli

import (
	"fmt"

	"malla/httpapi/cli"
	"malla/node"
)

// Commands lists the commands that run on a node's machine.
type Commands struct {
	Serve   serveCmd    `cmd:"" help:"Run a node of the mesh."`
	Demo    demoCmd     `cmd:"" help:"Try a temporary mesh: convert a film while you kill nodes."`
	Doctor  doctorCmd   `cmd:"" help:"Test what this machine can convert, and how fast, also on graphics cards."`
	Fsck    fsckCmd     `cmd:"" help:"Check the data directory of a stopped node."`
	Recover recoverCmd  `cmd:"" help:"Recover a mesh from one node after a majority of nodes is permanently lost."`
	Restore restoreCmd  `cmd:"" help:"Restore a backup as a new mesh."`
	Check   checkLogCmd `cmd:"" name:"check-log" hidden:""`
	Secret  secretCmd   `cmd:"" help:"Generate a secret for a new mesh, or replace the secret of a running mesh."`

	DemoWatchdog demoWatchdogCmd `cmd:"" hidden:""`
}

// secretCmd groups the commands for the mesh secret.
type secretCmd struct {
	New    newSecretCmd        `cmd:"" default:"1" help:"Print a secret for a new mesh."`
	Rotate cli.SecretRotateCmd `cmd:"" help:"Replace the secret of a running mesh."`
	Status cli.SecretStatusCmd `cmd:"" help:"Show the progress of replacing the secret."`
}

// newSecretCmd prints a new secret.
type newSecretCmd struct{}

func (newSecretCmd) Run() error {
	fmt.Println(node.NewSecret().Text())
	return nil
}
