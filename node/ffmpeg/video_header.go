package ffmpeg

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"malla/node/media"
)

// videoHeader returns what the output must state about its video. It is zero for ordinary videos.
func (s Conversion) videoHeader(c StreamMap) (h media.VideoHeader) {
	film := c.Film
	if film == nil {
		return h
	}
	h.Projection, h.Sphere, h.Stereo = film.Projection, film.Sphere, film.Stereo
	h.Encoded = !c.Copied.Film && (film.Color.HDR() || film.DolbyVision)
	if h.SDR = !c.Copied.Film && s.toneMaps(*film); !h.SDR {
		h.Mastering, h.Light = film.Mastering, film.Light
	}
	return h
}

// webMStereoModes lists the only 3D layouts that WebM allows.
var webMStereoModes = []string{"left_right", "right_left", "top_bottom", "bottom_top"}

// videoHeaderArgs returns the muxer options that keep the video's traits, or that
// [Runner.fixVideoHeader] needs.
func (s Conversion) videoHeaderArgs(c StreamMap) (args []string) {
	h, to := s.videoHeader(c), s.format.container
	if to == media.MOV && c.Copied.Film && c.Film.DolbyVision {
		return []string{"-strict", "unofficial"}
	}
	if h == (media.VideoHeader{}) || to != media.Matroska && to != media.WebM {
		return nil
	}
	switch {
	case h.Stereo == "":
	case to == media.WebM && !slices.Contains(webMStereoModes, h.Stereo):
		args = []string{"-metadata:s:v:0", "stereo_mode=mono"}
	case !c.Copied.Film:
		args = []string{"-metadata:s:v:0", "stereo_mode=" + h.Stereo}
	}
	return append(args, "-metadata_header_padding", strconv.Itoa(media.HeaderPadding))
}

// fixVideoHeader corrects the header of the finished output at path, and the size in its report.
func (r *Runner) fixVideoHeader(s Conversion, path string, c StreamMap, report *Report) (err error) {
	defer r.failOnPanic(&err)
	h := s.videoHeader(c)
	if h == (media.VideoHeader{}) {
		return nil
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("write the video's header: %w", err)
	}
	err = h.Apply(f, report.Bytes, s.format.container)
	st, statErr := f.Stat()
	if err := errors.Join(err, statErr, f.Close()); err != nil {
		return fmt.Errorf("write the video's header: %w", err)
	}
	report.Bytes = st.Size()
	return nil
}

// x265Light returns the parameters that put the light levels into the video itself, where TVs look
// for them.
func (s Conversion) x265Light(film media.Stream) (params string) {
	h := s.videoHeader(StreamMap{Film: &film})
	if m, p := h.Mastering, h.Mastering.Points; m != (media.Mastering{}) {
		params = fmt.Sprintf(":master-display=G(%d,%d)B(%d,%d)R(%d,%d)WP(%d,%d)L(%d,%d)", p[0], p[1], p[2], p[3], p[4], p[5], p[6], p[7], m.Max, m.Min)
	}
	if h.Light != (media.LightLevel{}) {
		params += fmt.Sprintf(":max-cll=%d,%d", h.Light.MaxCLL, h.Light.MaxFALL)
	}
	return params
}

// stereoFilter returns the filter that keeps the encoder from repeating the container's 3D layout.
// FFmpeg 9 cannot decode a video that states it twice.
func (s Conversion) stereoFilter(film media.Stream) string {
	if film.Stereo == "" || s.format.container == media.AVI {
		return ""
	}
	return ",sidedata=delete:STEREO3D"
}

// dropLight removes the light levels from tone mapped frames. Newer encoders would store them.
const dropLight = ",sidedata=delete:MASTERING_DISPLAY_METADATA,sidedata=delete:CONTENT_LIGHT_LEVEL,sidedata=delete:DYNAMIC_HDR_PLUS"
