package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Audio says how the audio tracks are encoded, apart from those that are copied.
type Audio struct {
	spec.AudioSettings // Bitrate is also set for a requested size; see [Audio.BitrateOf]

	inVideo  bool // the output is a video
	perTrack bool // Bitrate is for a whole track, instead of two channels

	copies bool    // the track must be copied
	names  bool    // the user has chosen the codec
	alters bool    // the track has settings that need encoding, beside those of the request
	listed []Audio // for each [media.Stream].Variant

	staysLossless bool // a lossless track that cannot be copied becomes FLAC
}

// For returns the settings of one track. The other methods that take a track call it themselves.
func (a Audio) For(sound media.Stream) Audio {
	if sound.Variant != 0 && sound.Variant <= len(a.listed) {
		a = a.listed[sound.Variant-1]
	}
	if a.staysLossless && isLossless(sound) {
		a.Codec, a.Bitrate = spec.FLAC, 0
	}
	return a
}

func planAudio(p Plan) Audio {
	a := Audio{AudioSettings: p.Request.Audio, inVideo: p.Format.Kind == media.Video}
	a.perTrack = p.Options.Bitrate != 0 || p.Options.AudioBitrate != 0 || p.SizeMB != 0 && !a.inVideo
	a.copies, a.names = p.MustCopyAudio(), p.NamesAudioCodec() && a.inVideo
	a.staysLossless = p.Preserve && p.Format.Container == media.Matroska && !choosesLossyAudio(p.Request)
	for _, t := range p.AudioTracks {
		if a.inVideo {
			a.listed = append(a.listed, Audio{AudioSettings: t.Settings, inVideo: true, perTrack: t.OwnBitrate,
				copies: t.Copy, names: t.NamesCodec, alters: t.Changes, staysLossless: a.staysLossless && !t.NamesCodec && !t.Changes})
		}
	}
	sound, _ := p.MainAudio()
	samples := sound.SampleFormat()
	if a.BitDepth != 0 {
		samples = strconv.Itoa(a.BitDepth)
	}
	if deeper, ok := spec.PCMFor[samples]; ok && a.Codec.Encoder == spec.PCM.Encoder {
		a.Codec = deeper
	}
	return a
}

// choosesLossyAudio reports whether an option asks for a certain codec, or for smaller audio.
func choosesLossyAudio(r spec.Request) bool {
	o := r.Options
	return r.NamesAudioCodec() || cmp.Or(float64(o.AudioBitrate), float64(o.Channels), o.SizeMB) != 0
}

// BitrateOf returns the bits per second with which a track is encoded, or 0 if the encoder chooses them by
// the channels. A rate that the user chose is for the whole track. One that malla chose is for two channels.
func (a Audio) BitrateOf(sound media.Stream) int {
	a = a.For(sound)
	return min(int(float64(a.Bitrate)*a.bitrateFactor(sound)), a.Codec.Ceiling(a.ChannelsOf(sound)))
}

// bitrateFactor returns how many times a track gets the conversion's audio bitrate.
func (a Audio) bitrateFactor(sound media.Stream) float64 {
	if a.For(sound).perTrack {
		return 1
	}
	return float64(max(2, a.ChannelsOf(sound))) / 2
}

// trebleRate is the bits per second and channel that FFmpeg's AAC encoder needs to reach 15 kHz.
const trebleRate = 48_000

// cutsTreble reports whether a chosen rate or size leaves surround sound too few bits.
func (a Audio) cutsTreble(sound media.Stream) bool {
	rate, channels := a.BitrateOf(sound), a.ChannelsOf(sound)
	return a.For(sound).Codec.ID == spec.AAC.ID && channels > 2 && rate != 0 && rate < trebleRate*channels
}

// Layouts returns the allowed channel layouts of the output, or "" for any. For surround sound, that
// is the encoder's smallest layout that holds every channel, or else 5.1. FFmpeg would prefer one with
// as many channels, and mix or drop those that do not fit.
func (a Audio) Layouts(sound media.Stream) string {
	switch a = a.For(sound); {
	case a.Channels != 0:
		return ffmpeg.LayoutOf[a.Channels]
	case sound.Channels <= 2 && a.Loudness != 0: // FFmpeg 5 cannot choose across the filters for that
		return ffmpeg.LayoutOf[sound.Channels]
	case sound.Channels <= 2 && a.Codec.Layouts != "" && strings.Contains(sound.Layout, "("): // unusual speakers
		return ffmpeg.LayoutOf[sound.Channels]
	case sound.Channels <= 2:
		return a.Codec.Layouts
	case a.Codec.MaxChannels == 2:
		return ffmpeg.LayoutOf[2]
	case a.Codec.Layouts == "":
		return ""
	}
	own, _ := a.Codec.InputLayout(sound)
	for layout := range strings.SplitSeq(a.Codec.Layouts, "|") {
		if holds(layout, ffmpeg.SpeakersOf(own)) {
			return layout
		}
	}
	return ffmpeg.LayoutOf[6]
}

// holds reports whether a layout has a separate place for each of the speakers. A back centre may be
// shared by a rear pair that is otherwise unused.
func holds(layout string, speakers []string) bool {
	places := ffmpeg.SpeakersOf(layout)
	free := func(name string) bool { return slices.Contains(places, name) && !slices.Contains(speakers, name) }
	for _, name := range speakers {
		if shared := name == "BC" && (free("BL") || free("SL")); !shared && !slices.Contains(places, name) {
			return false
		}
	}
	return len(speakers) > 0
}

// ChannelsOf returns the number of output channels.
func (a Audio) ChannelsOf(sound media.Stream) int {
	return cmp.Or(len(ffmpeg.SpeakersOf(a.Layouts(sound))), min(sound.Channels, a.For(sound).Codec.MaxChannels))
}

// SampleRateOf returns the requested sample rate, or else the track's.
func (a Audio) SampleRateOf(sound media.Stream) int {
	return cmp.Or(a.For(sound).SampleRate, sound.SampleRate)
}

// MeasuresPeak reports whether a track may clip in the output, unless it is lowered.
func (a Audio) MeasuresPeak(sound media.Stream) bool {
	a = a.For(sound)
	return a.Loudness == 0 && sound.SampleFormat() == media.SamplesFloat && a.Codec.Encoder != spec.PCMFor[media.SamplesFloat].Encoder
}

// MeasuresLoudness reports whether the loudness or the peak is measured before encoding.
func (a Audio) MeasuresLoudness(c Tracks) bool {
	return (len(c.EncodedSounds()) > 0 && a.Loudness != 0) || slices.ContainsFunc(c.EncodedSounds(), a.MeasuresPeak)
}

// checkAudioRates refuses a bitrate at which the encoder of AC-3 fails.
func checkAudioRates(p Plan) error {
	const perChannel = 16_000 // bits/s
	for _, sound := range p.Tracks.EncodedSounds() {
		a := p.Audio.For(sound)
		if least := perChannel * a.ChannelsOf(sound); a.Codec.IsDolby() && a.BitrateOf(sound) < least {
			return &spec.OptionError{Field: p.Audio.field(map[bool]string{true: "audio_bitrate", false: "bitrate"}[a.inVideo]),
				Reason: fmt.Sprintf("%s needs a bit rate of %s or more for %d channels", a.Codec.ID, spec.Bitrate(least), a.ChannelsOf(sound))}
		}
	}
	return nil
}

// field returns the field of an error about an option that a listed track has as its own setting.
func (a Audio) field(option string) string {
	if a.listed != nil {
		return "options.audio"
	}
	return "options." + option
}

// CountAudioTracks counts the decodable audio tracks.
func CountAudioTracks(info media.Info) int {
	n := 0
	for _, st := range info.Streams {
		if st.IsAudio() {
			n++
		}
	}
	return n
}

// IsChosenOpus reports whether the user has asked for Opus by its name.
func (a Audio) IsChosenOpus() bool { return a.Codec.ID == spec.Opus.ID && (a.names || !a.inVideo) }
