package endpoint

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const (
	// LinkPath is the path prefix of public links and their files.
	LinkPath = "/w/"
	// PlaylistType is the MIME type of HLS playlists, and MasterPart the name of the master
	// playlist.
	PlaylistType = "application/vnd.apple.mpegurl"
	MasterPart   = "master.m3u8"
	// MaxListBody is the size limit of a request that lists files, in bytes.
	MaxListBody = 1 << 20
	// HashWait is how long a request waits for the hash of a served file. It is hashed first even if the request gives up.
	HashWait = time.Minute
	// ProposeTime is how long a request waits for a commit.
	ProposeTime = 5 * time.Second
)

// PosterPath returns the URL path of m's poster, or "" if it has none. The image belongs to
// pictured, which is m or a sidecar file.
func PosterPath(m, pictured *state.Media) string {
	if !pictured.Looks.Has(state.Poster) && !pictured.IsLadder() {
		return ""
	}
	return "/media/" + string(m.ID) + "/poster?v=" + PreviewVersion(pictured)
}

// PreviewVersion returns a text that changes with the previews of an item.
func PreviewVersion(m *state.Media) string {
	if m.IsLadder() {
		return m.Content.Blob.Ref.Short()
	}
	return m.Looks.Pack.Ref.Short()
}

// PreviewPath returns the URL path of an item's thumbs.vtt or waveform.json, or "" if it has none. The
// path changes with the content, so browsers can cache it.
func PreviewPath(m *state.Media, part string) string {
	later := part == "waveform.json" && m.Looks.Has(state.WaveformLater)
	inLadder := part == "thumbs.vtt" && m.IsLadder()
	if !m.Looks.Has(part) && !later && !inLadder {
		return ""
	}
	return "/media/" + string(m.ID) + "/" + part + "?v=" + PreviewVersion(m)
}

// Unauthorized returns a 401 problem for a client that is not signed in.
func Unauthorized(detail string) *api.Problem {
	return &api.Problem{Type: api.ProblemType + "unauthorized", Title: "Sign in first", Status: http.StatusUnauthorized, Detail: detail}
}

// TooManyAttempts returns a 429 problem with the time to wait. cure is appended as further advice.
func TooManyAttempts(wait time.Duration, cure string) error {
	detail := fmt.Sprintf("too many attempts: wait %s%s", wait.Round(time.Second)+time.Second, cure)
	return &api.Problem{Type: api.ProblemType + "busy", Title: "Too many requests", Status: http.StatusTooManyRequests, Detail: detail, RetryAfter: wait}
}

// AllowAllOrigins lets pages of any origin, including TV players, read the response.
func AllowAllOrigins(h http.Header) {
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	h.Set("Access-Control-Allow-Origin", "*")
}

const maxRange = 128 // maximum length of a Range header

var rangeHeader = regexp.MustCompile(`^bytes=(\d{0,18})-(\d{0,18})$`)

// OneRange returns r with at most one range. Multiple ranges, overlong or malformed headers and the
// suffix range of 0 bytes are dropped, so the client gets the whole file, as RFC 9110 allows.
func OneRange(r *http.Request) *http.Request {
	text := r.Header.Get("Range")
	if text == "" {
		return r
	}
	parts := rangeHeader.FindStringSubmatch(text)
	if len(text) <= maxRange && len(r.Header.Values("Range")) == 1 && parts != nil &&
		parts[1]+strings.TrimLeft(parts[2], "0") != "" && !reversed(parts[1], parts[2]) {
		return r
	}
	plain := r.Clone(r.Context())
	plain.Header.Del("Range")
	return plain
}

// reversed reports whether a range ends before it starts.
func reversed(from, to string) bool {
	if from == "" || to == "" {
		return false
	}
	from, to = strings.TrimLeft(from, "0"), strings.TrimLeft(to, "0")
	return len(to) < len(from) || len(to) == len(from) && to < from
}

// ResumesDownload reports whether a request asks only for the rest of a file. Ranges that might
// return the whole file do not count, or a client could download it without being counted.
func ResumesDownload(r *http.Request) bool {
	parts := rangeHeader.FindStringSubmatch(OneRange(r).Header.Get("Range"))
	return parts != nil && strings.Trim(parts[1], "0") != "" && r.Header.Get("If-Range") == ""
}

// ContentDisposition formats a Content-Disposition header (RFC 6266) with an ASCII file name for
// old browsers and a UTF-8 one (RFC 5987) for new ones.
func ContentDisposition(disposition, name string) string {
	plain := strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' || strings.ContainsRune(`"\%;`, r) {
			return '_'
		}
		return r
	}, name)
	return fmt.Sprintf(`%s; filename="%s"; filename*=UTF-8''%s`, disposition, plain, strings.ReplaceAll(url.QueryEscape(name), "+", "%20"))
}
