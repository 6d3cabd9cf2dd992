package encode

import (
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// seekArgs returns the input options that seek to the requested start. Frames between the preceding
// keyframe and the start are decoded and dropped. In MPEG streams, ffmpeg would land where reference frames are
// missing, so they are decoded from the start.
func seekArgs(a attempt) []string {
	if a.roughStart != 0 {
		return []string{"-ss", ffmpeg.Number(a.roughStart)}
	}
	if a.plan.From == 0 || a.Info.Container.IsMPEG() {
		return nil
	}
	return []string{"-ss", ffmpeg.Number(a.plan.From)}
}

// cut returns the trim or atrim filter that ends a stream. ffmpeg's -t counts from the first frame
// present, or rounds to frames.
func (a attempt) cut(filter string) string {
	if a.plan.To == 0 {
		return ""
	}
	return filter + "=end=" + ffmpeg.Number(a.plan.End()) + ","
}

// skipFilter returns the filter that hides the audio before the requested start from a meter. Where
// ffmpeg cannot seek, its own -ss applies only after the filters.
func (a attempt) skipFilter() string {
	if a.plan.From == 0 || !a.Info.Container.IsMPEG() {
		return ""
	}
	return "atrim=start=" + ffmpeg.Number(a.plan.From) + ","
}

// boundSlack is how many seconds -t lies after the trim filter's end, so that it does not trim
// again.
const boundSlack = 0.1

// boundArgs returns the arguments that end the output at the duration limit or just after the
// requested end. This also stops reading and drops later chapters.
func boundArgs(a attempt) []string {
	var args []string
	if a.plan.From != 0 && a.Info.Container.IsMPEG() {
		args = append(args, "-ss", ffmpeg.Number(a.plan.From))
	}
	end := a.MaxSeconds
	if a.plan.To != 0 {
		end = min(end, ffmpeg.Micro(a.plan.To-a.plan.From+boundSlack))
	}
	if last := a.plan.RecordingEnd(); last > 0 {
		end = min(end, last)
	}
	return append(args, "-t", ffmpeg.Number(end))
}

// partArgs returns the arguments that drop subtitles that cross either end of the requested range.
// ffmpeg keeps their times, so one that begins earlier would shift the whole output, and one that
// ends later would lengthen it. Subtitles that outlast the recording are shortened or dropped.
func partArgs(a attempt) []string {
	var args []string
	for i, sub := range a.tracks.Subtitles() {
		if a.subtitleFiles[sub.Index] != "" && !copiesFile(sub) { // see [cueRange.cuesInside]
			continue
		}
		var filters []string
		if outside := a.cueRange().outsideExpr(sub); outside != "" {
			filters = append(filters, "noise=drop="+outside)
		}
		if end := a.plan.RecordingEnd(); end > 0 && a.plan.To == 0 && sub.Encoder == "copy" {
			filters = append(filters, ffmpeg.ShortenFilter+`clip(`+ffmpeg.Number(end)+`/TB-PTS\,0\,DURATION)`)
		}
		if filters != nil {
			args = append(args, "-bsf:s:"+strconv.Itoa(i), strings.Join(filters, ","))
		}
	}
	return args
}

// longCue is the duration in seconds from which [cueRange.outsideExpr] may misjudge a subtitle.
const longCue = 100

// overruns reports whether a subtitle would lengthen the output in spite of [partArgs], unless it is
// copied. Its track must then be rewritten.
func (r cueRange) overruns(from, to float64) bool {
	if r.to != 0 {
		return to-from >= longCue && from < r.to+boundSlack && to > r.to
	}
	return r.recordingEnd > 0 && to > r.from+r.recordingEnd
}

// mayOverrun reports whether a track must be read to look for such a subtitle.
func (r cueRange) mayOverrun(sub plan.Track, in check.Description) bool {
	t, exact := in.TimesOf(sub.Stream)
	unknown := !exact && in.Main().Outlasted
	return sub.Encoder != "copy" && (unknown || slices.ContainsFunc(t.Cues, func(c media.Period) bool { return r.overruns(c.From, c.To) }))
}

// outsideExpr returns an ffmpeg expression that matches subtitles not fully inside the range.
func (r cueRange) outsideExpr(sub plan.Track) string {
	var outside []string
	if r.from != 0 {
		outside = append(outside, `lt(pts\,0)`)
	}
	if r.to != 0 {
		end, unit := ffmpeg.Number(ffmpeg.Micro(r.to-r.from+boundSlack)), "1/tb"
		matroska := r.into == media.Matroska || r.into == media.WebM
		if matroska && sub.Encoder != "copy" {
			// FFmpeg 5 counts microseconds until it has written the file header and milliseconds
			// after that, but always reports the former. Durations are whole milliseconds, and below [longCue].
			unit = `if(gt(d\,100000)*not(mod(d\,1000))\,1000000\,1000)`
		}
		outside = append(outside, `gt(pts+d\,`+end+"*"+unit+")")
	}
	return strings.Join(outside, "+")
}
