package state

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/memdb"
	"malla/node/nodetest/suite"
)

// found is all that can be found in a state, and by what.
func found(s *State) string {
	var all strings.Builder
	for _, tb := range slices.Concat(tables...) {
		if tb, indexed := tb.(interface{ list(*records, io.Writer) }); indexed {
			tb.list(s.View().records, &all)
		}
	}
	return all.String()
}

// list writes the keys of all indexes, and all counters.
func (tb *table[T]) list(r *records, to io.Writer) {
	for _, index := range slices.Sorted(maps.Keys(tb.Indexes)) {
		tb.Walk(r, memdb.Range[T]{Index: index}, "", func(k string, _ *T) bool {
			fmt.Fprintf(to, "%s by %s: %q\n", tb.Name, index, k)
			return true
		})
	}
	for _, count := range slices.Concat(slices.Sorted(maps.Keys(tb.Counts)), slices.Sorted(maps.Keys(tb.Sums))) {
		tb.EachCount(r, count, "", func(k string, n int64) bool {
			fmt.Fprintf(to, "%s counted by %s: %q %d\n", tb.Name, count, k, n)
			return true
		})
	}
}

func written(t *testing.T, s *Snapshot) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := s.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestCatchingUpBySnapshot: a state that has most of a snapshot becomes the same as
// one that had nothing, and who still looks at the old one sees no change.
func TestCatchingUpBySnapshot(t *testing.T) {
	suite.Slow(t)
	l := grow(t, 400, 200)
	l.do(t, RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	l.do(t, RaiseLevel{To: Level})
	behind := New()
	if err := behind.Restore(bytes.NewReader(written(t, l.s.Snapshot()))); err != nil {
		t.Fatal(err)
	}
	old := behind.View()
	before := written(t, old.Snapshot())

	owner := UserID(id("u", 0))
	item := func(n int) MediaID { return MediaID(id("m", n*4)) } // of that owner
	rename := func(n int, name string) { l.do(t, EditMedia{ID: item(n), Owner: owner, Name: name}) }
	rename(1, "free.mp4") // two items exchange their names
	rename(2, "film 0000004.mp4")
	rename(1, "film 0000008.mp4")
	l.do(t, RemoveMedia{ID: item(3), Owner: owner}) // another item has the name of one that went
	l.do(t, AddMedia{ID: "aa", Owner: owner, Name: "film 0000012.mp4", Content: film(9999), At: now})
	l.do(t, AddMedia{ID: "zz", Owner: owner, Name: "new.mp4", Content: film(10_000), At: now})
	l.do(t, AddShare{ID: "s", Owner: owner, Media: "aa", For: time.Hour, At: now}) // the first of its table

	snapshot := written(t, l.s.Snapshot())
	for range 2 { // the second one changes nothing
		if err := behind.Restore(bytes.NewReader(snapshot)); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(written(t, behind.Snapshot()), snapshot) {
			t.Fatal("another state came out")
		}
	}
	anew := New()
	if err := anew.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatal(err)
	}
	if found(behind) != found(anew) {
		t.Error("records are found by other keys than in a state that had nothing")
	}
	if !bytes.Equal(written(t, old.Snapshot()), before) {
		t.Error("the old view has changed")
	}
	if err := behind.Restore(bytes.NewReader(before[:len(before)/2])); err == nil {
		t.Error("half a snapshot was restored")
	}
	if !bytes.Equal(written(t, behind.Snapshot()), snapshot) {
		t.Error("a snapshot that was cut off left a trace")
	}
}

// TestCatchingUpTakesLittleMemory: a node that needed its state twice would be killed
// at each try.
func TestCatchingUpTakesLittleMemory(t *testing.T) {
	suite.Slow(t)
	inUse := func() int64 {
		runtime.GC()
		runtime.GC() // what a finalizer kept goes with the second
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	l := grow(t, 3000, 1000)
	snapshot := written(t, l.s.Snapshot())
	l = nil
	behind, empty := New(), inUse()
	if err := behind.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatal(err)
	}
	one := inUse() - empty
	old := behind.View()
	if err := behind.Restore(bytes.NewReader(snapshot)); err != nil {
		t.Fatal(err)
	}
	two := inUse() - empty
	t.Logf("one state takes %d kB, it and the one after a snapshot %d kB", one>>10, two>>10)
	if two > one+one/4 {
		t.Errorf("both states take %.2f times the memory of one", float64(two)/float64(one))
	}
	runtime.KeepAlive(old)
	runtime.KeepAlive(snapshot)
}

// TestCatchingUpWithNearlyNothing: where nearly all records differ the old ones go first.
func TestCatchingUpWithNearlyNothing(t *testing.T) {
	before := maxReplaced
	maxReplaced = 50
	defer func() { maxReplaced = before }()
	behind := grow(t, 200, 10).s
	was := written(t, behind.Snapshot())
	changed := grow(t, 200, 10)
	changed.do(t, RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	changed.do(t, RaiseLevel{To: Level})
	for n := range 100 {
		changed.do(t, EditMedia{ID: MediaID(id("m", n)), Owner: UserID(id("u", n%2)), Name: fmt.Sprint(n)})
	}
	snapshot := written(t, changed.s.Snapshot())
	if err := behind.Restore(bytes.NewReader(snapshot)); !errors.Is(err, ErrNeedsEmptyState) {
		t.Fatalf("the error is %v, want %v", err, ErrNeedsEmptyState)
	}
	if !bytes.Equal(written(t, behind.Snapshot()), was) {
		t.Error("the state has changed")
	}
	if err := New().Restore(bytes.NewReader(snapshot)); err != nil {
		t.Errorf("a new state cannot read it: %v", err)
	}
}
