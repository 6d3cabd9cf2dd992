package cluster

import (
	"net"
	"slices"
	"time"
)

const (
	// slowestLine is the speed in bytes per second that requests allow for. File data shares the line.
	slowestLine = 4 << 10
	// maxInTransit is how long data may stay in the buffers of the system and of proxies.
	maxInTransit = 2 * time.Minute
	// writeStep is the number of bytes after which a deadline is extended.
	writeStep = 64 << 10
)

// transferTime returns how long n bytes take on the slowest line.
func transferTime(n int) time.Duration { return time.Duration(n) * time.Second / slowestLine }

// A slowLineConn extends its deadline while it sends data. Raft has one timeout for a heartbeat and
// for 64 large entries, expects 51 kB/s for a snapshot, and repeats the same request after a timeout.
//
// A write returns when the data is buffered, long before it arrives. So each write adds its
// [transferTime] instead of restarting the timeout. It is for one goroutine at a time.
type slowLineConn struct {
	net.Conn
	deadline time.Time // zero: none
}

// SetDeadline implements [net.Conn].
func (c *slowLineConn) SetDeadline(t time.Time) error {
	c.deadline = t
	return c.Conn.SetDeadline(t)
}

// Write implements [net.Conn].
func (c *slowLineConn) Write(p []byte) (written int, err error) {
	for step := range slices.Chunk(p, writeStep) {
		if more := min(transferTime(len(step)), maxInTransit-max(0, time.Until(c.deadline))); more > 0 && !c.deadline.IsZero() {
			if err := c.SetDeadline(c.deadline.Add(more)); err != nil {
				return written, err
			}
		}
		n, err := c.Conn.Write(step)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}
