package cluster

// A slowLock is a mutex that may be held across requests to other nodes. It is a channel, because a
// goroutine that waits for a sync.Mutex stops the simulated clock of a test.
type slowLock chan struct{}

func newSlowLock() slowLock { return make(slowLock, 1) }

func (l slowLock) Lock()   { l <- struct{}{} }
func (l slowLock) Unlock() { <-l }
