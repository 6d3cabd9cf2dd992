package encode

import (
	"regexp"
	"strconv"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// The decoder of MPEG audio mistimes the first frame of each sample rate; see [ffmpeg.MistimedFilter]. That
// includes a track's very first frame, if probing read on to another rate.

// surveyedTimes holds the timing of each track in the log of [surveyArgs], by stream index.
type surveyedTimes map[int]frameTimes

type frameTimes struct {
	first []timedFrame // two at most
	last  float64
	leaps bool
}

type timedFrame struct {
	at   float64 // seconds
	rate string
}

var frameTime = regexp.MustCompile(`^\[ashowinfo@s(\d{1,3}) .*? pts_time:(\S+) .*? rate:(\d+) `)

func (all surveyedTimes) take(line string) {
	m := frameTime.FindStringSubmatch(line)
	if m == nil {
		return
	}
	track, _ := strconv.Atoi(m[1])
	at, _ := strconv.ParseFloat(m[2], 64)
	times := all[track]
	times.leaps = times.leaps || len(times.first) > 0 && at-times.last > ffmpeg.MinLeap
	times.last = at
	if len(times.first) < 2 {
		times.first = append(times.first, timedFrame{at: at, rate: m[3]})
	}
	all[track] = times
}

// mistimedFilter returns the filters that drop the mistimed frames of a track. It keeps all frames if the survey
// saw the track from its start, and found none.
func (all surveyedTimes) mistimedFilter(a attempt, sound media.Stream) (filter string) {
	times := all[sound.Index]
	sawStart := len(times.first) == 2 && a.skipFilter() == ""
	if !sawStart || !ffmpeg.MayBeMistimed(sound) {
		return ffmpeg.MistimedFilter(sound, 0)
	}
	first, second := times.first[0], times.first[1]
	if first.rate != second.rate && first.at != 0 { // a wrong rate cannot scale 0
		filter = "aselect='not(isnan(prev_t)*lt(abs(t-" + ffmpeg.ExprSeconds(first.at) + "),0.001))',"
	}
	if times.leaps {
		filter += ffmpeg.MistimedFilter(sound, second.at)
	}
	return filter
}

// falseEndFilter returns the filter that drops a frame that leaps to the end of a trimmed part, or beyond it. If the frame is
// mistimed, FFmpeg would stop before it meets the new sample rate, and the rest of the part would be silent.
func falseEndFilter(a attempt, sound media.Stream) string {
	const longestFrame = 0.075 // seconds
	if a.plan.To == 0 || !ffmpeg.MayBeMistimed(sound) {
		return ""
	}
	leaps := "(isnan(prev_t)+gt(t-prev_t," + ffmpeg.Number(longestFrame) + "))" // prev_t is unknown after a seek or a change of channels
	return "aselect='not(" + leaps + "*gt(t," + ffmpeg.ExprSeconds(a.plan.End()-longestFrame) + "))',"
}
