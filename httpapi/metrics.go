package httpapi

import (
	"cmp"
	"errors"
	"maps"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics holds the API's Prometheus metrics. The names without the malla prefix come from the
// legacy API, and dashboards use them.
type metrics struct {
	requests, uploads, streams, logins, deletes, jobs prometheus.Counter

	took *prometheus.HistogramVec
}

func newMetrics(r prometheus.Registerer, sessions, players *recentSet) (*metrics, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	m := &metrics{
		requests: counter("api_requests_total", "Requests that this node answered."),
		uploads:  counter("api_uploads_total", "Files that were added to a library."),
		streams:  counter("api_streams_total", "Reads of a file from its beginning, by its owner or through a link."),
		logins:   counter("api_logins_total", "Successful sign-ins."),
		deletes:  counter("api_deletes_total", "Files that were deleted."),
		jobs:     counter("api_jobs_enqueued_total", "Conversions that were queued."),
		took: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "malla_http_request_duration_seconds", Help: "Time from the request header to the end of the response, by route pattern.",
			Buckets: []float64{.001, .005, .025, .1, .25, 1, 5, 30, 300},
		}, []string{"route", "method", "code"}),
	}
	active := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "active_sessions", Help: "Sessions that were active on this node in the last five minutes.",
	}, sessions.count)
	playing := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "malla_players", Help: "Items that were read from this node in the last minute, counted once per reader.",
	}, players.count)
	var errs []error
	for _, c := range []prometheus.Collector{m.requests, m.uploads, m.streams, m.logins, m.deletes, m.jobs, m.took, active, playing} {
		errs = append(errs, r.Register(c))
	}
	return m, errors.Join(errs...)
}

// knownMethods get their own label value; all other methods share one.
var knownMethods = map[string]bool{"GET": true, "HEAD": true, "POST": true, "PUT": true, "PATCH": true, "DELETE": true, "OPTIONS": true}

func (m *metrics) request(route, method string, status int, took time.Duration) {
	route = cmp.Or(route, "none")
	if !knownMethods[method] {
		method = "other"
	}
	m.requests.Inc()
	m.took.WithLabelValues(route, method, strconv.Itoa(status)).Observe(took.Seconds())
}

const maxSeen = 100_000 // maximum number of remembered keys

// recentSet counts the distinct keys seen within a time window.
type recentSet struct {
	within time.Duration
	now    func() time.Time

	mu   sync.Mutex // guards last
	last map[string]time.Time
}

func newRecentSet(within time.Duration, now func() time.Time) *recentSet {
	return &recentSet{within: within, now: now, last: map[string]time.Time{}}
}

func (s *recentSet) add(what string) {
	now := s.now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.last[what]; !known && len(s.last) >= maxSeen {
		s.drop(now)
	}
	if len(s.last) < maxSeen {
		s.last[what] = now
	}
}

func (s *recentSet) count() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(s.now())
	return float64(len(s.last))
}

// drop removes expired keys. The caller holds s.mu.
func (s *recentSet) drop(now time.Time) {
	maps.DeleteFunc(s.last, func(_ string, at time.Time) bool { return now.Sub(at) > s.within })
}
