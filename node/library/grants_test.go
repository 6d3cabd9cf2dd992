package library

import (
	"errors"
	"fmt"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/sidecar"
)

// A neighbourhood is a [Visit] to the state of a mesh with the members ana, bob and eva, and the child leo.
type neighbourhood struct {
	noNotes
	t     *testing.T
	state *state.State
	index uint64
}

func (n *neighbourhood) View() *state.View                       { return n.state.View() }
func (n *neighbourhood) Renew() error                            { return nil }
func (n *neighbourhood) Now() time.Time                          { return time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC) }
func (n *neighbourhood) Positions(state.UserID) []state.Position { return nil }
func (n *neighbourhood) SetPosition(p state.Position) {
	n.commit(state.SetPositions{Positions: []state.Position{p}})
}

func (n *neighbourhood) AddPlay(p state.Play) error {
	return errorOnly(n.Propose(state.AddPlays{Plays: []state.Play{p}}))
}

func (n *neighbourhood) Propose(cmd state.Command) (state.Result, error) {
	n.index++
	data, err := state.Encode(fmt.Sprint("req", n.index), cmd)
	n.must(err)
	return n.state.Apply(n.index, data)
}

func (n *neighbourhood) ProposeAll(cmds []state.Command) (errs []error) {
	for _, cmd := range cmds {
		errs = append(errs, errorOnly(n.Propose(cmd)))
	}
	return errs
}

func errorOnly[T any](_ T, err error) error { return err }

func (n *neighbourhood) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *neighbourhood) commit(cmds ...state.Command) {
	n.t.Helper()
	n.must(errors.Join(n.ProposeAll(cmds)...))
}

func (n *neighbourhood) user(id state.UserID) User {
	return User{ID: id, Visit: n, Heard: n, Extension: path.Ext}
}

func (n *neighbourhood) file(owner state.UserID, id state.MediaID, place string, tags map[string]string) state.AddMedia {
	sum, kinds := blobs.RefOf([]byte(id)), map[string]string{".mp3": "audio", ".mkv": "video", ".nfo": state.Sidecar}
	c := state.Content{Blob: blobs.Blob{Ref: sum, SHA256: sum, Size: 9}, Kind: kinds[path.Ext(place)], Duration: 6000}
	if c.Kind == state.Sidecar && tags != nil {
		tags[sidecar.KindTag] = "movie"
	}
	c.Tags = state.TagsOf(tags)
	return state.AddMedia{ID: id, Owner: owner, Name: path.Base(place), Place: place, Content: c, At: n.Now()}
}

func (n *neighbourhood) convert(id state.JobID, by state.UserID) {
	n.commit(state.AddJob{ID: id, Owner: by, Media: "red", Format: "flac", Tasks: []state.NewTask{{ID: "t", Kind: state.Convert}}})
}

// expect compares got, in any order, with the sorted words in want.
func (n *neighbourhood) expect(what string, got []string, want string) {
	n.t.Helper()
	if slices.Sort(got); strings.Join(got, " ") != want {
		n.t.Errorf("%s: got %v, want [%s]", what, got, want)
	}
}

func (n *neighbourhood) expectError(what string, got, want error) {
	n.t.Helper()
	if !errors.Is(got, want) {
		n.t.Errorf("%s: got %v, want %#v", what, got, want)
	}
}

var blueAlbum = state.AlbumKey{Owner: "ana", Artist: "tide", Album: "blue"}

// newNeighbourhood gives ana two albums, a guest's song and two playlists, and eva one song. Nothing is shared.
func newNeighbourhood(t *testing.T) *neighbourhood {
	n := &neighbourhood{t: t, state: state.New()}
	n.commit(state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RaiseLevel{To: state.Level})
	for name, role := range map[string]state.Role{"ana": state.Member, "bob": state.Member, "eva": state.Member, "leo": state.Child} {
		n.commit(state.MakeUser{ID: state.UserID(name), Name: name, Role: role})
	}
	for _, song := range [][2]string{{"blue1", "blue"}, {"blue2", "blue"}, {"sent", "blue"}, {"red", "red"}} {
		c := n.file("ana", state.MediaID(song[0]), "Music/"+song[0]+".mp3", map[string]string{"artist": "tide", "album": song[1]})
		c.Guest = c.ID == "sent"
		n.commit(c)
	}
	n.commit(n.file("eva", "private", "Music/diary.mp3", map[string]string{"artist": "tide", "album": "blue"}),
		state.AddPlaylist{ID: "list", Owner: "ana", Name: "tide", Media: []state.MediaID{"red", "private"}},
		state.AddPlaylist{ID: "smart", Owner: "ana", Name: "tide", Rules: &state.Rules{}})
	return n
}

func itemIDs(items iter.Seq[*state.Media]) (ids []string) {
	for m := range items {
		ids = append(ids, string(m.ID))
	}
	return ids
}

// cardsByRow names the cards. An album or artist has its number of songs after its name.
func cardsByRow(rows []CardRow) map[string][]string {
	names := map[string][]string{}
	for _, row := range rows {
		for _, c := range row.Cards {
			name := ""
			switch {
			case c.Album != nil:
				name = fmt.Sprint(c.Album.Title, ":", c.Album.Count)
			case c.Artist != nil:
				name = fmt.Sprint(c.Artist.Artist, ":", c.Artist.Count)
			case c.Playlist != nil:
				name = string(c.Playlist.ID)
			default:
				name = string(c.File.ID)
			}
			names[row.Name] = append(names[row.Name], name)
		}
	}
	return names
}

// Bob first plays and marks all of ana's songs, so that his own lists refer to what he then loses.
func TestShareLimitsEveryList(t *testing.T) {
	const all = "blue1 blue2 red sent"
	for _, row := range []struct {
		name                                      string
		scope                                     state.Scope
		ref, to                                   string
		songs, albums, artists, playlists, latest string
	}{
		{"the library", state.WholeLibrary, "", Everyone, all, "blue:3 red:1", "tide:4", "list smart", "blue:3 red:1"},
		{"the library with somebody else", state.WholeLibrary, "", "eva", "", "", "", "", ""},
		{"an album", state.OneAlbum, blueAlbum.String(), "bob", "blue1 blue2", "blue:2", "tide:2", "", "blue:2"},
		{"a song by its name", state.OneItem, "blue2.mp3", "BOB", "blue2", "", "", "", "blue2"},
		{"a playlist", state.OnePlaylist, "list", "bob", "red", "", "", "list", "red"},
	} {
		t.Run(row.name, func(t *testing.T) {
			n := newNeighbourhood(t)
			ana, bob, artist := n.user("ana"), n.user("bob"), blueAlbum.ArtistKey().String()
			n.must(ana.SetHousehold(true))
			uses := map[string]func(id string) error{
				"read":    func(id string) error { return errorOnly(bob.Item(id)) },
				"play":    func(id string) error { return errorOnly(bob.Play(id, n.Now(), nil, 0)) },
				"rate":    func(id string) error { return errorOnly(bob.Rate(id, RatingChange{Later: new(true)})) },
				"resume":  func(id string) error { return bob.SavePosition(id, new(60.0), nil) },
				"collect": func(id string) error { return errorOnly(bob.ItemsOf("media", []string{id})) },
				"export":  func(id string) error { _, _, err := bob.CollectExport([]string{id}, "", Query{}); return err },
			}
			expectUsable := func(want string) {
				for name, use := range uses {
					usable := slices.DeleteFunc(strings.Fields(all+" private"), func(id string) bool { return use(id) != nil })
					n.expect("bob may "+name, usable, want)
				}
			}
			expectUsable(all)
			own, err := bob.AddPlaylist("mine", []state.MediaID{"blue1", "blue2", "red", "sent"})
			n.must(err)
			pin, err := bob.Pin("n1", PinTarget{Owner: "ana", Folder: new("Music")})
			n.must(err)
			n.must(ana.SetHousehold(false))
			n.must(errorOnly(ana.Share(row.scope, row.ref, row.to)))

			expectUsable(row.songs)
			n.expect("pinned files", itemIDs(bob.PinnedFiles(&pin)), row.songs)
			for name, q := range map[string]Query{
				"all": {Whose: state.All}, "by size": {Whose: state.Shared, Sort: "size"}, "found": {Whose: state.All, Words: "tide"},
				"artist": {Artist: artist}, "playlist": {Playlist: string(own.ID)},
				"begun": {Begun: true}, "later": {Later: true}, "history": {History: true},
			} {
				page, err := bob.Media(q)
				n.must(err)
				n.expect("songs, "+name, itemIDs(slices.Values(page.Items)), row.songs)
			}
			for _, q := range []Query{{Album: artist}, {Playlist: string(own.ID)}} {
				_, files, err := bob.CollectExport(nil, "", q)
				n.must(err)
				var ids []string
				for _, f := range files {
					ids = append(ids, string(f.Item.ID))
				}
				n.expect("exported songs", ids, row.songs)
			}
			for name, q := range map[string]Query{
				"all": {}, "found": {Words: "tide"}, "artist": {Artist: artist}, "latest": {Sort: "-created"}, "played": {Sort: "-plays"},
			} {
				q.Whose = state.All
				albums, _, err := bob.Albums(q)
				n.must(err)
				var names []string
				for _, a := range albums {
					names = append(names, fmt.Sprint(a.Title, ":", a.Count))
				}
				n.expect("albums, "+name, names, row.albums)
			}
			found, err := bob.Search("tide")
			n.must(err)
			cards := cardsByRow(bob.Home())
			if len(cards[AlbumsShelf]) > 0 {
				n.expect("albums on Home", cards[AlbumsShelf], row.albums)
			}
			maps.Copy(cards, cardsByRow(found))
			for name, want := range map[string]string{
				"songs": row.songs, "albums": row.albums, "artists": row.artists, "playlists": row.playlists,
				ContinueShelf: row.songs, LaterShelf: row.songs, PlayedShelf: row.albums, SharedShelf: row.latest, NewShelf: "",
			} {
				n.expect("row "+name, cards[name], want)
			}
			for id, want := range map[string]string{"list": "red", "smart": all} {
				if !strings.Contains(row.playlists, id) {
					want = ""
					n.expectError("playlist "+id, errorOnly(bob.Playlist(id)), state.ErrNotFound)
				}
				page, _ := bob.Media(Query{Playlist: id})
				n.expect("playlist "+id, itemIDs(slices.Values(page.Items)), want)
			}
			_, named := bob.PinName(&pin)
			_, _, tree := bob.Tree("Music", Query{Owner: "ana"})
			byGuestSong, _, _ := bob.Albums(Query{Artist: artist, Words: "sent"})
			for what, got := range map[string]bool{
				"the pin's name": named, "the tree": tree == nil, "an album by its guest song": len(byGuestSong) > 0,
				"the folder":      errorOnly(bob.Folder("Music", Query{Owner: "ana"})) == nil,
				"a path":          errorOnly(bob.At("@ana/Music/red.mp3")) == nil,
				"a folder to pin": errorOnly(bob.Pin("n1", PinTarget{Owner: "ana", Folder: new("")})) == nil,
			} {
				if want := row.songs == all; got != want {
					t.Errorf("bob finds %s: got %t, want %t", what, got, want)
				}
			}
			if _, err := bob.RateAlbum(blueAlbum.String(), RatingChange{Rating: new(80)}); (err == nil) != (row.albums != "") {
				t.Errorf("rating the album: got %v, want success only if it is among [%s]", err, row.albums)
			}
		})
	}
}

func TestSharedItemsAreInTheirOwnersFolders(t *testing.T) {
	n := newNeighbourhood(t)
	n.must(errorOnly(n.user("ana").Share(state.OneItem, "red", "bob")))
	n.must(errorOnly(n.user("eva").Share(state.OneItem, "private", "bob")))
	bob := n.user("bob")
	for where, want := range map[string]string{"": "@ana @eva", "@ana": "red.mp3", "@eva": "diary.mp3"} {
		folder, err := bob.At(where)
		n.must(err)
		var names []string
		for e := range bob.ListEntries(folder) {
			names = append(names, e.Name())
		}
		n.expect("folder "+where, names, want)
	}
	n.expectError("a shared file", errorOnly(bob.At("@ana/red.mp3")), nil)
	n.expectError("another file", errorOnly(bob.At("@ana/blue1.mp3")), state.ErrNotFound)
}

func TestShareGivesNoRightsOfTheOwner(t *testing.T) {
	n := newNeighbourhood(t)
	n.must(n.user("ana").SetHousehold(true))
	n.must(n.user("eva").SetHousehold(true))
	n.convert("job-of-ana", "ana")
	n.commit(state.MarkLost{Blobs: []blobs.Ref{blobs.RefOf([]byte("red"))}, At: n.Now()})
	for user, want := range map[state.UserID]string{"ana": "red", "bob": ""} {
		page, _ := n.user(user).Media(Query{Lost: true})
		n.expect("damaged files of "+string(user), itemIDs(slices.Values(page.Items)), want)
	}
	n.expectError("an own item by its prefix", errorOnly(n.user("eva").Own("privat")), nil)
	n.expectError("another's item by its prefix", errorOnly(n.user("bob").Own("privat")), state.ErrNotFound)
	n.expectError("any job", errorOnly(n.user("bob").AnyJob("job-of")), nil)
	file, err := n.user("bob").At("@ana/Music/red.mp3")
	n.must(err)
	folder, err := n.user("bob").At("@ana/Music")
	n.must(err)
	_ = n.user("bob").RemoveEntry(folder, 0) // if this removes anything, ana's changes fail
	tags := map[string]*string{"title": new("New")}
	for _, row := range []struct {
		name string
		do   func(User) error
	}{
		{"owns a song", func(u User) error { return errorOnly(u.Own("red")) }},
		{"reads a job", func(u User) error { return errorOnly(u.Job("job-of-ana")) }},
		{"reads a job by its prefix", func(u User) error { return errorOnly(u.Job("job-of")) }},
		{"shares a song", func(u User) error { return errorOnly(u.Share(state.OneItem, "red", "leo")) }},
		{"shares an album", func(u User) error { return errorOnly(u.Share(state.OneAlbum, blueAlbum.String(), "leo")) }},
		{"links an album", func(u User) error { return u.Link(&state.Share{}, LinkTarget{Album: blueAlbum.String()}) }},
		{"edits a song", func(u User) error { return errorOnly(u.Edit("red", "", tags)) }},
		{"edits songs", func(u User) error { return errorOnly(u.EditAll([]string{"red", "blue1"}, tags)) }},
		{"moves a song", func(u User) error { return errorOnly(u.Move("red", "A/red.mp3", time.Time{})) }},
		{"marks a file", func(u User) error { return u.Mark(file, nil) }},
		{"moves a file", func(u User) error { return u.MoveEntry(file, "B/red.mp3", 0) }},
		{"moves a folder", func(u User) error { return u.MoveEntry(folder, "C", 0) }},
		{"removes a file", func(u User) error { return u.RemoveEntry(file, 0) }},
	} {
		n.expectError("bob "+row.name, row.do(n.user("bob")), state.ErrNotFound)
		n.expectError("ana "+row.name, row.do(n.user("ana")), nil)
	}
}

func TestShareRefusals(t *testing.T) {
	n := newNeighbourhood(t)
	for _, to := range []string{"", "nobody", "ana"} {
		n.expectError("sharing with "+to, errorOnly(n.user("ana").Share(state.WholeLibrary, "", to)), state.ErrInvalid)
	}
	for _, k := range []state.AlbumKey{blueAlbum.ArtistKey(), {Owner: "ana", Artist: "tide", Album: "unknown"}} {
		n.expectError(fmt.Sprintf("sharing the album %q", k.Album), errorOnly(n.user("ana").Share(state.OneAlbum, k.String(), "bob")),
			state.ErrNotFound)
	}
}

func TestUnshareEndsConversions(t *testing.T) {
	n := newNeighbourhood(t)
	g, err := n.user("ana").Share(state.OneItem, "red", "bob")
	n.must(err)
	n.convert("j", "bob")
	n.must(n.user("ana").Unshare(g))
	if j, _ := n.View().Job("j"); j.State != state.Failed {
		t.Errorf("got a job that is %s, want failed", j.State)
	}
}

func TestDefaultScopeIsAllForFamiliesAndChildren(t *testing.T) {
	n := newNeighbourhood(t)
	seeAll := func() []string {
		return slices.DeleteFunc([]string{"bob", "leo"}, func(id string) bool {
			return n.user(state.UserID(id)).DefaultScope() != state.All
		})
	}
	n.expect("without a family library", seeAll(), "leo")
	n.must(n.user("ana").SetHousehold(true))
	n.expect("with a family library", seeAll(), "bob leo")
}
