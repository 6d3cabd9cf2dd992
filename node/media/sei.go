package media

import (
	"bytes"
	"io"
	"slices"
)

// captionSignatures lists what precedes closed captions in video packets.
var captionSignatures = []string{
	"\xb5\x00\x31GA94\x03",     // ATSC A/72, in H.264 and H.265
	"\x00\x00\x01\xb2GA94\x03", // ATSC A/53, in MPEG-2
	dvdCaptions,
}

var (
	hdr10PlusSignature = []byte("\xb5\x00\x3c\x00\x01\x04") // SMPTE ST 2094-40

	// packingSignatures holds the start of an SEI unit with a frame packing arrangement, by codec.
	packingSignatures = map[string]string{"h264": "\x06\x2d", "hevc": "\x4e\x01\x2d"}
)

const dvdCaptions = "\x00\x00\x01\xb2CC\x01\xf8"

// AddPacketTraits adds the traits that only its first packets show to the main video: closed
// captions, HDR10+ and the 3D layout. It reads nothing outside the file's [Outline].
//
// ffprobe shows these messages only if it decodes them. They repeat and have long signatures, so a search
// of the first packets finds them in any container.
func AddPacketTraits(f io.ReaderAt, info *Info) {
	film := info.mainVideo()
	if film == nil {
		return
	}
	captioned, pq := slices.Contains([]string{"h264", "hevc", "mpeg2video"}, film.Codec), film.VideoRange() == "PQ"
	if !captioned && !pq {
		return
	}
	w, first := plainReader(f, info.Size), int64(0)
	switch info.Container {
	case MOV:
		lay, _ := movLayout(w)
		first = lay.first
	case Matroska, WebM:
		first = w.firstCluster()
	}
	packets := w.readUpTo(first, mib)
	film.ClosedCaptions = captioned && hasCaptions(packets)
	film.HDR10Plus = pq && hasHDR10Plus(packets)
	if film.Stereo == "" {
		film.Stereo = framePacking(packets, film.Codec)
	}
}

// packingModes holds the modes with the left and the right eye first, by frame packing type.
var packingModes = map[int][2]string{0: {"checkerboard_lr", "checkerboard_rl"}, 1: {"col_interleaved_lr", "col_interleaved_rl"},
	2: {"row_interleaved_lr", "row_interleaved_rl"}, 3: {"left_right", "right_left"}, 4: {"top_bottom", "bottom_top"}, 5: {"block_lr", "block_rl"}}

// framePacking returns the 3D layout in the first frame packing arrangement (H.264, section
// D.1.26). The signature is short, so the start, size and end of the unit must be right too.
func framePacking(b []byte, codec string) string {
	const shortest, longest, unitEnd = 4, 16, 0x80
	signature := []byte(packingSignatures[codec])
	if len(signature) == 0 {
		return ""
	}
	for {
		before, after, found := bytes.Cut(b, signature)
		if !found {
			return ""
		}
		b = after
		if n := len(before); n < 3 || before[n-3] != 0 || before[n-2] != 0 || before[n-1] > 2*longest { // a start code or a length
			continue
		}
		unit := unescape(after[:min(len(after), 2*longest)])
		if len(unit) < 2+longest || unit[0] < shortest || unit[0] > longest || unit[1+unit[0]] != unitEnd {
			continue
		}
		r := &bitReader{data: unit[1:]}
		r.golomb()
		if cancelled, kind, _, first := r.take(1), r.take(7), r.take(1), r.take(6); cancelled == 0 && (first == 1 || first == 2) {
			return packingModes[kind][first-1]
		}
	}
}

// hasCaptions reports whether video packets carry closed captions.
func hasCaptions(packets []byte) bool {
	return slices.ContainsFunc(captionSignatures, func(s string) bool { return bytes.Contains(packets, []byte(s)) })
}

// hasHDR10Plus reports whether video packets carry HDR10+ metadata.
func hasHDR10Plus(packets []byte) bool {
	return bytes.Contains(packets, hdr10PlusSignature)
}
