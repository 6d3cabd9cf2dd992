package cli

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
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
	ConvertOnly bool   `xor:"action" help:"Create a code for computers that only convert. They get no secret, no accounts and no stored files."`
	For         string `placeholder:"TIME" help:"How long a convert-only code works, such as 12h or 30d. Default: 1h."`
	URL         string `name:"url" placeholder:"URL" help:"Address at which convert-only nodes reach the mesh, if that is a proxy or a forwarded port."`

	List   bool    `xor:"action" help:"List the valid join codes."`
	Revoke *string `xor:"action" placeholder:"ID" help:"Revoke a code, given by its id from the list or in full."`
}

// Help is shown by --help.
func (NodesInviteCmd) Help() string {
	return `Prints the command that starts a new node of this mesh. Its join code works for an hour,
for any number of nodes. For administrators, or with --data on the machine of a running node.

` + kindsOfNode + `
    malla nodes invite
    malla nodes invite --convert-only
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
	if c.ConvertOnly {
		return c.inviteConvertOnly(env, s)
	}
	if c.For != "" || c.URL != "" {
		return Usage("--for and --url work only with --convert-only")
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
		fmt.Fprintf(env.Stderr, "%s\nFor a storing node, run this %s.\nIt connects to %s. Keep it secret: it gives access to everything.\n\n",
			kindsOfNode, where, sanitize(strings.Join(made.Addresses, " or ")))
		s.warnIfInternal(env, made.Addresses, "Computers outside it can only join with --convert-only.")
	}
	return c.print(env, made, "malla serve --join %s\n", sanitize(made.Code))
}

const kindsOfNode = `A storing node keeps copies and votes: it knows everything, and should stay on.
A convert-only node (--convert-only) only encodes: it can be any computer, and can be switched off.
`

func (c NodesInviteCmd) inviteConvertOnly(env *Env, s *session) error {
	valid, err := ParseDuration(cmp.Or(c.For, "1h"))
	if err != nil || valid < time.Hour || valid > state.MaxConvertOnlyCodeTime {
		return Usage("--for %q: use a time from 1h to 365d", sanitize(c.For))
	}
	made, err := s.CreateJoinCodeFor(env.ctx, api.JoinCodeRequest{ConvertOnly: true, Hours: int(math.Ceil(valid.Hours())), URL: c.URL})
	if err != nil {
		return err
	}
	if !c.JSON {
		fmt.Fprintf(env.Stderr, "%s\nFor a convert-only node, run this on each computer before %s.\n"+
			"It connects to %s. It sees the films that it encodes, of all users.\n\n",
			kindsOfNode, formatTime(made.ExpiresAt), sanitize(strings.Join(made.Addresses, " or ")))
		if !slices.ContainsFunc(made.Addresses, func(address string) bool { return !isLoopbackURL(address) }) {
			fmt.Fprint(env.Stderr, "Warning: other computers cannot reach that address. Name one that they can reach with --url.\n\n")
		} else {
			s.warnIfInternal(env, made.Addresses, "For computers outside it, name another address with --url.")
		}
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
	rows := [][]string{{"ID", "CREATED BY", "USES", "EXPIRES", "TYPE"}}
	for _, x := range all {
		kind := map[bool]string{false: "storing nodes", true: "convert-only nodes"}[x.ConvertOnly]
		rows = append(rows, []string{x.ID[:min(shownID, len(x.ID))], cmp.Or(x.By, "(--data)"), strconv.Itoa(x.Uses), formatTime(x.ExpiresAt), kind})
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
	return WithCode(exit.NotFound, fmt.Errorf("--revoke: there is no valid join code %.*q: malla nodes invite --list shows them", shownID, id))
}
