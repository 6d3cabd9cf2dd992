package folders

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// early is a served folder whose songs are all listed before they are hashed. It tells versions of a recording
// apart as package ingest does.
func early(t *testing.T) (*scanner, *library) {
	r, lib := songs(t)
	r.cfg.HashAtOnce = 1
	r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		cmd := state.AddMedia{
			ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: state.Content{Blob: one.Blob, Kind: "audio"},
			Place: one.Path, Written: one.Written, Source: one.Source, In: one.In, Recording: one.Recording, Revises: one.Extends, At: time.Now(),
		}
		if old, ok := lib.View().ItemOfFile(one.Source, one.In); ok && old.Recording == one.Recording {
			cmd.Revises = old.Content.Blob.SHA256
		}
		done, err := lib.Propose(ctx, cmd)
		m, _ := lib.View().File(state.MediaID(done.ID))
		return m, done.Index, err
	}
	return r, lib
}

// hash lets the hasher read up to n files.
func hash(t *testing.T, r *scanner, n int) {
	t.Helper()
	r.queueUnhashed()
	for range n {
		view := r.cfg.State.View()
		if task := r.hasher.take(view, r.hasher.held(view)); task != nil {
			r.hasher.process(t.Context(), task)
		}
	}
}

func hashAll(t *testing.T, r *scanner) {
	t.Helper()
	hash(t, r, len(r.cache.Files))
	if err := r.recordHashes(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// restart returns the scanner of a new process, without saving anything.
func restart(r *scanner) *scanner {
	cfg := r.cfg
	cfg.Store = inplace.New(Private())
	n := &scanner{Folders: New(cfg), source: r.source, log: r.log, file: r.file}
	n.load()
	return n
}

// served returns the bytes of a file of one chunk.
func served(t *testing.T, r *scanner, blob blobs.Blob) (string, error) {
	t.Helper()
	c, err := r.cfg.Store.(*inplace.Store).Open(t.Context(), blob.SHA256)
	if err != nil {
		return "", err
	}
	defer c.Close()
	data, err := io.ReadAll(c)
	return string(data), err
}

// song returns a recording with a tag. Recordings have one of two lengths.
func song(recording, tag int) string {
	return fmt.Sprintf("%-*d", 200+recording%2, recording) + fmt.Sprintf("TAG%-125d", tag)
}

func TestUnhashedFilesKeepTheirItemsWhateverHappensMeanwhile(t *testing.T) {
	suite.Slow(t)
	for seed := range uint64(40) {
		r, lib := early(t)
		lay(t, r.at("stays.txt"), "so that the folder is never empty")
		chance := mathrand.New(mathrand.NewPCG(seed, 2))
		type file struct{ recording, tag int }
		files, ids, recordings, story := map[string]file{}, map[int]state.MediaID{}, 0, ""
		deleted, items := map[file]bool{}, 1 // from the library
		for range 25 {
			for range 1 + chance.IntN(2) {
				name := func() string { return fmt.Sprintf("%d/%d.mp3", chance.IntN(2), chance.IntN(3)) }
				in, to := name(), name()
				f, there := files[in]
				var err error
				switch step := chance.IntN(6); {
				case !there || step == 0:
					recordings++
					files[in], story = file{recordings, 0}, story+fmt.Sprintf("write %s; ", in)
					lay(t, r.at(in), song(recordings, 0))
				case step == 1:
					files[in], story = file{f.recording, f.tag + 1}, story+fmt.Sprintf("retag %s; ", in)
					lay(t, r.at(in), song(f.recording, f.tag+1))
				case step == 2:
					delete(files, in)
					err, story = os.Remove(r.at(in)), story+fmt.Sprintf("remove %s; ", in)
				case step == 3:
					err, story = os.Chmod(r.at(in), 0o600), story+fmt.Sprintf("chmod %s; ", in)
				default:
					delete(files, in)
					files[to], story = f, story+fmt.Sprintf("move %s to %s; ", in, to)
					err = errors.Join(os.MkdirAll(filepath.Dir(r.at(to)), 0o700), os.Rename(r.at(in), r.at(to)))
					r.Changed(r.at(to))
				}
				if r.Changed(r.at(in)); err != nil { // timestamps are too coarse for a test
					t.Fatal(err)
				}
			}
			looks(t, r)
			switch hash(t, r, chance.IntN(2)); chance.IntN(4) {
			case 0:
				r, story = restart(r), story+"restart; "
			case 1:
				if story += "hashes; "; r.recordHashes(t.Context()) != nil {
					t.Fatal("cannot record hashes")
				}
			}
			story += "\n"
			for in, f := range files {
				m, listed := lib.View().ItemOfFile("s1", in)
				if deleted[f] && listed {
					t.Fatalf("seed %d: %s is back after\n%s", seed, in, story)
				} else if deleted[f] {
					continue
				}
				if ids[f.recording] == "" {
					ids[f.recording], items = m.ID, items+1
				}
				got, err := served(t, r, m.Content.Blob)
				if m.ID != ids[f.recording] || m.MissingAt != 0 || got != song(f.recording, f.tag) {
					t.Fatalf("seed %d: %s is %+v with %q, %v, want recording %d in item %s after\n%s", seed, in, m, got, err, f.recording, ids[f.recording], story)
				}
			}
			if got := lib.View().CountMedia("u1", ""); got != items {
				t.Fatalf("seed %d: got %d items, want %d after\n%s", seed, got, items, story)
			}
			if in := fmt.Sprintf("0/%d.mp3", chance.IntN(6)); ids[files[in].recording] != "" {
				lib.do(t, state.RemoveMedia{ID: ids[files[in].recording], Owner: "u1", At: time.Now()})
				deleted[files[in]], ids[files[in].recording], items, story = true, "", items-1, story+fmt.Sprintf("delete the item of %s; ", in)
			}
			for blob := range lib.View().Blobs() {
				t.Fatalf("seed %d: the mesh should store %v", seed, blob)
			}
		}
		hashAll(t, r)
		for in, f := range files {
			if m, _ := lib.View().ItemOfFile("s1", in); !deleted[f] && m.Content.Blob != blobOf(t, r.at(in)) {
				t.Fatalf("seed %d: %s has %v in the end, want its hash after\n%s", seed, in, m.Content.Blob, story)
			}
		}
	}
}

func TestUnhashedFilesStayDeleted(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("a/1.mp3"), song(1, 0))
	looks(t, r)
	id := idOf(t, lib, "a/1.mp3")
	lib.do(t, state.RemoveMedia{ID: id, Owner: "u1", Keep: time.Hour, At: time.Now()})
	if err := os.Rename(r.at("a"), r.at("b")); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	hashAll(t, r)
	looks(t, r)
	if n := lib.View().CountMedia("u1", ""); n != 0 {
		t.Errorf("got %d items, want none", n)
	}
}

func TestUnhashedItemDoesNotMoveToItsDeletedTwin(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("x/1/s.mp3"), song(1, 1))
	lay(t, r.at("x/2/s.mp3"), song(1, 2))
	looks(t, r)
	kept := idOf(t, lib, "x/1/s.mp3")
	lib.do(t, state.RemoveMedia{ID: idOf(t, lib, "x/2/s.mp3"), Owner: "u1", Keep: time.Hour, At: time.Now()})
	if err := os.Rename(r.at("x"), r.at("y")); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	m, _ := lib.View().File(kept)
	if got, err := served(t, r, m.Content.Blob); got != song(1, 1) || lib.View().CountMedia("u1", "") != 1 {
		t.Errorf("got %q, %v, want the first file as the only item", got, err)
	}
}

func TestUnhashedFileIsNotAwaitedOnceItHasLeftLibraryAndDisk(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("stays.txt"), "so that the folder is never empty")
	lay(t, r.at("1.mp3"), song(1, 0))
	looks(t, r)
	lib.do(t, state.RemoveMedia{ID: idOf(t, lib, "1.mp3"), Owner: "u1", Keep: time.Hour, At: time.Now()})
	before := len(lib.View().UnhashedFiles(&r.source))
	if err := os.Remove(r.at("1.mp3")); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	if after := len(lib.View().UnhashedFiles(&r.source)); before != 1 || after != 0 {
		t.Errorf("got %d files in the trash and then %d, want 1 and 0", before, after)
	}
}

func TestUnhashedFileThatCannotBeReachedIsNotTriedAgainAndAgain(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("disk/1.mp3"), song(1, 0))
	looks(t, r)
	rename := func(from, to string) {
		if err := os.Rename(r.at(from), r.at(to)); err != nil {
			t.Fatal(err)
		}
	}
	rename("disk", "away")
	hashAll(t, r)
	if r.queueUnhashed(); r.hasher.take(lib.View(), false) != nil {
		t.Error("the hasher tries the file again before a scan has found it")
	}
	rename("away", "disk")
	looks(t, r)
	hashAll(t, r)
	if m, _ := lib.View().FileAt("u1", "disk/1.mp3"); m.Content.Blob != blobOf(t, r.at("disk/1.mp3")) {
		t.Errorf("got %v when the file is back, want its hash", m.Content.Blob)
	}
}

func TestUnhashedItemIsMissingWhenItsFileIsNoLongerMedia(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("1.mp3"), song(1, 0))
	looks(t, r)
	id := idOf(t, lib, "1.mp3")
	lay(t, r.at("1.mp3"), "junk")
	r.cfg.Arrive = func(context.Context, state.Arrival) (state.Media, uint64, error) {
		return state.Media{}, 0, state.Errorf(state.NotMedia, "not media")
	}
	looks(t, r)
	if m, _ := lib.View().File(id); m.MissingAt == 0 || lib.View().AwaitsHash(&m) {
		t.Errorf("got %+v, want it missing", m)
	}
}

func TestUnhashedItemOfAnOfflineDiskIsNotMergedWithALookalike(t *testing.T) {
	r, lib := early(t)
	mirror := beside(t, r, lib)
	lay(t, r.at("1.mp3"), song(1, 0))
	lay(t, mirror.at("1.mp3"), song(1, 1))
	looks(t, r)
	first := idOf(t, lib, "1.mp3")
	lib.do(t, state.NoteSource{ID: "s1", AwayAt: time.Now()})
	looks(t, mirror)
	m, _ := lib.View().ItemOfFile("s2", "1.mp3")
	if got, err := served(t, mirror, m.Content.Blob); m.ID == first || got != song(1, 1) {
		t.Errorf("got item %s with %q, %v, want a second item", m.ID, got, err)
	}
}

func TestUnhashedSilenceIsNotContinuedByALongerOne(t *testing.T) {
	r, lib := early(t)
	silence := strings.Repeat("\x00", 1<<20)
	lay(t, r.at("1.mp3"), silence)
	looks(t, r)
	first := idOf(t, lib, "1.mp3")
	lay(t, r.at("1.mp3"), silence[:20_000]+"x"+silence)
	looks(t, r)
	if idOf(t, lib, "1.mp3") == first {
		t.Error("another recording has taken the item")
	}
}

func TestUnhashedDownloadKeepsItsItemWhenItGrows(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("1.mp3"), "the first half")
	looks(t, r)
	want := idOf(t, lib, "1.mp3")
	lay(t, r.at("1.mp3"), "the first half and the second")
	looks(t, r)
	if got := idOf(t, lib, "1.mp3"); got != want {
		t.Errorf("got item %s, want %s", got, want)
	}
}

func TestUnhashedFileIsComparedWithItsMirrorLater(t *testing.T) {
	r, lib := early(t)
	mirror := beside(t, r, lib)
	for _, r := range []*scanner{r, mirror} {
		lay(t, r.at("1.mp3"), song(1, 0))
		looks(t, r)
	}
	if s, _ := lib.View().Source("s2"); !strings.Contains(s.Problem, "compared") {
		t.Errorf("got the problem %q, want that the file waits", s.Problem)
	}
	hashAll(t, r)
	looks(t, mirror)
	m, _ := lib.View().ItemOfFile("s2", "1.mp3")
	if s, _ := lib.View().Source("s2"); lib.View().CountMedia("u1", "") != 1 || m.ID != idOf(t, lib, "1.mp3") || s.Problem != "" {
		t.Errorf("got %d items and the problem %q, want one item for both", lib.View().CountMedia("u1", ""), s.Problem)
	}
}

func TestUnhashedItemFollowsItsFileToAnotherFolder(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("stays.mp3"), song(2, 0))
	lay(t, r.at("1.mp3"), song(1, 0))
	looks(t, r)
	want := idOf(t, lib, "1.mp3")
	other := beside(t, r, lib)
	lay(t, other.at("1.mp3"), song(1, 0))
	if err := os.Remove(r.at("1.mp3")); err != nil {
		t.Fatal(err)
	}
	for _, r := range []*scanner{other, r, other} {
		looks(t, r)
	}
	if m, _ := lib.View().ItemOfFile("s2", "1.mp3"); m.ID != want || m.MissingAt != 0 || lib.View().CountMedia("u1", "") != 2 {
		t.Errorf("got %+v, want item %s", m, want)
	}
}

func TestUnhashedItemKeepsItsDateAndItsJobWhenItIsRenamed(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("a/1.mp3"), song(1, 0))
	looks(t, r)
	was, _ := lib.View().FileAt("u1", "a/1.mp3")
	lib.do(t, state.AddJob{ID: "j1", Owner: "u1", Media: was.ID, Format: "flac", Tasks: []state.NewTask{{Kind: state.Convert}}})
	if err := os.Rename(r.at("a"), r.at("b")); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	now, _ := lib.View().FileAt("u1", "b/1.mp3")
	if job, _ := lib.View().Job("j1"); !now.CreatedAt.Equal(was.CreatedAt) || job.Input.Content.Blob != now.Content.Blob {
		t.Errorf("got %v and the input %v, want %v and %v", now.CreatedAt, job.Input.Content.Blob, was.CreatedAt, now.Content.Blob)
	}
}

func TestUnhashedItemReturnsFromTheTrashAfterItsFileWasTouched(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("1.mp3"), song(1, 0))
	looks(t, r)
	id := idOf(t, lib, "1.mp3")
	lib.do(t, state.RemoveMedia{ID: id, Owner: "u1", Keep: time.Hour, At: time.Now()})
	if err := os.Chtimes(r.at("1.mp3"), time.Time{}, time.Now().Add(-time.Minute)); err != nil {
		t.Fatal(err)
	}
	looks(t, r)
	lib.do(t, state.RestoreMedia{ID: id, Owner: "u1"})
	m, _ := lib.View().File(id)
	if got, err := served(t, r, m.Content.Blob); got != song(1, 0) || lib.View().CountMedia("u1", "") != 1 {
		t.Errorf("got %q, %v, want the file as the only item", got, err)
	}
}

func TestHasherTakesOnlyWantedFilesWhilePaused(t *testing.T) {
	r, lib := early(t)
	for i := range 3 {
		lay(t, r.at(fmt.Sprint(i, ".mp3")), song(i, 0))
	}
	looks(t, r)
	settings, _ := lib.View().Settings()
	settings.Analysis.Paused = true
	lib.do(t, state.SetSettings{Settings: settings, Before: settings.Changed})
	last, _ := lib.View().FileAt("u1", "2.mp3")
	lib.do(t, state.WantHashes{Refs: []blobs.Ref{last.Content.Blob.Ref}})
	hashAll(t, r)
	now, _ := lib.View().File(last.ID)
	s, _ := lib.View().Source("s1")
	if left, _ := lib.View().Unhashed("s1"); left != 2 || now.Unhashed() || !now.Had(last.Content.Blob.Ref) || len(s.Wanted) > 0 {
		t.Errorf("got %d files left, %+v and the wishes %v, want only the wanted file hashed", left, now, s.Wanted)
	}
	if got, err := served(t, restart(r), last.Content.Blob); got != song(2, 0) {
		t.Errorf("got %q, %v by its provisional ref, want the file", got, err)
	}
}

func TestHashesThatWereNotCommittedAreNotReadAgain(t *testing.T) {
	r, lib := early(t)
	lay(t, r.at("1.mp3"), song(1, 0))
	looks(t, r)
	hash(t, r, 1)
	task := r.hasher.collect("s1")[0]
	r.keep(task.in, task.hashed, time.Now())
	looks(t, restart(r))
	if m, _ := lib.View().FileAt("u1", "1.mp3"); m.Content.Blob != blobOf(t, r.at("1.mp3")) {
		t.Errorf("got %v, want the hash", m.Content.Blob)
	}
}
