//go:build !linux

package cli

// SetTimerSlack does nothing on this system.
func SetTimerSlack() {}
