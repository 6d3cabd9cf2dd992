package state

import "malla/blobs"

// IntroLevel is the first format level that records the intros of episodes.
const IntroLevel = 8

// An Intro is the result of searching an episode for its intro.
type Intro struct {
	Fingerprint blobs.Blob `json:"fingerprint,omitzero"` // of the first minutes of audio; zero if they cannot be decoded
	Compared    string     `json:"compared,omitempty"`   // identifies the fingerprints that it was last compared with
	Start       float64    `json:"start,omitempty"`      // seconds
	End         float64    `json:"end,omitempty"`        // seconds; 0 if no intro was found
}

// Fingerprint returns the item's audio fingerprint, or the zero Blob if it has none.
func (d *Derived) Fingerprint() blobs.Blob {
	if d.Intro == nil {
		return blobs.Blob{}
	}
	return d.Intro.Fingerprint
}

// DetectsIntros reports whether nodes should search episodes for intros.
func (v *View) DetectsIntros() bool {
	s, _ := v.Settings()
	return v.Level() >= IntroLevel && !s.NoIntros
}

// SetFingerprint sets the audio fingerprint of all items with the given content that have none. A
// zero Fingerprint records that the audio cannot be decoded. It fails with Stale if no item has
// that content.
type SetFingerprint struct {
	Blob        blobs.Ref  `json:"blob"`
	Fingerprint blobs.Blob `json:"fingerprint,omitzero"`
}

func (SetFingerprint) level() int { return IntroLevel }

func (c SetFingerprint) apply(t *tx) (string, error) {
	all := collect(media.Each(t.records, "blob", key(c.Blob)))
	if len(all) == 0 {
		return "", Errorf(Stale, "the file was removed or replaced")
	}
	for _, old := range all {
		if old.Fingerprint().Ref.IsZero() {
			m := *old
			m.Intro, m.Modified = &Intro{Fingerprint: c.Fingerprint}, t.index
			media.put(t, &m)
		}
	}
	return "", nil
}

// SetIntro records the result of comparing an episode with others. It fails with Stale if the item
// does not have the fingerprint that was compared.
type SetIntro struct {
	ID    MediaID `json:"id"`
	Intro Intro   `json:"intro"`
}

func (SetIntro) level() int { return IntroLevel }

func (c SetIntro) apply(t *tx) (string, error) {
	old := media.Get(t.records, "id", key(string(c.ID)))
	if old == nil || old.Intro == nil || old.Intro.Fingerprint != c.Intro.Fingerprint {
		return "", Errorf(Stale, "the file was removed or replaced")
	}
	if c.Intro.Start < 0 || c.Intro.End < c.Intro.Start {
		return "", InvalidField("intro", "must start at 0 or later, and end after its start")
	}
	m := *old
	m.Intro = &c.Intro
	media.put(t, &m)
	return string(m.ID), nil
}
