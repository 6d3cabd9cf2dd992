// Package suite sorts tests into three sets, each of which includes the one before: the quick tests
// of `make test` and plain `go test`, the slow ones that .ci/run adds, and the long ones that
// `make test-all` adds. It also finds the tools of tests, and provides their seeds.
package suite

import (
	"flag"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// All reports whether the long tests and all rows of long tables should run.
func All() bool { return os.Getenv("MALLA_TEST_ALL") != "" }

func inCI() bool { return os.Getenv("MALLA_TEST_CI") != "" }

// Quick reports whether only the quick tests should run. Whoever selects tests with -run also gets
// the slow ones. TestMain must parse the flags first.
func Quick() bool { return !inCI() && !All() && flag.Lookup("test.run").Value.String() == "" }

// Slow skips the test if [Quick] is true.
func Slow(t testing.TB) {
	t.Helper()
	if Quick() {
		t.Skip("runs in .ci/run, or with MALLA_TEST_CI=1") // node/tools/testreport knows the messages of this package
	}
}

// Long skips the test unless [All] is true.
func Long(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("runs in make test-all, or with MALLA_TEST_ALL=1")
	}
}

// LongExcept is like [Long] for the subtests of a table, but keeps those with the given names, as
// `go test -v` prints them.
func LongExcept(t testing.TB, fixed ...string) {
	t.Helper()
	if !slices.ContainsFunc(fixed, func(row string) bool { return strings.HasSuffix(t.Name(), "/"+row) }) {
		Long(t)
	}
}

// Rows returns the first n rows of a table without subtests, or all of them if [All] is true.
func Rows[T any](n int, rows []T) []T {
	if All() {
		return rows
	}
	return rows[:n]
}

// Seed returns MALLA_TEST_SEED, or 1 if that is not set.
func Seed(t testing.TB) uint64 {
	t.Helper()
	text := os.Getenv("MALLA_TEST_SEED")
	if text == "" {
		return 1
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("MALLA_TEST_SEED=%s: want a whole number that is not negative", text)
	}
	return seed
}

// Rand returns random numbers that depend only on [Seed] and the name of the test. They are not safe
// for concurrent use.
func Rand(t testing.TB) *rand.Rand {
	t.Helper()
	name := fnv.New64a()
	name.Write([]byte(t.Name()))
	return rand.New(rand.NewPCG(Seed(t), name.Sum64()))
}
