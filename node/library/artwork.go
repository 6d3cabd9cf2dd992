package library

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/classify"
	"malla/node/library/naming"
)

// Additional parts in the preview pack of artwork, besides the posters that every image has.
const (
	WidePart = "poster-1280.jpg"
	LogoPart = "logo.png"
)

// IsArtworkType reports whether word is a type of artwork that a video has besides its poster.
func IsArtworkType(word string) bool {
	return word == catalog.Backdrop || word == catalog.Landscape || word == catalog.Logo
}

// LargePart returns the additional preview part that an image with this name needs, or "".
func LargePart(name string) string {
	stem := strings.ToLower(stemOf(name))
	switch last := stem[strings.LastIndexByte(stem, '-')+1:]; {
	case slices.Contains(catalog.ImageNames(catalog.Backdrop), last):
		return WidePart
	case slices.Contains(catalog.ImageNames(catalog.Logo), last):
		return LogoPart
	}
	return ""
}

// IsArtwork reports whether a file name is that of artwork for an album, a film or a series.
func IsArtwork(name string) bool {
	stem := strings.ToLower(stemOf(name))
	last := stem[strings.LastIndexByte(stem, '-')+1:]
	return catalog.IsSharedImage(stem) || LargePart(name) != "" || last == "poster" || last == "banner"
}

// Images finds the images of one item: those beside it, those from online services, and its own. Each is
// returned as the file whose previews hold it. It is not safe for concurrent use.
type Images struct {
	view     *state.View
	item     *state.Media
	sidecars *catalog.Sidecars
}

// ImagesOf returns the images of an item.
func ImagesOf(v *state.View, m *state.Media) Images { return Images{v, m, catalog.SidecarsOf(v, m)} }

// Sidecars returns the sidecar files among which the images are found.
func (im Images) Sidecars() *catalog.Sidecars { return im.sidecars }

// ArtworkOf is short for [Images.Poster].
func ArtworkOf(v *state.View, m *state.Media) *state.Media { return ImagesOf(v, m).Poster() }

// Poster returns the cover of a song or the poster of a video. An image from an online service has priority only
// over a scene.
func (im Images) Poster() *state.Media {
	local := im.localPoster()
	link := im.view.LookupLinkOf(im.view.MainVersion(im.item).ID)
	if link.Key == "" || link.Part != "" || IsPortrait(local) || local.Content.Kind == state.Sidecar {
		return local
	}
	return imageOr("poster.jpg", lookupOf(im.view, im.item).Poster, local)
}

// localPoster is like Poster without online services. The cover in a song has priority over those beside it.
func (im Images) localPoster() *state.Media {
	m := im.view.ParentOf(im.item)
	if m.Content.Kind == "audio" && m.Looks.Has(state.Poster) {
		return m
	}
	return cmp.Or(im.sidecars.Image("", catalog.Poster), m)
}

// Artwork returns a video's artwork of the given type. If there is none, it returns a backdrop from TMDB, the video
// itself, whose poster is a scene, or nil for a logo.
func (im Images) Artwork(kind string) *state.Media {
	isEpisode := im.sidecars.Title().Kind == naming.Episode
	if isEpisode && kind == catalog.Landscape { // in lists, episodes are told apart by their scenes
		return cmp.Or(im.sidecars.Image("", kind), im.item)
	}
	var found *state.Media
	if isEpisode {
		found = im.sidecars.Image(catalog.OfSeries, kind)
	}
	if found == nil {
		found = im.sidecars.Image("", kind)
	}
	if found != nil || kind == catalog.Logo {
		return found
	}
	return imageOr("fanart.jpg", lookupOf(im.view, im.item).Backdrop, im.item)
}

// Season returns the image of an episode's season, or nil if the season has none of its own. kind is a type of
// artwork, or "" for the poster.
func (im Images) Season(kind string) *state.Media {
	if t := im.sidecars.Title(); t.Kind != naming.Episode || t.Season == naming.None {
		return nil
	}
	return im.sidecars.Image(catalog.OfSeason, cmp.Or(kind, catalog.Poster))
}

// Series returns the poster of an episode's series: an image in its folder or in that of the episode's season, or
// else one from TMDB, or else the episode.
func (im Images) Series() *state.Media {
	return orOnlinePoster(im.view, im.item, cmp.Or(im.sidecars.Image(catalog.OfSeries, catalog.Poster), im.item))
}

// Of returns the image in the folder of a song's album or artist, or else the song.
func (im Images) Of(group string) *state.Media {
	return cmp.Or(im.sidecars.Image(group, catalog.Poster), im.item)
}

// IsPortrait reports whether the image that represents a video is an upright poster and not a
// scene.
func IsPortrait(picture *state.Media) bool {
	if picture.Content.Kind == state.Sidecar {
		return LargePart(picture.FileName()) == ""
	}
	for s := range picture.Content.Streams.All() {
		if s.Type == "cover" {
			return true
		}
	}
	return false
}

// PictureVersion returns a string that changes whenever the image of an item does, or "" if it has
// none.
func PictureVersion(v *state.View, m *state.Media) string {
	with := ArtworkOf(v, m)
	if !with.Looks.Has(state.Poster) {
		return ""
	}
	return with.Looks.Pack.Ref.Short()
}

// maxRefreshed limits the number of items that are refreshed in open lists for one image.
const maxRefreshed = 1000

// ItemsUsingImage lists the items that may show an image once its previews exist.
func ItemsUsingImage(v *state.View, picture *state.Media) (all []state.MediaID) {
	if picture.Folder == "" {
		return nil
	}
	stem := strings.ToLower(stemOf(picture.FileName()))
	uses := func(m *state.Media) bool {
		if m.Content.Kind == "audio" {
			return slices.ContainsFunc(slices.Collect(catalog.SidecarsOf(v, m).Assign("", catalog.Poster)), func(f *state.Media) bool {
				return f.ID == picture.ID
			})
		}
		own := strings.ToLower(stemOf(m.FileName()))
		return catalog.IsSharedImage(stem) || stem == own || strings.HasPrefix(stem, own+"-")
	}
	looked := 0
	refresh := func(folder state.FolderID) {
		for m := range v.MediaIn(picture.Owner, folder) {
			if looked++; len(all) >= maxRefreshed || looked > maxRefreshed && m.Content.Kind == "audio" || !uses(m) {
				continue
			}
			all = append(all, m.ID)
			for song := range v.CueTracksOf(m) {
				all = append(all, song.ID)
			}
		}
	}
	folder := picture.Folder
	if f, ok := v.Folder(folder); ok && catalog.IsArtFolder(f.Name) {
		folder = f.Parent
	}
	refresh(folder)
	for f := range v.FoldersIn(picture.Owner, folder) {
		if classify.IsDisc(f.Name) {
			refresh(f.ID)
		}
	}
	return all
}

func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }
