package playback

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
	"malla/node/library"
)

// inline reports whether browsers may display a MIME type instead of saving it. That is true only
// for audio and video as identified by our own probe, and for image formats that cannot contain
// scripts.
func inline(kind string) bool {
	switch kind {
	case "image/jpeg", "image/png", "image/webp", "image/gif":
		return true
	}
	return strings.HasPrefix(kind, "audio/") || strings.HasPrefix(kind, "video/")
}

// serveMedia sends the content of an item, or the requested range.
func (c call) serveMedia(m state.Media, how endpoint.SendOptions) error {
	if err := c.viewer.CheckAvailable(&m); err != nil {
		return err
	}
	if m.Content.Blob.Size == 0 {
		c.R().Header.Del("Range") // an empty file has no ranges, but net/http would report one
	}
	if c.R().Header.Get("Range") == "" { // ranges of a damaged file may still be readable
		if err := c.View().CheckIntact(&m); err != nil {
			return err
		}
	}
	saved := c.Query("download") == "1"
	body, etag, err := c.openContent(blobs.Temporary(c.R().Context(), how.Temporary), m, saved)
	if errors.Is(err, errNotGenerated) {
		c.mediaHeaders(m, how)
		c.W().Header().Set("Accept-Ranges", "bytes")
		c.W().WriteHeader(http.StatusOK)
		return nil
	}
	if err != nil {
		return fmt.Errorf("open media %s: %w", m.ID, err)
	}
	defer body.Close()
	if c.Env.Offline() && readsFromStart(c.R()) { // report a file that is not stored here before the status is sent
		if _, err := body.Read(make([]byte, 1)); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read media %s: %w", m.ID, err)
		}
	}
	c.mediaHeaders(m, how)
	c.W().Header().Set("ETag", `"`+cmp.Or(how.ETag, etag)+`"`)
	if how.Changed.IsZero() {
		how.Changed = m.CreatedAt
	}
	err = c.serveBytes(m, body, how.Changed, how)
	if readsFromStart(endpoint.OneRange(c.R())) && c.Status() < 300 {
		c.Started()
	}
	return err
}

// serveBytes sends body, or the requested range, for as long as the client keeps reading and stays
// authorized. The caller sets the content headers first.
func (c call) serveBytes(m state.Media, body blobs.Reader, changed time.Time, how endpoint.SendOptions) error {
	defer c.ReleaseView()()
	src := &transfer.Source{Reader: body}
	dst := c.PacedWriter(how.Allowed)
	defer dst.Release()
	c.Playing(string(m.ID) + " " + cmp.Or(c.Caller().Session.ID, c.Network()))
	http.ServeContent(&problem.Writer{ResponseWriter: dst, RequestID: c.ID(), Custom: c.Refuse}, endpoint.OneRange(c.R()), "", changed, src)
	switch {
	case dst.Revoked():
		return transfer.ErrAborted
	case src.Err() != nil:
		c.Env.Logger.Warn("reading media failed", "req", c.ID(), "media", m.ID, "ref", m.Content.Blob.Ref.Short(), "err", src.Err())
		return transfer.ErrAborted
	}
	return nil
}

// mediaHeaders sets the content headers, so that a browser cannot treat the file as anything but
// media.
func (c call) mediaHeaders(m state.Media, how endpoint.SendOptions) {
	h := c.W().Header()
	kind, disposition := m.Content.Type, "inline"
	if !inline(kind) {
		kind, disposition = "application/octet-stream", "attachment"
	}
	if c.Query("download") == "1" {
		disposition = "attachment"
	}
	h.Set("Content-Type", kind)
	h.Set("Content-Disposition", endpoint.ContentDisposition(disposition, library.NameOf(&m)))
	h.Set("Content-Security-Policy", "default-src 'none'; media-src 'self'; sandbox")
	h.Set("Cache-Control", "private, no-cache")
	if how.Embed {
		endpoint.AllowAllOrigins(c.W().Header())
	}
	maps.Copy(h, how.Header)
}

// readsFromStart reports whether a request reads an item from the beginning. That happens once per
// playback.
func readsFromStart(r *http.Request) bool {
	text := r.Header.Get("Range")
	return r.Method == http.MethodGet && (text == "" || strings.HasPrefix(text, "bytes=0-"))
}

// readMedia serves an item to a user with access, or to anyone with a signed URL.
func (c call) readMedia() error {
	m, how, err := c.readableItem()
	if err != nil {
		return err
	}
	return c.serveMedia(m, how)
}

// SendFile implements [endpoint.Downloads].
func (c call) SendFile(m state.Media, how endpoint.SendOptions) error {
	return c.serveMedia(m, c.orApp(&m, how))
}

// Open implements [endpoint.Downloads].
func (c call) Open(ref blobs.Ref) (blobs.Reader, error) {
	return c.OpenBlob(c.R().Context(), ref)
}

// SendBlob implements [endpoint.Downloads].
func (c call) SendBlob(file state.Media, body blobs.Reader, how endpoint.SendOptions) error {
	c.mediaHeaders(file, how)
	return c.serveBytes(file, body, how.Changed, how)
}
