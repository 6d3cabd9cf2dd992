package jellyfin

import (
	"cmp"
	"crypto/rand"
	"math"
	"slices"

	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/media"
)

// maxInt32 is the largest bit rate that apps can read.
const maxInt32 = math.MaxInt32

// A playbackRequest says how a device wants to play a video.
type playbackRequest struct {
	DeviceProfile                          deviceProfile
	MediaSourceID                          text `json:"MediaSourceId"`
	MaxStreamingBitrate, MaxAudioChannels  number
	AudioStreamIndex, SubtitleStreamIndex  number
	EnableDirectPlay, AllowVideoStreamCopy flag
}

// playbackInfo tells a device whether to play the original file or the HLS stream.
func (c *call) playbackInfo() error {
	var ask playbackRequest
	if err := c.readJSON(&ask); err != nil {
		return err
	}
	for name, field := range map[string]*number{
		"maxstreamingbitrate": &ask.MaxStreamingBitrate, "maxaudiochannels": &ask.MaxAudioChannels,
		"audiostreamindex": &ask.AudioStreamIndex, "subtitlestreamindex": &ask.SubtitleStreamIndex,
	} {
		*field = c.number(name, *field)
	}
	wanted := cmp.Or(c.query.Get("mediasourceid"), string(ask.MediaSourceID))
	file, err := c.source(c.params[0], wanted)
	if err != nil {
		return err
	}
	m := &file
	choose := wanted == "" && !ask.AudioStreamIndex.given && !ask.SubtitleStreamIndex.given // these would be tracks of the main version
	main, _ := c.video(c.params[0])
	if choose {
		m = c.Library().BestVersion(m, func(version *state.Media) bool { return c.decide(version, &ask).direct })
	} else if m.ID == main.ID {
		m = c.ruleVersionFor(m, &ask)
	}
	if err := c.View().CheckAvailable(m); err != nil {
		return err
	}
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

// ruleVersionFor returns a version that a rule has made, if that saves converting m live, and otherwise m. Apps name the main source and
// its default tracks even if the user has chosen nothing. For a version, it takes those tracks out of ask.
func (c *call) ruleVersionFor(m *state.Media, ask *playbackRequest) *state.Media {
	asked, plain := c.decide(m, ask), *ask
	if plain.AudioStreamIndex = (number{}); asked.subtitle >= 0 {
		plain.SubtitleStreamIndex = number{}
	}
	if usual := c.decide(m, &plain); usual.audio != asked.audio || usual.subtitle != asked.subtitle {
		return m
	}
	best := c.Library().BestVersion(m, func(version *state.Media) bool {
		return c.decide(version, &plain).direct && (version.ID == m.ID || c.View().IsRuleVersion(version))
	})
	if !c.View().IsRuleVersion(best) {
		return m
	}
	*ask = plain
	return best
}

// versionID returns the ID of a media source that is not the main version.
func (c *call) versionID(m *state.Media) string { return c.login.id(refOfFile(fileRef, string(m.ID))) }

// A playback is how a device will play one file.
type playback struct {
	tracks
	audio, subtitle int   // positions in tracks, or -1
	bitrate         int64 // the device's limit, or 0
	direct          bool  // it plays the original
}

// decide chooses the tracks and the method with which a device plays a file.
func (c *call) decide(m *state.Media, ask *playbackRequest) playback {
	p, profile, languages := playback{tracks: c.tracksOf(m)}, &ask.DeviceProfile, c.Library().Languages()
	p.audio = p.chosen("audio", ask.AudioStreamIndex, languages.AudioTrack)
	p.subtitle = p.chosen("subtitle", ask.SubtitleStreamIndex, func(all []library.TrackChoice) int {
		if ask.SubtitleStreamIndex.given { // turned off
			return -1
		}
		return languages.SubtitleTrack(all, p.at(p.audio).Language)
	})
	if p.bitrate = int64(max(ask.MaxStreamingBitrate.int(), 0)); p.bitrate == 0 {
		p.bitrate = int64(max(profile.MaxStreamingBitrate.int(), 0))
	}
	subtitle := p.at(p.subtitle)
	shown := p.subtitle < 0 || subtitle.inOriginal() && profile.readsEmbedded(subtitle) || subtitle.isText() && profile.textFormat() != "hls"
	p.direct = !c.isOff("enabledirectplay", ask.EnableDirectPlay) && (p.bitrate == 0 || m.Content.BitRate <= p.bitrate) &&
		!library.NeedsStream(m) && profile.plays(containerNames(m), p.video(), p.at(p.audio)) && shown
	return p
}

// sourceOf returns a video as Jellyfin's MediaSourceInfo. ask is nil if no device has asked to play it.
func (c *call) sourceOf(id string, m *state.Media, ask *playbackRequest) object {
	ask = cmp.Or(ask, &playbackRequest{})
	p := c.decide(m, ask)
	streams := make([]object, len(p.tracks))
	for i, t := range p.tracks {
		if streams[i] = streamOf(t, i); t.Type == "subtitle" {
			p.addDelivery(streams[i], i, subtitleSource{id, m, &ask.DeviceProfile})
		}
	}
	source := object{
		"Id":                         id,
		"Name":                       m.FileName(),
		"Path":                       "/" + m.FileName(),
		"ETag":                       m.Content.Blob.Ref.Short(),
		"Protocol":                   "File",
		"Type":                       "Default",
		"VideoType":                  "VideoFile",
		"Container":                  containerNames(m)[0],
		"Size":                       m.Size(),
		"Bitrate":                    min(m.Content.BitRate, maxInt32),
		"RunTimeTicks":               ticks(m.Content.Duration),
		"MediaStreams":               streams,
		"MediaAttachments":           []object{},
		"Formats":                    []string{},
		"RequiredHttpHeaders":        object{},
		"DefaultSubtitleStreamIndex": p.subtitle,
		"SupportsDirectPlay":         p.direct,
		"SupportsDirectStream":       p.direct,
		"SupportsTranscoding":        true,
		"TranscodingSubProtocol":     "http",
		"HasSegments":                library.MayHaveSegments(m),
	}
	with(source, false,
		"IsRemote ReadAtNativeFramerate IgnoreDts IgnoreIndex GenPtsInput IsInfiniteStream RequiresOpening RequiresClosing RequiresLooping SupportsProbing")
	if p.audio >= 0 {
		source["DefaultAudioStreamIndex"] = p.audio
	}
	if !p.direct {
		source["TranscodingUrl"] = "/Videos/" + id + "/" + endpoint.MasterPart + "?MediaSourceId=" + id + "&" + c.streamQuery(p, ask).Encode()
		source["TranscodingSubProtocol"], source["TranscodingContainer"] = "hls", ask.DeviceProfile.streamContainer()
	}
	return source
}

// chosen returns the position of the track of a type that the app has chosen, or else of the one that otherwise picks among
// those of that type. It is -1 for none.
func (all tracks) chosen(trackType string, position number, otherwise func([]library.TrackChoice) int) int {
	if position.given && all.at(position.int()).Type == trackType {
		return position.int()
	}
	var positions []int
	var choices []library.TrackChoice
	for i, t := range all {
		if t.Type == trackType {
			traits := library.TraitsOf(t.Stream)
			isExtra := media.Stream{Type: t.Type, Title: t.Title}.IsExtra()
			positions = append(positions, i)
			choices = append(choices, library.TrackChoice{
				Language:  t.Language,
				Default:   t.Default,
				Forced:    traits.Forced,
				Secondary: traits.HearingImpaired || isExtra,
			})
		}
	}
	if i := otherwise(choices); i >= 0 {
		return positions[i]
	}
	return -1
}

// at returns the track at a position, or the zero value if there is none.
func (all tracks) at(position int) track {
	if position < 0 || position >= len(all) {
		return track{}
	}
	return all[position]
}

// first returns the position of the track of a type that a player starts with by itself, or -1.
func (all tracks) first(trackType string) int {
	if i := slices.IndexFunc(all, func(t track) bool { return t.Type == trackType && t.Default }); i >= 0 {
		return i
	}
	return slices.IndexFunc(all, func(t track) bool { return t.Type == trackType })
}

func (all tracks) video() track { return all.at(all.first("video")) }

func (c *call) sendOriginal() error {
	m, err := c.source(c.params[0], c.query.Get("mediasourceid"))
	if err != nil {
		return err
	}
	return c.SendFile(m, endpoint.SendOptions{Embed: true})
}
