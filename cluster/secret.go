package cluster

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/memberlist"

	"malla/cluster/state"
	"malla/cluster/transport"
)

// A secretsResponse is the response to a request for secrets.
type secretsResponse struct {
	Secret string               `json:"secret,omitempty"` // the one asked for
	Tokens []transport.TokenKey `json:"tokens,omitempty"`
}

// fetchSecret fetches the next secret from a node that has it.
func (r *rotation) fetchSecret(ctx context.Context, agreed state.Rotation) error {
	errs := []error{fmt.Errorf("could not get the mesh's next secret from any node")}
	from := agreed.Holders()
	rand.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
	for _, id := range from {
		if id == r.cfg.ID {
			continue
		}
		h, err := r.requestSecrets(ctx, id, agreed.Next)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		next, err := transport.ParseSecret(h.Secret)
		if err != nil || next.Fingerprint() != agreed.Next || next.MeshID() != r.cfg.Secrets.MeshID() {
			errs = append(errs, fmt.Errorf("node %s sent a secret that differs from the agreed one", id))
			continue
		}
		return r.change(func() error { return r.cfg.Secrets.Prepare(next) })
	}
	return errors.Join(errs...)
}

// fetchTokenKeys fetches old keys that still validate user tokens signed before this node joined.
// If no node has a key, it retries after a minute by default, because right after a rotation the
// others may not have stored it yet.
func (r *rotation) fetchTokenKeys(ctx context.Context, agreed state.Rotation) error {
	have := r.cfg.Secrets.RetainedTokenKeys()
	missing := map[string]time.Time{}
	for _, s := range agreed.Sessions {
		if time.Now().Before(s.Until) && time.Since(r.lost[s.Secret]) > 60*r.cfg.Timing.Join &&
			!slices.ContainsFunc(have, func(k transport.TokenKey) bool { return k.Secret == s.Secret }) {
			missing[s.Secret] = s.Until
		}
	}
	if len(missing) == 0 {
		return nil
	}
	var errs []error
	for _, p := range r.gossip.table.livePeers() {
		if p.meta.id == r.cfg.ID {
			continue
		}
		h, err := r.requestSecrets(ctx, p.meta.id, "")
		if err != nil {
			errs = append(errs, err) // another one may answer
			continue
		}
		var found []transport.TokenKey
		for _, k := range h.Tokens {
			if until, ok := missing[k.Secret]; ok && len(k.Key) >= 32 {
				delete(missing, k.Secret)
				found = append(found, transport.TokenKey{Secret: k.Secret, Key: k.Key, Until: until})
			}
		}
		if len(found) == 0 {
			continue
		}
		if err := r.cfg.Secrets.AddTokenKeys(found); err != nil {
			return err
		}
	}
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	for secret := range missing {
		if r.lost[secret].IsZero() {
			r.log.Warn("no node has the keys for sessions from before a secret rotation: this node rejects those sessions and will ask again", "secret", secret)
		}
		r.lost[secret] = time.Now()
	}
	return nil
}

func (r *rotation) requestSecrets(ctx context.Context, id state.NodeID, fingerprint string) (secretsResponse, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, pathSecret, strings.NewReader(fingerprint))
	if err != nil {
		return secretsResponse{}, err
	}
	resp, err := r.cfg.Link.Do(ctx, string(id), req)
	if err != nil {
		return secretsResponse{}, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return secretsResponse{}, fmt.Errorf("node %s refused to send its secrets (status %d)", id, resp.StatusCode)
	}
	var h secretsResponse
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxEntry)).Decode(&h); err != nil {
		return secretsResponse{}, fmt.Errorf("answer of node %s to %s: %w", id, pathSecret, err)
	}
	return h, nil
}

// serve returns this node's secrets, but only to a registered node that authenticates with its
// registered key. Less is not enough: anyone with the old secret can create a certificate for any
// ID.
func (r *rotation) serve(w http.ResponseWriter, req *http.Request) {
	from, known := r.cfg.State.View().Node(state.NodeID(transport.PeerID(req)))
	if !known || len(from.Key) == 0 || !transport.PeerPublicKey(req).Equal(ed25519.PublicKey(from.Key)) || r.Ready() != nil {
		http.Error(w, "only for members of the mesh", http.StatusForbidden)
		return
	}
	fingerprint, err := io.ReadAll(http.MaxBytesReader(w, req.Body, 64))
	if err != nil {
		return
	}
	h := secretsResponse{Tokens: r.cfg.Secrets.RetainedTokenKeys()}
	if rotation := r.cfg.State.View().Rotation(); rotation.Phase != state.SecretStable && rotation.Next == string(fingerprint) {
		if s, ok := r.cfg.Secrets.Find(rotation.Next); ok {
			h.Secret = s.Text()
		}
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(h)
}

// gossipKeys returns the gossip keyring, derived from the current secret and all other accepted
// ones.
func gossipKeys(secrets *transport.Keyring) (*memberlist.Keyring, error) {
	keys := &memberlist.Keyring{}
	return keys, setGossipKeys(keys, secrets)
}

// setGossipKeys updates a keyring that is in use.
func setGossipKeys(ring *memberlist.Keyring, secrets *transport.Keyring) error {
	var wanted [][]byte
	for _, s := range secrets.Accepted() {
		wanted = append(wanted, s.Derive("gossip", 32))
	}
	isWanted := func(key []byte) bool {
		return slices.ContainsFunc(wanted, func(w []byte) bool { return string(w) == string(key) })
	}
	// Remove from the end: memberlist shifts the keys after a removed one while it is decrypting
	// with them. Unwanted keys always come after wanted ones.
	for _, key := range slices.Backward(ring.GetKeys()) {
		if !isWanted(key) {
			if err := ring.RemoveKey(key); err != nil {
				return err
			}
		}
	}
	for _, key := range wanted {
		if err := ring.AddKey(key); err != nil {
			return err
		}
	}
	return ring.UseKey(wanted[0])
}
