package media

import "slices"

// The projections of 360° video that MP4 and Matroska can store.
const (
	Equirectangular = "equirectangular"
	Cubemap         = "cubemap"
)

// A Sphere holds the details of a projection (Google's Spherical Video V2 RFC).
type Sphere struct {
	Pose    [3]int     `json:"pose,omitzero"`     // yaw, pitch and roll in degrees
	Bounds  [4]float64 `json:"bounds,omitzero"`   // share of the sphere that is missing at the top, bottom, left and right
	Padding int        `json:"padding,omitempty"` // pixels around each face of a cube map
}

// StereoModes lists the layouts of 3D video by FFmpeg's names. The index is Matroska's StereoMode
// (RFC 9559, section 5.1.4.1.28.3).
var StereoModes = []string{"", "left_right", "bottom_top", "top_bottom", "checkerboard_rl", "checkerboard_lr",
	"row_interleaved_rl", "row_interleaved_lr", "col_interleaved_rl", "col_interleaved_lr",
	"anaglyph_cyan_red", "right_left", "anaglyph_green_magenta", "block_lr", "block_rl"}

// A Mastering describes the display on which an HDR video was graded (SMPTE ST 2086).
type Mastering struct {
	// Points holds x and y of green, blue, red and white, in units of 1/[ChromaUnits].
	Points [8]uint16 `json:"points"`
	Max    uint32    `json:"max"` // in units of 1/[LuminanceUnits] cd/m²
	Min    uint32    `json:"min"`
}

// The units of a [Mastering], as in H.265, section D.3.28.
const (
	ChromaUnits    = 50_000
	LuminanceUnits = 10_000
)

// A LightLevel says how bright an HDR video gets, in cd/m² (CTA-861.3).
type LightLevel struct {
	MaxCLL  uint16 `json:"max_cll"`  // the brightest pixel
	MaxFALL uint16 `json:"max_fall"` // the mean of the brightest frame
}

// MayHideLightLevels reports whether s is HDR10 video whose container lacks light levels. Its
// keyframes may have them.
func (s Stream) MayHideLightLevels() bool {
	return s.VideoRange() == "PQ" && !s.Color.Dolby() && slices.Contains([]string{"hevc", "h264", "av1"}, s.Codec) &&
		(s.Mastering == Mastering{} || s.Light == LightLevel{})
}

// A VideoHeader says what the container must state about its first video track. What FFmpeg writes
// there depends on its version: it omits traits that the video has, and copies some that it has lost.
type VideoHeader struct {
	Traits       // the projection, light levels and 3D layout are added if they are missing
	SDR     bool // light levels are removed
	Encoded bool // the Dolby Vision configuration is removed

	Dolby     DolbyRecord // takes its place, unless it is zero
	DolbyOnly bool        // the video has wrong colours without Dolby Vision, as in profile 5
}

// SetCrop records the pixels that the container hides at the top, bottom, left and right. It ignores a crop that
// leaves almost nothing.
func (s *Stream) SetCrop(margins [4]int) {
	const least = 16
	if slices.Min(margins[:]) >= 0 && s.Height-margins[0]-margins[1] >= least && s.Width-margins[2]-margins[3] >= least {
		s.Crop = margins
	}
}

// ShownCrop returns [Traits.Crop] for the sides of the video as it is shown.
func (s Stream) ShownCrop() [4]int {
	m := s.Crop
	if s.Mirrored {
		m[0], m[1] = m[1], m[0]
	}
	for range s.Rotation / 90 {
		m = [4]int{m[2], m[3], m[1], m[0]}
	}
	return m
}
