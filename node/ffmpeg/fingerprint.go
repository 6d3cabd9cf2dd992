package ffmpeg

import (
	"context"
	"strconv"
)

// chromaprint is the muxer that makes audio fingerprints. Many builds of FFmpeg lack it. It is listed
// with the encoders, so that nodes learn which of them have it.
const chromaprint = "chromaprint"

// CanFingerprint reports whether a node with the given [EncoderBits] can run [Runner.Fingerprint].
func CanFingerprint(encoders uint64) bool { return encoders&EncoderBits([]string{chromaprint}) != 0 }

// The format of a fingerprint, which is that of Chromaprint's default algorithm.
const (
	FingerprintStep = 1365.0 / fingerprintRate                    // seconds from one value to the next
	FingerprintSpan = 19*FingerprintStep + 4096.0/fingerprintRate // seconds of audio that a value describes

	fingerprintRate = 11025 // samples per second
)

// MaxFingerprint is the size limit of a fingerprint in bytes, enough for half an hour.
const MaxFingerprint = 64 << 10

// Fingerprint returns the fingerprint of the first seconds of a file's main audio track: 32-bit
// little-endian values, in which similar audio differs by few bits. Errors are as for
// [Runner.Convert].
func (r *Runner) Fingerprint(ctx context.Context, v InputFile, seconds float64) ([]byte, error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	v, removeJoined, err := r.joinedFile(ctx, v)
	defer removeJoined()
	if err != nil {
		return nil, err
	}
	sound, ok := v.Info.Audio()
	if !ok {
		return nil, &Error{Kind: Unfit, Msg: "The file has no audio."}
	}
	guards, source := v.input(convertList)
	args := append(append(quietArgs("error", 1), "-threads", "1"), guards...)
	args = append(args, "-i", source, "-map", streamSpec(sound), "-t", number(seconds),
		"-af", "aresample="+strconv.Itoa(fingerprintRate)+":async=1:first_pts=0", // fills gaps, so that times are those of the video
		"-ac", "1", "-c:a", "pcm_s16le", "-f", chromaprint, "-fp_format", "raw", "pipe:1")
	limits := r.readLimits(v.Info.Size, v.Urgency)
	limits.files, limits.wall = MaxInputFiles+maxOpenFiles, r.limits.Wall // in the background, it may get little CPU time
	out := &cappedBuffer{limit: MaxFingerprint}
	res, err := runChild(ctx, child{path: r.tools.FFmpeg, launch: r.tools.launch(), dir: v.Dir, args: args, stdout: out, limits: limits})
	log := logText(res.stderr)
	switch {
	case err != nil:
		return nil, stopped(ctx, err, log)
	case !res.ok:
		return nil, failure(res, log, Progress{}, limits.cpu)
	case out.Len() == 0:
		return nil, &Error{Kind: Damaged, Msg: "The audio could not be decoded.", Log: log}
	}
	return out.Bytes(), nil
}
