package jobs

import (
	"cmp"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// tempFileOf returns a temporary file in API form.
func tempFileOf(f *state.TempFile) api.TempFile {
	return api.TempFile{
		ID: string(f.ID), Name: f.Name, Size: f.Content.Blob.Size, SHA256: f.Content.Blob.Checksum(),
		JobID: string(f.From), URL: api.TempFilePath(string(f.ID)), ExpiresAt: api.WireTime(f.ExpiresAt),
	}
}

func (c call) listTempFiles() error {
	list := api.TempFileList{Files: []api.TempFile{}}
	for f := range c.View().TempFilesOf(c.UserID()) {
		list.Files = append(list.Files, tempFileOf(f))
	}
	return c.SendJSON(list)
}

// addTempFile stores the body of the request.
func (c call) addTempFile() error {
	one := state.Arrival{Owner: c.UserID(), Name: library.CleanName(cmp.Or(c.Query("name"), "input")), Temporary: true}
	if err := cmp.Or(c.View().CheckTempFiles(), state.CheckMediaName(one.Name)); err != nil {
		return err
	}
	if c.R().ContentLength == 0 {
		return state.InvalidField("body", "is empty: send the file as the body of the request")
	}
	m, err := c.Receive(one, c.R().ContentLength, c.Body(), nil)
	if err != nil {
		return err
	}
	f, err := c.tempFile(string(m.ID))
	if err != nil {
		return err
	}
	return c.SendJSON(tempFileOf(&f))
}

// tempFile returns one of the caller's temporary files. A client starts over if it is missing, so the
// state must be recent.
func (c call) tempFile(id string) (state.TempFile, error) {
	if f, ok := c.View().TempFile(c.UserID(), state.MediaID(id)); ok {
		return f, nil
	}
	err := c.Refresh()
	if f, ok := c.View().TempFile(c.UserID(), state.MediaID(id)); ok {
		return f, nil
	}
	return state.TempFile{}, cmp.Or[error](err, state.ErrNoTempFile)
}

func (c call) sendTempFile() error {
	f, err := c.tempFile(c.Param("id"))
	if err != nil {
		return err
	}
	return c.SendFile(f.AsMedia(), endpoint.SendOptions{Temporary: true, Allowed: func(view *state.View) bool {
		_, exists := view.TempFile(f.Owner, f.ID)
		return exists && c.StillSignedIn()
	}})
}

func (c call) deleteTempFile() error {
	f, err := c.tempFile(c.Param("id"))
	if err != nil {
		return err
	}
	if _, err := c.Propose(state.RemoveTempFiles{Owner: f.Owner, IDs: []state.MediaID{f.ID}}); err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}

// findInputs lists the caller's own files of the given sizes. Those of other users would reveal what
// they have. Those in served folders go offline with their node, so only clients that can cope with that get them.
func (c call) findInputs() error {
	var ask api.InputSearch
	if err := c.ReadLongJSON(&ask, maxListJSON); err != nil {
		return err
	}
	if len(ask.Sizes) > api.MaxInputSizes {
		return state.InvalidField("sizes", "has %d numbers: the limit is %d per request", len(ask.Sizes), api.MaxInputSizes)
	}
	view, sizes, found := c.View(), map[int64]bool{}, api.KnownInputs{Files: []api.KnownInput{}}
	if err := view.CheckTempFiles(); err != nil {
		return err
	}
	for _, size := range ask.Sizes {
		sizes[size] = true
	}
	online := map[state.NodeID]bool{}
	if c.Query("served") == "true" && c.Nodes != nil {
		for _, n := range c.Nodes() {
			online[state.NodeID(n.ID)] = n.State == "alive"
		}
	}
	readable := func(m *state.Media) bool {
		s, _ := view.Source(m.Source)
		return !m.External() || online[s.Node] && s.AwayAt.IsZero() && m.MissingAt == 0
	}
	add := func(m *state.Media, temporary bool) {
		if b := m.Content.Blob; sizes[b.Size] && m.Within == nil && !m.Unhashed() && readable(m) && view.CheckIntact(m) == nil {
			found.Files = append(found.Files,
				api.KnownInput{ID: string(m.ID), Size: b.Size, SHA256: b.SHA256.String(), Temporary: temporary, Served: m.External()})
		}
	}
	for f := range view.TempFilesOf(c.UserID()) {
		if f.From == "" { // a result belongs to the client that waits for it
			add(new(f.AsMedia()), true)
		}
	}
	for m := range view.MediaOf(c.UserID()) {
		add(m, false)
	}
	return c.SendJSON(found)
}
