package folders

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// changes are two states of a folder: path -> text. Files have the same names and bytes as others,
// and they are replaced, moved, exchanged and gone.
var changes = [2]map[string]string{
	{"a/1.mp3": "a", "a/2.mp3": "b", "a/song.mp3": "c", "a/song (2).mp3": "d", "b/1.mp3": "a", "b/2.mp3": "e", "b/3.mp3": "e", "c/1.mp3": "f", "c/5.mp3": "k", "d/1.mp3": "g", "d/9.mp3": "h"},
	{"a/1.mp3": "b", "a/2.mp3": "a", "a/4.mp3": "c", "a/song (2).mp3": "c", "b/1.mp3": "A", "b/8.mp3": "e", "b/9.mp3": "e", "c/1.mp3": "F", "c/6.mp3": "f", "e/1.mp3": "g", "d/9.mp3": "f", "c/0.mp3": "k"},
}

// slow is a library in which each change takes a while.
type slow struct {
	*library
	chance *rand.Rand
}

func (s *slow) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	<-time.After(time.Duration(s.chance.IntN(1000)) * time.Millisecond)
	return s.library.Propose(ctx, cmd)
}

// outcome is what the library has after each of the changes, if so many files are added at once.
// The last look may be one at what has changed.
func outcome(t *testing.T, batch int, seed uint64, partly bool) string {
	r, lib, _ := reading(t, 0, state.Source{})
	slowly := &slow{lib, rand.New(&lockedSource{src: rand.NewPCG(seed, 0)})}
	r.batch, r.cfg.Proposer, r.cfg.Extensions = batch, slowly, []string{"mp3"}
	r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		return add(ctx, slowly, lib, one, "audio")
	}
	lay(t, r.at("other/1.mp3"), "a")
	lay(t, r.at("other/gone.mp3"), "z")
	first := map[state.MediaID]string{} // item -> its path after the first look
	var all []string
	for i, files := range changes {
		if err := os.RemoveAll(r.at("music")); err != nil {
			t.Fatal(err)
		}
		for in, text := range files {
			lay(t, r.at("music/"+in), text)
		}
		var p part
		if i > 0 && partly {
			if p = r.affected(map[string]bool{r.at("music"): true, r.source.Dir + " 2": true}); !maps.Equal(p, part{"music": true}) {
				t.Errorf("it looks at %v", p)
			}
		}
		if _, err := r.scan(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		var has []string
		for m := range lib.View().FilesFrom("s1") {
			if i == 0 {
				first[m.ID] = m.In
			}
			has = append(has, fmt.Sprintf("%s at %s: %s, missing %t, was %s", m.Name, lib.View().PathOf(m), m.Content.Blob.SHA256.Short(), m.MissingAt != 0, first[m.ID]))
		}
		slices.Sort(has)
		all = append(all, has...)
	}
	source, _ := lib.View().Source("s1")
	all = append(all, fmt.Sprint(source.Files, " files, missing ", source.Missing, ", ", source.Problem))
	return strings.Join(all, "\n")
}

func TestFilesAreAddedInParallelAsIfInOrder(t *testing.T) {
	suite.Slow(t)
	synctest.Test(t, func(t *testing.T) {
		want := outcome(t, 1, 0, false)
		for seed := range uint64(30) {
			if got := outcome(t, 1000, seed, false); got != want {
				t.Fatalf("seed %d: the library has\n%s\nand one after the other\n%s", seed, got, want)
			}
		}
	})
}

func TestScanOfChangesFindsTheSameAsAFullOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		want := outcome(t, 1000, 0, false)
		if got := outcome(t, 1000, 0, true); got != want {
			t.Errorf("the library has\n%s\nand after a look at everything\n%s", got, want)
		}
	})
}

// A lockedSource gives random numbers to many goroutines.
type lockedSource struct {
	mu  sync.Mutex // guards the field below
	src rand.Source
}

func (s *lockedSource) Uint64() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.src.Uint64()
}

func TestScanReportsItsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, lib, _ := reading(t, 0, state.Source{})
		for i := range 100 {
			lay(t, r.at(fmt.Sprint(i, ".txt")), fmt.Sprint("text ", i))
		}
		var mu sync.Mutex
		var most state.Source
		r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
			<-time.After(progressInterval)
			mu.Lock()
			defer mu.Unlock()
			most, _ = lib.View().Source("s1")
			return lib.arrive(ctx, one)
		}
		looks(t, r)
		if most.Read < 50 || most.ToRead != 100 {
			t.Errorf("near the end, %d of %d files are read, want most.Read at least 50 and most.ToRead 100", most.Read, most.ToRead)
		}
		if s, _ := lib.View().Source("s1"); s.Scanning() || s.Files != 100 {
			t.Errorf("after the scan: %+v", s)
		}
	})
}
