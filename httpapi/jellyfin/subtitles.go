package jellyfin

import (
	"fmt"
	"path"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/sidecar"
)

// A subtitleSource is a file that is offered to a device.
type subtitleSource struct {
	id      string // of the media source
	file    *state.Media
	profile *deviceProfile
}

// addDelivery adds to the MediaStream of the subtitles at a position how the device gets them.
func (p playback) addDelivery(stream object, position int, from subtitleSource) {
	t, format := p.tracks[position], from.profile.textFormat()
	switch {
	case p.direct && t.inOriginal() && from.profile.readsEmbedded(t):
		stream["DeliveryMethod"] = "Embed"
	case !t.isText():
		stream["DeliveryMethod"] = "Encode"
	case format == "hls":
		stream["DeliveryMethod"], format = "Hls", "vtt"
	default:
		stream["DeliveryMethod"], stream["Codec"] = "External", map[string]string{"srt": "subrip", "vtt": "webvtt"}[format]
		stream["DeliveryUrl"] = fmt.Sprintf("/Videos/%s/%[1]s/Subtitles/%d/0/Stream.%s", from.id, position, format)
	}
	if t.file != nil { // other users must not see the owner's folders
		name := from.file.FileName()
		stream["Path"] = fmt.Sprintf("/%s.%d.%s", strings.TrimSuffix(name, path.Ext(name)), position, format)
	}
}

// sendSubtitles sends a text track as SubRip, WebVTT or Jellyfin's JSON.
func (c *call) sendSubtitles() error {
	m, err := c.source(c.params[0], c.params[1])
	if err != nil {
		return err
	}
	position, err := strconv.Atoi(c.params[2])
	t := c.tracksOf(&m).at(position)
	if err != nil || !t.isText() {
		return state.Errorf(state.NotFound, "this video has no such text subtitles")
	}
	vtt, err := c.ReadCaptions(m, t.captionsPart())
	if err != nil {
		return err
	}
	switch strings.ToLower(path.Ext(c.params[3])) {
	case ".vtt", ".webvtt":
		c.SendText("text/vtt; charset=utf-8", vtt)
	case ".srt", ".subrip":
		c.SendText("application/x-subrip; charset=utf-8", []byte(sidecar.SRT(vtt, "", 0)))
	case ".js", ".json":
		events := []object{}
		for i, cue := range sidecar.Cues(vtt, "", 0) {
			events = append(events, object{
				"Id":                 strconv.Itoa(i + 1),
				"Text":               cue.Text,
				"StartPositionTicks": cue.From / tick,
				"EndPositionTicks":   cue.To / tick,
			})
		}
		return c.SendJSON(object{"TrackEvents": events})
	default:
		return state.Errorf(state.NotFound, "subtitles are not available in this format: request Stream.srt, Stream.vtt or Stream.js")
	}
	return nil
}
