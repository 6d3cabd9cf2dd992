package helper

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/ffmpeg"
	"malla/node/helper/wire"
)

// A session is a connection to a host.
type session struct {
	tunnel           *wire.Tunnel
	client           *http.ClientConn
	address          string
	id               state.NodeID
	name, host, mesh string
}

// serve works for a host until the connection or ctx ends.
func (h *Helper) serve(ctx context.Context, s *session) (err error) {
	defer s.tunnel.Close()
	if err = h.current().Save(h.cfg.Dir); err == nil && h.cfg.Joined != nil {
		err = h.cfg.Joined()
	}
	if err != nil {
		h.log.Warn("this node needs --join at its next start", "err", err)
	}
	inner := &http.Transport{DisableCompression: true, DialContext: func(context.Context, string, string) (net.Conn, error) { return s.tunnel, nil }}
	inner.HTTP2, inner.Protocols = wire.HTTP2(wire.HelperSide)
	if s.client, err = inner.NewClientConn(ctx, "http", "host:80"); err != nil {
		return err
	}
	defer s.client.Close()
	defer h.runs.disconnect()
	defer func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.session, h.trouble = nil, errors.New("connecting to the mesh")
	}()
	loops, live := errgroup.WithContext(ctx)
	defer context.AfterFunc(live, func() { s.tunnel.Close() })()
	loops.Go(func() error { return h.sendStatus(live, s) })
	loops.Go(func() error {
		for board := (wire.Board{}); ; {
			after := board.Version
			board = wire.Board{}
			if err := s.call(live, "GET", fmt.Sprint("/orders?after=", after), nil, &board); err != nil {
				return err
			}
			h.runs.update(ctx, s, board)
		}
	})
	return loops.Wait()
}

// How often a helper reports.
const (
	busyStatusEvery = time.Second
	waitStatusEvery = 5 * time.Second // while only others convert
	idleStatusEvery = 15 * time.Second
)

// sendStatus reports the load and the progress until that fails.
func (h *Helper) sendStatus(ctx context.Context, s *session) error {
	var news wire.News
	var told []api.Card
	for first := true; ; first = false {
		if err := h.measureLine(ctx, s, news.Busy); err != nil {
			return err
		}
		started := h.runs.changed()
		status := wire.Status{Load: h.load(ctx), Progress: h.runs.progress()}
		if h.cfg.Cards != nil {
			if cards := h.cfg.Cards(); !reflect.DeepEqual(cards, told) {
				status.Cards, told = cards, cards
			}
		}
		news = wire.News{}
		if err := s.call(ctx, "POST", "/status", status, &news); err != nil {
			return err
		}
		h.learn(s.address, news)
		h.current().Save(h.cfg.Dir) // the addresses that it has will do otherwise
		h.logIdleReason(s, news)
		if first {
			h.mu.Lock()
			h.session = s
			h.mu.Unlock()
			h.log.Info("converting for a mesh", "host", s.host, "at", s.address, "as", s.name)
		}
		pause := idleStatusEvery
		if news.Busy {
			pause = waitStatusEvery
		}
		if status.Load.Encoders&ffmpeg.EncoderBits([]string{ffmpeg.TestingCards}) != 0 { // requests may wait for the result
			pause = busyStatusEvery
		}
		if len(status.Progress) > 0 {
			pause, started = busyStatusEvery, nil
		}
		select {
		case <-time.After(pause):
		case <-started:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (h *Helper) load(ctx context.Context) wire.Load {
	h.mu.Lock()
	defer h.mu.Unlock()
	l := h.cfg.Load(ctx)
	l.Line = h.line.speed
	return l
}

// logIdleReason logs why this node has no work, once for each reason in a row.
func (h *Helper) logIdleReason(s *session, news wire.News) {
	if why := news.Idle; why != nil && why.Code != h.explained {
		h.explained = why.Code
		h.log.Warn("this computer has no work", "host", s.host, "why", wire.Line(why.Reason), "cure", wire.Line(why.Cure))
	}
	if !news.Busy {
		h.explained = ""
	}
}

// do sends a request, and returns the body of the answer.
func (s *session) do(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://host"+path, body)
	if err != nil {
		return nil, err
	}
	resp, err := s.client.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		text, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<10))
		return nil, fmt.Errorf("status %d: %s", resp.StatusCode, wire.Line(string(text)))
	}
	return resp.Body, nil
}

// call sends and receives JSON. Either may be nil.
func (s *session) call(ctx context.Context, method, path string, ask, answer any) error {
	var sent io.Reader
	if ask != nil {
		text, err := json.Marshal(ask)
		if err != nil {
			return err
		}
		sent = bytes.NewReader(text)
	}
	body, err := s.do(ctx, method, path, sent)
	if err != nil {
		return err
	}
	defer body.Close()
	if answer == nil {
		return nil
	}
	return json.NewDecoder(io.LimitReader(body, wire.MaxOrder)).Decode(answer)
}
