package spec

import (
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// HasTargetRate reports whether the video has a target bitrate or size instead of a target quality.
func (r Request) HasTargetRate() bool {
	return r.Format.Kind == media.Video && (r.Video.Bitrate != 0 || r.SizeMB != 0)
}

func (r Request) HasCRF() bool {
	_, ok := option(r.Video.Codec.Options, "crf")
	return ok
}

// SearchesCRF reports whether the CRF must be found on samples, because the user asked for a score.
func (r Request) SearchesCRF() bool { return r.Video.Target != 0 }

// fixedRates lists the options that leave no CRF to be chosen for each scene.
var fixedRates = []string{"crf", "video_bitrate", "size_mb"}

// fixedRate returns the first of [fixedRates] that is set, or "".
func (o Options) fixedRate() string {
	if i := slices.IndexFunc(fixedRates, o.has); i >= 0 {
		return fixedRates[i]
	}
	return ""
}

func (o Options) metric() ffmpeg.Metric {
	switch {
	case o.TargetVMAF != 0:
		return ffmpeg.VMAF
	case o.TargetXPSNR != 0:
		return ffmpeg.XPSNR
	case o.PerScene == On && o.TargetSSIM == 0:
		return ffmpeg.Visual
	}
	return ffmpeg.SSIM
}

// SharesBits reports whether the video has a size or bitrate that segments can reach with a [plan.Budget].
// VP8 cannot: in two passes, its segments ignore their CRF.
func (r Request) SharesBits() bool {
	return r.HasTargetRate() && r.HasCRF() && r.Video.Codec.Name != VP8.Name && !r.UsesHardware()
}

// AtCRF returns the conversion of the video at a CRF, instead of its size or bitrate.
func (r Request) AtCRF(crf float64) Request {
	r.Video.LooksAhead = r.Video.LooksAhead || r.HasTargetRate() && (r.Video.Codec.Name == VP9.Name || r.Video.Codec.Name == AOMAV1.Name)
	r.SizeMB, r.Video.Bitrate = 0, 0
	r.Video.CRF = ffmpeg.Micro(crf)
	return r
}

// CRF returns the CRF of the video, or 0 if it has none.
func (r Request) CRF() float64 {
	if !r.HasCRF() || r.HasTargetRate() {
		return 0
	}
	return r.Video.CRF
}

// SizeLimit returns the requested maximum size in bytes, or 0.
func (r Request) SizeLimit() int64 { return int64(r.SizeMB * Megabyte) }

// The unit and the limits of a requested size or bitrate.
const (
	Megabyte       = 1_000_000
	LeastSize      = 0.01 // megabytes
	LeastVideoRate = 16_000
	MostVideoRate  = 200_000_000 // bits/s
)
