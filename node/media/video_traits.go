package media

import (
	"encoding/json"
	"math"
	"slices"
)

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

// sideData is one entry of ffprobe's side_data_list, of a stream or a frame.
type sideData map[string]Text

// addSideData sets the traits that d describes.
func (s *Stream) addSideData(d sideData) {
	switch d["side_data_type"] {
	case "Spherical Mapping":
		s.addSphere(d)
	case "Stereo 3D":
		if s.Stereo == "" {
			s.Stereo = stereoTypes[d["type"]][d["inverted"].Count(1)]
		}
	case "Mastering display metadata":
		units := func(name string, per, most float64) float64 { return min(math.Round(d[name].ratio("/")*per), most) }
		for i, name := range []string{"green_x", "green_y", "blue_x", "blue_y", "red_x", "red_y", "white_point_x", "white_point_y"} {
			s.Mastering.Points[i] = uint16(units(name, ChromaUnits, ChromaUnits))
		}
		s.Mastering.Max = uint32(units("max_luminance", LuminanceUnits, math.MaxInt32))
		s.Mastering.Min = uint32(units("min_luminance", LuminanceUnits, math.MaxInt32))
	case "Content light level metadata":
		s.Light = LightLevel{uint16(d["max_content"].Count(math.MaxUint16)), uint16(d["max_average"].Count(math.MaxUint16))}
	case "DOVI configuration record":
		s.DolbyVision = true
	}
}

// stereoTypes maps ffprobe's names of 3D layouts to the modes with the left and the right eye first.
var stereoTypes = map[Text][2]string{"side by side": {"left_right", "right_left"}, "top and bottom": {"top_bottom", "bottom_top"}}

// stereoMode returns t if it is one of the [StereoModes].
func (t Text) stereoMode() string { return StereoModes[max(0, slices.Index(StereoModes, string(t)))] }

func (s *Stream) addSphere(d sideData) {
	s.Projection, s.Sphere = d["projection"].word(), Sphere{Padding: int(d["padding"].Count(1 << 16))}
	for i, name := range []string{"yaw", "pitch", "roll"} {
		s.Sphere.Pose[i] = int(math.Mod(d[name].Number(), 360))
	}
	switch s.Projection {
	case "rectilinear": // a flat picture
		s.Projection, s.Sphere = "", Sphere{}
	case "half equirectangular":
		s.Projection, s.Sphere.Bounds = Equirectangular, [4]float64{0, 0, 0.25, 0.25}
	case "tiled equirectangular":
		pixels := func(side string) float64 { return float64(d["bound_"+side].Count(1 << 24)) }
		top, bottom, left, right := pixels("top"), pixels("bottom"), pixels("left"), pixels("right")
		h, w := float64(max(1, s.Height))+top+bottom, float64(max(1, s.Width))+left+right
		s.Projection, s.Sphere.Bounds = Equirectangular, [4]float64{top / h, bottom / h, left / w, right / w}
	}
}

// MayHideLightLevels reports whether s is HDR10 video whose container lacks light levels. Its
// keyframes may have them.
func (s Stream) MayHideLightLevels() bool {
	return s.VideoRange() == "PQ" && !s.Color.Dolby() && slices.Contains([]string{"hevc", "h264", "av1"}, s.Codec) &&
		(s.Mastering == Mastering{} || s.Light == LightLevel{})
}

// AddFrameSideData adds the traits in ffprobe's JSON list of frames to the main video.
func (i *Info) AddFrameSideData(data []byte) {
	var p struct {
		Frames []struct {
			SideData []sideData `json:"side_data_list"`
		} `json:"frames"`
	}
	film := i.mainVideo()
	if film == nil || json.Unmarshal(data, &p) != nil {
		return
	}
	for _, frame := range p.Frames {
		for _, d := range frame.SideData {
			if d["max_luminance"] != "" || d["max_content"] != "" { // ffprobe prints no values for other types
				film.addSideData(d)
			}
		}
	}
}

// mainVideo returns the stream of [Info.Video] for changing it, or nil.
func (i *Info) mainVideo() *Stream {
	film, ok := i.Video()
	if !ok {
		return nil
	}
	return &i.Streams[slices.IndexFunc(i.Streams, func(s Stream) bool { return s.Index == film.Index })]
}
