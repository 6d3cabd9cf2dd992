package intros

import (
	"context"
	"strconv"

	"malla/node/ffmpeg"
)

// CanFingerprint reports whether a node with the given [ffmpeg.EncoderBits] can run [fingerprintOf].
func CanFingerprint(encoders uint64) bool {
	return encoders&ffmpeg.EncoderBits([]string{ffmpeg.Chromaprint}) != 0
}

// The format of a fingerprint, which is that of Chromaprint's default algorithm.
const (
	FingerprintStep = 1365.0 / fingerprintRate                    // seconds from one value to the next
	FingerprintSpan = 19*FingerprintStep + 4096.0/fingerprintRate // seconds of audio that a value describes

	fingerprintRate = 11025 // samples per second
)

// MaxFingerprint is the size limit of a fingerprint in bytes, enough for half an hour.
const MaxFingerprint = 64 << 10

// fingerprintOf returns the fingerprint of the first seconds of a file's main audio track: 32-bit
// little-endian values, in which similar audio differs by few bits. Errors are as for
// [encode.Encoder.Convert].
func fingerprintOf(ctx context.Context, r *ffmpeg.Runner, v ffmpeg.InputFile, seconds float64) ([]byte, error) {
	if err := v.Check(); err != nil {
		return nil, err
	}
	v, removeJoined, err := r.JoinedFile(ctx, v)
	defer removeJoined()
	if err != nil {
		return nil, err
	}
	sound, ok := v.Info.Audio()
	if !ok {
		return nil, &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file has no audio."}
	}
	guards, source := v.Input(ffmpeg.MediaDecoders)
	args := append(append(ffmpeg.QuietArgs("error", 1), "-threads", "1"), guards...)
	args = append(args, "-i", source, "-map", ffmpeg.StreamSpec(sound), "-t", ffmpeg.Number(seconds),
		"-af", "aresample="+strconv.Itoa(fingerprintRate)+":async=1:first_pts=0", // fills gaps, so that times are those of the video
		"-ac", "1", "-c:a", "pcm_s16le", "-f", ffmpeg.Chromaprint, "-fp_format", "raw", "pipe:1")
	limits := r.DecodeLimits(v.Info, v.Urgency)
	limits.CPU = r.ReadLimits(v.Info.Size, v.Urgency).CPU
	out := &ffmpeg.CappedBuffer{Limit: MaxFingerprint}
	log, err := r.Exec(ctx, ffmpeg.Command{Args: args, Dir: v.Dir, Stdin: v.Stdin(), Stdout: out, Limits: limits})
	switch {
	case err != nil:
		return nil, err
	case out.Len() == 0:
		return nil, &ffmpeg.Error{Kind: ffmpeg.Damaged, Msg: "The audio could not be decoded.", Log: log}
	}
	return out.Bytes(), nil
}
