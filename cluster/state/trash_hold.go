package state

import "iter"

// HoldTrashed keeps an item in the trash from expiring. It fails with Stale if the item has left the trash since Index.
type HoldTrashed struct {
	ID    MediaID `json:"id"`
	Index uint64  `json:"index"` // from [Trashed]
}

func (HoldTrashed) level() int { return FilmLevel }

func (c HoldTrashed) apply(t *tx) (string, error) {
	x, ok := t.view().Trashed(c.ID)
	if !ok || x.Index != c.Index {
		return "", Errorf(Stale, "the file was restored or deleted")
	}
	x.Held = true
	trash.put(t, &x)
	return string(c.ID), nil
}

// Replacement returns the record of an original in the trash that a rule has replaced.
func (v *View) Replacement(x *Trashed) (RuleFile, bool) {
	f, _ := v.RuleFile(x.Media.ID, finalTarget)
	return f, f.ReplacedBy != ""
}

// ReplacedOriginals yields the originals in any user's trash that rules have replaced.
func (v *View) ReplacedOriginals() iter.Seq[*Trashed] {
	return func(yield func(*Trashed) bool) {
		for f := range v.RuleFilesIn("", Final) {
			if x := trash.Get(v.records, "id", key(string(f.Media))); x != nil && f.ReplacedBy != "" && !yield(x) {
				return
			}
		}
	}
}
