package offline

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/cluster/state"
)

var quiet = slog.New(slog.DiscardHandler)

func rating(of string) *entry {
	return &entry{Change: state.OfflineChange{Command: state.SetTaste{User: "ana", Of: of, Rating: new(80)}}}
}

// written returns the text of a journal with ratings of a, b and c.
func written(t testing.TB) []byte {
	j, _, err := openJournal(filepath.Join(t.TempDir(), "changes"), quiet)
	for _, of := range []string{"a", "b", "c"} {
		err = errors.Join(err, j.append(rating(of)))
	}
	text, unread := os.ReadFile(j.path)
	if err = errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	return text
}

// afterRestart opens a journal with that text, adds a rating of d, and returns what the next start
// finds.
func afterRestart(t testing.TB, text []byte) (rated string, err error) {
	path := filepath.Join(t.TempDir(), "changes")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	j, _, err := openJournal(path, quiet)
	if err == nil {
		err = j.append(rating("d"))
	}
	if err != nil {
		return "", err
	}
	_, all, err := openJournal(path, quiet)
	for i, e := range all {
		if c, is := e.Change.Command.(state.SetTaste); is {
			rated += c.Of
		}
		if i == len(all)-1 && i > 0 && (e.Change.N <= all[i-1].Change.N || e.Queue != all[i-1].Queue) {
			t.Errorf("change %d of %s follows %d of %s", e.Change.N, e.Queue, all[i-1].Change.N, all[i-1].Queue)
		}
	}
	return rated, err
}

func TestJournalSurvivesPowerCutsAndDamage(t *testing.T) {
	text := written(t)
	flipped := slices.Clone(text)
	flipped[len(text)/2] ^= 1
	for name, c := range map[string]struct {
		text []byte
		want string
	}{
		"intact":                 {text, "abcd"},
		"a torn last line":       {text[:len(text)-20], "abd"},
		"zeros after a crash":    {append(slices.Clone(text), make([]byte, 4096)...), "abcd"},
		"a damaged line":         {flipped, "acd"},
		"nothing but a fragment": {text[:5], "d"},
	} {
		if got, err := afterRestart(t, c.text); got != c.want || err != nil {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func TestJournalRefusesAChangeThatCouldNeverSync(t *testing.T) {
	j, _, _ := openJournal(filepath.Join(t.TempDir(), "changes"), quiet)
	if err := j.append(rating(string(bytes.Repeat([]byte("x"), maxBatchBytes)))); !errors.Is(err, state.ErrNoLeader) || j.last != 0 {
		t.Errorf("a change larger than a log entry: %v", err)
	}
}

func FuzzJournal(f *testing.F) {
	f.Add(written(f))
	f.Fuzz(func(t *testing.T, text []byte) {
		if rated, err := afterRestart(t, text); err == nil && !bytes.HasSuffix([]byte(rated), []byte("d")) {
			t.Errorf("a new change is lost: %q", rated)
		}
	})
}
