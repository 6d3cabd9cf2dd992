package ffmpeg

import (
	"context"
	"hash/crc32"
	"os"
	"slices"
	"strings"

	"malla/node/media/mp4"
	"malla/node/media/videocodec"
)

// CodecHeader returns the header of an encoded segment. It is nil for codecs that need none, and for an
// unreadable file.
func CodecHeader(chunks ...string) []byte {
	f, err := OpenMultiFile(context.Background(), chunks)
	if err != nil {
		return nil
	}
	defer f.Close()
	return mp4.CodecHeader(f, f.Size)
}

// A buildProbe encodes a test picture with an encoder whose headers depend on its version.
type buildProbe struct {
	encoder, options string
	shift, bits      int // of its hash in the result of [Runner.Builds]
}

// The probes must never change, or nodes of different releases would not share jobs. Earlier releases have only the first three.
var (
	x265Default = buildProbe{libx265, "-preset medium -x265-params log-level=error:pools=1", 0, 12}
	svtDefault  = buildProbe{libSVTAV1, "-preset 7 -svtav1-params lp=1:pin=0", 12, 12}
	aomDefault  = buildProbe{libAOM, "-cpu-used 5", 24, 12}
	svtSlow     = buildProbe{libSVTAV1, "-preset 6 -svtav1-params lp=1:pin=0", 36, 9}
	svtFaster   = buildProbe{libSVTAV1, "-preset 9 -svtav1-params lp=1:pin=0", 45, 9}
	aomSlow     = buildProbe{libAOM, "-cpu-used 4", 54, 9}
)

func (p buildProbe) mask() uint64 { return (1<<p.bits - 1) << p.shift }

// LargeClass is a word in the class of a video so large that some versions of SVT-AV1 replace its preset by 9.
const LargeClass = "large"

// BuildMask returns the bits of [Runner.Builds] in which nodes must agree to share the segments of a job. needs has its
// [EncoderBits], and class is that of its tasks: the encoder, the preset and perhaps more words.
//
// Each preset has the probes that group the measured versions as the preset does. See node/convert/DESIGN.md.
func BuildMask(needs uint64, class string) uint64 {
	uses := func(encoder string) bool { return needs&EncoderBits([]string{encoder}) != 0 }
	has := func(words ...string) bool {
		for word := range strings.FieldsSeq(class) {
			if slices.Contains(words, word) {
				return true
			}
		}
		return false
	}
	switch {
	case uses(libSVTAV1) && has("slow", "6", "1", "0"):
		return svtDefault.mask() | svtSlow.mask()
	case uses(libSVTAV1) && has("faster", "9", LargeClass):
		return svtDefault.mask() | svtFaster.mask()
	case uses(libSVTAV1):
		return svtDefault.mask()
	case uses(libAOM) && has("slow", "slower", "veryslow"):
		return aomSlow.mask()
	case uses(libAOM):
		return aomDefault.mask()
	case uses(libx265):
		return x265Default.mask()
	}
	return 0
}

// Builds runs each probe, into a file at the absolute path, and returns hashes of the codec headers that segments
// would have. That of an encoder that fails is 0.
func (r *Runner) Builds(ctx context.Context, path string) (builds uint64) {
	defer os.Remove(path)
	for _, p := range []buildProbe{x265Default, svtDefault, aomDefault, svtSlow, svtFaster, aomSlow} {
		if !r.tools.Has(p.encoder) {
			continue
		}
		encode := "-y -filter_threads 1 -f lavfi -i color=size=256x192:rate=25:duration=0.04 -threads 1 -c:v " + p.encoder + " -crf 30 " + p.options
		limits := queryLimits
		limits.memory = 0
		res, err := runChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch(), limits: limits,
			args: slices.Concat(lavfiArgs(), strings.Fields(encode), []string{"-f", "mp4", "file:" + path})})
		if err != nil || !res.ok {
			continue
		}
		header := CodecHeader(path)
		if p.encoder != libx265 {
			header = videocodec.WithoutDisplayDelay(header)
		}
		builds |= uint64(1+crc32.ChecksumIEEE(header)%(1<<p.bits-1)) << p.shift
	}
	return builds
}
