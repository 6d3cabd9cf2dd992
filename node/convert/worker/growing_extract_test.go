package worker

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
)

func TestGrowingExtractEndsOnlyWhenItsWriterSaysSo(t *testing.T) {
	stopped := errors.New("the upload has stopped")
	for end, want := range map[error]error{io.EOF: nil, stopped: stopped} {
		synctest.Test(t, func(t *testing.T) {
			x := &growingExtract{path: filepath.Join(t.TempDir(), "growing"), grown: make(chan struct{})}
			file, err := os.Create(x.path)
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			r, err := x.open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			go func() {
				for _, part := range []string{"one ", "two"} {
					io.WriteString(growth{file, x}, part)
					synctest.Wait()
				}
				x.grow(0, end)
			}()
			if got, err := io.ReadAll(r); string(got) != "one two" || err != want || x.complete() != (want == nil) {
				t.Errorf("got %q, %v, want both parts, and %v", got, err, want)
			}
		})
	}
}
