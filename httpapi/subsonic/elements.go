package subsonic

import (
	"cmp"
	"math"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

const pointsPerStar = 20 // points per Subsonic star, on the rating scale from 1 to 100

func starsOf(x state.Rating) int { return (x.Rating + pointsPerStar - 1) / pointsPerStar }

// song returns a song or film as an element with the given name.
func (c *Call) song(name string, m *state.Media) *Element {
	s, k, taste := m.Song(), m.AlbumKey(), c.User.RatingOf(m)
	ending := path.Ext(m.FileName())
	title := cmp.Or(s.Title, strings.TrimSuffix(m.Name, ending))
	artist := cmp.Or(s.Artist, s.AlbumArtist, "?")
	where := c.User.View().PathOf(m)
	if m.Owner != c.User.ID || where == "" || m.Within != nil {
		where = path.Join(strings.ReplaceAll(artist, "/", "_"), strings.ReplaceAll(cmp.Or(s.Album, "?"), "/", "_"), m.Name)
	}
	artists, albumArtists := artistsOf(k, cmp.Or(s.Artist, s.AlbumArtist), artist), artistsOf(k, s.By(), artist)
	kind, album, parent, of := "music", cmp.Or(s.Album, "?"), c.User.View().AlbumIDOf(m), artists[0].fields[0].value
	if m.Content.Kind == "video" {
		kind, album, artist, parent, of, title = "video", "", s.Artist, "", nil, c.User.Title(m)
	}
	var sound state.Stream
	for one := range library.Tracks(m) {
		if one.Type == "audio" {
			sound = one
			break
		}
	}
	return el(name, "id", string(m.ID), "parent", omitZero(parent), "isDir", false, "title", title, "album", omitZero(album), "artist", omitZero(artist),
		"track", omitZero(s.Track), "discNumber", omitZero(s.Disc), "year", omitZero(s.Year),
		"genre", omitZero(firstOf(s.Genre)), "coverArt", c.cover(m), "size", m.Size(),
		"contentType", m.Content.Type, "suffix", strings.TrimPrefix(ending, "."), "duration",
		int(math.Round(m.Content.Duration)), "bitRate", omitZero(kilobits(m)), "path", where,
		"albumId", omitZero(parent), "artistId", of, "type", kind, "isVideo", m.Content.Kind == "video", "created", m.CreatedAt,
		"samplingRate", omitZero(sound.SampleRate), "channelCount", omitZero(sound.Channels), "genres", jsonOnly{genres(s.Genre)}, "artists", jsonOnly{artists},
		"displayArtist", jsonOnly{artist}, "albumArtists", jsonOnly{albumArtists}, "displayAlbumArtist",
		jsonOnly{cmp.Or(s.By(), artist)}, "replayGain", c.replayGain(m),
		"starred", omitZeroTime(taste.FavouriteAt), "userRating", omitZero(starsOf(taste)),
		"playCount", omitZero(taste.Plays), "played", omitZeroTime(taste.PlayedAt()))
}

// genres returns all genres of a song. Old apps read only one.
func genres(several string) list {
	all := list{}
	for _, name := range state.SplitNames(several) {
		all = append(all, el("genres", "name", name))
	}
	return all
}

// artistsOf returns the artists named in a song's or album's tags, each with their own ID. If the
// tags name none, it returns the artist that the album is listed under.
func artistsOf(k state.AlbumKey, named, shown string) list {
	all := list{}
	for _, name := range state.SplitNames(named) {
		all = append(all, el("artists", "id", state.AlbumKey{Owner: k.Owner, Artist: state.Folded(name)}.String(), "name", name))
	}
	if len(all) == 0 {
		return list{el("artists", "id", k.ArtistKey().String(), "name", shown)}
	}
	return all
}

func firstOf(several string) string {
	if all := state.SplitNames(several); len(all) > 0 {
		return all[0]
	}
	return ""
}

// album returns an album as an element with the given name. It also serves as a directory entry.
func (c *Call) album(name string, a *state.Album) *Element {
	taste := c.User.RatingOfSummary(a)
	artist := cmp.Or(a.Artist, state.VariousArtists)
	return el(name, "id", a.ID, "parent", a.Key.ArtistKey().String(), "isDir", true, "name", a.Title, "title",
		a.Title, "album", a.Title, "artist", artist, "artistId", a.Key.ArtistKey().String(),
		"coverArt", c.albumCover(a), "songCount", a.Count, "duration", int(math.Round(a.Duration)), "created", a.Added, "year", omitZero(a.Year),
		"artists", jsonOnly{artistsOf(a.Key, a.Artist, artist)}, "displayArtist", jsonOnly{artist},
		"starred", omitZeroTime(taste.FavouriteAt), "userRating", omitZero(starsOf(taste)),
		"playCount", omitZero(taste.Plays), "played", omitZeroTime(taste.PlayedAt()))
}

func (c *Call) artist(a *state.Album) *Element {
	cover := c.coverID(string(a.Cover.ID), a.Cover)
	if k := a.Cover.StoredAlbumKey(); k.Album != "" && c.User.View().MayReadAlbum(c.User.ID, k) {
		cover = c.coverID(c.User.View().AlbumIDOf(a.Cover), a.Cover) // the artist's first song with a cover is also the first on its album
	}
	taste := c.User.View().Rating(c.User.ID, a.Key.String()) // without play counts, which would require visiting every song
	return el("artist", "id", a.Key.String(), "name", a.Artist, "coverArt", cover, "albumCount", a.Albums,
		"starred", omitZeroTime(taste.FavouriteAt), "userRating", omitZero(starsOf(taste)))
}

func (c *Call) songs(name string, items []*state.Media) list {
	all := list{}
	for _, m := range items {
		if m.Content.Kind == "audio" {
			all = append(all, c.song(name, m))
		}
	}
	return all
}
