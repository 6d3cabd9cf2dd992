package transcode

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/httpapi/api"
)

// A cardTip tells a user once that a graphics card could do the work.
type cardTip struct {
	marker string // a file that exists once it has; empty: it never does

	mu    sync.Mutex // guards the field below, and the marker
	asked time.Time
}

// When a [cardTip] looks for a card.
const (
	tipAfter = 10 * time.Second // of a job's work
	tipEvery = 15 * time.Second
)

func newCardTip(stateDir string) *cardTip {
	if stateDir == "" {
		return &cardTip{}
	}
	return &cardTip{marker: filepath.Join(stateDir, "told-about-cards")}
}

// isDue reports whether to tell the user now, while a job runs. A node for one command tests its cards only when it is asked about them.
func (t *cardTip) isDue(ctx context.Context, mesh Mesh, job api.Job, now time.Time) bool {
	encodesLong := job.FPS > 0 && now.Sub(job.StartedAt) >= tipAfter
	if !encodesLong || t.marker == "" || bytes.Contains(job.Options, []byte(`"encoder":`)) || !t.mu.TryLock() {
		return false
	}
	defer t.mu.Unlock()
	if now.Sub(t.asked) < tipEvery {
		return false
	}
	t.asked = now
	if _, err := os.Stat(t.marker); err == nil {
		return false
	}

	nodes, _ := mesh.Client.Nodes(ctx) // a token may not be allowed to ask
	if i := slices.IndexFunc(nodes, func(n api.NodeStatus) bool { return n.Self }); mesh.Temporary && i >= 0 {
		mesh.Client.Cards(ctx, nodes[i].ID) // the next look gets the result
	}
	hasCard := slices.ContainsFunc(nodes, func(n api.NodeStatus) bool { return len(n.HardwareEncoders) > 0 })
	return hasCard && os.MkdirAll(filepath.Dir(t.marker), 0o700) == nil && os.WriteFile(t.marker, nil, 0o600) == nil
}
