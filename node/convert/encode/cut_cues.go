package encode

import (
	"context"
	"math"
	"slices"
	"strconv"

	"malla/node/convert/check"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/subtitle"
	"malla/node/subtitles"
)

// A cueRange is the part of a recording whose subtitles the output keeps. A trim leaves out those that are on screen at a cut.
type cueRange struct {
	from, to     float64 // seconds of the input; to is 0 for its end
	recordingEnd float64 // see [plan.Plan.RecordingEnd]
	duration     float64 // of the input, in seconds
	seeks        bool    // FFmpeg seeks in the input, so its clock starts at from
	into         media.Container
}

func (a attempt) cueRange() cueRange {
	return cueRange{
		from: a.plan.From, to: a.plan.To, recordingEnd: a.plan.RecordingEnd(), duration: a.Info.Duration,
		seeks: seekArgs(a) != nil, into: a.plan.Format.Container,
	}
}

// crossesCut reports whether a subtitle is shown within the requested range, but not only there. Its times count from
// the start of the recording.
func (r cueRange) crossesCut(cue media.Period) bool {
	const rounding = 0.0005
	atStart := r.from != 0 && cue.From < r.from-rounding && cue.To > r.from+rounding
	atEnd := r.to != 0 && cue.From < r.to-rounding && cue.To > r.to+boundSlack+rounding
	return atStart || atEnd
}

func (r cueRange) cueCrossesCut(c subtitles.Cue) bool {
	return r.crossesCut(media.Period{From: c.From.Seconds(), To: c.To.Seconds()})
}

// excludes reports whether nothing of a subtitle is in the requested range. What it would lose needs no note.
func (r cueRange) excludes(c subtitle.Cue) bool {
	before := c.To > c.From && c.To.Seconds() <= r.from
	return before || (r.to != 0 && c.From.Seconds() >= r.to+boundSlack)
}

// cutsUnreadCue reports whether a cut crosses a subtitle in a track other than those that were read as text.
func (e *Encoder) cutsUnreadCue(ctx context.Context, a attempt, in check.Description, read []media.Stream) (bool, error) {
	if !a.plan.IsTrimmed() {
		return false, nil
	}
	kept, zero := a.cueRange(), a.Info.StartTime()
	crosses := func(cue media.Period) bool {
		return kept.crossesCut(media.Period{From: cue.From - zero, To: cue.To - zero})
	}

	var untimed []int
	for _, sub := range a.tracks.Subtitles() {
		switch times, exact := in.TimesOf(sub.Stream); {
		case slices.Contains(read, sub.Stream):
		case !exact || sub.IsBitmap(): // a bitmap lasts until another packet clears it
			untimed = append(untimed, sub.Index)
		case slices.ContainsFunc(times.Cues, crosses):
			return true, nil
		}
	}
	if untimed == nil {
		return false, nil
	}

	shown, err := e.decodeCueTimes(ctx, a)
	return slices.ContainsFunc(untimed, func(index int) bool { return slices.ContainsFunc(shown[index], crosses) }), err
}

// decodeCueTimes returns when the subtitles up to the last cut are shown, by stream index.
func (e *Encoder) decodeCueTimes(ctx context.Context, a attempt) (map[int][]media.Period, error) {
	const interleaving = 10 // seconds by which a file may store subtitles early or late
	last := a.Info.StartTime() + max(a.plan.From, a.plan.To) + interleaving
	args := []string{"-select_streams", "s", "-read_intervals", "%" + ffmpeg.Number(ffmpeg.Micro(last)),
		"-show_entries", "packet=stream_index,pts_time,duration_time:subtitle"}

	var times cueTimes
	_, err := e.runner.ProbeRows(ctx, a.Params, args, func() func([]string) error {
		times = cueTimes{shown: map[int][]media.Period{}, openEnd: math.Inf(1)}
		if a.plan.To != 0 { // FFmpeg keeps a packet without a duration
			times.openEnd = a.Info.StartTime() + a.plan.To
		}
		return times.addRow
	})
	return times.shown, err
}

// cueTimes reads ffprobe's list of packets, in which a decoded subtitle follows the packet that completes it.
type cueTimes struct {
	shown   map[int][]media.Period // stream index -> its subtitles
	openEnd float64                // the latest end of a subtitle whose packet has no duration

	stream       int // of the last packet
	at, duration float64
}

func (t *cueTimes) addRow(f []string) error {
	const subtitleFields = 8 // the last two are the milliseconds until its end, and the number of its parts
	switch {
	case len(f) >= 4 && f[0] == "packet":
		t.stream, _ = strconv.Atoi(f[1])
		t.at, t.duration = media.Text(f[2]).Number(), media.Text(f[3]).Number()
	case len(f) >= subtitleFields && f[0] == "subtitle":
		t.addSubtitle(media.Text(f[6]).Number()/1000, media.Text(f[7]).Number())
	}
	return nil
}

func (t *cueTimes) addSubtitle(seconds, parts float64) {
	all := t.shown[t.stream]
	if n := len(all) - 1; n >= 0 && (t.duration == 0 || parts == 0) {
		all[n].To = min(all[n].To, t.at)
	}
	if parts == 0 || len(all) == media.MaxTimedCues {
		return
	}

	end := t.at + t.duration
	switch {
	case t.duration > 0:
	case seconds > 0:
		end = min(t.at+seconds, t.openEnd)
	default:
		end = t.openEnd
	}
	t.shown[t.stream] = append(all, media.Period{From: t.at, To: end})
}
