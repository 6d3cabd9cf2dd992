package ffmpeg

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"
	"sync"
)

// AnyHardware returns the pseudo encoder name that stands for any working hardware encoder of a
// codec.
func AnyHardware(codec string) string { return codec + "_hardware" }

// TenBitHardware is like [AnyHardware] for an encoder that has passed its test with 10 bits.
func TenBitHardware(codec string) string { return codec + "_hardware_10" }

// TestingCards is the pseudo encoder of a node whose cards may pass their first test soon.
const TestingCards = "cards=testing"

// EncoderBits packs encoder names into a bit set for gossip. Encoders that malla does not use are
// ignored.
func EncoderBits(names []string) uint64 {
	var set uint64
	for _, name := range names {
		if i := slices.Index(encoderTable, name); i >= 0 {
			set |= 1 << i
		}
	}
	return set
}

// CardBits returns the bits of [EncoderBits] that stand for hardware encoders.
var CardBits = sync.OnceValue(func() uint64 {
	return EncoderBits(slices.DeleteFunc(slices.Clone(encoderTable), func(name string) bool {
		return !isHardware(name) && !strings.Contains(name, AnyHardware(""))
	}))
})

// vendorBits returns the [EncoderBits] of each of the vendors.
var vendorBits = sync.OnceValue(func() (all []uint64) {
	for _, v := range vendors {
		bits := uint64(0)
		for _, h := range v.encoders() {
			bits |= EncoderBits([]string{h.Name})
		}
		all = append(all, bits)
	}
	return all
})

// HardwareIn returns the hardware encoders in a set of [EncoderBits].
func HardwareIn(set uint64) (names []string) {
	for _, h := range hardwareEncoders {
		if set&EncoderBits([]string{h.Name}) != 0 {
			names = append(names, h.Name)
		}
	}
	return names
}

// Encoders returns the software encoders of this node's ffmpeg that malla uses, and the hardware
// encoders that were found to work.
func (r *Runner) Encoders() []string {
	var names []string
	for _, name := range encoderTable {
		if !isHardware(name) && r.tools.Has(name) && (name != OpenH264 || r.tools.usesOpenH264()) {
			names = append(names, name)
		}
	}
	if r.tools.Has(libx264) || r.tools.Has(OpenH264) {
		names = append(names, SoftwareH264)
	}
	names = append(names, r.hardware.encoderNames()...)
	return append(names, AudioByTrack, ExactPicture, Preserves)
}

// installHint tells users how to get a missing encoder or decoder.
const installHint = "Install a complete FFmpeg (on Fedora, from RPM Fusion) and restart malla."

// CheckEncoders returns [ErrNoEncoder] if this node lacks one of the encoders.
func (r *Runner) CheckEncoders(names []string) error {
	have := r.Encoders()
	for _, name := range names {
		if !slices.Contains(have, name) {
			return NoEncoderError(name)
		}
	}
	return nil
}

func NoEncoderError(name string) error {
	if hint, ok := metricHints[Metric(name)]; ok {
		return &Error{Kind: NoEncoder, Msg: "FFmpeg on this node cannot measure " + Metric(name).Label() + ". " + hint}
	}
	return &Error{Kind: NoEncoder, Msg: "FFmpeg on this node has no encoder " + encoderName(name) + ". " + installHint}
}

// encoderName returns the name that users must look for.
func encoderName(name string) string {
	if name == SoftwareH264 {
		return libx264
	}
	return name
}

// MissingEncoders tells users which encoders in needs the best of the nodes lacks, and how to get
// them. It returns "" if there are no nodes, or one has them all. A node that reports 0 may have all.
func MissingEncoders(needs uint64, nodes []uint64) string {
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(has uint64) bool { return has == 0 || needs&^has == 0 }) {
		return ""
	}
	best := slices.MinFunc(nodes, func(a, b uint64) int { return bits.OnesCount64(needs&^a) - bits.OnesCount64(needs&^b) })
	var names []string
	for i, name := range encoderTable {
		if needs&^best&(1<<i) == 0 {
			continue
		}
		if codec, _, _ := strings.Cut(name, "_"); CardBits()&(1<<i) != 0 {
			return "No available node has a hardware encoder for " + codec + ". Start such a node, or convert in software."
		}
		if hint, ok := metricHints[Metric(name)]; ok {
			return "No available node can measure " + Metric(name).Label() + ". " + hint
		}
		if name == AudioByTrack {
			return "The available nodes are too old to keep the audio of this file. Upgrade malla on them."
		}
		if name == ExactPicture || name == Preserves {
			return "The available nodes are too old to get the picture of this conversion right. Upgrade malla on them."
		}
		names = append(names, encoderName(name))
	}
	return "No available node has the encoder " + cmp.Or(strings.Join(names, " and "), "for this conversion") +
		". " + installHint + " Or choose another format or codec."
}

// encoderTable assigns a bit to each encoder that malla uses, by position. Nodes of different
// versions read each other's bits, so only append.
var encoderTable = []string{
	"libx264", "libx265", "mpeg4", "libvpx-vp9", "libvpx", "libmp3lame", "aac", "libopus", "libvorbis", "flac", "pcm_s16le", "ffv1",
	"h264_hardware", "hevc_hardware", "vp9_hardware",
	"h264_nvenc", "hevc_nvenc", "h264_qsv", "hevc_qsv", "vp9_qsv", "h264_vaapi", "hevc_vaapi", "vp9_vaapi",
	"h264_amf", "hevc_amf", "h264_videotoolbox", "hevc_videotoolbox",
	Chromaprint, OpenH264, SoftwareH264,
	"libsvtav1", "libaom-av1", "alac", Libass, AudioByTrack, ExactPicture,
	"ac3", "eac3", string(XPSNR), string(VMAF), "av1_hardware", "av1_nvenc", "av1_qsv", "av1_vaapi", "av1_amf",
	Preserves, "hevc_hardware_10", "vp9_hardware_10", "av1_hardware_10", TestingCards,
}

// Chromaprint is the muxer that makes audio fingerprints. Many builds of FFmpeg lack it. It is listed
// with the encoders, so that nodes learn which of them have it.
const Chromaprint = "chromaprint"

// Libass is the pseudo encoder name of the library that draws text subtitles. Some builds lack it.
const Libass = "libass"

// Pseudo encoders that all nodes of format level 10 have.
const (
	AudioByTrack = "audio=by-track"
	ExactPicture = "picture=exact"
)

// Preserves is the pseudo encoder that all nodes of format level 11 have.
const Preserves = "source=preserved"

// The encoders that need special treatment here.
const (
	libx264   = "libx264"
	libx265   = "libx265"
	libSVTAV1 = "libsvtav1"
	libAOM    = "libaom-av1"
)
