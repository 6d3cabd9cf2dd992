package state

import (
	"path"
	"strings"
)

// A FormerPlace is where the deleted original of a converted video was, and so where its .nfo file, images and subtitles are.
type FormerPlace struct {
	Folder  FolderID `json:"folder"`
	Guessed Tags     `json:"guessed,omitempty"` // what that folder said about the original
	Since   uint64   `json:"since"`             // log index of its arrival
	Until   uint64   `json:"until"`             // log index of the deletion; later files may be about another video
}

// formerPlaceOf returns [Derived.Former] for the conversions of an item that is being removed.
func (t *tx) formerPlaceOf(gone *Media) *FormerPlace {
	switch {
	case gone.HasOriginalPath():
		return gone.Former
	case gone.Content.Kind != "video" || gone.Folder == "":
		return nil
	}
	place := &FormerPlace{Folder: gone.Folder, Guessed: gone.Guessed, Since: gone.Created, Until: t.index}
	if gone.Rated != nil && gone.Rated.Private != 0 && gone.Guessed.Get("video_kind") == "" {
		place.Folder = "" // the files there were not about it
	}
	return place
}

func (m *Media) formerKey() string {
	if m.Former == nil || !m.HasOriginalPath() {
		return ""
	}
	return key(string(m.Owner), string(m.Former.Folder), Caseless(path.Base(*m.OriginalPath)))
}

// VideosFormerlyLike is like [View.VideosLike], but yields the conversions that have replaced such videos.
func (v *View) VideosFormerlyLike(owner UserID, id FolderID, begin string) func(yield func(*Media) bool) {
	return media.each(v.records, "former", key(string(owner), string(id))+begin)
}

// InFormerPlace returns a copy of a conversion that has the folder, file name and derived tags of the original that it
// has replaced. The copy is in no folder if that is gone, or if another video has taken the name. For any other item it returns m.
func (v *View) InFormerPlace(m *Media) *Media {
	if m.Former == nil || !m.HasOriginalPath() {
		return m
	}
	there := *m
	there.Folder, there.File, there.Guessed = m.Former.Folder, path.Base(*m.OriginalPath), m.Former.Guessed
	there.Created, there.Shelved = m.Former.Since, true
	if f, ok := v.Folder(there.Folder); there.Folder != Root && (!ok || f.Owner != m.Owner) {
		there.Folder = ""
	}
	stemOf := func(name string) string { return Caseless(strings.TrimSuffix(name, path.Ext(name))) }
	for other := range v.VideosLike(m.Owner, m.Former.Folder, stemOf(there.File)+".") {
		if other.Original != m.Original && stemOf(other.FileName()) == stemOf(there.File) {
			there.Folder = ""
		}
	}
	return &there
}

// Predates reports whether m has replaced an original that was deleted before a sidecar file arrived.
func (m *Media) Predates(sidecar *Media) bool {
	return m.Former != nil && m.HasOriginalPath() && sidecar.Created > m.Former.Until
}
