package check

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/screen"
)

// taking returns a decoder that needs so long for each file, and then returns err.
func taking(each time.Duration, err error) decodeFunc {
	return func(ctx context.Context, _ *file, _ local.Digest, progress func(float64)) (api.CheckResult, error) {
		for i := range 10 {
			progress(float64(i) / 10)
			if !retry.Sleep(ctx, each/10) {
				return api.CheckResult{}, ctx.Err()
			}
		}
		return api.CheckResult{Status: api.FileIntact}, err
	}
}

func someFiles(t *testing.T, n int) (files []*file) {
	dir := t.TempDir()
	for i := range n {
		files = append(files, &file{path: filepath.Join(dir, fmt.Sprint(i)), size: largeFile})
		if err := os.WriteFile(files[i].path, []byte("film"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func TestQueueIsNeverSlowerWithANode(t *testing.T) {
	const alone = 4 * time.Minute // eight files, two at once
	for _, row := range []struct {
		name string
		node decodeFunc
		most time.Duration
	}{
		{"as fast", taking(time.Minute, nil), alone / 2},
		{"much faster, so it overtakes", taking(time.Second, nil), 5 * time.Second},
		{"much slower", taking(time.Hour, nil), alone},
		{"frozen", taking(1000*time.Hour, nil), alone},
		{"refusing", taking(0, errors.New("busy")), alone},
		{"failing late", taking(150*time.Second, errors.New("gone")), alone},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				files, results, began := someFiles(t, 8), map[*file]int{}, time.Now()
				q := newQueue(files, &place{lanes: 2, decode: taking(time.Minute, nil)}, func(f *file, o outcome) {
					results[f]++
					if o.err != nil || results[f] > 1 {
						t.Errorf("got result %d of a file, with the error %v; want one without an error", results[f], o.err)
					}
				})
				q.add(&place{node: "nas", lanes: 2, decode: row.node, waiting: files})
				q.run(t.Context(), func([]screen.Check) {})
				if took := time.Since(began); took > row.most || len(results) != len(files) {
					t.Errorf("got %d results after %v, want %d after at most %v", len(results), took, len(files), row.most)
				}
			})
		})
	}
}

func TestQueueHasNoResultWhenInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		home := &place{lanes: 2, decode: taking(time.Minute, nil)}
		newQueue(someFiles(t, 3), home, func(_ *file, o outcome) { t.Errorf("got %+v, want no outcome", o) }).run(ctx, func([]screen.Check) {})
	})
}

func TestPlaceHasNoResultForAFileThatChanges(t *testing.T) {
	for name, change := range map[string]func(path string) error{
		"written": func(path string) error { return os.WriteFile(path, []byte("another film"), 0o600) },
		"gone":    os.Remove,
	} {
		p := &place{decode: func(_ context.Context, f *file, _ local.Digest, _ func(float64)) (api.CheckResult, error) {
			return api.CheckResult{Status: api.FileDamaged}, change(f.path)
		}}
		if o := p.check(t.Context(), someFiles(t, 1)[0], nil); o.err == nil {
			t.Errorf("%s: got %+v, want an error", name, o.result)
		}
	}
}
