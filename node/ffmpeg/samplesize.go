package ffmpeg

import (
	"cmp"
	"strconv"

	"malla/node/media"
)

// pcmFor maps a sample format to the WAV encoder that preserves it.
var pcmFor = map[string]audioCodec{
	media.Samples24:    {encoder: "pcm_s24le", codec: "pcm_s24le", maxChannels: pcm.maxChannels},
	media.Samples32:    {encoder: "pcm_s32le", codec: "pcm_s32le", maxChannels: pcm.maxChannels},
	media.SamplesFloat: {encoder: "pcm_f32le", codec: "pcm_f32le", maxChannels: pcm.maxChannels},
}

// withBitDepth returns s with the requested or the file's bit depth if the output is PCM.
func (s Conversion) withBitDepth(info media.Info) Conversion {
	sound, _ := s.mainAudio(info)
	if a, deeper := pcmFor[cmp.Or(unlessZero(s.bitDepth, strconv.Itoa(s.bitDepth)), sound.SampleFormat())]; deeper && s.audio.encoder == pcm.encoder {
		s.audio = a
	}
	return s
}

// bitDepthArgs returns the arguments that set the bit depth of the FLAC or ALAC track with the specifier at.
func (s Conversion) bitDepthArgs(at string) []string {
	planar, ok := map[string]string{flac.encoder: "", alac.encoder: "p"}[s.audio.encoder]
	switch {
	case !ok || s.bitDepth == 0:
		return nil
	case s.bitDepth == 16:
		return []string{"-sample_fmt" + at, "s16" + planar}
	}
	return []string{"-sample_fmt" + at, "s32" + planar, "-bits_per_raw_sample" + at, "24"}
}

// ditherFilter returns the last filter of a track that the user reduces to 16 bits. Plain rounding
// would distort quiet passages.
func (s Conversion) ditherFilter(sound media.Stream) string {
	if _, deeper := pcmFor[sound.SampleFormat()]; !deeper || s.options.BitDepth != 16 {
		return ""
	}
	return "aresample=" + strconv.Itoa(cmp.Or(s.sampleRate, lowered(sound.SampleRate))) + ":osf=s16:dither_method=triangular,"
}

// sampleRateOf returns the requested sample rate, or else the track's.
func (s Conversion) sampleRateOf(sound media.Stream) int {
	return cmp.Or(s.sampleRate, sound.SampleRate)
}

// checkSamples returns [ErrBadOutput] if a track of the output lacks the requested sample rate or bit depth.
func (s Conversion) checkSamples(out media.Info) error {
	for _, st := range out.Streams {
		switch {
		case st.IsAudio() && st.SampleRate != s.sampleRateOf(st):
			return badOutput("its audio has the wrong sample rate")
		case st.IsAudio() && s.bitDepth != 0 && st.SampleFormat() != strconv.Itoa(s.bitDepth),
			st.IsVideo() && s.videoBitDepth != 0 && st.Depth() != strconv.Itoa(s.videoBitDepth):
			return badOutput("its " + st.Type + " has the wrong bit depth")
		}
	}
	return nil
}
