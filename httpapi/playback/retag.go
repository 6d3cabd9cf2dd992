package playback

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
)

// openContent opens an item's content and returns it with its ETag. Downloads (saved) get the owner's
// edited tags if the format allows. Players get the stored bytes, which are the same for everybody.
// A cue track is extracted in both cases. The content can be read until ctx is done.
func (c call) openContent(ctx context.Context, m state.Media, saved bool) (blobs.Reader, string, error) {
	if m.Within != nil {
		file, err := c.openRetagged(ctx, m)
		if err != nil {
			return nil, "", err
		}
		return withUniqueETag(file, &m)
	}
	if saved && m.Edited != "" && c.Tagged != nil {
		file, err := c.openRetagged(ctx, m)
		switch {
		case errors.Is(err, errGuests), errors.Is(err, errNotGenerated):
			return nil, "", err
		case err != nil:
			c.Env.Logger.Warn("sending a file without its edited tags", "req", c.ID(), "media", m.ID, "err", err)
		case file != nil:
			return withUniqueETag(file, &m)
		}
	}
	body, err := c.OpenBlob(ctx, m.Content.Blob.Ref)
	return body, contentTag(&m, c.R().Header), err
}

// errNotGenerated means that the retagged file does not exist yet. It is not generated for a HEAD
// request.
var errNotGenerated = errors.New("the file is generated on demand")

func (c call) openRetagged(ctx context.Context, m state.Media) (*os.File, error) {
	if before := c.TaggedBefore; before != nil {
		if file, known := before(ctx, m); known {
			return file, nil
		}
	}
	if c.R().Method == http.MethodHead {
		return nil, errNotGenerated
	}
	defer c.ReleaseView()()
	leave, err := c.guests.tag(ctx, c.guest())
	if err != nil {
		return nil, err
	}
	defer leave()
	return c.Tagged(ctx, m)
}

// localFile adapts a local file to blobs.Reader.
type localFile struct {
	*os.File
	size int64
}

// Size implements [blobs.Reader].
func (f localFile) Size() int64 { return f.size }

// withUniqueETag wraps a generated file and returns an ETag unique to it. Files generated from the same
// item, also on other nodes, may differ in a few bytes, and a resumed download must not mix two.
func withUniqueETag(file *os.File, m *state.Media) (blobs.Reader, string, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, "", errors.Join(err, file.Close())
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d %s", m.Content.Blob.SHA256, info.Size(), info.ModTime().UnixNano(), m.Edited))
	return localFile{file, info.Size()}, hex.EncodeToString(sum[:]), nil
}

// contentTag returns the ETag of a file's own bytes. A download that began before the file was hashed keeps its tag.
func contentTag(m *state.Media, h http.Header) string {
	for _, sent := range slices.Concat(h.Values("If-Range"), h.Values("If-Match")) {
		if ref, err := blobs.ParseRef(strings.Trim(sent, `"`)); err == nil && ref.IsProvisional() && m.Had(ref) {
			return ref.String()
		}
	}
	return m.Content.Blob.SHA256.String()
}
