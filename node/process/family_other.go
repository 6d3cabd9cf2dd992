//go:build !darwin

package process

func withoutProc() map[int]Member { return nil }
