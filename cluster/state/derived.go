package state

import "malla/blobs"

// Derived holds what background work has found out about an item. To add a field, add it here, and to
// the functions of this file that it concerns. [Media.MinAge] and [Media.Parsed] belong here too, but
// snapshots fix their position.
type Derived struct {
	// These depend only on the content.
	Looks Previews `json:"looks,omitzero"`
	Intro *Intro   `json:"intro,omitempty"` // nil until the episode is fingerprinted; since IntroLevel

	// These stay with the item when its file is retagged. Since CatalogLevel.
	Listing  Listing `json:"listing,omitzero"`
	Original MediaID `json:"original,omitempty"` // the owner's item that this one was converted from
	Rated    *Rated  `json:"rated,omitempty"`

	OriginalPath *string      `json:"original_path,omitempty"` // of the deleted original that it has replaced: see [View.NamingPath]
	Former       *FormerPlace `json:"former,omitempty"`        // of that original
	Superseded   *MediaID     `json:"superseded,omitempty"`    // the item whose content has replaced what it was converted from; since FilmLevel

	Left *[]FormerVideo `json:"left,omitempty"` // for an .nfo file; since CatalogLevel
}

// ofContent returns the part that applies to every item with the same content.
func (d Derived) ofContent() Derived { return Derived{Looks: d.Looks, Intro: d.Intro} }

// ofCopy returns the part that a copy of the file gets. Some programs rename a file by copying and deleting it.
func (d Derived) ofCopy() Derived {
	return Derived{Looks: d.Looks, Intro: d.Intro, Rated: d.Rated, Left: d.Left}
}

// derivedFrom returns what is already known about some content, from an item that has it.
func (t *tx) derivedFrom(blob blobs.Ref) Derived {
	if same := media.Get(t.records, "blob", key(blob)); same != nil {
		return same.ofContent()
	}
	return Derived{}
}

// keepDerived carries derived data over to the new file m, which takes the ID of old.
func (m *Media) keepDerived(old *Media) {
	if m.Content.Blob.SHA256 == old.Content.Blob.SHA256 {
		m.Derived, m.MinAge, m.Parsed = old.Derived, old.MinAge, old.Parsed
	} else if m.Content.Kind == old.Content.Kind {
		m.Listing, m.Original, m.Rated, m.OriginalPath, m.Former = old.Listing, old.Original, old.Rated, old.OriginalPath, old.Former
		m.Superseded = old.Superseded
		m.keepFormerVideos(old)
	}
}

// blobs returns the blobs that d references. Absent ones are zero.
func (d *Derived) blobs() [2]blobs.Blob { return [2]blobs.Blob{d.Fingerprint(), d.Looks.Pack} }

// forget removes the data that needs a lost blob, so that it is derived again.
func (d *Derived) forget(lost blobs.Ref) {
	if lost == d.Looks.Pack.Ref {
		d.Looks = Previews{}
	}
	if lost == d.Fingerprint().Ref {
		d.Intro = nil
	}
}

func (d *Derived) intern() {
	for i := range d.Looks.Parts {
		intern(&d.Looks.Parts[i])
	}
}
