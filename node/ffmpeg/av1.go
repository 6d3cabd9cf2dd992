package ffmpeg

import (
	"fmt"
	"slices"
	"strconv"

	"malla/node/media"
)

// anyAV1 is the video codec that leaves the choice of the encoder to [Conversion.ForEncoders].
const anyAV1 = "av1"

// The speeds of the AV1 encoders for each of the [presets].
var (
	svtSpeeds = []string{"12", "11", "10", "9", "8", "7", "6", "4", "2"}
	aomSpeeds = []string{"8", "8", "7", "6", "6", "5", "4", "3", "2"}
)

// Limits that all releases of SVT-AV1 meet.
const (
	svtMinSide    = 64
	svtMaxFPS     = 240
	svtMaxBitrate = 100_000_000
)

// svtQuiet makes SVT-AV1 print only errors. It ignores FFmpeg's log level.
const svtQuiet = "SVT_LOG=1"

// ForEncoders chooses the AV1 encoder for a file, given the encoder bits of the nodes. The choice
// becomes part of the options, so that all segments have the same encoder. It is pure.
func (s Conversion) ForEncoders(info media.Info, nodes []uint64) Conversion {
	if s.options.VideoCodec != anyAV1 {
		return s
	}
	has := func(c VideoCodec) bool { return MissingEncoders(EncoderBits([]string{c.Name}), nodes) == "" }
	if !s.suitsSVT(info) || !has(svtAV1) && has(aomAV1) {
		s.video = aomAV1
	}
	s.options.VideoCodec = s.video.Name
	return s
}

func (s Conversion) suitsSVT(info media.Info) bool {
	film, _ := info.Video()
	w, h := s.size(film)
	return min(w, h) >= svtMinSide && (s.fps != 0 || film.FPS >= 1 && film.FPS <= svtMaxFPS)
}

// checkSVT rejects a video that SVT-AV1 cannot encode, if the user insists on that encoder.
func (s Conversion) checkSVT(info media.Info) error {
	if s.options.VideoCodec != svtAV1.Name || s.suitsSVT(info) || s.copies(info).Film {
		return nil
	}
	return &OptionError{Field: "options.video_codec",
		Reason: fmt.Sprintf("%s needs %d pixels per side and 1 to %d frames per second; choose %s", svtAV1.Name, svtMinSide, svtMaxFPS, anyAV1)}
}

// av1Args returns the options of an AV1 encoder, apart from its rate control.
func (s Conversion) av1Args(film media.Stream, threads int) []string {
	speed := slices.Index(presets, s.preset)
	args := []string{"-g:v:0", strconv.Itoa(s.keyInterval(film))}
	if s.video.Name == aomAV1.Name {
		return append(args, "-cpu-used", aomSpeeds[speed], "-row-mt", "1")
	}
	// Without pin=0, some releases run all encoders of a machine on its first processors.
	return append(args, "-preset", svtSpeeds[speed], "-svtav1-params", "lp="+strconv.Itoa(threads)+":pin=0"+s.svtLight(film))
}

// svtLight is like [Conversion.x265Light].
func (s Conversion) svtLight(film media.Stream) (params string) {
	h := s.videoHeader(StreamMap{Film: &film})
	if m := h.Mastering; m != (media.Mastering{}) {
		params = ":mastering-display="
		for i, name := range []string{"G", "B", "R", "WP"} {
			params += fmt.Sprintf("%s(%.5f,%.5f)", name, float64(m.Points[2*i])/50_000, float64(m.Points[2*i+1])/50_000)
		}
		params += fmt.Sprintf("L(%.4f,%.4f)", float64(m.Max)/10_000, float64(m.Min)/10_000)
	}
	if h.Light != (media.LightLevel{}) {
		params += fmt.Sprintf(":content-light=%d,%d", h.Light.MaxCLL, h.Light.MaxFALL)
	}
	return params
}

// av1Memory returns the extra bytes of address space that an AV1 encoder needs. SVT-AV1 reserves
// hundreds of frames and the stacks of over a hundred threads, and touches only a part of them.
func (s Conversion) av1Memory(film media.Stream, threads int) uint64 {
	if s.video.codec != anyAV1 {
		return 0
	}
	return 1<<30 + uint64(s.pixels(film))*uint64(600+200*min(threads, 16))
}
