package state

import (
	"maps"
	"path"
	"slices"
)

// DescriptionTags are the edits that all versions of a video share, besides those that say which video it is.
var DescriptionTags = []string{"genre", "collection", "description", "score", "imdb", "tmdb", "tvdb"}

// replacedTags are the edits that a video gets from the one that it replaces or joins.
var replacedTags = slices.Concat(DescriptionTags, []string{"title", "show", "date"})

func (m *Media) namesakeKey() string {
	if m.Content.Kind != "video" || m.Listing.Basis == 0 || m.Guest {
		return ""
	}
	return m.namedKey() + key(uint64(m.Listing.Basis))
}

func (m *Media) namedKey() string { return key(numberOf(m.Owner), uint64(m.Listing.Named)) }

// maxNamedAlike bounds the work for thousands of clips with one title.
const maxNamedAlike = 64

// namedAlike returns the videos of other works that may be releases of m: their paths name the same film or episode, and they are
// as long. Unlike [View.namesakes], they may be in any folder and have any label.
func (v *View) namedAlike(m *Media) []*Media {
	if m.namesakeKey() == "" {
		return nil
	}
	return slices.DeleteFunc(first(maxNamedAlike, media.each(v.records, "namesake", m.namedKey()), always[Media]), func(other *Media) bool {
		return !m.isAsLongAs(other) || v.MergedInto(other.Listing.Work) == v.MergedInto(m.Listing.Work)
	})
}

// namesakes returns the videos in the folder of m that are the same film or episode by their paths, but are listed under
// another work, as after an edit of the title.
func (v *View) namesakes(m *Media) []*Media {
	if m.namesakeKey() == "" {
		return nil
	}
	return slices.DeleteFunc(collect(media.each(v.records, "namesake", m.namesakeKey())), func(other *Media) bool {
		return other.Owner != m.Owner || other.Folder != m.Folder || v.MergedInto(other.Listing.Work) == v.MergedInto(m.Listing.Work)
	})
}

// predecessors returns the files in the trash that were the same film or episode as m, by their records or by their paths.
// A file may occur twice.
func (v *View) predecessors(m *Media) (all []*Trashed) {
	for _, ref := range v.mergedWith(m.Listing.Work) {
		w, _ := v.Work(ref)
		for x := range trash.each(v.records, "work", ref.indexKey()) {
			if !x.Media.Guest && (w.Kind == FilmWork || x.Media.Listing.Slot == m.Listing.Slot) {
				all = append(all, x)
			}
		}
	}
	if m.namesakeKey() == "" {
		return all
	}
	for x := range trash.each(v.records, "namesake", m.namesakeKey()) {
		if x.Media.Owner == m.Owner && path.Dir(x.Media.Path) == path.Dir(v.PathOf(m)) {
			all = append(all, x)
		}
	}
	return all
}

// meetRelatives is called when a video has got a new listing. It becomes as strict as the other files of its film or episode.
// If it is new at its path, it also gets their edits and user data: at other times, that would undo the owner's changes.
func (t *tx) meetRelatives(listed *Media, was Listing) {
	if listed.Listing.Named == 0 || listed.Listing.Work == 0 {
		return
	}
	v := t.view()
	if listed.Listing.Slot == 0 { // an episode without a number, which only its path identifies
		t.revise(listed.ID, func(m *Media) { m.inheritRatings(v.ratingsOfDeleted(m)...) })
		return
	}
	t.takeShares(listed)
	versions, arrived := v.recordedVersions(listed), was.Work == 0 || was.Basis != listed.Listing.Basis
	if arrived {
		for _, other := range versions {
			t.revise(other.ID, func(m *Media) { v.shareDescription(listed, m) })
			t.revise(listed.ID, func(m *Media) { v.shareDescription(other, m) })
		}
		for _, other := range v.namesakes(listed) {
			t.revise(listed.ID, func(m *Media) {
				if m.inheritAge(other, false); was.Work == 0 && len(versions) == 0 && m.isNewVersionOf(other) {
					m.completeEdits(other, replacedTags)
				}
			})
		}
		for _, other := range v.namedAlike(listed) {
			if rating := other.lastingRatings(); rating != "" {
				t.revise(listed.ID, func(m *Media) { m.inheritRatings(rating) })
			}
		}
	}
	if len(versions) > 0 { // they have newer data than the trash
		return
	}
	t.revise(listed.ID, func(m *Media) {
		m.inheritRatings(v.ratingsOfDeleted(m)...)
		var last *Trashed
		for _, x := range v.predecessors(m) {
			m.inheritAge(&x.Media, false)
			if v.mayContinue(&x.Media, m) && (last == nil || x.Index > last.Index) {
				last = x
			}
		}
		switch {
		case last == nil || !arrived || last.Media.Listing.Work == was.Work: // it has met that file before
			return
		case last.Media.Listing.Basis == m.Listing.Basis && last.Media.Listing.Variant == m.Listing.Variant && m.isAsLongAs(&last.Media):
			t.replaceVideo(&last.Media, m)
		default:
			t.passUserData(&last.Media, m)
		}
		if replaced := *last; !m.Guest {
			replaced.Successor = m.ID
			trash.put(t, &replaced)
		}
	})
}

// isNewVersionOf reports whether m has arrived after one of its [View.namesakes] was edited, and would otherwise be a version of it.
func (m *Media) isNewVersionOf(other *Media) bool {
	return m.Original == "" && other.Modified < m.Created && m.Listing.Slot == other.Listing.Slot && m.Listing.Variant == other.Listing.Variant &&
		SameLength(m.Content.Duration, other.Content.Duration)
}

// mayContinue reports whether a video can stand for one of its [View.predecessors] in users' lists.
func (v *View) mayContinue(old, m *Media) bool {
	a, b := old.Listing, m.Listing
	return a.Slot == b.Slot && (m.isAsLongAs(old) || a.Variant == b.Variant && v.MergedInto(a.Work) == v.MergedInto(b.Work))
}

func (m *Media) isAsLongAs(other *Media) bool {
	const speedUp = 0.05 // PAL copies of films are 4 % shorter
	a, b := m.Content.Duration, other.Content.Duration
	return max(a-b, b-a) <= speedUp*max(a, b)
}

// replaceVideo gives m, a copy of a record, the edits and the user data of the film or episode that it replaces. The age
// rating only becomes its minimum, and is all that a video of another length gets: people reuse names such as video.mp4.
func (t *tx) replaceVideo(old, m *Media) {
	if old.Content.Kind != "video" || m.Content.Kind != "video" || t.view().Level() < CatalogLevel {
		return
	}
	if m.inheritAge(old, false); old.Listing.Slot != 0 && m.isAsLongAs(old) && !m.Guest && t.view().MainVersion(m) == m {
		m.completeEdits(old, replacedTags)
		if t.passUserData(old, m); old.Listing.isIdentified() {
			t.passShares(old, m)
		}
	}
}

// shareDescription gives to, a copy of a record, the [DescriptionTags] of another version. A conversion has those of its original.
func (v *View) shareDescription(from, to *Media) {
	if from.Edited != "" && from.Listing.Variant == to.Listing.Variant && !to.Guest && v.MainVersion(to) == to {
		to.completeEdits(from, DescriptionTags)
	}
}

// completeEdits copies those of the named edits that m lacks.
func (m *Media) completeEdits(from *Media, names []string) {
	all, own := from.Edited.Map(), m.Edited.Map()
	maps.DeleteFunc(all, func(name, _ string) bool { return !slices.Contains(names, name) })
	if len(all) > 0 {
		maps.Copy(all, own)
		m.Edited = TagsOf(all)
	}
}
