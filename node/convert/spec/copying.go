package spec

import (
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// Copying says which streams of a conversion are copied without encoding.
type Copying struct {
	Film  bool
	Sound bool // all audio tracks; see [plan.Tracks.Copied] for one
}

// CopyCodec is the value of audio_codec that copies every audio track, or fails, and that of video_codec for the video.
const CopyCodec = "copy"

// Untouched returns the tracks that no option keeps from being copied.
func (r Request) Untouched() Copying {
	if r.Copy == CopyNever {
		return Copying{}
	}
	same := both
	same.Film = r.Options.PerScene != On
	for _, row := range optionTable {
		if row.chosen(&r.Options) != "" {
			same.Film, same.Sound = same.Film && row.unaffected.Film, same.Sound && row.unaffected.Sound
		}
	}
	return same
}

// WithoutOptions returns the request as if the user had not named these options. Its settings stay.
func (r Request) WithoutOptions(names ...string) Request {
	for _, name := range names {
		value{}.put(row(name).choice(&r.Options))
	}
	return r
}

// WithoutCopying returns the request that encodes every track that may be encoded.
func (r Request) WithoutCopying() Request {
	r.Copy, r.Options.Copy = CopyNever, CopyNever
	return r
}

// MustCopyAudio reports whether the user has ruled out encoding the audio.
func (r Request) MustCopyAudio() bool { return r.audioCodec == CopyCodec }

// NamesAudioCodec reports whether the user has chosen the codec in which audio is encoded.
func (r Request) NamesAudioCodec() bool { return r.Options.AudioCodec != "" && !r.MustCopyAudio() }

// MustCopyVideo reports whether the user has ruled out encoding the video.
func (r Request) MustCopyVideo() bool { return r.Video.Codec.Name == CopyCodec }

// heldVideo is like [heldAudio] for video.
var heldVideo = map[string][]string{
	"mkv": strings.Fields("h264 hevc av1 vp8 vp9 mpeg4 mpeg2video mpeg1video vc1 wmv1 wmv2 wmv3 msmpeg4v2 msmpeg4v3 h263 flv1 theora " +
		"prores dnxhd dvvideo mjpeg ffv1 huffyuv ffvhuff utvideo cfhd"),
	"mp4":  strings.Fields("h264 hevc av1 vp9 mpeg4 mpeg2video mpeg1video mjpeg"),
	"mov":  strings.Fields("h264 hevc mpeg4 mpeg2video mpeg1video h263 prores dnxhd dvvideo mjpeg cfhd qtrle"),
	"webm": {"vp8", "vp9", "av1"},
	"avi":  strings.Fields("h264 mpeg4 msmpeg4v2 msmpeg4v3 dvvideo mjpeg ffv1 huffyuv ffvhuff utvideo"),
}

// HoldsVideo reports whether a video from a container can be copied into the format. Only MP4 and MOV tell every player
// to rotate. AVI and raw video have no timestamps, and FFmpeg cannot derive those of H.264 and HEVC.
func (f Format) HoldsVideo(film media.Stream, from media.Container) bool {
	untimed := from == media.H264 || from == media.H265 || from == media.AVI && (film.Codec == X264.ID || film.Codec == X265.ID)
	if f.Container == media.AVI && from != media.AVI || f.Container != media.AVI && untimed {
		return false
	}
	return slices.Contains(heldVideo[f.Name], film.Codec) && (film.Upright() || f.Container == media.MOV)
}

const littleEndianPCM = " pcm_u8 pcm_s16le pcm_s24le pcm_s32le pcm_f32le pcm_f64le pcm_alaw pcm_mulaw"

// heldAudio lists by format the codecs that every supported FFmpeg can copy into it.
var heldAudio = map[string][]string{
	"mkv": strings.Fields("aac ac3 eac3 dts truehd mlp flac alac opus vorbis mp3 mp2 mp1 wavpack tta wmav1 wmav2 wmapro wmalossless " +
		"adpcm_ms adpcm_ima_wav pcm_s16be pcm_s24be pcm_s32be" + littleEndianPCM),
	"mp4":  strings.Fields("aac ac3 eac3 dts truehd flac alac opus mp3 mp2"),
	"mov":  strings.Fields("aac ac3 eac3 dts alac mp3 mp2 amr_nb amr_wb pcm_s16be pcm_s24be pcm_s32be pcm_f32be" + littleEndianPCM),
	"avi":  strings.Fields("ac3 mp3 mp2" + littleEndianPCM),
	"webm": {"opus", "vorbis"},
	"m4a":  {"aac", "alac", "ac3"},
	"ogg":  {"vorbis", "opus", "flac"},
	"wav":  strings.Fields(littleEndianPCM),
	"mp3":  {"mp3"}, "aac": {"aac"}, "flac": {"flac"}, "opus": {"opus"},
}

func (f Format) HoldsAudio(sound media.Stream) bool {
	return slices.Contains(heldAudio[f.Name], sound.Codec) && !f.LosesLayout(sound)
}

// LosesLayout reports whether a copy would play on other speakers. Matroska stores no layout for PCM, so
// players guess it from the number of channels. They disagree about three and four.
func (f Format) LosesLayout(sound media.Stream) bool {
	speakers := ffmpeg.SpeakersOf(sound.Layout)
	guessed := sound.Channels == 2 && !slices.Contains(speakers, "FC") ||
		sound.Channels > 4 && speakers != nil && slices.Equal(speakers, ffmpeg.SpeakersOf(ffmpeg.UsualLayouts[sound.Channels]))
	return f.Container == media.Matroska && IsPCM(sound.Codec) && sound.Channels > 1 && !ffmpeg.IsUnlabelled(sound) && !guessed
}

func IsPCM(codec string) bool { return strings.HasPrefix(codec, "pcm_") }

func IsTrueHD(sound media.Stream) bool { return sound.Codec == "truehd" || sound.Codec == "mlp" }
