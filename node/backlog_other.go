//go:build !linux

package node

import (
	"net"
	"time"
)

// drainBacklog has no portable form.
func drainBacklog(net.Listener, time.Duration) {}
