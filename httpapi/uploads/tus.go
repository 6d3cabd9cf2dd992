package uploads

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/tus/tusd/v2/pkg/handler"
	xslog "golang.org/x/exp/slog"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
	"malla/node/library"
	"malla/node/uploads"
)

// callKey is the context key for the call in requests passed to tusd.
type callKey struct{}

// A callHolder lets go of its call when that ends. tusd keeps a context for ten more seconds, and so would keep the call's view.
type callHolder struct{ call *call }

func callOf(ctx context.Context) *call { return ctx.Value(callKey{}).(*callHolder).call }

// newTus returns the handler for resumable uploads (tus 1.0.0). tusd implements the protocol,
// package upload stores the data, and finished uploads are imported.
func (s *Server) newTus() (http.Handler, error) {
	composer := s.manager.Tus(func(ctx context.Context) (by uploads.Credential, found string) {
		c := callOf(ctx)
		return c.Credential(c), c.Param("id")
	})
	h, err := handler.NewUnroutedHandler(handler.Config{
		StoreComposer: composer, BasePath: api.FilesPath, MaxSize: s.MaxUpload, DisableDownload: true,
		Cors:                      &handler.CorsConfig{Disable: true}, // CORS is handled by this package
		Logger:                    xslog.New(xslog.NewTextHandler(io.Discard, nil)),
		NetworkTimeout:            transfer.ReadStall,
		PreUploadCreateCallback:   beginUpload,
		PreFinishResponseCallback: finishUpload,
	})
	if err != nil {
		return nil, err
	}
	methods := map[string]http.HandlerFunc{"POST": h.PostFile, "HEAD": h.HeadFile, "PATCH": h.PatchFile, "DELETE": h.DelFile}
	return http.StripPrefix(api.FilesPath, h.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if serve := methods[r.Method]; serve != nil {
			serve(w, r)
			return
		}
		w.WriteHeader(http.StatusMethodNotAllowed)
	}))), nil
}

// resumable handles a tus request, here or on the node that has the upload.
func (c *call) resumable() error {
	c.RequestBody().SetPace(transfer.PartPace)
	whole := c.R().Header.Get("Upload-Concat") == "" // a part may also be joined to a file of the library
	if isTemporary(handler.ParseMetadataHeader(c.R().Header.Get("Upload-Metadata"))) {
		c.temporary = whole
		if err := c.View().CheckTempFiles(); err != nil {
			return err
		}
	} else if whole {
		c.allowWaiting()
	}
	size, _ := strconv.ParseInt(c.R().Header.Get("Upload-Length"), 10, 64) // tusd reports invalid values
	if err := c.checkSpace(size); size <= c.MaxUpload && err != nil {
		return err
	}
	if err := c.checkOwnSpace(size); c.temporary && c.R().Method == http.MethodPost && size <= c.MaxUpload && err != nil {
		return err
	}
	if c.isSingleRequestUpload(size) {
		return c.importSingleRequest(size)
	}
	id := c.Param("id")
	if id != "" {
		if answered, err := c.resumeElsewhere(id); answered || err != nil {
			return err
		}
	}
	holder := &callHolder{c}
	defer func() { holder.call = nil }()
	r := c.R().WithContext(context.WithValue(c.storeContext(), callKey{}, holder))
	if err := c.reserveDeferred(r, id, size); err != nil {
		return err
	}
	w := &tusWriter{ResponseWriter: c.W(), call: c, id: id}
	back := c.ReleaseView()
	c.tus.ServeHTTP(w, r)
	back()
	http.NewResponseController(c.W()).SetWriteDeadline(time.Time{}) // clear tusd's deadline; the connection is reused
	if c.R().Method == http.MethodPost && c.Status() >= 300 {
		c.manager.Release(c.R().Context(), c.uploadID) // the client does not know that the upload exists
	}
	return nil
}

// reserveDeferred reserves space for the data of a request to an upload with deferred length. told is the
// length, if this request declares it. r is the request that tusd reads from.
func (c *call) reserveDeferred(r *http.Request, id string, told int64) error {
	body := uploads.Growing{Body: r.Body, Owner: c.UserID(), ID: func() string { return cmp.Or(id, c.uploadID) }, Refuse: func(err error) error {
		_, _, err = refuseTus(c, err)
		return err
	}}
	switch r.Method {
	case http.MethodPost:
		if r.Header.Get("Upload-Defer-Length") == "" {
			return nil
		}
		body.Reserved = max(0, r.ContentLength) // reserved when the upload is created
	case http.MethodPatch:
		info, err := c.Store.Get(id)
		if err != nil || info.Size >= 0 {
			return nil // tusd reports the error; an upload of known length already has its space
		}
		if told > c.MaxUpload {
			return c.tooLarge()
		}
		now, _ := c.View().Upload(id)
		body.Offset, body.Reserved = info.Offset, max(now.Size, info.Offset+max(0, r.ContentLength))
		if told > 0 {
			body.Reserved = max(told, info.Offset)
		}
		if _, limited := c.View().LimitsOf(c.UserID()).Bytes.Max(); told > 0 || limited && body.Reserved > now.Size {
			if err := c.reserve(c.UserID(), id, body.Reserved); err != nil {
				return err
			}
		}
	default:
		return nil
	}
	r.Body = struct {
		io.Reader
		io.Closer
	}{c.manager.Grow(r.Context(), body), r.Body}
	return nil
}

// resumeElsewhere handles the cases that tusd cannot: another node has the upload, or it is
// complete and the client missed the final response. It reports whether it handled the request.
func (c *call) resumeElsewhere(id string) (bool, error) {
	ctx := c.R().Context()
	info, node, err := c.manager.Find(ctx, id, string(c.UserID()))
	if c.shouldStartOver(err) {
		c.manager.Backlog.GiveUp(c.UserID(), id)
		return true, api.StatusProblem(http.StatusGone, "this upload cannot continue while this node is offline: send the file again, and it will wait here")
	}
	c.temporary = info.Concat == upload.Whole && isTemporary(info.Meta)
	c.mayWait = c.mayWait && info.Concat == upload.Whole && info.Generation == 0 && !c.temporary
	switch {
	case err != nil:
		return true, err
	case node != "":
		return true, c.forward(node)
	case info.Named != upload.Named{} && c.R().Method == http.MethodDelete:
		return true, upload.ErrNotFound
	case info.Named != upload.Named{}:
		return true, c.sendImported(info.Named, info.Size)
	case info.Waits():
		return true, c.resumeWaiting(info)
	case info.Concat == upload.Partial && info.Complete() && !info.Finished && c.R().Method != http.MethodDelete:
		_, err := c.manager.Finish(ctx, id) // the request with the last byte failed to, and tusd tries only once
		return false, err
	case c.R().Method == http.MethodDelete || !info.AwaitsImport():
		return false, nil
	}
	// All bytes arrived, but the import could not be committed then. Retry it, also for HEAD: clients
	// take a full offset for success.
	done, err := c.importResumable(id)
	switch {
	case err != nil:
		return true, err
	case c.waits != nil:
		return true, c.sendWaiting()
	}
	return true, c.sendImported(done, info.Size)
}

// importResumable imports a complete upload even if the client has disconnected, or lets it wait.
func (c *call) importResumable(id string) (upload.Named, error) {
	done, index, err := c.importUpload(context.WithoutCancel(c.R().Context()), id)
	if err == nil {
		c.Agreed(index)
	}
	if err == nil || !c.mayWait || errors.Is(err, upload.ErrBusy) {
		return done, err
	}
	info, _ := c.Store.Get(id)
	file, failed := parseUploadMetadata(info.Meta)
	if failed == nil {
		file.Blob, failed = c.Store.Finish(c.storeContext(), id)
	}
	if failed != nil {
		return done, err
	}
	file.Owner, file.Replace = c.UserID(), info.Meta["replace"] == "true"
	return done, c.orWait(err, id, file)
}

// sendImported responds for an upload that is already in the library.
func (c *call) sendImported(m upload.Named, size int64) error {
	h := c.W().Header()
	for name, value := range importedHeaders(m) {
		h.Set(name, value)
	}
	h.Set("Tus-Resumable", "1.0.0")
	h.Set("Upload-Offset", strconv.FormatInt(size, 10))
	h.Set("Cache-Control", "no-store")
	if c.R().Method == http.MethodHead {
		h.Set("Upload-Length", strconv.FormatInt(size, 10))
		c.W().WriteHeader(http.StatusOK)
		return nil
	}
	c.W().WriteHeader(http.StatusNoContent)
	return nil
}

// uploadName returns the file name from the metadata of an upload.
func uploadName(meta map[string]string) string {
	name := cmp.Or(meta["filename"], meta["name"])
	return library.CleanName(name)
}

// isTemporary reports whether an upload with this metadata becomes a temporary file.
func isTemporary(meta map[string]string) bool { return meta["temporary"] == "true" }

// parseUploadMetadata parses the metadata of an upload.
func parseUploadMetadata(meta map[string]string) (state.Arrival, error) {
	file := state.Arrival{Name: uploadName(meta), Path: library.PathOf(meta[api.FolderMeta]), Beside: meta["beside"] == "true", Place: meta["place"] == "true"}
	if meta["loose"] != "true" { // a loose file's folder is not an album
		file.Album = meta[api.FolderMeta]
	}
	if state.CheckMediaName(file.Name) != nil {
		return file, state.InvalidField("Upload-Metadata", "must include filename, in base64")
	}
	if text := meta["written"]; text != "" {
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return file, state.InvalidField("Upload-Metadata", "must have a time such as 2026-05-06T07:08:09Z in written")
		}
		file.Written = at.UnixMilli()
	}
	if isTemporary(meta) {
		return state.Arrival{Name: file.Name, Written: file.Written, Temporary: true, Held: meta["held"] == "true"}, nil
	}
	if file.Path != "" {
		if err := state.CheckPath(file.Path); err != nil {
			return file, err
		}
	} else if file.Beside {
		return file, state.InvalidField("Upload-Metadata", "must include relativePath, in base64, for a non-media file")
	}
	if text := meta["seen"]; text != "" {
		seen, err := blobs.ParseRef(text)
		if err != nil {
			return file, state.InvalidField("Upload-Metadata", "must have a hexadecimal SHA-256 in seen")
		}
		file.Seen = seen
	}
	return file, nil
}

// beginUpload is tusd's pre-create hook. It rejects invalid uploads before any data is sent, and
// reserves space.
func beginUpload(hook handler.HookEvent) (handler.HTTPResponse, handler.FileInfoChanges, error) {
	c := callOf(hook.Context)
	if err := cmp.Or(c.checkCanImport(), c.checkOnline(hook.Upload.Size)); err != nil {
		return refuseTus(c, err)
	}
	if hook.Upload.IsFinal {
		// Its parts are read and hashed before the response.
		http.NewResponseController(c.W()).SetWriteDeadline(time.Time{}) // not supported by every connection
	}
	_, wrong := parseUploadMetadata(hook.Upload.MetaData)
	switch {
	case hook.Upload.IsPartial: // not a file, so it needs no name
	case wrong != nil:
		return refuseTus(c, wrong)
	case hook.Upload.Size == 0 && !hook.Upload.SizeIsDeferred:
		return refuseTus(c, state.InvalidField("Upload-Length", "is 0: the file is empty"))
	}
	id := upload.NewID()
	c.uploadID = id
	size := hook.Upload.Size
	if hook.Upload.SizeIsDeferred && c.R().Header.Get("Content-Type") == api.OffsetType {
		size = c.R().ContentLength
	}
	if hook.Upload.IsFinal {
		_, parts := c.manager.Reserved(hook.Upload.PartialUploads...) // it takes over their reservations
		size -= parts
	}
	if !hook.Upload.IsFinal || size > 0 {
		if err := c.reserve(c.UserID(), id, size); err != nil {
			return refuseTus(c, err)
		}
		c.ReleaseView() // reserving restored the view, and the data may come with this request
	}
	return handler.HTTPResponse{}, handler.FileInfoChanges{ID: id}, nil
}

// finishUpload is tusd's pre-finish hook. It imports a complete upload before the client gets the
// final response.
func finishUpload(hook handler.HookEvent) (handler.HTTPResponse, error) {
	if hook.Upload.IsPartial {
		return handler.HTTPResponse{}, nil
	}
	c := callOf(hook.Context)
	http.NewResponseController(c.W()).SetWriteDeadline(time.Time{}) // a long video may have to be read first
	done, err := c.importResumable(hook.Upload.ID)
	if err != nil {
		answer, _, err := refuseTus(c, err)
		return answer, err
	}
	if c.waits != nil {
		return handler.HTTPResponse{}, nil // tusWriter answers
	}
	return handler.HTTPResponse{Header: importedHeaders(done)}, nil
}

// refuseTus converts err to an error that tusd sends unchanged.
func refuseTus(c *call, err error) (handler.HTTPResponse, handler.FileInfoChanges, error) {
	p := problem.Of(err)
	if p.Status >= 500 {
		c.Env.Logger.Warn("upload failed", "req", c.ID(), "status", p.Status, "err", err)
	}
	return handler.HTTPResponse{}, handler.FileInfoChanges{}, handler.Error{
		ErrorCode: p.Type, Message: p.Detail,
		HTTPResponse: handler.HTTPResponse{StatusCode: p.Status, Body: string(problem.Body(p, c.ID())), Header: problem.Headers(p)},
	}
}

// importedHeaders returns the headers that identify the item created by an upload.
func importedHeaders(n upload.Named) handler.HTTPHeader {
	return handler.HTTPHeader{api.MediaIDHeader: n.Media, api.MediaNameHeader: url.PathEscape(n.Name)}
}
