package stream

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
)

// Nodes fetch parts from each other with GET, and prefetch with HEAD. While a node makes a part, it
// sends 102 Processing as a heartbeat, which distinguishes a busy node from a dead one.
const (
	linkPath            = "/streams/"
	maxMissedHeartbeats = 4               // missed heartbeats before the next node is asked
	stateWait           = 2 * time.Second // for the item to replicate to the node that makes the part
	maxPart             = 1 << 30         // bytes
)

var errSilent = errors.New("the node does not answer")

// Handler serves parts to other nodes. The requesting node has already checked its user's access.
func (s *Streams) Handler() (pattern string, h http.Handler) {
	return linkPath + strconv.Itoa(recipe) + "/{id}/{ref}/{part...}", http.HandlerFunc(s.serve)
}

func linkTo(item state.Media, name string) string {
	return fmt.Sprintf("%s%d/%s/%s/%s?since=%d", linkPath, recipe, url.PathEscape(string(item.ID)), item.Content.Blob.Ref, name, item.Modified)
}

// fetchFromPeer fetches a part from another node, which makes it if necessary.
func (s *Streams) fetchFromPeer(ctx context.Context, node string, item state.Media, name string, ahead bool) (blobs.Reader, error) {
	ref, method := cacheRef(item), http.MethodGet
	if ahead {
		method = http.MethodHead
	}
	guest := tracing.GuestOf(ctx)
	want := partRequest{jobName: method + " " + node + " " + keyOf(ref, name), part: name, ahead: ahead, guest: guest}
	if guest != (tracing.Guest{}) {
		want.jobName += " for guests" // or signed-in users would queue with the guests
	}
	data, err := s.jobs.get(ctx, want, func(ctx context.Context, job *partJob) error {
		data, err := s.requestPeer(ctx, node, method, linkTo(item, name))
		if err == nil {
			if !ahead {
				s.keep(item, name, data)
			}
			job.deliver(name, data)
		} else if refused := (*state.Error)(nil); ctx.Err() == nil && !errors.As(err, &refused) {
			s.log.WarnContext(ctx, "another node failed to create a stream part", "peer", node, "media", item.ID, "part", name, "err", err)
		}
		return err
	})
	if err != nil || ahead {
		return nil, err
	}
	return s.bodyOf(ref, name, data), nil
}

// requestPeer sends a request to a node and cancels it if the node is silent for too long.
func (s *Streams) requestPeer(ctx context.Context, node, method, path string) ([]byte, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := maxMissedHeartbeats * s.heartbeat
	watch := time.AfterFunc(silence, func() {
		s.silent.Store(node, time.Now())
		cancel(errSilent)
	})
	defer watch.Stop()
	trace := httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error {
		watch.Reset(silence)
		return nil
	}})
	req, err := http.NewRequestWithContext(trace, method, path, nil)
	if err != nil {
		return nil, err
	}
	res, err := s.cfg.Peers.Do(trace, node, req)
	if err != nil {
		return nil, causeOf(ctx, err)
	}
	defer res.Body.Close()
	var body bytes.Buffer
	body.Grow(int(max(0, min(res.ContentLength, maxPart))) + bytes.MinRead)
	_, err = io.Copy(&body, &watchdogReader{http.MaxBytesReader(nil, res.Body, maxPart), watch, silence})
	switch {
	case err != nil:
		return nil, causeOf(ctx, err)
	case res.StatusCode == http.StatusUnprocessableEntity && method == http.MethodHead:
		return nil, errNoPart // only GET carries the reason
	case res.StatusCode == http.StatusUnprocessableEntity:
		var refused state.Error
		if err := json.Unmarshal(body.Bytes(), &refused); err != nil {
			return nil, fmt.Errorf("read the error response: %w", err)
		}
		return nil, &refused
	case res.StatusCode == http.StatusNotImplemented:
		return nil, errors.ErrUnsupported
	case res.StatusCode == http.StatusInternalServerError:
		return nil, errNotMade
	case res.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("status %d: %s", res.StatusCode, strings.TrimSpace(body.String()))
	}
	return body.Bytes(), nil
}

// causeOf returns the cause of ctx if it has ended, and err otherwise.
func causeOf(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// An watchdogReader reader resets the silence timer on every read.
type watchdogReader struct {
	io.Reader
	watch   *time.Timer
	silence time.Duration
}

func (a *watchdogReader) Read(b []byte) (int, error) {
	n, err := a.Reader.Read(b)
	a.watch.Reset(a.silence)
	return n, err
}

// serve answers another node's request. It makes the part here, even if it is assigned to a
// different node.
func (s *Streams) serve(w http.ResponseWriter, r *http.Request) {
	quiet := sendHeartbeats(w, s.heartbeat)
	body, err := s.requestedPart(r)
	quiet()
	var refused *state.Error
	switch {
	case errors.Is(err, errNotMade):
		http.Error(w, err.Error(), http.StatusInternalServerError)
	case errors.As(err, &refused):
		w.WriteHeader(http.StatusUnprocessableEntity)
		json.NewEncoder(w).Encode(refused)
	case errors.Is(err, errors.ErrUnsupported):
		http.Error(w, err.Error(), http.StatusNotImplemented)
	case err != nil:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		defer body.Close()
		if r.Method == http.MethodGet {
			w.Header().Set("Content-Length", strconv.FormatInt(body.Size(), 10))
			io.Copy(w, body) // the client detects truncation by the length
		}
	}
}

// sendHeartbeats sends heartbeats until quiet is called.
func sendHeartbeats(w http.ResponseWriter, every time.Duration) (quiet func()) {
	done := make(chan struct{})
	var wait sync.WaitGroup
	wait.Go(func() {
		ticker := time.NewTicker(every)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				w.WriteHeader(http.StatusProcessing)
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		wait.Wait()
	}
}

// requestedPart returns the part that another node requests.
func (s *Streams) requestedPart(r *http.Request) (blobs.Reader, error) {
	item, err := s.itemOf(r)
	if err != nil {
		return nil, err
	}
	name := r.PathValue("part")
	if body := s.cache.open(keyOf(cacheRef(item), name)); body != nil {
		return body, nil
	}
	if s.maker == nil {
		return nil, fmt.Errorf("this node has no FFmpeg: %w", errors.ErrUnsupported)
	}
	return s.makeHere(r.Context(), s.cfg.Node, item, name, r.Method == http.MethodHead)
}

// itemOf returns the item of another node's request, waiting briefly for it to replicate.
func (s *Streams) itemOf(r *http.Request) (state.Media, error) {
	since, err := strconv.ParseUint(r.FormValue("since"), 10, 64)
	if _, ok := parse(r.PathValue("part")); !ok || err != nil {
		return state.Media{}, errNoPart
	}
	ctx, cancel := context.WithTimeout(r.Context(), stateWait)
	defer cancel()
	if err := s.cfg.State.WaitIndex(ctx, since); err != nil {
		return state.Media{}, fmt.Errorf("this node does not know the item yet: %w", err)
	}
	item, ok := s.cfg.State.View().File(state.MediaID(r.PathValue("id")))
	if ref, err := blobs.ParseRef(r.PathValue("ref")); !ok || err != nil || !item.Had(ref) {
		return state.Media{}, errors.New("the item has changed")
	}
	return item, nil
}
