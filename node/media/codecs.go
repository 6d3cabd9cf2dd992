package media

import "slices"

// The decoders that untrusted files may reach: those for media that people record, rip, edit and
// buy. No other decoder is ever run, whatever a file claims.
//
// Memory bugs are most common in rarely used decoders, so those for games, broadcast equipment and
// single programs are left out. So are some that people do use, because of vulnerabilities that
// distributions have not fixed in their FFmpeg: magicyuv (CVE-2026-8461), the screen recorders cscd
// and flashsv, mvc2, tak, and cdxl.
var (
	VideoDecoders = []string{"h264", "hevc", "vp8", "vp9", "libvpx", "libvpx-vp9", "libdav1d", "libaom-av1", "av1",
		"mpeg1video", "mpeg2video", "mpeg4", "msmpeg4v1", "msmpeg4v2", "msmpeg4", "h263", "h263i", "h263p", "flv",
		"wmv1", "wmv2", "wmv3", "vc1", "vp6", "vp6a", "vp6f", "theora", "mjpeg", "prores", "dnxhd", "dvvideo", "ffv1",
		"cinepak", "rawvideo",
		// Fedora and openSUSE have it instead of h264.
		"libopenh264",
		// Cameras and video editors, mostly lossless.
		"huffyuv", "ffvhuff", "utvideo", "qtrle", "png", "v210", "v308", "v408", "v410", "r210", "ayuv", "cfhd", "jpeg2000", "libopenjpeg", "aic", "lagarith",
		// Codecs older than H.264.
		"svq1", "svq3", "rpza", "smc", "msvideo1", "msrle", "indeo3", "indeo4", "indeo5", "rv10", "rv20", "rv30", "rv40"}

	AudioDecoders = []string{"aac", "libfdk_aac", "aac_latm", "mp3float", "mp3", "mp2float", "mp2", "mp1float", "mp1", "vorbis",
		"libvorbis", "opus", "libopus", "flac", "alac", "ac3", "eac3", "dca", "truehd", "mlp", "wmav1", "wmav2", "wmapro",
		"speex", "libspeex", "amrnb", "amrwb", "adpcm_ima_wav", "adpcm_ima_qt", "adpcm_ms", "adpcm_swf", "nellymoser", "gsm_ms",
		"pcm_u8", "pcm_s8", "pcm_s16le", "pcm_s16be", "pcm_s24le", "pcm_s24be", "pcm_s32le", "pcm_s32be",
		"pcm_f32le", "pcm_f32be", "pcm_f64le", "pcm_f64be", "pcm_alaw", "pcm_mulaw", "pcm_bluray", "pcm_dvd",
		"wavpack", "tta", "ape", "mpc7", "mpc8", "wmalossless", "dsd_lsbf", "dsd_lsbf_planar", "dsd_msbf", "dsd_msbf_planar", "s302m",
		// Phones, voice recorders, old QuickTime and RealMedia.
		"gsm", "ilbc", "qcelp", "evrc", "g722", "g726", "g726le", "wmavoice", "adpcm_yamaha", "qdm2", "qdmc", "mace3",
		"mace6", "cook", "sipr", "real_144", "real_288", "atrac3"}
)

// codecs is the set of codecs (not decoders) whose streams may be
// converted, by ffprobe's names.
var codecs = codecSet(append(slices.Concat(VideoDecoders, AudioDecoders),
	"av1", "flv1", "msmpeg4v3", "dts", "amr_nb", "amr_wb", "musepack7", "musepack8", "adpcm_g722", "adpcm_g726", "adpcm_g726le", "ra_144", "ra_288"))

// Decodable reports whether streams of a codec may be decoded. codec is ffprobe's name for it.
func Decodable(codec string) bool { return codecs[codec] }

func codecSet(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, n := range names {
		set[n] = true
	}
	return set
}

// TextCodecs lists the codecs of text subtitles.
var TextCodecs = []string{"subrip", "srt", "ass", "ssa", "mov_text", "webvtt", "text"}

// BitmapCodecs lists the codecs of bitmap subtitles.
var BitmapCodecs = []string{"dvd_subtitle", "hdmv_pgs_subtitle", "dvb_subtitle"}

// FrameSeconds returns the duration of an audio frame if all have the same, or 0. For E-AC-3 it is the usual one.
func (s Stream) FrameSeconds() float64 {
	rate := float64(s.SampleRate)
	switch {
	case rate == 0:
	case s.Codec == "aac" && s.Profile == "LC":
		return 1024 / rate
	case s.Codec == "ac3", s.Codec == "eac3":
		return 1536 / rate
	case s.Codec == "mp2", s.Codec == "mp3" && rate >= 32000:
		return 1152 / rate
	case s.Codec == "mp3":
		return 576 / rate
	}
	return 0
}
