package sender

import (
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"strconv"

	"malla/httpapi/api"
)

// tus sends a file in two halves. Like any general tus client, it asks for the offset if the last
// request fails, and takes a full offset for success.
type tus struct {
	async       bool
	losesAnswer bool // to its last request
}

func (w tus) send(s Sender, ctx context.Context, f File) (Outcome, error) {
	target, size, half := api.FilesPath, strconv.Itoa(len(f.Data)), len(f.Data)/2
	ask := func(method string, header http.Header, body []byte) (*http.Response, error) {
		header.Set("Tus-Resumable", "1.0.0")
		header.Set("Authorization", "Bearer "+s.Token)
		if w.async {
			header.Set("Prefer", api.RespondAsync)
		}
		res, _, err := s.do(ctx, request{method: method, target: target, header: header, body: body})
		return res, err
	}
	patch := func(from, to int) (*http.Response, error) {
		return ask(http.MethodPatch, http.Header{"Content-Type": {api.OffsetType}, "Upload-Offset": {strconv.Itoa(from)}}, f.Data[from:to])
	}
	encode := base64.StdEncoding.EncodeToString
	meta := "filename " + encode([]byte(f.Name)) + "," + api.FolderMeta + " " + encode([]byte(f.Path()))
	res, err := ask(http.MethodPost, http.Header{"Upload-Length": {size}, "Upload-Metadata": {meta}}, nil)
	if err != nil {
		return Failed, err
	}
	target = res.Header.Get("Location")
	if _, err := patch(0, half); err != nil {
		return Failed, err
	}
	s.beforeLast()
	if res, err = patch(half, len(f.Data)); err != nil || w.losesAnswer {
		res, err = ask(http.MethodHead, http.Header{}, nil)
	}
	switch {
	case err != nil:
		return Failed, err
	case w.async && res.StatusCode == http.StatusAccepted:
		return Waiting, nil
	case res.Header.Get("Upload-Offset") != size:
		return Failed, errors.New("the upload is incomplete")
	}
	return Stored, nil
}
