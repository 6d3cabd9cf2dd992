package state

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"malla/cluster/memdb"
)

// back stores a record packed, and reads it again.
func back[T any](rec *T) *T {
	tb := memdb.Table[T]{
		Name:       "packed",
		Indexes:    memdb.Indexes[T]{"id": memdb.Unique(func(*T) string { return "only" })},
		ShouldPack: func(*T) bool { return true },
	}
	r := newRecords(memdb.NewTrees).next()
	tb.Create(r)
	tb.Set(r, 1, rec)
	return tb.Get(r, "id", "only")
}

// TestPressedRecordsComeBack with whatever fields they have: one that somebody adds is
// tried too.
func TestPressedRecordsComeBack(t *testing.T) {
	if want := film(1); !reflect.DeepEqual(back(&want), &want) {
		t.Errorf("got %+v, want %+v", back(&want), want)
	}
	c := chance{rand.New(rand.NewPCG(3, 5))}
	for range 300 {
		var j Job
		var k Task
		c.fill(reflect.ValueOf(&j).Elem(), "")
		c.fill(reflect.ValueOf(&k).Elem(), "")
		if got := back(&j); !reflect.DeepEqual(got, &j) {
			t.Fatalf("%+v came back, want %+v", got, j)
		}
		if got := back(&k); !reflect.DeepEqual(got, &k) {
			t.Fatalf("%+v came back, want %+v", got, k)
		}
	}
}
