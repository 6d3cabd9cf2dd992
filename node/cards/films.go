package cards

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A recipe describes a generated film.
type recipe struct {
	height, frames int
	filter         string // after the pattern; may be empty
	encoding       string // FFmpeg's options
}

// Lengths of the films.
const (
	fewFrames, someFrames = 5, 12
	speedLoops            = 25 // repeats of someFrames
)

// plainEncoding works with every FFmpeg, and is quick to decode.
const plainEncoding = "-c:v mpeg4 -q:v 2"

// sourceEncoders has the software encoders that can make a film of each codec, with their fastest options.
var sourceEncoders = map[string][]string{
	"h264": {"libx264 -preset veryfast", "libopenh264"},
	"hevc": {"libx265 -preset ultrafast -x265-params log-level=error:pools=1"},
	"vp9":  {"libvpx-vp9 -deadline realtime -cpu-used 8 -b:v 4M"},
	"av1":  {"libsvtav1 -preset 12 -svtav1-params lp=1", "libaom-av1 -usage realtime -cpu-used 8"},
}

// The options of a film in HDR10 whose colours are those of real scenes, up to 1,000 cd/m².
const (
	hdrFilter   = "lutyuv=y=16+(val-16)*0.75:u=128+(val-128)/4:v=128+(val-128)/4"
	hdrEncoding = ":master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,50):max-cll=1000,400" +
		" -pix_fmt yuv420p10le -colorspace bt2020nc -color_primaries bt2020 -color_trc smpte2084"
	hdrTags = "setparams=colorspace=bt2020nc:color_primaries=bt2020:color_trc=smpte2084"
)

// encodingOf returns the options that make a film of a codec, or "" if this FFmpeg cannot.
func (b *Bench) encodingOf(codec string) string {
	for _, options := range sourceEncoders[codec] {
		if b.ffmpeg.Has(strings.Fields(options)[0]) {
			return "-c:v " + options
		}
	}
	return ""
}

// widthOf returns the width of a film. Heights that are rounded up to 64 keep that of their original.
func widthOf(height int) int { return height * 16 / 9 / 64 * 64 }

// A film is a generated one.
type film struct {
	ffmpeg.Params
	index media.Index
}

func (f film) all() media.Segment { return media.Segment{To: len(f.index.Pictures)} }

// A filmShelf makes each film once.
type filmShelf struct {
	made sync.Map // recipe -> func() (film, error)
}

func (b *Bench) tempPath() string { return filepath.Join(b.dir, strconv.FormatInt(b.names.Add(1), 10)) }

// film returns a film, which it makes on first use.
func (b *Bench) film(ctx context.Context, r recipe) (film, error) {
	once, _ := b.films.made.LoadOrStore(r, sync.OnceValues(func() (film, error) { return b.makeFilm(ctx, r) }))
	return once.(func() (film, error))()
}

func (b *Bench) makeFilm(ctx context.Context, r recipe) (f film, err error) {
	pattern := fmt.Sprintf("testsrc2=size=%dx%d:rate=25", widthOf(r.height), r.height)
	input := slices.Concat(ffmpeg.LavfiGuardArgs, []string{"-f", "lavfi", "-i", strings.TrimSuffix(pattern+","+r.filter, ",")}, strings.Fields(r.encoding))
	if r.frames > someFrames { // it repeats a short one
		short := r
		short.frames = someFrames
		if f, err = b.film(ctx, short); err != nil {
			return f, err
		}
		input = slices.Concat([]string{"-stream_loop", "-1"}, f.GuardArgs(), []string{"-i", f.Source(), "-c", "copy"})
	}

	p := ffmpeg.Params{Output: b.tempPath(), Threads: 2, Urgency: ffmpeg.Quick}.OrDefaults()
	m := b.ffmpeg.NewInvocation(p, slices.Concat(ffmpeg.GlobalArgs(1), input,
		[]string{"-frames:v", strconv.Itoa(r.frames), "-threads", "2", "-f", "mp4", "file:" + p.Output}))
	m.Inputs, m.Reserved = nil, 2<<30 // SVT-AV1 reserves much
	f = film{Params: ffmpeg.Params{Input: p.Output, Threads: 2, Urgency: ffmpeg.Watched}}
	if _, err = b.ffmpeg.Produce(ctx, m, nil); err == nil {
		f.Info, err = b.ffmpeg.Probe(ctx, f.Input)
	}
	if err == nil && r.encoding == plainEncoding && r.frames == someFrames {
		f.index, err = b.ffmpeg.Index(ctx, f.Input, f.Info)
	}
	if err != nil {
		return f, fmt.Errorf("make the test film: %w", err)
	}
	return f, nil
}
