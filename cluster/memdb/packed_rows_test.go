package memdb

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

// back presses a record and opens it.
func back[T any](tb *Table[T], rec *T) *T {
	r := newVersion()
	tb.Create(r)
	return tb.recordOf(tb.packRow(r, rec))
}

// TestAnyTypeCanBePressed that a record may get, with its least and its most.
func TestAnyTypeCanBePressed(t *testing.T) {
	type part struct {
		Flags []bool
		Names map[string]int
		Any   any
	}
	type record struct {
		ID    string
		Small int64
		Big   uint64
		Half  float32
		Raw   json.RawMessage
		None  []string
		Parts []part
		One   *part
		Own   shout
		At    []time.Time
	}
	tb := Table[record]{
		Name: "records", Indexes: Indexes[record]{"id": {true, func(r *record) string { return r.ID }}},
		ShouldPack: func(*record) bool { return true },
	}
	now := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	p := part{[]bool{true, false}, map[string]int{"a": 1}, "text"}
	r := &record{"a", -1 << 63, 1<<64 - 1, 0.1, json.RawMessage(`{"a":1}`), []string{}, []part{p, {}}, &p, shout{"hello"},
		[]time.Time{{}, now, now.In(time.FixedZone("", -3600)), time.Unix(-1, 1).UTC()}}
	got := back(&tb, r)
	for i, at := range got.At {
		if want := r.At[i]; at.Format(time.RFC3339Nano) != want.Format(time.RFC3339Nano) {
			t.Errorf("%v came back, want %v", at, want)
		}
	}
	got.At = r.At
	if !reflect.DeepEqual(got, r) {
		t.Errorf("%+v came back, want %+v", got, r)
	}
}

// A shout has an unexported field, so it must pack itself.
type shout struct{ text string }

func (s *shout) AppendPacked(to []byte) []byte { return NewCodec[string]().Append(to, &s.text) }
func (s *shout) ReadPacked(from *PackedReader) { NewCodec[string]().Read(from, &s.text) }
