package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"

	"malla/blobs/files"
)

// Upload sends a file in a single request. Size is the length of r, or negative if unknown.
// Progress, if not nil, is called with the number of bytes sent.
func (c *Client) Upload(ctx context.Context, name string, r io.Reader, size int64, progress func(sent int64)) (Uploaded, error) {
	var form bytes.Buffer
	w := multipart.NewWriter(&form)
	if _, err := w.CreateFormFile(FilePart, files.ReadableName(name)); err != nil {
		return Uploaded{}, err
	}
	head := bytes.Clone(form.Bytes())
	form.Reset()
	if err := w.Close(); err != nil {
		return Uploaded{}, err
	}
	whole := int64(-1)
	if size >= 0 {
		whole = int64(len(head)) + size + int64(form.Len())
	}
	res, err := c.send(ctx, c.preferAsync(request{
		method: http.MethodPost, path: "/upload", header: http.Header{"Content-Type": {w.FormDataContentType()}},
		stream: io.MultiReader(bytes.NewReader(head), &countingReader{src: r, report: progress}, &form), size: whole,
	}))
	if err != nil {
		return Uploaded{}, err
	}
	defer res.Body.Close()
	var done Uploaded
	if err := json.NewDecoder(res.Body).Decode(&done); err != nil {
		return done, fmt.Errorf("upload %q: read the response: %w", name, err)
	}
	if res.StatusCode == http.StatusAccepted {
		done.Item, _, err = c.uploaded(ctx, File{Name: done.Name, Size: max(0, size)}, res.Header)
	}
	return done, err
}

// Content is an opened item. The caller must close Body.
type Content struct {
	Body io.ReadCloser // from the requested offset to the end
	Size int64         // of the whole item, in bytes
	Type string        // MIME type
	ETag string        // of the whole item; equal content has the same ETag
}

// Look downloads a preview, given the URL in Poster, Thumbs or Waveform of an item.
func (c *Client) Look(ctx context.Context, address string) ([]byte, error) {
	res, err := c.send(ctx, request{method: http.MethodGet, path: address})
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	data, err := io.ReadAll(res.Body)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", address, err)
	}
	return data, nil
}

// ErrChanged means that an item's content changed during its download.
var ErrChanged = errors.New("the file was replaced during the download: start again")

// Open opens an item for reading at the offset from.
func (c *Client) Open(ctx context.Context, ref string, from int64) (*Content, error) {
	return c.open(ctx, mediaPath(ref), from, "")
}

// open is like Open, but can resume: at an offset above zero it returns ErrChanged if etag is set
// and no longer matches.
func (c *Client) open(ctx context.Context, path string, from int64, etag string) (*Content, error) {
	a := request{method: http.MethodGet, path: path, header: http.Header{}}
	if from > 0 {
		a.header.Set("Range", fmt.Sprintf("bytes=%d-", from))
		if etag != "" {
			a.header.Set("If-Range", etag)
		}
	}
	res, err := c.send(ctx, a)
	if err != nil {
		return nil, err
	}
	content := &Content{Body: res.Body, Size: res.ContentLength, Type: res.Header.Get("Content-Type"), ETag: res.Header.Get("ETag")}
	if from > 0 {
		if res.StatusCode != http.StatusPartialContent {
			res.Body.Close()
			return nil, ErrChanged
		}
		_, whole, _ := strings.Cut(res.Header.Get("Content-Range"), "/")
		if content.Size, err = strconv.ParseInt(whole, 10, 64); err != nil {
			res.Body.Close()
			return nil, fmt.Errorf("download %q: no size in %q", path, res.Header.Get("Content-Range"))
		}
	}
	return content, nil
}

// Download writes an item to dst, starting at the offset from. It resumes after a broken
// connection, on another node if there is one. Progress, if not nil, is called with the current
// offset and the total size. Download returns the offset it reached, which on success is the size
// of the item.
func (c *Client) Download(ctx context.Context, ref string, dst io.Writer, from int64, progress func(at, size int64)) (int64, error) {
	at, err := c.download(ctx, mediaPath(ref), dst, from, progress)
	if StatusOf(err) == http.StatusRequestedRangeNotSatisfiable {
		if m, infoErr := c.Info(ctx, ref); infoErr == nil && m.Size == at {
			return at, nil // already complete
		}
	}
	return at, err
}

func (c *Client) download(ctx context.Context, path string, dst io.Writer, from int64, progress func(at, size int64)) (int64, error) {
	at, etag := from, ""
	var tries backoff
	for {
		n, err := c.downloadPart(ctx, path, dst, at, &etag, progress)
		if at += n; n > 0 {
			tries.failures = 0
		}
		if err == nil {
			return at, nil
		}
		if local, ok := errors.AsType[*writeError](err); ok {
			return at, local.error
		}
		if err := tries.wait(ctx, err); err != nil {
			return at, err
		}
	}
}

// writeError marks an error from dst, as opposed to a network error.
type writeError struct{ error }

// Save writes an item to dst with its edited tags embedded. It does not resume after a broken
// connection.
func (c *Client) Save(ctx context.Context, ref string, dst io.Writer) error {
	res, err := c.send(ctx, request{method: http.MethodGet, path: mediaPath(ref) + "?download=1"})
	if err != nil {
		return err
	}
	defer res.Body.Close()
	_, err = io.Copy(dst, res.Body)
	return err
}

func (c *Client) downloadPart(ctx context.Context, path string, dst io.Writer, at int64, etag *string, progress func(at, size int64)) (int64, error) {
	content, err := c.open(ctx, path, at, *etag)
	if err != nil {
		return 0, err
	}
	defer content.Body.Close()
	if *etag != "" && content.ETag != *etag {
		return 0, ErrChanged
	}
	*etag = content.ETag
	var n int64
	buf := make([]byte, 128<<10)
	for {
		read, err := content.Body.Read(buf)
		if read > 0 {
			if _, err := dst.Write(buf[:read]); err != nil {
				return n, &writeError{err}
			}
			n += int64(read)
			if progress != nil {
				progress(at+n, content.Size)
			}
		}
		switch {
		case err == io.EOF && at+n < content.Size:
			return n, io.ErrUnexpectedEOF
		case err == io.EOF:
			return n, nil
		case err != nil && ctx.Err() != nil:
			return n, ctx.Err()
		case err != nil:
			return n, fmt.Errorf("%w: %w", io.ErrUnexpectedEOF, err)
		}
	}
}
