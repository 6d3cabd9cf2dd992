package state

import (
	"strings"
	"testing"
	"time"

	"malla/blobs"
)

// inFolder brings a song of source s1.
func inFolder(path, text string) AddMedia {
	c := songAt(path, text)
	c.Source = "s1"
	return c
}

// copiesOf are how many copies there should be of those bytes, or false where none.
func (st *story) copiesOf(text string) (all blobs.Copies, named bool) {
	ref := song("", "", text).Content.Blob.Ref
	for blob, copies := range st.s.View().Blobs() {
		switch {
		case blob.Ref != ref:
		case named:
			all = all.Merge(copies)
		default:
			all, named = copies, true
		}
	}
	return all, named
}

func (st *story) keeps(when, text string, want blobs.Copies, named bool) {
	st.t.Helper()
	if got, is := st.copiesOf(text); got != want || is != named {
		st.t.Errorf("%s: %+v, %v; want %+v, %v", when, got, is, want, named)
	}
}

func TestCopiesOfFilesOfANode(t *testing.T) {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", AddedAt: now}})
	st.refused(AddSource{Source{ID: "s2", Node: "n1", Dir: "/other", Owner: "u1", Copies: 99}}, Invalid)
	id := MediaID(st.ok(inFolder("a.mp3", "a")))
	st.keeps("without copies", "a", blobs.Copies{}, false)
	changed := st.s.View().BlobsChanged()
	st.ok(ChangeSource{ID: "s1", Copies: new(1)})
	if st.s.View().BlobsChanged() == changed {
		t.Error("nobody hears that there should be copies")
	}
	st.keeps("with a copy", "a", blobs.Copies{N: 1, Home: "n1"}, true)
	st.refused(ChangeSource{ID: "s1", Copies: new(-1)}, Invalid)
	st.refused(ChangeSource{ID: "no", Copies: new(1)}, NotFound)

	st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now})
	st.refused(ChangeSource{ID: "s1", Copies: new(0)}, Conflict) // the copy is the last one
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}})
	st.ok(NoteSource{ID: "s1", AwayAt: now})
	st.refused(ChangeSource{ID: "s1", Copies: new(0)}, Conflict)
	st.ok(NoteSource{ID: "s1", LookedAt: now, Files: 1})
	st.ok(ChangeSource{ID: "s1", Copies: new(0)})
	st.keeps("without copies again", "a", blobs.Copies{}, false)
	st.ok(songAt("uploaded.mp3", "a"))
	st.keeps("also uploaded", "a", blobs.Copies{}, true)
}

// What is gone from a folder for 30 days goes into the trash, if its owner wants that and the
// folder was there all the time.
func TestSourceTrashesFilesThatAreMissingForLong(t *testing.T) {
	day := 24 * time.Hour
	start := func(follow bool) (*story, MediaID) {
		st := agreed(t)
		st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", AddedAt: now, Follow: follow}})
		id := MediaID(st.ok(inFolder("a.mp3", "a")))
		st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now})
		return st, id
	}
	// looks has the node look at the folder from one day to another.
	looks := func(st *story, from, to int) {
		for i := from; i <= to; i++ {
			st.ok(NoteSource{ID: "s1", LookedAt: now.Add(time.Duration(i) * day), Files: 99, Missing: 1})
		}
	}
	for _, c := range []struct {
		name   string
		follow bool
		then   func(st *story, id MediaID)
		day    int
		gone   string
	}{
		{"after 30 days", true, func(st *story, _ MediaID) { looks(st, 0, 30) }, 30, "1"},
		{"a day before", true, func(st *story, _ MediaID) { looks(st, 0, 29) }, 29, "0"},
		{"nobody wants that", false, func(st *story, _ MediaID) { looks(st, 0, 30) }, 30, "0"},
		{"the disk was away", true, func(st *story, _ MediaID) {
			looks(st, 0, 10)
			st.ok(NoteSource{ID: "s1", AwayAt: now.Add(10 * day), Problem: "away"})
			looks(st, 11, 30)
		}, 30, "0"},
		{"the disk is away", true, func(st *story, _ MediaID) {
			looks(st, 0, 40)
			st.ok(NoteSource{ID: "s1", AwayAt: now.Add(40 * day), Problem: "away"})
		}, 41, "0"},
		{"a disk in it was away", true, func(st *story, _ MediaID) {
			looks(st, 0, 10)
			st.ok(NoteSource{ID: "s1", LookedAt: now.Add(11 * day), Files: 99, Missing: 1, Partly: true})
			looks(st, 12, 35)
		}, 35, "0"},
		{"the node was away", true, func(st *story, _ MediaID) { looks(st, 0, 1); looks(st, 29, 31) }, 31, "0"},
		{"long after that", true, func(st *story, _ MediaID) { looks(st, 0, 1); looks(st, 5, 35) }, 35, "1"},
		{"it is back", true, func(st *story, id MediaID) {
			looks(st, 0, 30)
			st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}})
		}, 30, "0"},
		{"many went at once", true, func(st *story, id MediaID) {
			st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now, Asks: true})
			for i := range 41 {
				st.ok(NoteSource{ID: "s1", LookedAt: now.Add(time.Duration(i) * day), Files: 50, Missing: 50})
			}
		}, 40, "0"},
		{"somebody said that they were deleted", true, func(st *story, id MediaID) {
			st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now, Asks: true})
			st.ok(ChangeSource{ID: "s1", Gone: true})
			for i := range 41 {
				st.ok(NoteSource{ID: "s1", LookedAt: now.Add(time.Duration(i) * day), Files: 50, Missing: 50})
			}
		}, 40, "1"},
	} {
		st, id := start(c.follow)
		c.then(st, id)
		if got := st.ok(TrashMissing{Source: "s1", Files: []MediaID{id, "another"}, Keep: day, At: now.Add(time.Duration(c.day) * day)}); got != c.gone {
			t.Errorf("%s: %s files went, want %q", c.name, got, c.gone)
		}
		if _, trashed := st.s.View().Trashed(id); trashed != (c.gone == "1") {
			t.Errorf("%s: in the trash: %v, want %v", c.name, trashed, (c.gone == "1"))
		}
	}
}

func TestMissingFileThatWasAlsoUploadedStays(t *testing.T) {
	const day = 24 * time.Hour
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", AddedAt: now, Follow: true}})
	id := MediaID(st.ok(inFolder("a.mp3", "a")))
	st.ok(put("a.mp3", "a"))
	st.ok(MarkMissing{Source: "s1", Files: []MediaID{id}, At: now})
	for i := range 31 {
		st.ok(NoteSource{ID: "s1", LookedAt: now.Add(time.Duration(i) * day), Files: 99, Missing: 1})
	}
	st.ok(TrashMissing{Source: "s1", Files: []MediaID{id}, Keep: day, At: now.Add(30 * day)})
	if m, there := st.s.View().Media(id); !there || m.Source != "" {
		t.Errorf("got %+v, in the library: %t; want an ordinary upload", m, there)
	}
	st.keeps("after the served file has gone", "a", blobs.Copies{}, true)
}

func TestSourceScanAnswersOnlyEarlierRequests(t *testing.T) {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", AddedAt: now}})
	is := func(when string, scanning bool) Source {
		t.Helper()
		s, _ := st.s.View().Source("s1")
		if s.Scanning() != scanning {
			t.Errorf("%s: %+v, want scanning to be %v", when, s, scanning)
		}
		return s
	}
	is("new", true)
	st.ok(NoteSource{ID: "s1", LookedAt: now})
	is("after the first scan", false)
	st.ok(ChangeSource{ID: "s1", Scan: true})
	first := is("requested", true).ScanAsked
	st.ok(ChangeSource{ID: "s1", Scan: true})
	st.ok(NoteSource{ID: "s1", LookedAt: now, Answers: first})
	second := is("requested again during the scan", true).ScanAsked
	st.ok(NoteSource{ID: "s1", AwayAt: now, Answers: second})
	is("the disk is away", false)
	st.ok(NoteScan{ID: "s1", Read: 3, ToRead: 9})
	if s := is("a long scan", true); s.Read != 3 || s.ToRead != 9 {
		t.Errorf("progress: %+v, want Read 3 and ToRead 9", s)
	}
	st.ok(NoteSource{ID: "s1", LookedAt: now})
	is("after it", false)
	st.refused(NoteScan{ID: "no"}, NotFound)
}

// twoSources starts a story in which u1 has the served folders s1, with so many copies, and s2 without any.
func twoSources(t *testing.T, copies int) *story {
	st := agreed(t)
	st.ok(AddSource{Source{ID: "s1", Node: "n1", Dir: "/nas", Owner: "u1", Copies: copies, Follow: true}})
	st.ok(AddSource{Source{ID: "s2", Node: "n2", Dir: "/nas", Owner: "u1"}})
	return st
}

// addFrom adds a file whose content is its path from each origin: a served folder or "upload".
func (st *story) addFrom(origins, path string) (id MediaID) {
	st.t.Helper()
	for origin := range strings.FieldsSeq(origins) {
		c := put(path, path)
		if origin != "upload" {
			c.Put, c.Source, c.In = nil, SourceID(origin), path
		}
		id = MediaID(st.ok(c))
	}
	return id
}

func TestRemoveSourceKeepsWhatExistsElsewhere(t *testing.T) {
	for _, row := range []struct {
		name, origins string
		copies        int
		stays, stored bool
	}{
		{"files that only the folder has go", "s1", 0, false, false},
		{"files with copies stay", "s1", 1, true, true},
		{"files that were uploaded later stay", "s1 upload", 0, true, true},
		{"files that were uploaded earlier stay", "upload s1", 0, true, true},
		{"files that a second folder has stay", "s1 s2", 0, true, false},
		{"they keep their copies", "s1 s2", 1, true, true},
		{"they keep their upload", "s1 s2 upload", 0, true, true},
		{"files of another folder stay", "s2", 0, true, false},
		{"uploads stay", "upload", 0, true, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			st, ids := twoSources(t, row.copies), map[string]MediaID{}
			for _, path := range []string{"1.mp3", "2.mp3", "3.mp3", "1.txt", "2.txt", "trashed.mp3"} {
				ids[path] = st.addFrom(row.origins, path)
			}
			st.ok(trashIt(string(ids["trashed.mp3"])))
			st.repeatUntilDone(RemoveSource{ID: "s1", Limit: 2, At: now})
			v := st.s.View()
			for path, id := range ids {
				m, there := v.File(id)
				if path == "trashed.mp3" {
					_, there = v.Trashed(id)
				}
				if there != row.stays || m.Source == "s1" {
					t.Errorf("%s: got kept %t in folder %q, want %t and not in s1", path, there, m.Source, row.stays)
				}
				if path != "trashed.mp3" || !strings.Contains(row.origins, "s2") {
					st.keeps(path, path, blobs.Copies{}, row.stored)
				}
			}
			if got := collect(v.SourceFilesOf("s1")); len(got) > 0 {
				t.Errorf("got %d notes of the removed folder, want none", len(got))
			}
		})
	}
}

func TestSourceCopiesStayWhileTheyAreTheOnlyOnes(t *testing.T) {
	for _, row := range []struct {
		name, origins, path string
		missingFrom         SourceID
		refused             bool
	}{
		{"a song is missing", "s1", "a.mp3", "s1", true},
		{"a sidecar is missing", "s1", "a.txt", "s1", true},
		{"nothing is missing", "s1", "a.mp3", "", false},
		{"the missing song was also uploaded", "s1 upload", "a.mp3", "s1", false},
		{"it is missing from another folder", "s2", "a.mp3", "s2", false},
	} {
		for _, place := range []string{"library", "trash"} {
			st := twoSources(t, 2)
			id := st.addFrom(row.origins, row.path)
			st.ok(MarkMissing{Source: row.missingFrom, Files: []MediaID{id}, At: now})
			if place == "trash" {
				st.ok(trashIt(string(id)))
			}
			st.ok(ChangeSource{ID: "s1", Copies: new(1)})
			if _, err := st.do(ChangeSource{ID: "s1", Copies: new(0)}); (err != nil) != row.refused {
				t.Errorf("%s, in the %s: got %v, want refused %t", row.name, place, err, row.refused)
			}
		}
	}
}

func TestSourceFileStaysDeletedUntilItIsRestored(t *testing.T) {
	st := twoSources(t, 1)
	id := st.addFrom("s1", "a.mp3")
	st.ok(trashIt(string(id)))
	st.addFrom("s1", "a.mp3")
	st.expect("after the next scan", "")
	st.keeps("in the trash", "a.mp3", blobs.Copies{N: 1, Home: "n1"}, true)
	st.ok(RestoreMedia{ID: id, Owner: "u1"})
	if m, _ := st.s.View().Media(id); m.MissingAt != 0 {
		t.Errorf("got missing since %d, want it present", m.MissingAt)
	}
}
