// Package helper is a convert-only node: it connects to any member of a mesh, and encodes what that orders. It has no
// log, no state and no stored files, and needs no incoming connection. See DESIGN.md.
package helper

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/helper/wire"
)

// Config configures a [Helper].
type Config struct {
	Dir        string // data directory
	Key        ed25519.PrivateKey
	Membership Membership // at least its Addresses; without its Mesh, the Secret identifies the mesh

	// Either of these lets it join, unless the mesh knows it already.
	Token  *joincode.Token
	Secret *transport.Secret
	Joined func() error // is called when a mesh has welcomed it; may be nil

	Name    string
	Named   bool // a person has chosen the name
	Version string

	Encoder *encode.Encoder // nil without FFmpeg
	Slots   int
	Threads int
	Scratch string                          // emptied at start
	Load    func(context.Context) wire.Load // without its Line
	Cards   func() []api.Card               // may be nil
	Reserve func(bytes int64) error         // fails if the disk lacks the space
	Ended   func(ok bool, took time.Duration, in, out int64)

	Sockets      transport.Sockets // nil: the system's
	LocalNetwork wire.LocalNetwork // nil: it does not look for hosts there
	Logger       *slog.Logger
}

// A Helper works for one mesh. It is safe for concurrent use.
type Helper struct {
	cfg  Config
	log  *slog.Logger
	own  tls.Certificate
	runs *runs

	mu         sync.Mutex // guards the fields below
	membership Membership
	welcomed   bool     // since it started: it does not use its code or the secret again, or revoking it would have no effect
	session    *session // nil while it has no host
	trouble    error    // why it has none
	line       measuredLine
	explained  api.IdleCode // the last reason for having no work that was logged
}

// New returns a Helper that does nothing until Run is called.
func New(cfg Config) (*Helper, error) {
	own, err := wire.Certificate(cfg.Key)
	if err != nil {
		return nil, err
	}
	h := &Helper{cfg: cfg, log: cfg.Logger, own: own, membership: cfg.Membership, trouble: errors.New("connecting to the mesh")}
	h.runs = newRuns(&h.cfg)
	return h, nil
}

// ErrUnknown means that the mesh does not know this node, and has no reason to admit it.
var ErrUnknown = errors.New("the mesh refuses this node")

// redial is the pause between two rounds of dialling.
var redial = retry.Backoff{First: 250 * time.Millisecond, Max: 4 * time.Second}

// Run works for the mesh until ctx ends. It fails with [ErrUnknown], or with [wire.ErrNotUpgraded] if it has never joined and
// only the secret could admit it.
func (h *Helper) Run(ctx context.Context) error {
	if err := os.RemoveAll(h.cfg.Scratch); err != nil { // on Windows, a virus scanner may have a file open
		h.log.Warn("cannot remove the files of earlier tasks", "err", err)
	}
	if err := os.MkdirAll(h.cfg.Scratch, 0o700); err != nil {
		return fmt.Errorf("create the scratch folder: %w", err)
	}
	defer h.runs.close()
	told := ""
	for failures, lost := 0, time.Now(); ; {
		s, err := h.connect(ctx, false)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil:
			began := time.Now()
			if err = h.serve(ctx, s); ctx.Err() != nil {
				return ctx.Err()
			}
			h.log.Debug("the connection to the host has ended", "err", err)
			if lost = time.Now(); lost.Sub(began) > redial.Max {
				failures = 0
			}
			err, told = fmt.Errorf("the connection to %s has ended", s.host), ""
		case errors.Is(err, ErrUnknown), errors.Is(err, wire.ErrNotUpgraded) && h.current().Mesh == nil:
			return err
		}
		h.mu.Lock()
		h.trouble = err
		h.mu.Unlock()
		if err.Error() != told {
			h.log.Info("waiting for the mesh", "why", err)
			told = err.Error()
		}
		if time.Since(lost) > keepWorkFor {
			h.runs.update(ctx, nil, wire.Board{})
		}
		failures++
		h.search(ctx, redial.After(failures))
	}
}

// keepWorkFor is how long a helper without a host keeps its work. A mesh that restarts still wants it.
const keepWorkFor = 5 * time.Minute

// Ask returns the ID under which the mesh knows this node's key as a helper, and the membership to store then. It does
// not join. The error is that of [Helper.Run], or says why no host answers.
func (h *Helper) Ask(ctx context.Context) (state.NodeID, Membership, error) {
	s, err := h.connect(ctx, true)
	if err != nil {
		return "", Membership{}, err
	}
	defer s.tunnel.Close()
	return s.id, h.current(), nil
}

func (h *Helper) current() Membership {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.membership
}

// A Status says whom a helper works for.
type Status struct {
	ID         state.NodeID
	Name       string // in the mesh
	Host, Mesh string // name and ID
	Trouble    error  // why it has no host; the other fields are then empty
}

// Status returns the current one.
func (h *Helper) Status() Status {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s := h.session; s != nil {
		return Status{ID: s.id, Name: s.name, Host: s.host, Mesh: s.mesh}
	}
	return Status{Trouble: h.trouble}
}

// KnowsSecret reports whether the mesh has last said that this node has its current secret.
func (h *Helper) KnowsSecret() bool { return len(h.current().Seeds) > 0 }

// Busy returns the number of orders that it is encoding.
func (h *Helper) Busy() int { return len(h.runs.progress()) }

func (h *Helper) connected() (*session, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.session == nil {
		return nil, h.trouble
	}
	return h.session, nil
}

// Goodbye tells the mesh that this node is about to stop, so that others take its tasks at once. With forever, the mesh
// also forgets it.
func (h *Helper) Goodbye(ctx context.Context, forever bool) error {
	s, err := h.connected()
	if err != nil {
		return err
	}
	err = s.call(ctx, "POST", "/goodbye", wire.Goodbye{Forever: forever}, nil)
	if err != nil && forever { // its host may have hung up before it answered
		if _, _, unknown := h.Ask(ctx); errors.Is(unknown, ErrUnknown) {
			return nil
		}
	}
	return cmp.Or(err, ctx.Err())
}
