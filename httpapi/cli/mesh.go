package cli

import (
	"context"
	"net"
	"os"
	"time"

	"malla/httpapi/api"
)

// NodesCmd lists, adds and removes nodes.
type NodesCmd struct {
	List   NodesListCmd   `cmd:"" default:"withargs" help:"List the nodes of the mesh."`
	Invite NodesInviteCmd `cmd:"" help:"Print the command that adds a node to the mesh."`
	Pause  PauseCmd       `cmd:"" help:"Stop conversions on a node."`
	Resume ResumeCmd      `cmd:"" help:"Let a paused node convert again."`
	Hours  HoursCmd       `cmd:"" help:"Let a node convert only at certain hours."`
	Drain  DrainCmd       `cmd:"" help:"Move all files off a node, so that you can remove it."`
	Leave  LeaveCmd       `cmd:"" help:"Drain a running node, then permanently remove it from the mesh."`
	Forget ForgetCmd      `cmd:"" help:"Remove a dead node permanently, or revoke a convert-only node."`
	Shrink ShrinkCmd      `cmd:"" help:"Continue a mesh of two nodes without the one that is down."`
}

// HealthCmd asks a node whether it can serve.
type HealthCmd struct {
	Address string `arg:"" optional:"" placeholder:"URL" help:"URL of the node. Default: the node on this machine, at the address in MALLA_HTTP."`
	Ready   bool   `help:"Also check that the node accepts changes: it has a leader, has caught up and, in a new mesh, has become a voter. Three ready nodes survive the loss of any one."`
}

// Help is shown by --help.
func (HealthCmd) Help() string {
	return `For health checks of containers and supervisors. If the node can serve requests, the
command prints nothing and exits with code 0. Otherwise it prints the reason and exits with
another code.

    malla health
    malla health http://10.0.0.7:8000 --ready`
}

// Run checks the node once, with a timeout of three seconds.
func (c HealthCmd) Run(env *Env) error {
	address := c.Address
	if address == "" {
		address = ownAddress(os.Getenv("MALLA_HTTP"))
	}
	server, err := checkServer(address)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(env.ctx, 3*time.Second)
	defer cancel()
	node := &api.Client{Base: server, HTTP: env.HTTP}
	if c.Ready {
		return node.Ready(ctx)
	}
	return node.Health(ctx)
}

// ownAddress returns the URL of a local node that listens on the given address. A wildcard address
// becomes the loopback address.
func ownAddress(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return "http://127.0.0.1:8000"
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}
