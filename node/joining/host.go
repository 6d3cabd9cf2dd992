// Package joining lets a node enter a mesh with only a join code, and restart with only its data
// directory. A [Host] hands the secret to invited nodes, [Redeem] asks for it, and an [Identity] is
// what a node chooses and remembers about itself.
package joining

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi/auth"
)

const (
	// freeGuesses is the number of wrong codes from one network after which it has to wait.
	freeGuesses = 10
	// stepTimeout limits each of: reading the request, asking the mesh, and writing the response.
	stepTimeout = 5 * time.Second

	maxRequest  = 1 << 10
	maxResponse = 4 << 20
)

// A request is all that an invited node sends.
type request struct {
	Token joincode.Token `json:"token"`
	Name  string         `json:"name"` // for the audit log
}

// A response is either a refusal or the secret.
type response struct {
	Error   *state.Error `json:"error,omitempty"`
	Secret  string       `json:"secret,omitempty"`
	Members []Member     `json:"members,omitempty"`
}

// A Member is what a new node learns about a node of the mesh.
type Member struct {
	Name   string `json:"name"`
	HTTP   string `json:"http"`
	Gossip string `json:"gossip"`
	Peer   string `json:"peer"`
	Dir    string `json:"dir,omitempty"` // as in [state.Node]
	Alive  bool   `json:"alive"`
}

// HostConfig configures a [Host].
type HostConfig struct {
	Self    state.NodeID
	State   *state.State
	Secret  func() transport.Secret
	Alive   func(state.NodeID) bool
	CatchUp func(context.Context) error // makes State as recent as the leader's
	Propose func(context.Context, state.Command) (state.Result, error)
	Audited func(*state.View, state.AuditEntry, ...slog.Attr) // logs a committed audit entry
	Now     func() time.Time
	Logger  *slog.Logger

	Addresses func() []netip.AddrPort // of this node's peer port at the moment, the main one first
}

// A Host is a member's side of joining. It is safe for concurrent use.
type Host struct {
	cfg     HostConfig
	guesses *auth.Throttle
}

// NewHost returns a Host.
func NewHost(cfg HostConfig) *Host { return &Host{cfg, auth.NewThrottle(freeGuesses, cfg.Now)} }

// NewCode returns a code with a new token. It works once [state.AddJoinCode] is committed.
func (h *Host) NewCode() joincode.Code {
	secret := h.cfg.Secret()
	mesh, _ := hex.DecodeString(secret.MeshID())
	code := joincode.Code{Mesh: [4]byte(mesh), Key: [32]byte(secret.JoinKey())}
	rand.Read(code.Token[:])
	// This node's other addresses help a machine in another of its networks, and more than a stopped node.
	own := h.cfg.Addresses()
	var running, stopped []netip.AddrPort
	for _, n := range h.cfg.State.View().Nodes() {
		switch addr, err := netip.ParseAddrPort(n.Peer); {
		case err != nil || n.ID == h.cfg.Self:
		case h.cfg.Alive(n.ID):
			running = append(running, addr)
		default:
			stopped = append(stopped, addr)
		}
	}
	all := slices.Concat(own[:1], running, own[1:], stopped)
	code.Addresses = all[:min(len(all), joincode.MaxAddresses)]
	return code
}

// members returns this node, then the others that are running, then the rest.
func (h *Host) members() []Member {
	var self, alive, dead []Member
	for _, n := range h.cfg.State.View().Nodes() {
		switch m := (Member{Name: n.Name, HTTP: n.HTTP, Gossip: n.Gossip, Peer: n.Peer, Dir: n.Dir, Alive: h.cfg.Alive(n.ID)}); {
		case n.ID == h.cfg.Self:
			self = append(self, m)
		case m.Alive:
			alive = append(alive, m)
		default:
			dead = append(dead, m)
		}
	}
	return slices.Concat(self, alive, dead)
}

// Serve answers one connection from [Redeem].
func (h *Host) Serve(ctx context.Context, conn net.Conn) {
	conn.SetDeadline(time.Now().Add(stepTimeout))
	var ask request
	if json.NewDecoder(io.LimitReader(conn, maxRequest)).Decode(&ask) != nil || state.CheckNodeName(ask.Name) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	// A rotation ends all codes. So a code that is valid after this line cannot get a later secret.
	secret := h.cfg.Secret()
	var answer response
	if answer.Error = h.admit(ctx, ask, auth.Network(conn.RemoteAddr().String())); answer.Error == nil {
		answer.Secret, answer.Members = secret.Text(), h.members()
	}
	conn.SetDeadline(time.Now().Add(stepTimeout))
	json.NewEncoder(conn).Encode(answer) // if that fails, the node asks again
}

// admit decides a request from the given network, and limits its wrong guesses.
func (h *Host) admit(ctx context.Context, ask request, from string) *state.Error {
	if wait := h.guesses.Begin(from); wait > 0 {
		return state.Errorf(state.Busy, "too many wrong join codes came from this address: try again in %v", max(time.Second, wait.Round(time.Second)))
	}
	err := h.use(ctx, ask, from)
	if errors.Is(err, state.ErrJoinCode) {
		h.cfg.Logger.Warn("refused a join code that is not valid", "from", from)
		return state.ErrJoinCode
	}
	h.guesses.Forgive(from)
	if err != nil {
		return state.Errorf(state.NoLeader, "the mesh cannot check the join code until most of its nodes are running")
	}
	return nil
}

// use commits the use of a code with its audit entry. A wrong code writes nothing to the log.
func (h *Host) use(ctx context.Context, ask request, from string) error {
	if err := h.cfg.CatchUp(ctx); err != nil {
		return err
	}
	view, id, now := h.cfg.State.View(), state.TicketID(ask.Token.ID()), h.cfg.Now().UTC()
	if code, valid := view.JoinCode(id, now); !valid || code.ConvertOnly {
		return state.ErrJoinCode
	}
	entry := state.AuditEntry{Kind: state.JoinCodeUsed, At: now, From: from, What: fmt.Sprintf("%.8s on %s", id, ask.Name)}
	if _, err := h.cfg.Propose(ctx, state.Recorded{Deeds: []state.AuditEntry{entry}, Command: state.UseJoinCode{ID: id, At: now}}); err != nil {
		return err
	}
	h.cfg.Audited(view, entry)
	return nil
}
