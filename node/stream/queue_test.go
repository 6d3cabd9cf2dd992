package stream

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"malla/cluster/tracing"
)

// TestQueuePutsAwaitedClipsFirst begins runs in a lane, of which those in capitals are waited for,
// and looks which are under way.
func TestQueuePutsAwaitedClipsFirst(t *testing.T) {
	for _, row := range []struct {
		name   string
		places int
		come   string // in this order; a capital after its small letter: somebody now waits for that
		want   string // under way, sorted
	}{
		{"as many as there are places", 2, "ABC", "AB"},
		{"what is made ahead has all places while nobody waits", 2, "abc", "ab"},
		{"on two places what somebody waits for is alone", 2, "Aab", "A"},
		{"on eight places it has company", 8, "Aabcdef", "Aabc"},
		{"what is made ahead gives way", 2, "abC", "C"},
		{"what is made ahead gives way where there is one place", 1, "aB", "B"},
		{"what was begun ahead goes on when somebody waits for it", 2, "abA", "A"},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &queue{slots: row.places}
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				var mu sync.Mutex // guards running
				running := map[string]bool{}
				note := func(name string, on bool) {
					mu.Lock()
					defer mu.Unlock()
					if running[name] = on; !on {
						delete(running, name)
					}
				}
				tickets := map[string]*queueEntry{}
				for _, name := range strings.Split(row.come, "") {
					small := strings.ToLower(name)
					if there := tickets[small]; there != nil && row.name == "what was begun ahead goes on when somebody waits for it" {
						l.want(there, true)
						synctest.Wait()
						continue
					}
					k := &queueEntry{}
					tickets[name] = k
					l.want(k, small != name)
					go l.run(ctx, k, func(ctx context.Context) error {
						note(name, true)
						<-ctx.Done()
						note(name, false)
						return ctx.Err()
					})
					synctest.Wait()
				}
				mu.Lock()
				defer mu.Unlock()
				var now []string
				for name := range running {
					now = append(now, name)
				}
				slices.Sort(now)
				if got := strings.Join(now, ""); !strings.EqualFold(got, row.want) {
					t.Errorf("%q are under way, want %q", got, row.want)
				}
			})
		})
	}
}

func TestFilmsTakeTurns(t *testing.T) {
	l := &queue{slots: 2}
	order := ""
	for _, film := range []string{"a", "a", "a", "b", "a"} {
		l.waiting = append(l.waiting, &queueEntry{video: film, wanted: true, turn: make(chan struct{})})
	}
	for len(l.waiting)+len(l.running) > 0 {
		l.schedule()
		for _, k := range l.running {
			order += k.video
		}
		l.leave(l.running[0])
		order += " "
	}
	if want := "ab ba aa aa a "; order != want {
		t.Errorf("under way were %q, want %q", order, want)
	}
}

func TestQueueRestartsAPreemptedRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &queue{slots: 1}
		begun, ended := 0, errors.New("not ended")
		go func() {
			ended = l.run(t.Context(), &queueEntry{}, func(ctx context.Context) error {
				if begun++; begun == 2 {
					return nil
				}
				<-ctx.Done()
				return context.Cause(ctx)
			})
		}()
		synctest.Wait()
		k := &queueEntry{}
		l.want(k, true)
		if err := l.run(t.Context(), k, func(context.Context) error { return nil }); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if begun != 2 || ended != nil {
			t.Errorf("it began %d times, and ended with %v, want begun 2", begun, ended)
		}
	})
}

// TestGuestsHaveTheirShare lets guests of links and people of the mesh wait: in small letters
// whose turn it is to have a clip made, one place after another.
func TestGuestsHaveTheirShare(t *testing.T) {
	member, guest := tracing.Guest{}, func(link, visitor string) tracing.Guest { return tracing.Guest{Link: link, Visitor: visitor} }
	one, other, far := guest("1", "x"), guest("1", "y"), guest("2", "z")
	name := map[tracing.Guest]string{member: "m", one: "x", other: "y", far: "z"}
	for _, row := range []struct {
		name   string
		places int
		come   []tracing.Guest
		want   string // under way, before each end of the oldest
	}{
		{"somebody of the mesh has every second turn", 1, []tracing.Guest{one, one, one, member, member}, "m x m x x"},
		{"guests leave half of the places alone", 4, []tracing.Guest{one, one, one, member}, "mxx xx xx x"},
		{"links take turns, and their visitors", 4, []tracing.Guest{one, one, one, other, far}, "xz zx xy yx x"},
		{"where no guest waits all places are the mesh's", 2, []tracing.Guest{member, member, member}, "mm mm m"},
	} {
		t.Run(row.name, func(t *testing.T) {
			l := &queue{slots: row.places}
			for _, who := range row.come {
				l.waiting = append(l.waiting, &queueEntry{guest: who, wanted: true, turn: make(chan struct{})})
			}
			var order []string
			for len(l.waiting)+len(l.running) > 0 {
				l.schedule()
				now := ""
				for _, k := range l.running {
					now += name[k.guest]
				}
				order = append(order, now)
				l.leave(l.running[0])
			}
			if got := strings.Join(order, " "); got != row.want {
				t.Errorf("under way were %q, want %q", got, row.want)
			}
		})
	}
}
