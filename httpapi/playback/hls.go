package playback

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
)

const (
	playlistType = endpoint.PlaylistType
	masterPart   = endpoint.MasterPart
	maxPlaylist  = 8 << 20 // bytes; enough for a day of video in one-second clips
)

// streamedItem is an item that the caller may stream.
type streamedItem struct {
	state.Media
	how       endpoint.SendOptions
	authQuery url.Values // the query that authorizes a client without credentials
}

// hls serves a part of an item's HLS stream (RFC 8216). Every URL in a playlist repeats the query
// that authorized the playlist, because a player knows only the master URL.
func (c call) hls() error {
	m, how, err := c.readableItem()
	if err != nil {
		return err
	}
	opens := url.Values{}
	if c.Caller().Linked {
		opens = auth.LinkParams(c.R().URL.Query())
	}
	return c.SendStream(m, strings.TrimPrefix(c.Param("part"), "/"), opens, how)
}

// SendStream implements [endpoint.Downloads].
func (c call) SendStream(item state.Media, part string, query url.Values, how endpoint.SendOptions) error {
	m := streamedItem{item, c.orApp(&item, how), query}
	if m.how.Embed {
		endpoint.AllowAllOrigins(c.W().Header())
	}
	if m.IsLadder() {
		return c.sendLadder(&m, part)
	}
	if c.Streams == nil {
		return errNoStreams
	}
	if m.Within != nil {
		return errCueTrack
	}
	if c.R().Method == http.MethodHead && path.Ext(part) != ".m3u8" {
		return c.sendPartType(part) // do not encode anything for a HEAD request
	}
	if strings.HasPrefix(part, sidecarPart) {
		return c.subtitles(&m, part)
	}
	source, own, err := c.fileOfPart(&m.Media, part)
	if err != nil {
		return err
	}
	leave, err := c.guests.enter(c.guest())
	if err != nil {
		return err
	}
	defer leave()
	burn := c.Query("burn")
	if how.Only != nil {
		burn = how.Only.Burn
	}
	version, open := c.streamVersion(source)
	back := c.ReleaseView()
	body, kind, err := open(c.R().Context(), source, own, burn)
	back()
	if err != nil {
		return streamProblem(err)
	}
	leave()
	defer body.Close()
	if kind == playlistType {
		m.authQuery.Set("v", version)
		return c.sendPlaylist(body, part, &m)
	}
	h := c.W().Header()
	h.Set("Content-Type", kind)
	h.Set("Content-Security-Policy", "default-src 'none'; media-src 'self'; sandbox")
	h.Set("Cache-Control", "private, no-cache")
	if c.Query("v") == version {
		h.Set("Cache-Control", "private, max-age=14400") // four hours
	}
	return c.serveBytes(m.Media, body, time.Time{}, m.how)
}

// variantStreams are [Streams] whose video clips may come from several encoders.
type variantStreams interface {
	Variant() string
	Continue(variant string) string
	OpenVariant(ctx context.Context, item state.Media, name, burn, variant string) (blobs.Reader, string, error)
}

// An opener is like [Streams.Open].
type opener func(ctx context.Context, item state.Media, name, burn string) (blobs.Reader, string, error)

// streamVersion returns what the addresses of a stream's parts have as v, and how to open those. A player keeps the encoder that it has begun with.
func (c call) streamVersion(source state.Media) (string, opener) {
	version := source.Content.Blob.Ref.Short()
	if source.Irregular { // it had other clips before
		version += "i"
	}
	s, varies := c.Streams.(variantStreams)
	if !varies {
		return version, c.Streams.Open
	}

	variant := s.Variant()
	if begun, ok := strings.CutPrefix(c.Query("v"), version); ok {
		variant = s.Continue(begun)
	}
	return version + variant, func(ctx context.Context, item state.Media, name, burn string) (blobs.Reader, string, error) {
		return s.OpenVariant(ctx, item, name, burn, variant)
	}
}

// sendPartType sends only the content type of a part.
func (c call) sendPartType(part string) error {
	kind := "video/mp4"
	switch path.Ext(part) {
	case ".vtt":
		kind = "text/vtt; charset=utf-8"
	case ".ts":
		kind = "video/mp2t"
	}
	c.W().Header().Set("Content-Type", kind)
	c.W().WriteHeader(http.StatusOK)
	return nil
}

// playlistURL matches the URLs in a playlist: whole lines, and URI attributes of tags.
var playlistURL = regexp.MustCompile(`(?m)^[^#\r\n][^\r\n]*|\bURI="[^"]*`)

func (c call) sendPlaylist(body blobs.Reader, part string, m *streamedItem) error {
	text, err := io.ReadAll(io.LimitReader(body, maxPlaylist))
	if err != nil {
		return fmt.Errorf("read a playlist: %w", err)
	}
	if part == masterPart && m.how.Only != nil {
		text = narrowMaster(c.withSubtitles(text, &m.Media), m.how.Only)
	} else if part == masterPart {
		text = setDefaultTracks(c.withSubtitles(c.withExternalAudio(text, &m.Media), &m.Media), c.Query("sound"), c.Query("captions"))
		if limit, _ := strconv.ParseInt(c.Query("bitrate"), 10, 64); limit > 0 {
			text = limitBitrate(text, limit)
		}
	}
	if strings.HasPrefix(part, externalAudioPrefix) { // its clips are under its name
		below := strings.TrimSuffix(part, ".m3u8") + "/"
		text = []byte(strings.NewReplacer("\na", "\n"+below+"a", `URI="`, `URI="`+below).Replace(string(text)))
	}
	if part == masterPart && c.R().Method == http.MethodGet {
		c.Started()
	}
	query := "?" + m.authQuery.Encode()
	c.SendText(playlistType, playlistURL.ReplaceAllFunc(text, func(found []byte) []byte { return append(found[:len(found):len(found)], query...) }))
	return nil
}

var errNoStreams = api.StatusProblem(http.StatusNotImplemented, "no node in this mesh can stream this file: download it or convert it")

var errCueTrack = api.StatusProblem(http.StatusNotImplemented, "a track within a larger file has no HLS stream: play /media/ID, which contains only that track")

// streamProblem returns the error response for a part that could not be produced. The producer has
// already logged the cause.
func streamProblem(err error) error {
	if errors.Is(err, errors.ErrUnsupported) {
		return errNoStreams
	}
	if p := problem.Of(err); p.Status != http.StatusInternalServerError {
		return p
	}
	if errors.Is(err, state.ErrInternal) {
		return problem.Internal.With("this segment cannot be converted: choose another quality, or convert the video")
	}
	return problem.Unavailable.With("this segment cannot be converted at the moment: try again, or choose another quality")
}
