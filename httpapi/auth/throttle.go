package auth

import (
	"net/netip"
	"sync"
	"time"

	"malla/blobs/retry"
)

const (
	firstPause = time.Second
	maxPause   = 15 * time.Minute // the maximum pause, and the default time for which failures are remembered
	maxTracked = 20_000           // keys per throttle
)

// A Throttle applies exponential backoff to keys that keep failing. After a number of free
// failures, each one doubles the pause, from one second to fifteen minutes. A key is forgotten
// fifteen minutes after its last pause, so nobody is locked out permanently.
//
// [Throttle.Begin] counts a slow attempt before its result is known, so parallel attempts gain
// nothing over sequential ones.
type Throttle struct {
	free int           // failures without a pause
	keep time.Duration // how long a key is remembered after its last pause
	now  func() time.Time

	mu   sync.Mutex // guards keys
	keys map[string]failures
}

type failures struct {
	count int
	until time.Time // end of the pause
}

// NewThrottle returns a throttle that allows free failures without a pause.
func NewThrottle(free int, now func() time.Time) *Throttle {
	return &Throttle{free: free, keep: maxPause, now: now, keys: map[string]failures{}}
}

// WithRetention sets how long a new throttle remembers a key after its last pause, and returns t.
func (t *Throttle) WithRetention(keep time.Duration) *Throttle {
	t.keep = keep
	return t
}

// Wait returns how long the key must wait before its next attempt, or zero.
func (t *Throttle) Wait(key string) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return max(0, t.keys[key].until.Sub(t.now()))
}

// Fail records a failure.
func (t *Throttle) Fail(key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.fail(key, t.now())
}

// Begin counts an attempt as a failure in advance; [Throttle.Succeed] or [Throttle.Forgive] undoes
// that. If the key must wait, Begin counts nothing and returns the wait.
func (t *Throttle) Begin(key string) (wait time.Duration) {
	now := t.now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if wait = t.keys[key].until.Sub(now); wait > 0 {
		return wait
	}
	t.fail(key, now)
	return 0
}

// Forgive undoes one [Throttle.Begin] that turned out not to be a failure.
func (t *Throttle) Forgive(key string) {
	now := t.now()
	t.mu.Lock()
	defer t.mu.Unlock()
	f, tracked := t.keys[key]
	switch {
	case !tracked:
	case f.count <= 1:
		delete(t.keys, key)
	default:
		t.keys[key] = failures{f.count - 1, now} // this attempt was allowed, so the next one is too
	}
}

// Hold makes the key wait at least that long, because another node has counted more failures.
func (t *Throttle) Hold(key string, wait time.Duration) {
	until := t.now().Add(min(wait, maxPause))
	t.mu.Lock()
	defer t.mu.Unlock()
	if f := t.keys[key]; f.until.Before(until) {
		t.keys[key] = failures{max(f.count, 1), until}
	}
}

// Failed reports whether the key has recent failures.
func (t *Throttle) Failed(key string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	f, tracked := t.keys[key]
	return tracked && t.now().Sub(f.until) <= t.keep
}

func (t *Throttle) fail(key string, now time.Time) {
	f, tracked := t.keys[key]
	if tracked && now.Sub(f.until) > t.keep {
		f = failures{}
	}
	if !tracked && len(t.keys) >= maxTracked {
		t.evict(now)
	}
	f.count++
	f.until = now.Add(pause(f.count - t.free))
	t.keys[key] = f
}

// pause returns the wait after n failures beyond the free ones.
func pause(n int) time.Duration {
	if n < 0 {
		return 0
	}
	return retry.Backoff{First: firstPause, Max: maxPause}.After(n + 1)
}

// Succeed forgets the failures of the key.
func (t *Throttle) Succeed(key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.keys, key)
}

// evict evicts expired keys or, if there are none, the key whose pause ends first.
func (t *Throttle) evict(now time.Time) {
	var soonest string
	var at time.Time
	for key, f := range t.keys {
		if now.Sub(f.until) > t.keep {
			delete(t.keys, key)
		} else if soonest == "" || f.until.Before(at) {
			soonest, at = key, f.until
		}
	}
	if len(t.keys) >= maxTracked {
		delete(t.keys, soonest)
	}
}

// Network returns the part of a host:port address that usually belongs to one customer: an IPv4
// address, or the /64 of an IPv6 address.
func Network(remote string) string {
	ap, err := netip.ParseAddrPort(remote)
	if err != nil {
		return remote
	}
	return networkOf(ap.Addr())
}

func networkOf(ip netip.Addr) string {
	ip = ip.Unmap().WithZone("")
	if ip.Is4() {
		return ip.String()
	}
	p, err := ip.Prefix(64)
	if err != nil {
		return ip.String()
	}
	return p.String()
}
