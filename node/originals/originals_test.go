package originals

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"malla/node/nodetest/ramdir"
	"malla/node/nodetest/suite"
)

const (
	originalText = "the original, which is long"
	resultText   = "the result"
	upgradeText  = "another program's better version"
)

var filmDate = time.Date(2011, 3, 4, 5, 6, 8, 0, time.UTC)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o640); err != nil {
		t.Fatal(err)
	}
}

// upgrade replaces a file as Sonarr does.
func upgrade(t *testing.T, path string) {
	t.Helper()
	write(t, path+".new", upgradeText)
	if err := os.Rename(path+".new", path); err != nil {
		t.Fatal(err)
	}
}

func textOf(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

// contents returns the texts of all files below dir, and an empty one for each folder.
func contents(dir string) map[string]string {
	all := map[string]string{}
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		if path != dir {
			all[path[len(dir)+1:]] = textOf(path)
		}
		return nil
	})
	return all
}

func wantOnly(t *testing.T, dir, name, text string) {
	t.Helper()
	if got := contents(dir); !maps.Equal(got, map[string]string{name: text}) {
		t.Fatalf("the folder has %q, want only %s with %q", got, name, text)
	}
}

func newFilm(t *testing.T, dir, name string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	write(t, path, originalText)
	if err := os.Chtimes(path, filmDate, filmDate); err != nil {
		t.Fatal(err)
	}
	return path
}

func replacementFor(t *testing.T, film string) Replacement {
	t.Helper()
	result := filepath.Join(filepath.Dir(film), ".result.part")
	write(t, result, resultText)
	name := strings.TrimSuffix(filepath.Base(film), filepath.Ext(film)) + ".mkv"
	return Replacement{Source: must(Look(film)), Result: result, Name: name, Keep: DefaultKeep}
}

func keptIn(t *testing.T, dir string) []Kept {
	t.Helper()
	all, unknown, err := List(dir)
	if err != nil || unknown != nil {
		t.Fatalf("got unknown originals %v and error %v", unknown, err)
	}
	return all
}

// fileSystems has, for each kind, the error of an operation that it lacks.
var fileSystems = map[string]func(op string, paths []string) error{
	"local": func(string, []string) error { return nil },
	"NFS":   refuseRenameFlags,
	"exFAT": func(op string, paths []string) error {
		if op == "link" {
			return syscall.EPERM
		}
		return refuseRenameFlags(op, paths)
	},
	"mergerfs": func(op string, paths []string) error {
		if (op == "link" || op == "rename") && filepath.Dir(paths[0]) != filepath.Dir(paths[1]) {
			return syscall.EXDEV
		}
		return refuseRenameFlags(op, paths)
	},
}

func refuseRenameFlags(op string, _ []string) error {
	if op == "exchange" || op == "rename new" {
		return syscall.EINVAL
	}
	return nil
}

// A fault strikes one operation.
type fault struct {
	name  string
	done  bool // the operation takes effect
	stops bool // no later one does
	err   error
}

var faults = []fault{
	{"stop before", false, true, syscall.EIO}, {"stop after", true, true, syscall.EIO},
	{"fail", false, false, syscall.ENOSPC}, {"lose the reply of", true, false, syscall.EIO},
}

// eachFault runs a scenario for each file system, name, fault and operation. Its disk fails the test if there is ever no whole film.
func eachFault(t *testing.T, scenario func(t *testing.T, film string, sound, faulty disk)) {
	for system, lacks := range fileSystems {
		for _, name := range []string{"Film.mkv", "Film.avi"} {
			t.Run(system+"/"+name, func(t *testing.T) {
				root := ramdir.New(t)
				for _, f := range faults {
					for at, struck := 0, true; struck; at++ {
						film := newFilm(t, must(os.MkdirTemp(root, "")), name)
						sound := disk{func(op string, paths []string, do func() error) error {
							defer wantWholeFilm(t, film, op)
							if err := lacks(op, paths); err != nil {
								return err
							}
							return do()
						}}
						count := 0
						faulty := disk{func(op string, paths []string, do func() error) error {
							count++
							switch {
							case count-1 == at:
								t.Logf("%s operation %d: %s", f.name, at, op)
								if f.done {
									_ = sound.around(op, paths, do)
								}
								return f.err
							case count > at && f.stops:
								return f.err
							}
							return sound.around(op, paths, do)
						}}
						scenario(t, film, sound, faulty)
						struck = count > at
					}
				}
			})
		}
	}
}

func wantWholeFilm(t *testing.T, film, after string) {
	t.Helper()
	old, renamed := textOf(film), textOf(filepath.Join(filepath.Dir(film), "Film.mkv"))
	if old != originalText && renamed != resultText {
		t.Fatalf("after %s there is no whole film: %q", after, contents(filepath.Dir(film)))
	}
}

// recoverAndReplace does what the next run does, and returns the one original that is kept then.
func recoverAndReplace(t *testing.T, film string, sound disk) Kept {
	t.Helper()
	dir := filepath.Dir(film)
	if err := sound.recover(dir); err != nil {
		t.Fatal(err)
	}
	if textOf(film) == originalText {
		wantOnly(t, dir, filepath.Base(film), originalText)
		if _, err := sound.replace(replacementFor(t, film)); err != nil {
			t.Fatal(err)
		}
	}
	kept := keptIn(t, dir)
	if entries := must(os.ReadDir(dir)); len(kept) != 1 || len(entries) != 2 || textOf(kept[0].Path()) != originalText {
		t.Fatalf("the folder has %q, want the result and its original", contents(dir))
	}
	return kept[0]
}

func undoAndCheck(t *testing.T, film string, k Kept, sound disk) {
	t.Helper()
	if path, err := sound.undo(k); err != nil || path != film {
		t.Fatalf("undo gives %q and %v", path, err)
	}
	wantOnly(t, k.Dir, filepath.Base(film), originalText)
	if info := must(os.Stat(film)); !info.ModTime().Equal(filmDate) {
		t.Fatalf("the restored film has the date %v", info.ModTime())
	}
}

func TestReplaceSurvivesAFaultAtEachOperation(t *testing.T) {
	eachFault(t, func(t *testing.T, film string, sound, faulty disk) {
		r := replacementFor(t, film)
		_, err := faulty.replace(r)
		os.Remove(r.Result)
		if err == nil && textOf(filepath.Join(filepath.Dir(film), r.Name)) != resultText {
			t.Fatal("success without the result")
		}
		undoAndCheck(t, film, recoverAndReplace(t, film, sound), sound)
	})
}

func TestReplaceWithoutKeepingSurvivesAFaultAtEachOperation(t *testing.T) {
	suite.Slow(t)
	eachFault(t, func(t *testing.T, film string, sound, faulty disk) {
		r, dir := replacementFor(t, film), filepath.Dir(film)
		r.Keep = 0
		_, _ = faulty.replace(r)
		os.Remove(r.Result)
		if err := sound.recover(dir); err != nil {
			t.Fatal(err)
		}
		for _, k := range keptIn(t, dir) {
			if err := sound.delete(k, Kept.checkSpare); err != nil {
				t.Fatal(err)
			}
		}
		if textOf(film) == originalText {
			wantOnly(t, dir, filepath.Base(film), originalText)
		} else {
			wantOnly(t, dir, r.Name, resultText)
		}
	})
}

func TestUndoSurvivesAFaultAtEachOperation(t *testing.T) {
	suite.Slow(t)
	eachFault(t, func(t *testing.T, film string, sound, faulty disk) {
		if _, err := faulty.undo(must(sound.replace(replacementFor(t, film)))); err == nil && textOf(film) != originalText {
			t.Fatal("success without the original")
		}
		undoAndCheck(t, film, recoverAndReplace(t, film, sound), sound)
	})
}

func TestDeleteSurvivesAFaultAtEachOperation(t *testing.T) {
	suite.Slow(t)
	eachFault(t, func(t *testing.T, film string, sound, faulty disk) {
		k := must(sound.replace(replacementFor(t, film)))
		_ = faulty.delete(k, Kept.checkSpare)
		if err := sound.recover(k.Dir); err != nil {
			t.Fatal(err)
		}
		if err := sound.delete(k, Kept.checkSpare); err != nil && !errors.Is(err, ErrGone) {
			t.Fatal(err)
		}
		wantOnly(t, k.Dir, "Film.mkv", resultText)
	})
}

// Another program replaces the film before each operation in turn. Only a plain rename or removal cannot notice that.
func TestReplaceKeepsAFileThatArrivesMeanwhile(t *testing.T) {
	for system, lacks := range fileSystems {
		for _, name := range []string{"Film.mkv", "Film.avi"} {
			for at, struck := 0, true; struck; at++ {
				film, count, step := newFilm(t, ramdir.New(t), name), 0, ""
				d := disk{func(op string, paths []string, do func() error) error {
					if err := lacks(op, paths); err != nil {
						return err
					}
					isBlind := (op == "rename" && paths[1] == film) || (op == "remove" && paths[0] == film)
					if !isBlind {
						count++
					}
					if count-1 == at && step == "" {
						step = op
						upgrade(t, film)
					}
					return do()
				}}
				r := replacementFor(t, film)
				_, err := d.replace(r)
				if struck = step != ""; struck && textOf(film) != upgradeText {
					t.Fatalf("%s, %s, before %s: the new file is lost: %q", system, name, step, contents(filepath.Dir(film)))
				}
				if result := filepath.Join(filepath.Dir(film), r.Name); err != nil && textOf(result) == resultText {
					t.Fatalf("%s, %s, before %s: the outdated result stays after %v", system, name, step, err)
				}
			}
		}
	}
}

func TestReplaceRefuses(t *testing.T) {
	for name, test := range map[string]struct {
		meanwhile func(t *testing.T, film string)
		want      error
	}{
		"a deleted file":   {func(_ *testing.T, film string) { os.Remove(film) }, ErrChanged},
		"a new hard link":  {func(_ *testing.T, film string) { _ = os.Link(film, film+".seed") }, ErrHardLinks},
		"a taken name":     {func(t *testing.T, film string) { write(t, strings.TrimSuffix(film, "avi")+"mkv", "other") }, ErrNameTaken},
		"an upgraded file": {upgrade, ErrChanged},
		"an edit that keeps the size and the date": {func(t *testing.T, film string) {
			for before := must(Look(film)); before.isUntouched(must(os.Lstat(film))); { // until the disk's clock ticks
				write(t, film, strings.ToUpper(originalText))
				_ = os.Chtimes(film, filmDate, filmDate)
			}
		}, ErrChanged},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			r := replacementFor(t, newFilm(t, dir, "Film.avi"))
			test.meanwhile(t, r.Source.Path)
			before := contents(dir)
			if _, err := Replace(r); !errors.Is(err, test.want) || !maps.Equal(contents(dir), before) {
				t.Errorf("got %v and %q, want %v and %q", err, contents(dir), test.want, before)
			}
		})
	}
}

func TestReplaceOfManyCommandsAtOnce(t *testing.T) {
	for range 20 {
		dir := ramdir.New(t)
		var all sync.WaitGroup
		for _, name := range []string{"A.mkv", "B.avi"} {
			source := must(Look(newFilm(t, dir, name)))
			for i := range 2 {
				r := Replacement{Source: source, Result: filepath.Join(dir, fmt.Sprint(".", name, i)), Name: name[:1] + ".mkv", Keep: DefaultKeep}
				write(t, r.Result, resultText+name)
				all.Go(func() {
					_, _ = Replace(r)
					os.Remove(r.Result)
				})
				all.Go(func() { _ = Recover(dir) })
			}
		}
		all.Wait()

		for _, k := range keptIn(t, dir) {
			_, _ = k.Undo()
		}
		if err := Recover(dir); err != nil {
			t.Fatal(err)
		}
		if got := contents(dir); !maps.Equal(got, map[string]string{"A.mkv": originalText, "B.avi": originalText}) {
			t.Fatalf("after undoing, the folder has %q", got)
		}
	}
}

func TestReplaceSparesTheEqualResultOfAnotherCommand(t *testing.T) {
	for _, step := range []string{"create", "rename new"} {
		dir := t.TempDir()
		_, err := disk{func(op string, _ []string, do func() error) error {
			if op != step {
				return do()
			}
			write(t, filepath.Join(dir, "Film.mkv"), resultText) // that command is about to move the original
			return syscall.EEXIST
		}}.replace(replacementFor(t, newFilm(t, dir, "Film.avi")))
		if err == nil || textOf(filepath.Join(dir, "Film.mkv")) != resultText {
			t.Errorf("after %s: got %v and %q", step, err, contents(dir))
		}
	}
}

func TestRecoverWaitsForAnotherComputer(t *testing.T) {
	film := newFilm(t, t.TempDir(), "Film.mkv")
	stopped := false
	k, _ := disk{func(op string, _ []string, do func() error) error {
		if stopped = stopped || op == "exchange"; stopped {
			return syscall.EIO
		}
		return do()
	}}.replace(replacementFor(t, film))
	write(t, k.claimFile(), "another computer\n")
	if err := Recover(k.Dir); err != nil || !exists(k.Path()) {
		t.Fatalf("got %v, and the original is kept: %v", err, exists(k.Path()))
	}

	long := time.Now().Add(-claimLifetime - time.Minute)
	if err := errors.Join(os.Chtimes(k.claimFile(), long, long), Recover(k.Dir)); err != nil {
		t.Fatal(err)
	}
	wantOnly(t, k.Dir, "Film.mkv", originalText)
}

func TestUndoWorksInACopiedFolderAndFollowsARenamedResult(t *testing.T) {
	k := must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.avi"))))
	dir, renamed := filepath.Join(t.TempDir(), "elsewhere"), filepath.Join(k.Dir, "Film (2011).mkv")
	if err := errors.Join(os.CopyFS(dir, os.DirFS(k.Dir)), os.Rename(k.ResultPath(), renamed)); err != nil {
		t.Fatal(err)
	}
	must(keptIn(t, dir)[0].Undo())
	wantOnly(t, dir, "Film.avi", originalText)

	again := replacementFor(t, renamed)
	again.Keep = 0
	write(t, again.Result, "less")
	must(Replace(again))
	must(k.Undo())
	wantOnly(t, k.Dir, "Film (2011).avi", originalText)
}

func TestUndoAndDeleteTakeNoEqualResultForTheirOwn(t *testing.T) {
	dir := t.TempDir()
	a, b := must(Replace(replacementFor(t, newFilm(t, dir, "A.mkv")))), replacementFor(t, newFilm(t, dir, "B.mkv"))
	b.Keep = 0
	must(Replace(b))
	os.Remove(a.ResultPath())
	if err := a.Delete(); !errors.Is(err, ErrNoResult) {
		t.Errorf("got %v for the original of a deleted film", err)
	}
	must(a.Undo())
	if got := contents(dir); !maps.Equal(got, map[string]string{"A.mkv": originalText, "B.mkv": resultText}) {
		t.Errorf("got %q", got)
	}
}

func TestDeleteNoticesAFilmThatVanishesWhileItIsRead(t *testing.T) {
	k := must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.mkv"))))
	err := disk{}.delete(k, func(k Kept) (Source, error) {
		defer os.Remove(k.ResultPath())
		return k.checkSpare()
	})
	if !errors.Is(err, ErrNoResult) || !exists(k.Path()) {
		t.Errorf("got %v and %q", err, contents(k.Dir))
	}
}

func TestUndoAndDeleteSpareWhatMayBeTheOnlyCopy(t *testing.T) {
	film := newFilm(t, t.TempDir(), "Film.mkv")
	k := must(Replace(replacementFor(t, film)))
	upgrade(t, film)
	if _, err := k.Undo(); !errors.Is(err, ErrNameTaken) || textOf(film) != upgradeText {
		t.Errorf("undo gives %v and leaves %q", err, textOf(film))
	}
	if err := k.Delete(); !errors.Is(err, ErrNoResult) {
		t.Errorf("got %v for an original without its result", err)
	}

	write(t, film, resultText)
	write(t, k.Path(), originalText+", and what a recorder has added")
	if err := k.Delete(); !errors.Is(err, ErrOtherFile) {
		t.Errorf("got %v for an original that has grown", err)
	}
	os.Remove(film)
	must(k.Undo())
	wantOnly(t, k.Dir, "Film.mkv", originalText+", and what a recorder has added")
}

func TestUndoOfTwoReplacements(t *testing.T) {
	film := newFilm(t, t.TempDir(), "Film.avi")
	first := must(Replace(replacementFor(t, film)))
	second := replacementFor(t, first.ResultPath())
	write(t, second.Result, "less")
	must(Replace(second))
	if _, err := first.checkSpare(); err != nil {
		t.Errorf("the first original cannot expire: %v", err)
	}
	for _, k := range keptIn(t, first.Dir) {
		must(k.Undo())
	}
	wantOnly(t, first.Dir, "Film.avi", originalText)
}

// replacedTwice returns the replacements of a film whose result was replaced again.
func replacedTwice(t *testing.T, keep time.Duration) (first, second Kept) {
	first = must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.avi"))))
	r := replacementFor(t, first.ResultPath())
	r.Keep = keep
	write(t, r.Result, "less")
	return first, must(Replace(r))
}

func TestUndoAndDeleteOutliveAVersionInBetween(t *testing.T) {
	first, _ := replacedTwice(t, 0)
	must(first.Undo())
	wantOnly(t, first.Dir, "Film.avi", originalText)

	first, second := replacedTwice(t, DefaultKeep)
	if err := errors.Join(second.Delete(), first.Delete()); err != nil {
		t.Fatal(err)
	}
	wantOnly(t, first.Dir, "Film.mkv", "less")
}

func TestDeleteSparesAllVersionsOfAFilmThatIsGone(t *testing.T) {
	first, second := replacedTwice(t, DefaultKeep)
	os.Remove(second.ResultPath())
	if err := first.Delete(); !errors.Is(err, ErrNoResult) {
		t.Errorf("got %v", err)
	}
}

func TestDeleteNoticesOneDamagedByteOfTheResult(t *testing.T) {
	r := replacementFor(t, newFilm(t, t.TempDir(), "Film.mkv"))
	result := make([]byte, 4<<20)
	write(t, r.Result, string(result))
	k := must(Replace(r))
	result[200<<10] = 1
	write(t, k.ResultPath(), string(result))
	if err := k.Delete(); !errors.Is(err, ErrNoResult) || k.FindResult() == "" {
		t.Errorf("got %v for damage between the samples", err)
	}

	again := replacementFor(t, k.ResultPath())
	later := must(Replace(again))
	if err := k.Delete(); !errors.Is(err, ErrNoResult) {
		t.Errorf("got %v after the damaged result was replaced", err)
	}
	result[201<<10] = 1
	write(t, later.Path(), string(result))
	if _, err := later.Undo(); !errors.Is(err, ErrOtherFile) {
		t.Errorf("got %v for an original with such damage", err)
	}
}

func TestUndoPutsNoDamagedOriginalOverItsResult(t *testing.T) {
	k := must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.mkv"))))
	write(t, k.Path(), originalText[:5])
	if _, err := k.Undo(); !errors.Is(err, ErrOtherFile) || textOf(k.ResultPath()) != resultText {
		t.Errorf("got %v and %q", err, contents(k.Dir))
	}
}

func TestUndoAcceptsAnOriginalThatTheUserHasCopiedBack(t *testing.T) {
	k := must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.avi"))))
	write(t, k.OriginalPath(), originalText)
	must(k.Undo())
	wantOnly(t, k.Dir, "Film.avi", originalText)
}

func TestResultStaysBesideAnOriginalThatTheUserHasPutBack(t *testing.T) {
	for name, putBack := range map[string]func(from, to string) error{"copied": os.Link, "moved": os.Rename} {
		k := must(Replace(replacementFor(t, newFilm(t, t.TempDir(), "Film.avi"))))
		if err := errors.Join(putBack(k.Path(), k.OriginalPath()), Recover(k.Dir)); err != nil {
			t.Fatal(err)
		}
		_ = k.Delete()
		if got := contents(k.Dir); !maps.Equal(got, map[string]string{"Film.avi": originalText, "Film.mkv": resultText}) {
			t.Errorf("%s: got %q, want both files", name, got)
		}
	}
}

func FuzzRecord(f *testing.F) {
	for _, name := range []string{`Film.mkv`, `/e9`, `../x`, `/2e2e`, `/2f657463`, `a/b`, ``, `.`} {
		f.Add([]byte(`{"original":{"name":"` + name + `"},"result":{"name":"a"},"until":"2030-01-01T00:00:00Z"}`))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		r, err := parseRecord(bytes.NewReader(text))
		k := Kept{Record: r, Dir: "films"}
		if dirs := []string{filepath.Dir(k.OriginalPath()), filepath.Dir(k.ResultPath())}; err == nil && !slices.Equal(dirs, []string{"films", "films"}) {
			t.Errorf("%s leads to %q", text, dirs)
		}
	})
}
