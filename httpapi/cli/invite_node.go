package cli

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/joincode"
)

// NearNode extends [AtNode] for commands that people need before they have logged in.
type NearNode struct{ AtNode }

// signedIn uses the node that malla serve would start here, if no server is configured.
func (n NearNode) signedIn(env *Env) (*session, error) {
	data := cmp.Or(os.Getenv("MALLA_DATA"), "data")
	s, err := n.AtNode.signedIn(env)
	if err != errNoServer {
		return s, err
	}
	if _, err := os.Stat(filepath.Join(data, "node-id")); err != nil {
		return nil, Usage("no server is configured: run malla login --server URL, or, on a node's machine, pass its data directory with --data")
	}
	n.Data = data
	return n.AtNode.signedIn(env)
}

// NodesInviteCmd creates, lists and revokes join codes.
type NodesInviteCmd struct {
	NearNode
	List   bool    `xor:"action" help:"List the valid join codes."`
	Revoke *string `xor:"action" placeholder:"ID" help:"Revoke a code, given by its id from the list or in full."`
}

// Help is shown by --help.
func (NodesInviteCmd) Help() string {
	return `Prints the command that starts a new node of this mesh. Its join code works for an hour,
for any number of nodes. Anyone with it gets the mesh secret and all files, so treat it
like a password. For administrators, or with --data on the machine of a running node.

    malla nodes invite
    sudo malla nodes invite --data /var/lib/malla
    malla nodes invite --json | jq -r .code
    malla nodes invite --list
    malla nodes invite --revoke 3f9a1c07`
}

// Run does what the flags ask for.
func (c NodesInviteCmd) Run(env *Env, s *session) error {
	switch {
	case c.List:
		return c.list(env, s)
	case c.Revoke != nil:
		return c.revoke(env, s, *c.Revoke)
	}
	made, err := s.CreateJoinCode(env.ctx)
	if err != nil {
		return err
	}
	if !c.JSON {
		where := "on each new machine within an hour, or here with another --data"
		if !slices.ContainsFunc(made.Addresses, reachesOut) {
			where = "within an hour, with another --data. For other machines, first restart the node with --advertise"
		}
		fmt.Fprintf(env.Stderr, "Run this %s.\nIt connects to %s. Keep it secret: it gives access to everything.\n\n",
			where, sanitize(strings.Join(made.Addresses, " or ")))
	}
	return c.print(env, made, "malla serve --join %s\n", sanitize(made.Code))
}

// reachesOut reports whether other machines can use an address.
func reachesOut(addr string) bool {
	at, _ := netip.ParseAddrPort(addr)
	return !at.Addr().IsLoopback()
}

func (c NodesInviteCmd) list(env *Env, s *session) error {
	all, err := s.JoinCodes(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ID", "BY", "USES", "ENDS"}}
	for _, x := range all {
		rows = append(rows, []string{x.ID[:min(shownID, len(x.ID))], cmp.Or(x.By, "(--data)"), strconv.Itoa(x.Uses), formatTime(x.ExpiresAt)})
	}
	return c.printList(env, all, rows, "No join codes.")
}

func (c NodesInviteCmd) revoke(env *Env, s *session, id string) error {
	if code, err := joincode.Parse(id); err == nil {
		id = code.Token.ID()
	}
	all, err := s.JoinCodes(env.ctx)
	if err != nil {
		return err
	}
	for _, x := range all {
		if len(id) < shownID || !strings.HasPrefix(x.ID, id) {
			continue
		}
		if err := s.RevokeJoinCode(env.ctx, x.ID); err != nil {
			return err
		}
		return c.print(env, x, "Revoked the join code %s. Nodes that have used it stay in the mesh.\n", id[:shownID])
	}
	return &exitError{exitNotFound, fmt.Errorf("--revoke: there is no valid join code %.*q: malla nodes invite --list shows them", shownID, id)}
}
