package previews

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
)

// A decodePlan describes what one ffmpeg run decodes for previews.
type decodePlan struct {
	film                    *media.Stream // nil where there is none
	every                   float64       // seconds between thumbnails
	apart                   float64       // seconds between poster candidates
	keys                    bool          // decode only keyframes
	lastFrame               bool          // the last frame counts, however short it is
	cover                   *media.Stream // nil if there is none left to try
	coverWidth, coverHeight int
	coverMatrix             string        // see [matrixOption], if the cover is a video
	sound                   *media.Stream // nil where there is none
}

const (
	maxThumbs    = 300
	thumbSeconds = 10 // between thumbnails
	fewThumbs    = 20 // thumbnails of a short video, if it is long enough
	scenes       = 24 // poster candidates

	// maxFullDecodePixels is the most pixels of a video that is decoded completely: 8 s of 1080p. Such a
	// short video may have only one keyframe.
	maxFullDecodePixels = 500_000_000
)

// planPreviews decides what to decode. It tries the first of covers.
func planPreviews(info media.Info, covers []media.Stream) decodePlan {
	var p decodePlan
	if sound, ok := info.Audio(); ok {
		p.sound = &sound
	}
	if len(covers) > 0 {
		p.cover = &covers[0]
		p.coverWidth, p.coverHeight = fit(covers[0], ScenePixels)
	}
	if film, ok := info.Video(); ok {
		length := cmp.Or(film.Duration, info.Duration, 1)
		p.film = &film
		p.every = milli(max(min(thumbSeconds, max(1, length/fewThumbs)), length/maxThumbs))
		p.apart = milli(max(length/scenes, 0.04))
		p.keys = float64(film.Width*film.Height)*cmp.Or(film.FPS, 25)*length > maxFullDecodePixels
	}
	return p
}

// milli rounds up to a whole number of milliseconds.
func milli(seconds float64) float64 { return math.Ceil(seconds*1000-1e-6) / 1000 }

// coverCodecs lists the codecs of embedded pictures.
var coverCodecs = []string{"mjpeg", "png", "bmp", "gif", "webp"}

// previewDecoders is the decoder allow list for previews. It includes the decoders of covers.
var previewDecoders = ffmpeg.MediaDecoders + "," + strings.Join([]string{"bmp", "gif", "webp"}, ",")

// coversOf returns the decodable covers, the front cover first.
func coversOf(info media.Info) []media.Stream {
	var all []media.Stream
	for _, s := range info.Streams {
		if s.Cover && slices.Contains(coverCodecs, s.Codec) && s.Width > 0 && s.Height > 0 {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b media.Stream) int {
		switch {
		case a.Default == b.Default:
			return 0
		case a.Default:
			return -1
		}
		return 1
	})
	return all
}

// fit returns the display size of s with its longer side limited to most pixels. It does not
// upscale, and both sides are even.
func fit(s media.Stream, most int) (w, h int) {
	width, height := float64(s.Width)*cmp.Or(s.SampleAspect, 1), float64(s.Height)
	if s.Rotation == 90 || s.Rotation == 270 {
		width, height = height, width
	}
	scale := min(1, float64(most)/max(width, height))
	even := func(n float64) int { return max(2, 2*int(math.Round(n*scale/2))) }
	return even(width), even(height)
}

func (p decodePlan) toneMaps() bool { return p.film != nil && p.film.Color.HDR() }

// Files that ffmpeg writes to the working directory, and their size limit.
const (
	thumbsFile      = "thumbs"
	scenesFile      = "scenes"
	frontFile       = "cover"
	maxPreviewBytes = 256 << 20 // bytes
)

// args returns the arguments for ffmpeg.
func (p decodePlan) args(v ffmpeg.InputFile) []string {
	args := append(ffmpeg.QuietArgs("error", 1), "-threads", "1")
	if p.film != nil {
		of := ":" + strconv.Itoa(p.film.Index)
		args = append(args, "-skip_loop_filter"+of, "all") // invisible in a small picture
		if p.keys {
			args = append(args, "-skip_frame"+of, "nokey", "-discard"+of, "nokey")
		}
	}
	guards, source := v.Input(previewDecoders)
	args = append(append(args, guards...), "-i", source)
	if p.film != nil {
		args = append(args, p.pictures(*p.film, p.every, maxThumbs, ThumbPixels, thumbsFile)...)
		args = append(args, p.pictures(*p.film, p.apart, scenes, ScenePixels, scenesFile)...)
	}
	if p.cover != nil {
		args = append(args, "-map", ffmpeg.StreamSpec(*p.cover), "-vf", size(p.coverWidth, p.coverHeight)+p.coverMatrix+plainPixels, "-frames:v", "1")
		args = append(args, rawPictures(frontFile)...)
	}
	if p.sound != nil {
		args = append(args, "-map", ffmpeg.StreamSpec(*p.sound), "-ac", "1", "-ar", strconv.Itoa(soundRate), "-c:a", "pcm_s16le", "-f", "s16le", "pipe:1")
	}
	return args
}

// plainPixels ends a scale filter with the range and matrix of JPEG (JFIF 1.02).
const plainPixels = ":out_range=pc:out_color_matrix=bt601,format=yuv420p"

func size(w, h int) string { return "scale=" + strconv.Itoa(w) + ":" + strconv.Itoa(h) }

func rawPictures(name string) []string {
	return []string{"-threads", "1", "-c:v", "rawvideo", "-f", "rawvideo", "file:" + name}
}

// pictures returns the output arguments that extract a frame every apart seconds.
func (p decodePlan) pictures(film media.Stream, apart float64, most, pixels int, name string) []string {
	filter := ffmpeg.PlainColorFilter(film) + "fps=1/" + ffmpeg.Number(apart) + ":start_time=0"
	if p.lastFrame {
		filter += ":eof_action=pass"
	}
	filter += "," + size(fit(film, pixels))
	if p.toneMaps() {
		filter += tonemap.Filter(film.Color) + ",format=yuv444p" + tonemap.Tags + ",scale=" + strings.TrimPrefix(plainPixels, ":")
	} else {
		filter += matrixOption(film) + plainPixels
	}
	return append([]string{"-map", ffmpeg.StreamSpec(film), "-vf", filter, "-frames:v", strconv.Itoa(most)}, rawPictures(name)...)
}

// matrixOption returns the option that tells the scale filter the colour matrix of a video, if its frames do not.
func matrixOption(film media.Stream) string {
	if plan.FramesHaveMatrix(film) {
		return ""
	}
	return ":in_color_matrix=" + plan.InputMatrix(film)
}
