package api

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// File is a file to be uploaded resumably.
type File struct {
	Name string
	Body io.ReadSeeker
	Size int64  // bytes
	Path string // path in the library, including the uploaded folder, such as Artist/Album/song.mp3. Missing tags are derived from it

	Written time.Time // modification time; zero if unknown
	Loose   bool      // its folder is not an album
	Beside  bool      // it is a sidecar file, such as a cover, subtitles or a booklet
	Replace bool      // replace the file with the same path or name
	Place   bool      // without Path: give it a path at once, not within a few seconds
	Seen    string    // hex SHA-256 of the library's version that this file is based on; empty if unknown

	Temporary bool // it becomes a [TempFile]; the result then has only its ID, name and size

	Location string                // URL of an earlier upload to resume; "": start a new one
	Started  func(location string) // called with the URL at which this upload can be resumed; may be nil
	Progress func(sent int64)      // called with the number of bytes uploaded; may be nil
	Moved    func(node string)     // called when the upload continues at another node; may be nil
	Limited  func(size int64)      // called once if a proxy rejects requests of this size and smaller ones are used; may be nil
}

// maxUploadFailures is the number of consecutive failures without progress that end an upload.
// That gives a mesh more than half a minute to recover from losing a node.
const maxUploadFailures = 10

// maxLockedRetries is how often a node may report that it is still processing the upload. A video without
// an index at either end is read in full before it is added to the library.
const maxLockedRetries = 90

// Bounds of the request size after a proxy has rejected a request as too large.
const (
	maxRequestBytes = 64 << 20 // bytes
	leastOfPiece    = 64 << 10
)

// UploadFile uploads a file with the resumable protocol tus 1.0.0. If the network or the node
// fails, it resumes without sending data twice, at the next node if necessary. If it gives up, call
// it again with Location set to resume.
func (c *Client) UploadFile(ctx context.Context, f File) (Media, error) {
	location, piece := f.Location, f.Size
	tries, locked := backoff{maxFailures: maxUploadFailures}, backoff{maxFailures: maxLockedRetries}
	for {
		m, err := c.tryUpload(ctx, f, &location, piece, &tries)
		if err == nil {
			return m, nil
		}
		if p := new(Problem); errors.As(err, &p) && p.Type == ProblemType+KindProxyLimit && piece > leastOfPiece {
			if piece == f.Size && f.Limited != nil {
				f.Limited(piece)
			}
			piece = min(piece/2, maxRequestBytes)
			continue
		}
		if isGone(err) && location != "" {
			location = "" // expired or canceled
			continue
		}
		if StatusOf(err) == http.StatusConflict && tries.failures < maxUploadFailures {
			tries.failures++ // another node took over, starting at the last stored chunk
			continue
		}
		if StatusOf(err) == http.StatusLocked {
			if err := locked.wait(ctx, err); err != nil {
				return Media{}, err
			}
			location = c.nextLocation(location) // this node may only be waiting for others; try the next
			continue
		}
		next := c.nextLocation(location)
		if Transient(err) && next != location {
			location = next
			if f.Moved != nil {
				f.Moved(hostOf(next))
			}
		}
		if err := tries.wait(ctx, err); err != nil {
			return Media{}, err
		}
	}
}

// CancelUpload removes an unfinished upload, and frees its storage.
func (c *Client) CancelUpload(ctx context.Context, location string) error {
	res, err := c.tus(ctx, http.MethodDelete, location, nil, nil, 0)
	if err != nil {
		return err
	}
	return res.Body.Close()
}

// tryUpload makes one attempt at an upload. A file of at most one chunk is sent with the creation
// request, so there is nothing to resume. Larger files take several requests.
func (c *Client) tryUpload(ctx context.Context, f File, location *string, piece int64, tries *backoff) (Media, error) {
	if *location != "" || f.Size == 0 || f.Size > min(piece, blobs.ChunkSize) {
		return c.resume(ctx, f, location, piece, tries)
	}
	if _, err := f.Body.Seek(0, io.SeekStart); err != nil {
		return Media{}, err
	}
	a := c.preferAsync(f.creationRequest())
	a.header.Set("Content-Type", OffsetType)
	a.stream, a.size = &countingReader{src: io.LimitReader(f.Body, f.Size), report: f.Progress}, f.Size
	res, err := c.send(ctx, a)
	if err != nil {
		return Media{}, err
	}
	defer res.Body.Close()
	var m Media
	if id := res.Header.Get(MediaIDHeader); id != "" && json.NewDecoder(res.Body).Decode(&m) == nil && m.ID == id {
		return m, nil // nodes of older versions send no body
	}
	return c.finished(ctx, f, res.Header)
}

// finished returns the file that the response to the last byte of an upload names.
func (c *Client) finished(ctx context.Context, f File, h http.Header) (Media, error) {
	m, ok, err := c.uploaded(ctx, f, h)
	if !ok {
		return m, fmt.Errorf("upload %q: the file is shorter than %d bytes", f.Name, f.Size)
	}
	return m, err
}

// creationRequest returns the tus request that creates the upload.
func (f File) creationRequest() request {
	meta := "filename " + base64.StdEncoding.EncodeToString([]byte(files.ReadableName(f.Name)))
	if f.Path != "" {
		meta += "," + FolderMeta + " " + base64.StdEncoding.EncodeToString([]byte(files.ReadableName(f.Path)))
	}
	if !f.Written.IsZero() {
		meta += ",written " + base64.StdEncoding.EncodeToString([]byte(f.Written.UTC().Format(time.RFC3339Nano)))
	}
	if f.Seen != "" {
		meta += ",seen " + base64.StdEncoding.EncodeToString([]byte(f.Seen))
	}
	for name, is := range map[string]bool{"beside": f.Beside, "loose": f.Loose, "replace": f.Replace, "place": f.Place, "temporary": f.Temporary} {
		if is {
			meta += "," + name + " " + base64.StdEncoding.EncodeToString([]byte("true"))
		}
	}
	return request{method: http.MethodPost, path: FilesPath, header: http.Header{
		"Tus-Resumable": {"1.0.0"}, "Upload-Length": {strconv.FormatInt(f.Size, 10)}, "Upload-Metadata": {meta},
	}}
}

// nextLocation returns the location to try after location failed: the same path on the next node,
// which proxies the upload or takes it over.
func (c *Client) nextLocation(location string) string {
	u, err := url.Parse(location)
	if err != nil || location == "" {
		return location
	}
	nodes, _ := c.nodes()
	at := slices.Index(nodes, hostOf(location)) // -1 if the upload started at an unknown node
	next, err := url.Parse(nodes[(at+1)%len(nodes)])
	if err != nil {
		return location
	}
	u.Scheme, u.Host = next.Scheme, next.Host
	return u.String()
}

// hostOf returns the scheme and host of location.
func hostOf(location string) string {
	u, err := url.Parse(location)
	if err != nil {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// isGone reports whether err means that the upload no longer exists.
func isGone(err error) bool {
	return StatusOf(err) == http.StatusNotFound || StatusOf(err) == http.StatusGone
}

// resume creates or resumes the upload at *location and sends the rest of the file in requests of
// at most piece bytes.
func (c *Client) resume(ctx context.Context, f File, location *string, piece int64, tries *backoff) (Media, error) {
	offset := int64(0)
	if *location == "" {
		at, err := c.createUpload(ctx, f)
		if err != nil {
			return Media{}, err
		}
		*location = at
		if f.Started != nil {
			f.Started(at)
		}
	} else {
		res, err := c.tus(ctx, http.MethodHead, *location, nil, nil, 0)
		if err != nil {
			return Media{}, err
		}
		res.Body.Close()
		if m, ok, err := c.uploaded(ctx, f, res.Header); ok {
			return m, err // the final response was lost
		}
		if offset, err = strconv.ParseInt(res.Header.Get("Upload-Offset"), 10, 64); err != nil || offset > f.Size {
			return Media{}, fmt.Errorf("upload %q: the node reported an invalid offset %q", f.Name, res.Header.Get("Upload-Offset"))
		}
	}
	for ; f.Size-offset > piece; offset += piece {
		if _, err := c.sendRange(ctx, f, *location, offset, piece, tries); err != nil {
			return Media{}, err
		}
	}
	answer, err := c.sendRange(ctx, f, *location, offset, f.Size-offset, tries)
	if err != nil {
		return Media{}, err
	}
	return c.finished(ctx, f, answer)
}

// sendRange sends size bytes of the file, starting at offset, and returns the response's header.
func (c *Client) sendRange(ctx context.Context, f File, location string, offset, size int64, tries *backoff) (http.Header, error) {
	if _, err := f.Body.Seek(offset, io.SeekStart); err != nil {
		return nil, err
	}
	body := &countingReader{src: io.LimitReader(f.Body, size), report: func(n int64) {
		tries.failures = 0
		if f.Progress != nil {
			f.Progress(offset + n)
		}
	}}
	res, err := c.tus(ctx, http.MethodPatch, location, http.Header{
		"Content-Type": {OffsetType}, "Upload-Offset": {strconv.FormatInt(offset, 10)},
	}, body, size)
	if err != nil {
		return nil, err
	}
	res.Body.Close()
	return res.Header, nil
}

// createUpload creates an upload and returns its absolute URL.
func (c *Client) createUpload(ctx context.Context, f File) (string, error) {
	res, err := c.send(ctx, c.preferAsync(f.creationRequest()))
	if err != nil {
		return "", err
	}
	res.Body.Close()
	at, err := res.Request.URL.Parse(res.Header.Get("Location"))
	if err != nil || res.Header.Get("Location") == "" {
		return "", fmt.Errorf("upload %q: the node returned no upload address", f.Name)
	}
	return at.String(), nil
}

// tus sends one tus request to the node in location.
func (c *Client) tus(ctx context.Context, method, location string, header http.Header, body *countingReader, size int64) (*http.Response, error) {
	u, err := url.Parse(location)
	if err != nil || !strings.HasPrefix(u.Path, FilesPath) {
		return nil, fmt.Errorf("%q is not an upload address", location)
	}
	a := request{method: method, path: u.EscapedPath(), header: header, size: size}
	if a.header == nil {
		a.header = http.Header{}
	}
	a.header.Set("Tus-Resumable", "1.0.0")
	sent := &countingReader{}
	if body != nil {
		a.stream, sent = body, body
	}
	res, err := c.sendTo(ctx, u.Scheme+"://"+u.Host, c.preferAsync(a), sent)
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, err
	}
	if res.StatusCode >= 400 {
		return nil, readProblem(res)
	}
	c.recordIndex(res)
	return res, nil
}
