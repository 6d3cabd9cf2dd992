package state

import (
	"cmp"
	"maps"
	"slices"
)

// sameSlot returns the other items that are recorded as the same film, part or episode as m.
func (v *View) sameSlot(m *Media) (all []*Media) {
	if m.Listing.Slot == 0 || m.Listing.Work == 0 {
		return nil
	}
	for _, ref := range v.mergedWith(m.Listing.Work) {
		for other := range media.Each(v.records, "work", ref.indexKey()) {
			if other.ID != m.ID && other.Listing.Slot == m.Listing.Slot {
				all = append(all, other)
			}
		}
	}
	return all
}

// recordedVersions returns the other items that are recorded as versions of a video.
func (v *View) recordedVersions(m *Media) []*Media {
	return slices.DeleteFunc(v.sameSlot(m), func(other *Media) bool { return other.Listing.Variant != m.Listing.Variant })
}

// passToVersion gives the favourites, ratings and positions of a file that is being removed to another version
// of the same film, episode or song. No version of a video gets a lower age through the removal.
func (t *tx) passToVersion(gone *Media) {
	v := t.view()
	main, others := v.MainVersion(gone), v.sameSlot(gone)
	for _, other := range others {
		t.revise(other.ID, func(m *Media) {
			if m.Original != gone.ID {
				m.inheritAge(gone, true)
				v.shareDescription(gone, m)
			}
		})
	}
	for _, other := range v.namesakes(gone) {
		t.revise(other.ID, func(m *Media) { m.inheritAge(gone, false) })
	}
	if ratings := gone.LastingRatings(); ratings != "" {
		for _, other := range v.NamedAlike(gone) {
			t.revise(other.ID, func(m *Media) { m.inheritRatings(ratings) })
		}
	}
	others = v.recordedVersions(gone)
	var heir *Media
	for _, m := range collect(v.ConversionsOf(cmp.Or(main.Original, main.ID))) {
		if main == gone && m.ID != gone.ID && m.isVersionOf(gone) {
			heir = cmp.Or(heir, m)
			t.succeed(*m, gone)
		}
	}
	switch {
	case main != gone:
		t.passUserData(gone, main)
	case len(others) > 0:
		t.passUserData(gone, others[0])
	case heir != nil:
		t.passUserData(gone, heir)
	default:
		t.passToOtherFormat(gone)
	}
}

// ItemOrSuccessor returns an item or, if it was deleted, the version that has taken its place, or nil.
func (v *View) ItemOrSuccessor(id MediaID) *Media {
	const maxReplacements = 32
	var last *Media
	for range maxReplacements {
		if by := v.overwrittenBy(id); by != "" && v.Item(id) == nil {
			id = by
			continue
		}
		if m := v.itemOrConversion(id); m != nil {
			return m
		}
		if s := successions.Get(v.records, "id", key(string(id))); s != nil {
			id = s.To
			continue
		}
		x, ok := v.Trashed(id)
		if !ok {
			break
		}
		if last, id = &x.Media, x.Successor; id == "" {
			break
		}
	}
	if last == nil {
		return nil
	}
	// The successor was deleted for good, or a version was restored later.
	return cmp.Or(slices.DeleteFunc(v.recordedVersions(last), func(m *Media) bool { return m.Guest || !m.isAsLongAs(last) })...)
}

// itemOrConversion returns an item or, if it was deleted, the conversion that has taken its place, or nil.
func (v *View) itemOrConversion(id MediaID) *Media {
	if m := v.Item(id); m != nil {
		return m
	}
	for m := range v.ConversionsOf(id) {
		if m.OriginalPath == nil {
			continue
		}
		for _, newer := range v.recordedVersions(m) { // another edit may have overwritten the original
			if v.PathOf(newer) == *m.OriginalPath {
				return newer
			}
		}
		return m
	}
	return nil
}

// revise lets change set the edits and the ratings of an item, and stores it if they differ.
func (t *tx) revise(id MediaID, change func(*Media)) {
	old := media.Get(t.records, "id", key(string(id)))
	m := *old
	if change(&m); m.Edited != old.Edited || m.Rated != old.Rated {
		m.Modified = t.index
		media.put(t, &m)
	}
}

// passToOtherFormat gives the place of a song that is being removed to a newer file in its folder that differs only in
// its format. Until then, the two were on different editions. It is not shared, because the owner may be withdrawing the song.
func (t *tx) passToOtherFormat(gone *Media) {
	const maxLooked = 200
	if gone.Content.Kind != "audio" || gone.Listing.Work == 0 || gone.Within != nil || gone.Guest {
		return
	}
	v, looked := t.view(), 0
	var heir Media
	for m := range v.Editions(gone.StoredAlbumKey()) {
		if looked++; looked > maxLooked {
			break
		}
		if m.Folder == gone.Folder && m.Created > gone.Created && m.IsOtherFormatOf(gone) {
			heir = *m
			break
		}
	}
	if heir.ID == "" {
		return
	}
	was := heir.Listing.Work
	heir.Listing, heir.Modified = Listing{Work: gone.Listing.Work, Basis: v.BasisOf(&heir)}, t.index
	media.put(t, &heir)
	t.passUserData(gone, &heir)
	if w := t.work(was); w != nil && !t.hasFiles(was) && w.Into == 0 && was != v.MergedInto(heir.Listing.Work) {
		merged := *w
		merged.Into = v.MergedInto(heir.Listing.Work)
		t.putWork(heir.Owner, merged)
	}
}

// IsOtherFormatOf reports whether m is the same track as a song, in another format, and no conversion.
func (m *Media) IsOtherFormatOf(song *Media) bool {
	if m.Content.Type == song.Content.Type || m.Guest || m.Original != "" || !SameLength(m.Content.Duration, song.Content.Duration) {
		return false
	}
	a, b := m.Song(), song.Song()
	return a.Track > 0 && a.Track == b.Track && a.Disc == b.Disc && a.Year == b.Year && Folded(a.Title) == Folded(b.Title)
}

// succeed gives a conversion the edits of the main version that is being removed, and its place on an album and in its shares.
func (t *tx) succeed(m Media, gone *Media) {
	if gone.Edited != "" {
		edited := gone.Edited.Map()
		maps.Copy(edited, m.Edited.Map())
		m.Edited = TagsOf(edited)
	}
	if gone.EditedRating() == "" {
		m.inheritAge(gone, true)
	}
	if m.Modified = t.index; m.Content.Kind == "audio" {
		m.Listing = Listing{Work: gone.Listing.Work, Basis: t.view().BasisOf(&m)}
		t.shareInstead(&m, gone)
	}
	if rated, _ := deref(m.Rated); gone.Rated != nil && gone.Rated.Crowded != "" {
		rated.Crowded = gone.Rated.Crowded
		m.Rated = &rated
	}
	m.OriginalPath, m.Former = new(t.view().NamingPath(gone)), t.formerPlaceOf(gone)
	media.put(t, &m)
}

// takeEditsBack undoes [tx.succeed] for the conversions of a restored item, so that they follow its edits again.
func (t *tx) takeEditsBack(original *Media) {
	edits := original.Edited.Map()
	for _, old := range collect(t.view().ConversionsOf(original.ID)) {
		own := old.Edited.Map()
		had := len(own)
		maps.DeleteFunc(own, func(name, value string) bool { same, ok := edits[name]; return ok && same == value })
		if m := *old; len(own) < had && old.isVersionOf(original) {
			m.Edited, m.Modified = TagsOf(own), t.index
			media.put(t, &m)
		}
	}
}

func (t *tx) passUserData(from, to *Media) {
	for _, x := range collect(ratings.Each(t.records, "of", key(string(from.ID)))) {
		t.passRating(x, string(to.ID))
	}
	for _, p := range collect(positions.Each(t.records, "media", key(string(from.ID)))) {
		own, _ := deref(positions.Get(t.records, "id", key(string(p.User), string(to.ID))))
		if !own.At.Before(p.At) {
			continue
		}
		passed := *p
		passed.Seen = p.Seen || own.Seen
		if passed.Media = to.ID; !SameLength(from.Content.Duration, to.Content.Duration) {
			passed.Seconds = 0
		}
		positions.put(t, &passed)
	}
}

// passRating completes a user's data for something with that of x.
func (t *tx) passRating(x *Rating, of string) {
	merged := t.ratingOf(x.User, of).With(*x)
	t.saveRating(&merged)
}
