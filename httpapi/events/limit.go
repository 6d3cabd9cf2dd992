package events

import "sync"

// streamLimit limits the number of open event streams.
type streamLimit struct {
	mu   sync.Mutex // guards the fields below
	all  int
	each map[string]int // user or network -> open streams
}

func newStreamLimit() *streamLimit { return &streamLimit{each: map[string]int{}} }

// enter reports whether key may open another stream. If so, the caller must call leave.
func (l *streamLimit) enter(key string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all >= maxStreams || l.each[key] >= maxOwnStreams {
		return false
	}
	l.all++
	l.each[key]++
	return true
}

func (l *streamLimit) leave(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all--
	if l.each[key]--; l.each[key] == 0 {
		delete(l.each, key)
	}
}
