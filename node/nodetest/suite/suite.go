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

type set int

const (
	quick set = iota
	slow
	long
)

func inCI() bool { return os.Getenv("MALLA_TEST_CI") != "" }

// chosen returns the largest set that runs. Without a variable, tests that are named with -run always do.
func chosen() set {
	switch {
	case os.Getenv("MALLA_TEST_ALL") != "":
		return long
	case inCI():
		return slow
	case flag.Lookup("test.run").Value.String() != "":
		return long
	}
	return quick
}

// Slow marks a test that .ci/run adds to the quick ones.
func Slow(t testing.TB) {
	t.Helper()
	if chosen() < slow {
		Skip(t, "runs in .ci/run, or with MALLA_TEST_CI=1")
	}
}

// Long marks a test that only `make test-all` runs.
func Long(t testing.TB) {
	t.Helper()
	if chosen() < long {
		Skip(t, "runs in make test-all, or with MALLA_TEST_ALL=1")
	}
}

// LongExcept is like [Long] for the subtests of a table, but keeps those with the given names.
func LongExcept(t testing.TB, kept ...string) {
	t.Helper()
	isThis := func(row string) bool { return strings.HasSuffix(t.Name(), "/"+strings.ReplaceAll(row, " ", "_")) }
	if !slices.ContainsFunc(kept, isThis) {
		Long(t)
	}
}

// Size returns how much work a test does, such as its number of random cases: large beside the long
// tests, and otherwise usual. TestMain must parse the flags first.
func Size[T any](usual, large T) T {
	if chosen() == long {
		return large
	}
	return usual
}

// SkipAttribute is the attribute of tests that called [Skip].
const SkipAttribute = "expected-skip"

// Skip skips a test on any machine alike, so the report does not list it among those that this one cannot run.
func Skip(t testing.TB, why string) {
	t.Helper()
	t.Attr(SkipAttribute, "true")
	t.Skip(why)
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
