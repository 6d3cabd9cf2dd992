package state

import (
	"testing"
	"time"
)

func TestMissingFilesNeedConfirmationIfTheyAreMany(t *testing.T) {
	for _, row := range []struct {
		name             string
		missing, present int
		asks             bool
	}{
		{"twenty are few", 20, 0, false},
		{"one more is many", 21, 0, true},
		{"a tenth is few", 30, 270, false},
		{"more than a tenth is many", 30, 269, true},
	} {
		st := twoSources(t, 0)
		st.ok(MarkMissing{Source: "s1", At: now, Asks: true})
		st.ok(ChangeSource{ID: "s1", Scan: true, Follow: new(true)}) // confirms nothing
		st.ok(NoteSource{ID: "s1", AwayAt: now})
		st.ok(NoteSource{ID: "s1", LookedAt: now, Files: row.present, Missing: row.missing})
		if s, _ := st.s.View().Source("s1"); s.AsksAt.IsZero() == row.asks {
			t.Errorf("%s: got a question since %v, want one: %t", row.name, s.AsksAt, row.asks)
		}
	}
}

func TestMissingFilesAreTrashedEachAfterThirtyDays(t *testing.T) {
	st := twoSources(t, 0)
	for day := range 41 {
		st.ok(NoteSource{ID: "s1", LookedAt: now.AddDate(0, 0, day), Files: 99})
	}
	since, at := now.AddDate(0, 0, 10), now.AddDate(0, 0, 40)
	var all []MediaID
	miss := func(origins, path string, from SourceID, at time.Time) MediaID {
		id := st.addFrom(origins, path)
		st.ok(MarkMissing{Source: from, Files: []MediaID{"unknown", id}, At: at})
		all = append(all, id)
		return id
	}
	miss("s1", "recent.txt", "s1", since.Add(time.Second))
	miss("s1", "present.txt", "s2", since)
	miss("s2", "foreign.txt", "s2", since)
	miss("s1 s2", "twice.txt", "s1", since)
	overdue := miss("s1", "overdue.txt", "s1", since)
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{overdue}, At: at}) // does not restart the period
	st.ok(TrashMissing{Source: "s1", Files: all, Keep: week, At: at})
	st.expect("after 30 days", "foreign.txt present.txt recent.txt twice.txt")
	if x, _ := st.s.View().Trashed(overdue); !x.Goes.Equal(at.Add(week)) {
		t.Errorf("got in the trash until %v, want %v", x.Goes, at.Add(week))
	}
}

func TestMissingFilesWaitThirtyDaysAfterAnInterruption(t *testing.T) {
	for name, row := range map[string]struct {
		last NoteSource
		gap  time.Duration
	}{
		"the disk was away for an hour":         {NoteSource{ID: "s1", AwayAt: now}, time.Hour},
		"there was no scan for more than a day": {NoteSource{ID: "s1", LookedAt: now}, 24*time.Hour + time.Second},
	} {
		st := twoSources(t, 0)
		if s, _ := st.s.View().Source("s1"); s.MayTrashMissing(now) {
			t.Error("got true for a folder that was never scanned, want false")
		}
		st.ok(NoteSource{ID: "s1", LookedAt: now})
		st.ok(row.last)
		back := now.Add(row.gap)
		for day := range 30 {
			st.ok(NoteSource{ID: "s1", LookedAt: back.AddDate(0, 0, day)})
		}
		s, _ := st.s.View().Source("s1")
		due := back.AddDate(0, 0, 30)
		if early, then := s.MayTrashMissing(due.Add(-time.Second)), s.MayTrashMissing(due); early || !then {
			t.Errorf("%s: got %t a second early and %t after 30 days, want false and true", name, early, then)
		}
	}
}
