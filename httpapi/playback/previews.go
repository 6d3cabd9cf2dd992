package playback

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/node/library"
	"malla/node/library/catalog"
)

// File names in an item's preview pack.
const (
	posterPart = "poster-%s.jpg"
	thumbPart  = "thumbs-%s.jpg"
)

// posterSizes maps the allowed values of ?size= to sizes; "" is the default.
var posterSizes = map[string]string{"": "320", "160": "160", "320": "320", "640": "640", "1280": "1280"}

// withItem wraps a handler that shows something about an item. The caller must have access to the
// item by token or by signed URL.
func withItem(show func(call, state.Media) error) func(call) error {
	return func(c call) (err error) {
		var m state.Media
		if c.Caller().Linked {
			m, err = c.Env.Links.Verify(c.View(), state.MediaID(c.Param("ref")), c.R().URL.Query())
		} else {
			m, err = c.Library().Item(c.Param("ref"))
		}
		if err != nil {
			return err
		}
		return show(c, m)
	}
}

func (c call) poster(m state.Media) error { return c.SendPoster(m, c.Query("size")) }

func (c call) thumbs(m state.Media) error { return c.SendThumbs(m, c.Param("n")) }

// SendPoster implements [endpoint.Downloads].
func (c call) SendPoster(m state.Media, size string) error {
	size, ok := posterSizes[size]
	if !ok {
		return state.InvalidField("size", "must be 160, 320, 640 or 1280")
	}
	if kind := c.Query("type"); kind != "" && !library.IsArtworkType(kind) {
		return state.InvalidField("type", "must be backdrop, landscape or logo, or be left out")
	}
	return c.servePreview(m, fmt.Sprintf(posterPart, size), "image/jpeg")
}

// ReadPoster implements [endpoint.Downloads].
func (c call) ReadPoster(m *state.Media, size string) ([]byte, error) {
	return c.ReadPreview(library.ArtworkOf(c.View(), m), fmt.Sprintf(posterPart, size))
}

// SendThumbs implements [endpoint.Downloads].
func (c call) SendThumbs(m state.Media, page string) error {
	if page == "" {
		return c.servePreview(m, items.ThumbsPart, "text/vtt; charset=utf-8")
	}
	return c.servePreview(m, fmt.Sprintf(thumbPart, page), "image/jpeg")
}

// SendWaveform implements [endpoint.Downloads].
func (c call) SendWaveform(m state.Media) error {
	return c.servePreview(m, items.WaveformPart, "application/json")
}

// resolvePoster resolves a poster request to a file, a part of its preview pack, and a content type.
func (c call) resolvePoster(m *state.Media, part, kind string) (state.Media, string, string) {
	images := library.ImagesOf(c.View(), m)
	file, artwork := items.PosterSource(images, c.Query("of")), c.Query("type")
	if library.IsArtworkType(artwork) && m.Content.Kind == "video" {
		file = cmp.Or(images.Artwork(artwork), m)
	}
	if c.Query("of") == catalog.OfSeason {
		file = cmp.Or(images.Season(artwork), file)
	}
	if artwork == catalog.Logo {
		part, kind = library.LogoPart, "image/png"
	}
	if part == library.LargePart(file.FileName()) && !file.Looks.Has(part) {
		c.Wanted(file.ID) // its previews were generated before it was renamed
	}
	if part == library.WidePart && !file.Looks.Has(part) {
		part = fmt.Sprintf(posterPart, "640")
	}
	return *file, part, kind
}

var errNoPreview = state.Errorf(state.NotFound, "the file has no such image or waveform")

func (c call) servePreview(m state.Media, part, kind string) error {
	if strings.HasPrefix(part, "poster") {
		m, part, kind = c.resolvePoster(&m, part, kind)
	}
	if part == items.WaveformPart && m.Looks.Has(state.WaveformLater) {
		m.Looks = c.awaitWaveform(m)
	}
	if !m.Looks.Has(part) && !m.IsLadder() {
		if m.Looks.Wanted() || part == items.WaveformPart && m.Looks.Has(state.WaveformLater) {
			c.Wanted(m.ID)
			return state.Errorf(state.NotFound, "this preview is not ready yet: try again in a moment")
		}
		return errNoPreview
	}
	data, err := c.ReadPreview(&m, part)
	if errors.Is(err, errNoLadderFile) {
		return errNoPreview
	}
	if err != nil {
		return fmt.Errorf("read previews of %s: %w", m.ID, err)
	}
	switch {
	case part == items.ThumbsPart:
		data = c.withThumbURLs(data)
	case part == items.WaveformPart && m.Within != nil:
		if data, err = cueTrackWaveform(data, m.Within); err != nil {
			return fmt.Errorf("read the waveform of %s: %w", m.ID, err)
		}
	}
	h := c.W().Header()
	h.Set("Content-Type", kind)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("ETag", `"`+endpoint.PreviewVersion(&m)+"-"+part+`"`)
	h.Set("Cache-Control", "private, no-cache")
	if c.Query("v") == endpoint.PreviewVersion(&m) {
		h.Set("Cache-Control", "private, max-age=31536000, immutable")
	}
	if c.Caller().Linked {
		endpoint.AllowAllOrigins(c.W().Header())
	}
	c.SendContent(data)
	return nil
}

// awaitWaveform has the waveform of a served song made, and returns the previews once they have it, or after a while.
func (c call) awaitWaveform(m state.Media) state.Previews {
	const patience = 10 * time.Second
	c.Wanted(m.ID)
	view := c.Env.Await(c.R().Context(), patience, func(v *state.View) bool {
		now, _ := v.File(m.ID)
		return !now.Looks.Has(state.WaveformLater)
	})
	now, _ := view.File(m.ID)
	return now.Looks
}

// cueTrackWaveform derives the waveform of a cue track from that of the whole file.
func cueTrackWaveform(whole []byte, w *state.CueTrack) ([]byte, error) {
	var wave struct {
		Version int   `json:"version"`
		Peaks   []int `json:"peaks"`
	}
	if err := json.Unmarshal(whole, &wave); err != nil {
		return nil, err
	}
	from, to := w.Seconds()
	to = cmp.Or(to, w.File.Duration)
	bars := len(wave.Peaks)
	song := make([]int, bars)
	for i := range song {
		at := (from + (to-from)*(float64(i)+0.5)/float64(bars)) / w.File.Duration
		song[i] = wave.Peaks[min(max(int(at*float64(bars)), 0), bars-1)]
	}
	wave.Peaks = song
	return json.Marshal(wave)
}

// maxPreviewSize is the maximum size of a preview. The largest is a sheet of a hundred thumbnails.
const maxPreviewSize = 8 << 20

// ReadPreview implements [endpoint.Downloads].
func (c call) ReadPreview(m *state.Media, part string) ([]byte, error) {
	if m.IsLadder() {
		return c.readLadderPreview(m, part)
	}
	return c.Preview(c.R().Context(), m, part)
}

// Preview reads a part of an item's preview pack, such as [state.Poster].
func (s *Server) Preview(ctx context.Context, m *state.Media, part string) ([]byte, error) {
	pack, err := s.OpenBlob(ctx, m.Looks.Pack.Ref)
	if err != nil {
		return nil, err
	}
	defer pack.Close()
	z, err := zip.NewReader(blobs.ReaderAt{ReadSeeker: pack}, pack.Size())
	if err != nil {
		return nil, err
	}
	f, err := z.Open(part)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxPreviewSize+1))
	if err == nil && len(data) > maxPreviewSize {
		err = fmt.Errorf("%s is too large", part)
	}
	return data, err
}

var thumbName = regexp.MustCompile(`(?m)^thumbs-(\d+)\.jpg`)

// withThumbURLs replaces the image names in a thumbnail list with URLs. They repeat the request's
// query, because a client with a signed URL needs it for the images too.
func (c call) withThumbURLs(list []byte) []byte {
	query := ""
	if q := c.R().URL.Query().Encode(); q != "" {
		query = "?" + q
	}
	return thumbName.ReplaceAllFunc(list, func(name []byte) []byte {
		return append(thumbName.ReplaceAll(name, []byte("thumbs/$1")), query...)
	})
}
