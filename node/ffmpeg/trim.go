package ffmpeg

import (
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// seeks reports whether ffmpeg can seek in the container and decode every frame from there. In MPEG
// streams it lands where reference frames are missing, so they are decoded from the start.
func seeks(c media.Container) bool { return !c.IsMPEG() }

// seekArgs returns the input options that seek to the requested start. Frames between the preceding
// keyframe and the start are decoded and dropped.
func seekArgs(info media.Info, s Conversion) []string {
	if s.roughStart != 0 {
		return []string{"-ss", number(s.roughStart)}
	}
	if s.from == 0 || !seeks(info.Container) {
		return nil
	}
	return []string{"-ss", number(s.from)}
}

// end returns the end of the output in seconds from where ffmpeg starts decoding, or 0 for the end
// of the input.
func (s Conversion) end(info media.Info) float64 {
	if s.to == 0 || !seeks(info.Container) {
		return s.to
	}
	return micro(s.to - s.from)
}

// cut returns the trim or atrim filter that ends a stream. ffmpeg's -t counts from the first frame
// present, or rounds to frames.
func (s Conversion) cut(info media.Info, filter string) string {
	if s.to == 0 {
		return ""
	}
	return filter + "=end=" + number(s.end(info)) + ","
}

// skipFilter returns the filter that hides the audio before the requested start from a meter. Where
// ffmpeg cannot seek, its own -ss applies only after the filters.
func (s Conversion) skipFilter(info media.Info) string {
	if s.from == 0 || seeks(info.Container) {
		return ""
	}
	return "atrim=start=" + number(s.from) + ","
}

func (s Conversion) isTrimmed() bool { return s.from != 0 || s.to != 0 }

// boundSlack is how many seconds -t lies after the trim filter's end, so that it does not trim
// again.
const boundSlack = 0.1

// boundArgs returns the arguments that end the output at the duration limit or just after the
// requested end. This also stops reading and drops later chapters.
func boundArgs(p Params, s Conversion) []string {
	var args []string
	if s.from != 0 && !seeks(p.Info.Container) {
		args = append(args, "-ss", number(s.from))
	}
	end := p.MaxSeconds
	if s.to != 0 {
		end = min(end, micro(s.to-s.from+boundSlack))
	}
	if last := s.recordingEnd(p.Info); last > 0 {
		end = min(end, last)
	}
	return append(args, "-t", number(end))
}

// recordingEnd returns the second of the output at which subtitles and chapters that outlast the
// recording are cut off, or 0 if there are none.
func (s Conversion) recordingEnd(info media.Info) float64 {
	const slack = 0.25 // a measured duration lacks the last frames
	if !info.Main().Outlasted {
		return 0
	}
	late := 0.0 // the file may begin with a subtitle
	if info.Container != media.MPEGTS {
		late = max(0, info.StartTime())
	}
	return micro(late + info.Duration - s.from + slack)
}

// partArgs returns the arguments that drop subtitles that cross either end of the requested range.
// ffmpeg keeps their times, so one that begins earlier would shift the whole output, and one that
// ends later would lengthen it. Subtitles that outlast the recording are shortened or dropped.
func partArgs(info media.Info, s Conversion, c StreamMap) []string {
	var args []string
	for i, sub := range c.Subtitles {
		if sub.file != "" { // see [Conversion.cuesInRange]
			continue
		}
		var filters []string
		if outside := s.outside(sub); outside != "" {
			filters = append(filters, "noise=drop="+outside)
		}
		if end := s.recordingEnd(info); end > 0 && s.to == 0 && sub.Encoder == "copy" {
			filters = append(filters, shortenFilter+`clip(`+number(end)+`/TB-PTS\,0\,DURATION)`)
		}
		if filters != nil {
			args = append(args, "-bsf:s:"+strconv.Itoa(i), strings.Join(filters, ","))
		}
	}
	return args
}

// longCue is the duration in seconds from which [Conversion.outside] may misjudge a subtitle.
const longCue = 100

// overruns reports whether a subtitle would lengthen the output in spite of [partArgs], unless it is
// copied. Its track must then be rewritten.
func (s Conversion) overruns(info media.Info, from, to float64) bool {
	if s.to != 0 {
		return to-from >= longCue && from < s.to+boundSlack && to > s.to
	}
	end := s.recordingEnd(info)
	return end > 0 && to > s.from+end
}

// mayOverrun reports whether a track must be read to look for such a subtitle.
func (s Conversion) mayOverrun(sub Subtitle, in description) bool {
	t, exact := in.timesOf(sub.Stream)
	return sub.Encoder != "copy" && (!exact && in.Main().Outlasted ||
		slices.ContainsFunc(t.Cues, func(c media.Period) bool { return s.overruns(in.Info, c.From, c.To) }))
}

// outside returns an ffmpeg expression that matches subtitles not fully inside the range.
func (s Conversion) outside(sub Subtitle) string {
	var outside []string
	if s.from != 0 {
		outside = append(outside, `lt(pts\,0)`)
	}
	if end := number(micro(s.to - s.from + boundSlack)); s.to != 0 {
		unit := "1/tb"
		if matroska := s.format.container == media.Matroska || s.format.container == media.WebM; matroska && sub.Encoder != "copy" {
			// FFmpeg 5 counts microseconds until it has written the file header and milliseconds
			// after that, but always reports the former. Durations are whole milliseconds, and below [longCue].
			unit = `if(gt(d\,100000)*not(mod(d\,1000))\,1000000\,1000)`
		}
		outside = append(outside, `gt(pts+d\,`+end+"*"+unit+")")
	}
	return strings.Join(outside, "+")
}

// trimmed returns what is left of a duration after trimming. 0 means unknown.
func (s Conversion) trimmed(seconds float64) float64 {
	if s.to != 0 && (seconds == 0 || s.to < seconds) {
		seconds = s.to
	}
	return max(0, micro(seconds-s.from))
}

// checkTrim rejects a range outside the file, unless the duration is only an estimate.
func (s Conversion) checkTrim(info media.Info) error {
	full := fullLength(info, s.format.Kind)
	if full == 0 || info.Estimated {
		return nil
	}
	why := "the file is " + strconv.FormatFloat(full, 'f', 1, 64) + " s long; choose an earlier time"
	switch {
	case s.from >= full:
		return &OptionError{Field: "options.from", Reason: why}
	case s.to > full+slackSeconds:
		return &OptionError{Field: "options.to", Reason: why + " or leave it out"}
	}
	return nil
}

// micro rounds to a microsecond, which is what ffmpeg counts in.
func micro(seconds float64) float64 {
	n, _ := strconv.ParseFloat(strconv.FormatFloat(seconds, 'f', 6, 64), 64)
	return n
}
