package state

import (
	"cmp"
	"path"
)

// anyVersionLevel returns the format level that a link or grant requires, or else otherwise.
func anyVersionLevel(anyVersion bool, otherwise int) int {
	if anyVersion {
		return CatalogLevel
	}
	return otherwise
}

// checkAnyVersion returns an error if a link or grant of an item cannot have the option. With other scopes, id names no item.
func (t *tx) checkAnyVersion(anyVersion bool, id MediaID) error {
	if m := t.view().Item(id); anyVersion && (m == nil || m.Content.Kind != "video") {
		return InvalidField("any_version", "is only for one video: leave it out, or share each video separately")
	}
	return nil
}

// passShares moves the links and grants that are for any version of a video to another version, if that can be played instead.
// A child gets only a conversion, because another cut may not suit them.
func (t *tx) passShares(from, to *Media) {
	if to.ID == from.ID || to.Owner != from.Owner || to.Guest || to.MissingAt != 0 || to.Content.Kind != "video" || !to.isAsLongAs(from) || from.isNumberedLike(to) {
		return
	}
	for _, old := range collect(shares.each(t.records, "media", key(string(from.ID)))) {
		if s := *old; s.AnyVersion && s.Owner == to.Owner {
			s.Media, s.First = to.ID, cmp.Or(s.First, from.ID)
			shares.put(t, &s)
		}
	}
	for _, old := range collect(grants.each(t.records, "of", key(string(OneItem), string(from.ID)))) {
		g := *old
		g.Ref, g.First = string(to.ID), cmp.Or(g.First, from.ID)
		if g.AnyVersion && g.Owner == to.Owner && grants.get(t.records, "id", g.ID()) == nil && (to.Original == g.First || !t.view().isChild(g.To)) {
			grants.drop(t, old)
			grants.put(t, &g)
		}
	}
}

// passSharesToVersion is called when a file is being removed, or is missing from its served folder.
func (t *tx) passSharesToVersion(gone *Media) {
	if gone.Content.Kind != "video" {
		return
	}
	v := t.view()
	t.passShares(gone, v.MainVersion(gone))
	for _, m := range collect(v.ConversionsOf(gone.ID)) {
		if m.isVersionOf(gone) {
			t.passShares(gone, m)
		}
	}
	for _, m := range v.recordedVersions(gone) {
		t.passShares(gone, m)
	}
}

// takeShares gives a video that has a new listing the links and grants of its missing versions. If its name is new, it
// also gets those of the same film or episode in the trash.
func (t *tx) takeShares(m *Media, isNew bool) {
	v := t.view()
	for _, other := range v.recordedVersions(m) {
		if other.MissingAt != 0 {
			t.passShares(other, m)
		}
	}
	if !isNew {
		return
	}
	w, _ := v.Work(m.Listing.Work)
	for _, x := range v.predecessors(m) {
		was, now := x.Media.Listing, m.Listing
		sameEpisode := w.Kind == SeriesWork && path.Dir(x.Media.Path) == path.Dir(v.PathOf(m))
		if was.isIdentified() && was.Slot == now.Slot && (sameEpisode || was.Named == now.Named && was.Variant == now.Variant) {
			t.passShares(&x.Media, m)
		}
	}
}

// takeSharesBack undoes [tx.passShares] for a file that has returned.
func (t *tx) takeSharesBack(m *Media) {
	if m.MissingAt != 0 {
		return
	}
	for _, old := range collect(shares.each(t.records, "first", m.ID.indexKey())) {
		if s := *old; s.Owner == m.Owner {
			s.Media, s.First = m.ID, ""
			shares.put(t, &s)
		}
	}
	for _, old := range collect(grants.each(t.records, "first", m.ID.indexKey())) {
		g := *old
		g.Ref, g.First = string(m.ID), ""
		grants.drop(t, old)
		grants.put(t, &g)
	}
}

// indexKey returns "" for no item, which leaves a record out of an index.
func (id MediaID) indexKey() string {
	if id == "" {
		return ""
	}
	return key(string(id))
}

// LastingID is like [Grant.ID], but stays the same when the grant moves to another version.
func (g *Grant) LastingID() string {
	first := *g
	first.Ref = cmp.Or(string(g.First), g.Ref)
	return first.ID()
}

// isIdentified reports whether the path of a video has a title with a year or an episode number. People reuse other names.
func (l Listing) isIdentified() bool { return l.Named != 0 && l.Named != l.Basis }
