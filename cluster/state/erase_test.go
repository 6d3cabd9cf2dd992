package state

import (
	"slices"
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
			t.Fatalf("there is always something left: got %v, want at most 10", n)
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
	st.ok(song("m1", "a.mp3", "a"))
	st.ok(SavePreset{Preset{Owner: "u1", Name: "car"}})
	st.ok(AddWebhook{Webhook{ID: "w", Owner: "u1", Events: EventTypes, Secret: []byte("s")}})
	st.ok(AddRule{ConversionRule{ID: "r1", Owner: "u1", Folder: Root, Preset: Preset{Name: "car"}}})
	job := ruleJob("j1", "m1")
	job.Idempotency = &IdempotencyKey{Key: "k"}
	st.ok(job)
	st.ok(RemoveUser{User: "u1", Keep: time.Hour, At: now})
	for n := 0; st.ok(EraseUser{User: "u1", Limit: 1, At: now}) != ""; n++ {
		if n > 10 {
			t.Fatalf("there is always something left: got %v, want at most 10", n)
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

// repeatUntilDone repeats a command that works in batches until its result is empty.
func (st *story) repeatUntilDone(c Command) {
	st.t.Helper()
	for n := 0; st.ok(c) != ""; n++ {
		if n > 50 {
			st.t.Fatalf("%T: got more work after %d batches, want an end", c, n)
		}
	}
}

func TestEraseRemovesEveryKindOfRecordOfOneUser(t *testing.T) {
	st := agreed(t)
	for _, u := range []UserID{"u1", "u2"} {
		id := "of-" + string(u)
		item := MediaID(id)
		st.ok(AddMedia{ID: item, Owner: u, Name: "a.mp3", Place: "A/a.mp3", Content: content("same"), At: now})
		st.ok(AddJob{ID: JobID(id), Owner: u, Media: item, Format: "flac", Recipe: id, At: now,
			Tasks: []NewTask{{ID: TaskID(id), Kind: Convert}}})
		st.ok(AddSource{Source{ID: SourceID(id), Node: "n1", Dir: "/" + id, Owner: u}})
		st.ok(NoteFiles{Source: SourceID(id), Files: []SourceFile{{In: "1", Item: item}, {In: "2", Item: item}, {In: "3", Item: item}}})
		st.ok(LockFile{FileLock: FileLock{Token: id, Owner: u, Path: "A", Lasts: time.Hour}, At: now})
		st.ok(AddPlaylist{ID: PlaylistID(id), Owner: u, Name: "Summer", Media: []MediaID{item}, At: now})
		st.ok(OpenLink{Share{ID: ShareID(id), Owner: u, Scope: OnePlaylist, Ref: id, CreatedAt: now}})
		st.ok(SetPlayQueue{PlayQueue: PlayQueue{User: u, Items: []MediaID{item}, At: now}})
		st.ok(SetPreferences{User: u, Values: map[string]string{"a": "b"}})
		st.ok(AddPin{Pin{ID: id, User: u, Home: "home", Kind: PinFolder, Of: "A"}})
		st.ok(NoteUses{Sessions: []Session{{ID: SessionID(id), User: u, Number: st.user(u).Session, SeenAt: now, Goes: now.Add(week)}}})
		st.ok(Connect{Identity{Issuer: "https://id.example", Subject: id, User: u}})
	}
	want := st.tablesNaming("of-u2")
	st.shareAndPlay("of-u1")
	st.ok(AddGrant{Grant{Owner: "u2", To: "u1", Scope: WholeLibrary}})
	st.ok(SetPositions{Positions: []Position{{User: "u1", Media: "of-u2", Seconds: 1, At: now}}})
	st.ok(SetTaste{User: "u1", Of: "of-u2", Favourite: new(true), At: now})
	st.ok(RemoveUser{User: "u1", Keep: week, At: now})
	st.repeatUntilDone(EraseUser{User: "u1", Limit: 1, At: now})
	for id, want := range map[string][]string{"u1": nil, "of-u1": nil, "of-u2": want} {
		if got := st.tablesNaming(id); !slices.Equal(got, want) {
			t.Errorf("got %s in %q, want %q", id, got, want)
		}
	}
}

func TestEraseSparesALibraryThatWasGivenAway(t *testing.T) {
	for name, add := range map[string]func(n string) Command{
		"songs":     func(n string) Command { return put(n+".mp3", n) },
		"sidecars":  func(n string) Command { return put("A/"+n+".srt", n) },
		"playlists": func(n string) Command { return AddPlaylist{ID: PlaylistID(n), Owner: "u1", Name: n, At: now} },
		"links": func(n string) Command {
			return OpenLink{Share{ID: ShareID(n), Owner: "u1", Scope: SomeItems, Items: []MediaID{"m1", "m2"}, CreatedAt: now}}
		},
		"served folders": func(n string) Command {
			return AddSource{Source{ID: SourceID(n), Node: "n1", Dir: "/" + n, Owner: "u1"}}
		},
	} {
		t.Run("it has mostly "+name, func(t *testing.T) {
			st := agreed(t)
			st.ok(song("m1", "a.mp3", "a"))
			st.ok(song("m2", "b.mp3", "b"))
			paths := map[string]string{} // ID -> path, if it is a file
			for _, n := range []string{"one", "two", "three", "four", "five"} {
				id := st.ok(add(n))
				m, _ := st.s.View().File(MediaID(id))
				paths[id] = st.s.View().PathOf(&m)
			}
			st.repeatUntilDone(GiveLibrary{From: "u1", To: "u2", Limit: 2})
			st.ok(RemoveUser{User: "u1", At: now})
			st.repeatUntilDone(EraseUser{User: "u1", Limit: 2, At: now})
			for id, path := range paths {
				if len(st.tablesNaming(id)) == 0 {
					t.Errorf("got no record of %s, want it kept", id)
				}
				if m, _ := st.s.View().FileAt("u2", path); path != "" && string(m.ID) != id {
					t.Errorf("got %q at the new owner's %s, want %s", m.ID, path, id)
				}
			}
		})
	}
}

func TestEraseSparesCueTracksThatWereGivenAway(t *testing.T) {
	st, _ := cutAlbum(t, "One", "Two")
	st.repeatUntilDone(GiveLibrary{From: "u1", To: "u2", Limit: 1})
	st.ok(RemoveUser{User: "u1", At: now})
	st.repeatUntilDone(EraseUser{User: "u1", Limit: 1, At: now})
	for _, id := range []MediaID{"album", "sheet", cueTrackID("album", 1), cueTrackID("album", 2)} {
		if m, _ := st.s.View().File(id); m.Owner != "u2" {
			t.Errorf("%s: got owner %q, want u2", id, m.Owner)
		}
	}
	st.ok(RemoveUser{User: "u2", At: now})
	st.repeatUntilDone(EraseUser{User: "u2", Limit: 1, At: now})
	if got := st.tablesNaming("album"); len(got) > 0 {
		t.Errorf("after erasing the new owner: got the file in %q, want it nowhere", got)
	}
}
