// Command malla is a media server that runs as a mesh of identical nodes. The same binary is the
// server and the command-line client.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"syscall"

	"github.com/alecthomas/kong"

	client "malla/httpapi/cli"
	"malla/node"
	"malla/node/awake"
	local "malla/node/cli"
)

// version is set by the linker.
var version = ""

// program defines the command line.
type program struct {
	Node    local.Commands `embed:""`
	Version versionCmd     `cmd:"" help:"Print the version."`

	VersionFlag kong.VersionFlag `name:"version" help:"Print the version and exit."`

	Client client.Commands `embed:""`
}

func main() {
	if slices.Contains(os.Args[1:], "serve") {
		local.SetTimerSlack()
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second Ctrl-C exits at once
	options := append(client.Options(),
		kong.Name("malla"),
		kong.Description("A media library that runs as a mesh of identical nodes: upload, convert, share and play audio and video."),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.Vars{"version": buildVersion()},
		kong.BindTo(ctx, (*context.Context)(nil)),
	)
	k, err := client.Parse(kong.Must(&program{Client: client.New(node.Conversions())}, options...), os.Args[1:])
	if err != nil {
		os.Exit(client.Report(os.Stderr, err))
	}
	env := client.NewEnv(ctx)
	env.Shell, env.LocalURL, env.StartNode = local.ShellToken, node.LocalURL, local.StartTempNode
	env.StartInvitingNode, env.StayAwake = local.InvitingNodeOf(version), awake.While
	err = k.Run(env)
	env.SaveKnownNodes()
	os.Exit(client.Report(os.Stderr, err))
}

// buildVersion returns the version set by the linker, or else the module version from the build
// information, or "dev".
func buildVersion() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "dev"
}

// versionCmd prints the version.
type versionCmd struct{}

func (versionCmd) Run(program kong.Vars) error {
	fmt.Println(program["version"])
	return nil
}
