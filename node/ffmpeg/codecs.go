package ffmpeg

import (
	"slices"
	"strconv"
)

// A VideoCodec is a video encoder and the options that it accepts.
type VideoCodec struct {
	Name    string   `json:"name"` // ffmpeg's name of the encoder
	Options []Option `json:"options"`

	label    string     // its common name
	codec    string     // what ffprobe calls the result
	audio    audioCodec // audio codec to pair with; zero: the format's
	density  float64    // lowest plausible bits per pixel; 0: the size cannot be chosen
	lossless bool       // lossless
}

// An audioCodec is an audio encoder.
type audioCodec struct {
	encoder     string
	codec       string // what ffprobe calls the result
	bitrate     int    // default bits/s for stereo; 0: the encoder's own choice
	layouts     string // accepted channel layouts, if ffmpeg does not choose well by itself
	minBitrate  int    // bits/s; 0: it is lossless
	maxBitrate  int    // bits/s; 0: it is lossless
	maxChannels int    // channels
	maxRate     int    // highest sample rate that users can choose, in Hz; 0: it has only one
}

// qualityOptions returns the options of a video encoder that accepts a quality or a bitrate.
func qualityOptions(crf Option, own ...Option) []Option {
	return slices.Concat([]Option{crf, optionNamed("preset")}, own, sizeOptions, []Option{optionNamed("target_ssim")})
}

// sizeOptions holds the options of encoders that accept a target bitrate or size.
var sizeOptions = []Option{optionNamed("video_bitrate"), optionNamed("size_mb")}

// Video encoders.
var (
	x264 = VideoCodec{Name: "libx264", codec: "h264", label: "H.264",
		Options: qualityOptions(optionNamed("crf"), optionNamed("profile"), optionNamed("encoder"), optionNamed("video_bit_depth")), density: 0.004}
	x265 = VideoCodec{Name: "libx265", codec: "hevc", label: "HEVC",
		Options: qualityOptions(optionNamed("crf"), optionNamed("encoder"), optionNamed("video_bit_depth")), density: 0.003}
	mpeg4 = VideoCodec{Name: "mpeg4", codec: "mpeg4", label: "MPEG-4", Options: sizeOptions, density: 0.02}
	vp9   = VideoCodec{Name: "libvpx-vp9", codec: "vp9", label: "VP9",
		Options: qualityOptions(optionNamed("crf").within(0, 63), optionNamed("encoder"), optionNamed("video_bit_depth")), density: 0.004}
	vp8 = VideoCodec{Name: "libvpx", codec: "vp8", label: "VP8", Options: qualityOptions(optionNamed("crf").within(4, 63)), density: 0.006}

	svtAV1 = VideoCodec{Name: "libsvtav1", codec: anyAV1, label: "AV1", Options: av1Options, density: 0.002}
	aomAV1 = VideoCodec{Name: "libaom-av1", codec: anyAV1, label: "AV1", Options: av1Options, density: 0.002}

	// To SVT-AV1, a crf of 0 means its default.
	av1Options = qualityOptions(optionNamed("crf").within(1, 63).withDefault("32"), optionNamed("video_bit_depth"))

	// FFV1 version 3 (RFC 9043) is the archival codec: lossless for every pixel format and bit
	// depth, with a checksum in each slice. x264 at crf 0 is smaller, but lossless only for 8 bits,
	// and hardly more widely supported.
	ffv1 = VideoCodec{Name: "ffv1", codec: "ffv1", label: "FFV1", Options: []Option{}, audio: flac, lossless: true}
)

// Audio encoders.
var (
	lame = audioCodec{encoder: "libmp3lame", codec: "mp3", minBitrate: 8_000, maxBitrate: 320_000, maxChannels: 2, maxRate: 48_000}
	aac  = audioCodec{encoder: "aac", codec: "aac", layouts: "mono|stereo|3.0|4.0|5.0|5.1|7.1",
		minBitrate: 8_000, maxBitrate: 512_000, maxChannels: 8, maxRate: 96_000}
	adts = audioCodec{encoder: "aac", codec: "aac", layouts: "mono|stereo|3.0|4.0|5.0|5.1",
		minBitrate: 8_000, maxBitrate: 512_000, maxChannels: 6, maxRate: 96_000} // the ADTS header cannot express 7.1
	opus = audioCodec{encoder: "libopus", codec: "opus", layouts: "mono|stereo|3.0|quad|5.0|5.1|6.1|7.1",
		minBitrate: 6_000, maxBitrate: 512_000, maxChannels: 8}
	vorbis = audioCodec{encoder: "libvorbis", codec: "vorbis", layouts: "mono|stereo|3.0|quad|5.0|5.1|6.1|7.1",
		minBitrate: 20_000, maxBitrate: 500_000, maxChannels: 8, maxRate: 192_000}
	flac = audioCodec{encoder: "flac", codec: "flac", maxChannels: 8, maxRate: 192_000}
	alac = audioCodec{encoder: "alac", codec: "alac", layouts: "mono|stereo|3.0|4.0|5.0|5.1", maxChannels: 6, maxRate: 192_000} // its 7.1 has other speakers
	pcm  = audioCodec{encoder: "pcm_s16le", codec: "pcm_s16le", maxChannels: 8, maxRate: 192_000}
)

// encoderTable assigns a bit to each encoder that malla uses, by position. Nodes of different
// versions read each other's bits, so only append.
var encoderTable = []string{
	"libx264", "libx265", "mpeg4", "libvpx-vp9", "libvpx", "libmp3lame", "aac", "libopus", "libvorbis", "flac", "pcm_s16le", "ffv1",
	"h264_hardware", "hevc_hardware", "vp9_hardware",
	"h264_nvenc", "hevc_nvenc", "h264_qsv", "hevc_qsv", "vp9_qsv", "h264_vaapi", "hevc_vaapi", "vp9_vaapi",
	"h264_amf", "hevc_amf", "h264_videotoolbox", "hevc_videotoolbox",
	chromaprint, openH264, softwareH264,
	"libsvtav1", "libaom-av1", "alac", libass, audioByTrack,
}

// rates maps a [Conversion.CostClass] to CPU nanoseconds per unit on one thread. It applies until
// the mesh has learned its own rates, and was measured with FFmpeg 5.1 on 720p with motion. Noise
// can make VP9 six times slower.
var rates = map[string]float64{
	"libx264 ultrafast": 35, "libx264 superfast": 55, "libx264 veryfast": 55, "libx264 faster": 80, "libx264 fast": 110,
	"libx264 medium": 120, "libx264 slow": 270, "libx264 slower": 400, "libx264 veryslow": 570,
	"libx265 ultrafast": 70, "libx265 superfast": 90, "libx265 veryfast": 155, "libx265 faster": 155, "libx265 fast": 180,
	"libx265 medium": 220, "libx265 slow": 430, "libx265 slower": 1100, "libx265 veryslow": 1800,
	"libvpx-vp9 ultrafast": 90, "libvpx-vp9 superfast": 90, "libvpx-vp9 veryfast": 100, "libvpx-vp9 faster": 120,
	"libvpx-vp9 fast": 180, "libvpx-vp9 medium": 270, "libvpx-vp9 slow": 900, "libvpx-vp9 slower": 900, "libvpx-vp9 veryslow": 900,
	"libvpx ultrafast": 60, "libvpx superfast": 60, "libvpx veryfast": 65, "libvpx faster": 145, "libvpx fast": 170,
	"libvpx medium": 250, "libvpx slow": 300, "libvpx slower": 300, "libvpx veryslow": 300,
	"libsvtav1 ultrafast": 45, "libsvtav1 superfast": 55, "libsvtav1 veryfast": 70, "libsvtav1 faster": 100, "libsvtav1 fast": 140,
	"libsvtav1 medium": 240, "libsvtav1 slow": 400, "libsvtav1 slower": 1200, "libsvtav1 veryslow": 4500,
	"libaom-av1 ultrafast": 450, "libaom-av1 superfast": 450, "libaom-av1 veryfast": 450, "libaom-av1 faster": 450, "libaom-av1 fast": 450,
	"libaom-av1 medium": 700, "libaom-av1 slow": 1200, "libaom-av1 slower": 2000, "libaom-av1 veryslow": 4500,
	"mpeg4": 30,
	"ffv1":  40, "h264_hardware": 8, "hevc_hardware": 8, "vp9_hardware": 8, // decoding, mostly
	"libmp3lame": 12e3, "aac": 15e3, "libvorbis": 12e3, "libopus": 15e3, "flac": 3e3, "alac": 4e3, "pcm_s16le": 1e3,
}

// flacCompression is the encoder's own default.
const flacCompression = 5

func (a audioCodec) at(bitrate int) audioCodec {
	a.bitrate = bitrate
	return a
}

// videoFormatOptions returns the audio options of a video format.
func (a audioCodec) videoFormatOptions() []Option {
	if a.maxBitrate == 0 {
		return a.sampleOptions()
	}
	rate := a.bounded(optionNamed("audio_bitrate"))
	return append(a.sampleOptions(), rate)
}

// sampleOptions returns the codec's options for channels, sample rate and bit depth.
func (a audioCodec) sampleOptions() []Option {
	list := []Option{a.channels()}
	if rate := optionNamed("sample_rate"); a.maxRate != 0 {
		rate.Values = rate.Values[:slices.Index(rate.Values, strconv.Itoa(a.maxRate))+1]
		list = append(list, rate)
	}
	if a.maxBitrate == 0 {
		list = append(list, optionNamed("bit_depth"))
	}
	return list
}

// bounded limits a bitrate option to the codec's range, and gives it the codec's default. Other
// options are returned unchanged.
func (a audioCodec) bounded(o Option) Option {
	if o.Type == "bitrate" {
		if a.bitrate != 0 {
			o.Default = Bitrate(a.bitrate).String()
		}
		return o.within(float64(a.minBitrate), float64(a.maxBitrate))
	}
	return o
}

// channels returns the channels option for the codec.
func (a audioCodec) channels() Option {
	o := optionNamed("channels")
	if a.maxChannels == 2 {
		o.Values = []string{"1", "2"}
	}
	return o
}

// ceiling returns the highest bitrate that the encoder accepts for the channel count.
func (a audioCodec) ceiling(channels int) int {
	if a.encoder == opus.encoder {
		return min(a.maxBitrate, 256_000*channels)
	}
	return a.maxBitrate
}
