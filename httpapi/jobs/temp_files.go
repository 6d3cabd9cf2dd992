package jobs

import (
	"cmp"
	"context"
	"errors"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// tempFileOf returns a temporary file in API form.
func tempFileOf(f *state.TempFile) api.TempFile {
	return api.TempFile{
		ID: string(f.ID), Name: f.Name, Kind: f.Content.Kind, Size: f.Content.Blob.Size, SHA256: f.Content.Blob.Checksum(),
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
func (c call) tempFile(id string) (state.TempFile, error) { return c.ownedTempFile(c.UserID(), id) }

func (c call) ownedTempFile(owner state.UserID, id string) (state.TempFile, error) {
	if f, ok := c.View().TempFile(owner, state.MediaID(id)); ok {
		return f, nil
	}
	err := c.Refresh()
	if f, ok := c.View().TempFile(owner, state.MediaID(id)); ok {
		return f, nil
	}
	return state.TempFile{}, cmp.Or[error](err, state.ErrNoTempFile)
}

func (c call) sendTempFile() error {
	owner, allowed, err := c.downloader(api.TempFilePath(c.Param("id")))
	if err != nil {
		return err
	}
	f, err := c.ownedTempFile(owner, c.Param("id"))
	if err != nil {
		return err
	}
	return c.SendFile(f.AsMedia(), endpoint.SendOptions{Temporary: true, Embed: c.Caller().Linked, Allowed: func(view *state.View) bool {
		return hasFile(view, f.Owner, f.ID) && allowed(view)
	}})
}

// hasFile reports whether the owner has a temporary file, or has kept it. Keeping does not end a download.
func hasFile(view *state.View, owner state.UserID, id state.MediaID) bool {
	_, exists := view.TempFile(owner, id)
	item := view.Item(id)
	return exists || item != nil && item.Owner == owner
}

func (c call) signTempFile() error {
	f, err := c.tempFile(c.Param("id"))
	if err != nil {
		return err
	}
	return c.sendSigned(api.TempFilePath(string(f.ID)), f.Content.Duration)
}

// keepTempFile moves a temporary file into the library, even if the client stops waiting for its copies.
func (c call) keepTempFile() error {
	owner, id := c.UserID(), state.MediaID(c.Param("id"))
	// A file that is missing may have been kept already. The mesh remembers that.
	if _, err := c.tempFile(string(id)); err != nil && !errors.Is(err, state.ErrNotFound) {
		return err
	}
	if c.Keep == nil || c.View().Level() < state.FilmLevel {
		return state.Errorf(state.Conflict, "temporary files can be kept once all nodes are upgraded: download the file, and upload it to your library")
	}
	back := c.ReleaseView()
	m, index, err := c.Keep(context.WithoutCancel(c.R().Context()), owner, id)
	back()
	if err != nil {
		return err
	}
	c.Agreed(index)
	return c.SendJSON(api.KeptFile{ID: string(m.ID), Name: m.Name})
}

func (c call) deleteTempFile() error {
	f, err := c.tempFile(c.Param("id"))
	if err != nil {
		return err
	}
	return endpoint.Commit(c, state.RemoveTempFiles{Owner: f.Owner, IDs: []state.MediaID{f.ID}})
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
			add(new(f.AsMedia()), !f.Held)
		}
	}
	for m := range view.MediaOf(c.UserID()) {
		add(m, false)
	}
	return c.SendJSON(found)
}
