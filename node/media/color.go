package media

import (
	"cmp"
	"regexp"
	"strings"
)

// A Color describes the colour space of a picture, in ffmpeg's names. Fields that the file does not
// specify are empty.
type Color struct {
	Range     string `json:"range,omitempty"`     // tv or pc
	Matrix    string `json:"matrix,omitempty"`    // such as bt709
	Transfer  string `json:"transfer,omitempty"`  // such as smpte2084
	Primaries string `json:"primaries,omitempty"` // such as bt2020
}

// ReservedColor is FFmpeg's name for the values of a tag that have no meaning.
const ReservedColor = "reserved"

// HasUnusablePrimaries reports whether the primaries mean nothing, or are those of EBU Tech 3213, which x265 refuses.
func (c Color) HasUnusablePrimaries() bool {
	return c.Primaries == ReservedColor || c.Primaries == "ebu3213"
}

// SetContainerHDR gives a video without a transfer function the tags of its container, if they mean HDR. They have the
// numbers of ITU-T H.273. FFmpeg's decoders replace them even with unspecified ones.
func (s *Stream) SetContainerHDR(primaries, transfer, matrix uint64) {
	curve := map[uint64]string{16: "smpte2084", 18: "arib-std-b67"}[transfer]
	if curve == "" || s.Color.Transfer != "" && s.Color.Transfer != ReservedColor {
		return
	}

	s.Color.Transfer = curve
	s.Color.Primaries = cmp.Or(map[uint64]string{1: "bt709", 11: "smpte431", 12: "smpte432"}[primaries], "bt2020")
	if !s.IsRGB() {
		s.Color.Matrix = cmp.Or(map[uint64]string{1: "bt709"}[matrix], "bt2020nc")
	}
}

// HDR reports whether the transfer function is PQ or HLG.
func (c Color) HDR() bool { return c.Transfer == "smpte2084" || c.Transfer == "arib-std-b67" }

// VideoRange returns the stream's VIDEO-RANGE for HLS (RFC 8216bis, section 4.4.6.2): SDR, PQ or
// HLG.
func (s Stream) VideoRange() string {
	switch s.Color.Transfer {
	case "smpte2084":
		return "PQ"
	case "arib-std-b67":
		return "HLG"
	}
	return "SDR"
}

var depthOf = regexp.MustCompile(`(?:p|gray|gbrp|p0|x2rgb|x2bgr)(9|10|12|14|16)(?:le|be)?$`)

// Depth returns the bit depth of the pixel format, or "8" if its name does not give one.
func (s Stream) Depth() string {
	if s.PixFmt == "yuv420p" { // as for most videos, and faster
		return "8"
	}
	if m := depthOf.FindStringSubmatch(s.PixFmt); m != nil {
		return m[1]
	}
	if strings.Contains(s.PixFmt, "48") || strings.Contains(s.PixFmt, "64") {
		return "16"
	}
	return "8"
}

// dolbyMatrix is FFmpeg's name for the IPT colour space of Dolby Vision.
const dolbyMatrix = "ipt-c2"

// Dolby reports whether c is the IPT colour space of Dolby Vision.
func (c Color) Dolby() bool { return c.Matrix == dolbyMatrix }

// WithDolbyVision returns the IPT colour space if the Dolby Vision profile and compatibility ID imply it,
// and c otherwise.
func (c Color) WithDolbyVision(profile, compatible Text) Color {
	if profile != "5" && (profile != "10" || compatible != "0") {
		return c
	}
	return Color{Range: c.Range, Matrix: dolbyMatrix, Transfer: "smpte2084", Primaries: "bt2020"}
}

// IsRGB reports whether the pixels are red, green and blue, so that no matrix applies.
func (s Stream) IsRGB() bool { return rgbFormat.MatchString(s.PixFmt) }

var rgbFormat = regexp.MustCompile(`rgb|bgr|gbr|pal8`)

// UsualMatrix returns the matrix that players assume for an untagged video of this size: BT.709
// for HD, and otherwise BT.601.
func UsualMatrix(width, height int) string {
	if width >= 1280 || height > 576 {
		return "bt709"
	}
	return "smpte170m"
}

// ShownMatrix returns the matrix with which players show a video that is not RGB.
func (s Stream) ShownMatrix() string {
	switch m := s.Color.Matrix; {
	case m != "" && m != ReservedColor && m != "gbr": // gbr is left over from a careless conversion
		return m
	case s.Color.HDR() || s.Color.Primaries == "bt2020":
		return "bt2020nc"
	case s.Codec == "vp8" || s.Codec == "mjpeg" || s.Codec == "theora": // they define no other
		return "bt470bg"
	}
	return UsualMatrix(s.Width, s.Height)
}
