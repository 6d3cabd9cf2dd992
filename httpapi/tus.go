package httpapi

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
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

func callOf(ctx context.Context) *call {
	c, _ := ctx.Value(callKey{}).(*call)
	return c
}

// newTus returns the handler for resumable uploads (tus 1.0.0). tusd implements the protocol,
// package upload stores the data, and finished uploads are imported.
func (a *API) newTus() (http.Handler, error) {
	composer := a.uploads.Tus(func(ctx context.Context) (by uploads.Credential, found string) {
		c := callOf(ctx)
		return c.credential(), c.Param("id")
	})
	h, err := handler.NewUnroutedHandler(handler.Config{
		StoreComposer: composer, BasePath: api.FilesPath, MaxSize: a.cfg.MaxUpload, DisableDownload: true,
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
	c.w.reqBody.SetPace(transfer.PartPace)
	whole := c.r.Header.Get("Upload-Concat") == "" // a part may also be joined to a file of the library
	if isTemporary(handler.ParseMetadataHeader(c.r.Header.Get("Upload-Metadata"))) {
		c.temporary = whole
		if err := c.view.CheckTempFiles(); err != nil {
			return err
		}
	} else if whole {
		c.allowWaiting()
	}
	size, _ := strconv.ParseInt(c.r.Header.Get("Upload-Length"), 10, 64) // tusd reports invalid values
	if err := c.api.checkSpace(size); size <= c.api.cfg.MaxUpload && err != nil {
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
	r := c.r.WithContext(context.WithValue(c.storeContext(), callKey{}, c))
	if err := c.reserveDeferred(r, id, size); err != nil {
		return err
	}
	w := &tusWriter{ResponseWriter: c.w, call: c, id: id}
	back := c.ReleaseView()
	c.api.tus.ServeHTTP(w, r)
	back()
	http.NewResponseController(c.w).SetWriteDeadline(time.Time{}) // clear tusd's deadline; the connection is reused
	if c.r.Method == http.MethodPost && c.w.status >= 300 {
		c.api.uploads.Release(c.r.Context(), c.uploadID) // the client does not know that the upload exists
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
		info, err := c.api.cfg.Uploads.Get(id)
		if err != nil || info.Size >= 0 {
			return nil // tusd reports the error; an upload of known length already has its space
		}
		if told > c.api.cfg.MaxUpload {
			return c.tooLarge()
		}
		now, _ := c.view.Upload(id)
		body.Offset, body.Reserved = info.Offset, max(now.Size, info.Offset+max(0, r.ContentLength))
		if told > 0 {
			body.Reserved = max(told, info.Offset)
		}
		if _, limited := c.view.LimitsOf(c.UserID()).Bytes.Max(); told > 0 || limited && body.Reserved > now.Size {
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
	}{c.api.uploads.Grow(r.Context(), body), r.Body}
	return nil
}

// resumeElsewhere handles the cases that tusd cannot: another node has the upload, or it is
// complete and the client missed the final response. It reports whether it handled the request.
func (c *call) resumeElsewhere(id string) (bool, error) {
	ctx := c.r.Context()
	info, node, err := c.api.uploads.Find(ctx, id, string(c.UserID()))
	if c.shouldStartOver(err) {
		c.api.Backlog().GiveUp(c.UserID(), id)
		return true, api.StatusProblem(http.StatusGone, "this upload cannot continue while this node is offline: send the file again, and it will wait here")
	}
	c.temporary = info.Concat == upload.Whole && isTemporary(info.Meta)
	c.mayWait = c.mayWait && info.Concat == upload.Whole && info.Generation == 0 && !c.temporary
	switch {
	case err != nil:
		return true, err
	case node != "":
		return true, c.forward(node)
	case info.Named != upload.Named{} && c.r.Method == http.MethodDelete:
		return true, upload.ErrNotFound
	case info.Named != upload.Named{}:
		return true, c.sendImported(info.Named, info.Size)
	case info.Waits():
		return true, c.resumeWaiting(info)
	case info.Concat == upload.Partial && info.Complete() && !info.Finished && c.r.Method != http.MethodDelete:
		_, err := c.api.uploads.Finish(ctx, id) // the request with the last byte failed to, and tusd tries only once
		return false, err
	case c.r.Method == http.MethodDelete || !info.AwaitsImport():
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
	done, index, err := c.api.importUpload(context.WithoutCancel(c.r.Context()), id)
	if err == nil {
		c.Agreed(index)
	}
	if err == nil || !c.mayWait || errors.Is(err, upload.ErrBusy) {
		return done, err
	}
	info, _ := c.api.cfg.Uploads.Get(id)
	file, failed := parseUploadMetadata(info.Meta)
	if failed == nil {
		file.Blob, failed = c.api.cfg.Uploads.Finish(c.storeContext(), id)
	}
	if failed != nil {
		return done, err
	}
	file.Owner, file.Replace = c.UserID(), info.Meta["replace"] == "true"
	return done, c.orWait(err, id, file)
}

// NameUpload imports a completely received resumable upload into its owner's library. Normally the
// request with the last byte does that, but it may have ended early or arrived while the mesh had
// no quorum.
func (a *API) NameUpload(ctx context.Context, id string) error {
	_, _, err := a.importUpload(ctx, id)
	return err
}

// importUpload imports a completely received upload. It returns [upload.ErrBusy] if the import is
// already in progress.
func (a *API) importUpload(ctx context.Context, id string) (upload.Named, uint64, error) {
	if _, busy := a.importing.LoadOrStore(id, struct{}{}); busy {
		return upload.Named{}, 0, upload.ErrBusy
	}
	defer a.importing.Delete(id)
	info, err := a.cfg.Uploads.Get(id)
	if errors.Is(err, upload.ErrNotFound) {
		err = upload.ErrMoved // it was here a moment ago
	}
	if err != nil {
		return upload.Named{}, 0, err
	}
	if info.Named != (upload.Named{}) {
		return info.Named, a.cfg.State.View().Index(), nil // another request was faster
	}
	if info.Waits() {
		return upload.Named{}, 0, upload.ErrBusy // the backlog imports it
	}
	file, err := parseUploadMetadata(info.Meta)
	if err != nil {
		return upload.Named{}, 0, err
	}
	if file.Blob, err = a.uploads.Finish(blobs.Temporary(ctx, file.Temporary), id); err != nil {
		return upload.Named{}, 0, err
	}
	file.Owner, file.Uploads, file.Replace = state.UserID(info.Owner), append([]string{id}, info.Parts...), info.Meta["replace"] == "true" && !a.superseded(info.Info, file.Path)
	m, index, err := a.importBlob(ctx, id, file, a.addToLibrary)
	if err != nil {
		return upload.Named{}, 0, err
	}
	done := upload.Named{Media: string(m.ID), Name: m.Name}
	a.uploads.SetNamed(ctx, id, done)
	return done, index, nil
}

// superseded reports whether a much newer file has taken the upload's name or path. That happens
// when a node imports an upload after being offline for days. Both files are kept then.
func (a *API) superseded(i upload.Info, path string) bool {
	view, owner := a.cfg.State.View(), state.UserID(i.Owner)
	there, ok := view.MediaByName(owner, uploadName(i.Meta))
	if path != "" {
		there, ok = view.FileAt(owner, path)
	}
	begun := a.cfg.Now().Add(-time.Since(i.Created)) // the record uses this machine's clock, which may be wrong
	return ok && there.CreatedAt.After(begun.Add(time.Hour))
}

// sendImported responds for an upload that is already in the library.
func (c *call) sendImported(m upload.Named, size int64) error {
	h := c.w.Header()
	for name, value := range importedHeaders(m) {
		h.Set(name, value)
	}
	h.Set("Tus-Resumable", "1.0.0")
	h.Set("Upload-Offset", strconv.FormatInt(size, 10))
	h.Set("Cache-Control", "no-store")
	if c.r.Method == http.MethodHead {
		h.Set("Upload-Length", strconv.FormatInt(size, 10))
		c.w.WriteHeader(http.StatusOK)
		return nil
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// uploadName returns the file name from the metadata of an upload.
func uploadName(meta map[string]string) string {
	name := meta["filename"]
	if name == "" {
		name = meta["name"]
	}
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
	if isTemporary(meta) {
		return state.Arrival{Name: file.Name, Temporary: true}, nil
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
	if text := meta["written"]; text != "" {
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return file, state.InvalidField("Upload-Metadata", "must have a time such as 2026-05-06T07:08:09Z in written")
		}
		file.Written = at.UnixMilli()
	}
	return file, nil
}

// beginUpload is tusd's pre-create hook. It rejects invalid uploads before any data is sent, and
// reserves space.
func beginUpload(hook handler.HookEvent) (handler.HTTPResponse, handler.FileInfoChanges, error) {
	c := callOf(hook.Context)
	if err := cmp.Or(c.api.checkCanImport(), c.checkOnline(hook.Upload.Size)); err != nil {
		return refuseTus(c, err)
	}
	if hook.Upload.IsFinal {
		// Its parts are read and hashed before the response.
		http.NewResponseController(c.w).SetWriteDeadline(time.Time{}) // not supported by every connection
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
	if hook.Upload.SizeIsDeferred && c.r.Header.Get("Content-Type") == api.OffsetType {
		size = c.r.ContentLength
	}
	if hook.Upload.IsFinal {
		_, parts := c.api.uploads.Reserved(hook.Upload.PartialUploads...) // it takes over their reservations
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
	http.NewResponseController(c.w).SetWriteDeadline(time.Time{}) // a long video may have to be read first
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
		c.api.cfg.Logger.Warn("upload failed", "req", c.w.id, "status", p.Status, "err", err)
	}
	return handler.HTTPResponse{}, handler.FileInfoChanges{}, handler.Error{
		ErrorCode: p.Type, Message: p.Detail,
		HTTPResponse: handler.HTTPResponse{StatusCode: p.Status, Body: string(problem.Body(p, c.ID())), Header: problem.Headers(p)},
	}
}

// tusWriter adapts tusd's responses. It converts errors to problems, replaces absolute URLs (which
// would contain whatever host the client claimed) with paths, and adds the expiry time.
type tusWriter struct {
	http.ResponseWriter
	call    *call
	id      string // upload id; "" until it is known
	swallow bool   // another response was sent, so tusd's body is discarded
	unclear bool   // tusd sent the status 400, and its body will tell why
}

// tusDetails maps the statuses of tusd's own errors to messages.
var tusDetails = map[int]string{
	http.StatusBadRequest:            "this is not a valid tus 1.0.0 request: a header is missing or wrong",
	http.StatusNotFound:              problem.Of(upload.ErrNotFound).Detail,
	http.StatusRequestTimeout:        "the request broke off: get the offset with HEAD, and send the rest",
	http.StatusConflict:              "the upload is at a different offset: get it with HEAD",
	http.StatusPreconditionFailed:    "the Tus-Resumable header must be 1.0.0",
	http.StatusRequestEntityTooLarge: "the upload exceeds its declared length or the size limit",
	http.StatusLocked:                problem.Of(upload.ErrBusy).Detail,
	http.StatusInsufficientStorage:   "the mesh does not have enough storage for this file",
	http.StatusServiceUnavailable:    "too few nodes can be reached: try again in a moment",
}

func (w *tusWriter) WriteHeader(status int) {
	h := w.Header()
	if w.call.waits != nil {
		w.swallow = true
		w.call.sendWaiting() // its body always encodes
		return
	}
	if status < 400 {
		if w.amend(h); w.feignsSuccess(h) {
			status = http.StatusLocked
			h.Del("Upload-Offset")
		}
	}
	if status < 400 {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	if h.Get("Content-Type") == "application/problem+json" {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	if w.unclear = status == http.StatusBadRequest && w.call.r.Method != http.MethodHead; !w.unclear {
		w.refuse(status)
	}
}

// statusOfTusError returns the status for the body of a 400 from tusd. That includes requests that
// only broke off, although clients give up an upload after 400.
func statusOfTusError(body string) int {
	switch code, _, _ := strings.Cut(body, ":"); code {
	case handler.ErrUploadInterrupted.ErrorCode:
		return http.StatusLocked
	case handler.ErrUnexpectedEOF.ErrorCode:
		return http.StatusRequestTimeout
	}
	return http.StatusBadRequest
}

// refuse sends a problem in place of tusd's error.
func (w *tusWriter) refuse(status int) {
	w.swallow = true
	if transfer.IsTimeout(w.call.w.reqBody.Failed()) {
		problem.Write(w.ResponseWriter, transfer.ErrTooSlow, w.call.ID())
		return
	}
	if errors.Is(w.call.w.reqBody.Failed(), transfer.ErrUploadRevoked) {
		problem.Write(w.ResponseWriter, problem.Of(transfer.ErrUploadRevoked), w.call.ID())
		return
	}
	detail := tusDetails[status]
	if detail == "" {
		detail = http.StatusText(status)
	}
	p := api.StatusProblem(status, "%s", detail)
	if status == http.StatusServiceUnavailable || status == http.StatusLocked {
		p.RetryAfter = problem.Unavailable.Retry
	}
	problem.Write(w.ResponseWriter, p, w.call.ID())
}

// feignsSuccess reports whether a response has the full offset of an upload that is not in the
// library. That happens if another request brought the last bytes while this one waited for its turn.
func (w *tusWriter) feignsSuccess(h http.Header) bool {
	info, _ := w.call.api.cfg.Uploads.Get(w.id)
	return info.AwaitsImport() && h.Get(api.MediaIDHeader) == "" && h.Get("Upload-Offset") == strconv.FormatInt(info.Size, 10)
}

// amend completes the headers of a successful response.
func (w *tusWriter) amend(h http.Header) {
	if extensions := h.Get("Tus-Extension"); extensions != "" && !strings.Contains(extensions, "expiration") {
		h.Set("Tus-Extension", extensions+",expiration")
	}
	if u, err := url.Parse(h.Get("Location")); err == nil && strings.HasPrefix(u.Path, api.FilesPath) {
		h.Set("Location", u.Path)
		w.id = strings.TrimPrefix(u.Path, api.FilesPath)
	}
	if w.id == "" {
		return
	}
	if info, err := w.call.api.cfg.Uploads.Get(w.id); err == nil && !info.Finished {
		h.Set("Upload-Expires", info.Expires().UTC().Format(http.TimeFormat))
	}
}

func (w *tusWriter) Write(b []byte) (int, error) {
	if w.unclear && !w.swallow {
		w.refuse(statusOfTusError(string(b)))
	}
	if w.swallow {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *tusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// importedHeaders returns the headers that identify the item created by an upload.
func importedHeaders(n upload.Named) handler.HTTPHeader {
	return handler.HTTPHeader{api.MediaIDHeader: n.Media, api.MediaNameHeader: url.PathEscape(n.Name)}
}
