package space

import (
	"time"

	"malla/cluster/state"
	"malla/node/originals"
)

// undoUntil returns how long the original of a replaced item is kept at least, or the zero time if that is over or unknown.
func (s *survey) undoUntil(m *state.Media, final *state.RuleFile) time.Time {
	if m.Source == "" {
		if x := s.trashed()[m.ID]; x != nil {
			return x.Goes
		}
		return time.Time{}
	}
	until := final.At.Add(originals.DefaultKeep)
	if final.ReplacedBy == "" || !until.After(s.Now) { // malla shrink may have kept no original
		return time.Time{}
	}
	return until
}

// trashedOriginals returns the originals in a user's trash, by the item that a rule has replaced.
func trashedOriginals(v *state.View, owner state.UserID) map[state.MediaID]*state.Trashed {
	all := map[state.MediaID]*state.Trashed{}
	for x := range v.TrashOf(owner) {
		if f, _ := v.Final(&x.Media); f.ReplacedBy != "" {
			all[f.ReplacedIn] = x
		}
	}
	return all
}

// TrashedOriginal returns the original of an upload that a rule has replaced, or nil if that is not in the trash.
func TrashedOriginal(v *state.View, m *state.Media) *state.Trashed {
	return trashedOriginals(v, m.Owner)[m.ID]
}
