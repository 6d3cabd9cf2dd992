package organizer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/node/library/classify"
)

const owner state.UserID = "u1"

var now = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// A fixture is a state with an organizer whose rounds the test starts.
type fixture struct {
	statetest.Log
	t         *testing.T
	organizer *Organizer
	ages      duty
	caughtUp  uint64          // log index of the last catchUp
	files     int             // number of files made so far
	proposed  []state.Command // by organizers, since the start of the last round
	meanwhile string          // a change that comes just before the next proposal of an organizer
	offline   bool            // the proposals of organizers fail
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{Log: statetest.New(t), t: t}
	f.organizer, f.ages = f.newLeader()
	return f
}

func (f *fixture) newLeader() (*Organizer, duty) {
	o := New(Config{State: f, Proposer: f, Now: func() time.Time { return now }, Logger: slog.New(slog.DiscardHandler)})
	return o, o.newAgeDeriver()
}

// Propose records and applies the command of an organizer.
func (f *fixture) Propose(ctx context.Context, cmd state.Command) (state.Result, error) {
	if f.offline {
		return state.Result{}, errors.New("no leader")
	}
	if f.meanwhile != "" {
		f.do(f.meanwhile)
		f.meanwhile = ""
	}
	f.proposed = append(f.proposed, cmd)
	return f.Log.Propose(ctx, cmd)
}

// round derives tags and ages once, and returns the commands that this took.
func (f *fixture) round(o *Organizer, ages duty) []state.Command {
	f.proposed = nil
	o.DeriveTags(f.t.Context())
	ages.update(f.t.Context(), f.View())
	return f.proposed
}

// settle runs rounds until one changes nothing.
func (f *fixture) settle() {
	f.t.Helper()
	const most = 3 // editions and ages depend on the tags of the round before
	for n := 1; len(f.round(f.organizer, f.ages)) > 0; n++ {
		if n > most {
			f.t.Fatalf("got %+v in round %d, want no more changes", f.proposed, n)
		}
	}
}

// catchUp settles. Then a full pass must change no age, and no clip may become or cease to be part of a Live
// Photo. Nor may other tags of videos change, unless something other than a song has left its place.
// Beside a movie.nfo, videos do not follow songs and pictures, so they are exempt.
func (f *fixture) catchUp() {
	f.t.Helper()
	f.settle()
	before := f.View()
	left, known := before.DeparturesSince(f.caughtUp)
	exact := known && !slices.ContainsFunc(left, func(d state.Departure) bool { return d.Kind != "audio" })
	fullPass := func(check func(was state.Media, now *state.Media), pass func()) {
		v := f.View()
		pass()
		for m := range f.View().MediaSince(owner, v.Index()) {
			was, _ := v.Media(m.ID)
			if _, described := v.SidecarNamed(owner, m.Folder, "movie.nfo"); m.Content.Kind == "video" && !described {
				check(was, m)
			}
		}
	}
	o, ages := f.newLeader()
	fullPass(func(_ state.Media, m *state.Media) {
		f.t.Fatalf("got another age for %s from a full pass, want no change", m.ID)
	}, func() { ages.update(f.t.Context(), before) })
	fullPass(func(was state.Media, m *state.Media) {
		if had, has := was.Guessed.Map(), m.Guessed.Map(); exact || classify.MarksExtra(had) != classify.MarksExtra(has) {
			f.t.Fatalf("got %v for %s from a full pass, want %v", has, m.ID, had)
		}
	}, func() { o.DeriveTags(f.t.Context()) })
	f.settle()
	f.caughtUp = f.View().Index()
}

// add returns the command that writes a new file to a path. The extension decides its kind, and
// tags are name=value.
func (f *fixture) add(where string, tags ...string) state.AddMedia {
	f.files++
	id := fmt.Sprint("m", f.files)
	c := map[string]state.Content{
		".mov": {Kind: "video", Type: "video/quicktime", Duration: 3},
		".mkv": {Kind: "video", Type: "video/x-matroska", Duration: 5400},
		".mp3": {Kind: "audio", Type: "audio/mpeg", Duration: 180},
		".jpg": {Kind: state.Sidecar, Type: "image/jpeg"},
		".nfo": {Kind: state.Sidecar, Type: "text/plain"},
		".txt": {Kind: state.Sidecar, Type: "text/plain"},
	}[path.Ext(where)]
	named := map[string]string{}
	for _, tag := range tags {
		name, value, _ := strings.Cut(tag, "=")
		named[name] = value
	}
	sum := blobs.RefOf([]byte(id))
	c.Blob, c.Tags = blobs.Blob{Ref: sum, SHA256: sum, Size: 1}, state.TagsOf(named)
	return state.AddMedia{
		ID: state.MediaID(id), Owner: owner, Name: path.Base(where), Place: where, Content: c, At: now, Put: &state.Put{Keep: time.Hour},
	}
}

func (f *fixture) file(where string) *state.Media {
	f.t.Helper()
	m, ok := f.View().FileAt(owner, where)
	if !ok {
		f.t.Fatalf("got no file at %s, want one", where)
	}
	return &m
}

func (f *fixture) folder(where string) state.FolderID {
	f.t.Helper()
	found, ok := f.View().FolderAt(owner, where)
	if !ok {
		f.t.Fatalf("got no folder at %s, want one", where)
	}
	return found.ID
}

// do applies changes such as "move a/b.jpg c/b.jpg". Paths have no spaces.
func (f *fixture) do(changes ...string) {
	f.t.Helper()
	for _, change := range changes {
		f.Must(f.t, f.command(strings.Fields(change)))
	}
}

func (f *fixture) command(words []string) state.Command {
	f.t.Helper()
	switch verb, where := words[0], words[1]; verb {
	case "add":
		return f.add(where, words[2:]...)
	case "overwrite": // with content that is not what the extension says
		add := f.add(words[2])
		add.Place = where
		return add
	case "move":
		return state.PlaceFiles{Owner: owner, Files: []state.Placement{{ID: f.file(where).ID, Path: words[2]}}}
	case "edit":
		name, value, _ := strings.Cut(words[2], "=")
		return state.EditMedia{Owner: owner, ID: f.file(where).ID, Tags: map[string]*string{name: &value}}
	case "trash":
		return state.RemoveMedia{Owner: owner, ID: f.file(where).ID, Keep: time.Hour, At: now}
	case "delete":
		return state.RemoveMedia{Owner: owner, ID: f.file(where).ID}
	case "restore":
		for x := range f.View().TrashOf(owner) {
			if x.Media.Path == where {
				return state.RestoreMedia{Owner: owner, ID: x.Media.ID}
			}
		}
	case "move-folder":
		return state.MoveFolder{Owner: owner, ID: f.folder(where), Path: words[2]}
	case "remove-folder":
		return state.RemoveFolder{Owner: owner, ID: f.folder(where), Keep: time.Hour, At: now, Limit: 1000}
	case "set-kind":
		return state.SetFolderKind{Owner: owner, ID: f.folder(where), Kind: words[2]}
	}
	f.t.Fatalf("got %q, want a change that is possible", words)
	return nil
}
