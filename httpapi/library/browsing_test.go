package library_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// wantNames checks the names in one of ana's lists of media.
func wantNames(r *apitest.Rig, path, want string) {
	r.T.Helper()
	if got := strings.Join(apitest.Read[api.MediaList](r.Get(path).Want(200)).Objects, ","); got != want {
		r.T.Errorf("%s: got %q, want %q", path, got, want)
	}
}

// addTagged adds a file of ana's with tags, without uploading it.
func addTagged(r *apitest.Rig, name, kind string, tags map[string]string) {
	r.T.Helper()
	content := r.Disk.Content(r.T, name)
	content.Kind, content.Tags = kind, state.TagsOf(tags)
	r.Log.Must(r.T, state.AddMedia{ID: state.MediaID("id-" + name), Owner: r.User("ana").ID, Name: name, Content: content, At: r.Clock.Now()})
}

func TestLetterStartsEveryAlphabeticalList(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, name := range []string{"1984", "Alien", "Élite", "heat", "Zulu"} {
		addTagged(r, name+".mp3", "audio", map[string]string{"title": name, "artist": name, "album": name})
		r.PutAt("ana", "Films/"+name+" (2000).mp4", "film "+name)
		r.PutAt("ana", "Series/"+name+"/S01E01.mp4", "episode "+name)
	}
	wantNames(r, "/media?kind=audio&sort=title&letter=E", "Élite.mp3,heat.mp3,Zulu.mp3")
	wantNames(r, "/media?kind=audio&sort=artist&letter=f", "heat.mp3,Zulu.mp3")
	wantNames(r, "/media?shelf=film&sort=title&letter=e", "Élite (2000).mp4,heat (2000).mp4,Zulu (2000).mp4")
	for _, list := range []string{"/media?kind=audio&sort=title", "/media?shelf=film&sort=title",
		"/albums?sort=name", "/albums?sort=artist", "/artists?", "/series?sort=name"} {
		var got []string
		for cursor := ""; ; {
			page := apitest.Read[struct {
				Items, Albums, Artists, Series []struct{ Title, Name string }
				Next                           string
			}](r.Get(list + "&letter=e&limit=2&cursor=" + cursor).Want(200))
			for _, one := range slices.Concat(page.Items, page.Albums, page.Artists, page.Series) {
				got = append(got, strings.ToLower(string([]rune(one.Title + one.Name)[:2])))
			}
			if cursor = page.Next; cursor == "" {
				break
			}
		}
		if want := []string{"él", "he", "zu"}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", list, got, want)
		}
	}
	for _, path := range []string{"/media?sort=title&letter=ab", "/media?sort=-created&letter=a",
		"/albums?sort=-created&letter=a", "/series?letter=1", "/media?history=true&letter=a"} {
		r.Get(path).Refused(400, "letter")
	}
}

func TestUnwatchedLeavesOutWhatWasWatchedToTheEnd(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, name := range []string{"Alien", "Heat", "Up"} {
		r.PutAt("ana", "Films/"+name+".mp4", name)
	}
	wantNames(r, "/media?shelf=film&unwatched=true", "Alien.mp4,Heat.mp4,Up.mp4")
	apitest.Step("PUT", "/media/Alien.mp4/position", "ana", api.Progressed{Seen: new(true)})(r)
	apitest.Step("PUT", "/media/Heat.mp4/position", "ana", api.Progressed{Seconds: new(1.0)})(r)
	wantNames(r, "/media?shelf=film&unwatched=true", "Heat.mp4,Up.mp4")
	r.Get("/media?unwatched=true").Refused(400, "unwatched")
}

func TestRecordedComesFromTheBestSource(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	copied := "2025-01-02T03:04:05.000000Z"
	rows := []struct {
		name, want string
		tags       map[string]string
	}{
		{"IMG_0001.mp4", "2019-07-11T12:00:00", map[string]string{state.CreatedTag: "2019-07-11T12:00:00.000000Z"}},
		{"IMG_0002.mp4", "2020-03-01T18:30:00", map[string]string{"recorded": "2020-03-01T18:30:00+0200", state.CreatedTag: copied}},
		{"VID_20210711_183011.mp4", "2021-07-11T18:30:11", map[string]string{state.CreatedTag: copied}},
		{"IMG_0003.mp4", r.Clock.Now().UTC().Format("2006-01-02T15:04:05"), map[string]string{state.CreatedTag: "1970-01-01T00:00:00.000000Z"}},
	}
	for _, row := range slices.Backward(rows) {
		addTagged(r, row.name, "video", row.tags)
	}
	items := apitest.Read[api.MediaList](r.Get("/media?shelf=own&sort=recorded").Want(200)).Items
	if len(items) != len(rows) {
		t.Fatalf("got %d videos, want %d", len(items), len(rows))
	}
	for i, row := range rows {
		if m := items[i]; m.Name != row.name || m.Recorded != row.want || m.Tags[state.CreatedTag] != "" {
			t.Errorf("got %s of %s with %v, want %s of %s without internal tags", m.Name, m.Recorded, m.Tags, row.name, row.want)
		}
	}
}

func TestRecordedFollowsADatedFolder(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for i, row := range []struct{ folder, header, want string }{
		{"2016-05-06 Party", "2016-05-07T01:00:00Z", "2016-05-07T01:00:00"}, {"2016-05-06 Party", "2016-11-20T12:00:00Z", "2016-05-06T00:00:00"},
		{"2012/07/14", "", "2012-07-14T00:00:00"}, {"2019-07 Rome", "2025-01-01T12:00:00Z", "2019-07-01T00:00:00"},
	} {
		name := fmt.Sprintf("IMG_000%d.mp4", i)
		content := r.Disk.Content(t, name)
		content.Kind, content.Tags = "video", state.TagsOf(map[string]string{state.CreatedTag: row.header})
		r.Log.Must(t, state.AddMedia{
			ID: state.MediaID(name), Owner: r.User("ana").ID, Name: name, Path: row.folder + "/" + name, Content: content,
			At: r.Clock.Now(),
		})
		if got := apitest.Read[api.Media](r.Get("/media/" + name + "/info").Want(200)).Recorded; got != row.want {
			t.Errorf("%+v: got %s, want %q", row, got, row.want)
		}
		if old := content.ForLevel(8).Tags; old != "" && row.header != "" {
			t.Errorf("got the tags %s at level 8, want none", old)
		}
	}
}

func TestGenresHaveAKind(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	addTagged(r, "one.mp3", "audio", map[string]string{"genre": "Jazz"})
	addTagged(r, "IMG_0001.mp4", "video", map[string]string{"genre": "Holiday"})
	addTagged(r, "Heat (1995).mp4", "video", map[string]string{"genre": "Crime"})
	for kind, want := range map[string]string{"": "Crime Holiday Jazz", "audio": "Jazz", "video": "Crime Holiday", "film": "Crime"} {
		var got []string
		for _, g := range apitest.Read[api.GenreList](r.Get("/genres?kind=" + kind).Want(200)).Genres {
			got = append(got, g.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("genres of %q: got %q, want %s", kind, got, want)
		}
	}
	r.Get("/genres?kind=song").Refused(400, "kind")
}

func TestArtistIDLeadsToTheSong(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	addTagged(r, "album.mp3", "audio", map[string]string{"artist": "Tide", "album": "Blue Hour"})
	addTagged(r, "single.mp3", "audio", map[string]string{"artist": "Solo"})
	addTagged(r, "guest.mp3", "audio", map[string]string{"artist": "Guest", "album_artist": "Host", "album": "Duets"})
	for _, name := range []string{"album.mp3", "single.mp3"} {
		wantNames(r, "/media?artist="+apitest.Read[api.Media](r.Get("/media/"+name+"/info")).ArtistID, name)
	}
	if id := apitest.Read[api.Media](r.Get("/media/guest.mp3/info")).ArtistID; id != "" {
		t.Errorf("got the artist %q for a guest, want none", id)
	}
}

func TestPlaylistHasThePostersOfFourAlbums(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	var ids []string
	for n := range 10 {
		album := fmt.Sprint("Album ", n/2)
		content := r.Disk.Content(t, fmt.Sprint("sound ", n))
		content.Tags = state.TagsOf(map[string]string{"artist": "Tide", "album": album})
		ids = append(ids, fmt.Sprint("m", n))
		r.Log.Must(t, state.AddMedia{
			ID: state.MediaID(ids[n]), Owner: r.User("ana").ID, Name: ids[n] + ".mp3", Path: album + "/" + ids[n] + ".mp3",
			Content: content, At: r.Clock.Now(),
		})
		r.SetPreviews(ids[n], map[string]string{state.Poster: album})
	}
	apitest.Step("POST", "/playlists", "ana", api.NewPlaylist{Name: "Mix", Media: ids})(r)
	got := apitest.Read[api.PlaylistList](r.Get("/playlists").Want(200)).Playlists[0].Posters
	if len(slices.Compact(slices.Clone(got))) != 4 {
		t.Errorf("got the posters %q, want four different ones", got)
	}
}
