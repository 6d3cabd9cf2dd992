package ffmpeg

import (
	"context"
	"slices"
)

// OpenH264 replaces libx264 in a mesh that lacks it, as with Fedora's FFmpeg. The two write different
// headers, so their segments and clips must never be mixed.
const (
	OpenH264 = "libopenh264"

	// SoftwareH264 is the pseudo encoder name that stands for either of them.
	SoftwareH264 = "h264_software"
)

// usesOpenH264 reports whether OpenH264 replaces libx264 on this node.
func (t Tools) usesOpenH264() bool { return !t.Has(libx264) && t.Has(OpenH264) }

// openH264Works encodes a frame. Without Cisco's library, Fedora's FFmpeg lists a stub.
func openH264Works(ctx context.Context, t Tools) bool {
	args := append(lavfiArgs(), "-f", "lavfi", "-i", "color=size=64x64:rate=10:duration=0.1", "-c:v", OpenH264, "-f", "null", "-")
	res, err := retryIfKilled(ctx, func() (outcome, error) {
		return runChild(ctx, child{path: t.FFmpeg, launch: launch{unsandboxed: true}, args: args, limits: queryLimits})
	})
	return err == nil && res.ok
}

// forEncoders translates arguments for libx264 if OpenH264 replaces it.
func (t Tools) forEncoders(args []string) []string {
	at := slices.Index(args, libx264)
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
			profile = args[i+1]
			if profile == "baseline" {
				profile = "constrained_baseline"
			}
		case "-crf":
			finest = args[i+1]
			if !slices.Contains(args, "-maxrate") {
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
	return slices.Concat(args[:at], []string{OpenH264, "-profile:v:0", profile, "-g:v:0", keyframes, "-qmin:v:0", finest, "-qmax:v:0", coarsest}, rest)
}
