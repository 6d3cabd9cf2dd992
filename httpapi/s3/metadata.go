package s3

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library"
)

const (
	metaPrefix = "X-Amz-Meta-"
	maxMeta    = 2 << 10 // total bytes of user metadata names and values per file
	maxHeader  = 1 << 10 // bytes of any other stored header
	etagKey    = "etag"
	emptyETag  = "d41d8cd98f00b204e9800998ecf8427e" // MD5 of the empty string
)

// storedHeaders lists the upload headers that are stored and returned with the file.
var storedHeaders = []string{"Content-Type", "Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Expires"}

// metadata returns the metadata that the request wants stored with the file.
func (c *Call) metadata() (map[string]string, error) {
	marks, size := map[string]string{}, 0
	keep := func(name, value string) {
		size += len(name) - len(metaPrefix) + len(value)
		marks[strings.ToLower(name)] = value
	}
	for name, values := range c.R.Header {
		if strings.HasPrefix(name, metaPrefix) {
			keep(name, strings.Join(values, ","))
		}
	}
	for name, values := range c.query { // presigned URLs may carry metadata in the query
		if strings.HasPrefix(http.CanonicalHeaderKey(name), metaPrefix) {
			keep(name, strings.Join(values, ","))
		}
	}
	if size > maxMeta {
		return nil, newError(http.StatusBadRequest, "MetadataTooLarge", "metadata is limited to %d bytes per file, but the request has %d", maxMeta, size)
	}
	for _, name := range storedHeaders {
		value := c.R.Header.Get(name)
		if name == "Content-Encoding" {
			value = withoutChunked(value)
		}
		if len(value) > maxHeader {
			return nil, newError(http.StatusBadRequest, "MetadataTooLarge", "the header %s has more than %d bytes", name, maxHeader)
		}
		if value != "" && !strings.HasSuffix(value, "/octet-stream") {
			marks[strings.ToLower(name)] = value
		}
	}
	return marks, nil
}

// withoutChunked removes aws-chunked from a Content-Encoding, because the framing is not stored.
func withoutChunked(text string) string {
	var rest []string
	for one := range strings.SplitSeq(text, ",") {
		if one = strings.TrimSpace(one); one != "" && one != "aws-chunked" {
			rest = append(rest, one)
		}
	}
	return strings.Join(rest, ",")
}

// withETag adds the ETag to the metadata, along with the hash of the blob it belongs to.
func withETag(marks map[string]string, tag string, blob blobs.Blob) state.Tags {
	marks[etagKey] = tag + " " + blob.SHA256.Short()
	return state.TagsOf(marks)
}

// metadataOf returns the S3 metadata of a file, or nil if the content has since been replaced by other
// means.
func metadataOf(m *state.Media) map[string]string {
	if m.Marks == "" {
		return nil
	}
	marks := m.Marks.Map()
	if _, blob, _ := strings.Cut(marks[etagKey], " "); blob != m.Content.Blob.SHA256.Short() {
		return nil
	}
	return marks
}

// etag returns the ETag of a file. Clients treat 32 hex digits as an MD5 and compare it with their
// own, so the ETag has the multipart form if the MD5 is unknown.
func (c *Call) etag(s library.Entry) string {
	if s.File == nil || s.File.Content.Blob.Size == 0 {
		return emptyETag
	}
	if tag, _, ok := strings.Cut(metadataOf(s.File)[etagKey], " "); ok {
		return tag
	}
	return s.File.Content.Blob.SHA256.String()[:32] + "-1"
}

// modTime returns the modification time. Folders have none and use the time the account was
// created.
func (c *Call) modTime(s library.Entry) time.Time {
	if s.File != nil {
		return s.ModTime()
	}
	u, _ := c.View().User(c.ID)
	return u.CreatedAt
}

// safeTypes lists content types for which browsers never run code.
var safeTypes = []string{
	"text/plain", "text/csv", "text/vtt", "application/json", "application/pdf", "application/zip", "application/gzip",
	"application/x-tar", "image/jpeg", "image/png", "image/webp", "image/gif",
}

// headers returns the response headers that follow from a file's metadata and the request's
// response-* parameters.
func (c *Call) headers(marks map[string]string) http.Header {
	h := http.Header{}
	for name, value := range marks {
		if key := http.CanonicalHeaderKey(name); strings.HasPrefix(key, metaPrefix) || slices.Contains(storedHeaders, key) {
			h.Set(key, value)
		}
	}
	for _, name := range storedHeaders {
		if value := c.query.Get("response-" + strings.ToLower(name)); value != "" {
			h.Set(name, value)
		}
	}
	kind, _, _ := strings.Cut(h.Get("Content-Type"), ";")
	if kind = strings.ToLower(strings.TrimSpace(kind)); !slices.Contains(safeTypes, kind) &&
		!strings.HasPrefix(kind, "audio/") && !strings.HasPrefix(kind, "video/") {
		h.Del("Content-Type")
	}
	if !strings.HasPrefix(strings.ToLower(h.Get("Content-Disposition")), "attachment") {
		h.Del("Content-Disposition")
	}
	return h
}
