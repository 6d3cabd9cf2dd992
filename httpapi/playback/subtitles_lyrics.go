package playback

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
	"malla/node/library/sidecar"
)

const sidecarPart = library.SidecarPart

// withSubtitles adds a video's sidecar subtitles to its master playlist.
func (c call) withSubtitles(master []byte, film *state.Media) []byte {
	all := library.Subtitles(c.View(), film)
	first := bytes.Index(master, []byte("#EXT-X-STREAM-INF"))
	if len(all) == 0 || first < 0 {
		return master
	}
	yes := map[bool]string{true: "YES", false: "NO"}
	var lines bytes.Buffer
	for _, s := range all {
		name := s.Title
		name = cmp.Or(name, strings.TrimSuffix(s.File.FileName(), path.Ext(s.File.FileName())))
		language := ""
		if s.Language != "" {
			language = fmt.Sprintf(`,LANGUAGE="%s"`, s.Language)
		}
		fmt.Fprintf(&lines, "#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID=\"text\",NAME=\"%s\"%s,DEFAULT=NO,AUTOSELECT=%s,%s,URI=\"%s%s.m3u8\"\n",
			quotable(name), language, yes[s.Default || s.Forced], s.Traits().SubtitleAttributes(), sidecarPart, s.File.ID)
	}
	var out bytes.Buffer
	out.Write(master[:first])
	out.Write(lines.Bytes())
	for line := range bytes.Lines(master[first:]) {
		if bytes.HasPrefix(line, []byte("#EXT-X-STREAM-INF")) && !bytes.Contains(line, []byte(`SUBTITLES="`)) {
			line = append(bytes.TrimRight(bytes.Clone(line), "\r\n"), ",SUBTITLES=\"text\"\n"...)
		}
		out.Write(line)
	}
	return out.Bytes()
}

// subtitles serves sidecar subtitles as a part of a video's stream: either their playlist or the
// WebVTT text. Access to the video includes its subtitles.
func (c call) subtitles(film *streamedItem, part string) error {
	for _, s := range library.Subtitles(c.View(), &film.Media) {
		if part == sidecarPart+string(s.File.ID)+".m3u8" {
			length := max(1, film.Content.Duration)
			c.SendText(playlistType, fmt.Appendf(nil,
				"#EXTM3U\n#EXT-X-VERSION:6\n#EXT-X-TARGETDURATION:%.0f\n#EXT-X-PLAYLIST-TYPE:VOD\n#EXTINF:%.3f,\n%s%s/captions.vtt?%s\n#EXT-X-ENDLIST\n",
				length+1, length, sidecarPart, s.File.ID, film.authQuery.Encode()))
			return nil
		}
	}
	vtt, err := c.ReadCaptions(film.Media, part)
	if err != nil {
		return err
	}
	c.W().Header().Set("Cache-Control", "private, no-cache")
	c.SendText("text/vtt; charset=utf-8", vtt)
	return nil
}

// ReadCaptions implements [endpoint.Downloads].
func (c call) ReadCaptions(film state.Media, part string) ([]byte, error) {
	if strings.HasPrefix(part, sidecarPart) {
		for _, s := range library.Subtitles(c.View(), &film) {
			if part == sidecarPart+string(s.File.ID)+"/captions.vtt" {
				data, err := c.readText(&s.File)
				return []byte(sidecar.VTT(data, s.Language, library.FrameRate(&film))), err
			}
		}
		return nil, state.Errorf(state.NotFound, "this video has no such subtitle file")
	}
	if c.Streams == nil {
		return nil, errNoStreams
	}
	body, _, err := c.Streams.Open(c.R().Context(), film, part, "")
	if err != nil {
		return nil, streamProblem(err)
	}
	defer body.Close()
	return io.ReadAll(body)
}

// readText reads a small sidecar file.
func (c call) readText(m *state.Media) ([]byte, error) { return c.Text(c.R().Context(), m) }

// Text reads a small sidecar file.
func (s *Server) Text(ctx context.Context, m *state.Media) ([]byte, error) {
	body, err := s.OpenBlob(ctx, m.Content.Blob.Ref)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", m.ID, err)
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, sidecar.MaxFile))
}

// songLyrics sends the lyrics of a song.
func (c call) songLyrics() error {
	m, err := c.Library().Playable(c.Param("ref"))
	if err != nil {
		return err
	}
	lines, timed, err := c.Lyrics(&m)
	if err != nil {
		return err
	}
	if len(lines) == 0 {
		return state.Errorf(state.NotFound, "this song has no lyrics: add an .lrc file with the same name to its folder")
	}
	w := api.Words{Timed: timed, Lines: make([]api.Line, len(lines))}
	for i, l := range lines {
		w.Lines[i] = api.Line(l)
	}
	return c.SendJSON(w)
}

// Lyrics reads a song's lyrics from a sidecar file, or else from its tags. It returns no lines if
// there are none.
func (c call) Lyrics(m *state.Media) (lines []sidecar.Line, timed bool, err error) {
	if file, ok := library.LyricsOf(c.View(), m); ok {
		data, err := c.readText(&file.File)
		if err != nil {
			return nil, false, err
		}
		lines, timed = sidecar.ParseLyrics(data, file.Language)
		return lines, timed, nil
	}
	if m.Content.Kind != "audio" || m.Within != nil { // the tags of an album file do not apply to its cue tracks
		return nil, false, nil
	}
	song, err := c.OpenBlob(c.R().Context(), m.Content.Blob.Ref)
	if err != nil {
		return nil, false, fmt.Errorf("open %s: %w", m.ID, err)
	}
	defer song.Close()
	return sidecar.EmbeddedLyrics(blobs.ReaderAt{ReadSeeker: song}, song.Size())
}
