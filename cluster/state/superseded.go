package state

// supersede marks the conversions of an item as made from content that the item by has replaced. That may be the same item.
func (t *tx) supersede(item, by MediaID) {
	if t.view().Level() < FilmLevel {
		return
	}
	for _, old := range collect(media.Each(t.records, "superseded", key(string(item)))) { // of still older content
		m := *old
		m.Superseded, m.Modified = &by, t.index
		media.put(t, &m)
	}
	t.setSuperseded(item, &by)
}

// supersedeVideo is called before m takes the place of a file, which may be the empty one that has replaced a video.
func (t *tx) supersedeVideo(old, m *Media) {
	if x, ok := t.view().Emptied(old); ok {
		old = &x.Media
	}
	if m.Content.Kind == "video" && m.Original != old.ID && m.Content.Blob.SHA256 != old.Content.Blob.SHA256 && !m.isRelisted(old.Content.Blob) {
		t.supersede(old.ID, m.ID)
	}
}

func (m *Media) supersededKey() string {
	if m.Superseded == nil {
		return ""
	}
	return key(string(*m.Superseded))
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
