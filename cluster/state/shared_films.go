package state

import (
	"cmp"
	"path"
	"time"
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

// passShares moves the links and grants that are for any version of a video to its conversion, or to a later release. The owner
// has decided against the releases that existed when they shared it. A child gets only a conversion, whose age rating is certain.
func (t *tx) passShares(from, to *Media) {
	if to.ID == from.ID || to.Owner != from.Owner || to.Guest || to.MissingAt != 0 || to.Content.Kind != "video" || !to.isAsLongAs(from) {
		return
	}
	if to.Superseded != nil && *to.Superseded == from.ID { // it may show what the owner has cut out
		return
	}
	id := from.ID.indexKey()
	for _, old := range collect(shares.Each(t.records, "media", id)) {
		s := *old
		s.Media, s.First = to.ID, cmp.Or(s.First, from.ID)
		if s.AnyVersion && s.Owner == to.Owner && (to.Original == from.ID || to.Original == s.First || to.isReleasedSince(s.CreatedAt)) {
			shares.put(t, &s)
		}
	}
	for _, old := range collect(grants.Each(t.records, "of", key(string(OneItem))+id)) {
		g := *old
		g.Ref, g.First = string(to.ID), cmp.Or(g.First, from.ID)
		suits := to.Original == from.ID || to.Original == g.First || to.isReleasedSince(g.CreatedAt) && !t.view().isChild(g.To)
		if g.AnyVersion && g.Owner == to.Owner && suits && grants.Get(t.records, "id", g.ID()) == nil {
			grants.drop(t, old)
			grants.put(t, &g)
		}
	}
}

func (m *Media) isReleasedSince(at time.Time) bool {
	return m.Original == "" && !m.CreatedAt.Before(at)
}

// passSharesToRelease is like passShares, but requires that the paths name the same cut. One that is labelled differently may be
// meant for other people.
func (t *tx) passSharesToRelease(from, to *Media) {
	if from.Listing.isIdentified() && from.Listing.Label == to.Listing.Label && !from.isNumberedLike(to) {
		t.passShares(from, to)
	}
}

// overwriteVideo is called when m, a copy of a record, is about to take the path of another file.
func (t *tx) overwriteVideo(old, m *Media) {
	if t.replaceVideo(old, m); old.Listing.isIdentified() {
		t.passShares(old, m)
	}
}

// passSharesToVersion is called when a file is being removed, or is missing from its served folder.
func (t *tx) passSharesToVersion(gone *Media) {
	if gone.Content.Kind != "video" {
		return
	}
	v := t.view()
	for _, m := range collect(v.ConversionsOf(gone.ID)) {
		if m.isVersionOf(gone) {
			t.passShares(gone, m)
		}
	}
	for _, m := range v.recordedVersions(gone) {
		t.passSharesToRelease(gone, m)
	}
}

// takeShares gives a video that has a new listing the links and grants of its missing versions. If its name is new, it
// also gets those of the same film or episode in the trash.
func (t *tx) takeShares(m *Media, isNew bool) {
	v := t.view()
	for _, other := range v.recordedVersions(m) {
		if other.MissingAt != 0 {
			t.passSharesToRelease(other, m)
		}
	}
	if !isNew {
		return
	}
	w, _ := v.Work(m.Listing.Work)
	for _, x := range v.predecessors(m) {
		was, now := x.Media.Listing, m.Listing
		sameEpisode := w.Kind == SeriesWork && path.Dir(x.Media.Path) == path.Dir(v.PathOf(m))
		if was.Slot == now.Slot && (sameEpisode || was.Named == now.Named && was.Variant == now.Variant) {
			t.passSharesToRelease(&x.Media, m)
		}
	}
}

// takeSharesBack undoes [tx.passShares] for a file that has returned.
func (t *tx) takeSharesBack(m *Media) {
	if m.MissingAt != 0 {
		return
	}
	for _, old := range collect(shares.Each(t.records, "first", m.ID.indexKey())) {
		if s := *old; s.Owner == m.Owner {
			s.Media, s.First = m.ID, ""
			shares.put(t, &s)
		}
	}
	for _, old := range collect(grants.Each(t.records, "first", m.ID.indexKey())) {
		g := *old
		g.Ref, g.First = string(m.ID), ""
		grants.drop(t, old)
		grants.put(t, &g)
	}
}

// replaceGrant stores g instead of old, which has the same ID. If old only stood in for another file, that stays shared.
func (t *tx) replaceGrant(old, g *Grant) {
	if _, trashed := t.view().Trashed(old.First); trashed || old.First != "" && t.view().Item(old.First) != nil {
		first := *old
		first.Ref, first.First, first.AnyVersion = string(old.First), "", false
		grants.put(t, &first)
	}
	grants.put(t, g)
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
