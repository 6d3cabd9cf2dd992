package catalog

import (
	"slices"

	"malla/cluster/state"
)

// placesOfConversion returns where the own files of a conversion are, if it otherwise has those of its deleted original.
func (s *Sidecars) placesOfConversion(role string) []place {
	if s.item.Former == nil || !s.item.HasOriginalPath() {
		return nil
	}
	m := s.view.Item(s.item.ID)
	if m == nil {
		return nil
	}
	return []place{{folder: m.Folder, stems: ownNames(stemOf(state.Caseless(m.FileName())), role)}}
}

// isTooLate reports whether a file has arrived at the place of a deleted original, and may be about another video than its
// conversion. It is not if its name or that of its folder identifies the film.
func (s *Sidecars) isTooLate(f *state.Media, at place, role string) bool {
	if s.late || !s.item.Predates(f) || s.isOwnPlace(at, role) {
		return false
	}
	return !s.item.Former.Named || at.unless != nil && !slices.ContainsFunc(s.filmFolders(), func(in state.Folder) bool {
		return sameTitle(seriesNamedBy(in.Name), parse(*s.item.OriginalPath).Title)
	})
}

// ageInLateFiles returns the strictest age in the .nfo files that would describe a conversion if they had come earlier.
func (s *Sidecars) ageInLateFiles() age {
	found, all := age{years: noAge}, *s
	if all.late = true; s.item.Former == nil {
		return found
	}
	all.among, all.owns = true, nil
	for f := range all.Assign("", NFO) {
		if s.item.Predates(f) && !f.Guest {
			found = found.or(ageInFile(f))
		}
	}
	return found
}

func (s *Sidecars) isOwnPlace(at place, role string) bool {
	return slices.ContainsFunc(s.placesOfConversion(role), func(p place) bool { return p.folder == at.folder && slices.Equal(p.stems, at.stems) })
}
