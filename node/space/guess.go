package space

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/replace"
	"malla/node/rules"
)

// A guesser guesses the sizes of results. Planning a file takes a fifth of a millisecond, which is too long for a large library.
// So it plans each kind of track once, and scales the answer.
type guesser struct {
	videos map[videoKind]rate
	sounds map[state.Stream]float64 // bytes per second
}

// A videoKind is what the conversion of a video track depends on.
type videoKind struct {
	preset    *state.Preset
	format    string
	container string
	track     state.Stream
}

type rate struct {
	bytes     float64 // per second
	objection status
}

// A guess is what a rule would probably do with an item.
type guess struct {
	bytes     int64  // of the result; 0 if that would save too little
	objection status // zero: none
}

const modelSeconds = 1000

func newGuesser() guesser {
	return guesser{videos: map[videoKind]rate{}, sounds: map[state.Stream]float64{}}
}

func (g guesser) of(m *state.Media, film state.Stream, preset *state.Preset) guess {
	model, scale := modelVideo(film)
	kind := videoKind{preset, rules.ReplacingFormat(*preset, m), m.Content.Container, model}
	video, known := g.videos[kind]
	if !known {
		video = kind.rate()
		g.videos[kind] = video
	}
	if video.objection.state != "" {
		return guess{objection: video.objection}
	}

	perSecond := scale * video.bytes
	for track := range m.Content.Streams.All() {
		if track.Type == "audio" {
			perSecond += g.rateOfSound(kind, track)
		}
	}
	bytes := int64(perSecond * m.Content.Duration)
	if 100*bytes > (100-replace.DefaultMinSaving)*m.Size() {
		return guess{}
	}
	return guess{bytes: bytes}
}

// modelTrack returns a track without what differs between the files of one kind.
func modelTrack(s state.Stream) state.Stream {
	s.Index, s.BitRate, s.Start, s.Duration = 0, 0, 0, 0
	s.Language, s.Title, s.Default = "", "", true
	return s
}

// modelVideo is like modelTrack, with a usual frame size and rate. scale is how many times as many pixels the real track has in a second.
func modelVideo(s state.Stream) (model state.Stream, scale float64) {
	const width, height, fps, block = 1280, 720, 25, 4
	model = modelTrack(s)
	if s.Width == 0 || s.Height == 0 || s.FPS == 0 {
		return model, 1
	}
	model.Width, model.Height, model.FPS = width+s.Width%block, height+s.Height%block, fps // an odd size may need a filter
	return model, float64(s.Width*s.Height) * s.FPS / float64(model.Width*model.Height*fps)
}

// rate plans a file with the video track and some others.
func (k videoKind) rate(others ...state.Stream) rate {
	model := state.Content{Kind: "video", Container: k.container, Duration: modelSeconds, Detailed: true}
	model.Streams = state.StreamsOf(append([]state.Stream{k.track}, others...)...)
	preset := *k.preset
	preset.Format = k.format
	planned, objection, err := rules.ReplacingPlan(preset, model)
	switch {
	case err != nil:
		return rate{objection: status{state: api.SpaceStays, reason: api.SpaceFailed, details: err.Error()}}
	case objection != "":
		return rate{objection: statusOfObjection(objection)}
	}
	return rate{bytes: float64(planned.Size().Guess()) / modelSeconds}
}

// rateOfSound returns the bytes per second of an audio track, which is copied.
func (g guesser) rateOfSound(video videoKind, track state.Stream) float64 {
	if track.BitRate > 0 {
		return float64(track.BitRate) / 8
	}
	track = modelTrack(track)
	track.Index = 1
	bytes, known := g.sounds[track]
	if !known {
		bytes = max(0, video.rate(track).bytes-g.videos[video].bytes)
		g.sounds[track] = bytes
	}
	return bytes
}
