package ffmpeg

import (
	"context"
	"slices"
)

// OpenH264 replaces libx264 in a mesh that lacks it, as with Fedora's FFmpeg. The two write different
// headers, so their segments and clips must never be mixed.
const (
	openH264 = "libopenh264"

	// softwareH264 is the pseudo encoder name that stands for either of them.
	softwareH264 = "h264_" + software

	noteOpenH264 = "The video is encoded with OpenH264, because no available node has libx264. The file is larger at the same quality."
)

// usesOpenH264 reports whether OpenH264 replaces libx264 on this node.
func (t Tools) usesOpenH264() bool { return !t.Has(x264.Name) && t.Has(openH264) }

// openH264Works encodes a frame. Without Cisco's library, Fedora's FFmpeg lists a stub.
func openH264Works(ctx context.Context, t Tools) bool {
	args := append(lavfiArgs(), "-f", "lavfi", "-i", "color=size=64x64:rate=10:duration=0.1", "-c:v", openH264, "-f", "null", "-")
	res, err := retryIfKilled(ctx, func() (outcome, error) {
		return runChild(ctx, child{path: t.FFmpeg, launch: launch{unsandboxed: true}, args: args, limits: queryLimits})
	})
	return err == nil && res.ok
}

// forEncoders translates arguments for libx264 if OpenH264 replaces it.
func (t Tools) forEncoders(args []string) []string {
	at := slices.Index(args, x264.Name)
	if at < 0 || !t.usesOpenH264() {
		return args
	}
	// OpenH264 has no constant quality, so a crf becomes the range of its quantizer.
	profile, keyframes, finest, coarsest := "high", "250", "1", "51"
	var rest []string
	for i := at + 1; i < len(args); i++ {
		switch args[i] {
		case "-preset", "-x264-params", "-sc_threshold", "-pass", "-passlogfile":
		case "-g":
			keyframes = args[i+1]
		case "-profile:v":
			if profile = args[i+1]; profile == "baseline" {
				profile = "constrained_baseline"
			}
		case "-crf":
			if finest = args[i+1]; !slices.Contains(args, "-maxrate") {
				coarsest = finest
			}
		case "-maxrate":
			rest = append(rest, "-b:v", args[i+1])
		default:
			rest = append(rest, args[i])
			continue
		}
		i++
	}
	return slices.Concat(args[:at], []string{openH264, "-profile:v:0", profile, "-g:v:0", keyframes, "-qmin:v:0", finest, "-qmax:v:0", coarsest}, rest)
}

// EncodesWith reports whether a node with these encoder bits can make the clips of v.
func (v View) EncodesWith(encoders uint64) bool {
	name := x264.Name
	if v.OpenH264 {
		name = openH264
	}
	return encoders&EncoderBits([]string{name}) != 0
}
