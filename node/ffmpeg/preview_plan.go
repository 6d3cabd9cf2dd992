package ffmpeg

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/node/media"
)

// A previewPlan describes what one ffmpeg run decodes for previews.
type previewPlan struct {
	film                    *media.Stream // nil where there is none
	every                   float64       // seconds between thumbnails
	apart                   float64       // seconds between poster candidates
	keys                    bool          // decode only keyframes
	cover                   *media.Stream // nil if there is none left to try
	coverWidth, coverHeight int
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
func planPreviews(info media.Info, covers []media.Stream) previewPlan {
	var g previewPlan
	if sound, ok := info.Audio(); ok {
		g.sound = &sound
	}
	if len(covers) > 0 {
		g.cover = &covers[0]
		g.coverWidth, g.coverHeight = fit(covers[0], ScenePixels)
	}
	if film, ok := info.Video(); ok {
		length := cmp.Or(film.Duration, info.Duration, 1)
		g.film = &film
		g.every = milli(max(min(thumbSeconds, max(1, length/fewThumbs)), length/maxThumbs))
		g.apart = milli(max(length/scenes, 0.04))
		g.keys = float64(film.Width*film.Height)*cmp.Or(film.FPS, 25)*length > maxFullDecodePixels
	}
	return g
}

// milli rounds up to a whole number of milliseconds.
func milli(seconds float64) float64 { return math.Ceil(seconds*1000-1e-6) / 1000 }

// coverCodecs lists the codecs of embedded pictures.
var coverCodecs = []string{"mjpeg", "png", "bmp", "gif", "webp"}

// previewDecoders is the decoder allow list for previews. It includes the decoders of covers.
var previewDecoders = convertList + "," + strings.Join([]string{"bmp", "gif", "webp"}, ",")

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

func (g previewPlan) toneMaps() bool { return g.film != nil && g.film.Color.HDR() }

// Files that ffmpeg writes to the working directory, and their size limit.
const (
	thumbsFile      = "thumbs"
	scenesFile      = "scenes"
	frontFile       = "cover"
	maxPreviewBytes = 256 << 20 // bytes
)

// plainFile matches file names that have no special meaning to ffmpeg.
var plainFile = regexp.MustCompile(`^[a-z0-9][a-z0-9.]{0,63}$`)

// args returns the arguments for ffmpeg.
func (g previewPlan) args(v InputFile) []string {
	args := append(quietArgs("error", 1), "-threads", "1")
	if g.film != nil {
		of := ":" + strconv.Itoa(g.film.Index)
		args = append(args, "-skip_loop_filter"+of, "all") // invisible in a small picture
		if g.keys {
			args = append(args, "-skip_frame"+of, "nokey", "-discard"+of, "nokey")
		}
	}
	guards, source := v.input(previewDecoders)
	args = append(append(args, guards...), "-i", source)
	if g.film != nil {
		args = append(args, g.pictures(*g.film, g.every, maxThumbs, ThumbPixels, thumbsFile)...)
		args = append(args, g.pictures(*g.film, g.apart, scenes, ScenePixels, scenesFile)...)
	}
	if g.cover != nil {
		args = append(args, "-map", streamSpec(*g.cover), "-vf", size(g.coverWidth, g.coverHeight)+plainPixels, "-frames:v", "1")
		args = append(args, rawPictures(frontFile)...)
	}
	if g.sound != nil {
		args = append(args, "-map", streamSpec(*g.sound), "-ac", "1", "-ar", strconv.Itoa(soundRate), "-c:a", "pcm_s16le", "-f", "s16le", "pipe:1")
	}
	return args
}

// input returns the input options and the input URL for ffmpeg.
func (v InputFile) input(decoders string) (before []string, source string) {
	before, source = append(guardArgs(v.Info.Container, decoders), largeWAVArgs(v.Info)...), "file:"+v.Files[0]
	if len(v.Files) > 1 {
		before[1] += ",concat"
		source = "concat:file:" + strings.Join(v.Files, "|file:")
	}
	return before, source
}

// plainPixels ends a scale filter with the range and matrix of JPEG (JFIF 1.02).
const plainPixels = ":out_range=pc:out_color_matrix=bt601,format=yuv420p"

func size(w, h int) string { return "scale=" + strconv.Itoa(w) + ":" + strconv.Itoa(h) }

func rawPictures(name string) []string {
	return []string{"-threads", "1", "-c:v", "rawvideo", "-f", "rawvideo", "file:" + name}
}

// pictures returns the output arguments that extract a frame every apart seconds.
func (g previewPlan) pictures(film media.Stream, apart float64, most, pixels int, name string) []string {
	filter := "fps=1/" + number(apart) + ":start_time=0," + size(fit(film, pixels))
	if g.toneMaps() {
		filter += toneFilter(film.Color) + ",format=yuv444p" + toneTags + ",scale=" + strings.TrimPrefix(plainPixels, ":")
	} else if framesHaveMatrix(film) {
		filter += plainPixels
	} else {
		filter += ":in_color_matrix=" + inputMatrix(film) + plainPixels
	}
	return append([]string{"-map", streamSpec(film), "-vf", filter, "-frames:v", strconv.Itoa(most)}, rawPictures(name)...)
}

// cpu returns the CPU time limit, which is several times the expected need.
func (g previewPlan) cpu(info media.Info) time.Duration {
	const least, share = 60, 0.05
	return time.Duration((least + share*info.Duration) * float64(time.Second))
}
