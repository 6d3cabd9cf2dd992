package catalog

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/node/library/sidecar"
)

// A collection is the library of the user u1.
type collection struct {
	statetest.Log
	t     testing.TB
	files int
}

// collect returns a library with the given files; see add.
func collect(t testing.TB, files ...string) *collection {
	c := &collection{Log: statetest.New(t), t: t}
	for _, file := range files {
		c.add(file)
	}
	return c
}

// add adds a file, given its path. That of an .nfo file may be followed by = and its text.
func (c *collection) add(file string) *state.Media {
	c.t.Helper()
	c.files++
	where, text, hasText := strings.Cut(file, "=")
	id := fmt.Sprintf("%026d", c.files*1e12)
	sum := blobs.RefOf([]byte(id))
	content := state.Content{Blob: blobs.Blob{Ref: sum, SHA256: sum, Size: 1}, Kind: "video", Duration: 3000}
	switch strings.ToLower(path.Ext(where)) {
	case ".nfo":
		if !hasText {
			text = "<movie><plot>Plot.</plot></movie>"
		}
		content.Kind, content.Tags = state.Sidecar, state.TagsOf(sidecar.NFO([]byte(text)))
	case ".jpg", ".jpeg", ".tbn", ".webp":
		content.Kind, content.Type = state.Sidecar, "image/jpeg"
	case ".mp3":
		content.Kind, content.Tags = "audio", state.TagsOf(map[string]string{"artist": "Ana", "album": "Soup"})
	case ".wav":
		content.Kind = "audio"
	}
	c.Must(c.t, state.AddMedia{ID: state.MediaID(id), Owner: "u1", Name: path.Base(where), Place: where, Content: content, At: time.Unix(int64(c.files), 0)})
	return c.file(where)
}

func (c *collection) file(where string) *state.Media {
	c.t.Helper()
	m, ok := c.View().FileAt("u1", where)
	if !ok {
		c.t.Fatalf("got no file at %s, want one", where)
	}
	return &m
}

func TestSidecarsAreAssigned(t *testing.T) {
	const (
		film    = "Films/Up (2001)/Up (2001).mkv"
		in      = "Films/Up (2001)/"
		episode = "TV/Sea/Season 01/Sea S01E01.mkv"
	)
	for _, c := range []struct {
		item, of, role, file string
		others               []string
		want                 bool
	}{
		{film, "", NFO, in + "Up (2001).NFO", nil, true},
		{film, "", NFO, in + "Movie.nfo", nil, true},
		{film, "", NFO, in + "movie.nfo", []string{in + "Making of-featurette.mkv"}, true},
		{film, "", NFO, in + "movie.nfo", []string{in + "Heat (1995).mkv"}, false},
		{in + "Making of-featurette.mkv", "", NFO, in + "movie.nfo", []string{film}, false},
		{"Films/Up (2001).mkv", "", NFO, "Films/movie.nfo=<movie><title>Red Door</title><year>2012</year></movie>", nil, false},
		{in + "Up (2001)-cd2.mkv", "", NFO, in + "Up (2001).nfo", []string{in + "Up (2001)-cd1.mkv"}, true},
		{in + "Up (2001)-cd2.mkv", "", NFO, in + "Up (2001)-cd1.nfo", []string{in + "Up (2001)-cd1.mkv"}, true},
		{in + "Up (2001)-cd2.mkv", "", Poster, in + "poster.jpg", []string{in + "Up (2001)-cd1.mkv"}, true},
		{in + "Up (2001) - 2160p.mkv", "", Poster, in + "Up (2001)-poster.jpg", []string{in + "Up (2001) - 1080p.mkv"}, true},
		{in + "CD2/Up (2001).mkv", "", NFO, in + "movie.nfo", []string{in + "CD1/Up (2001).mkv"}, true},
		{in + "VIDEO_TS/VTS_01_1.VOB", "", NFO, in + "VIDEO_TS/VIDEO_TS.nfo", nil, true},
		{in + "VIDEO_TS/VTS_01_1.VOB", "", Poster, in + "poster.jpg", nil, true},
		{in + "BDMV/STREAM/00001.m2ts", "", NFO, in + "BDMV/index.nfo", nil, true},
		{in + "BDMV/STREAM/00001.m2ts", "", NFO, in + "movie.nfo", nil, true},
		{film, "", Poster, in + "Up (2001).tbn", nil, true},
		{film, "", Poster, in + "Up (2001).webp", nil, true},
		{film, "", Poster, in + "Up (2001)-cover.jpg", nil, true},
		{film, "", Poster, in + "movie.tbn", nil, true},
		{film, "", Poster, in + "default.jpg", nil, true},
		{film, "", Poster, in + "POSTER.JPG", nil, true},
		{film, "", Poster, in + "poster.jpeg", nil, true},
		{film, "", Poster, in + "holiday.jpg", nil, false},
		{film, "", Backdrop, in + "fanart.jpg", nil, true},
		{episode, OfSeason, Poster, "TV/Sea/season01-poster.jpg", nil, true},
		{episode, OfSeason, Poster, "TV/Sea/season01.tbn", nil, true},
		{episode, OfSeason, Poster, "TV/Sea/Season 01/Season01.jpg", nil, true},
		{episode, OfSeason, Poster, "TV/Sea/Season 01/folder.jpg", nil, true},
		{episode, OfSeason, Poster, "TV/Sea/season02-poster.jpg", nil, false},
		{episode, OfSeason, NFO, "TV/Sea/Season 01/season.nfo", nil, true},
		{episode, OfSeries, NFO, "TV/Sea/tvshow.nfo", nil, true},
		{episode, OfSeries, NFO, "TV/tvshow.nfo", nil, false},
		{"TV/Sea/Sea.S01.1080p.WEB-ABC/Sea.S01E01.mkv", OfSeries, NFO, "TV/Sea/tvshow.nfo", nil, true},
		{"Soup/CD1/1.mp3", OfAlbum, Poster, "Soup/folder.jpg", nil, true},
		{"Soup/1.mp3", "", Poster, "Soup/Scans/front.jpg", nil, true},
		{"Soup/1.mp3", "", Poster, "Soup/Scans/passport.jpg", nil, false},
		{"Documents/memo.wav", "", Poster, "Documents/Scans/passport.jpg", nil, false},
		{"Documents/memo.wav", "", Poster, "Documents/Scans/front.jpg", nil, false},
		{"Documents/memo.wav", "", Poster, "Documents/passport.jpg", nil, false},
	} {
		files := collect(t, append(c.others, c.item)...)
		file := files.add(c.file)
		assigned := slices.Collect(SidecarsOf(files.View(), files.file(c.item)).Assign(c.of, c.role))
		if got := len(assigned) == 1 && assigned[0].ID == file.ID; got != c.want {
			t.Errorf("%s is the %s %s of %s, beside %q: got %t, want %t", c.file, c.of, c.role, c.item, c.others, got, c.want)
		}
	}
}

func TestSidecarsSkipReleaseNotesExceptForTheirIDs(t *testing.T) {
	const in = "Blue.Lamp.2012.1080p-ABC/"
	c := collect(t, in+"Blue.Lamp.2012.1080p-ABC.nfo=ABC presents https://www.imdb.com/title/tt0113277/", in+"movie.nfo=<movie><title>Read</title></movie>")
	m := c.add(in + "Blue.Lamp.2012.1080p-ABC.mkv")
	if s := SidecarsOf(c.View(), m); s.Title().Title != "Read" || s.LocalFacts("").IDs["imdb"] != "tt0113277" {
		t.Errorf("got %q with the IDs %v, want Read with tt0113277", s.Title().Title, s.LocalFacts("").IDs)
	}
}

func TestSidecarsAreFoundInALargeFolder(t *testing.T) {
	c := collect(t)
	for n := range 2 * maxListed {
		c.add(fmt.Sprintf("Films/Film %d (2001).nfo=<movie><title>Read %[1]d</title></movie>", n))
	}
	m := c.add("Films/film 99 (2001).mkv")
	if got := TitleOf(c.View(), m).Title; got != "Read 99" {
		t.Errorf("got the title %q, want Read 99", got)
	}
}
