package folders

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
)

// A library is an agreed state that one node alone agrees on.
type library struct {
	*state.State

	mu    sync.Mutex // guards the field below
	index uint64
}

func (l *library) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	entry, err := state.Encode("", cmd)
	if err != nil {
		return state.Result{}, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.index++
	return l.Apply(l.index, entry)
}

// arrive takes any file, as one that lies beside media.
func (l *library) arrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	return add(ctx, l, l, one, state.Sidecar)
}

// add takes any file as one of that kind.
func add(ctx context.Context, by state.Proposer, l *library, one state.Arrival, kind string) (state.Media, uint64, error) {
	done, err := by.Propose(ctx, state.AddMedia{
		ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: state.Content{Blob: one.Blob, Kind: kind},
		Place: one.Path, Written: one.Written, Source: one.Source, In: one.In, Recording: one.Recording, Replace: one.Replace, At: time.Now(),
	})
	m, _ := l.View().File(state.MediaID(done.ID))
	return m, done.Index, err
}

// A clock is set by the test.
type clock struct{ time.Time }

func (c *clock) now() time.Time { return c.Time }

// reading is a folder with so many files that a node looks at.
func reading(t *testing.T, files int, source state.Source) (*scanner, *library, *clock) {
	t.Helper()
	lib := &library{State: state.New()}
	source.ID, source.Node, source.Owner, source.Dir = "s1", "n1", "u1", filepath.Join(t.TempDir(), "nas")
	for _, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "one", Level: state.Level}, state.RaiseLevel{To: state.Level}, state.AddUser{ID: "u1", Name: "ana", Password: "a hash"},
		state.SetSettings{Settings: state.Settings{Signup: state.SignupOpen, Copies: 3, Ack: "majority", Voters: 5, TrashKeep: time.Hour, JobsKeep: time.Hour, MaxDuration: time.Hour, CutOff: time.Minute}}, state.AddSource{Source: source},
	} {
		if _, err := lib.Propose(t.Context(), cmd); err != nil {
			t.Fatalf("%T: %v", cmd, err)
		}
	}
	now := &clock{time.Now()}
	f := New(Config{Node: "n1", State: lib, Proposer: lib, Arrive: lib.arrive, Store: inplace.New(Private()), Nowhere: func(context.Context, []blobs.Blob) []blobs.Blob { return nil }, Dir: t.TempDir(), Now: now.now, Logger: slog.New(slog.DiscardHandler)})
	r := &scanner{Folders: f, source: source, log: f.cfg.Logger, file: filepath.Join(t.TempDir(), "s1"+journalExt)}
	r.load()
	for i := range files {
		lay(t, r.at(fmt.Sprintf("%d/%d.txt", i%3, i)), fmt.Sprint("text ", i))
	}
	looks(t, r)
	return r, lib, now
}

// lay writes a file that nobody has changed for an hour.
func lay(t *testing.T, path, text string) {
	t.Helper()
	then := time.Now().Add(-time.Hour).Truncate(time.Second)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, then, then)); err != nil {
		t.Fatal(err)
	}
}

func looks(t *testing.T, r *scanner) {
	t.Helper()
	if _, err := r.scan(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
}

// days lets time pass, with a look twice a day.
func days(t *testing.T, r *scanner, now *clock, n int) {
	t.Helper()
	for range 2 * n {
		now.Time = now.Add(12 * time.Hour)
		looks(t, r)
	}
}

// standing is how a file is in the library: there, missing, trash or gone.
func standing(lib *library, path string) string {
	if m, ok := lib.View().FileAt("u1", path); ok {
		if m.MissingAt != 0 {
			return "missing"
		}
		return "there"
	}
	for x := range lib.View().TrashOf("u1") {
		if x.Media.Path == path {
			return "trash"
		}
	}
	return "gone"
}

func TestScanTrashesAndRestoresADeletedFile(t *testing.T) {
	r, lib, now := reading(t, 9, state.Source{Follow: true})
	want := func(when, path, want string) {
		t.Helper()
		if got := standing(lib, path); got != want {
			t.Errorf("%s %s is %s, want %s", when, path, got, want)
		}
	}
	want("at first", "0/3.txt", "there")
	before, _ := lib.View().FileAt("u1", "0/3.txt")
	if err := errors.Join(os.Remove(r.at("0/3.txt")), os.Remove(r.at("1/4.txt")), os.Remove(r.at("2/5.txt"))); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 30)
	want("after 30 days", "0/3.txt", "missing")
	days(t, r, now, 1)
	want("after 31 days", "0/3.txt", "trash")
	want("after 31 days", "0/0.txt", "there")
	if s, _ := lib.View().Source("s1"); s.Trashed != 3 || s.Missing != 0 {
		t.Errorf("the folder tells of %+v, want Trashed 3 and Missing 0", s)
	}

	lay(t, r.at("0/3.txt"), "text 3")
	lay(t, r.at("new/4.txt"), "text 4")
	days(t, r, now, 1)
	want("when it is back", "0/3.txt", "there")
	want("when it is back elsewhere", "new/4.txt", "there")
	if after, _ := lib.View().FileAt("u1", "0/3.txt"); after.ID != before.ID {
		t.Error("what came back is another item")
	}
	if _, err := lib.Propose(t.Context(), state.Sweep{Limit: 100, At: now.AddDate(1, 0, 0)}); err != nil {
		t.Fatal(err)
	}
	lay(t, r.at("2/5.txt"), "text 5")
	days(t, r, now, 1)
	want("when it is back after the trash was emptied", "2/5.txt", "there")
}

func TestScanTrashesNothingAfterADiskWasAway(t *testing.T) {
	r, lib, now := reading(t, 9, state.Source{Follow: true})
	away := r.source.Dir + " away"
	if err := errors.Join(os.Rename(r.source.Dir, away), os.Mkdir(r.source.Dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 40)
	if got, want := standing(lib, "0/3.txt"), "there"; got != want {
		t.Errorf("without its disk it is %s, want %q", got, want)
	}
	if err := errors.Join(os.Remove(r.source.Dir), os.Rename(away, r.source.Dir), os.Remove(r.at("0/3.txt"))); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 20)
	if err := errors.Join(os.Rename(r.source.Dir, away)); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 1)
	if err := errors.Join(os.Rename(away, r.source.Dir)); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 20)
	if got, want := standing(lib, "0/3.txt"), "missing"; got != want {
		t.Errorf("40 days after it was deleted, and 20 after the disk was away, it is %s, want %q", got, want)
	}
}

// Who reads a folder no more serves its files until others have copied them.
func TestFolderIsLeftOnceItsFilesAreCopied(t *testing.T) {
	r, lib, _ := reading(t, 3, state.Source{Copies: 1})
	if _, err := lib.Propose(t.Context(), state.RemoveSource{ID: "s1", Limit: 99}); err != nil {
		t.Fatal(err)
	}
	files := r.cfg.Store.(*inplace.Store)
	asked := 0
	r.cfg.Stored = func(ctx context.Context, m blobs.Manifest) bool {
		if c, err := files.Open(ctx, m.Chunks[0]); err != nil {
			t.Errorf("nobody has copied it yet: %v", err)
		} else {
			c.Close()
		}
		asked++
		return asked > 4
	}
	known := maps.Clone(r.cache.Files)
	synctest.Test(t, func(t *testing.T) { r.drain(t.Context()) })
	for in, k := range known {
		m, err := k.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := files.Open(t.Context(), m.Chunks[0]); !errors.Is(err, blobs.ErrNotFound) {
			t.Errorf("%s is still served: %v, want %v", in, err, blobs.ErrNotFound)
		}
		if got, want := standing(lib, in), "there"; got != want {
			t.Errorf("%s is %s, want %q", in, got, want)
		}
	}
	if asked < 7 {
		t.Errorf("it was asked %d times, want at least 7", asked)
	}
}

// Somebody removes a folder and adds it again: its old reader ends after the new one has begun.
func TestFolderThatIsAddedAgainIsServed(t *testing.T) {
	r, lib, _ := reading(t, 3, state.Source{Copies: 1})
	lib.do(t, state.RemoveSource{ID: "s1", Limit: 99})
	lib.do(t, state.AddSource{Source: state.Source{ID: "s2", Node: "n1", Owner: "u1", Dir: r.source.Dir}})
	now := r.again(t)
	now.source.ID = "s2"
	looks(t, now)
	r.cfg.Stored = func(context.Context, blobs.Manifest) bool { return true }
	r.drain(t.Context())
	for in, k := range now.cache.Files {
		m, err := k.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		c, err := r.cfg.Store.(*inplace.Store).Open(t.Context(), m.Chunks[0])
		if err != nil {
			t.Errorf("%s is not served any more: %v", in, err)
			continue
		}
		c.Close()
	}
}

func TestScanRunsInAFolderThatNeverRests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		events, began := make(chan struct{}), time.Now()
		ctx, stop := context.WithCancel(t.Context())
		go func() {
			for ctx.Err() == nil {
				select {
				case events <- struct{}{}:
					<-time.After(quietPeriod / 2)
				case <-ctx.Done():
				}
			}
		}()
		r := &scanner{events: &changeTracker{changed: events}}
		if !r.waitForScan(ctx, time.Hour, busyInterval, nil) || time.Since(began) > busyInterval {
			t.Errorf("it is looked at after %v", time.Since(began))
		}
		stop()
	})
}

func TestManyFilesGoIntoTheTrashWhenSomebodySaysSo(t *testing.T) {
	r, lib, now := reading(t, 60, state.Source{Follow: true})
	if err := os.RemoveAll(r.at("1")); err != nil { // 20: not many
		t.Fatal(err)
	}
	days(t, r, now, 1)
	if s, _ := lib.View().Source("s1"); !s.AsksAt.IsZero() {
		t.Error("somebody is asked about few files")
	}
	for i := range 30 {
		lay(t, r.at(fmt.Sprintf("3/%d.txt", i)), fmt.Sprint("more ", i))
	}
	days(t, r, now, 1)
	if err := os.RemoveAll(r.at("3")); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 40)
	if got, want := standing(lib, "3/1.txt"), "missing"; got != want {
		t.Errorf("one of 30 is %s, and nobody said that they were deleted, want %q", got, want)
	}
	if _, err := lib.Propose(t.Context(), state.ChangeSource{ID: "s1", Gone: true}); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 1)
	if got, want := standing(lib, "3/1.txt"), "trash"; got != want {
		t.Errorf("after somebody said so it is %s, want %q", got, want)
	}
}

// again is a reader of the same folder that has no notes of it.
func (r *scanner) again(t *testing.T) *scanner {
	n := &scanner{Folders: r.Folders, source: r.source, log: r.log, file: filepath.Join(t.TempDir(), "none"+journalExt)}
	n.load()
	return n
}

// beside is a reader of another folder of the same library.
func beside(t *testing.T, r *scanner, lib *library) *scanner {
	t.Helper()
	s := state.Source{ID: "s2", Node: "n1", Owner: "u1", Dir: filepath.Join(t.TempDir(), "usb")}
	lib.do(t, state.AddSource{Source: s})
	n := &scanner{Folders: r.Folders, source: s, log: r.log, file: filepath.Join(t.TempDir(), "s2"+journalExt)}
	n.load()
	return n
}

func (l *library) do(t *testing.T, cmd state.Command) {
	t.Helper()
	if _, err := l.Propose(t.Context(), cmd); err != nil {
		t.Fatalf("%T: %v", cmd, err)
	}
}

// has tells what is in the library and in the trash: path=text, and the same of what is missing
// or deleted with a mark.
func has(t *testing.T, lib *library, texts ...string) string {
	t.Helper()
	named := map[blobs.Ref]string{}
	for _, text := range texts {
		named[blobs.RefOf([]byte(text))] = text
	}
	var all []string
	for m := range lib.View().SidecarsWithPrefix("u1", state.Root, "") {
		text := lib.View().PathOf(m) + "=" + named[m.Content.Blob.SHA256]
		if m.MissingAt != 0 {
			text += " missing"
		}
		all = append(all, text)
	}
	for x := range lib.View().TrashOf("u1") {
		all = append(all, x.Media.Path+"="+named[x.Media.Content.Blob.SHA256]+" deleted")
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func wants(t *testing.T, lib *library, when, want string) {
	t.Helper()
	if got := has(t, lib, "a", "b", "c", "A", "B"); got != want {
		t.Errorf("%s the library has %q, want %q", when, got, want)
	}
}

func idOf(t *testing.T, lib *library, path string) state.MediaID {
	t.Helper()
	m, ok := lib.View().FileAt("u1", path)
	if !ok {
		t.Fatalf("there is no %s", path)
	}
	return m.ID
}

// Nobody but the mesh knows what is in the library: a node may lose its notes, and remember
// what a mesh that was restored does not know.
func TestNotesOfAFolderMayBeLost(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	for _, name := range []string{"a", "b", "c"} {
		lay(t, r.at(name), name)
	}
	looks(t, r)
	wants(t, lib, "at first", "a=a, b=b, c=c")
	first := idOf(t, lib, "a")
	lib.do(t, state.RemoveMedia{ID: idOf(t, lib, "b"), Owner: "u1"})
	lib.do(t, state.RemoveMedia{ID: idOf(t, lib, "c"), Owner: "u1", Keep: time.Hour, At: time.Now()})
	looks(t, r)
	wants(t, lib, "without two", "a=a, c=c deleted")
	r = r.again(t)
	looks(t, r)
	wants(t, lib, "without notes", "a=a, c=c deleted")
	if idOf(t, lib, "a") != first {
		t.Error("without notes it is another item")
	}

	if err := errors.Join(os.Rename(r.at("b"), r.at("x")), os.Rename(r.at("c"), r.at("y"))); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	wants(t, lib, "after deleted files were renamed", "a=a, c=c deleted")
	lay(t, r.at("x"), "B")
	looks(t, r)
	wants(t, lib, "after a deleted file was changed", "a=a, c=c deleted, x=B")

	lib.State, lib.index = state.New(), 0 // an older state
	for _, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "one", Level: state.Level}, state.RaiseLevel{To: state.Level}, state.AddUser{ID: "u1", Name: "ana", Password: "a hash"}, state.AddSource{Source: r.source},
	} {
		lib.do(t, cmd)
	}
	looks(t, r)
	wants(t, lib, "after the mesh was restored", "a=a, x=B, y=c")
}

// A disk and its backup, or one network disk that two nodes read.
func TestScanTwoFoldersOfTheSameFiles(t *testing.T) {
	start := func(t *testing.T) (one, two *scanner, lib *library, id state.MediaID) {
		one, lib, _ = reading(t, 0, state.Source{})
		two = beside(t, one, lib)
		for _, r := range []*scanner{one, two} {
			lay(t, r.at("a"), "a")
			lay(t, r.at("b"), "b")
			looks(t, r)
		}
		wants(t, lib, "with two folders", "a=a, b=b")
		return one, two, lib, idOf(t, lib, "a")
	}
	same := func(t *testing.T, lib *library, path string, want state.MediaID) {
		t.Helper()
		if got := idOf(t, lib, path); got != want {
			t.Errorf("%s is another item: its tags and playlists are lost", path)
		}
	}
	t.Run("one is removed", func(t *testing.T) {
		one, two, lib, id := start(t)
		lib.do(t, state.RemoveSource{ID: one.source.ID, Limit: 99, At: time.Now()})
		looks(t, two)
		wants(t, lib, "with the other folder", "a=a, b=b")
		same(t, lib, "a", id)
		lib.do(t, state.RemoveSource{ID: two.source.ID, Limit: 99, At: time.Now()})
		wants(t, lib, "without both", "")
	})
	t.Run("a file is gone from one", func(t *testing.T) {
		one, two, lib, id := start(t)
		if err := os.Remove(one.at("a")); err != nil {
			t.Fatal(err)
		}
		looks(t, one)
		looks(t, two)
		wants(t, lib, "with one file", "a=a, b=b")
		if err := os.Remove(two.at("a")); err != nil {
			t.Fatal(err)
		}
		looks(t, two)
		wants(t, lib, "without both", "a=a missing, b=b")
		lay(t, one.at("a"), "a")
		looks(t, one)
		wants(t, lib, "with the first again", "a=a, b=b")
		same(t, lib, "a", id)
	})
	for _, order := range []string{"first", "second"} {
		t.Run("the "+order+" tells of a new version and a new name", func(t *testing.T) {
			one, two, lib, id := start(t)
			readers := []*scanner{one, two}
			if order == "second" {
				slices.Reverse(readers)
			}
			for _, r := range readers {
				lay(t, r.at("a"), "A")
				if err := os.Rename(r.at("b"), r.at("c")); err != nil {
					t.Fatal(err)
				}
			}
			was := idOf(t, lib, "b")
			for range 2 {
				looks(t, readers[0])
				looks(t, readers[1])
			}
			wants(t, lib, "then", "a=A, c=b")
			same(t, lib, "a", id)
			same(t, lib, "c", was)
		})
	}
	t.Run("they become different", func(t *testing.T) {
		one, two, lib, id := start(t)
		lay(t, one.at("a"), "A")
		looks(t, one)
		looks(t, two)
		wants(t, lib, "then", "a (2)=a, a=A, b=b")
		same(t, lib, "a", id)
	})
	t.Run("an item is deleted", func(t *testing.T) {
		one, two, lib, id := start(t)
		lib.do(t, state.RemoveMedia{ID: id, Owner: "u1"})
		looks(t, one.again(t))
		looks(t, two.again(t))
		wants(t, lib, "then", "b=b")
	})
}

// Some programs keep size and time when they write tags.
func TestScanOfAFileThatKeepsItsTime(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	lay(t, r.at("a"), "a")
	looks(t, r)
	info, err := os.Stat(r.at("a"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(r.at("a"), []byte("A"), 0o600), os.Chtimes(r.at("a"), info.ModTime(), info.ModTime())); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	wants(t, lib, "with new tags", "a=A")

	// Not all disks tell when a file was changed. Who reads it finds out.
	lay(t, r.at("a"), "B")
	if info, err = os.Stat(r.at("a")); err != nil {
		t.Fatal(err)
	}
	r.cache.Files["a"].Stamp = inplace.StampOf(info)
	looks(t, r)
	wants(t, lib, "when nobody can know", "a=A")
	r.Changed(r.at("a"))
	looks(t, r)
	wants(t, lib, "when somebody has read it", "a=B")
}

func TestFilesAreTriedAgainOnceTheirOwnerMayHaveThem(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	lib.do(t, state.ChangeUser{User: "u1", Locked: new(true), At: time.Now()})
	lay(t, r.at("a"), "a")
	if next, err := r.scan(t.Context(), nil); err != nil || next != retryDelay {
		t.Errorf("the next look is after %v, %v, want next %v", next, err, retryDelay)
	}
	if s, _ := lib.View().Source("s1"); s.Files != 0 || !strings.Contains(s.Problem, "the account of ana is locked") {
		t.Errorf("the folder tells of %+v, want Files 0 and \"the account of ana is locked\" in Problem", s)
	}
	lib.do(t, state.ChangeUser{User: "u1", Locked: new(false), At: time.Now()})
	looks(t, r)
	wants(t, lib, "then", "a=a")
	if s, _ := lib.View().Source("s1"); s.Files != 1 || s.Problem != "" {
		t.Errorf("then the folder tells of %+v, want Files 1 and Problem empty", s)
	}
}

// What was deleted before [state.ArrivalLevel] stands in the notes only.
func TestNotesOfAnOlderVersion(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	lay(t, r.at("a"), "a")
	lay(t, r.at("b"), "b")
	looks(t, r)
	id := idOf(t, lib, "b")
	lib.do(t, state.RemoveMedia{ID: id, Owner: "u1"})
	lib.do(t, state.NoteFiles{Source: "s1", Gone: []string{"b"}})
	r.cache.Files["a"].ID, r.cache.Files["b"].ID = idOf(t, lib, "a"), id
	looks(t, r)
	wants(t, lib, "with old notes", "a=a")
	looks(t, r.again(t))
	wants(t, lib, "without notes", "a=a")
}

// Items from before [state.ArrivalLevel] do not say which file they are, and may have moved.
func TestItemsOfAnOlderVersion(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	for _, name := range []string{"a", "b"} {
		lay(t, r.at(name), name)
		if _, _, err := lib.arrive(t.Context(), state.Arrival{Owner: "u1", Name: name, Path: name, Blob: blobOf(t, r.at(name)), Source: "s1"}); err != nil {
			t.Fatal(err)
		}
	}
	a, b := idOf(t, lib, "a"), idOf(t, lib, "b")
	lib.do(t, state.PlaceFiles{Owner: "u1", Files: []state.Placement{{ID: b, Path: "moved"}}})
	looks(t, r)
	wants(t, lib, "after the first look", "a=a, moved=b")
	lay(t, r.at("a"), "A")
	lay(t, r.at("b"), "B")
	looks(t, r)
	wants(t, lib, "after changes", "a=A, moved=B")
	if idOf(t, lib, "a") != a || idOf(t, lib, "moved") != b {
		t.Error("they are other items")
	}
}

func blobOf(t *testing.T, path string) blobs.Blob {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	m, _, err := inplace.Read(t.Context(), f, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	return m.Blob()
}

func TestAnotherDiskAtThePlaceOfAFolder(t *testing.T) {
	r, lib, now := reading(t, 9, state.Source{Follow: true})
	source, _ := lib.View().Source("s1")
	lib.do(t, state.NoteSource{ID: "s1", LookedAt: now.Time, Files: source.Files, Device: "another"})
	if err := os.RemoveAll(r.at("0")); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 40)
	if got, want := standing(lib, "0/3.txt"), "there"; got != want {
		t.Errorf("a file of the disk that is away is %s, want %q", got, want)
	}
	if s, _ := lib.View().Source("s1"); s.AwayAt.IsZero() {
		t.Error("nobody hears that another disk is there")
	}
}

func TestAnotherFileIsNotTheOneThatIsGone(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	lay(t, r.at("a"), "a")
	lay(t, r.at("c"), "c")
	looks(t, r)
	if err := os.Remove(r.at("a")); err != nil {
		t.Fatal(err)
	}
	lay(t, r.at("b"), "b")
	looks(t, r)
	wants(t, lib, "then", "a=a missing, b=b, c=c")
}

// Somebody moves a folder to another disk, and leaves a link.
func TestScanMissesNothingBehindASymlink(t *testing.T) {
	r, lib, _ := reading(t, 9, state.Source{Follow: true})
	elsewhere := filepath.Join(t.TempDir(), "0")
	if err := errors.Join(os.Rename(r.at("0"), elsewhere), os.Symlink(elsewhere, r.at("0"))); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	if got, want := standing(lib, "0/3.txt"), "there"; got != want {
		t.Errorf("a file behind a link is %s, want %q", got, want)
	}
	if s, _ := lib.View().Source("s1"); s.Missing > 0 || s.Files != 9 {
		t.Errorf("the folder tells of %+v, want Missing 0 and Files 9", s)
	}
}

func TestMissingFilesStayInTheTrashWhereThatIsOff(t *testing.T) {
	r, lib, now := reading(t, 9, state.Source{Follow: true})
	s, _ := lib.View().Settings()
	before := s.Changed
	s.TrashKeep = 0
	lib.do(t, state.SetSettings{Settings: s, Before: before, At: now.Time})
	if err := os.Remove(r.at("0/3.txt")); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 32)
	if got, want := standing(lib, "0/3.txt"), "trash"; got != want {
		t.Errorf("a file that is gone for long is %s, want %q", got, want)
	}
}

// Who may write to a served folder must not get the secret of the mesh by a link.
func TestPrivateFilesBehindLinks(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	own, media := filepath.Join(t.TempDir(), "own"), filepath.Join(t.TempDir(), "media")
	r.Folders.cfg.Never, r.Folders.private = []string{own}, Private(own)
	lay(t, filepath.Join(own, "secret"), "secret")
	lay(t, filepath.Join(media, "b"), "b")
	lay(t, r.at("a"), "a")
	lay(t, r.at("c"), "c")
	looks(t, r)
	wants(t, lib, "before", "a=a, c=c")
	links := map[string]string{"c": filepath.Join(own, "secret"), "A": filepath.Join(own, "secret"), "b": filepath.Join(media, "b")}
	if err := os.Remove(r.at("c")); err != nil {
		t.Fatal(err)
	}
	for in, to := range links {
		if err := os.Symlink(to, r.at(in)); err != nil {
			t.Skip("no links here: ", err)
		}
	}
	looks(t, r)
	wants(t, lib, "with links", "a=a, b=b, c=c missing")
	if s, _ := lib.View().Source("s1"); s.Files != 2 || !strings.Contains(s.Problem, "malla itself") {
		t.Errorf("the folder tells of %+v, want Files 2 and \"malla itself\" in Problem", s)
	}

	for name, row := range map[string]struct {
		to   string
		free bool
	}{"own": {own, false}, "above": {filepath.Dir(own), false}, "system": {"/etc", false}, "root": {"/", false}, "media": {media, true}} {
		dir := filepath.Join(t.TempDir(), name)
		if err := os.Symlink(row.to, dir); err != nil {
			t.Fatal(err)
		}
		if err := r.checkDir(dir); (err == nil) != row.free {
			t.Errorf("a link to %s: %v", row.to, err)
		}
		if err := r.checkDir(row.to); (err == nil) != row.free {
			t.Errorf("%s: %v", row.to, err)
		}
	}
}
