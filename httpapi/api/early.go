package api

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"path"
)

// MaxTail is the most bytes that [Client.SendTail] may send.
const MaxTail = 64 << 20

// EarlyInput is the response to the end of a file that is still being uploaded. It has one of its fields.
type EarlyInput struct {
	InputFile string `json:"input_file,omitempty"` // for temporary conversions, until the upload is complete
	TailBytes int64  `json:"tail_bytes,omitempty"` // the end was too short: send this many bytes
}

// SendTail sends the last n bytes of a film whose temporary upload is at location, so that its conversion can begin.
func (c *Client) SendTail(ctx context.Context, location string, tail io.Reader, n int64) (early EarlyInput, err error) {
	header := http.Header{"Accept": {"application/json"}, "Content-Type": {"application/octet-stream"}}
	at := FilesPath + url.PathEscape(path.Base(location)) + "/tail"
	err = c.receive(ctx, request{method: http.MethodPut, path: at, header: header, stream: tail, size: n}, &early)
	return early, err
}
