package jellyfin

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"math"
	"net/url"
	"path"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/library/sidecar"
)

// maxBitrate is the largest bit rate that apps can read.
const maxBitrate = math.MaxInt32

// A playbackRequest says how a device wants to play a video.
type playbackRequest struct {
	DeviceProfile                         deviceProfile
	MediaSourceID                         string `json:"MediaSourceId"`
	MaxStreamingBitrate                   *number
	AudioStreamIndex, SubtitleStreamIndex *number
	EnableDirectPlay                      *bool
}

// playbackInfo tells a device whether to play the original file or the HLS stream.
func (c *call) playbackInfo() error {
	var ask playbackRequest
	if err := c.readJSON(&ask); err != nil {
		return err
	}
	for name, field := range map[string]**number{"maxstreamingbitrate": &ask.MaxStreamingBitrate, "audiostreamindex": &ask.AudioStreamIndex, "subtitlestreamindex": &ask.SubtitleStreamIndex} {
		if n, err := strconv.Atoi(c.query.Get(name)); err == nil {
			*field = new(number(n))
		}
	}
	if c.is("enabledirectplay", "false") {
		ask.EnableDirectPlay = new(false)
	}
	wanted := cmp.Or(c.query.Get("mediasourceid"), ask.MediaSourceID)
	file, err := c.source(c.params[0], wanted)
	if err != nil {
		return err
	}
	m := &file
	choose := wanted == "" && ask.AudioStreamIndex == nil && ask.SubtitleStreamIndex == nil // these would be tracks of the main version
	if choose {
		m = c.Library().BestVersion(m, func(version *state.Media) bool { return c.sourceOf("", version, &ask)["SupportsDirectPlay"] == true })
	}
	if err := c.View().CheckAvailable(m); err != nil {
		return err
	}
	main, _ := c.video(c.params[0])
	offer := func(version *state.Media) object {
		if r, _ := c.login.ref(c.params[0]); main.ID == version.ID {
			return c.sourceOf(c.login.id(r), version, &ask) // apps expect the main source to have the ID of its item
		}
		return c.sourceOf(c.versionID(version), version, &ask)
	}
	sources := []object{offer(m)}
	for _, other := range c.Library().Versions(m) {
		if choose && other.ID != m.ID && c.View().CheckAvailable(other) == nil {
			sources = append(sources, offer(other))
		}
	}
	return c.SendJSON(object{"PlaySessionId": publicID(rand.Text()), "MediaSources": sources})
}

// versionID returns the ID of a media source that is not the main version.
func (c *call) versionID(m *state.Media) string { return c.login.id(refOfFile(fileRef, string(m.ID))) }

// chosen returns the track at a position that the app chose, or else the one at otherwise. Without
// such a track of the given type, it returns -1.
func chosen(tracks []track, trackType string, position *number, otherwise int) (int, track) {
	if position != nil && *position >= 0 && *position < number(len(tracks)) && tracks[int(*position)].Type == trackType {
		otherwise = int(*position)
	}
	if otherwise < 0 {
		return -1, track{}
	}
	return otherwise, tracks[otherwise]
}

// sourceOf returns a video as Jellyfin's MediaSourceInfo. ask is nil if no device has asked to play it.
func (c *call) sourceOf(id string, m *state.Media, ask *playbackRequest) object {
	ask = cmp.Or(ask, &playbackRequest{})
	tracks, profile := c.tracksOf(m), &ask.DeviceProfile
	_, video := chosen(tracks, "video", nil, defaultTrack(tracks, "video"))
	audioAt, audio := chosen(tracks, "audio", ask.AudioStreamIndex, defaultTrack(tracks, "audio"))
	subtitleAt, subtitle := chosen(tracks, "subtitle", ask.SubtitleStreamIndex, -1)
	bitmap := subtitleAt >= 0 && !subtitle.isText()
	limit := int64(min(max(*cmp.Or(ask.MaxStreamingBitrate, &profile.MaxStreamingBitrate), 0), maxBitrate))
	direct := *cmp.Or(ask.EnableDirectPlay, new(true)) && (limit == 0 || m.Content.BitRate <= limit) &&
		!library.NeedsStream(m) && profile.plays(containerNames(m), video, audio) && (!bitmap || profile.readsEmbedded(subtitle))

	streams := make([]object, len(tracks))
	for i, t := range tracks {
		s := streamOf(t, i)
		switch {
		case t.Type != "subtitle":
		case direct && !t.isExternal() && profile.readsEmbedded(t):
			s["DeliveryMethod"] = "Embed"
		case t.isText():
			s["Codec"], s["DeliveryMethod"], s["DeliveryUrl"] = "subrip", "External", fmt.Sprintf("/Videos/%s/%s/Subtitles/%d/0/Stream.srt", id, id, i)
		default:
			s["DeliveryMethod"] = "Encode"
		}
		streams[i] = s
	}
	source := object{
		"Id": id, "Name": m.FileName(), "Path": "/" + m.FileName(), "ETag": m.Content.Blob.Ref.Short(), "Protocol": "File", "Type": "Default", "VideoType": "VideoFile",
		"Container": containerNames(m)[0], "Size": m.Size(), "Bitrate": min(m.Content.BitRate, maxBitrate), "RunTimeTicks": ticks(m.Content.Duration),
		"MediaStreams": streams, "MediaAttachments": []object{}, "Formats": []string{}, "RequiredHttpHeaders": object{}, "DefaultSubtitleStreamIndex": subtitleAt,
		"SupportsDirectPlay": direct, "SupportsDirectStream": direct, "SupportsTranscoding": true, "TranscodingSubProtocol": "http", "HasSegments": library.MayHaveSegments(m),
	}
	with(source, false, "IsRemote ReadAtNativeFramerate IgnoreDts IgnoreIndex GenPtsInput IsInfiniteStream RequiresOpening RequiresClosing RequiresLooping SupportsProbing")
	query := url.Values{"MediaSourceId": {id}}
	if audioAt >= 0 {
		source["DefaultAudioStreamIndex"] = audioAt
		query.Set("sound", fmt.Sprint("a", audio.Index))
	}
	if direct {
		return source
	}
	if bitmap {
		query.Set("burn", strconv.Itoa(subtitle.Index))
	}
	if limit > 0 {
		query.Set("bitrate", strconv.FormatInt(limit, 10))
	}
	source["TranscodingUrl"] = "/Videos/" + id + "/" + endpoint.MasterPart + "?" + query.Encode()
	source["TranscodingSubProtocol"], source["TranscodingContainer"] = "hls", "mp4"
	return source
}

func (c *call) sendOriginal() error {
	m, err := c.source(c.params[0], c.query.Get("mediasourceid"))
	if err != nil {
		return err
	}
	return c.SendFile(m, endpoint.SendOptions{Embed: true})
}

// sendStream sends a part of the HLS stream that the web page also plays.
func (c *call) sendStream() error {
	m, err := c.source(c.params[0], c.query.Get("mediasourceid"))
	if err != nil {
		return err
	}
	source := url.Values{}
	if r, _ := c.login.ref(c.query.Get("mediasourceid")); r.kind == fileRef {
		source.Set("MediaSourceId", c.versionID(&m))
	}
	return c.SendStream(m, c.params[1], source, endpoint.SendOptions{Embed: true})
}

// sendSubtitles sends a text track as SubRip or WebVTT.
func (c *call) sendSubtitles() error {
	m, err := c.source(c.params[0], c.params[1])
	if err != nil {
		return err
	}
	tracks := c.tracksOf(&m)
	i, err := strconv.Atoi(c.params[2])
	if err != nil || i < 0 || i >= len(tracks) || !tracks[i].isText() {
		return state.Errorf(state.NotFound, "this video has no such text subtitles")
	}
	vtt, err := c.ReadCaptions(m, tracks[i].captionsPart())
	if err != nil {
		return err
	}
	switch strings.ToLower(path.Ext(c.params[3])) {
	case ".vtt", ".webvtt":
		c.SendText("text/vtt; charset=utf-8", vtt)
	case ".srt", ".subrip":
		c.SendText("application/x-subrip; charset=utf-8", []byte(sidecar.SRT(vtt, "", 0)))
	default:
		return state.Errorf(state.NotFound, "subtitles are not available in this format: request Stream.srt or Stream.vtt")
	}
	return nil
}
