package media

import "math"

// A TrackTimes summarises when the packets of a track play. All times are in seconds.
type TrackTimes struct {
	Type    string // video, audio or subtitle; empty for any other
	Packets int64
	Start   float64 // set only for Matroska, whose header lacks it
	End     float64
	Tail    float64 // duration of the last packet, by which End may be wrong
	Last    float64 // of an MP4: how long the last packet is shown, unless an edit list ends the track earlier
	Hidden  float64 // of an MP4: how much of its start an edit list hides
	Longest float64 // longest time from one packet to the next

	// Drift is how far the timestamps of audio get from the time that its samples take to play. Gaps
	// and overlaps cause it. It is 0 if the codec's frames have no known length.
	Drift float64

	// Lace is the length of a Matroska block whose audio frames have no times of their own, or 0. FFmpeg may
	// guess those wrongly by as much.
	Lace float64

	// Strays lists how far single audio blocks of a Matroska file are ahead of their neighbours. Their
	// timestamps are damaged.
	Strays []float64

	Cues   []Period // of subtitles, in the order of the file; at most MaxTimedCues
	Styled bool     // a subtitle in Matroska starts with a tag for its position or its font
}

// A TimesWatcher is told which second of a file has been reached, and can ask for the times of the tracks until then.
// Reading goes on when it returns.
type TimesWatcher func(second float64, soFar func() []TrackTimes)

// A Period is a range of time, in seconds.
type Period struct{ From, To float64 }

// MaxTimedCues is the most subtitles of a track that mediafile.Timeline lists.
const MaxTimedCues = 100_000

// AddDrift records a packet whose timestamp and sample count place it at the given times.
func (t *TrackTimes) AddDrift(stamped, played float64) {
	t.Drift = max(t.Drift, math.Abs(stamped-played))
}

// AddCue records a subtitle, unless there are [MaxTimedCues] already.
func (t *TrackTimes) AddCue(from, length float64) {
	if len(t.Cues) < MaxTimedCues {
		t.Cues = append(t.Cues, Period{from, from + length})
	}
}
