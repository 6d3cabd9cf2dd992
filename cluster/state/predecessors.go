package state

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// DescriptionTags are the edits that all versions of a video share, besides those that say which video it is.
var DescriptionTags = []string{"genre", "collection", "description", "score", "imdb", "tmdb", "tvdb"}

// replacedTags are the edits that a video gets from the one that it replaces or joins.
var replacedTags = slices.Concat(DescriptionTags, []string{"title", "show", "date"})

func (m *Media) namesakeKey() string {
	if m.Content.Kind != "video" || m.Listing.Basis == 0 || m.Guest {
		return ""
	}
	return key(numberOf(m.Owner), uint64(m.Listing.Named), uint64(m.Listing.Basis))
}

// VideosNamed returns the owner's videos with a [Listing.Named]. Of thousands of clips with one title, it returns only some.
func (v *View) VideosNamed(owner UserID, named uint32) []*Media {
	const most = 64
	return first(most, media.Each(v.records, "namesake", key(numberOf(owner), uint64(named))), always[Media])
}

// NamedAlike returns the videos that may be other releases of m: their paths name the same film or episode, and they are
// as long. Unlike [View.namesakes], they may be in any folder and have any label.
func (v *View) NamedAlike(m *Media) []*Media {
	if m.namesakeKey() == "" || m.Listing.Named == 0 {
		return nil
	}
	return slices.DeleteFunc(v.VideosNamed(m.Owner, m.Listing.Named), func(other *Media) bool {
		return other.ID == m.ID || other.Original == m.ID || !m.isAsLongAs(other)
	})
}

// namesakes returns the videos in the folder of m that are the same film or episode by their paths, but are listed under
// another work, as after an edit of the title.
func (v *View) namesakes(m *Media) []*Media {
	if m.namesakeKey() == "" {
		return nil
	}
	return slices.DeleteFunc(collect(media.Each(v.records, "namesake", m.namesakeKey())), func(other *Media) bool {
		return other.Owner != m.Owner || other.Folder != m.Folder || v.MergedInto(other.Listing.Work) == v.MergedInto(m.Listing.Work)
	})
}

// predecessors returns the files in the trash that were the same film or episode as m, by their records or by their paths.
// A file may occur twice.
func (v *View) predecessors(m *Media) (all []*Trashed) {
	for _, ref := range v.mergedWith(m.Listing.Work) {
		w, _ := v.Work(ref)
		for x := range trash.Each(v.records, "work", ref.indexKey()) {
			if !x.Media.Guest && (w.Kind == FilmWork || x.Media.Listing.Slot == m.Listing.Slot) {
				all = append(all, x)
			}
		}
	}
	if m.namesakeKey() == "" {
		return all
	}
	for x := range trash.Each(v.records, "namesake", m.namesakeKey()) {
		if x.Media.Owner == m.Owner && path.Dir(x.Media.Path) == path.Dir(v.PathOf(m)) {
			all = append(all, x)
		}
	}
	return all
}

// meetRelatives is called when a video has got a new listing. It becomes as strict as the other files of its film or episode.
// If it is new at its path, it also gets their edits and user data: at other times, that would undo the owner's changes.
func (t *tx) meetRelatives(listed *Media, was Listing) {
	if listed.Listing.Slot == 0 || listed.Listing.Work == 0 {
		return
	}
	v := t.view()
	t.takeShares(listed, was.Named != listed.Listing.Named || was.Label != listed.Listing.Label)
	versions, arrived := v.recordedVersions(listed), was.Work == 0 || was.Basis != listed.Listing.Basis
	if arrived {
		for _, other := range versions {
			t.revise(other.ID, func(m *Media) { v.shareDescription(listed, m) })
			t.revise(listed.ID, func(m *Media) { v.shareDescription(other, m) })
		}
		for _, other := range v.namesakes(listed) {
			t.revise(listed.ID, func(m *Media) { m.inheritAge(other, false) })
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
			madeByRule := x.Media.Content.ByRule && x.Media.OriginalPath == nil && v.Level() >= FilmLevel // its original has the edits
			if !madeByRule && v.mayContinue(&x.Media, m) && (last == nil || x.Index > last.Index) {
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

// joinRetitled gives a new video the edits of one of its [View.namesakes], if only those keep it from being a version of that.
func (t *tx) joinRetitled(m *Media) {
	v := t.view()
	if m.Listing.Slot == 0 || m.Original != "" || slices.ContainsFunc(v.recordedVersions(m), func(other *Media) bool { return !other.isRetitled() }) {
		return
	}
	for _, other := range v.namesakes(m) {
		a, b := m.Listing, other.Listing
		if other.isRetitled() && a.Slot == b.Slot && a.Variant == b.Variant &&
			SameLength(m.Content.Duration, other.Content.Duration) && !other.isNumberedLike(m) {
			t.revise(m.ID, func(m *Media) { m.completeEdits(other, replacedTags) })
			if other.MissingAt != 0 {
				t.passSharesToRelease(other, m)
			}
		}
	}
}

func (m *Media) isRetitled() bool {
	return m.Edited.Get("title")+m.Edited.Get("show")+m.Edited.Get("date") != ""
}

var clipNumber = regexp.MustCompile(`(?:[ _-]+\d{1,3}|\s*\(\d{1,3}\))$`)

// isNumberedLike reports whether two file names differ only in a last number, as those of the clips of one event do.
func (m *Media) isNumberedLike(other *Media) bool {
	stem := func(m *Media) string { return fileStem(cmp.Or(m.File, path.Base(cmp.Or(m.Path, m.Name)))) }
	a, b := stem(m), stem(other)
	return a != b && !m.Displaced && clipNumber.ReplaceAllString(a, "") == clipNumber.ReplaceAllString(b, "")
}

func fileStem(name string) string { return Caseless(strings.TrimSuffix(name, path.Ext(name))) }

// mayContinue reports whether a video can stand for one of its [View.predecessors] in users' lists.
func (v *View) mayContinue(old, m *Media) bool {
	a, b := old.Listing, m.Listing
	return a.Slot == b.Slot && !old.isNumberedLike(m) && (m.isAsLongAs(old) || a.Variant == b.Variant && v.MergedInto(a.Work) == v.MergedInto(b.Work))
}

func (m *Media) isAsLongAs(other *Media) bool {
	return isAboutAsLong(m.Content.Duration, other.Content.Duration)
}

func isAboutAsLong(a, b float64) bool {
	const speedUp = 0.05 // PAL copies of films are 4 % shorter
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
		t.passUserData(old, m)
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
