package items

import (
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/library/catalog"
)

// Artwork returns the URL of a video's artwork of the given kind, or "" if it has none.
func Artwork(images library.Images, m *state.Media, kind string) string {
	file := images.Artwork(kind)
	if file == nil || !file.Looks.Has(state.Poster) {
		return ""
	}
	return endpoint.PosterPath(m, file) + "&type=" + kind
}

// SeasonArtwork is like Artwork for the season of an episode. An empty kind means the poster.
func SeasonArtwork(images library.Images, m *state.Media, kind string) string {
	file := images.Season(kind)
	if file == nil {
		return ""
	}
	address := endpoint.PosterPath(m, file) + "&of=" + catalog.OfSeason
	if kind != "" {
		address += "&type=" + kind
	}
	return address
}

// Poster returns the URL of a collection's cover, by way of an item in it. Anyone who sees the
// collection may read that item, but perhaps not the image file in its folder.
func Poster(images library.Images, collection string, m *state.Media) string {
	address := endpoint.PosterPath(m, PosterSource(images, collection))
	if address != "" {
		address += "&of=" + collection
	}
	return address
}

// PosterSource returns the file whose image represents an item, or the collection that it is in.
func PosterSource(images library.Images, collection string) *state.Media {
	var found *state.Media
	switch collection {
	case catalog.OfArtist, catalog.OfAlbum:
		found = images.Of(collection)
	case catalog.OfSeries:
		found = images.Series()
	}
	if found != nil && found.Content.Kind == state.Sidecar {
		return found
	}
	return images.Poster()
}
