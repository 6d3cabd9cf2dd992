package encode

import (
	"fmt"
	"slices"
	"strconv"

	"malla/node/convert/plan"
	"malla/node/media"
	"malla/node/media/matroska"
)

// webMStereoModes lists the only 3D layouts that WebM allows.
var webMStereoModes = []string{"left_right", "right_left", "top_bottom", "bottom_top"}

// videoHeaderArgs returns the muxer options that keep the video's traits, or that
// [FixHeader] needs.
func (a attempt) videoHeaderArgs() (args []string) {
	h, to := a.videoHeader(), a.plan.Format.Container
	if to == media.MOV && a.tracks.Copied().Film && a.tracks.Film().DolbyVision {
		return []string{"-strict", "unofficial"}
	}
	if to != media.Matroska && to != media.WebM || a.sample && h == (media.VideoHeader{}) {
		return nil
	}
	switch {
	case h.Stereo == "":
	case to == media.WebM && !slices.Contains(webMStereoModes, h.Stereo):
		args = []string{"-metadata:s:v:0", "stereo_mode=mono"}
	case !a.tracks.Copied().Film:
		args = []string{"-metadata:s:v:0", "stereo_mode=" + h.Stereo}
	}
	return append(args, "-metadata_header_padding", strconv.Itoa(matroska.HeaderPadding(a.header())))
}

// x265Light returns the parameters that put the light levels into the video itself, where TVs look
// for them.
func x265Light(v plan.Video) (params string) {
	h := v.Header(plan.Encode)
	if m, p := h.Mastering, h.Mastering.Points; m != (media.Mastering{}) {
		params = fmt.Sprintf(":master-display=G(%d,%d)B(%d,%d)R(%d,%d)WP(%d,%d)L(%d,%d)", p[0], p[1], p[2], p[3], p[4], p[5], p[6], p[7], m.Max, m.Min)
	}
	if h.Light != (media.LightLevel{}) {
		params += fmt.Sprintf(":max-cll=%d,%d", h.Light.MaxCLL, h.Light.MaxFALL)
	}
	return params
}

// videoHeader returns the header of the video, if the attempt writes one.
func (a attempt) videoHeader() (h media.VideoHeader) {
	for _, film := range a.tracks.Kept("video") {
		h = a.plan.Video.Header(film.Action)
	}
	return h
}
