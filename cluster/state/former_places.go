package state

import "path"

// A FormerPlace is where the deleted original of a converted video was, and so where its .nfo file, images and subtitles are.
type FormerPlace struct {
	Folder  FolderID `json:"folder"`
	Guessed Tags     `json:"guessed,omitempty"` // what that folder said about the original
	Since   uint64   `json:"since"`             // log index of its arrival
	Until   uint64   `json:"until"`             // log index of the deletion; later files may be about another video
	Named   bool     `json:"named,omitempty"`   // its path had a title with a year or an episode number, which no other video takes
}

// formerPlaceOf returns [Derived.Former] for the conversions of an item that is being removed.
func (t *tx) formerPlaceOf(gone *Media) *FormerPlace {
	switch {
	case gone.HasOriginalPath():
		return gone.Former
	case gone.Content.Kind != "video" || gone.Folder == "":
		return nil
	}
	place := &FormerPlace{Folder: gone.Folder, Guessed: gone.Guessed, Since: gone.Created, Until: t.index, Named: gone.Listing.isIdentified()}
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
	return media.Each(v.records, "former", key(string(owner), string(id))+begin)
}

// InFormerPlace returns a copy of a conversion that has the folder, file name and derived tags of the original that it
// has replaced. It gets only the tags if that folder is gone, or if another video has taken the name. For any other item it returns m.
func (v *View) InFormerPlace(m *Media) *Media {
	if m.Former == nil || !m.HasOriginalPath() {
		return m
	}
	there := *m
	there.Guessed, there.Created, there.Shelved = m.Former.Guessed, m.Former.Since, true
	if v.keepsFormerPlace(m) {
		there.Folder, there.File = m.Former.Folder, path.Base(*m.OriginalPath)
	} else {
		there.Former = nil
	}
	return &there
}

func (v *View) keepsFormerPlace(m *Media) bool {
	in, stem := m.Former.Folder, fileStem(path.Base(*m.OriginalPath))
	if f, ok := v.Folder(in); in != Root && (!ok || f.Owner != m.Owner) {
		return false
	}
	if m.Former.Named {
		return true
	}
	for other := range v.VideosLike(m.Owner, in, stem+".") {
		if other.Original != m.Original && fileStem(other.FileName()) == stem {
			return false
		}
	}
	for other := range v.VideosFormerlyLike(m.Owner, in, stem+".") {
		if other.Former.Until > m.Former.Until && fileStem(path.Base(*other.OriginalPath)) == stem {
			return false
		}
	}
	return true
}

// Neighbours yields the items in a folder, other than m. It includes, as [View.InFormerPlace], the conversions of videos that
// were deleted there after m arrived, because their sidecar files are still there.
func (v *View) Neighbours(m *Media, in FolderID) func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		for other := range v.MediaIn(m.Owner, in) {
			if other.ID != m.ID && !yield(other) {
				return
			}
		}
		for other := range v.VideosFormerlyLike(m.Owner, in, "") {
			if other.ID != m.ID && other.Former.Until > m.Created && v.MainVersion(other) == other && !yield(v.InFormerPlace(other)) {
				return
			}
		}
	}
}

// Predates reports whether m has replaced an original that was deleted before a sidecar file arrived.
func (m *Media) Predates(sidecar *Media) bool {
	return m.Former != nil && m.HasOriginalPath() && sidecar.Created > m.Former.Until
}
