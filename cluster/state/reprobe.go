package state

import "malla/blobs"

// NeedsProbe reports whether an item was probed without the traits of its streams, and
// [UpdateContent] can correct that.
func (v *View) NeedsProbe(m *Media) bool { return m.lacksTraits() && v.Level() >= DurableLevel }

// lacksTraits is false for cue tracks and their files, whose times depend on each other.
func (m *Media) lacksTraits() bool {
	return !m.Content.Detailed && m.Content.Kind != Sidecar && m.Within == nil && m.IsListed()
}

// UpdateContent records a new probe of a blob in all its items that need one; see [View.NeedsProbe].
// Tags and the kind stay, because an item's place and who may see it depend on them. If the kind
// differs, nothing is corrected. Jobs keep the content that they were planned with.
type UpdateContent struct {
	Content Content `json:"content"`
	Reset   bool    `json:"reset,omitempty"` // the index and the previews show other tracks or times: remove them
}

func (UpdateContent) level() int { return DurableLevel }

func (c UpdateContent) apply(t *tx) (string, error) {
	for _, old := range collect(media.Each(t.records, "blob", key(c.Content.Blob.Ref))) {
		if !old.lacksTraits() {
			continue
		}
		m := *old
		m.Content.Detailed, m.Modified = true, t.index
		if to, from := &m.Content, c.Content; to.Kind == from.Kind {
			to.Streams, to.Duration, to.Estimated, to.BitRate = from.Streams, from.Duration, from.Estimated, from.BitRate
			if c.Reset {
				to.Index, m.Looks = blobs.Blob{}, Previews{}
			}
		}
		media.put(t, &m)
	}
	return "", nil
}
