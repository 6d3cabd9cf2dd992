package ffmpeg

import (
	"math/bits"
	"strconv"

	"malla/node/media"
)

// videoStreamArgs returns the arguments that copy or encode the video, if there is one.
func videoStreamArgs(p Params, s Conversion, c StreamMap) []string {
	switch {
	case c.Film == nil:
		return nil
	case c.Copied.Film:
		return videoCopyArgs(*c.Film, s)
	case s.encoder == hardware:
		return append(hardwareArgs(p.Info, s), keepTimestampsArgs(s, *c.Film)...)
	}
	return append(videoArgs(p, s), keepTimestampsArgs(s, *c.Film)...)
}

// videoArgs returns the arguments that select the video stream and encode it in software.
func videoArgs(p Params, s Conversion) []string {
	film, _ := p.Info.Video()
	// Options name the stream (v:0) because a copied cover may follow it.
	args := []string{"-map", streamSpec(film), "-filter:v:0", s.cut(p.Info, "trim") + videoFilter(film, s)}
	if !s.video.lossless {
		pixels := "yuv420p"
		if s.tenBit(film) {
			pixels = "yuv420p10le"
		}
		args = append(args, "-pix_fmt:v:0", pixels)
		args = append(args, rangeArgs...)
	}
	args = append(args, "-c:v:0", s.video.Name)
	args = append(args, rateArgs(s)...)
	if s.keepsFields(film) {
		args = append(args, "-flags:v:0", "+ildct+ilme")
	}
	switch s.video.Name {
	case x264.Name:
		args = append(args, "-preset", s.preset)
		if s.keepsTree {
			args = append(args, x264TreeArgs...)
		}
		if s.profile != "" {
			args = append(args, "-profile:v", s.profile)
		}
		if s.format.Name == "avi" {
			args = append(args, "-bf", "0") // AVI cannot store the order of B-frames
		}
	case x265.Name:
		// Without pools x265 starts as many threads as the machine has cores.
		args = append(args, "-preset", s.preset,
			"-x265-params", "log-level=error:pools="+strconv.Itoa(p.Threads)+x265Pass(s)+s.x265Light(film))
		if s.format.container == media.MOV {
			args = append(args, "-tag:v:0", "hvc1") // without which Apple's players refuse it
		}
	case svtAV1.Name, aomAV1.Name:
		args = append(args, s.av1Args(film, p.Threads)...)
	case ffv1.Name:
		args = append(args, "-level", "3", "-g", "1", "-slices", "4", "-slicecrc", "1")
	case vp9.Name:
		if p.Threads > 1 {
			args = append(args, "-row-mt", "1")
		}
		if max(film.Width, film.Height) <= untiled {
			args = append(args, "-tile-columns", strconv.Itoa(bits.Len(uint(p.Threads))-1))
		}
		args = append(args, vpxSpeed(s.preset)...)
	case vp8.Name:
		args = append(args, vpxSpeed(s.preset)...)
	}
	if film.FPS == 0 && s.fps == 0 && s.format.container == media.AVI {
		args = append(args, "-r:v:0", "30") // AVI has one rate for the whole film
	}
	return args
}

// untiled is the largest size in pixels up to which VP9 gets no more tile columns than encoder
// threads. Each column costs 1 to 3 % in time and size, and any player decodes such a video with
// one thread. Larger videos need more columns to play smoothly.
const untiled = 1920

// rateArgs returns the rate control arguments: constant quality or a bitrate.
func rateArgs(s Conversion) []string {
	if s.videoBitrate != 0 && s.video.Name == svtAV1.Name { // see [Conversion.twoPass]
		return []string{"-b:v", Bitrate(min(s.videoBitrate, svtMaxBitrate)).String()}
	}
	if s.videoBitrate != 0 {
		args := []string{"-b:v", Bitrate(s.videoBitrate).String()}
		if s.pass != 0 && s.video.Name != x265.Name {
			args = append(args, "-pass", strconv.Itoa(s.pass), "-passlogfile", passLog)
		}
		return args
	}
	switch s.video.Name {
	case x264.Name, x265.Name, svtAV1.Name:
		return []string{"-crf", number(micro(float64(s.crf) + s.crfFraction))}
	case mpeg4.Name:
		return []string{"-q:v", "5"}
	case vp9.Name, aomAV1.Name:
		return []string{"-crf", strconv.Itoa(s.crf), "-b:v", "0"}
	case vp8.Name:
		// VP8 has no pure constant quality: crf holds below a bit rate, and
		// without one the default of 256 kbit/s would win.
		return []string{"-crf", strconv.Itoa(s.crf), "-b:v", "20M"}
	}
	return nil
}

// x265Pass returns the two-pass parameters for x265, which ignores ffmpeg's own options for that.
func x265Pass(s Conversion) string {
	if s.pass == 0 {
		return ""
	}
	return ":pass=" + strconv.Itoa(s.pass) + ":stats=" + passLog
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

// videoFilter returns the video filter chain. It crops an odd row or column, which yuv420p cannot
// have, instead of blurring the frame by scaling. It keeps the size constant if the input's changes
// midway, and applies the requested resolution and frame rate.
func videoFilter(film media.Stream, s Conversion) string {
	w, h := s.size(film)
	bars, aspect := s.letterbox(film)
	filter := bars + s.cropFilter(film) + "scale=" + strconv.Itoa(w) + ":" + strconv.Itoa(h)
	if s.keepsFields(film) {
		filter += ":interl=1"
	}
	colors, tags := s.colorFilter(film)
	if s.toneMaps(film) {
		colors, tags = toneFilter(film.Color), toneTags+dropLight
	}
	filter += colors
	if !s.video.lossless {
		filter = evenSize + filter
		if !isPlainYUV420(film) {
			filter += ":out_range=tv" // this rewrites every frame
		}
	}
	filter += tags + s.stereoFilter(film) + s.captionsOffFilter(film) + aspect + s.burnFilter(film)
	if s.segmentFilter == "" { // which includes it
		filter = s.rateFilter() + filter
	}
	return s.deinterlaceFilter(film) + s.segmentFilter + filter
}

// evenSize is the filter that crops an odd row or column.
const evenSize = "crop=trunc(iw/2)*2:trunc(ih/2)*2:0:0,"

// isPlainYUV420 reports whether s is limited-range yuv420p, which most encoders accept.
func isPlainYUV420(s media.Stream) bool {
	return s.PixFmt == "yuv420p" && (s.Color.Range == "tv" || s.Color.Range == "")
}

// size returns the output's frame size after rotation.
func (s Conversion) size(film media.Stream) (w, h int) {
	w, h = s.cropped(film).Size()
	short := min(film.Size()) // a wide film without its bars is still called 1080p
	if s.shortSide != 0 && short > s.shortSide {
		fit := func(n int) int { return max(2, (n*s.shortSide+short)/(2*short)*2) }
		return fit(w), fit(h)
	}
	if s.video.lossless {
		return w, h
	}
	return w &^ 1, h &^ 1
}
