package state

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
func (t *tx) passShares(from, to *Media) {
	if to.ID == from.ID || to.Owner != from.Owner || to.Guest || to.MissingAt != 0 || to.Content.Kind != "video" || !to.isAsLongAs(from) {
		return
	}
	for _, old := range collect(shares.each(t.records, "media", key(string(from.ID)))) {
		if s := *old; s.AnyVersion && s.Owner == to.Owner {
			s.Media = to.ID
			shares.put(t, &s)
		}
	}
	for _, old := range collect(grants.each(t.records, "of", key(string(OneItem), string(from.ID)))) {
		if g := *old; g.AnyVersion && g.Owner == to.Owner {
			g.Ref = string(to.ID)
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

// takeShares gives a video that has arrived or returned the links and grants of its versions that are missing or in the trash.
func (t *tx) takeShares(m *Media) {
	if m.Listing.Slot == 0 {
		return
	}
	v := t.view()
	for _, other := range v.recordedVersions(m) {
		if other.MissingAt != 0 {
			t.passShares(other, m)
		}
	}
	for _, x := range v.predecessors(m) {
		was, now := x.Media.Listing, m.Listing
		if x.Media.Original == m.ID && x.Media.isVersionOf(m) || was.isIdentified() && was.Named == now.Named && was.Slot == now.Slot && was.Variant == now.Variant {
			t.passShares(&x.Media, m)
		}
	}
}

// isIdentified reports whether the path of a video has a title with a year or an episode number. People reuse other names.
func (l Listing) isIdentified() bool { return l.Named != 0 && l.Named != l.Basis }
