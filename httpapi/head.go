package httpapi

import (
	"net/http"
	"strconv"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/problem"
)

// A head is the kind of a HEAD request, or "" for other requests. GET handlers serve both. For
// HEAD, their output is only counted, and the header is then sent with that length.
type head string

const (
	headOfAny    head = "any"
	headOfUpload head = "upload"         // asks for the offset of an upload
	headByPost   head = "upload by POST" // the same by method override; the client expects a body
)

// methodHeader carries the intended method for clients that cannot send it (tus 1.0.0).
const methodHeader = "X-HTTP-Method-Override"

// applyMethodOverride applies the method override to upload requests, and returns the kind of HEAD request.
func applyMethodOverride(r *http.Request) head {
	upload := len(r.URL.Path) > len(api.FilesPath) && strings.HasPrefix(r.URL.Path, api.FilesPath)
	switch {
	case r.Method == http.MethodHead && upload:
		return headOfUpload
	case r.Method == http.MethodHead:
		return headOfAny
	case r.Method != http.MethodPost || !upload:
		return ""
	}
	switch method := strings.ToUpper(r.Header.Get(methodHeader)); method {
	case http.MethodHead:
		r.Method = method
		return headByPost
	case http.MethodPatch, http.MethodDelete:
		r.Method = method
	}
	return ""
}

// status returns the status to send. When a tus HEAD fails with anything but 423, clients restart
// the upload, so temporary errors become 423.
func (h head) status(status int) int {
	if (h == headOfUpload || h == headByPost) && (status >= 500 || status == http.StatusTooManyRequests) {
		return http.StatusLocked
	}
	return status
}

// sendHead sends the header of a HEAD response after the handler has finished.
func (w *response) sendHead() {
	h := w.Header()
	switch {
	case w.head == headByPost:
		h.Set("Content-Length", "0")
	case h.Get("Content-Length") == "" && w.bytes > 0:
		h.Set("Content-Length", strconv.FormatInt(w.bytes, 10))
	}
	if w.status == http.StatusLocked {
		h.Set("Retry-After", strconv.Itoa(int(problem.Locked.Retry.Seconds())))
	}
	w.bytes = 0
	w.sendHeader()
}
