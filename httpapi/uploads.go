package httpapi

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/dustin/go-humanize"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
	"malla/node/library"
	"malla/node/uploads"
)

const (
	maxParts     = 16        // form parts before the file
	maxFieldSize = 64 << 10  // bytes of a part that is not the file
	formBuffer   = 128 << 10 // read buffer size
	formOverhead = 256 << 10 // maximum bytes of a form besides the file
)

// upload accepts one file in the form part "file". It streams the data: the file is not held in
// memory, and is not added to the library until the last byte is stored.
func (c *call) upload() error {
	if err := c.api.checkCanImport(); err != nil {
		return err
	}
	c.allowWaiting()
	replace := false
	if text := c.Query("replace"); text != "" {
		var err error
		if replace, err = strconv.ParseBool(text); err != nil {
			return state.InvalidField("replace", "must be true or false")
		}
	}
	if c.r.ContentLength > c.api.cfg.MaxUpload+formOverhead {
		return c.tooLarge()
	}
	if err := c.api.checkSpace(c.r.ContentLength - formOverhead); err != nil {
		return err
	}
	c.w.reqBody.SetPace(transfer.FilePace)
	file, name, err := c.openFile()
	if err != nil {
		return err
	}
	var first [1]byte
	if n, err := io.ReadFull(file, first[:]); n == 0 && errors.Is(err, io.EOF) {
		return state.InvalidField(api.FilePart, "is empty: there is nothing in %q", name)
	} else if err != nil {
		return c.truncatedBody(err)
	}
	m, err := c.storeAndImport(state.Arrival{Owner: c.UserID(), Name: name, Replace: replace}, c.r.ContentLength-formOverhead, io.MultiReader(bytes.NewReader(first[:]), file), nil)
	if err != nil {
		return err
	}
	if c.waits != nil {
		return c.sendWaiting()
	}
	return c.SendJSON(api.Uploaded{OK: true, Name: m.Name, ID: string(m.ID), Item: c.api.items.Media(&m)})
}

// openFile finds the file in the form, and returns it with its name.
func (c *call) openFile() (io.Reader, string, error) {
	kind, params, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type"))
	switch {
	case kind != "multipart/form-data":
		return nil, "", api.StatusProblem(http.StatusUnsupportedMediaType, "send the file as multipart/form-data, in a part named %q", api.FilePart)
	case params["boundary"] == "":
		return nil, "", state.InvalidField("Content-Type", "has no boundary for multipart/form-data")
	case c.r.Header.Get("Content-Encoding") != "":
		return nil, "", api.StatusProblem(http.StatusUnsupportedMediaType, "compressed requests are not supported")
	}
	// Buffer the connection, because the multipart reader reads only 4 KiB at a time.
	parts := multipart.NewReader(bufio.NewReaderSize(c.r.Body, formBuffer), params["boundary"])
	for range maxParts {
		part, err := parts.NextRawPart()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, "", c.truncatedBody(err)
		}
		if part.FormName() != api.FilePart {
			if err := c.skip(part); err != nil {
				return nil, "", err
			}
			continue
		}
		name := cleanName(part)
		if err := state.CheckMediaName(name); err != nil {
			return nil, "", state.InvalidField(api.FilePart, "needs a filename")
		}
		return transfer.MarkErrors(part), name, nil
	}
	return nil, "", state.InvalidField(api.FilePart, "is missing: send the file in a part with this name")
}

// skip discards a part that is not the file.
func (c *call) skip(part *multipart.Part) error {
	n, err := io.Copy(io.Discard, io.LimitReader(part, maxFieldSize+1))
	if err != nil {
		return c.truncatedBody(err)
	}
	if n > maxFieldSize {
		return state.InvalidField(state.Shorten(part.FormName()), "is too long: send the file in a part named %q", api.FilePart)
	}
	return nil
}

// checkSpace returns an error if the mesh has no space for a file of that size. It is called before any
// data is sent.
func (a *API) checkSpace(size int64) error {
	if a.cfg.Room == nil || size <= 0 {
		return nil
	}
	if room := a.cfg.Room(); uint64(size) > room {
		return state.Errorf(state.Full, "this file is %s, but the mesh only has space for a file of %s: delete files and empty the trash, or add a node", humanize.Bytes(uint64(size)), humanize.Bytes(room))
	}
	return nil
}

// checkCanImport returns an error if this node cannot accept uploads.
func (a *API) checkCanImport() error {
	if a.cfg.Imports == nil {
		return nil
	}
	return a.cfg.Imports()
}

// storeAndImport stores src and adds it to the owner's library. A rejected upload leaves nothing behind.
// least is a lower bound of the size; if the request has no length, space is reserved as the data
// arrives. If the upload waits on this node, m is zero and c.waits is set.
func (c *call) storeAndImport(file state.Arrival, least int64, src io.Reader, marks endpoint.Marks) (m state.Media, err error) {
	arrive := c.importer(file)
	c.temporary = file.Temporary
	err = c.store(file.Owner, least, src, func(id string, blob blobs.Blob) error {
		file.Uploads = []string{id}
		if marks != nil {
			file.Put.Marks = marks(blob)
		}
		file.Blob = blob
		_, err := c.api.cfg.Uploads.Finish(context.WithoutCancel(c.r.Context()), id) // makes any copies that were left out
		if err == nil {
			m, err = c.importReceived(id, blob, file, arrive)
		}
		return c.orWait(err, id, file)
	})
	return m, err
}

// store reserves space, stores src, and calls name with the resulting blob.
func (c *call) store(owner state.UserID, least int64, src io.Reader, name func(id string, blob blobs.Blob) error) error {
	id := upload.NewID()
	c.uploadID = id
	if err := c.checkOnline(least); err != nil {
		return err
	}
	var reserving sync.WaitGroup
	if ctx := c.r.Context(); !c.api.uploads.Limited(owner) {
		// The record only lists the upload, so its bytes need not wait for a distant leader.
		reserving.Go(func() { _, _ = c.api.uploads.Reserve(ctx, owner, id, least) })
	} else if err := c.reserve(owner, id, least); err != nil {
		return err
	}
	if c.r.ContentLength < 0 {
		src = c.api.uploads.Grow(c.r.Context(), uploads.Growing{Body: src, Owner: owner, ID: func() string { return id }, Refuse: func(err error) error { return err }})
	}
	defer c.api.uploads.Release(c.r.Context(), id) // no effect if it was imported
	defer reserving.Wait()
	return c.write(id, src, func(id string, blob blobs.Blob) error {
		reserving.Wait()
		return name(id, blob)
	})
}

// reserve counts an upload towards the limits of its owner before its bytes arrive.
func (c *call) reserve(owner state.UserID, id string, size int64) error {
	index, err := c.api.uploads.Reserve(c.r.Context(), owner, id, size)
	if err == nil && index > 0 {
		c.Agreed(index)
	}
	return err
}

// write is like store for data that needs no reservation.
func (c *call) write(id string, src io.Reader, name func(id string, blob blobs.Blob) error) error {
	back := c.ReleaseView()
	blob, err := c.api.cfg.Uploads.Write(c.storeContext(), id, src, c.api.cfg.MaxUpload)
	back()
	return c.finishWrite(id, blob, err, name)
}

// finishWrite finishes storing an upload: it calls name with the blob, or converts err, the storage
// error.
func (c *call) finishWrite(id string, blob blobs.Blob, err error, name func(id string, blob blobs.Blob) error) error {
	switch {
	case errors.Is(err, blobs.ErrTooLarge):
		return c.tooLarge()
	case errors.Is(err, transfer.ErrBody):
		return c.truncatedBody(err)
	case err != nil:
		return fmt.Errorf("store an upload: %w", err)
	}
	if err := name(id, blob); err != nil {
		if refused := (*state.Error)(nil); errors.As(err, &refused) && !refused.Unsure {
			c.api.uploads.Discard(c.r.Context(), id) // the client has to start over
		}
		return err
	}
	if c.waits == nil {
		c.api.uploads.Forget(id)
	}
	return nil
}

// importReceived imports a completely received blob, even if the client has disconnected.
func (c *call) importReceived(id string, blob blobs.Blob, file state.Arrival, arrive importFunc) (state.Media, error) {
	file.Blob, file.Guest = blob, file.Owner != c.UserID()
	back := c.ReleaseView()
	m, index, err := c.api.importBlob(context.WithoutCancel(c.r.Context()), id, file, arrive)
	back()
	if err == nil {
		c.Agreed(index)
	}
	return m, err
}

// An importFunc adds a stored blob to a library, like [Config.Arrive].
type importFunc func(context.Context, state.Arrival) (state.Media, uint64, error)

// importer returns the import function for a request that starts now. Path-based clients replace
// whatever is at the path when the upload finishes. But after such a client disconnects, only the
// file that was there at the start may be replaced: the client may have sent the file again, or a
// newer one.
func (c *call) importer(file state.Arrival) importFunc {
	if file.Put == nil || file.Put.Over != nil {
		return c.api.addToLibrary
	}
	there := func() blobs.Ref {
		m, _ := c.api.cfg.State.View().FileAt(file.Owner, file.Path)
		return m.Content.Blob.SHA256
	}
	seen := there()
	return func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
		for {
			put := *one.Put
			put.Over, one.Put = &seen, &put
			m, index, err := c.api.addToLibrary(ctx, one)
			now := there()
			if !errors.Is(err, state.ErrConflict) || now == seen || c.r.Context().Err() != nil {
				return m, index, err
			}
			seen = now
		}
	}
}

// importBlob imports a stored upload. If it is definitely rejected, its data is discarded. If the
// outcome is unknown, the data stays, and garbage collection removes it if nothing references it.
func (a *API) importBlob(ctx context.Context, id string, one state.Arrival, arrive importFunc) (state.Media, uint64, error) {
	one.Upload = cmp.Or(one.Upload, id) // a multipart upload has its own id
	m, index, err := arrive(ctx, one)
	if err == nil {
		a.metrics.uploads.Inc()
		return m, index, nil
	}
	if isFinal(err) {
		a.uploads.Discard(ctx, id) // checks for itself whether a record references the data
		a.uploads.Release(ctx, one.Uploads...)
	}
	return m, index, err
}

// isFinal reports whether an upload was refused for good.
func isFinal(err error) bool {
	refused, is := errors.AsType[*state.Error](err)
	return is && slices.Contains([]state.Kind{state.Invalid, state.NotMedia, state.Denied, state.NotFound, state.Conflict, state.Full}, refused.Kind)
}

// addToLibrary adds an upload to its owner's library, replacing its space reservation.
func (a *API) addToLibrary(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if a.cfg.State.View().Level() < state.SettingsLevel {
		one.Uploads = nil
	}
	m, index, err := a.cfg.Arrive(ctx, one)
	if err != nil || !one.Place || m.Folder != "" {
		return m, index, err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTime)
	defer cancel()
	to := state.Placement{ID: m.ID, Path: library.DefaultPath(&m)}
	placed, _ := a.cfg.Proposer.Propose(ctx, state.PlaceFiles{Owner: m.Owner, Shelve: true, Files: []state.Placement{to}}) // otherwise the leader does it soon
	return m, max(index, placed.Index), nil
}

// defaultArrive is the default [Config.Arrive], which uses Library.Import. Import does not know about
// the reservation, so that is released first; otherwise the file would count twice.
func (a *API) defaultArrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if one.Temporary {
		return state.Media{}, 0, state.Errorf(state.Invalid, "this server does not accept temporary files")
	}
	a.uploads.Release(ctx, one.Uploads...)
	return a.cfg.Library.Import(ctx, one.Owner, one.Name, one.Blob, one.Replace)
}

func (c *call) tooLarge() error {
	return problem.TooLarge.With(fmt.Sprintf("the file is larger than the limit of %d bytes", c.api.cfg.MaxUpload))
}

// truncatedBody returns the client error for a body that ended early or could not be read.
func (c *call) truncatedBody(err error) error {
	c.api.cfg.Logger.Debug("upload interrupted", "req", c.w.id, "err", err)
	return transfer.Interrupted(err)
}

// unescapeName undoes how browsers escape file names (WHATWG, multipart/form-data).
var unescapeName = strings.NewReplacer("%22", `"`, "%0D", " ", "%0d", " ", "%0A", " ", "%0a", " ")

// cleanName returns the file name of a form part, without folders and forbidden characters.
func cleanName(part *multipart.Part) string {
	_, params, err := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
	if err != nil {
		return ""
	}
	return library.CleanName(unescapeName.Replace(params["filename"]))
}
