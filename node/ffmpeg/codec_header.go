package ffmpeg

import (
	"context"
	"hash/crc32"
	"os"
	"slices"
	"strings"

	"malla/node/media/mp4"
)

// CodecHeader returns the header of an encoded segment. It is nil for codecs that need none, and for an
// unreadable file.
func CodecHeader(path string) []byte {
	f, size, err := openSized(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	return mp4.CodecHeader(f, size)
}

// builtEncoders lists the encoders whose headers depend on their version. Each has buildBits in the result of
// [Runner.Builds]. Only append to it.
var builtEncoders = []string{libx265, libSVTAV1, libAOM}

const buildBits = 12

// BuildMask returns the bits of [Runner.Builds] in which nodes must agree to share the segments of a job.
// needs has its [EncoderBits].
func BuildMask(needs uint64) (mask uint64) {
	for i, name := range builtEncoders {
		if needs&EncoderBits([]string{name}) != 0 {
			mask |= (1<<buildBits - 1) << (i * buildBits)
		}
	}
	return mask
}

// Builds encodes a small picture with each encoder, into a file at the absolute path, and returns hashes of the
// codec headers. That of an encoder that fails is 0. Its arguments must never change, or nodes of different
// releases would not share jobs.
func (r *Runner) Builds(ctx context.Context, path string) (builds uint64) {
	defer os.Remove(path)
	options := map[string]string{
		libx265:   "-preset medium -x265-params log-level=error:pools=1",
		libSVTAV1: "-preset 7 -svtav1-params lp=1:pin=0",
		libAOM:    "-cpu-used 5",
	}
	for i, name := range builtEncoders {
		if !r.tools.Has(name) {
			continue
		}
		encode := "-y -filter_threads 1 -f lavfi -i color=size=256x192:rate=25:duration=0.04 -threads 1 -c:v " + name + " -crf 30 " + options[name]
		limits := queryLimits
		limits.memory = 0
		res, err := runChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch(), limits: limits,
			args: slices.Concat(lavfiArgs(), strings.Fields(encode), []string{"-f", "mp4", "file:" + path})})
		if err == nil && res.ok {
			builds |= uint64(1+crc32.ChecksumIEEE(CodecHeader(path))%(1<<buildBits-1)) << (i * buildBits)
		}
	}
	return builds
}
