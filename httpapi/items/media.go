package items

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// Media converts an item to its API type.
func (p *Presenter) Media(m *state.Media) api.Media {
	view := p.View()
	return p.MediaWith(view, m, library.ImagesOf(view, m))
}

// MediaWith is like Media for a caller that needs the item's images too.
func (p *Presenter) MediaWith(view *state.View, m *state.Media, images library.Images) api.Media {
	pictured := images.Poster()
	item := api.Media{
		ID:        string(m.ID),
		Name:      m.Name,
		Kind:      m.Content.Kind,
		Type:      m.Content.Type,
		Codecs:    p.Codecs(m.Content),
		UseHLS:    library.NeedsStream(m),
		Size:      m.Size(),
		SHA256:    m.Content.Blob.Checksum(),
		Duration:  m.Content.Duration,
		Streams:   []api.Stream{},
		Tags:      m.Tags(),
		Edited:    m.Edited.Map(),
		CreatedAt: api.WireTime(m.CreatedAt),
		JobID:     string(m.From),
		Guest:     m.Guest,
		Poster:    endpoint.PosterPath(m, pictured),
		Thumbs:    endpoint.PreviewPath(m, ThumbsPart),
		Waveform:  endpoint.PreviewPath(m, WaveformPart),
	}
	if m.HasCueTracks() {
		item.Songs = m.Cut.Songs
	}
	if item.Problem = library.ProblemOf(view, m); m.Within != nil {
		from, to := m.Within.Seconds()
		item.SHA256, item.Within = "", &api.Within{ID: string(m.Within.Media), Number: m.Within.Number, From: from, To: to}
	}
	song := m.Song()
	item.Title, item.Artist, item.AlbumArtist, item.Album, item.Genre = song.Title, song.Artist, song.AlbumArtist, song.Album, song.Genre
	item.Track, item.Disc, item.Year = song.Track, song.Disc, song.Year
	if m.Content.Kind == "video" {
		setVideoFields(view, &item, m, images)
		item.Portrait = item.Shelf == naming.Film && library.IsPortrait(pictured)
	}
	item.Audiobook = catalog.IsBook(view, m)
	if song.Album != "" && m.Content.Kind == "audio" {
		item.AlbumID = view.AlbumIDOf(m)
	}
	if m.Content.Kind == "audio" && song.Artist != "" && song.By() == song.Artist {
		item.ArtistID = m.StoredAlbumKey().ArtistKey().String()
	}
	for s := range library.Tracks(m) {
		traits := library.TraitsOf(s)
		item.Streams = append(item.Streams, api.Stream{
			Type: s.Type, Codec: s.Codec, Width: s.Width, Height: s.Height, FPS: s.FPS,
			Channels: s.Channels, SampleRate: s.SampleRate, BitRate: s.BitRate, Language: s.Language, Title: s.Title,
			Forced: traits.Forced, HearingImpaired: traits.HearingImpaired, Projection: traits.Projection, Stereo3D: traits.Stereo,
		})
	}
	if since := view.LostSince(m); !since.IsZero() {
		item.LostAt = api.WireTime(since)
	}
	if _, ok := library.LyricsOf(view, m); ok || m.Within == nil && m.Looks.Has(library.LyricsPart) {
		item.Words = "/media/" + item.ID + "/words"
	}
	if m.MissingAt != 0 {
		item.MissingAt = api.WireTime(time.UnixMilli(m.MissingAt))
	}
	if m.Written != 0 {
		item.WrittenAt = api.WireTime(time.UnixMilli(m.Written))
	}
	if item.Tags == nil {
		item.Tags = map[string]string{}
	}
	delete(item.Tags, state.EditionTag)
	delete(item.Tags, state.CreatedTag)
	return item
}

// setVideoFields sets the fields specific to videos: category, title, artwork, parts and episode.
func setVideoFields(v *state.View, item *api.Media, m *state.Media, images library.Images) {
	t, all := catalog.TitleOf(v, m), catalog.Of(v)
	versions := t.Versions
	if t.Part > 0 {
		versions = slices.Concat([]string{fmt.Sprint("part ", t.Part)}, versions)
	}
	item.MinAge = m.MinAge
	item.Shelf, item.Title, item.Version = t.Kind, t.Title, strings.Join(versions, ", ")
	item.Backdrop, item.Landscape = Artwork(images, m, catalog.Backdrop), Artwork(images, m, catalog.Landscape)
	item.Year = cmp.Or(t.Year, item.Year)
	if video := all.Video(m.ID); video != nil && t.Kind == naming.HomeVideo {
		item.Recorded = video.Recorded().Format("2006-01-02T15:04:05")
	}
	id := ""
	if e := all.EntryOf(m.ID); e != nil {
		id = all.IDWith(v, e, m)
		for _, part := range e.PartsAfter(all.Video(m.ID)) {
			item.Parts = append(item.Parts, string(part.ID))
		}
	}
	if t.Kind != naming.Episode {
		item.FilmID = id
		return
	}
	item.Title, item.Series, item.SeriesID = t.Name, t.Title, id
	if t.Season != naming.None {
		item.Season = &t.Season
	}
	if t.Season != naming.None && id != "" {
		item.SeasonID = catalog.SeasonID(id, t.Season)
	}
	item.Episode = max(t.Episode, 0)
}
