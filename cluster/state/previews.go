package state

import (
	"cmp"
	"slices"
	"time"

	"malla/blobs"
)

// Previews are the previews of an item (poster, thumbnails, waveform), stored as one zip file, the
// preview pack. The zero value means that they have not been generated. Commands and snapshots call
// them "looks".
type Previews struct {
	Pack   blobs.Blob `json:"pack,omitzero"`
	Parts  []string   `json:"parts,omitempty"`  // names of the files in the pack
	Failed int        `json:"failed,omitempty"` // number of failed attempts
}

// previewsLevel is the first format level with previews.
const previewsLevel = 4

// Poster is the file in a preview pack that shows that the item has a poster.
const Poster = "poster-320.jpg"

// WaveformLater is the file in a preview pack that says that the waveform is made when somebody asks for it.
const WaveformLater = "waveform.later"

// Has reports whether the pack contains the named file.
func (l Previews) Has(part string) bool { return slices.Contains(l.Parts, part) }

// MaxPreviewAttempts is the maximum number of attempts to generate previews.
const MaxPreviewAttempts = 2

// Wanted reports whether the previews still need to be generated.
func (l Previews) Wanted() bool { return l.Pack.Ref.IsZero() && l.Failed < MaxPreviewAttempts }

// hasPreviews is always true for a ladder, which has them among its own files.
func (m *Media) hasPreviews() bool { return m.IsLadder() || !m.Looks.Pack.Ref.IsZero() }

// SupportsPreviews reports whether the mesh's format level supports previews.
func (v *View) SupportsPreviews() bool { return v.Level() >= previewsLevel }

// SetLooks sets the previews, or records a failed attempt, for an item and all items with the same
// content. It fails with Stale if the item's content has changed.
type SetLooks struct {
	ID    MediaID   `json:"id"`
	Blob  blobs.Ref `json:"blob"`
	Looks Previews  `json:"looks"`

	// Stands lists the items that use this sidecar image as their cover. They are marked as
	// modified. Since PlaceLevel.
	Stands []MediaID `json:"stands,omitempty"`

	At time.Time `json:"at,omitzero"` // for the [PreviewsReadyEvent]; since PreserveLevel
}

func (c SetLooks) level() int {
	if !c.At.IsZero() {
		return PreserveLevel
	}
	if len(c.Stands) > 0 {
		return PlaceLevel
	}
	return previewsLevel
}

func (c SetLooks) apply(t *tx) (string, error) {
	old := media.Get(t.records, "id", key(string(c.ID)))
	if old == nil {
		old = sidecars.Get(t.records, "id", key(string(c.ID)))
	}
	if old == nil || !old.Had(c.Blob) {
		return "", Errorf(Stale, "the file was removed or replaced")
	}
	c.Blob = old.Content.Blob.Ref
	for _, same := range collect(sidecars.Each(t.records, "blob", key(c.Blob))) {
		m := *same
		m.Looks, m.Modified = c.Looks, t.index
		sidecars.put(t, &m)
	}
	for _, id := range c.Stands {
		if old := media.Get(t.records, "id", key(string(id))); old != nil {
			m := *old
			m.Modified = t.index
			media.put(t, &m)
		}
	}
	for _, same := range collect(media.Each(t.records, "blob", key(c.Blob))) {
		if !same.Looks.Pack.Ref.IsZero() && c.Looks.Pack.Ref.IsZero() {
			continue // another node generated them
		}
		m := *same
		m.Looks, m.Modified = c.Looks, t.index
		media.put(t, &m)
		if m.hasPreviews() && !same.hasPreviews() {
			t.emit(m.Owner, Event{Type: PreviewsReadyEvent, At: cmp.Or(c.At, m.CreatedAt), Media: m.ID})
		}
	}
	return string(c.ID), nil
}
