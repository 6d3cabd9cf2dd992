package metadata

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs/retry"
)

// A slowLine delays each request by the next of its delays, and notes when it arrives.
type slowLine struct {
	delays   []time.Duration
	arrivals []time.Time
}

func (l *slowLine) RoundTrip(r *http.Request) (*http.Response, error) {
	retry.Sleep(r.Context(), l.delays[len(l.arrivals)])
	l.arrivals = append(l.arrivals, time.Now())
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func TestClientKeepsTheRateLimitAfterASlowConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line := &slowLine{delays: []time.Duration{600 * time.Millisecond, 0, 3 * time.Second, 0}}
		c := New(Config{Services: Services{Transport: line}}).musicBrainz
		for range line.delays {
			if _, err := c.get(t.Context(), request{}); err != nil {
				t.Fatal(err)
			}
		}
		for i, at := range line.arrivals[1:] {
			if gap := at.Sub(line.arrivals[i]); gap < time.Second {
				t.Errorf("request %d arrived %v after the one before, want at least a second", i+2, gap)
			}
		}
	})
}
