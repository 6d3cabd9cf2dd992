package input

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"malla/blobs"
	"malla/blobs/inplace"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input/arriving"
	"malla/node/input/sparse"
	"malla/node/media"
)

const (
	filmChunks = 6
	filmSize   = (filmChunks-1)*blobs.ChunkSize + 1000
	middle     = 4 * blobs.ChunkSize // farther from the start than any readahead
)

var film = sync.OnceValue(func() []byte {
	data := make([]byte, filmSize)
	rand.NewChaCha8([32]byte{}).Read(data)
	return data
})

// ends are the spans of a program that reads only the start and the end.
var ends = []media.Span{{From: 100, To: 5000}, {From: filmSize - 500, To: filmSize}}

// A store has the film as chunks, or as a served file, or both.
type store struct {
	dir    string
	stored bool
	served *inplace.Store

	full     bool
	noLinks  bool
	reserved int64 // now
	read     int64
}

func (s *store) Reserve(n int64) (func(), error) {
	if s.full {
		return nil, blobs.ErrFull
	}
	s.reserved += n
	return func() { s.reserved -= n }, nil
}

func (s *store) ReadAt(p []byte, at int64) (int, error) {
	s.read += int64(len(p))
	return bytes.NewReader(film()).ReadAt(p, at)
}

func (s *store) Open(ctx context.Context, _ blobs.Ref) (blobs.Reader, error) {
	if !s.stored {
		return nil, blobs.ErrNotFound
	}
	return s.OpenChunks(ctx, nil, filmSize), nil
}

func (s *store) OpenChunks(_ context.Context, _ []blobs.Ref, size int64) blobs.Reader {
	return struct {
		*io.SectionReader
		io.Closer
	}{io.NewSectionReader(s, 0, size), io.NopCloser(nil)}
}

func (s *store) ServedPath(ref blobs.Ref) (string, bool) { return s.served.ServedPath(ref) }

func (s *store) Chunks(context.Context, blobs.Blob) ([]blobs.Ref, error) {
	refs := make([]blobs.Ref, filmChunks+1)
	for i := range refs {
		refs[i][0] = byte(i)
	}
	return refs, nil
}

func (s *store) LinkChunk(_ context.Context, _, chunk blobs.Ref, path string) error {
	if s.noLinks && chunk[0] > 0 { // the first link must be removed again
		return errors.ErrUnsupported
	}
	kept, from := filepath.Join(s.dir, strconv.Itoa(int(chunk[0]))), int(chunk[0])*blobs.ChunkSize
	if _, err := os.Stat(kept); err != nil {
		if err := os.WriteFile(kept, film()[from:min(filmSize, from+blobs.ChunkSize)], 0o600); err != nil {
			return err
		}
	}
	return os.Link(kept, path)
}

func (s *store) Range(span media.Span) (io.Reader, error) {
	return io.NewSectionReader(s, span.From, span.To-span.From), nil
}

func (s *store) Close() error { return nil }

type version struct{ stamp inplace.Stamp }

var filmBlob = blobs.Provisional([]byte("film"), filmSize)

func (v version) Timestamps() inplace.Stamp       { return v.stamp }
func (version) Provisional() blobs.Ref            { return filmBlob.Ref }
func (version) Manifest() (blobs.Manifest, error) { return blobs.Manifest{}, blobs.ErrProvisional }

// A rig is a source of the film.
type rig struct {
	Source
	*store
	t       *testing.T
	scratch string
	path    string // of the served file; "" if there is none
	links   bool   // it has chunks
}

func (r *rig) serve() {
	r.path = filepath.Join(r.dir, "film")
	must(r.t, os.WriteFile(r.path, film(), 0o600))
	info, err := os.Stat(r.path)
	must(r.t, err)
	r.served.Keep(r.path, version{inplace.StampOf(info)}, nil, info.ModTime())
}

func (r *rig) upload() {
	chunks, _ := r.Chunks(r.t.Context(), filmBlob)
	s := state.New()
	for i, cmd := range []state.Command{
		state.AddUser{ID: "u1", Name: "ana", Password: "phc"},
		state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level},
		state.RaiseLevel{To: state.Level},
		state.SaveUpload{ID: "up", Owner: "u1", Begun: time.Now(), Resumable: state.Resumable{
			Node: "n1", Generation: 1, Updated: time.Now(), Length: filmSize, Chunks: chunks[:filmChunks], Stored: filmSize,
		}},
	} {
		entry, err := state.Encode(state.RequestOf(cmd), cmd)
		must(r.t, err)
		_, err = s.Apply(uint64(i+1), entry)
		must(r.t, err)
	}
	u, _ := s.View().Upload("up")
	r.Source = Arriving(r.store, arriving.Uploads{State: s, Blobs: r.store}, &u, blobs.Blob{}, 0)
}

var kinds = map[string]func(*rig){
	"stored": func(r *rig) {
		r.stored, r.links = true, true
		r.Source = Stored(r.store, blobs.Blob{Ref: blobs.RefOf(nil), Size: filmSize})
	},
	"served":           func(r *rig) { r.serve(); r.stored, r.Source = true, Stored(r.store, filmBlob) },
	"served elsewhere": func(r *rig) { r.stored, r.Source = true, Stored(r.store, filmBlob) },
	"arriving":         func(r *rig) { r.links = true; r.upload() },
	"local":            func(r *rig) { r.serve(); r.Source = Local(r.store, filmBlob) },
	"remote":           func(r *rig) { r.Source = Remote(r.store, filmSize, r.store) },
}

// eachKind runs a test with every kind of source. None may leave files or reservations behind.
func eachKind(t *testing.T, test func(*testing.T, *rig)) {
	for name, prepare := range kinds {
		t.Run(name, func(t *testing.T) {
			r := &rig{t: t, store: &store{dir: t.TempDir(), served: inplace.New(func(string) bool { return false })}, scratch: t.TempDir()}
			prepare(r)
			test(t, r)
			if left, _ := os.ReadDir(r.scratch); len(left) > 0 || r.reserved != 0 {
				t.Errorf("got the files %v and %d reserved bytes at the end, want none", left, r.reserved)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *rig) open(want Want) (*File, error) {
	return r.Source.Open(r.t.Context(), filepath.Join(r.scratch, "in"), want)
}

// isTrue reads spans as another program would, and reports whether they are those of the film.
func isTrue(t *testing.T, f *File, spans ...media.Span) bool {
	t.Helper()
	joined, err := ffmpeg.OpenMultiFile(t.Context(), f.Paths)
	must(t, err)
	defer joined.Close()
	for _, s := range spans {
		got := make([]byte, s.To-s.From)
		if _, err := joined.ReadAt(got, s.From); err != nil || !bytes.Equal(got, film()[s.From:s.To]) {
			return false
		}
	}
	return joined.Size == filmSize
}

func TestContractWantedBytesAreThere(t *testing.T) {
	across := media.Span{From: blobs.ChunkSize - 10, To: blobs.ChunkSize + 10}
	eachKind(t, func(t *testing.T, r *rig) {
		for _, files := range []int{1, 32} {
			f, err := r.open(Want{Spans: ends, Files: files})
			must(t, err)
			must(t, f.Fill(across))
			if !isTrue(t, f, across, ends[0], ends[1]) || f.Check(nil) != nil || len(f.Paths) > files {
				t.Errorf("got other bytes in %d of %d files, or %v", len(f.Paths), files, f.Check(nil))
			}
			f.Close()
		}
		if r.read > 1<<20 {
			t.Errorf("got %d bytes copied, want only the pages of the spans", r.read)
		}
	})
}

func TestContractHoleIsNoticedAndFilled(t *testing.T) {
	trial, err := sparse.Create(filepath.Join(t.TempDir(), "trial"), 1<<20)
	must(t, err)
	defer trial.Close()
	if _, err := os.ReadFile(trial.Name()); err != nil || trial.Missed() == nil {
		t.Skip("this file system does not show which holes were read")
	}
	unasked := media.Span{From: middle, To: middle + 100}
	eachKind(t, func(t *testing.T, r *rig) {
		for _, files := range []int{1, 32} {
			f, err := r.open(Want{Spans: ends, Files: files})
			must(t, err)
			if right := isTrue(t, f, unasked); errors.Is(f.Check(nil), ErrHole) == right {
				t.Errorf("%d files: got the true bytes: %t, and %v, want one of them", files, right, f.Check(nil))
			}
			f.Close()
		}

		right := false
		err := r.With(t.Context(), r.scratch, Want{Spans: ends}, func(f *File) error {
			right = isTrue(t, f, unasked)
			return nil
		})
		if err != nil || !right || r.read > filmSize/2 {
			t.Errorf("got the true bytes: %t, %v, after copying %d, want them without the whole film", right, err, r.read)
		}
	})
}

func TestContractFailureWithoutAHoleCopiesNoMore(t *testing.T) {
	damaged := errors.New("the film is damaged")
	eachKind(t, func(t *testing.T, r *rig) {
		err := r.With(t.Context(), r.scratch, Want{Spans: ends}, func(*File) error { return damaged })
		if err != damaged || r.read > 1<<20 {
			t.Errorf("got %v after copying %d bytes, want %v after only the spans", err, r.read, damaged)
		}
	})
}

// moveAwayAndBack does so until the coarse clock of the file system shows it.
func moveAwayAndBack(path string) error {
	was, err := os.Stat(path)
	for range 100_000 {
		err = errors.Join(err, os.Rename(path, path+".old"), os.Rename(path+".old", path))
		now, unknown := os.Stat(path)
		if err != nil || unknown != nil || !inplace.StampOf(now).Same(inplace.StampOf(was)) {
			return errors.Join(err, unknown)
		}
	}
	return errors.New("renames do not move the change time")
}

func TestContractChangedFileIsNoticed(t *testing.T) {
	failed := errors.New("no such file")
	for name, row := range map[string]struct {
		change    func(path string) error
		err, want error
	}{
		"appended": {func(path string) error { return os.Truncate(path, filmSize+1) }, nil, ErrChanged},
		"touched":  {func(path string) error { return os.Chtimes(path, time.Time{}, time.Unix(1, 0)) }, nil, ErrChanged},
		"replaced": {func(path string) error {
			return errors.Join(os.WriteFile(path+".new", []byte("other"), 0o600), os.Rename(path+".new", path))
		}, nil, ErrChanged},
		"removed before it was read": {os.Remove, failed, ErrChanged},
		"removed after it was read":  {os.Remove, nil, ErrChanged}, // what was read may have had its name for a while
		"moved away and back":        {moveAwayAndBack, nil, ErrChanged},
		"given other permissions":    {func(path string) error { return os.Chmod(path, 0o640) }, nil, nil},
		"replaced with the same size and time": {func(path string) error {
			was, err := os.Stat(path)
			err = errors.Join(err, os.WriteFile(path+".new", nil, 0o600), os.Truncate(path+".new", filmSize))
			return errors.Join(err, os.Chtimes(path+".new", time.Time{}, was.ModTime()), os.Rename(path+".new", path))
		}, nil, ErrChanged},
		"linked": {func(path string) error { return os.Link(path, path+".link") }, nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			eachKind(t, func(t *testing.T, r *rig) {
				f, err := r.open(Want{Spans: ends})
				must(t, err)
				defer f.Close()
				want := row.err // no other program can change its bytes
				if r.path != "" {
					must(t, row.change(r.path))
					want = row.want
				}
				if got := f.Check(row.err); got != want {
					t.Errorf("got %v, want %v", got, want)
				}
			})
		})
	}
}

func TestReaderTellsTwinsApart(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		if r.path == "" {
			return
		}
		f, err := r.open(Want{})
		must(t, err)
		defer f.Close()
		first := r.path
		r.dir = t.TempDir()
		r.serve()
		if err := f.Check(nil); err != nil {
			t.Errorf("got %v when a twin is served too, want none", err)
		}
		must(t, errors.Join(os.Remove(first), os.WriteFile(first, []byte("other"), 0o600)))
		if err := f.Check(nil); err != ErrChanged {
			t.Errorf("got %v when only the twin is left, want %v", err, ErrChanged)
		}
	})
}

func TestContractChangedFileIsReadFromItsCopies(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		right := false
		err := r.With(t.Context(), r.scratch, Want{Spans: ends}, func(f *File) error {
			if f.Served() {
				must(t, os.Truncate(r.path, 10))
			}
			right = isTrue(t, f, ends...)
			return nil
		})
		if lost := r.path != "" && !r.stored; right == lost || errors.Is(err, ErrChanged) != lost {
			t.Errorf("got the true bytes: %t, %v, want them unless there is no copy", right, err)
		}
	})
}

func TestContractFullDiskIsNotFilled(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		r.full = true
		for _, files := range []int{1, 32} {
			f, err := r.open(Want{Spans: All(), Files: files})
			if err == nil {
				f.Close()
			}
			if errors.Is(err, blobs.ErrFull) != (r.path == "") || r.read > 0 {
				t.Errorf("got %v after %d bytes, want %v at once unless the file is served", err, r.read, blobs.ErrFull)
			}
		}

		f, err := r.open(Want{Spans: ends, Unreserved: 1 << 20})
		must(t, err)
		f.Close()
	})
}

func TestContractTooManyChunksAreCopied(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		for _, row := range []struct {
			files   int
			noLinks bool
		}{{filmChunks, false}, {filmChunks - 1, false}, {filmChunks, true}} {
			r.noLinks, r.read = row.noLinks, 0
			free := r.path != "" || r.links && row.files == filmChunks && !row.noLinks
			limited, err := r.open(Want{Spans: All(), Files: row.files, MaxCopy: 1 << 20})
			if err == nil {
				limited.Close()
			}
			if errors.Is(err, ErrTooMuchToCopy) == free || r.read > 1<<20 {
				t.Errorf("%+v: got %v after %d bytes, want a file only if it can be linked", row, err, r.read)
			}

			f, err := r.open(Want{Spans: All(), Files: row.files})
			must(t, err)
			if !isTrue(t, f, media.Span{To: filmSize}) || !f.Complete() || len(f.Paths) > row.files {
				t.Errorf("%+v: got other bytes, or holes, in %d files", row, len(f.Paths))
			}
			f.Close()
		}
	})
}

func TestContractReaderCopiesNothing(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		r.full = true
		must(t, r.Read(t.Context(), r.scratch, func(f io.ReaderAt) error {
			got := make([]byte, 100)
			if n, err := f.ReadAt(got, filmSize-60); err != io.EOF || !bytes.Equal(got[:n], film()[filmSize-60:]) {
				t.Errorf("got %d bytes, %v, want the last 60 and %v", n, err, io.EOF)
			}
			return nil
		}))
	})
}

func TestFileGetsWhatIsReadThroughIt(t *testing.T) {
	eachKind(t, func(t *testing.T, r *rig) {
		f, err := r.open(Want{})
		must(t, err)
		defer f.Close()
		got := make([]byte, 1000)
		_, err = f.Filling().ReadAt(got, middle-500)
		must(t, err)
		span := media.Span{From: middle - 500, To: middle + 500}
		if !bytes.Equal(got, film()[span.From:span.To]) || !isTrue(t, f, span) || r.read > 1<<20 {
			t.Errorf("got other bytes, or %d copied", r.read)
		}
	})
}
