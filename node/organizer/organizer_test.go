package organizer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
	"malla/node/pipeline"
)

const owner, friend state.UserID = "OWNER567890123456789012345", "FRIEND67890123456789012345"

var now = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// A fixture is a state with an organizer whose rounds the test starts.
type fixture struct {
	statetest.Log
	t         *testing.T
	leader    *leader
	files     int             // number of files made so far
	proposed  []state.Command // by organizers, since the start of the last round
	meanwhile string          // a change that comes just before the next proposal of an organizer
	offline   bool            // the proposals of organizers fail
}

func newFixture(t *testing.T) *fixture { return newFixtureAt(t, state.Level) }

func newFixtureAt(t *testing.T, level int) *fixture {
	f := &fixture{Log: statetest.NewAt(t, level), t: t}
	f.Must(t, state.MakeUser{ID: owner, Name: "eva", Password: "phc", Role: state.Member, At: now})
	f.Must(t, state.MakeUser{ID: friend, Name: "bob", Password: "phc", Role: state.Member, At: now})
	f.leader = f.newLeader()
	return f
}

// A leader has the stages that derive data from the state alone, each with its position in the feed.
type leader struct {
	stages [2]pipeline.Stage
	feeds  [2]pipeline.Feed
}

func (f *fixture) organizer() *Organizer {
	return New(Config{State: f, Proposer: f, Now: func() time.Time { return now }, Logger: slog.New(slog.DiscardHandler)})
}

func (f *fixture) newLeader() *leader {
	o := f.organizer()
	return &leader{stages: [2]pipeline.Stage{o.newSorter(), o.newAgeDeriver()}}
}

// upgrade raises the format level to the newest, which starts new stages.
func (f *fixture) upgrade() {
	f.t.Helper()
	f.Must(f.t, state.RaiseLevel{To: state.Level})
	f.leader = f.newLeader()
}

// ownersVisit is the owner's access to the state.
type ownersVisit struct{ *fixture }

func (ownersVisit) Renew() error   { return nil }
func (ownersVisit) Now() time.Time { return now }

func (v ownersVisit) Propose(cmd state.Command) (state.Result, error) {
	return v.Log.Propose(v.t.Context(), cmd)
}

func (v ownersVisit) ProposeAll(cmds []state.Command) (errs []error) {
	for _, cmd := range cmds {
		_, err := v.Propose(cmd)
		errs = append(errs, err)
	}
	return errs
}

// user returns the owner's library.
func (f *fixture) user() library.User {
	u := library.Reader(f.View(), owner)
	u.Visit, u.Extension = ownersVisit{f}, path.Ext
	return u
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

// round runs each stage once, and returns the commands that this took.
func (f *fixture) round() []state.Command {
	f.proposed = nil
	for i, stage := range f.leader.stages {
		v := f.View()
		stage.Step(f.t.Context(), v, f.leader.feeds[i].Next(v))
	}
	return f.proposed
}

// settle runs rounds until one changes nothing.
func (f *fixture) settle() {
	f.t.Helper()
	const most = 5 // the migration, tags, editions, records and ages each depend on the round before
	for n := 1; len(f.round()) > 0; n++ {
		if n > most {
			f.t.Fatalf("got %+v in round %d, want no more changes", f.proposed, n)
		}
	}
}

// catchUp settles. Then a node that starts from a snapshot must have the same catalog, and as a leader find nothing to change.
func (f *fixture) catchUp() {
	f.t.Helper()
	f.settle()
	other := &fixture{Log: f.Log, t: f.t}
	other.restart()
	got, want := strings.Split(f.lists(), "\n"), strings.Split(other.lists(), "\n")
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			f.t.Fatalf("got in the catalog\n%q\nwant, as after a full pass\n%q", got[i], want[i])
		}
	}
	if other.leader = other.newLeader(); f.View().Level() >= state.CatalogLevel && len(other.round()) > 0 {
		f.t.Fatalf("got %s from a full pass, want no change", describe(other.View(), other.proposed[0]))
	}
}

// lists describes the owner's videos in each order, and the results of some searches.
func (f *fixture) lists() string {
	var text strings.Builder
	v := f.View()
	videos := catalog.For(v, owner, state.Mine)
	for _, by := range []catalog.Order{catalog.ByTitle, catalog.ByAdded, catalog.ByYear, catalog.ByDuration, catalog.BySize} {
		for e := range videos.All(catalog.Sort{Order: by}, naming.Film, naming.Episode, naming.HomeVideo, naming.Extra, catalog.Series) {
			fmt.Fprintln(&text, e.Kind, e.Key, videos.IDOf(v, e), e.Year, e.Number(), e.Main().ID)
			for video := range e.AllVideos() {
				if by == catalog.ByTitle {
					fmt.Fprintf(&text, "\t%+v\n", *video)
				}
			}
		}
	}
	for _, word := range []string{"soup", "stew", "heat", "sea", "rain", "ana", "cold"} {
		rows, err := f.user().Search(word)
		for _, row := range rows {
			fmt.Fprint(&text, word, " ", row.Name, " ", row.Total, err)
			for _, card := range row.Cards {
				switch album := cmp.Or(card.Album, card.Artist); {
				case album != nil:
					fmt.Fprint(&text, " ", album.ID)
				case card.Series != nil:
					fmt.Fprint(&text, " ", card.Series.ID)
				default:
					fmt.Fprint(&text, " ", card.File.ID)
				}
			}
			fmt.Fprintln(&text)
		}
	}
	return text.String()
}

// restart replaces the state with one that is read from its snapshot. The leader stays.
func (f *fixture) restart() {
	f.t.Helper()
	var snapshot bytes.Buffer
	if err := f.Snapshot().Write(&snapshot); err != nil {
		f.t.Fatal(err)
	}
	f.State = state.New()
	if err := f.Restore(&snapshot); err != nil {
		f.t.Fatal(err)
	}
}

// play applies changes that are separated by semicolons, and catches up after each. Those joined by & come at once.
func (f *fixture) play(changes string) {
	f.t.Helper()
	for change := range strings.SplitSeq(changes, "; ") {
		f.do(strings.Split(change, " & ")...)
		f.catchUp()
	}
}

// add returns the command that writes a new file to a path. The extension decides its kind, and
// tags are name=value.
func (f *fixture) add(where string, tags ...string) state.AddMedia {
	f.files++
	id := fmt.Sprintf("m%04d", f.files) + strings.Repeat("x", catalog.FilmIDLen)
	c := map[string]state.Content{
		".mov":  {Kind: "video", Type: "video/quicktime", Duration: 3},
		".mkv":  {Kind: "video", Type: "video/x-matroska", Duration: 5400},
		".mp3":  {Kind: "audio", Type: "audio/mpeg", Container: "mp3", Duration: 180},
		".flac": {Kind: "audio", Type: "audio/flac", Container: "flac", Duration: 180},
		".jpg":  {Kind: state.Sidecar, Type: "image/jpeg"},
		".nfo":  {Kind: state.Sidecar, Type: "text/plain"},
		".srt":  {Kind: state.Sidecar, Type: "text/plain"},
		".txt":  {Kind: state.Sidecar, Type: "text/plain"},
	}[strings.ToLower(path.Ext(where))]
	named := map[string]string{}
	if catalog.IsNFO(where) {
		named[sidecar.KindTag] = sidecar.MovieNFO
	}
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
	m, ok := f.View().FileAt(owner, strings.ReplaceAll(where, "+", " "))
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

// do applies changes such as "move a/b.jpg c/b.jpg". In paths, + stands for a space.
func (f *fixture) do(changes ...string) {
	f.t.Helper()
	for _, change := range changes {
		f.Must(f.t, f.command(strings.Fields(change)))
	}
}

// convertAway adds a conversion as a job does, and returns the command that gives it a path.
func (f *fixture) convertAway(from *state.Media, where string) state.Command {
	f.t.Helper()
	add := f.add(where)
	add.Place, add.Put, add.Content.Duration = "", nil, from.Content.Duration
	f.Must(f.t, add)
	f.Must(f.t, state.SetOriginals{Items: []state.Converted{{ID: add.ID, From: from.ID}}})
	return state.PlaceFiles{Owner: owner, Shelve: true, Files: []state.Placement{{ID: add.ID, Path: where}}}
}

var spaces = regexp.MustCompile(`\+(.)`)

func (f *fixture) command(words []string) state.Command {
	f.t.Helper()
	for i := range words {
		words[i] = spaces.ReplaceAllString(words[i], " $1")
	}
	switch verb, where := words[0], words[1]; verb {
	case "add":
		return f.add(where, words[2:]...)
	case "guest":
		add := f.add(where, words[2:]...)
		add.Guest = true
		return add
	case "overwrite": // with content that is not what the extension says
		add := f.add(words[2])
		add.Place = where
		return add
	case "convert": // to the path that follows
		from, add := f.file(where), f.add(words[2])
		add.Content.Tags = state.TagsOf(from.Tags())
		f.Must(f.t, add)
		return state.SetOriginals{Items: []state.Converted{{ID: add.ID, From: from.ID}}}
	case "convert-away": // to a path that malla has chosen
		return f.convertAway(f.file(where), words[2])
	case "add-short":
		add := f.add(where)
		add.Content.Duration /= 2
		return add
	case "replace": // without the trash
		add := f.add(where)
		add.Put.Keep = 0
		return add
	case "move", "move-over":
		return state.PlaceFiles{Owner: owner, Files: []state.Placement{{ID: f.file(where).ID, Path: words[2]}}, Over: verb == "move-over"}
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
	case "empty": // the trash
		return state.EmptyTrash{Owner: owner, Index: f.View().Index()}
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
