//go:build !linux

package files

// SetIdlePriority does nothing on this system.
func SetIdlePriority(bool) {}
