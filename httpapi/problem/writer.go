package problem

import (
	"cmp"
	"io"
	"net/http"

	"malla/httpapi/api"
)

// Writer converts the plain-text errors of other handlers (the pages, the standard library)
// to problem responses.
type Writer struct {
	http.ResponseWriter
	RequestID string
	Custom    func(*api.Problem) bool // custom error writer, which returns false to decline; may be nil

	swallow bool // a problem was sent, so the handler's body is discarded
}

func (w *Writer) WriteHeader(status int) {
	if status < 400 || w.swallow {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	w.swallow = true
	details := map[int]string{
		http.StatusNotFound:                     "there is nothing at this address",
		http.StatusMethodNotAllowed:             "this address does not accept that method",
		http.StatusRequestedRangeNotSatisfiable: "the requested range is beyond the end of the file",
		http.StatusPreconditionFailed:           "the file has changed",
	}
	detail := cmp.Or(details[status], http.StatusText(status))
	p := api.StatusProblem(status, "%s", detail)
	if w.Custom == nil || !w.Custom(p) {
		Write(w.ResponseWriter, p, w.RequestID)
	}
}

func (w *Writer) Write(b []byte) (int, error) {
	if w.swallow {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom implements [io.ReaderFrom] by delegating to the wrapped writer.
func (w *Writer) ReadFrom(src io.Reader) (int64, error) {
	if w.swallow {
		return io.Copy(io.Discard, src)
	}
	return io.Copy(w.ResponseWriter, src)
}

// Unwrap lets [http.ResponseController] reach the connection.
func (w *Writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }
