package uploads

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/tus/tusd/v2/pkg/handler"

	"malla/blobs/upload"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
)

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
	if w.unclear = status == http.StatusBadRequest && w.call.R().Method != http.MethodHead; !w.unclear {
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
	if transfer.IsTimeout(w.call.RequestBody().Failed()) {
		problem.Write(w.ResponseWriter, transfer.ErrTooSlow, w.call.ID())
		return
	}
	if errors.Is(w.call.RequestBody().Failed(), transfer.ErrUploadRevoked) {
		problem.Write(w.ResponseWriter, problem.Of(transfer.ErrUploadRevoked), w.call.ID())
		return
	}
	detail := cmp.Or(tusDetails[status], http.StatusText(status))
	p := api.StatusProblem(status, "%s", detail)
	if status == http.StatusServiceUnavailable || status == http.StatusLocked {
		p.RetryAfter = problem.Unavailable.Retry
	}
	problem.Write(w.ResponseWriter, p, w.call.ID())
}

// feignsSuccess reports whether a response has the full offset of an upload that is not in the
// library. That happens if another request brought the last bytes while this one waited for its turn.
func (w *tusWriter) feignsSuccess(h http.Header) bool {
	info, _ := w.call.Store.Get(w.id)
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
	if info, err := w.call.Store.Get(w.id); err == nil && !info.Finished {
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
