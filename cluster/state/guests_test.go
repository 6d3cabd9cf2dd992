package state

import (
	"slices"
	"testing"
	"time"
)

// onTheAlbum are the names of the songs that a public link to an album shows. It must open
// the same ones: a song that it does not list may still be asked for by its id.
func onTheAlbum(t *testing.T, v *View, album AlbumKey) (names []string) {
	t.Helper()
	s := Share{Owner: album.Owner, Scope: OneAlbum, Ref: album.String()}
	for m := range v.LinkedItems(&s) {
		names = append(names, m.Name)
	}
	for m := range v.MediaOf(album.Owner) {
		if _, opens := v.LinkedItem(&s, m.ID); opens != slices.Contains(names, m.Name) {
			t.Errorf("the link shows %q, and opens %s: %t", names, m.Name, opens)
		}
	}
	slices.Sort(names)
	return names
}

func TestGuestFilesStayOutOfSharedAlbums(t *testing.T) {
	st := upgraded(t)
	tagged := func(id MediaID, owner UserID, name string) AddMedia {
		c := content("sound of " + name)
		c.Tags = TagsOf(map[string]string{"album": "One", "artist": "Ana"})
		return AddMedia{ID: id, Owner: owner, Name: name, Content: c, At: now}
	}
	sent := func(id MediaID, name string) AddMedia {
		c := tagged(id, "u1", name)
		c.Guest = true
		return c
	}
	st.ok(tagged("m1", "u1", "first.mp3"))
	m, _ := st.s.View().Media("m1")
	album := m.AlbumKey()
	check := func(when string, want ...string) {
		t.Helper()
		if got := onTheAlbum(t, st.s.View(), album); !slices.Equal(got, want) {
			t.Errorf("%s it shows %q, want %q", when, got, want)
		}
	}
	st.ok(tagged("m2", "u1", "later.mp3"))
	st.ok(tagged("m3", "u2", "of another.mp3"))
	st.ok(sent("m4", "sent.mp3"))
	st.ok(sent("m5", "again.mp3"))
	check("with a song that its owner added,", "first.mp3", "later.mp3")
	st.ok(EditMedia{ID: "m4", Owner: "u1"})
	check("after its owner took one in,", "first.mp3", "later.mp3", "sent.mp3")
	st.ok(tagged("m6", "u1", "again.mp3"))
	check("after its owner has uploaded the same file,", "again.mp3", "first.mp3", "later.mp3", "sent.mp3")
	st.ok(sent("m7", "first.mp3"))
	check("after somebody has sent what is there,", "again.mp3", "first.mp3", "later.mp3", "sent.mp3")

	// What a conversion made of somebody else's song is nobody's to show.
	st.ok(AddGrant{Grant{Owner: "u2", To: "u1", Scope: OneItem, Ref: "m3", CreatedAt: now}})
	job := convert("j1")
	job.Media, job.Owner = "m3", "u1"
	st.ok(job)
	st.ok(RegisterNode{ID: "n1", Name: "n1", Level: Level, At: now})
	st.ok(AssignTasks{Assignments: []Assignment{{Task: job.Tasks[0].ID, Node: "n1"}}, At: now})
	made := tagged("", "", "converted").Content
	st.ok(FinishTask{Task: job.Tasks[0].ID, Attempt: 1, Output: made, Media: "m8", At: now})
	if m, there := st.s.View().Media("m8"); !there || m.Owner != "u1" || !m.Guest {
		t.Errorf("the conversion made %+v, want Owner \"u1\" and Guest true", m)
	}
	check("after a song of another user was converted,", "again.mp3", "first.mp3", "later.mp3", "sent.mp3")
}

// TestGuestRefusalRevealsNoFiles: a file that comes by a link is refused for want of
// room whether its owner has it or not.
func TestGuestRefusalRevealsNoFiles(t *testing.T) {
	st := upgraded(t)
	st.ok(AddMedia{ID: "m1", Owner: "u1", Name: "there.mp3", Content: content("sound"), At: now})
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(1)}})
	for _, name := range []string{"there.mp3", "new.mp3"} {
		st.refused(AddMedia{ID: "m2", Owner: "u1", Name: name, Content: content("sound"), Guest: true, At: now.Add(time.Minute)}, Full)
	}
}

func TestGuestUploadIsNotAcceptedByRepeatingOrConvertingIt(t *testing.T) {
	st := neighbours(t)
	again := tagged("sent", "tide", "blue")
	again.ID, again.Guest = "again", true
	st.ok(again)
	for _, id := range []MediaID{"sent", "red"} {
		job := st.conversionBy("u1", id)
		st.ok(job)
		st.ok(AssignTasks{Assignments: []Assignment{{Task: job.Tasks[0].ID, Node: "n1"}}, At: now})
		st.ok(FinishTask{Task: job.Tasks[0].ID, Attempt: 1, Output: content("from " + string(id)), Media: "from-" + id, At: now})
	}
	expectWords(t, "items of guests", st.itemsWhere(func(m *Media) bool { return m.Guest }), "from-sent sent")
}
