package encode

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// videoStreamArgs returns the arguments that copy or encode the video, if there is one.
func videoStreamArgs(a attempt) []string {
	switch {
	case a.tracks.Film() == nil:
		return nil
	case a.tracks.Copied().Film:
		return VideoCopyArgs(a.plan.Video)
	}
	return append(a.encoderArgs(), keepTimestampsArgs(a, *a.tracks.Film())...)
}

// cameraDataArgs keeps the date and the settings that AVCHD camcorders store with each frame.
func (a attempt) cameraDataArgs() []string {
	if !a.Replaces || a.Info.Container != media.MPEGTS {
		return nil
	}
	return []string{ffmpeg.UserDataFlag, "1"}
}

// filterChain returns the filters of the video. With another frame rate, the end is cut last: the filter for the rate repeats
// the last frame until the time at which its input ends, and FFmpeg 5.1 tells it too late a time after a cut.
func (a attempt) filterChain() string {
	a.part.Card = a.card
	cut, chain := a.cut("trim"), a.plan.Video.Chain(a.part)
	if a.plan.Video.FPS != 0 {
		return strings.TrimSuffix(chain+","+cut, ",")
	}
	return cut + chain
}

// VideoArgs returns the arguments that select the video stream, filter it and encode it in software. pass is 1 or 2
// in two-pass encoding, and otherwise 0.
func VideoArgs(v plan.Video, filter string, threads, pass int) []string {
	film := v.Source
	// Options name the stream (v:0) because a copied cover may follow it.
	args := []string{"-map", ffmpeg.StreamSpec(film), "-filter:v:0", filter}
	if !v.Codec.Lossless {
		args = append(args, "-pix_fmt:v:0", v.PixFmt())
		args = append(args, rangeArgs...)
	}
	args = append(args, "-c:v:0", v.Codec.Name)
	args = slices.Concat(args, rateArgs(v, pass), chosenArgs(v))
	if v.KeepsFields() {
		args = append(args, "-flags:v:0", "+ildct+ilme")
	}
	switch v.Codec.Name {
	case spec.X264.Name:
		args = append(args, "-preset", v.Preset)
		if params := rateParams(v) + chosenParams(v); params != "" {
			args = append(args, x264ParamsFlag, params[1:])
		}
		if v.KeepsTree {
			args = append(args, x264TreeArgs...)
		}
		if v.Profile != "" {
			args = append(args, "-profile:v", v.Profile)
		}
		if v.Container == media.AVI {
			args = append(args, "-bf", "0") // AVI cannot store the order of B-frames
		}
	case spec.X265.Name:
		// Without pools x265 starts as many threads as the machine has cores.
		args = append(args, "-preset", v.Preset,
			"-x265-params", "log-level=error:pools="+strconv.Itoa(threads)+x265Pass(pass)+x265Light(v)+rateParams(v)+chosenParams(v))
		if v.Container == media.MOV {
			args = append(args, "-tag:v:0", "hvc1") // without which Apple's players refuse it
		}
	case spec.SVTAV1.Name, spec.AOMAV1.Name:
		args = append(args, av1Args(v, threads)...)
	case spec.FFV1.Name:
		args = append(args, "-level", "3", "-g", "1", "-slices", "4", "-slicecrc", "1")
	case spec.VP9.Name:
		if threads > 1 {
			args = append(args, "-row-mt", "1")
		}
		if max(film.Width, film.Height) <= untiled {
			args = append(args, "-tile-columns", strconv.Itoa(bits.Len(uint(threads))-1))
		}
		args = append(args, vpxSpeed(v.Preset)...)
	case spec.VP8.Name:
		args = append(args, vpxSpeed(v.Preset)...)
	}
	if film.FPS == 0 && v.FPS == 0 && v.Container == media.AVI {
		args = append(args, "-r:v:0", "30") // AVI has one rate for the whole film
	}
	return args
}

const x264ParamsFlag = "-x264-params"

// untiled is the largest size in pixels up to which VP9 gets no more tile columns than encoder
// threads. Each column costs 1 to 3 % in time and size, and any player decodes such a video with
// one thread. Larger videos need more columns to play smoothly.
const untiled = 1920

// rateArgs returns the rate control arguments: constant quality or a bitrate.
func rateArgs(v plan.Video, pass int) []string {
	if v.Bitrate != 0 && v.Codec.Name == spec.SVTAV1.Name { // see [attempt.twoPass]
		return []string{"-b:v", spec.Bitrate(min(v.Bitrate, plan.SVTMaxBitrate)).String()}
	}
	if v.Bitrate != 0 {
		args := []string{"-b:v", spec.Bitrate(v.Bitrate).String()}
		if pass != 0 && v.Codec.Name != spec.X265.Name {
			args = append(args, "-pass", strconv.Itoa(pass), "-passlogfile", passLog)
		}
		return args
	}
	switch v.Codec.Name {
	case spec.X264.Name, spec.X265.Name, spec.SVTAV1.Name:
		return []string{"-crf", ffmpeg.Number(v.CRF)}
	case spec.MPEG4.Name:
		return []string{"-q:v", "5"}
	case spec.VP9.Name, spec.AOMAV1.Name: // only the rung of a ladder has a limit
		return []string{"-crf", strconv.Itoa(int(v.CRF)), "-b:v", strconv.Itoa(v.MaxBitrate)}
	case spec.VP8.Name:
		// VP8 has no pure constant quality: crf holds below a bit rate, and
		// without one the default of 256 kbit/s would win.
		return []string{"-crf", strconv.Itoa(int(v.CRF)), "-b:v", "20M"}
	}
	return nil
}

// x265Pass returns the two-pass parameters for x265, which ignores ffmpeg's own options for that.
func x265Pass(pass int) string {
	if pass == 0 {
		return ""
	}
	return ":pass=" + strconv.Itoa(pass) + ":stats=" + passLog
}

// vpxSpeeds maps a preset to -cpu-used. For medium, the encoder's default applies.
var vpxSpeeds = map[string]string{
	"ultrafast": "5", "superfast": "5", "veryfast": "4", "faster": "3", "fast": "2",
	"slow": "0", "slower": "0", "veryslow": "0",
}

func vpxSpeed(preset string) []string {
	if speed, ok := vpxSpeeds[preset]; ok {
		return []string{"-cpu-used", speed}
	}
	return nil
}

// VideoCopyArgs returns the arguments that copy the video.
func VideoCopyArgs(v plan.Video) []string {
	args := []string{"-map", ffmpeg.StreamSpec(v.Source), "-c:v:0", "copy"}
	if v.Source.Codec == spec.X265.ID && v.Container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	if v.Source.Color.HDR() { // only the container may have the tags
		args = append(args, colorTagArgs(v.Source.Color)...)
	}
	return args
}

// keepTimestampsArgs returns the arguments that keep the original timestamps in a one-piece conversion too.
// By default ffmpeg snaps them to a constant rate, and repeats or drops frames of variable-rate
// video. The exceptions are AVI, which needs a constant rate; MPEG-4 video, which does not support
// every time base; a requested frame rate; and VP8 or VP9 with a target bitrate, which count every
// tick as a frame and would leave most bits unused.
func keepTimestampsArgs(a attempt, film media.Stream) []string {
	if a.plan.Video.IsLadder() {
		return steadyArgs
	}
	vpx := a.plan.Video.Codec.Name == spec.VP8.Name || a.plan.Video.Codec.Name == spec.VP9.Name || a.plan.Video.Codec.Name == spec.AOMAV1.Name
	if a.plan.Format.Container == media.AVI || a.plan.Video.Codec.Name == spec.MPEG4.Name || a.plan.Video.FPS != 0 || vpx && a.plan.HasTargetRate() {
		if rates := media.FrameRates(film.FPS); film.WrongRate && a.plan.Video.FPS == 0 && rates != nil {
			return []string{"-r:v:0", rates[0].String()}
		}
		return nil
	}
	if film.Color.Dolby() || a.plan.Video.Burned.IsBitmap() { // their filters hide the input's time base
		return []string{ffmpeg.FPSModeFlag, "vfr", ffmpeg.TimeBaseFlag, "1/120000"}
	}
	return []string{ffmpeg.FPSModeFlag, "vfr", ffmpeg.TimeBaseFlag, ffmpeg.InputTimeBase}
}

// x264TreeArgs give the fastest preset the macroblock tree of the slower ones. Without it, a first pass
// overrates still scenes.
var x264TreeArgs = []string{"-mbtree", "1", "-rc-lookahead", "10", "-aq-mode", "1", "-subq", "1", "-sc_threshold", "40"}

// rangeArgs marks the encoded video as limited range, as players expect. The default differs
// between FFmpeg versions.
var rangeArgs = []string{"-color_range:v:0", "tv"}

// colorArgs returns the arguments that restore the colour tags of a video copied from a container
// that cannot store them.
func colorArgs(c media.Color) []string { return slices.Concat(rangeArgs, colorTagArgs(c)) }

// colorTagArgs is like [colorArgs] without the range.
func colorTagArgs(c media.Color) (args []string) {
	if slices.Contains(plan.Matrices, c.Matrix) {
		args = append(args, "-colorspace:v:0", c.Matrix)
	}
	if name, ok := plan.Transfers[c.Transfer]; ok {
		args = append(args, "-color_trc:v:0", name)
	}
	if slices.Contains(ffmpeg.Primaries, c.Primaries) {
		args = append(args, "-color_primaries:v:0", c.Primaries)
	}
	return args
}

// holdArgs returns the arguments that show the last frame of an encoded video as long as the input does. Encoders give it the
// usual duration. shift is the seconds that have been added to the timestamps.
func (a attempt) holdArgs(shift float64) []string {
	film := a.tracks.Film()
	if film == nil || film.HeldUntil == 0 || a.tracks.Copied().Film || a.plan.Video.FPS != 0 {
		return nil
	}

	const movTicks = 90_000
	switch end := a.plan.Trimmed(film.HeldUntil-a.Info.StartTime()) + shift; a.plan.Format.Container {
	case media.MOV:
		return []string{"-video_track_timescale", strconv.Itoa(movTicks), "-bsf:v:0", ffmpeg.HoldFilter(end, movTicks)}
	case media.Matroska, media.WebM:
		return []string{"-bsf:v:0", ffmpeg.HoldFilter(end, 1000)}
	}
	return nil
}
