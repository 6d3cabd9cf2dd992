package cluster

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"malla/cluster/state"
)

const (
	// maxSkew is how far a clock may differ from the leader's before the node logs a warning and
	// uses the leader's time. See Now.
	maxSkew = 10 * time.Second
	// joinSkew is the largest clock skew with which a node may join. Kerberos uses the same limit.
	joinSkew = 5 * time.Minute
)

// compareClock compares this node's clock with the leader's time in r. Network latency makes this
// node appear slightly ahead.
func (m *peerRPC) compareClock(r *http.Request) {
	nanos, err := strconv.ParseInt(r.URL.Query().Get("clock"), 10, 64)
	if err != nil {
		return // sent by an older version
	}
	m.clock.detectJump() // this node may be the next leader
	ahead := m.clock.now().Sub(time.Unix(0, nanos))
	off := ahead.Abs() > maxSkew
	m.gossip.clockOff.Store(off)
	behind := time.Duration(0)
	if off && r.URL.Query().Has("sure") {
		behind = -ahead
	}
	m.clock.behind.Store(int64(behind))
	if off {
		m.clockWarnings.Do(func() {
			m.log.Warn("the clock of this machine is far from the leader's: synchronize both with NTP", "off", formatSkew(ahead))
		})
	}
}

// Now returns the time to use for timestamps in proposals and for expiry: the local time, or the
// leader's if the two differ too much. Otherwise, items deleted on a node whose clock is a month
// behind would be purged from the trash at once.
func (s *localNode) Now() time.Time { return s.clock.now().Add(time.Duration(s.clock.behind.Load())) }

// checkClock rejects a joining node whose clock is too far off.
func checkClock(name string, its, ours time.Time) error {
	if ahead := its.Sub(ours); ahead.Abs() > joinSkew {
		return state.Errorf(state.Conflict, "the clock of node %s is %s the mesh's: set it, preferably with NTP, and start the node again",
			name, formatSkew(ahead))
	}
	return nil
}

// formatSkew formats a clock offset for messages.
func formatSkew(ahead time.Duration) string {
	if ahead < 0 {
		return fmt.Sprintf("%v behind", -ahead.Round(time.Second))
	}
	return fmt.Sprintf("%v ahead of", ahead.Round(time.Second))
}
