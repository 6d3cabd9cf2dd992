package ffmpeg

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// copyCodec is the value of audio_codec that copies every audio track, or fails.
const copyCodec = "copy"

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

func (f Format) holdsAudio(sound media.Stream) bool {
	return slices.Contains(heldAudio[f.Name], sound.Codec) && !f.losesLayout(sound)
}

// losesLayout reports whether a copy would play on other speakers. Matroska stores no layout for PCM, so
// players guess it from the number of channels. They disagree about three and four.
func (f Format) losesLayout(sound media.Stream) bool {
	speakers := speakersOf(sound.Layout)
	guessed := sound.Channels == 2 && !slices.Contains(speakers, "FC") ||
		sound.Channels > 4 && speakers != nil && slices.Equal(speakers, speakersOf(usualLayouts[sound.Channels]))
	return f.container == media.Matroska && isPCM(sound.Codec) && sound.Channels > 1 && !isUnlabelled(sound) && !guessed
}

// formatsHolding names the formats of a kind into which a track can be copied.
func formatsHolding(sound media.Stream, kind media.MediaKind) string {
	var names []string
	for _, f := range formats {
		if f.Kind == kind && f.holdsAudio(sound) {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// mustCopyAudio reports whether the user has ruled out encoding the audio.
func (s Conversion) mustCopyAudio() bool { return s.audioCodec == copyCodec }

// MayEncodeSoundtrack reports whether the output is a video with audio that is not sure to be copied.
func (s Conversion) MayEncodeSoundtrack(info media.Info) bool {
	return s.format.Kind == media.Video && !s.mustCopyAudio() && len(s.audioTracks(info)) > 0
}

// WithCopiedAudio returns the conversion with the audio_codec copy. Errors are as for [NewConversion].
func (s Conversion) WithCopiedAudio() (Conversion, error) {
	o := s.options
	o.AudioCodec = copyCodec
	return resolve(s.format.Name, o)
}

// copiedTracks returns the stream indexes of the audio tracks that need no encoding.
func (s Conversion) copiedTracks(info media.Info) (indexes []int) {
	s = s.withBitDepth(info)
	may := s.mayCopy(info).Sound && slices.Contains(timedAudioContainers, info.Container) && s.format.container != media.AVI
	// Whoever plays the input can play the same codec in the output. An archive in FFV1 always has FLAC.
	anyCodec := info.Container == media.Matroska && s.format.container == media.Matroska && !s.video.lossless && !s.verbatim
	for _, sound := range s.audioTracks(info) {
		fits := s.hasTargetCodec(sound) || anyCodec && s.format.holdsAudio(sound)
		if s.mustCopyAudio() || may && fits && sound.Merged == 0 && !slices.Contains(s.mended, sound.Index) {
			indexes = append(indexes, sound.Index)
		}
	}
	return indexes
}

// hasTargetCodec reports whether a track plays wherever the result of encoding it would.
func (s Conversion) hasTargetCodec(sound media.Stream) bool {
	return sound.Codec == s.audio.codec && sound.Channels <= s.audio.maxChannels && widelyPlayable(sound)
}

// mayWriteAudio reports whether an audio track of the output can have a codec. The node that joins
// segments does not know which tracks had to be mended.
func (s Conversion) mayWriteAudio(in media.Info, codec string) bool {
	copied := s.copiedTracks(in)
	return codec == s.audio.codec && !s.mustCopyAudio() ||
		slices.ContainsFunc(in.Streams, func(st media.Stream) bool {
			return (st.Codec == codec || st.Codec == "mp2" && codec == "mp3") && slices.Contains(copied, st.Index) // MP4 has one name for both
		})
}

// checkAudioCopy returns an [*OptionError] if a track must be copied but cannot.
func (s Conversion) checkAudioCopy(info media.Info) error {
	if !s.mustCopyAudio() {
		return nil
	}
	for _, sound := range s.audioTracks(info) {
		before := media.Info{Streams: info.Streams[:max(0, slices.Index(info.Streams, sound))]}
		track := fmt.Sprintf("audio track %d (%s)", countAudioTracks(before)+1, knownCodec(sound.Codec))
		why, cure := "", "convert it without copying the audio"
		switch {
		case sound.Merged > 0 || info.IsSpliced():
			why = track + " is stored in several parts, which must be encoded to join them"
		case !s.format.holdsAudio(sound):
			if s.format.losesLayout(sound) {
				track = "the channel layout of " + track
			}
			why = strings.ToUpper(s.format.Name) + " cannot hold " + track
			if others := formatsHolding(sound, s.format.Kind); others != "" {
				cure = "choose " + others + ", or " + cure
			}
		default:
			continue
		}
		return &OptionError{Field: "options.audio_codec", Reason: why + "; " + cure}
	}
	return nil
}

// copies reports whether an audio track goes into the output without encoding.
func (c StreamMap) copies(sound media.Stream) bool {
	return c.Copied.Sound || slices.Contains(c.copiedSounds, sound.Index)
}

// encodedSounds returns the audio tracks that are not copied.
func (c StreamMap) encodedSounds() []media.Stream {
	return slices.DeleteFunc(slices.Clone(c.Sounds), c.copies)
}

// audioCopyArgs returns what copied tracks need, also when segments are joined.
func audioCopyArgs(c StreamMap, into media.Container) (args []string) {
	for i, sound := range c.Sounds {
		if !c.copies(sound) {
			continue
		}
		if isTrueHD(sound) { // FFmpeg would drop the packets before the first header
			args = append(args, "-copyinkf:a:"+strconv.Itoa(i))
		}
		if into == media.MOV && slices.Contains([]string{"dts", alac.codec, flac.codec, opus.codec}, sound.Codec) {
			// MP4 hides a last packet without a duration.
			args = append(args, "-bsf:a:"+strconv.Itoa(i), shortenFilter+`if(DURATION+not(N)\,DURATION\,PTS-PREV_INPTS)`)
		}
		if into == media.MOV && (isTrueHD(sound) || sound.Codec == flac.codec) {
			args = append(args, "-strict", "experimental")
		}
	}
	return args
}
