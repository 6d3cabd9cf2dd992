package state

import (
	"strings"
	"testing"
	"time"
)

func TestErasingADeletedUser(t *testing.T) {
	st := upgraded(t)
	st.ok(song("m1", "song.mp3", "sound"))
	st.ok(song("m2", "other.mp3", "noise"))
	st.ok(AddMedia{ID: "m3", Owner: "u2", Name: "song.mp3", Content: content("sound"), At: now})
	st.ok(convert("j1"))
	erase := EraseUser{User: "u1", Limit: 1, At: now}
	st.refused(erase, NotFound) // only what was deleted before
	st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
	for n := 0; st.ok(erase) != ""; n++ {
		if n > 10 {
			t.Fatal("there is always something left")
		}
	}
	v := st.s.View()
	if _, there := v.User("u1"); there || v.CountMedia("u1", "") > 0 || len(collect(v.JobsOf("u1"))) > 0 || v.CountMedia("u2", "") != 1 {
		t.Error("something of theirs is left, or something else went")
	}
	st.refused(erase, NotFound)
	st.refused(RestoreUser{User: "u1"}, NotFound)

	// A sweep goes on where the one who asked does not.
	st.ok(RemoveUser{User: "u2", Keep: time.Hour, At: now})
	st.ok(EraseUser{User: "u2", Limit: 1, At: now})
	if !st.s.View().NeedsSweep(Sweep{Limit: 1, At: now}) {
		t.Error("what is left stays for its time")
	}
}

func TestErasingLeavesNoRecordOfTheUser(t *testing.T) {
	st := upgraded(t)
	for _, file := range [][2]string{{"Soup/1.mp3", "sound"}, {"Soup/1.mp3", "other sound"}, {"Soup/notes.txt", "text"}} {
		st.ok(put(file[0], file[1])) // the second one moves the first to the trash
	}
	st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
	for n := 0; st.ok(EraseUser{User: "u1", Limit: 1, At: now}) != ""; n++ {
		if n > 10 {
			t.Fatal("there is always something left")
		}
	}
	var snapshot strings.Builder
	if err := st.s.Snapshot().Write(&snapshot); err != nil {
		t.Fatal(err)
	}
	for record := range strings.Lines(snapshot.String()) {
		expires := strings.HasPrefix(record, `{"t":"removals"`) || strings.HasPrefix(record, `{"t":"requests"`)
		if strings.Contains(record, `"u1"`) && !expires {
			t.Errorf("got %s, want no record of u1", record)
		}
	}
}
