package encode

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// audioArgs returns the arguments that copy or encode the tracks selected by [audioMapArgs]. Each gets its
// own, since tracks may differ in every respect.
func audioArgs(a attempt) []string {
	if a.tracks.Copied().Sound {
		return append([]string{"-c:a", "copy"}, hiddenAudioArgs(a)...)
	}
	var args []string
	for i, sound := range a.tracks.Sounds() {
		if at := ":a:" + strconv.Itoa(i); a.tracks.Copies(sound) {
			args = append(args, "-c"+at, "copy")
		} else if joined, ok := a.joinedFor(sound); ok { // recent muxers of MP4 derive the precision of edit lists from the time base
			args = append(args, "-c"+at, "copy", "-time_base"+at, "1/"+strconv.FormatInt(joined.rate, 10))
		} else {
			args = append(args, audioTrackArgs(a, at, sound)...)
		}
	}
	return append(args, hiddenAudioArgs(a)...)
}

// longestPriming is how many seconds at the start of a track an encoder may hide.
const longestPriming = 0.25

// hiddenAudioArgs returns the options that leave out the packets which a trimmed MP4 hides. Matroska would play them, and
// the track would have to be encoded.
func hiddenAudioArgs(a attempt) (args []string) {
	if !a.plan.Preserve || a.plan.Format.Container != media.Matroska || a.plan.Tracks.Copied().Film {
		return nil
	}
	for i, sound := range a.tracks.Sounds() {
		if a.tracks.Copies(sound) && sound.Index < len(a.times) && a.times[sound.Index].Hidden > longestPriming {
			args = append(args, "-copypriorss:a:"+strconv.Itoa(i), "0")
		}
	}
	return args
}

// audioTrackArgs returns the arguments that encode the output track with the specifier at.
func audioTrackArgs(a attempt, at string, sound media.Stream) []string {
	a.plan.Audio = a.plan.Audio.For(sound)
	codec := a.plan.Audio.Codec
	args := []string{"-c" + at, codec.Encoder}
	if codec.Encoder == spec.FLAC.Encoder && a.plan.Format.Container == media.MOV && a.plan.Audio.BitDepth == 0 {
		args = append(args, "-bits_per_raw_sample"+at, "24") // at most; -strict would let FFmpeg write 32, which few programs can decode
	}
	switch {
	case a.plan.Audio.Bitrate != 0:
		args = append(args, "-b"+at, spec.Bitrate(a.plan.Audio.BitrateOf(sound)).String())
	case codec.Encoder == spec.FLAC.Encoder:
		args = append(args, "-compression_level"+at, strconv.Itoa(a.plan.Audio.Compression))
	case codec.Encoder == spec.Vorbis.Encoder && a.plan.Format.Kind == media.Audio:
		args = append(args, "-q"+at, ffmpeg.Number(a.plan.Audio.Quality))
	}
	args = append(args, bitDepthArgs(a.plan.Audio, at)...)
	if filter := strings.TrimSuffix(audioFilter(a, sound)+a.audioChain(sound).ditherFilter(), ","); filter != "" {
		args = append(args, "-filter"+at, filter)
	}
	switch {
	case a.plan.Audio.SampleRate != 0:
		args = append(args, "-ar"+at, strconv.Itoa(a.plan.Audio.SampleRate))
	case codec.MinBitrate == 0 && sound.SampleRate > media.MaxSampleRate: // DSD: no player supports such rates
		args = append(args, "-ar"+at, strconv.Itoa(lowered(sound.SampleRate)))
	case a.plan.Audio.IsChosenOpus(): // FFmpeg would choose the nearest rate, even a lower one
		args = append(args, "-ar"+at, "48000")
	case codec.Encoder != spec.Vorbis.Encoder:
	case a.plan.Audio.Bitrate != 0 && (sound.SampleRate < 40_000 || sound.SampleRate > 50_000):
		args = append(args, "-ar"+at, "44100") // at which every bitrate that we ask for has a mode
	case sound.SampleRate < 8000:
		args = append(args, "-ar"+at, "8000") // below which it has no modes
	case sound.SampleRate > 192_000:
		args = append(args, "-ar"+at, "192000") // above which it has none either
	}
	return args
}

// lowered halves a sample rate until players support it, so that it stays a multiple of a standard
// rate.
func lowered(rate int) int {
	for rate > media.MaxSampleRate {
		rate /= 2
	}
	return rate
}

// An audioChain builds the filters of one audio track.
type audioChain struct {
	plan    plan.Plan
	input   media.Info
	sound   media.Stream
	times   media.TrackTimes // zero if they are unknown
	untimed bool             // see [plan.Findings]
	gapless media.Gapless    // of the input
}

func (a attempt) audioChain(sound media.Stream) audioChain {
	c := audioChain{plan: a.plan, input: a.Info, sound: sound, untimed: slices.Contains(a.Findings.Untimed, sound.Index), gapless: a.read.gapless}
	if sound.Index < len(a.times) {
		c.times = a.times[sound.Index]
	}
	return c
}

// audioFilter returns the filters that fill a track's gaps, convert it to a channel layout that the
// encoder accepts, cut off its end and set its volume. Each ends with a comma.
func audioFilter(a attempt, sound media.Stream) string {
	a.plan.Audio = a.plan.Audio.For(sound)
	chain := a.audioChain(sound)
	_, filter := a.plan.Audio.Codec.InputLayout(sound)
	if a.fed { // the pipe has no labels, and rounds timestamps
		filter = ffmpeg.LabelFilter(sound.Layout) + filter
	} else {
		filter = falseEndFilter(a, sound) + filter
	}
	if !mayHaveGaps(a.Info, sound) && (a.fed || a.Info.Container == media.ASF) { // those of WMA Lossless may be seconds late
		filter += "asetpts=N/SR/TB,"
	}
	switch {
	case mayHaveGaps(a.Info, sound):
		filter += chain.gapFilter() + ",aresample=" + chain.fillOptions() + ":" + ffmpeg.SafeMix + ","
	case sound.Channels > 2 || a.plan.Audio.Channels != 0:
		filter += "aresample=" + ffmpeg.SafeMix + ","
	}
	if layouts := a.plan.Audio.Layouts(sound); layouts != "" {
		filter += "aformat=channel_layouts=" + layouts + ","
	}
	filter += chain.gaplessFilter() + a.cut("atrim") + chain.aviDelayFilter()
	if heard, ok := a.measured[soundKey(sound)]; ok {
		filter += heard.filter(a.plan.Audio.Loudness, sound.SampleRate) + ","
	}
	if excess, ok := a.excess[soundKey(sound)]; ok {
		filter += "aformat=sample_fmts=flt," + gainFilter(-excess) + ","
	}
	return filter
}

// audioCopyArgs returns what copied tracks need, also when segments are joined.
func audioCopyArgs(c plan.Tracks, into media.Container) (args []string) {
	if into == media.MOV && slices.ContainsFunc(c, func(t plan.Track) bool { return t.Encoder == spec.FLAC.Encoder }) {
		args = append(args, "-strict", "experimental")
	}
	for i, sound := range c.Sounds() {
		if !c.Copies(sound) {
			continue
		}
		if spec.IsTrueHD(sound) { // FFmpeg would drop the packets before the first header
			args = append(args, "-copyinkf:a:"+strconv.Itoa(i))
		}
		if into == media.MOV && slices.Contains([]string{"dts", spec.ALAC.ID, spec.FLAC.ID, spec.Opus.ID}, sound.Codec) {
			// MP4 hides a last packet without a duration.
			args = append(args, "-bsf:a:"+strconv.Itoa(i), ffmpeg.ShortenFilter+`if(DURATION+not(N)\,DURATION\,PTS-PREV_INPTS)`)
		}
		if into == media.MOV && (spec.IsTrueHD(sound) || sound.Codec == spec.FLAC.ID) {
			args = append(args, "-strict", "experimental")
		}
	}
	return args
}

// keepUnlabelledArgs returns the input options that keep such a guess out of a copy.
func (a attempt) keepUnlabelledArgs() []string {
	if !slices.ContainsFunc(a.Info.Streams, ffmpeg.IsMisguessed) || len(a.plan.Tracks.CopiedSounds()) == 0 {
		return nil
	}
	return []string{"-guess_layout_max", "2"}
}

// bitDepthArgs returns the arguments that set the bit depth of the FLAC or ALAC track with the specifier at.
func bitDepthArgs(a plan.Audio, at string) []string {
	planar, ok := map[string]string{spec.FLAC.Encoder: "", spec.ALAC.Encoder: "p"}[a.Codec.Encoder]
	switch {
	case !ok || a.BitDepth == 0:
		return nil
	case a.BitDepth == 16:
		return []string{"-sample_fmt" + at, "s16" + planar}
	}
	return []string{"-sample_fmt" + at, "s32" + planar, "-bits_per_raw_sample" + at, "24"}
}

// ditherFilter returns the last filter of a track that the user reduces to 16 bits. Plain rounding
// would distort quiet passages.
func (c audioChain) ditherFilter() string {
	if _, deeper := spec.PCMFor[c.sound.SampleFormat()]; !deeper || c.plan.Audio.BitDepth != 16 {
		return ""
	}
	return "aresample=" + strconv.Itoa(cmp.Or(c.plan.Audio.SampleRate, lowered(c.sound.SampleRate))) + ":osf=s16:dither_method=triangular,"
}

// soundKey identifies an audio track of the output. Unless the user lists them, it is the index of its source.
func soundKey(sound media.Stream) int { return 1000*sound.Variant + sound.Index }
