package plan

import (
	"fmt"
	"slices"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Needs are the encoders that a node must have for a conversion.
type Needs struct {
	All   []string // for every task
	Least []string // for the conversion in one piece; see [leastNeeds]
}

// Needs returns the encoders that the conversion needs.
func (p Plan) Needs() Needs {
	return Needs{All: slices.Concat(p.Encoders(), cardNeeds(p), releaseNeeds(p)), Least: leastNeeds(p)}
}

// Bits returns the encoder bits that the tasks need. A node can run them if need&have == need.
func (n Needs) Bits() uint64 { return ffmpeg.EncoderBits(n.All) }

// releaseNeeds returns the pseudo encoders that keep a conversion from releases which would make another result.
func releaseNeeds(p Plan) (names []string) {
	if needsAudioByTrack(p) {
		names = append(names, ffmpeg.AudioByTrack)
	}
	if needsExactPicture(p) {
		names = append(names, ffmpeg.ExactPicture)
	}
	keepsDynamic := p.Video.DynamicHDR().IsExpected() || p.Options.DropDolbyLayer != ""
	preserves := p.Options.Preserve != "" || p.DropTracks != "" || p.Video.Overlay().IsDimmed() || p.Video.Metric == ffmpeg.Visual
	if preserves || keepsDynamic || p.ChosenEncoder() != "" || p.Video.isLadder {
		names = append(names, ffmpeg.Preserves)
	}
	return names
}

// needsExactPicture reports whether releases below format level 10 would make another picture, or other subtitles, with the same options.
func needsExactPicture(p Plan) bool {
	v := p.Video
	unknown := p.Input.Container == media.MPEGVideo || p.Input.Container == media.MPEG4 || v.Source.FPS > 1.01*svtMaxFPS // they refuse these
	if unknown || slices.ContainsFunc(p.Tracks, func(t Track) bool { return t.IsOwnText() && t.Action != Drop }) {
		return true
	}
	if !p.EncodesVideo() {
		return false
	}
	corrected := v.Source.Crop != [4]int{} || (v.Source.WrongRate && v.FPS == 0)
	return corrected || v.Fields().Deinterlaces() || v.Overlay().isFitted()
}

// leastNeeds lists the encoders without which the file cannot be converted even in one piece.
// Copied streams need none, and OpenH264 can replace libx264 unless the result must be lossless.
func leastNeeds(p Plan) []string {
	var names []string
	copied := p.Tracks.Copied()
	if p.Format.Kind == media.Video && !copied.Film {
		names = []string{p.VideoEncoder()}
		if names[0] == spec.X264.Name && p.Video.CRF != 0 && !p.Video.isTuned() {
			names[0] = ffmpeg.SoftwareH264
		}
		names = slices.Concat(names, cardNeeds(p), p.Video.Metric.Needs())
	}
	if p.Video.BurnsText() {
		names = append(names, ffmpeg.Libass)
	}
	for _, sound := range p.Tracks.EncodedSounds() {
		encoder := p.Request.Audio.Codec.Encoder
		if p.Audio.listed != nil || p.Preserve {
			encoder = p.Audio.For(sound).Codec.Encoder
		}
		if !slices.Contains(names, encoder) {
			names = append(names, encoder)
		}
	}
	return append(names, releaseNeeds(p)...)
}

// LeastBits is like [Needs.Bits] for a mesh that lacks some of those encoders. The file
// must be converted in one piece. There is a note only if an encoder is replaced.
func (n Needs) LeastBits(nodes []uint64) (needs uint64, notes []note.Note) {
	names := n.Least
	if i := slices.Index(names, ffmpeg.SoftwareH264); i >= 0 {
		best := slices.Replace(slices.Clone(names), i, i+1, spec.X264.Name)
		if ffmpeg.MissingEncoders(ffmpeg.EncoderBits(best), nodes) == "" {
			return ffmpeg.EncoderBits(best), nil
		}
		notes = append(notes, note.OpenH264Used.With())
	}
	return ffmpeg.EncoderBits(names), notes
}

// Limits that all releases of SVT-AV1 meet.
const (
	svtMinSide    = 64
	svtMaxFPS     = 240
	SVTMaxBitrate = 100_000_000
)

// ForEncoders chooses the AV1 encoder for a file, given the encoder bits of the nodes. The choice
// becomes part of the options, so that all segments have the same encoder. It is pure.
func (p Plan) ForEncoders(nodes []uint64) spec.Request {
	if p.Options.VideoCodec != spec.AnyAV1 {
		return p.Request
	}
	has := func(c spec.VideoCodec) bool {
		return ffmpeg.MissingEncoders(ffmpeg.EncoderBits([]string{c.Name}), nodes) == ""
	}
	other := p.Options
	other.VideoCodec = spec.AOMAV1.Name
	_, needsSVT := spec.Resolve(p.Format.Name, other)
	if needsSVT == nil && (!p.Video.suitsSVT() || !has(spec.SVTAV1) && has(spec.AOMAV1)) {
		p.Request.Video.Codec = spec.AOMAV1
	}
	p.Options.VideoCodec = p.Request.Video.Codec.Name
	return p.Request
}

func (v Video) suitsSVT() bool {
	film := v.Source
	w, h := v.Size()
	return min(w, h) >= svtMinSide && (v.FPS != 0 || film.FPS >= 1 && film.FPS <= svtMaxFPS)
}

// checkSVT rejects a video that SVT-AV1 cannot encode, if the user insists on that encoder.
func checkSVT(p Plan) error {
	if p.Options.VideoCodec != spec.SVTAV1.Name || p.Video.suitsSVT() || p.Tracks.Copied().Film || p.UsesHardware() {
		return nil
	}
	return &spec.OptionError{Field: "options.video_codec",
		Reason: fmt.Sprintf("%s needs %d pixels per side and 1 to %d frames per second; choose %s, without options that only it has",
			spec.SVTAV1.Name, svtMinSide, svtMaxFPS, spec.AnyAV1)}
}
