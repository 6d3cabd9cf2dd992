package media

import (
	"io"
	"math"
)

// A TrackTimes summarises when the packets of a track play. All times are in seconds.
type TrackTimes struct {
	Type    string // video, audio or subtitle; empty for any other
	Packets int64
	Start   float64 // set only for Matroska, whose header lacks it
	End     float64
	Tail    float64 // duration of the last packet, by which End may be wrong
	Longest float64 // longest time from one packet to the next

	// Drift is how far the timestamps of audio get from the time that its samples take to play. Gaps
	// and overlaps cause it. It is 0 if the codec's frames have no known length.
	Drift float64

	// Strays lists how far single audio blocks of a Matroska file are ahead of their neighbours. Their
	// timestamps are damaged.
	Strays []float64

	Cues   []Period // of subtitles, in the order of the file; at most MaxTimedCues
	Styled bool     // a subtitle in Matroska starts with a tag for its position or its font
}

// A Period is a range of time, in seconds.
type Period struct{ From, To float64 }

// MaxTimedCues is the most subtitles of a track that [Timeline] lists.
const MaxTimedCues = 100_000

// Timeline returns the times of the tracks of an MP4 or Matroska file by stream index. It reads the
// index or the packet headers, and decodes nothing. It returns nil for other containers, and if the
// file is damaged or does not match info. The error is a read error.
func Timeline(f io.ReaderAt, size int64, info Info) ([]TrackTimes, error) {
	w := plainReader(f, size)
	frames := map[int]float64{}
	for _, s := range info.Streams {
		frames[s.Index] = s.FrameSeconds()
	}
	var tracks []TrackTimes
	switch info.Container {
	case MOV:
		tracks = w.mp4Timeline(frames)
	case Matroska, WebM:
		tracks = w.matroskaTimeline(frames)
	}
	if w.err != nil {
		return nil, w.err
	}
	for _, s := range info.Streams {
		if s.Index >= len(tracks) {
			continue
		}
		t := &tracks[s.Index]
		if (s.Type == "audio") != (t.Type == "audio") {
			return nil, nil
		}
		if s.Codec == "eac3" && t.End-t.Start < 0.75*float64(t.Packets)*s.FrameSeconds() { // at high bit rates, frames are at most half as long
			t.Drift = 0
		}
	}
	return tracks, nil
}

// FrameSeconds returns the duration of an audio frame if all have the same, or 0. For E-AC-3 it is the usual one.
func (s Stream) FrameSeconds() float64 {
	rate := float64(s.SampleRate)
	switch {
	case rate == 0:
	case s.Codec == "aac" && s.Profile == "LC":
		return 1024 / rate
	case s.Codec == "ac3", s.Codec == "eac3":
		return 1536 / rate
	case s.Codec == "mp2", s.Codec == "mp3" && rate >= 32000:
		return 1152 / rate
	case s.Codec == "mp3":
		return 576 / rate
	}
	return 0
}

// addDrift records a packet whose timestamp and sample count place it at the given times.
func (t *TrackTimes) addDrift(stamped, played float64) {
	t.Drift = max(t.Drift, math.Abs(stamped-played))
}

func (t *TrackTimes) addCue(from, length float64) {
	if len(t.Cues) < MaxTimedCues {
		t.Cues = append(t.Cues, Period{from, from + length})
	}
}
