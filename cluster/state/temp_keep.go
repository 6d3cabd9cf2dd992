package state

import "time"

// KeepTempFile moves a temporary file into its owner's library, and returns the ID of the item. That is the file's own
// ID, unless the library already has these bytes under that name. Otherwise the rules are those of [AddMedia].
type KeepTempFile struct {
	ID    MediaID   `json:"id"`
	Owner UserID    `json:"owner"`
	Stem  string    `json:"stem,omitempty"` // of the name, from [View.Stem]
	At    time.Time `json:"at"`
}

func (KeepTempFile) level() int { return FilmLevel }

func (c KeepTempFile) request() string { return "keep " + string(c.Owner) + " " + string(c.ID) }

func (c KeepTempFile) apply(t *tx) (string, error) {
	f, ok := t.view().TempFile(c.Owner, c.ID)
	if !ok {
		return "", ErrNoTempFile
	}
	tempFiles.drop(t, &f) // first, so that it does not count twice
	id, err := AddMedia{ID: f.ID, Owner: f.Owner, Name: f.Name, Content: f.Content, Stem: c.Stem, Written: f.Written, At: c.At, from: f.From}.apply(t)
	if err != nil {
		return "", err
	}
	item := t.view().Item(MediaID(id))
	if j, ok := t.view().Job(f.From); ok {
		t.dropParts(j.ID)
		j.Kept, j.Output, j.OutputName, j.Modified = true, item.ID, item.Name, t.index
		jobs.put(t, &j)
	}
	for _, old := range collect(jobs.Each(t.records, "temporary", tempInputKey(f.Owner, f.Content.Blob))) {
		if old.Input.Media == f.ID && item.ID != f.ID { // so that it can be retried, and its result becomes a version of the item
			j := *old
			j.Input.Media, j.Modified = item.ID, t.index
			jobs.put(t, &j)
		}
	}
	return id, nil
}

// writtenOf returns the modification time that a job's temporary result gets if it is kept.
func (t *tx) writtenOf(j *Job) int64 {
	if input := t.view().Item(j.Input.Media); input != nil && t.view().Level() >= FilmLevel {
		return input.Written
	}
	input, _ := t.view().TempFile(j.Owner, j.Input.Media)
	return input.Written
}
