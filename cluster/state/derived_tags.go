package state

// A DerivedTags holds the tags of a file that are derived from its folder: album or series name, disc
// number, and so on.
type DerivedTags struct {
	ID   MediaID `json:"id"`
	Tags Tags    `json:"tags,omitempty"` // replaces all earlier derived tags
}

// GuessTags sets the derived tags of items. Edited tags still override them. It skips items that no
// longer exist.
type GuessTags struct {
	Guesses []DerivedTags `json:"guesses"`
}

func (GuessTags) level() int { return ArrivalLevel }

func (c GuessTags) apply(t *tx) (string, error) {
	for _, g := range c.Guesses {
		old := media.Get(t.records, "id", key(string(g.ID)))
		if old == nil || old.Within != nil || old.Guessed == g.Tags {
			continue
		}
		m := *old
		m.Guessed, m.Modified = g.Tags, t.index
		media.put(t, &m)
		t.moveRatings(old, &m)
	}
	return "", nil
}
