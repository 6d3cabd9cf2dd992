package folders

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestPartialScanScope(t *testing.T) {
	r, _, _ := reading(t, 0, state.Source{})
	for _, in := range []string{"one/album/a", "one/other/a", "two/a", "left out/.ignore", "left out/in/a", "show/theme-music/a"} {
		lay(t, r.at(in), in)
	}
	if err := errors.Join(os.Mkdir(r.at("empty"), 0o700), os.Symlink(r.at("two"), r.at("link"))); err != nil {
		t.Skip("no links here: ", err)
	}
	looks(t, r)
	lay(t, r.at("one/new/album/a"), "new")
	lay(t, r.at("new/a"), "new")
	for name, row := range map[string]struct {
		changed []string
		want    part
	}{
		"a folder":                             {[]string{"one/album"}, part{"one/album": true}},
		"two, one in the other":                {[]string{"one/album", "one", "two"}, part{"one": true, "two": true}},
		"an empty folder that has files now":   {[]string{"empty"}, part{"empty": true}},
		"a new folder":                         {[]string{"one/new/album"}, part{"one": true}},
		"a folder that is gone":                {[]string{"one/gone"}, part{"one": true}},
		"a new folder at the top":              {[]string{"new"}, nil},
		"the top":                              {[]string{"one/album", "."}, nil},
		"a folder where some are left out":     {[]string{"left out/in"}, nil},
		"a folder that means something":        {[]string{"show/theme-music"}, nil},
		"a link to a folder that is read, too": {[]string{"link"}, nil},
		"nothing":                              {nil, nil},
	} {
		changed := map[string]bool{}
		for _, in := range row.changed {
			changed[r.at(in)] = true
		}
		if got := r.affected(changed); !maps.Equal(got, row.want) || (got == nil) != (row.want == nil) {
			t.Errorf("%s: it looks at %v, want %v", name, got, row.want)
		}
	}
}

func TestPartialScanReadsAFileOnceItIsWritten(t *testing.T) {
	r, lib, _ := reading(t, 0, state.Source{})
	lay(t, r.at("b"), "b")
	lay(t, r.at("in/a"), "a")
	now := time.Now()
	if err := os.Chtimes(r.at("in/a"), now, now); err != nil {
		t.Fatal(err)
	}
	if next, err := r.scan(t.Context(), nil); err != nil || next != settleTime {
		t.Errorf("the next look is after %v, %v, want next %v", next, err, settleTime)
	}
	if got, want := standing(lib, "in/a"), "gone"; got != want {
		t.Errorf("while somebody may write it, it is %s, want %q", got, want)
	}
	p := r.affected(nil)
	if want := (part{"in": true}); !maps.Equal(p, want) {
		t.Errorf("the next look is at %v, want %v", p, want)
	}
	r.written = map[string]bool{r.at("in/a"): true}
	if next, err := r.scan(t.Context(), p); err != nil || next != 0 {
		t.Errorf("then the next look is after %v, %v, want next 0", next, err)
	}
	if got, want := standing(lib, "in/a"), "there"; got != want {
		t.Errorf("when it is written, it is %s, want %q", got, want)
	}
	if p := r.affected(nil); p != nil || len(r.retry) > 0 {
		t.Errorf("it looks again at %v", r.retry)
	}
}

// The regular look is an hour away.
func TestNewFilesAreAddedSoon(t *testing.T) {
	r, lib, _ := reading(t, 1, state.Source{})
	added := make(chan string, 10)
	r.cfg.Ready = func() error { return nil }
	r.cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		defer func() { added <- one.In }()
		return lib.arrive(ctx, one)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- r.Run(ctx) }()
	for _, in := range []string{"0/old", "0/new", "new/album/new"} {
		lay(t, r.at(in), in)
		if got := <-added; got != in {
			t.Errorf("%s is added, want %s", got, in)
		}
	}
	if err := os.Remove(r.at("0/new")); err != nil {
		t.Fatal(err)
	}
	for v := lib.View(); standing(lib, "0/new") != "missing"; v = lib.View() {
		<-v.Changed()
	}
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}

func TestPartialScanIsRepeated(t *testing.T) {
	for name, row := range map[string]struct {
		err  error
		want time.Duration
	}{
		"the mesh has no leader": {fmt.Errorf("add a: %w", state.Errorf(state.NoLeader, "choosing")), settleTime},
		"the disk fails":         {fmt.Errorf("read a: %w", os.ErrPermission), retryDelay},
	} {
		if got := retryAfter(row.err); got != row.want {
			t.Errorf("%s: after %v, want %v", name, got, row.want)
		}
	}
}
