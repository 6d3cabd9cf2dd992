package stream

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// TestJobResultWaitsForARepeatedRequest has a player that gives up each time after
// some seconds.
func TestJobResultWaitsForARepeatedRequest(t *testing.T) {
	for name, row := range map[string]struct {
		patience time.Duration
		tries    int // until the clip is there, which takes 20 s to make; 0: never
	}{
		"who waits for long gets it in the end": {patience: 8 * time.Second, tries: 3},
		"who is gone at once stops it":          {patience: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				w := jobGroup{ctx: ctx, all: map[string]*partJob{}}
				defer w.close(cancel)
				begun := 0
				for n := 1; n <= 10; n++ {
					ask, leave := context.WithTimeout(t.Context(), row.patience)
					data, err := w.get(ask, partRequest{jobName: "clip", part: "clip"}, func(ctx context.Context, job *partJob) error {
						begun++
						select {
						case <-time.After(20 * time.Second):
							job.deliver("clip", []byte("film"))
							return nil
						case <-ctx.Done():
							return ctx.Err()
						}
					})
					leave()
					if err == nil {
						if n != row.tries || begun != 1 || string(data) != "film" {
							t.Errorf("try %d gets %q, after it was begun %d times, want n %v and begun 1 and data \"film\"", n, data, begun, row.tries)
						}
						return
					}
					if !errors.Is(err, context.DeadlineExceeded) {
						t.Fatalf("got %v, want %v", err, context.DeadlineExceeded)
					}
					time.Sleep(time.Second)
				}
				if row.tries > 0 || begun != 10 {
					t.Errorf("never got, begun %d times", begun)
				}
			})
		})
	}
}
