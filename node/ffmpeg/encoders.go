package ffmpeg

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"malla/node/media"
)

// anyHardware returns the pseudo encoder name that stands for any working hardware encoder of a
// codec.
func anyHardware(codec string) string { return codec + "_" + hardware }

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

// NeedBits returns the encoder bits that the conversion needs. A node can run it if need&have ==
// need.
func (s Conversion) NeedBits() uint64 { return EncoderBits(s.needs()) }

// Encoders returns the software encoders of this node's ffmpeg that malla uses, and the hardware
// encoders that were found to work.
func (r *Runner) Encoders() []string {
	var names []string
	for _, name := range encoderTable {
		if _, chip := hardwareNamed(name); !chip && r.tools.Has(name) && (name != openH264 || r.tools.usesOpenH264()) {
			names = append(names, name)
		}
	}
	if r.tools.Has(x264.Name) || r.tools.Has(openH264) {
		names = append(names, softwareH264)
	}
	for _, h := range r.working() {
		if family := anyHardware(h.codec); !slices.Contains(names, family) {
			names = append(names, family)
		}
		names = append(names, h.name)
	}
	return append(names, audioByTrack)
}

// leastNeeds lists the encoders without which the file cannot be converted even in one piece.
// Copied streams need none, and OpenH264 can replace libx264 unless the result must be lossless.
func (s Conversion) leastNeeds(info media.Info) []string {
	var names []string
	copied := s.copies(info)
	if s.format.Kind == media.Video && !copied.Film {
		names = s.needs()[:1]
		if names[0] == x264.Name && s.crf != 0 {
			names[0] = softwareH264
		}
	}
	if s.BurnsText(info) {
		names = append(names, libass)
	}
	if _, ok := s.mainAudio(info); ok && !copied.Sound {
		names = append(names, s.audio.encoder)
	}
	if s.needsAudioByTrack(info) {
		names = append(names, audioByTrack)
	}
	return names
}

// LeastNeedBits is like [Conversion.NeedBits] for a mesh that lacks some of those encoders. The file
// must be converted in one piece. The note for users is empty unless an encoder is replaced.
func (s Conversion) LeastNeedBits(info media.Info, nodes []uint64) (needs uint64, note string) {
	names := s.leastNeeds(info)
	if i := slices.Index(names, softwareH264); i >= 0 {
		best := slices.Replace(slices.Clone(names), i, i+1, x264.Name)
		if MissingEncoders(EncoderBits(best), nodes) == "" {
			return EncoderBits(best), ""
		}
		note = noteOpenH264
	}
	return EncoderBits(names), note
}

// installHint tells users how to get a missing encoder or decoder.
const installHint = "Install a complete FFmpeg (on Fedora, from RPM Fusion) and restart malla."

// checkEncoders returns [ErrNoEncoder] if this node lacks one of the encoders.
func (r *Runner) checkEncoders(names []string) error {
	have := r.Encoders()
	for _, name := range names {
		if !slices.Contains(have, name) {
			return noEncoder(name)
		}
	}
	return nil
}

func noEncoder(name string) error {
	return &Error{Kind: NoEncoder, Msg: "FFmpeg on this node has no encoder " + encoderName(name) + ". " + installHint}
}

// encoderName returns the name that users must look for.
func encoderName(name string) string {
	if name == softwareH264 {
		return x264.Name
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
		if codec, ok := strings.CutSuffix(name, "_"+hardware); ok {
			return "No available node has a hardware encoder for " + codec + ". Start such a node, or convert in software."
		}
		if name == audioByTrack {
			return "The available nodes are too old to keep the audio of this file. Upgrade malla on them."
		}
		names = append(names, encoderName(name))
	}
	return "No available node has the encoder " + cmp.Or(strings.Join(names, " and "), "for this conversion") +
		". " + installHint + " Or choose another format or codec."
}
