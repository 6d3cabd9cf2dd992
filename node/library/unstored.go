package library

import (
	"path"
	"slices"
	"strings"

	"malla/cluster/state"
)

// unstoredLabel precedes the extension of a file that the mesh does not store; see
// [User.LabelUnstored]. A false time or size would not do: tools can be told to ignore the first, and
// refuse to download a file with the second. Hiding the file would make them delete it from their
// side when they sync from the library.
const unstoredLabel = " (not stored)"

// Labels reports whether the client sees the file under a labelled name. Items that are shared
// individually have none, because their folder matches no folder on a disk.
func (u User) Labels(m *state.Media) bool {
	return u.LabelUnstored && m != nil && (m.External() || !u.View().LostSince(m).IsZero()) &&
		(m.Owner == u.ID || slices.Contains(u.View().LibrariesSharedWith(u.ID), m.Owner))
}

// Listed returns an entry as the client sees it in a listing. It reports false if another file has
// that name.
func (u User) Listed(s Entry) (Entry, bool) {
	if !u.Labels(s.File) {
		return s, true
	}
	ext := path.Ext(s.Path)
	s.Path = strings.TrimSuffix(s.Path, ext) + unstoredLabel + ext
	where := s.Path
	if s.Owner != u.ID {
		_, where, _ = strings.Cut(where, "/") // without the @user folder
	}
	there, _ := u.lookupPath(s.Owner, where)
	return s, there.File != nil && there.File.ID == s.File.ID
}

// Unlabel returns the path that a labelled name stands for, and reports whether it is one.
func (u User) Unlabel(where string) (string, bool) {
	ext := path.Ext(where)
	stem, labelled := strings.CutSuffix(strings.TrimSuffix(where, ext), unstoredLabel)
	return stem + ext, labelled && u.LabelUnstored
}

// fileAt returns the file that the client sees at a path.
func (u User) fileAt(owner state.UserID, where string) (state.Media, bool) {
	if m, ok := u.View().FileAt(owner, where); ok && !u.Labels(&m) {
		return m, true
	}
	if plain, labelled := u.Unlabel(where); labelled {
		if m, ok := u.View().FileAt(owner, plain); ok && u.Labels(&m) {
			return m, true
		}
	}
	return state.Media{}, false
}

// Reupload describes an upload of a file's content to its own path, after which the mesh stores it.
func (u User) Reupload(m *state.Media) state.Arrival {
	one := u.Arrival(u.View().PathOf(m), state.Put{Over: &m.Content.Blob.SHA256})
	one.Blob, one.Written = m.Content.Blob, m.Written
	return one
}
