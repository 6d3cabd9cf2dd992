package encode

import (
	"fmt"
	"strings"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Most players, and all audio formats, play one sample after the other and ignore timestamps. So
// encoded audio gets silence where the recording has a gap, and loses the samples that overlap.

// mayHaveGaps reports whether a track's timestamps say more than the number of its samples does.
func mayHaveGaps(info media.Info, sound media.Stream) bool {
	switch info.Container {
	case media.MOV, media.Matroska, media.WebM, media.MPEGTS, media.MPEGPS, media.FLV:
		return true
	}
	return info.Kind == media.Video || sound.Codec == spec.Opus.ID || ffmpeg.HasSilencePackets(sound)
}

// padsStart reports whether silence precedes a track that starts late. A trimmed conversion may
// begin in a gap. A whole track in an audio format has nothing to be late for.
func (c audioChain) padsStart() bool {
	const priming = 0.025 // seconds by which tracks that start together seem to differ
	late := c.plan.Format.Kind == media.Video && c.sound.Start-c.input.StartTime() > priming
	return c.plan.IsTrimmed() || c.plan.Format.Container == media.AVI || late
}

// fillOptions returns the options with which aresample follows the timestamps of [audioChain.gapFilter].
func (c audioChain) fillOptions() string {
	options := "async=1:min_hard_comp=" + ffmpeg.Number(ffmpeg.MaxDrift/2)
	if c.padsStart() {
		options += ":first_pts=0"
	}
	return options
}

// gapFilter returns the filter that tells gaps and overlaps from inexact timestamps. It timestamps
// samples by counting them, and returns to the file's timestamps when they differ by more than
// [ffmpeg.MaxDrift], so small gaps add up until they are filled.
//
// Live recordings stamp packets when they arrive, and following that would chop up their sound.
// Unlike gaps or overlaps, such jitter steps both ahead and back, so the tolerance grows with the
// smaller of the two mean steps.
func (c audioChain) gapFilter() string {
	// aresample holds all of a gap in memory, twice. A longer one is filled in several steps.
	const sampleBytes = 8
	longest := max(1, ffmpeg.MaxAlloc/2/sampleBytes/max(1, max(c.sound.Channels, c.plan.Audio.For(c.sound).Channels)*c.sound.SampleRate)-1)
	first := "T"
	if c.padsStart() {
		first = fmt.Sprintf("min(T,%d)", longest)
	}
	plausible := ""
	if c.input.Duration > 0 && !c.input.Estimated { // a damaged timestamp may lie hours after the end
		plausible += fmt.Sprintf("*lt(T,%.0f)", c.input.Duration+2)
	}
	tolerance := ffmpeg.MaxDrift + ffmpeg.Micro(c.times.Lace)
	if c.untimed {
		plausible += "*0"
	}
	for _, ahead := range c.times.Strays {
		plausible += fmt.Sprintf("*gt(abs(ld(drift)-%.3f),0.2)", ahead)
	}
	if c.input.Kind == media.Audio { // a clock that restarts; without video, dropping samples gains nothing
		plausible += "*gt(ld(drift),-1)"
	}
	steps := []string{
		"if(eq(N,0),st(next,round(" + first + "*SR));st(back,0.002);st(ahead,0.002))",
		"st(drift,T-ld(next)/SR)",
		"st(jumps,gt(abs(ld(drift))," + ffmpeg.Number(tolerance) + "+8*min(ld(back),ld(ahead)))" + plausible + ")",
		"st(back,ld(back)+(clip(ld(before)-ld(drift),0,0.04)-ld(back))/16)",
		"st(ahead,ld(ahead)+(clip(ld(drift)-ld(before),0,0.2)-ld(ahead))/16)",
		"st(before,if(ld(jumps),0,ld(drift)))",
		fmt.Sprintf("st(next,ld(next)+S+if(ld(jumps),round(min(ld(drift),%d)*SR)))", longest),
		"round((ld(next)-S)/SR/TB)",
	}
	return "asetpts='" + gapVariables.Replace(strings.Join(steps, ";")) + "'"
}

// gapVariables numbers the variables of [audioChain.gapFilter], since FFmpeg's have no names.
var gapVariables = strings.NewReplacer("next", "0", "drift", "1", "before", "2", "back", "3", "ahead", "4", "jumps", "5")
