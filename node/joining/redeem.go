package joining

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
)

// ErrRefused means that a join code will never work.
var ErrRefused = errors.New("create a new code with malla nodes invite")

// A Welcome is what a mesh gives for a valid code.
type Welcome struct {
	Secret  transport.Secret
	Members []Member   // the one that answered is first
	From    netip.Addr // at which it answered
}

// Seeds returns the gossip addresses of the members that are running.
func (w Welcome) Seeds() (seeds []string) {
	for _, m := range w.Members {
		if m.Alive {
			seeds = append(seeds, m.Gossip)
		}
	}
	if len(w.Members) > 0 && w.From.IsValid() { // its main address may be in another network
		if reached := netip.AddrPortFrom(w.From, uint16(portOf(w.Members[0].Gossip))).String(); !slices.Contains(seeds, reached) {
			seeds = slices.Insert(seeds, 0, reached)
		}
	}
	return seeds
}

// URLs returns the addresses at which a helper reaches the members that are running.
func (w Welcome) URLs() (all []string) {
	for i, m := range w.Members {
		if i == 0 && w.From.IsValid() {
			m.HTTP = WithPortOf(netip.AddrPortFrom(w.From, 0).String(), m.HTTP)
		}
		if m.Alive {
			all = append(all, "http://"+m.HTTP)
		}
	}
	return all
}

// Redeem asks the nodes in a code for the secret, for a node with the given name. Unless the error
// is [ErrRefused], it tries again until patience has passed.
func Redeem(ctx context.Context, sockets transport.Sockets, code joincode.Code, name string, patience time.Duration) (Welcome, error) {
	for began := time.Now(); ; {
		w, err := askAll(ctx, sockets, code, name)
		if err == nil || errors.Is(err, ErrRefused) || time.Since(began) >= patience {
			return w, err
		}
		if !retry.Sleep(ctx, time.Second) {
			return Welcome{}, ctx.Err()
		}
	}
}

// askAll asks one node after the other. One refusal is not final: a node whose disk was emptied may
// have started a mesh of its own at its old address.
func askAll(ctx context.Context, sockets transport.Sockets, code joincode.Code, name string) (Welcome, error) {
	var refusal, busy *state.Error
	var foreign, silent []string
	for _, addr := range code.Addresses {
		w, err := ask(ctx, sockets, addr.String(), code, name)
		switch answer, answered := errors.AsType[*state.Error](err); {
		case err == nil:
			w.From = addr.Addr()
			return w, nil
		case errors.Is(err, state.ErrJoinCode):
			refusal = answer
		case answered:
			busy = answer
		case errors.Is(err, transport.ErrNotPeer):
			foreign = append(foreign, addr.String())
		default:
			silent = append(silent, fmt.Sprintf("%s (%v)", addr, rootCause(err)))
		}
	}
	other := "the mesh at " + strings.Join(foreign, ", ") + " is not the one that the join code names, or has replaced its secret since"
	switch {
	case refusal != nil:
		return Welcome{}, fmt.Errorf("%w: %w", refusal, ErrRefused)
	case busy != nil:
		return Welcome{}, busy
	case len(silent) == 0:
		return Welcome{}, fmt.Errorf("%s: %w", other, ErrRefused)
	case len(foreign) > 0:
		return Welcome{}, fmt.Errorf("%s, and there is no answer from %s: start that node, or %v", other, strings.Join(silent, ", "), ErrRefused)
	}
	return Welcome{}, fmt.Errorf("no node in the join code answers: %s. Start one, and open that port in its firewall. "+
		"If the address is wrong, start it with --advertise and create a new code", strings.Join(silent, ", "))
}

// rootCause strips the operation and the addresses from a network error.
func rootCause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// ask sends the token to one node, after that node has proved that it belongs to the mesh.
func ask(ctx context.Context, sockets transport.Sockets, addr string, code joincode.Code, name string) (Welcome, error) {
	conn, err := transport.DialInvited(ctx, sockets, addr, code.Key[:])
	if err != nil {
		return Welcome{}, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(2 * stepTimeout))
	if err := json.NewEncoder(conn).Encode(request{code.Token, name}); err != nil {
		return Welcome{}, err
	}
	var answer response
	if err := json.NewDecoder(io.LimitReader(conn, maxResponse)).Decode(&answer); err != nil {
		return Welcome{}, err
	}
	if answer.Error != nil {
		return Welcome{}, answer.Error
	}
	secret, err := transport.ParseSecret(answer.Secret)
	if err != nil {
		return Welcome{}, err
	}
	if !code.IsFor(secret.MeshID()) {
		return Welcome{}, transport.ErrNotPeer
	}
	return Welcome{Secret: secret, Members: answer.Members}, nil
}
