package damage

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"sync/atomic"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A frameLog reads the log of [Scope.args], in which errors have no times. Each gets the time of the frame before it.
type frameLog struct {
	scope  Scope
	tracks []trackLog
	spots  []Spot
	frames atomic.Int64 // so far

	badStart ffmpeg.Culprit // who has failed before the first frame
	first    float64        // time of the first frame of any track; +Inf before it
}

// A trackLog is the state of one track. Its times are FFmpeg's.
type trackLog struct {
	media.Stream
	began     bool
	start     float64 // of the first frame
	end       float64 // of the latest frame
	step      float64 // the duration of a frame
	lastError float64
	pause     float64 // the longest that the packets explain; +Inf if that is unknown
	edge      float64 // seconds at its end in which errors do not count; -Inf: all count
}

const (
	edge     = 1.5 // seconds at the end in which errors do not count
	minStart = 0.5 // seconds that must be missing at the start
	lag      = 24  // frames by which errors may precede their frame in the log
)

func newFrameLog(s Scope) *frameLog {
	l := &frameLog{scope: s, first: math.Inf(1)}
	for _, track := range s.Tracks {
		t := trackLog{Stream: track, step: 1 / cmp.Or(track.FPS, media.DefaultFPS), lastError: math.Inf(-1), pause: math.Inf(1), edge: edge}
		if rate, samples := audioFrameOf(track); track.Type == "audio" {
			t.step = float64(samples) / float64(rate)
		}

		switch {
		case track.Type == "video" && track.Index < len(s.Times):
			t.pause = s.Times[track.Index].Longest + minStart
		case s.Info.Container == media.FLAC: // its frames are numbered
			t.pause = 0
		}
		l.tracks = append(l.tracks, t)
	}
	return l
}

var frameLine = regexp.MustCompile(`^\[a?metadata@s(\d+) .* pts:(-?\d+) `) // in microseconds

func (l *frameLog) take(row []string) error {
	if t, at := l.frameIn(row[0]); t != nil {
		l.frame(t, at)
	} else {
		l.fail(ffmpeg.CulpritOf(row[0], l.scope.Info))
	}
	return nil
}

// frameIn returns the track and the time of the frame that a line tells of, or nil.
func (l *frameLog) frameIn(line string) (_ *trackLog, at float64) {
	if m := frameLine.FindStringSubmatch(line); m != nil {
		if i := int(media.Text(m[1]).Count(media.MaxStreams)); i < len(l.tracks) {
			return &l.tracks[i], media.Text(m[2]).Number() / 1e6
		}
	}
	return nil, 0
}

// frame records a frame, and the gap before it if that is damage.
func (l *frameLog) frame(t *trackLog, at float64) {
	gap := at - t.end
	afterError := t.end-t.lastError <= max(near, lag*t.step) || l.failedInProbe(t.end)
	if t.began && gap > max(ffmpeg.MaxDrift, t.step/2) && (afterError || gap > t.pause) && !l.isStray(at) {
		l.add(Spot{From: t.end, To: at, Missing: gap})
		t.lastError = at
	}

	l.frames.Add(1)
	if !t.began {
		t.start = at
	}
	if !t.began || !l.isStray(at) {
		t.end = at + t.step
	}
	t.began, l.first = true, min(l.first, at)
}

// failedInProbe reports whether the demuxer may have failed at a time, while FFmpeg was still reading ahead to open the file.
func (l *frameLog) failedInProbe(at float64) bool {
	const probed = 11 // seconds
	return l.badStart == ffmpeg.Demuxer && at <= l.first+probed
}

// isStray reports whether a time lies so far after the end of the file that the timestamp must be damaged.
func (l *frameLog) isStray(at float64) bool {
	info := l.scope.Info
	return info.Duration > 0 && !info.Estimated && !info.Container.IsMPEG() && l.scope.Zero+at > 1.1*info.Duration+near
}

// fail records an error. Those of a decoder before its first frame come from starting between keyframes.
func (l *frameLog) fail(culprit ffmpeg.Culprit) {
	at := math.Inf(-1)
	for i := range l.tracks {
		t := &l.tracks[i]
		if culprit != ffmpeg.Demuxer && string(culprit) != t.Type {
			continue
		}
		if t.began {
			t.lastError, at = t.end, max(at, t.end)
		} else if math.IsInf(l.first, 1) && l.badStart != ffmpeg.Demuxer {
			l.badStart = culprit
		}
	}
	if !math.IsInf(at, -1) {
		l.add(Spot{From: at, To: at})
	}
}

// add records a spot, in memory that does not grow with the damage.
func (l *frameLog) add(s Spot) {
	s.From, s.To = s.From+l.scope.Zero, s.To+l.scope.Zero
	l.spots = append(l.spots, s)
	if len(l.spots) > 1000*MaxSpots {
		l.spots = Merge(l.spots)
	}
}

func (l *frameLog) findings() Findings {
	end := 0.0
	for _, t := range l.tracks {
		end = max(end, t.end)
	}

	found := Findings{End: l.scope.Zero + end, EndsBadly: l.failedInProbe(end)}
	for _, t := range l.tracks {
		if !l.scope.Continues && t.end >= end-near && t.lastError >= t.end-t.edge {
			found.EndsBadly = true
			l.spots = slices.DeleteFunc(l.spots, func(s Spot) bool { return s.From >= l.scope.Zero+t.end-t.edge })
		}
	}
	for _, t := range l.tracks {
		stopsIn := func(s Spot) bool {
			return s.Missing > 0 && s.From-near <= l.scope.Zero+t.end && l.scope.Zero+t.end <= s.To
		}
		if t.began && t.end < end-near && slices.ContainsFunc(l.spots, stopsIn) { // it never resumes
			l.add(Spot{From: t.end, To: end, Missing: end - t.end})
		}
	}
	if missing := l.missingStart(); missing >= minStart {
		l.add(Spot{To: l.first, Missing: missing})
	}
	found.Spots = l.spots
	return found
}

// missingStart returns the seconds for which errors kept all tracks from beginning.
func (l *frameLog) missingStart() float64 {
	info := l.scope.Info
	switch {
	case l.badStart == "" || math.IsInf(l.first, 1) || info.Container.IsMPEG() || info.Container.IsRawVideo():
		return 0
	case l.badStart == ffmpeg.Demuxer && l.scope.Zero == 0: // FFmpeg counts from the first packet that it can read
		return l.first + max(0, info.StartTime())
	}
	return l.first
}
