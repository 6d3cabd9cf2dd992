package spec

import (
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A VideoCodec is a video encoder and the options that it accepts.
type VideoCodec struct {
	Name    string // ffmpeg's name of the encoder
	Options []Option

	label    string     // its common name
	ID       string     // what ffprobe calls the result
	audio    AudioCodec // audio codec to pair with; zero: the format's
	Density  float64    // lowest plausible bits per pixel; 0: the size cannot be chosen
	Lossless bool       // lossless
}

// An AudioCodec is an audio encoder.
type AudioCodec struct {
	Encoder     string
	ID          string // what ffprobe calls the result
	bitrate     int    // default bits/s for stereo; 0: the encoder's own choice
	Layouts     string // accepted channel layouts, if ffmpeg does not choose well by itself
	MinBitrate  int    // bits/s; 0: it is lossless
	MaxBitrate  int    // bits/s; 0: it is lossless
	MaxChannels int    // channels
	minRate     int    // lowest sample rate that users can choose, in Hz; 0: any
	maxRate     int    // highest sample rate that users can choose, in Hz; 0: it has only one
}

// qualityOptions returns the options of a video encoder that accepts a quality or a bitrate.
// The first of a name counts.
func qualityOptions(own ...Option) []Option {
	return slices.Concat(own, sizeOptions, optionsNamed("crf preset target_ssim target_vmaf target_xpsnr per_scene"))
}

// expertOptions returns the options of an encoder that takes parameters, and has these tunes.
func expertOptions(encoder, tunes string) []Option {
	return append(optionsNamed("encoder video_bit_depth max_bitrate encoder_params"), levelOption(encoder), optionNamed("tune").withValues(tunes))
}

func optionsNamed(names string) (list []Option) {
	for name := range strings.FieldsSeq(names) {
		list = append(list, optionNamed(name))
	}
	return list
}

// sizeOptions holds the options of encoders that accept a target bitrate or size.
var sizeOptions = []Option{optionNamed("video_bitrate"), optionNamed("size_mb")}

// Video encoders.
var (
	X264 = VideoCodec{Name: "libx264", ID: "h264", label: "H.264", Density: 0.004,
		Options: qualityOptions(append(expertOptions("libx264", "film animation grain stillimage psnr ssim fastdecode zerolatency"),
			optionNamed("profile"))...)}
	X265 = VideoCodec{Name: "libx265", ID: "hevc", label: "HEVC",
		Options: qualityOptions(expertOptions("libx265", "animation grain psnr ssim fastdecode zerolatency")...), Density: 0.003}
	MPEG4 = VideoCodec{Name: "mpeg4", ID: "mpeg4", label: "MPEG-4", Options: sizeOptions, Density: 0.02}
	VP9   = VideoCodec{Name: "libvpx-vp9", ID: "vp9", label: "VP9",
		Options: qualityOptions(optionNamed("crf").within(0, 63), optionNamed("encoder"), optionNamed("video_bit_depth")), Density: 0.004}
	VP8 = VideoCodec{Name: "libvpx", ID: "vp8", label: "VP8", Options: qualityOptions(optionNamed("crf").within(4, 63)), Density: 0.006}

	SVTAV1 = VideoCodec{Name: "libsvtav1", ID: AnyAV1, label: "AV1", Density: 0.002,
		Options: qualityOptions(append(expertOptions("libsvtav1", strings.Join(SVTTunes, " ")), av1CRF, optionNamed("film_grain"),
			optionNamed("preset").withValues("0 1 2 3 4 5 6 7 8 9 10 11 12 13"))...)}
	AOMAV1 = VideoCodec{Name: "libaom-av1", ID: AnyAV1, label: "AV1", Options: qualityOptions(av1CRF, optionNamed("video_bit_depth")), Density: 0.002}

	// To SVT-AV1, a crf of 0 means its default.
	av1CRF = optionNamed("crf").within(1, 63).withDefault("32")

	// copiedVideo stands for the codec of the input.
	copiedVideo = VideoCodec{Name: CopyCodec, ID: CopyCodec, label: "Copy", Options: []Option{}}

	// FFV1 version 3 (RFC 9043) is the archival codec: lossless for every pixel format and bit
	// depth, with a checksum in each slice. x264 at crf 0 is smaller, but lossless only for 8 bits,
	// and hardly more widely supported.
	FFV1 = VideoCodec{Name: "ffv1", ID: "ffv1", label: "FFV1", Options: []Option{}, audio: FLAC, Lossless: true}
)

// SVTTunes names the values of SVT-AV1's parameter tune, from 0.
var SVTTunes = []string{"vq", "psnr", "ssim"}

// Audio encoders.
var (
	AC3 = AudioCodec{Encoder: "ac3", ID: "ac3", Layouts: "mono|stereo|3.0|4.0|5.0|5.1", bitrate: 224_000,
		MinBitrate: 32_000, MaxBitrate: 640_000, MaxChannels: 6, minRate: 32_000, maxRate: 48_000}
	EAC3 = AudioCodec{Encoder: "eac3", ID: "eac3", Layouts: AC3.Layouts, bitrate: 192_000,
		MinBitrate: 32_000, MaxBitrate: 1_536_000, MaxChannels: 6, minRate: 32_000, maxRate: 48_000}
	LAME = AudioCodec{Encoder: "libmp3lame", ID: "mp3", MinBitrate: 8_000, MaxBitrate: 320_000, MaxChannels: 2, maxRate: 48_000}
	AAC  = AudioCodec{Encoder: "aac", ID: "aac", Layouts: "mono|stereo|3.0|4.0|5.0|5.1|7.1",
		MinBitrate: 8_000, MaxBitrate: 512_000, MaxChannels: 8, maxRate: 96_000}
	adts = AudioCodec{Encoder: "aac", ID: "aac", Layouts: "mono|stereo|3.0|4.0|5.0|5.1",
		MinBitrate: 8_000, MaxBitrate: 512_000, MaxChannels: 6, maxRate: 96_000} // the ADTS header cannot express 7.1
	Opus = AudioCodec{Encoder: "libopus", ID: "opus", Layouts: "mono|stereo|3.0|quad|5.0|5.1|6.1|7.1",
		MinBitrate: 6_000, MaxBitrate: 512_000, MaxChannels: 8}
	Vorbis = AudioCodec{Encoder: "libvorbis", ID: "vorbis", Layouts: "mono|stereo|3.0|quad|5.0|5.1|6.1|7.1",
		MinBitrate: 20_000, MaxBitrate: 500_000, MaxChannels: 8, maxRate: 192_000}
	FLAC = AudioCodec{Encoder: "flac", ID: "flac", MaxChannels: 8, maxRate: 192_000}
	ALAC = AudioCodec{Encoder: "alac", ID: "alac", Layouts: "mono|stereo|3.0|4.0|5.0|5.1", MaxChannels: 6, maxRate: 192_000} // its 7.1 has other speakers
	PCM  = AudioCodec{Encoder: "pcm_s16le", ID: "pcm_s16le", MaxChannels: 8, maxRate: 192_000}
)

// choosableAudio lists the codecs that users can choose for a format that holds them.
var choosableAudio = []AudioCodec{AAC.at(usualStereoRate), Opus.at(usualStereoRate), AC3, EAC3, FLAC, LAME.at(192_000)}

const usualStereoRate = 128_000 // bits/s

func audioCodecNames(codecs []AudioCodec) (names []string) {
	for _, c := range codecs {
		names = append(names, c.ID)
	}
	return append(names, CopyCodec)
}

// IsDolby reports whether the codec is AC-3 or E-AC-3.
func (a AudioCodec) IsDolby() bool { return a.ID == AC3.ID || a.ID == EAC3.ID }

// flacCompression is the encoder's own default.
const flacCompression = 5

func (a AudioCodec) at(bitrate int) AudioCodec {
	a.bitrate = bitrate
	return a
}

// videoFormatOptions returns the audio options of a video format.
func (a AudioCodec) videoFormatOptions() []Option {
	if a.MaxBitrate == 0 {
		return a.sampleOptions()
	}
	rate := a.bounded(optionNamed("audio_bitrate"))
	return append(a.sampleOptions(), rate)
}

// sampleOptions returns the codec's options for channels, sample rate and bit depth.
func (a AudioCodec) sampleOptions() []Option {
	list := []Option{a.channels()}
	if rate := optionNamed("sample_rate"); a.maxRate != 0 {
		rate.Values = rate.Values[max(0, slices.Index(rate.Values, strconv.Itoa(a.minRate))) : slices.Index(rate.Values, strconv.Itoa(a.maxRate))+1]
		list = append(list, rate)
	}
	if a.MaxBitrate == 0 {
		list = append(list, optionNamed("bit_depth"))
	}
	return list
}

// bounded limits a bitrate option to the codec's range, and gives it the codec's default. Other
// options are returned unchanged.
func (a AudioCodec) bounded(o Option) Option {
	if o.Type == "bitrate" {
		if a.bitrate != 0 {
			o.Default = Bitrate(a.bitrate).String()
		}
		return o.within(float64(a.MinBitrate), float64(a.MaxBitrate))
	}
	return o
}

// channels returns the channels option for the codec.
func (a AudioCodec) channels() Option {
	o := optionNamed("channels")
	if a.MaxChannels == 2 {
		o.Values = []string{"1", "2"}
	}
	return o
}

// Ceiling returns the highest bitrate that the encoder accepts for the channel count.
func (a AudioCodec) Ceiling(channels int) int {
	if a.Encoder == Opus.Encoder {
		return min(a.MaxBitrate, 256_000*channels)
	}
	return a.MaxBitrate
}

// CRFRange returns the range of the encoder's CRF, or zeros if it has none.
func (c VideoCodec) CRFRange() (least, most float64) {
	o, _ := option(c.Options, "crf")
	return o.Min, o.Max
}

// MaxDepth returns the most bits per sample that a lossy encoder is asked for.
func (c VideoCodec) MaxDepth() int {
	switch _, deep := option(c.Options, "video_bit_depth"); {
	case c.Name == X265.Name:
		return 12
	case deep:
		return 10
	}
	return 8
}

// AnyAV1 is the video codec that leaves the choice of the encoder to [plan.Plan.ForEncoders].
const AnyAV1 = "av1"

// PCMFor maps a sample format to the WAV encoder that preserves it.
var PCMFor = map[string]AudioCodec{
	media.Samples24:    {Encoder: "pcm_s24le", ID: "pcm_s24le", MaxChannels: PCM.MaxChannels},
	media.Samples32:    {Encoder: "pcm_s32le", ID: "pcm_s32le", MaxChannels: PCM.MaxChannels},
	media.SamplesFloat: {Encoder: "pcm_f32le", ID: "pcm_f32le", MaxChannels: PCM.MaxChannels},
}

// mp3Rates lists the MP3 bitrates in kbit/s: true for MPEG-1, false for MPEG-2 (below 32 kHz).
var mp3Rates = map[bool][]int{
	true:  {32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320},
	false: {8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160},
}

// Step rounds rate down to a bitrate that the codec supports.
func (a AudioCodec) Step(rate, sampleRate int) int {
	rate = max(rate, a.MinBitrate)
	if a.Encoder != LAME.Encoder {
		return rate
	}
	rates := mp3Rates[sampleRate >= 32_000]
	best := rates[0] * 1000
	for _, k := range rates {
		if k*1000 <= rate {
			best = k * 1000
		}
	}
	return best
}

// InputLayout returns the layout in which a track is encoded or mixed, and the filter that labels its
// channels so, if FFmpeg would get them wrong. The filter ends with a comma.
func (a AudioCodec) InputLayout(sound media.Stream) (layout, filter string) {
	switch usual := ffmpeg.UsualLayouts[sound.Channels]; {
	case ffmpeg.IsMisguessed(sound):
		return usual, ffmpeg.LabelFilter(usual)
	case ffmpeg.IsUnlabelled(sound):
		return usual, ""
	case a.Layouts == "":
	case strings.HasPrefix(sound.Layout, "2 channels (") && !strings.Contains(sound.Layout, "FC"): // FFmpeg mixes nothing without a front
		return "stereo", ffmpeg.LabelFilter("stereo")
	case sound.Layout == "6.1(back)": // FFmpeg would mix the back pair and the back centre
		return "6.1", "channelmap=0|1|2|3|6|4|5:6.1,"
	case sound.Layout == "hexagonal":
		return "6.0", "channelmap=0|1|2|5|3|4:6.0,"
	}
	return sound.Layout, ""
}
