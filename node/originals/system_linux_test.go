package originals

import (
	"errors"
	"os"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

func TestReplaceKeepsAttributes(t *testing.T) {
	film := newFilm(t, t.TempDir(), "Pel\xedcula.mkv")
	_ = os.Chown(film, 1234, 5678) // only root can
	hasExtended := unix.Setxattr(film, "user.rating", []byte("5"), 0) == nil
	if err := os.Chmod(film, 0o444); err != nil {
		t.Fatal(err)
	}
	r := replacementFor(t, film)
	if trial := must(r.Source.Try()); trial.Lost != nil || trial.Copies {
		t.Errorf("the trial gives %+v", trial)
	}

	k := must(Replace(r))
	if lost := r.Source.lostIn(must(os.Lstat(film))); lost != nil || textOf(film) != resultText {
		t.Errorf("the film has %q, and has lost %v", textOf(film), lost)
	}
	if _, err := unix.Getxattr(film, "user.rating", make([]byte, 8)); hasExtended && err != nil {
		t.Errorf("the extended attribute is lost: %v", err)
	}
	if lost := r.Source.lostIn(must(os.Lstat(k.Dir))); !slices.Contains(lost, "mode") || !slices.Contains(lost, "date") {
		t.Errorf("another file lacks only %v", lost)
	}
	must(keptIn(t, k.Dir)[0].Undo())
	wantOnly(t, k.Dir, "Pel\xedcula.mkv", originalText)
}

func TestReplaceRefusesAFileThatIsOpenForWriting(t *testing.T) {
	r := replacementFor(t, newFilm(t, t.TempDir(), "Film.mkv"))
	recorder := must(os.OpenFile(r.Source.Path, os.O_WRONLY|os.O_APPEND, 0))
	defer recorder.Close()
	if _, err := Replace(r); !errors.Is(err, ErrBeingWritten) {
		t.Errorf("got %v", err)
	}
}
