package ffmpeg

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"malla/node/media/mediatest"
)

// Only this package may run programs, and only in one place.
func TestProgramsAreRunFromOneFile(t *testing.T) {
	runs := regexp.MustCompile(`exec\.Command|os\.StartProcess|syscall\.(ForkExec|Exec)`)
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		if name != "process.go" && !strings.HasSuffix(name, "_test.go") && runs.Match(mediatest.Read(t, name)) {
			t.Errorf("%s runs programs", name)
		}
	}
}

func TestActivityCountsAChildOnlyWhileItReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var moved atomic.Int64
		ctx, stop := context.WithCancelCause(WithActivity(t.Context(), &moved))
		began := time.Now()
		watch(ctx, time.Minute, func() int64 { return 0 }, func() int64 { return min(600, int64(time.Since(began).Seconds())) << 20 }, stop)
		if got := moved.Load(); got != 600<<20 || time.Since(began) != 11*time.Minute {
			t.Errorf("got %d bytes in %v, want 600 MiB and a stall after 11 minutes", got, time.Since(began))
		}
	})
}

func TestStallIsNoticedWithinASecondOfItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const works, limit = time.Hour, 2 * time.Minute
		began := time.Now()
		ctx, stop := context.WithCancelCause(t.Context())
		watch(ctx, limit, func() int64 { return int64(min(time.Since(began), works)) }, func() int64 { return 0 }, stop)
		if took := time.Since(began) - works; took < limit || took > limit+time.Second || !errors.Is(context.Cause(ctx), errStall) {
			t.Errorf("got %v after %v without progress, want a stall after %v", context.Cause(ctx), took, limit)
		}
	})
}

func TestStderrIsBounded(t *testing.T) {
	tail := &tailBuffer{limit: 100}
	for i := range 1000 {
		fmt.Fprintf(tail, "line %d\n", i)
	}
	if got := tail.String(); len(got) > 100 || !strings.HasSuffix(got, "line 998\nline 999\n") || cap(tail.buf) > 1000 {
		t.Errorf("%d bytes kept in %d: %q, want length at most 100 and the suffix \"line 998\\nline 999\\n\" and cap(tail.buf) at most 1000",
			len(got), cap(tail.buf), got)
	}
	big := bytes.Repeat([]byte("x"), 1000)
	if n, err := tail.Write(big); n != 1000 || err != nil || len(tail.String()) != 100 {
		t.Errorf("%d %v %d, want 1000 written and 100 kept", n, err, len(tail.String()))
	}
}
