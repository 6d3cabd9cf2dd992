package host

import (
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"malla/node/helper/wire"
)

// Helpers take turns to measure their lines. Many at once would each find a slow one, and fill the host's memory.
const (
	lineTurns   = 2
	longestTurn = 3 * time.Second
)

// awaitLine answers when it is a helper's turn. That ends with its next status.
func (h *Host) awaitLine(_ http.ResponseWriter, r *http.Request, s *session) {
	if !s.inLine.CompareAndSwap(false, true) {
		return
	}
	select {
	case h.line <- struct{}{}:
		end := sync.OnceFunc(func() { <-h.line; s.inLine.Store(false) })
		s.turn.Store(&end)
		time.AfterFunc(longestTurn, end)
	case <-r.Context().Done():
		s.inLine.Store(false)
	}
}

func (s *session) endTurn() {
	if end := s.turn.Swap(nil); end != nil {
		(*end)()
	}
}

var zeros [32 << 10]byte

func sendProbe(w http.ResponseWriter, r *http.Request, _ *session) {
	left, _ := strconv.Atoi(r.URL.Query().Get("bytes"))
	for left = min(left, wire.MaxProbeBytes); left > 0; left -= len(zeros) {
		if _, err := w.Write(zeros[:min(left, len(zeros))]); err != nil {
			return
		}
	}
}

func takeProbe(_ http.ResponseWriter, r *http.Request, _ *session) {
	io.CopyN(io.Discard, r.Body, wire.MaxProbeBytes)
}
