package httpapi

import (
	"strconv"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/problem"
)

// requestLimit counts each user's requests to this node per minute.
type requestLimit struct {
	mu     sync.Mutex // guards the fields below
	minute time.Time
	asked  map[state.UserID]int64
}

// take counts a request. If the user is over the limit, it returns how long to wait.
func (l *requestLimit) take(id state.UserID, most int64, now time.Time) (wait time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if minute := now.Truncate(time.Minute); !minute.Equal(l.minute) {
		l.minute, l.asked = minute, map[state.UserID]int64{}
	}
	if l.asked[id] >= most {
		return l.minute.Add(time.Minute).Sub(now)
	}
	l.asked[id]++
	return 0
}

// LastUsed returns when a user last sent a request to this node.
func (a *API) LastUsed() time.Time { return time.Unix(0, a.lastUsed.Load()) }

// checkRequestLimit returns an error if the caller has reached their request limit. Administrators are
// exempt, so that they can always fix a limit that is too low.
func (c *call) checkRequestLimit() error {
	c.api.lastUsed.Store(time.Now().UnixNano())
	if !c.caller.SignedIn() || c.caller.User.Role == state.Admin {
		return nil
	}
	most, limited := c.view.LimitsOf(c.UserID()).Requests.Max()
	if !limited {
		return nil
	}
	wait := c.api.requests.take(c.UserID(), most, c.api.cfg.Now())
	if wait <= 0 {
		return nil
	}
	p := problem.Of(state.Errorf(state.Busy, "you have reached your limit of %s requests per minute: wait %s",
		strconv.FormatInt(most, 10), wait.Round(time.Second)))
	p.RetryAfter = wait
	return p
}
