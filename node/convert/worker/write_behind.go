package worker

import (
	"context"
	"errors"
	"os"
	"time"

	"malla/blobs/retry"
)

// writeBehind sends a file to the disk while another program writes it. A copied film is written faster than the
// system does that by itself, and would all be left for the final sync. stop returns the first error of the disk,
// which a later sync would not report again.
func writeBehind(ctx context.Context, path string) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		var failed error
		for failed == nil && retry.Sleep(ctx, 200*time.Millisecond) {
			if f, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil {
				failed = f.Sync()
				f.Close()
			}
		}
		if errors.Is(failed, errors.ErrUnsupported) {
			failed = nil
		}
		done <- failed
	}()
	return func() error { cancel(); return <-done }
}
