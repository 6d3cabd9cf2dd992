package checks

import (
	"encoding/json"
	"math"
	"net/http"
	"sync/atomic"
	"time"

	"malla/httpapi/api"
)

// A Stream sends the events of a check, to a client or to another node. They also keep proxies from closing the connection.
type Stream struct {
	W       http.ResponseWriter
	Explain func(error) *api.Problem
	Tick    func()                      // is called before each event of progress; may be nil
	Done    func(api.CheckResult) error // is called before the result is sent; may be nil

	began bool
}

// Run runs a check, and returns when it has ended. If it fails before the first event, Run writes nothing and returns the error.
func (s *Stream) Run(check func(progress func(share float64)) (api.CheckResult, error)) error {
	var hundredths atomic.Int64 // of a percent
	var result api.CheckResult
	ended := make(chan error)
	go func() {
		var err error
		result, err = check(func(share float64) { hundredths.Store(int64(math.Round(1e4 * share))) })
		ended <- err
	}()

	ticker := time.NewTicker(api.CheckEventEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			if s.Tick != nil {
				s.Tick()
			}
			s.send(api.CheckEvent{Progress: float64(hundredths.Load()) / 100})
		case err := <-ended:
			return s.end(result, err)
		}
	}
}

func (s *Stream) end(result api.CheckResult, err error) error {
	if err == nil && s.Done != nil {
		err = s.Done(result)
	}
	switch {
	case err == nil:
		s.send(api.CheckEvent{Progress: 100, Result: &result})
	case s.began:
		s.send(api.CheckEvent{Error: s.Explain(err)})
	default:
		return err
	}
	return nil
}

// send ignores failures: a lost connection ends the request, and so the check.
func (s *Stream) send(event api.CheckEvent) {
	if !s.began {
		s.W.Header().Set("Content-Type", eventsType)
		s.W.Header().Set("X-Accel-Buffering", "no")
	}
	s.began = true
	_ = json.NewEncoder(s.W).Encode(event)
	_ = http.NewResponseController(s.W).Flush()
}
