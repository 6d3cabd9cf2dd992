package state

import "math"

// InheritedBasis is the [Listing.Basis] of a song that has come from another user's library. Its new owner has not put it
// anywhere, so it joins none of their shared albums.
const InheritedBasis = math.MaxUint32

// inherit adjusts the derived data of m, which is old in the library of an heir.
func (t *tx) inherit(m, old *Media) {
	v := t.view()
	if v.Level() < CatalogLevel {
		return
	}
	if m.Content.Kind == "audio" {
		m.Listing.Basis = InheritedBasis
	}
	for _, track := range t.cueTracksOf(old) {
		if moved := *track; track.Owner == m.Owner { // its folder changes only now
			moved.Listing.Basis, moved.Modified = InheritedBasis, t.index
			media.put(t, &moved)
		}
	}
	if rated, ok := deref(m.Rated); ok && rated.Private == old.PlaceHash() {
		rated.Private = m.PlaceHash()
		m.Rated = &rated
	}
	if rated, ok := deref(m.Rated); ok && rated.Crowded != "" {
		rated.Crowded = t.heirsFolder(m.Owner, rated.Crowded)
		m.Rated = &rated
	}
	if former, ok := deref(m.Former); ok {
		former.Folder = t.heirsFolder(m.Owner, former.Folder)
		m.Former = &former
	}
	for _, ref := range v.mergedWith(m.Listing.Work) {
		w, _ := v.Work(ref)
		if f, ok := v.Folder(w.RatedIn); ok && f.Owner == old.Owner {
			if now, ok := v.FolderAt(m.Owner, v.PathOfFolder(f.ID)); ok {
				w.RatedIn = now.ID
				works.put(t, &w)
			}
		}
	}
}

// heirsFolder returns the heir's folder with the path of another user's folder, and creates it if necessary.
func (t *tx) heirsFolder(heir UserID, id FolderID) FolderID {
	if _, ok := t.view().Folder(id); ok {
		if now, err := t.folder(heir, t.view().PathOfFolder(id)); err == nil {
			return now
		}
	}
	return id
}
