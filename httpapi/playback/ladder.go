package playback

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"html"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/media"
)

// ladderTypes has the content types of the files of a ladder, by extension. Other files are not served.
var ladderTypes = map[string]string{
	".m3u8": playlistType,
	".mpd":  "application/dash+xml",
	".mp4":  "video/mp4",
	".m4s":  "video/mp4",
	".vtt":  "text/vtt; charset=utf-8",
	".jpg":  "image/jpeg",
}

var errNoLadderFile = state.Errorf(state.NotFound, "this ladder has no such file: start with master.m3u8 or manifest.mpd")

// sendLadder sends a file of a ladder from where it is in the zip file. The lists give each address the version of the ladder as v, so
// the files that they name can be cached.
func (c call) sendLadder(m *streamedItem, name string) error {
	version := m.Content.Blob.Ref.Short()
	if cmp.Or(c.Query("v"), version) != version {
		return state.Errorf(state.NotFound, "this ladder was replaced: load it again")
	}
	file, err := c.openLadderFile(&m.Media, name)
	if err != nil {
		return err
	}
	defer file.Close()

	h, kind := c.W().Header(), ladderTypes[path.Ext(name)]
	if kind == "video/mp4" && strings.HasPrefix(name, "audio-") {
		kind = "audio/mp4"
	}
	h.Set("Content-Type", kind)
	h.Set("Content-Security-Policy", "default-src 'none'; media-src 'self'; sandbox")
	h.Set("Cache-Control", "private, no-cache")
	if isLadderList(name) {
		m.authQuery.Set("v", version)
		return c.sendLadderList(file, name, m.authQuery.Encode())
	}

	h.Set("ETag", `"`+version+`"`)
	switch {
	case c.Query("v") == "":
	case m.how.Public > 0:
		allowSharedCaches(h, m.how.Public)
	default:
		h.Set("Cache-Control", "private, max-age=14400") // four hours
	}
	return c.serveBytes(m.Media, file, time.Time{}, m.how)
}

// allowSharedCaches lets a CDN keep the response, and removes what only this visitor may get. A visitor who is signed in may just have
// had their session renewed.
func allowSharedCaches(h http.Header, keep time.Duration) {
	h.Set("Cache-Control", fmt.Sprintf("public, max-age=%d, immutable", int64(keep.Seconds())))
	for _, name := range []string{"Set-Cookie", api.NodesHeader, api.MeshHeader, "Access-Control-Expose-Headers"} {
		h.Del(name)
	}
	h.Set("Access-Control-Expose-Headers", "Accept-Ranges, Content-Range, ETag")
}

// isLadderList reports whether a file of a ladder names other files.
func isLadderList(name string) bool {
	return path.Ext(name) == ".m3u8" || name == media.LadderManifest || name == media.LadderThumbs
}

// manifestURL matches the addresses in a DASH manifest, up to their end.
var manifestURL = regexp.MustCompile(`\s(?:media|initialization|sourceURL)="[^"]*|<BaseURL>[^<]*[^</]<`)

// sendLadderList sends a list with query appended to its addresses.
func (c call) sendLadderList(file io.Reader, name, query string) error {
	text, err := io.ReadAll(io.LimitReader(file, maxPlaylist))
	if err != nil {
		return fmt.Errorf("read %s of a ladder: %w", name, err)
	}
	switch name { // an encoded query has no $
	case media.LadderManifest:
		text = manifestURL.ReplaceAllFunc(text, func(found []byte) []byte {
			address := strings.TrimSuffix(string(found), "<")
			return []byte(address + "?" + html.EscapeString(query) + string(found[len(address):]))
		})
	case media.LadderThumbs:
		text = thumbName.ReplaceAll(text, []byte("${0}?"+query))
	default:
		text = playlistURL.ReplaceAll(text, []byte("${0}?"+query))
	}
	if r := c.R(); r.Method == http.MethodGet && (name == media.LadderMaster || name == media.LadderManifest) {
		c.Started()
	}

	c.W().Header().Set("ETag", fmt.Sprintf(`W/"%.12x"`, sha256.Sum256(text))) // weak, because it may be compressed
	if h := c.R().Header; h.Get("Range") != "" || h.Get("If-None-Match") != "" {
		c.SendContent(text)
		return nil
	}
	c.SendText(ladderTypes[path.Ext(name)], text)
	return nil
}

// openLadderFile opens a file of a ladder. The caller closes it.
func (c call) openLadderFile(m *state.Media, name string) (blobs.Reader, error) {
	if ladderTypes[path.Ext(name)] == "" {
		return nil, errNoLadderFile
	}
	if err := c.viewer.CheckAvailable(m); err != nil {
		return nil, err
	}
	pack, err := c.Open(m.Content.Blob.Ref)
	if err != nil {
		return nil, fmt.Errorf("open ladder %s: %w", m.ID, err)
	}
	file, err := c.findLadderFile(m.Content.Blob.Ref, pack, name)
	if err != nil {
		pack.Close()
	}
	return file, err
}

func (s *Server) findLadderFile(ref blobs.Ref, pack blobs.Reader, name string) (file blobs.Reader, err error) {
	files, known := s.ladders.Get(ref)
	if !known {
		if files, err = readLadderDirectory(pack); err != nil {
			return nil, fmt.Errorf("read the directory of ladder %s: %w", ref.Short(), err)
		}
		s.ladders.Add(ref, files)
	}
	entry, ok := files[name]
	if !ok {
		return nil, errNoLadderFile
	}
	if file, err = entry.open(pack); err != nil {
		return nil, fmt.Errorf("read %s of ladder %s: %w", name, ref.Short(), err)
	}
	return file, nil
}

// readLadderPreview returns the file of a ladder that stands for a part of a preview pack. Its poster has only one size.
func (c call) readLadderPreview(m *state.Media, part string) ([]byte, error) {
	if strings.HasPrefix(part, "poster") {
		part = media.LadderPoster
	}
	file, err := c.openLadderFile(m, part)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxPreviewSize))
}
