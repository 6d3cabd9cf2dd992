package ffprobe

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	"malla/node/media"
)

// sideData is one entry of ffprobe's side_data_list, of a stream or a frame.
type sideData map[string]media.Text

// AddFrameSideData adds the traits in ffprobe's JSON list of frames to the main video.
func AddFrameSideData(i *media.Info, data []byte) {
	var p struct {
		Frames []struct {
			SideData []sideData `json:"side_data_list"`
		} `json:"frames"`
	}
	film := i.MainVideo()
	if film == nil || json.Unmarshal(data, &p) != nil {
		return
	}
	for _, frame := range p.Frames {
		for _, d := range frame.SideData {
			if d["max_luminance"] != "" || d["max_content"] != "" { // ffprobe prints no values for other types
				addSideData(film, d)
			}
		}
	}
}

// addSideData sets the traits that d describes.
func addSideData(s *media.Stream, d sideData) {
	switch d["side_data_type"] {
	case "Spherical Mapping":
		addSphere(s, d)
	case "Stereo 3D":
		s.Stereo = cmp.Or(s.Stereo, stereoTypes[d["type"]][d["inverted"].Count(1)])
	case "Mastering display metadata":
		units := func(name string, per, most float64) float64 { return min(math.Round(d[name].Ratio("/")*per), most) }
		for i, name := range []string{"green_x", "green_y", "blue_x", "blue_y", "red_x", "red_y", "white_point_x", "white_point_y"} {
			s.Mastering.Points[i] = uint16(units(name, media.ChromaUnits, media.ChromaUnits))
		}
		s.Mastering.Max = uint32(units("max_luminance", media.LuminanceUnits, math.MaxInt32))
		s.Mastering.Min = uint32(units("min_luminance", media.LuminanceUnits, math.MaxInt32))
	case "Content light level metadata":
		s.Light = media.LightLevel{MaxCLL: uint16(d["max_content"].Count(math.MaxUint16)), MaxFALL: uint16(d["max_average"].Count(math.MaxUint16))}
	case "DOVI configuration record":
		s.DolbyVision = true
	}
}

// stereoTypes maps ffprobe's names of 3D layouts to the modes with the left and the right eye first.
var stereoTypes = map[media.Text][2]string{"side by side": {"left_right", "right_left"}, "top and bottom": {"top_bottom", "bottom_top"}}

// stereoMode returns t if it is one of the [media.StereoModes].
func stereoMode(t media.Text) string {
	return media.StereoModes[max(0, slices.Index(media.StereoModes, string(t)))]
}

func addSphere(s *media.Stream, d sideData) {
	s.Projection, s.Sphere = d["projection"].Word(), media.Sphere{Padding: int(d["padding"].Count(1 << 16))}
	for i, name := range []string{"yaw", "pitch", "roll"} {
		s.Sphere.Pose[i] = int(math.Mod(d[name].Number(), 360))
	}
	switch s.Projection {
	case "rectilinear": // a flat picture
		s.Projection, s.Sphere = "", media.Sphere{}
	case "half equirectangular":
		s.Projection, s.Sphere.Bounds = media.Equirectangular, [4]float64{0, 0, 0.25, 0.25}
	case "tiled equirectangular":
		pixels := func(side string) float64 { return float64(d["bound_"+side].Count(1 << 24)) }
		top, bottom, left, right := pixels("top"), pixels("bottom"), pixels("left"), pixels("right")
		h, w := float64(max(1, s.Height))+top+bottom, float64(max(1, s.Width))+left+right
		s.Projection, s.Sphere.Bounds = media.Equirectangular, [4]float64{top / h, bottom / h, left / w, right / w}
	}
}
