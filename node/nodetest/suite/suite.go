// Package suite tells the fixed set of tests, which `make test` runs, from the long ones that only
// `make test-all` adds. It also provides the seeds of tests that use random numbers.
package suite

import (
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

// Long skips a test that is not in the fixed set, unless [All] is true.
func Long(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("runs in make test-all, or with MALLA_TEST_ALL=1") // .ci/test-report.jq knows these words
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
