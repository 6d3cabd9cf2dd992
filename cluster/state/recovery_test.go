package state

import (
	"errors"
	"testing"
	"time"
)

func TestRecoveryWaitsForNodesThatMayKnowMore(t *testing.T) {
	s := New()
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	index := uint64(0)
	apply := func(cmd Command) error {
		t.Helper()
		entry, err := Encode("", cmd)
		if err != nil {
			t.Fatal(err)
		}
		index++
		_, err = s.Apply(index, entry)
		return err
	}
	begin := BeginRecovery{Recovery{At: at, Until: at.Add(time.Hour), Away: []AbsentNode{{ID: "a", Name: "one"}, {ID: "b", Name: "two"}}}}
	if err := apply(begin); !errors.Is(err, ErrBusy) {
		t.Errorf("before all nodes know it: %v", err)
	}
	if err := errors.Join(apply(RaiseLevel{To: Level}), apply(begin)); err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		name  string
		do    Command
		kind  error
		why   string
		waits bool
	}{
		{"nobody is back", nil, nil, "not back yet: one, two", true},
		{"a node came back that knows no more", EndAbsence{ID: "a"}, nil, "not back yet: two", true},
		{"it comes back again", EndAbsence{ID: "a"}, ErrNotFound, "not back yet: two", true},
		{"a node came back that knew more", EndAbsence{ID: "b", More: true}, nil, "back, but had newer changes than this mesh: two", true},
		{"it was recovered since, and all is there", EndAbsence{ID: "b"}, nil, "", false},
	} {
		t.Run(row.name, func(t *testing.T) {
			if row.do != nil {
				if err := apply(row.do); !errors.Is(err, row.kind) {
					t.Errorf("got %v, want %v", err, row.kind)
				}
			}
			r, there := s.View().Recovery()
			if !there || r.Reason() != row.why || r.Awaits(at) != row.waits || r.Awaits(r.Until) {
				t.Errorf("it waits %v: %q", r.Awaits(at), r.Reason())
			}
		})
	}
}
