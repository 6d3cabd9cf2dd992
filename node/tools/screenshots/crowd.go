package main

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"time"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/web"
)

// missing is the one of a hundred nodes that is gone.
const missing = 36

// crowd is what GET /workers/stats tells of a hundred nodes of which one is gone.
func crowd(now time.Time) httpapi.WorkerStats {
	stats := httpapi.WorkerStats{
		Strength: httpapi.Strength{Nodes: 100, Voters: 5, Alive: 5, Survives: 2},
		Storage:  httpapi.Storage{Files: 31e12, Room: 22e12, FullIn: 71 * 86400},
		Findings: []httpapi.Finding{
			{Kind: httpapi.FoundGone, Level: httpapi.Bad, Nodes: []string{fmt.Sprintf("node-%03d", missing+1)}, For: 42, Files: "safe"},
			{Kind: httpapi.FoundVersions, Level: httpapi.Note, Versions: []string{"1.0", "1.1"}},
		},
	}
	for i := range 100 {
		w := httpapi.Worker{
			ID:             fmt.Sprintf("node-%03d", i+1),
			Status:         httpapi.Available,
			Role:           "nonvoter",
			Slots:          4,
			JobsInProgress: max(0, i*7%11-6),
			CPULoad:        float64(i*37%90) / 100,
			MemoryMB:       float64(3000 + i*317%9000),
			MemoryTotal:    16000,
			DiskFree:       uint64(2e11 + float64(i*53%100)*8e9),
			DiskTotal:      1e12,
			Success:        uint64(40 + i*13%60),
			Failed:         uint64(i % 3),
			UpdatedAt:      now,
		}
		switch {
		case i == 11:
			w.Role = "leader"
		case i%20 == 3:
			w.Role = "voter"
		}
		if w.JobsInProgress > 0 {
			w.Status = httpapi.Busy
		}
		if i == 2 {
			w.Idle = new(api.IdleVersion.Explained())
		}
		if i == missing {
			w = httpapi.Worker{ID: w.ID, Status: httpapi.Offline, Role: w.Role, Success: w.Success, UpdatedAt: now.Add(-42 * time.Second)}
		}
		stats.Workers = append(stats.Workers, w)
		stats.Summary.Processing += w.JobsInProgress
	}
	stats.Summary.Active, stats.Summary.Total, stats.Summary.Queued, stats.Summary.CPULoad = 99, 100, 318, 0.44
	return stats
}

// past is a day's work of such a mesh.
func past(now time.Time) (all []httpapi.Moment) {
	for i := range 360 {
		wave := 0.5 + 0.35*math.Sin(float64(i)/40) + 0.1*math.Sin(float64(i)/3)
		m := httpapi.Moment{
			At: now.Add(time.Duration(i-359) * 2 * time.Minute), CPU: 0.7 * wave, Busiest: min(1, 0.3+wave), Running: 150 * wave, Waiting: 400 * wave * wave,
			Files: int64(30e12 + 2.7e9*float64(i)), Sent: int64(4e8 * wave),
		}
		if i > 355 {
			m.Gone = 1
		}
		all = append(all, m)
	}
	return all
}

// crowded serves the page as an administrator of those nodes sees it.
func crowded() *httptest.Server {
	answers := map[string]func() any{
		"/auth/login":      func() any { return httpapi.Token{OK: true} },
		"/auth/me":         func() any { return httpapi.Me{Username: user, Role: "admin"} },
		"/version":         func() any { return httpapi.VersionInfo{Version: "1.1", Node: "node-001"} },
		"/workers/stats":   func() any { return crowd(time.Now()) },
		"/workers/history": func() any { return map[string]any{"moments": past(time.Now())} },
		"/cluster/work": func() any {
			return map[string]any{"users": []httpapi.UserWork{
				{Username: "ana", Running: 41, Waiting: 203},
				{Username: "luis", Running: 12, Waiting: 115, Uploads: 2},
				{Username: "mira", Uploads: 1},
			}}
		},
		"/jobs":        func() any { return map[string]any{"jobs": []httpapi.Job{}} },
		"/queue/stats": func() any { return httpapi.QueueStats{} },
		"/settings":    func() any { return httpapi.MeshSettings{} },
	}
	pages := web.Handler()
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, known := answers[r.URL.Path]
		if !known {
			pages.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(answer())
	}))
}
