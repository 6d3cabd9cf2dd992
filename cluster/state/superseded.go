package state

// supersede marks the conversions of an item as made from content that the item by has replaced. That may be the same item.
func (t *tx) supersede(item, by MediaID) {
	if t.view().Level() >= FilmLevel {
		t.setSuperseded(item, &by)
	}
}

func (t *tx) setSuperseded(original MediaID, by *MediaID) {
	for _, old := range collect(t.view().ConversionsOf(original)) {
		if m := *old; by != nil || m.Superseded != nil && *m.Superseded != original {
			m.Superseded, m.Modified = by, t.index
			media.put(t, &m)
		}
	}
}

// supersededAtBirth returns [Derived.Superseded] for the output of a job: its input may be outdated, or may have changed meanwhile.
func (t *tx) supersededAtBirth(id JobID) *MediaID {
	j := jobs.Get(t.records, "id", key(string(id)))
	if id == "" || j == nil || j.Input.Owner != "" || t.view().Level() < FilmLevel {
		return nil
	}
	input := t.view().Item(j.Input.Media)
	switch {
	case input == nil:
		return nil
	case input.Content.Kind == "video" && !input.Had(j.Input.Content.Blob.Ref):
		return new(input.ID)
	}
	return input.Superseded
}

// overwrittenBy returns the item that has taken the path of a deleted one which has conversions, or "".
func (v *View) overwrittenBy(id MediaID) MediaID {
	for m := range v.ConversionsOf(id) {
		if m.Superseded != nil && *m.Superseded != id {
			return *m.Superseded
		}
	}
	return ""
}
