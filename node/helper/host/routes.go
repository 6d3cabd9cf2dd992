package host

import (
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/node/helper/wire"
	"malla/node/media"
)

// routes returns all that a helper can do. Its session is its only credential, and no route takes the ID of a file, a job or a task.
func (h *Host) routes() http.Handler {
	mux := http.NewServeMux()
	for pattern, serve := range map[string]func(http.ResponseWriter, *http.Request, *session){
		"GET /orders": serveBoard, "POST /status": h.serveStatus, "POST /goodbye": h.serveGoodbye,
		"POST /line": h.awaitLine, "GET /line": sendProbe, "PUT /line": takeProbe,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { serve(w, r, sessionOf(r)) })
	}
	for pattern, serve := range map[string]func(*order, http.ResponseWriter, *http.Request){
		"GET /orders/{key}":        func(o *order, w http.ResponseWriter, _ *http.Request) { sendJSON(w, o.Order) },
		"GET /orders/{key}/index":  func(o *order, w http.ResponseWriter, _ *http.Request) { w.Write(o.index) },
		"GET /orders/{key}/text":   func(o *order, w http.ResponseWriter, _ *http.Request) { w.Write(o.text) },
		"GET /orders/{key}/input":  (*order).sendInput,
		"PUT /orders/{key}/result": (*order).takeResult,
	} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			s := sessionOf(r)
			if o := s.order(r.PathValue("key")); o != nil && h.isCurrent(s, o.Attempt) {
				serve(o, w, r)
			} else {
				http.NotFound(w, r)
			}
		})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, known := h.cfg.State.View().Helper(sessionOf(r).id); !known {
			http.Error(w, state.ErrNoHelper.Msg, http.StatusForbidden)
		} else if r.Header.Get(wire.ForwardedHeader) != "" {
			h.forward(w, r)
		} else {
			mux.ServeHTTP(w, r)
		}
	})
}

func sessionOf(r *http.Request) *session { return r.Context().Value(sessionKey{}).(*session) }

// isCurrent reports whether the state assigns an attempt to a helper.
func (h *Host) isCurrent(s *session, a wire.Attempt) bool {
	k, _ := h.cfg.State.View().Task(a.Task)
	own := k.AsAttempt(a.Number)
	return own.State == state.Assigned && own.Node == s.id && own.Attempt == a.Number
}

func sendJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(v)
}

func readJSON(w http.ResponseWriter, r *http.Request, v any) bool {
	const limit = 1 << 20
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, limit)).Decode(v)
	if err != nil {
		http.Error(w, "the body is not valid", http.StatusBadRequest)
	}
	return err == nil
}

func serveBoard(w http.ResponseWriter, r *http.Request, s *session) {
	after, _ := strconv.ParseUint(r.URL.Query().Get("after"), 10, 64)
	for {
		board, changed := s.board()
		if board.Version != after && board.Version != 0 {
			sendJSON(w, board)
			return
		}
		select {
		case <-changed:
		case <-r.Context().Done():
			return
		}
	}
}

func (h *Host) serveStatus(w http.ResponseWriter, r *http.Request, s *session) {
	var status wire.Status
	if !readJSON(w, r, &status) {
		return
	}
	s.endTurn()
	for key, p := range status.Progress {
		if o := s.order(key); o != nil {
			o.setProgress(p)
		}
	}
	if status.Cards != nil {
		s.setCards(wire.ValidCards(status.Cards))
	}
	able, notable := s.setLoad(status.Load.Valid())
	h.mu.Lock()
	if h.loaded = h.loaded || notable; able {
		h.announce()
	}
	h.mu.Unlock()
	record, _ := h.cfg.State.View().Helper(s.id)
	sendJSON(w, h.newsFor(record))
}

func (h *Host) serveGoodbye(w http.ResponseWriter, r *http.Request, s *session) {
	var bye wire.Goodbye
	if !readJSON(w, r, &bye) {
		return
	}
	s.mu.Lock()
	s.left = true
	s.mu.Unlock()
	if !bye.Forever {
		return
	}
	if _, err := h.cfg.Propose(r.Context(), state.RemoveHelper{ID: s.id, At: h.cfg.Now().UTC()}); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// sendInput sends the bytes from one offset to another, if they are in the order's spans.
func (o *order) sendInput(w http.ResponseWriter, r *http.Request) {
	from, badFrom := strconv.ParseInt(r.URL.Query().Get("from"), 10, 64)
	to, badTo := strconv.ParseInt(r.URL.Query().Get("to"), 10, 64)
	if badFrom != nil || badTo != nil || from >= to || !slices.ContainsFunc(o.Spans, func(s media.Span) bool { return s.From <= from && to <= s.To }) {
		http.Error(w, "these bytes are not part of the order", http.StatusForbidden)
		return
	}
	w.Header().Set("Content-Length", strconv.FormatInt(to-from, 10))
	io.CopyBuffer(w, io.NewSectionReader(o.input, from, to-from), make([]byte, 256<<10)) // the helper asks again for what is missing
}

// takeResult passes a result to the attempt that waits for it.
func (o *order) takeResult(w http.ResponseWriter, r *http.Request) {
	d := delivery{body: r.Body, taken: make(chan bool, 1), abort: func() { http.NewResponseController(w).SetReadDeadline(time.Now()) }}
	if wire.Receive(r.Body, &d.Result, wire.MaxResult) != nil {
		http.Error(w, "the result is not valid", http.StatusBadRequest)
		return
	}
	select {
	case o.deliveries <- d:
		if !<-d.taken {
			http.Error(w, "the output is incomplete", http.StatusBadRequest)
		}
	case <-o.ended:
		http.NotFound(w, r)
	case <-r.Context().Done():
	}
}

// forward serves a request that came to a helper's own port, like one from a stranger at the helper's address. The helper
// is not a trusted proxy, even if it runs on this machine.
func (h *Host) forward(w http.ResponseWriter, r *http.Request) {
	if h.cfg.API == nil {
		http.Error(w, "this node helps a single command, which has no web page", http.StatusNotFound)
		return
	}
	ctx := r.Context()
	if record, _ := h.cfg.State.View().Helper(sessionOf(r).id); !record.KnowsSecret {
		ctx = auth.ThroughLent(ctx)
	}
	r = r.Clone(ctx)
	r.RemoteAddr, r.TLS = sessionOf(r).from, nil // without a port, it is no address of a proxy
	if r.Header.Get(wire.ForwardedHeader) == "https" {
		r.TLS = &tls.ConnectionState{HandshakeComplete: true}
	}
	for name := range r.Header {
		if name == "Forwarded" || name == wire.ForwardedHeader || strings.HasPrefix(name, "X-Forwarded-") {
			r.Header.Del(name)
		}
	}
	h.cfg.API.ServeHTTP(w, r)
}
