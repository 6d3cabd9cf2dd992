//go:build !race

// The race detector's own memory would count as the node's.

package main

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestBodiesStream looks at the most memory that a node ever had while twenty
// uploads come at once and one is large.
func TestBodiesStream(t *testing.T) {
	const limit = 160 << 20
	const size = int64(240) << 20
	suite.Slow(t)
	t.Setenv("GOGC", "") // as users have it, whatever the tests run with
	p := serve(t)
	c := &httpapi.Client{Base: "http://" + p.addr}
	if _, err := c.Signup(t.Context(), "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for i := range 20 {
		wg.Go(func() {
			const n = size / 20
			if _, err := c.Upload(t.Context(), fmt.Sprintf("song%d.wav", i), nodetest.Wave(byte(i), n), n+44, nil); err != nil {
				t.Errorf("upload %d: %v", i, err)
			}
		})
	}
	wg.Wait()
	t.Logf("after twenty uploads at once: %d MiB", peak(t, p)>>20)
	if _, err := c.Upload(t.Context(), "large.wav", nodetest.Wave(99, size), size+44, nil); err != nil {
		t.Fatalf("upload of %d bytes: %v", size, err)
	}
	content, err := c.Open(t.Context(), "large.wav", 0)
	if err != nil {
		t.Fatal(err)
	}
	defer content.Body.Close()
	if n, err := io.Copy(io.Discard, content.Body); err != nil || n != size+44 {
		t.Errorf("read back %d bytes: %v, want n %v", n, err, size+44)
	}
	most := peak(t, p)
	t.Logf("after %d MiB up and down: %d MiB", size>>20, most>>20)
	if most > limit {
		t.Errorf("the node had %d MiB, more than %d: got %v, want at most %v", most>>20, limit>>20, most, limit)
	}
}

// peak is the most memory that the process had at once, in bytes.
func peak(t *testing.T, p process) int64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	kib, err := strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return kib << 10
}
