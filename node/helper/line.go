package helper

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"time"

	"malla/node/helper/wire"
)

// A measuredLine is the speed of the line to a host.
type measuredLine struct {
	speed   float64 // as in [wire.Load]
	address string
	at      time.Time
}

const (
	// remeasureAfter is the age at which a measurement is repeated, if the mesh converts and this node does not.
	remeasureAfter = 10 * time.Minute
	// outputShare is the usual size of an output, relative to its input.
	outputShare = 0.2
)

// measureLine measures the line to a new host, or one that may be the reason why this node gets no work.
func (h *Helper) measureLine(ctx context.Context, s *session, meshBusy bool) error {
	h.mu.Lock()
	last := h.line
	h.mu.Unlock()
	passedOver := meshBusy && time.Since(last.at) > remeasureAfter
	if last.speed != 0 && (h.Busy() > 0 || last.address == s.address && !passedOver) {
		return nil
	}
	if err := s.call(ctx, "POST", "/line", nil, nil); err != nil { // waits for its turn
		return err
	}
	down, err := speedOf(func(size int) error {
		body, err := s.do(ctx, "GET", fmt.Sprint("/line?bytes=", size), nil)
		if err != nil {
			return err
		}
		defer body.Close()
		_, err = io.CopyN(io.Discard, body, int64(size))
		return err
	})
	if err != nil {
		return err
	}
	up, err := speedOf(func(size int) error {
		body, err := s.do(ctx, "PUT", "/line", bytes.NewReader(make([]byte, size)))
		if err != nil {
			return err
		}
		return body.Close()
	})
	if err != nil {
		return err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.line = measuredLine{1 / (1/down + outputShare/up), s.address, time.Now()}
	return nil
}

// speedOf returns the best bytes a second of growing transfers. It stops early on a slow line.
func speedOf(transfer func(size int) error) (best float64, err error) {
	const smallest, long = 64 << 10, 400 * time.Millisecond
	for size := smallest; size <= wire.MaxProbeBytes; size *= 4 {
		began := time.Now()
		if err := transfer(size); err != nil {
			return 0, err
		}
		took := time.Since(began)
		if best = max(best, min(float64(size)/took.Seconds(), wire.MaxLine)); took > long {
			break
		}
	}
	return best, nil
}
