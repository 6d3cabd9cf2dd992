package state

// GuestLevel is the first format level that distinguishes items added by other people (guests) from
// the owner's own items.
const GuestLevel = 7

// convertedFromOther reports whether the item is the output of converting another user's or a guest's item.
func (t *tx) convertedFromOther(c AddMedia) bool {
	if c.from == "" || t.view().Level() < GuestLevel {
		return false
	}
	j := jobs.Get(t.records, "id", key(string(c.from)))
	if j == nil {
		return false
	}
	m := media.Get(t.records, "id", key(string(j.Input.Media)))
	return m != nil && (m.Owner != c.Owner || m.Guest)
}

// acceptGuestItem accepts a guest's item as the owner's own.
func (t *tx) acceptGuestItem(old *Media) {
	if !old.Guest {
		return
	}
	m := *old
	m.Guest, m.Modified = false, t.index
	media.put(t, &m)
}
