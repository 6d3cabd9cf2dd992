package ffmpeg

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// A HardwareEncoder is one of ffmpeg's hardware video encoders, on a card.
type HardwareEncoder struct {
	Name   string
	Codec  string // what ffprobe calls the result
	Card   Card
	vendor *vendor
}

// HardwareSettings say how a [HardwareEncoder] encodes. They follow the source of FFmpeg, and the documentation of the vendors.
type HardwareSettings struct {
	CRF                int // on the scale of the codec's software encoder
	Bitrate            int // bits/s instead of CRF
	MaxBitrate, Buffer int // bits/s and bits; 0: unlimited
	Speed              int // from 0, the fastest, to 8, as the presets of x264
	TenBit             bool
	Lookahead          int  // frames; 0: the encoder's default
	KeyInterval        int  // frames; the defaults range from 12 to never
	VariesCRF          bool // other segments of the video may have another CRF, and must have the same codec header
}

// MediumSpeed is the Speed of the preset medium.
const MediumSpeed = 5

// A vendor has the options of one family of hardware encoders.
type vendor struct {
	suffix, codecs string
	maker          Maker  // of its cards; empty: any
	pixFmt         string // for 8 bits; empty: a filter uploads the frames
	speedFlag      string
	speeds         string // its value for each Speed; "-" leaves it out
	lookahead      func(codec string) []string

	quality func(codec string, crf int) []string
	rate    []string // options to add to -b:v

	// capped is like quality with a ceiling, if that ignores one.
	capped func(codec string, crf int) []string
}

// globalQuality names its stream, or it would also apply to the audio, and libopus would fail.
const globalQuality = "-global_quality:v:0"

// qualityLevel converts a crf to a scale from 1 to 51. Zero would mean that the encoder chooses.
func qualityLevel(crf int) string { return strconv.Itoa(min(max(crf, 1), 51)) }

// quantizer is like [qualityLevel] for the codec's own scale, which ends at 255 for VP9 and AV1.
func quantizer(codec string, crf int) string {
	if codec == "vp9" || codec == "av1" {
		return strconv.Itoa(max(1, 4*crf))
	}
	return qualityLevel(crf)
}

var (
	nvenc = &vendor{suffix: "nvenc", codecs: "h264 hevc av1", maker: NVIDIA,
		pixFmt: "yuv420p", speedFlag: "-preset", speeds: "p1 p1 p2 p3 p3 p4 p5 p6 p7", rate: []string{"-rc", "vbr"},
		lookahead: func(string) []string { return []string{"-rc-lookahead"} },
		quality: func(codec string, crf int) []string {
			level := qualityLevel(crf)
			if codec == "av1" { // its scale ends at 63, like ours
				level = strconv.Itoa(max(crf, 1))
			}
			return []string{"-rc", "vbr", "-cq", level, "-b:v", "0"}
		}}

	qsv = &vendor{suffix: "qsv", codecs: "h264 hevc vp9 av1", maker: Intel,
		pixFmt: "nv12", speedFlag: "-preset", speeds: "veryfast veryfast veryfast faster fast medium slow slower veryslow",
		lookahead: func(codec string) []string {
			return map[string][]string{"h264": {"-look_ahead", "1", "-look_ahead_depth"}, "hevc": extendedLookahead, "av1": extendedLookahead}[codec]
		},
		quality: qsvQuality, capped: qsvQuality}
	extendedLookahead = []string{"-extbrc", "1", "-look_ahead_depth"}

	vaapi = &vendor{suffix: "vaapi", codecs: "h264 hevc vp9 av1",
		speedFlag: "-compression_level:v:0", speeds: "7 7 7 6 5 - 3 2 1", rate: []string{"-rc_mode", "VBR"},
		quality: func(codec string, crf int) []string {
			return []string{"-rc_mode", "CQP", globalQuality, quantizer(codec, crf)}
		},
		capped: func(codec string, crf int) []string {
			return []string{"-rc_mode", "QVBR", globalQuality, quantizer(codec, crf)}
		}}

	amf = &vendor{suffix: "amf", codecs: "h264 hevc av1", maker: AMD,
		pixFmt: "yuv420p", speedFlag: "-quality:v:0", speeds: "speed speed speed speed balanced balanced quality quality quality",
		rate: []string{"-rc", "vbr_peak"},
		quality: func(codec string, crf int) []string {
			return []string{"-rc", "cqp", "-qp_i", quantizer(codec, crf), "-qp_p", quantizer(codec, crf)}
		},
		capped: func(string, int) []string { return []string{"-rc", "vbr_peak"} }}

	videoToolbox = &vendor{suffix: "videotoolbox", codecs: "h264 hevc",
		pixFmt: "yuv420p", speedFlag: "-prio_speed", speeds: "1 1 1 1 - - - - -",
		quality: func(_ string, crf int) []string { // Apple's scale ends at 100, and higher is better
			return []string{"-q:v:0", strconv.Itoa(max(1, 100-int(math.Round(float64(crf)*100/51))))}
		}}

	// vendors is in the order of preference, and of [CardGroups].
	vendors = []*vendor{nvenc, qsv, vaapi, amf, videoToolbox}

	hardwareEncoders = slices.Concat(nvenc.encoders(), qsv.encoders(), vaapi.encoders(), amf.encoders(), videoToolbox.encoders())
)

func qsvQuality(_ string, crf int) []string { return []string{globalQuality, qualityLevel(crf)} }

func (v *vendor) encoders() (all []HardwareEncoder) {
	for codec := range strings.FieldsSeq(v.codecs) {
		all = append(all, HardwareEncoder{Name: codec + "_" + v.suffix, Codec: codec, vendor: v})
	}
	return all
}

// HardwareNames returns the hardware encoders of a codec, in the order of preference.
func HardwareNames(codec string) (names []string) {
	for _, h := range hardwareEncoders {
		if h.Codec == codec {
			names = append(names, h.Name)
		}
	}
	return names
}

func isHardware(name string) bool {
	return slices.ContainsFunc(hardwareEncoders, func(h HardwareEncoder) bool { return h.Name == name })
}

// Profile returns the encoder's name for an H.264 profile. Some know only constrained baseline,
// which is what hardware produces anyway.
func (h HardwareEncoder) Profile(name string) string {
	if name == "baseline" && (h.vendor == vaapi || h.vendor == amf) {
		return "constrained_baseline"
	}
	return name
}

// Args returns the arguments that filter and encode the video.
func (h HardwareEncoder) Args(filter string, s HardwareSettings) []string {
	v := h.vendor
	pixels := v.pixFmt
	if s.TenBit {
		pixels = cardPixels(s.TenBit)
	}
	args := []string{"-filter:v:0", filter, "-pix_fmt:v:0", pixels}
	if v.pixFmt == "" {
		// If the input changes its size, FFmpeg before 9 would add a scaler that cannot take uploaded frames.
		args = []string{"-noautoscale", "-filter:v:0", filter + ",format=" + cardPixels(s.TenBit) + ",hwupload"}
	}
	args = slices.Concat(args, []string{"-c:v:0", h.Name}, h.rateArgs(s), h.speedArgs(s), []string{"-g:v:0", strconv.Itoa(s.KeyInterval)})
	if s.TenBit && h.Codec == "hevc" && v != amf { // AMF follows the pixels, and has no name for it before FFmpeg 7.1
		args = append(args, "-profile:v:0", "main10")
	}
	if s.Lookahead != 0 && v.lookahead != nil && v.lookahead(h.Codec) != nil {
		args = append(append(args, v.lookahead(h.Codec)...), strconv.Itoa(s.Lookahead))
	}
	if v == nvenc {
		args = append(args, "-gpu", strconv.Itoa(h.Card.number))
	}
	return args
}

func (h HardwareEncoder) speedArgs(s HardwareSettings) []string {
	speed := strings.Fields(h.vendor.speeds)[s.Speed]
	if speed == "-" || (h.vendor == vaapi && h.Card.Maker != Intel) { // to Mesa, the level is a set of flags
		return nil
	}
	return []string{h.vendor.speedFlag, speed}
}

func (h HardwareEncoder) rateArgs(s HardwareSettings) (args []string) {
	kilobits := func(bits int) string { return Number(float64(bits)/1000) + "k" }
	switch v := h.vendor; {
	case s.Bitrate != 0:
		args = slices.Concat(v.rate, []string{"-b:v", kilobits(s.Bitrate)})
	case s.MaxBitrate != 0 && v.capped != nil: // these modes need a mean below the ceiling
		args = append(v.capped(h.Codec, s.CRF), "-b:v", kilobits(s.MaxBitrate*3/4))
	case s.VariesCRF && v == vaapi && (h.Codec == "h264" || h.Codec == "hevc"):
		args = append(v.quality(h.Codec, s.CRF), fixedKeyframeArgs...)
	default:
		args = v.quality(h.Codec, s.CRF)
	}
	if s.MaxBitrate != 0 {
		args = append(args, "-maxrate:v:0", kilobits(s.MaxBitrate), "-bufsize:v:0", kilobits(s.Buffer))
	}
	return args
}

// fixedKeyframeArgs give keyframes a fine quantizer that does not follow the CRF. With VA-API, theirs is in the codec header.
var fixedKeyframeArgs = []string{"-i_qfactor:v:0", "0.001", "-i_qoffset:v:0", "12"}

// HangsWithCeiling reports whether the encoder is known to hang with a highest bit rate, so that playback should do without.
func (h HardwareEncoder) HangsWithCeiling() bool { return h.vendor == videoToolbox }
