// Package e2e has what the tests of whole nodes share: media, requests, and views into a node. The
// tests are in the packages below it, by subject.
package e2e

import (
	"flag"
	"runtime"
	"strconv"
	"testing"

	"malla/node/nodetest"
)

// Main is the TestMain of these packages. It runs more tests at once than there are processors,
// because most of them wait for nodes or for a page. With the race detector they compute instead, and the nodes
// of four meshes would wait for a processor for longer than their election timeout.
func Main(m *testing.M) {
	flag.Parse()
	if n := runtime.GOMAXPROCS(0); n < 4 && !nodetest.Raced() && flag.Lookup("test.parallel").Value.String() == strconv.Itoa(n) {
		flag.Set("test.parallel", "4")
	}
	m.Run()
}

// Must returns a function that fails the test if a call that has no other result of interest fails.
func Must(t *testing.T) func(any, error) {
	return func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Sure returns the result of a call that must succeed.
func Sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
