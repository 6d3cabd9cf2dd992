package state

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/node/nodetest/suite"
)

var outageStart = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

func contentNamed(text string) Content {
	sum := blobs.RefOf([]byte(text))
	return Content{Kind: "audio", Type: "audio/mpeg", Duration: 100, Blob: blobs.Manifest{Size: int64(len(text)), SHA256: sum, Chunks: []blobs.Ref{sum}}.Blob()}
}

func commit(t *testing.T, s *State, request string, cmd Command) Result {
	t.Helper()
	entry, err := Encode(request, cmd)
	if err != nil {
		t.Fatal(err)
	}
	done, err := s.Apply(s.Index()+1, entry)
	if err != nil {
		t.Fatalf("%T: %v", cmd, err)
	}
	return done
}

// beforeOutage returns a library with the songs s0 to s3, three of which are in the playlist p.
func beforeOutage(t *testing.T) *State {
	t.Helper()
	s := New()
	commit(t, s, "", RaiseLevel{To: Level})
	commit(t, s, "", AddUser{ID: "ana", Name: "ana", Password: "hash", At: outageStart})
	for i := range 4 {
		id := fmt.Sprint("s", i)
		commit(t, s, "", AddMedia{ID: MediaID(id), Owner: "ana", Name: id + ".mp3", Place: "Music/" + id + ".mp3", Content: contentNamed(id), At: outageStart})
	}
	commit(t, s, "", AddPlaylist{ID: "p", Owner: "ana", Name: "Mix", Media: []MediaID{"s0", "s1", "s2"}, At: outageStart})
	return s
}

// An offlineHome is a node with its draft and its queue.
type offlineHome struct {
	t     *testing.T
	draft *View
	queue SyncChanges
}

func goOffline(t *testing.T, s *State, node NodeID) *offlineHome {
	return &offlineHome{t: t, draft: s.View(), queue: SyncChanges{Node: node, Queue: "q"}}
}

func (h *offlineHome) do(cmd Command) {
	h.t.Helper()
	if add, is := cmd.(AddMedia); is && add.Put != nil { // as a node at OfflineLevel queues it
		there, _ := h.draft.replacedBy(add)
		add.Seen = there.Content.Blob.SHA256
		cmd = add
	}
	n := uint64(len(h.queue.Changes) + 1)
	request := fmt.Sprint(h.queue.Node, "-", n)
	cmd, err := h.draft.Offline(request, cmd)
	if err != nil {
		h.t.Fatalf("%s: %v", request, err)
	}
	h.queue.Changes = append(h.queue.Changes, OfflineChange{N: n, Request: request, Command: cmd})
	h.draft, _ = h.draft.Draft(h.part(int(n)-1, int(n)), make(chan struct{}))
}

func (h *offlineHome) part(from, to int) SyncChanges {
	return SyncChanges{Node: h.queue.Node, Queue: h.queue.Queue, Changes: h.queue.Changes[from:to]}
}

// randomChange returns something that a user might do in the library that a home shows.
func (h *offlineHome) randomChange(rng *rand.Rand, at time.Time, unique string) Command {
	items := slices.Collect(h.draft.MediaOf("ana"))
	item := func() MediaID { return items[rng.IntN(len(items))].ID }
	lists := slices.Collect(h.draft.PlaylistsOf("ana"))
	list := lists[rng.IntN(len(lists))]
	entry := func() []uint64 {
		if len(list.Entries) == 0 {
			return nil
		}
		return []uint64{list.Entries[rng.IntN(len(list.Entries))].N}
	}
	edit := EditPlaylist{ID: list.ID, Owner: "ana", At: at}
	if after := entry(); after != nil && rng.IntN(2) == 0 {
		edit.After = &after[0]
	}
	switch rng.IntN(13) {
	case 0:
		return SetTaste{User: "ana", Of: string(item()), Favourite: new(rng.IntN(2) == 0), At: at}
	case 1:
		return SetTaste{User: "ana", Of: string(item()), Rating: new(20 * rng.IntN(4)), Later: new(rng.IntN(2) == 0), At: at}
	case 2, 3:
		return AddPlays{Plays: []Play{{User: "ana", Media: "s0", At: at.Unix()}}}
	case 4:
		return SetPositions{Positions: []Position{{User: "ana", Media: item(), Seconds: float64(10 * rng.IntN(3)), Seen: rng.IntN(2) == 0, At: at}}}
	case 5:
		return AddPlaylist{ID: PlaylistID(unique), Owner: "ana", Name: "New", Media: []MediaID{item()}, At: at}
	case 6: // few names and contents, so that the homes collide
		n := rng.IntN(8)
		name := fmt.Sprint("new", n/2, ".mp3")
		return AddMedia{ID: MediaID(unique), Owner: "ana", Name: name, Place: "New/" + name, Content: contentNamed(fmt.Sprint("new", n)), At: at}
	case 7, 8:
		edit.Add = []MediaID{item(), item()}
	case 9:
		edit.Remove = entry()
	case 10:
		edit.Move = entry()
	case 11:
		edit.Clear, edit.Add = true, []MediaID{item(), item()}
	default:
		edit.Name = &unique
	}
	return edit
}

// describeLibrary returns all that a user can see. It identifies items by their content, because of
// two files with the same name or content, the one that syncs first keeps that name or its ID.
func describeLibrary(v *View) string {
	var lines []string
	content := func(id MediaID) string {
		m, _ := v.Media(id)
		return m.Content.Blob.SHA256.Short()
	}
	for m := range v.MediaOf("ana") {
		x := v.Rating("ana", string(m.ID))
		p, _ := v.Position("ana", m.ID)
		x.User, x.Of, p.Media = "", "", ""
		data, _ := json.Marshal([]any{x, p})
		lines = append(lines, "path "+v.PathOf(m), "item "+content(m.ID)+" "+string(data))
	}
	for p := range v.PlaylistsOf("ana") {
		line := fmt.Sprint("playlist ", p.ID, p.Name, p.CreatedAt, p.ChangedAt, p.Last)
		for _, e := range p.Entries {
			line += fmt.Sprint(" ", e.N, ":", content(e.Media))
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func TestOfflineChangesMergeAlikeInAnyOrder(t *testing.T) {
	suite.Slow(t)
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 50))
		before := beforeOutage(t)
		homes := []*offlineHome{goOffline(t, before, "oak"), goOffline(t, before, "fir")}
		plays, uploaded := 0, map[blobs.Ref]bool{}
		for i := range 20 + rng.IntN(140) {
			h := homes[rng.IntN(2)]
			cmd := h.randomChange(rng, outageStart.Add(time.Duration(i+1)*time.Minute), fmt.Sprint("made", i))
			switch c := cmd.(type) {
			case AddPlays:
				plays++
			case AddMedia:
				uploaded[c.Content.Blob.Ref] = true
			}
			h.do(cmd)
		}

		alone := beforeOutage(t)
		commit(t, alone, "", homes[0].queue)
		if got, want := describeLibrary(alone.View()), describeLibrary(homes[0].draft); got != want {
			t.Fatalf("seed %d: the mesh has\n%s\nbut the home showed\n%s", seed, got, want)
		}

		var first string
		for order := range 6 {
			s, sent := beforeOutage(t), [2]int{}
			for sent[0] < len(homes[0].queue.Changes) || sent[1] < len(homes[1].queue.Changes) {
				i, n := rng.IntN(2), 1+rng.IntN(9)
				if order < 2 { // all of one home, then all of the other
					i, n = (order+min(1, sent[0]+sent[1]))%2, 1000
				}
				from := max(0, sent[i]-rng.IntN(3)) // an answer was lost, so some changes come twice
				sent[i] = min(sent[i]+n, len(homes[i].queue.Changes))
				if skipped := commit(t, s, "", homes[i].part(from, sent[i])).ID; skipped != "" {
					t.Fatalf("seed %d: a change was skipped: %s, want none", seed, skipped)
				}
			}
			v := s.View()
			if got := v.Rating("ana", "s0").Plays; got != plays {
				t.Fatalf("seed %d: %d plays, want %d", seed, got, plays)
			}
			missing := maps.Clone(uploaded)
			for m := range v.MediaOf("ana") {
				delete(missing, m.Content.Blob.Ref)
			}
			if got := v.CountMedia("ana", ""); len(missing) > 0 || got != 4+len(uploaded) {
				t.Fatalf("seed %d: %d files, want %d; %d are missing", seed, got, 4+len(uploaded), len(missing))
			}
			if got := describeLibrary(v); order == 0 {
				first = got
			} else if got != first {
				t.Fatalf("seed %d, order %d gives\n%s\nbut order 0 gave\n%s", seed, order, got, first)
			}
		}
	}
}

func TestOfflineConflictsLoseNothing(t *testing.T) {
	at := outageStart.Add(time.Hour)
	put := func(id, text string) AddMedia {
		return AddMedia{ID: MediaID(id), Owner: "ana", Name: "s0.mp3", Place: "Music/s0.mp3", Content: contentNamed(text), Put: &Put{}, At: at}
	}
	files := func(v *View) (all []string) {
		for m := range v.MediaOf("ana") {
			for _, text := range []string{"here", "there"} {
				if m.Content.Blob == contentNamed(text).Blob {
					all = append(all, v.PathOf(m)+"="+text)
				}
			}
		}
		return all
	}
	playlist := func(v *View) (all []string) {
		p, _ := v.Playlist("p")
		for _, e := range p.Entries {
			all = append(all, string(e.Media))
		}
		return append(all, p.Name)
	}
	for _, c := range []struct {
		name    string
		online  []Command
		offline Command
		look    func(*View) []string
		want    []string
	}{
		{"a file replaces the version that its user saw", nil, put("x", "here"), files, []string{"Music/s0.mp3=here"}},
		{"a file that was replaced in both places is kept twice", []Command{put("y", "there")}, put("x", "here"), files, []string{"Music/s0 (2).mp3=here", "Music/s0.mp3=there"}},
		{"a file whose folder became a file goes to the top",
			[]Command{AddMedia{ID: "y", Owner: "ana", Name: "New", Place: "New", Content: contentNamed("there"), At: at}},
			AddMedia{ID: "x", Owner: "ana", Name: "a.mp3", Place: "New/a.mp3", Content: contentNamed("here"), At: at}, files, []string{"New=there", "a.mp3=here"}},
		{"a quota that ran out meanwhile does not refuse a file",
			[]Command{SetLimits{User: "ana", Limits: Limits{Bytes: AtMost(1)}}},
			AddMedia{ID: "x", Owner: "ana", Name: "a.mp3", Place: "a.mp3", Content: contentNamed("here"), At: at}, files, []string{"a.mp3=here"}},
		{"replacing a playlist's songs keeps one that was added elsewhere",
			[]Command{EditPlaylist{ID: "p", Owner: "ana", Add: []MediaID{"s3"}, At: at}},
			EditPlaylist{ID: "p", Owner: "ana", Clear: true, Add: []MediaID{"s2", "s0"}, At: at}, playlist, []string{"s3", "s2", "s0", "Mix"}},
		{"a deleted playlist returns with what was added offline",
			[]Command{RemovePlaylist{ID: "p", Owner: "ana"}},
			EditPlaylist{ID: "p", Owner: "ana", Add: []MediaID{"s3"}, At: at}, playlist, []string{"s3", "Mix"}},
		{"an older offline favourite does not undo a later removal",
			[]Command{SetTaste{User: "ana", Of: "s0", Favourite: new(false), At: at.Add(time.Hour)}},
			SetTaste{User: "ana", Of: "s0", Favourite: new(true), Rating: new(80), At: at},
			func(v *View) []string {
				x := v.Rating("ana", "s0")
				return []string{fmt.Sprint(!x.FavouriteAt.IsZero(), x.Rating)}
			}, []string{"false 80"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := beforeOutage(t)
			home := goOffline(t, s, "fir")
			home.do(c.offline)
			for _, cmd := range c.online {
				commit(t, s, "", cmd)
			}
			commit(t, s, "", home.queue)
			if got := c.look(s.View()); !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestSyncSkipsAChangeThatReachedTheLeader(t *testing.T) {
	s := beforeOutage(t)
	home := goOffline(t, s, "fir")
	add := EditPlaylist{ID: "p", Owner: "ana", Add: []MediaID{"s3"}, At: outageStart.Add(time.Hour)}
	home.do(add)
	commit(t, s, home.queue.Changes[0].Request, add) // the connection broke before the answer
	commit(t, s, "", home.queue)
	if p, _ := s.View().Playlist("p"); len(p.Entries) != 4 {
		t.Errorf("the playlist has %v, want length 4", p.Entries)
	}
}

func TestOfflineChangesShowDespiteAnOldClock(t *testing.T) {
	s := beforeOutage(t)
	commit(t, s, "", SetTaste{User: "ana", Of: "s0", Rating: new(20), At: outageStart})
	home, longAgo := goOffline(t, s, "fir"), time.Unix(100, 0).UTC()
	home.do(SetTaste{User: "ana", Of: "s0", Rating: new(80), At: longAgo})
	home.do(EditPlaylist{ID: "p", Owner: "ana", Name: new("First"), At: longAgo})
	home.do(EditPlaylist{ID: "p", Owner: "ana", Name: new("Second"), At: longAgo})
	if p, _ := home.draft.Playlist("p"); p.Name != "Second" || home.draft.Rating("ana", "s0").Rating != 80 {
		t.Errorf("the home shows\n%s", describeLibrary(home.draft))
	}
	if v := s.View(); v.Rating("ana", "s0").Rating != 20 || v.PlaylistWaits("p") || !home.draft.PlaylistWaits("p") || !home.draft.UserDataWaits("ana", "s0") || home.draft.UserDataWaits("ana", "s1") {
		t.Error("the draft and the committed state are mixed up")
	}
}

func TestZoneHours(t *testing.T) {
	for _, c := range []struct {
		hours, now string
		paused     bool
	}{
		{"", "12:00", false},
		{"22:00-06:00", "22:00", false}, {"22:00-06:00", "03:30", false}, {"22:00-06:00", "06:00", true}, {"22:00-06:00", "21:59", true},
		{"9:00 – 17:00", "08:59", true}, {"9:00 – 17:00", "16:59", false}, {"20:00-24:00", "23:59", false}, {"20:00-24:00", "00:00", true},
	} {
		z := ZoneSettings{Hours: c.hours}
		if now, _ := time.Parse("15:04", c.now); z.Check() != nil || z.Paused(now) != c.paused {
			t.Errorf("%q at %s: paused is %v (%v), want %v", c.hours, c.now, z.Paused(now), z.Check(), c.paused)
		}
	}
	for _, z := range []ZoneSettings{{Hours: "night"}, {Hours: "22-6"}, {Hours: "06:00-06:00"}, {Hours: "25:00-06:00"}, {Rate: AtMost(0)}, {Wait: -1}} {
		if z.Check() == nil {
			t.Errorf("%+v is accepted, want an error", z)
		}
	}
}
