package host

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/node/helper/wire"
)

// key returns the key by which helpers recognize the mesh. The first call in a mesh creates it.
func (h *Host) key(ctx context.Context) (ed25519.PrivateKey, error) {
	if h.cfg.Invitation == nil && h.cfg.State.View().HostKey() == nil {
		seed := make([]byte, ed25519.SeedSize)
		rand.Read(seed)
		if _, err := h.cfg.Propose(ctx, state.SetHostKey{Seed: seed}); err != nil {
			return nil, err
		}
	}
	if key := h.knownKey(); key != nil {
		return key, nil
	}
	return nil, state.Errorf(state.NoLeader, "this node has not caught up with the mesh: try again")
}

// knownKey is like key, but returns nil if there is none.
func (h *Host) knownKey() ed25519.PrivateKey {
	seed := h.cfg.State.View().HostKey()
	if h.cfg.Invitation != nil {
		seed = h.cfg.Invitation.seed
	}
	if seed == nil {
		return nil
	}
	return ed25519.NewKeyFromSeed(seed)
}

// NewCode returns a convert-only code with a new token. It works once [state.AddJoinCode] is committed. The given URLs
// come before the mesh's own.
func (h *Host) NewCode(ctx context.Context, urls ...string) (joincode.Code, error) {
	key, err := h.key(ctx)
	if err != nil {
		return joincode.Code{}, err
	}
	code := joincode.Code{ConvertOnly: true, Key: [32]byte(key.Public().(ed25519.PublicKey))}
	if rand.Read(code.Token[:]); h.cfg.Invitation != nil {
		code.Token = h.cfg.Invitation.token
	}
	for _, u := range slices.Concat(urls, h.cfg.Addresses()) {
		if len(code.URLs) < joincode.MaxURLs && joincode.ValidURL(u) && !slices.Contains(code.URLs, u) {
			code.URLs = append(code.URLs, u)
		}
	}
	return code, nil
}

// ServeHTTP opens a tunnel for a request to [wire.Path], and returns when that closes. It serves nothing else.
func (h *Host) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch ready := h.cfg.Ready(); {
	case r.URL.Path != wire.Path || r.Method != http.MethodGet:
		http.NotFound(w, r)
	case r.Header.Get("Upgrade") == "":
		http.Error(w, "this address is for convert-only nodes, which open a WebSocket", http.StatusUpgradeRequired)
	case ready != nil:
		http.Error(w, "the node is not ready: "+ready.Error(), http.StatusServiceUnavailable)
	case h.cfg.State.View().Level() < state.FilmLevel:
		http.Error(w, wire.ErrNotUpgraded.Error(), http.StatusConflict)
	default:
		if s := h.open(w, r); s != nil {
			h.keep(s)
		}
	}
}

// open runs the handshake. It returns nil unless the helper stays.
func (h *Host) open(w http.ResponseWriter, r *http.Request) *session {
	ctx, cancel := context.WithTimeout(r.Context(), wire.HandshakeTimeout)
	defer cancel()
	key, err := h.key(ctx)
	if err != nil {
		http.Error(w, "the node is not ready: "+err.Error(), http.StatusServiceUnavailable)
		return nil
	}
	own, err := wire.Certificate(key)
	if err != nil {
		http.Error(w, "the node cannot create its certificate", http.StatusInternalServerError)
		return nil
	}
	tunnel, err := wire.Accept(ctx, w, r, own)
	if err != nil {
		return nil
	}
	inTime := context.AfterFunc(ctx, func() { tunnel.Close() })
	var hello wire.Hello
	if wire.Receive(tunnel, &hello, 0) != nil { // usually it has chosen another host
		return nil
	}
	s := newSession(tunnel, hello, h.cfg.Proxies.Visitor(r).Network, h.cfg.Now())
	welcome := h.welcome(ctx, s, hello)
	if wire.Send(tunnel, welcome) != nil {
		return nil
	}
	if welcome.Refusal != nil || hello.Asks {
		tunnel.Read(make([]byte, 1)) // closing first could lose the answer
		return nil
	}
	if !inTime() {
		return nil
	}
	return s
}

// welcome decides whether a helper may stay.
func (h *Host) welcome(ctx context.Context, s *session, hello wire.Hello) (w wire.Welcome) {
	secret := h.cfg.Secrets.Current()
	proven := h.cfg.Invitation == nil && wire.Proves(hello.Proof, secret, wire.HelperSide, s.State)
	for _, accepted := range h.cfg.Secrets.Accepted() {
		if wire.Proves(hello.Proof, accepted, wire.HelperSide, s.State) {
			w.Proof = wire.Prove(accepted, wire.HostSide, s.State)
		}
	}
	record, err := h.admit(ctx, s, hello, proven)
	if refusal, ok := errors.AsType[*wire.Refusal](err); ok {
		w.Refusal = refusal
	} else if errors.Is(err, state.ErrNotFound) {
		w.Refusal = &wire.Refusal{Kind: wire.Unknown, Reason: err.Error()}
	} else if err != nil {
		w.Refusal = &wire.Refusal{Kind: wire.Later, Reason: err.Error()}
	} else {
		s.id, s.name, s.admitted = record.ID, record.Name, h.cfg.State.Index()
		w.ID, w.Host, w.Mesh, w.News = record.ID, h.cfg.Name, h.cfg.Secrets.MeshID(), h.newsFor(record)
	}
	return w
}

var releaseName = regexp.MustCompile(`^[\w.+()-]{1,64}$`)

// admit returns the record of a helper, which it adds or updates if necessary. proven means that the helper knows the secret.
func (h *Host) admit(ctx context.Context, s *session, hello wire.Hello, proven bool) (state.Node, error) {
	const day = 24 * 60 * 60
	if !releaseName.MatchString(hello.Release) {
		hello.Release = "unknown"
	}
	_, known := h.cfg.State.View().HelperWithKey(s.Peer)
	if wait := h.guesses.Wait(s.from); wait > 0 && !known && !proven {
		return state.Node{}, fmt.Errorf("too many wrong join codes came from this address: trying again in %v", wait.Round(time.Second))
	}
	if err := h.cfg.CatchUp(ctx); err != nil {
		return state.Node{}, errors.New("the node cannot reach most of its mesh")
	}
	view, now := h.cfg.State.View(), h.cfg.Now().UTC()
	record, known := view.HelperWithKey(s.Peer)
	c := state.RegisterHelper{
		Key: s.Peer, Version: hello.Release, Level: hello.Level, UTCOffset: min(max(hello.UTCOffset, -day), day), At: now, KnowsSecret: proven,
	}
	if invited := h.cfg.Invitation; invited != nil {
		if !invited.admits(s.Peer, hello.Token, now) {
			return record, h.unknown(s, hello)
		}
	} else if !known && (hello.Asks || !proven) {
		if hello.Token != nil {
			c.Code = state.TicketID(hello.Token.ID())
		}
		if code, valid := view.JoinCode(c.Code, now); !valid || !code.ConvertOnly || hello.Asks {
			return record, h.unknown(s, hello)
		}
	}
	if hello.Asks {
		return record, nil
	}
	if err := h.checkSuitable(hello, view); err != nil {
		return record, err
	}
	if !known || hello.Named {
		c.Name = hello.Name
	}
	if known && !c.Changes(view, record) {
		return record, nil
	}
	return h.register(ctx, s, c, known)
}

func (h *Host) unknown(s *session, hello wire.Hello) error {
	if hello.Asks {
		return state.ErrNoHelper
	}
	h.guesses.Fail(s.from)
	if hello.Token == nil {
		return state.ErrNoHelper
	}
	h.log.Warn("refused a join code that is not valid", "from", s.from)
	return state.ErrJoinCode
}

// checkSuitable returns why this node and a helper cannot work together, or nil.
func (h *Host) checkSuitable(hello wire.Hello, view *state.View) error {
	switch {
	case hello.Version < wire.Version || hello.Level < view.Level():
		return fmt.Errorf("version %s of malla is too old for this mesh: upgrade this computer to the version of %s", hello.Release, h.cfg.Name)
	case hello.Version > wire.Version:
		return fmt.Errorf("version %s of malla is too new for this mesh: upgrade the mesh, or install the version of %s here", hello.Release, h.cfg.Name)
	case h.cfg.Encoder == nil:
		return fmt.Errorf("%s has no FFmpeg, which it needs to check the results of convert-only nodes: install it there", h.cfg.Name)
	}
	return nil
}

// register commits a helper's record, and the audit entry of a new one. An idle helper writes nothing else to the log.
func (h *Host) register(ctx context.Context, s *session, c state.RegisterHelper, known bool) (state.Node, error) {
	var cmd state.Command = c
	var entries []state.AuditEntry
	if !known {
		c.New = state.NodeID(fmt.Sprintf("%.16x", sha256.Sum256(s.Peer)))
		what := fmt.Sprintf("%.8s on %s (convert-only)", cmp.Or(string(c.Code), "secret"), state.Shorten(c.Name))
		entries = []state.AuditEntry{{Kind: state.JoinCodeUsed, At: c.At, From: s.from, What: what}}
		cmd = state.Recorded{Deeds: entries, Command: c}
	}
	if _, err := h.cfg.Propose(ctx, cmd); err != nil {
		return state.Node{}, err
	}
	view := h.cfg.State.View()
	for _, entry := range entries {
		h.cfg.Audited(view, entry)
	}
	record, ok := view.HelperWithKey(s.Peer)
	if !ok {
		return record, errors.New("the node has not caught up with its mesh")
	}
	return record, nil
}

// newsFor returns what a helper needs to know besides its orders.
func (h *Host) newsFor(helper state.Node) wire.News {
	view := h.cfg.State.View()
	news := wire.News{
		Name: helper.Name, Addresses: h.cfg.Addresses(), Builds: h.cfg.Builds(), Busy: view.CountJobs("", state.Running)+view.CountJobs("", state.Queued) > 0,
	}
	if h.cfg.Idle != nil {
		news.Idle = h.cfg.Idle(helper.ID)
	}
	if h.cfg.NameURL != "" {
		news.Addresses = append(news.Addresses, h.cfg.NameURL)
	}
	if helper.KnowsSecret {
		for _, n := range view.StorageNodes() {
			news.Seeds = append(news.Seeds, n.Gossip)
		}
	}
	return news
}
