package state

import "malla/blobs"

// SidecarTags holds the tags that were parsed from the content of a sidecar file.
type SidecarTags struct {
	ID   MediaID   `json:"id"`
	Blob blobs.Ref `json:"blob"`
	Tags Tags      `json:"tags,omitempty"`
}

// SetSidecarTags replaces the tags of sidecar files, and marks them as [Media.Parsed]. It skips files
// that were removed or replaced meanwhile.
type SetSidecarTags struct {
	Files []SidecarTags `json:"files"`
}

func (SetSidecarTags) level() int { return AgeLevel }

func (c SetSidecarTags) apply(t *tx) (string, error) {
	for _, f := range c.Files {
		old := sidecars.Get(t.records, "id", key(string(f.ID)))
		if old == nil || old.Content.Blob.Ref != f.Blob {
			continue
		}
		m := *old
		if m.Parsed = true; m.Content.Tags != f.Tags {
			m.Content.Tags, m.Modified = f.Tags, t.index
		}
		sidecars.put(t, &m)
	}
	return "", nil
}
