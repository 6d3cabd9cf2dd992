package jellyfin

import (
	"fmt"
	"net/url"
	"path"
	"strconv"
	"strings"

	"malla/httpapi/endpoint"
)

// minSurroundBitrate is the lowest limit, in bits per second, that leaves room for a picture beside 5.1 channels.
const minSurroundBitrate = 2_000_000

// streamQuery returns the parameters of a converted stream. They have Jellyfin's names, because some apps replace them.
func (c *call) streamQuery(p playback, ask *playbackRequest) url.Values {
	profile, query := &ask.DeviceProfile, url.Values{}
	set := func(name string, value any, wanted bool) {
		if wanted {
			query.Set(name, fmt.Sprint(value))
		}
	}
	copies := profile.takesVideo(p.video()) && !c.isOff("allowvideostreamcopy", ask.AllowVideoStreamCopy)
	subtitle, inPlaylist := p.at(p.subtitle), profile.textFormat() == "hls"
	set("AudioStreamIndex", p.audio, p.audio >= 0)
	set("SubtitleStreamIndex", p.subtitle, p.subtitle >= 0 && (inPlaylist || !subtitle.isText()))
	set("EnableSubtitlesInManifest", true, inPlaylist)
	set("AllowVideoStreamCopy", false, !copies)
	set("SegmentContainer", "ts", profile.streamContainer() == "ts")
	set("MaxStreamingBitrate", p.bitrate, p.bitrate > 0)
	for name, property := range map[string]string{"MaxWidth": "width", "MaxHeight": "height"} {
		set(name, profile.largestEncoded(property), !copies && profile.largestEncoded(property) > 0)
	}
	codec, hasRoom := profile.surroundCodec(), p.bitrate == 0 || p.bitrate >= minSurroundBitrate
	set("SurroundCodec", codec, codec != "" && hasRoom && (ask.MaxAudioChannels.int() <= 0 || ask.MaxAudioChannels.int() >= surroundChannels))
	return query
}

// streamChoice reads the result of streamQuery.
func (c *call) streamChoice(all tracks) *endpoint.StreamChoice {
	limit := func(names ...string) (least int) {
		for _, name := range names {
			for _, value := range c.query[name] {
				if n, _ := strconv.Atoi(value); n > 0 && (least == 0 || n < least) {
					least = n
				}
			}
		}
		return least
	}
	only := &endpoint.StreamChoice{
		Subtitles: c.is("enablesubtitlesinmanifest", "true"), Encode: c.is("allowvideostreamcopy", "false"),
		Bitrate: int64(limit("maxstreamingbitrate", "videobitrate", "bitrate")), Width: limit("maxwidth"), Height: limit("maxheight"),
		Sound: c.query.Get("sound"), Burn: c.query.Get("burn"), TS: c.is("segmentcontainer", "ts"),
	}
	if only.Sound == "" || c.query.Has("audiostreamindex") {
		audio := all.at(all.chosen("audio", c.lastNumber("audiostreamindex"), c.Library().Languages().AudioTrack))
		if only.Sound = fmt.Sprint("a", audio.Index); audio.Channels > 2 {
			only.Surround = c.query.Get("surroundcodec")
		}
	}
	position := c.lastNumber("subtitlestreamindex")
	switch subtitle := all.at(position.int()); {
	case !position.given || subtitle.Type != "subtitle":
	case subtitle.isText():
		only.Captions = path.Dir(subtitle.captionsPart())
	default:
		only.Burn = strconv.Itoa(subtitle.Index)
	}
	return only
}

// lastNumber returns the last value of a parameter, because some apps append theirs.
func (c *call) lastNumber(name string) (last number) {
	for _, value := range c.query[name] {
		if n, err := strconv.Atoi(value); err == nil {
			last = number{float64(n), true}
		}
	}
	return last
}

// sendStream sends a part of the HLS stream that the web page also plays.
func (c *call) sendStream() error {
	m, err := c.source(c.params[0], c.query.Get("mediasourceid"))
	if err != nil {
		return err
	}
	source, part, how := url.Values{}, c.params[1], endpoint.SendOptions{Embed: true}
	if r, _ := c.login.ref(c.query.Get("mediasourceid")); r.kind == fileRef {
		source.Set("MediaSourceId", c.versionID(&m))
	}
	if strings.EqualFold(part, endpoint.MasterPart) {
		part, how.Only = endpoint.MasterPart, c.streamChoice(c.tracksOf(&m))
	}
	return c.SendStream(m, part, source, how)
}
