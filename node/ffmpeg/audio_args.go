package ffmpeg

import (
	"strconv"
	"strings"

	"malla/node/media"
)

// audioArgs returns the arguments that copy or encode the tracks selected by [audioMapArgs]. Each gets its
// own, since tracks may differ in every respect.
func audioArgs(info media.Info, c StreamMap, s Conversion) []string {
	if c.Copied.Sound {
		return []string{"-c:a", "copy"}
	}
	var args []string
	for i, sound := range c.Sounds {
		if at := ":a:" + strconv.Itoa(i); c.copies(sound) {
			args = append(args, "-c"+at, "copy")
		} else {
			args = append(args, audioTrackArgs(info, at, sound, s)...)
		}
	}
	return args
}

// audioTrackArgs returns the arguments that encode the output track with the specifier at.
func audioTrackArgs(info media.Info, at string, sound media.Stream, s Conversion) []string {
	a := s.audio
	args := []string{"-c" + at, a.encoder}
	switch {
	case s.bitrate != 0:
		args = append(args, "-b"+at, Bitrate(s.bitrateOf(sound)).String())
	case a.encoder == flac.encoder:
		args = append(args, "-compression_level"+at, strconv.Itoa(s.compression))
	case a.encoder == vorbis.encoder && s.format.Kind == media.Audio:
		args = append(args, "-q"+at, number(s.quality))
	}
	args = append(args, s.bitDepthArgs(at)...)
	if filter := strings.TrimSuffix(audioFilter(info, sound, s)+s.ditherFilter(sound), ","); filter != "" {
		args = append(args, "-filter"+at, filter)
	}
	switch {
	case s.sampleRate != 0:
		args = append(args, "-ar"+at, strconv.Itoa(s.sampleRate))
	case a.minBitrate == 0 && sound.SampleRate > media.MaxSampleRate: // DSD: no player supports such rates
		args = append(args, "-ar"+at, strconv.Itoa(lowered(sound.SampleRate)))
	case s.format.Name == opus.codec: // FFmpeg would choose the nearest rate, even a lower one
		args = append(args, "-ar"+at, "48000")
	case a.encoder != vorbis.encoder:
	case s.bitrate != 0 && (sound.SampleRate < 40_000 || sound.SampleRate > 50_000):
		args = append(args, "-ar"+at, "44100") // at which every bitrate that we ask for has a mode
	case sound.SampleRate < 8000:
		args = append(args, "-ar"+at, "8000") // below which it has no modes
	case sound.SampleRate > 192_000:
		args = append(args, "-ar"+at, "192000") // above which it has none either
	}
	return args
}

// lowered halves a sample rate until players support it, so that it stays a multiple of a standard
// rate.
func lowered(rate int) int {
	for rate > media.MaxSampleRate {
		rate /= 2
	}
	return rate
}

// audioFilter returns the filters that fill a track's gaps, convert it to a channel layout that the
// encoder accepts, cut off its end and set its volume. Each ends with a comma.
func audioFilter(info media.Info, sound media.Stream, s Conversion) string {
	_, filter := s.audio.inputLayout(sound)
	if s.fed { // the pipe has no labels, and rounds timestamps
		filter = labelFilter(sound.Layout) + filter
		if !mayHaveGaps(info, sound) {
			filter += "asetpts=N/SR/TB,"
		}
	}
	switch {
	case mayHaveGaps(info, sound):
		filter += s.gapFilter(info, sound) + ",aresample=" + s.fillOptions(info, sound) + ":" + safeMix + ","
	case sound.Channels > 2 || s.channels != 0:
		filter += "aresample=" + safeMix + ","
	}
	if layouts := s.layouts(sound); layouts != "" {
		filter += "aformat=channel_layouts=" + layouts + ","
	}
	filter += s.gaplessFilter(info) + s.cut(info, "atrim")
	if heard, ok := s.measured[sound.Index]; ok {
		filter += heard.filter(s.loudness, sound.SampleRate) + ","
	}
	if excess, ok := s.excess[sound.Index]; ok {
		filter += "aformat=sample_fmts=flt," + gainFilter(-excess) + ","
	}
	return filter
}

// hasSilencePackets reports whether s uses a telephony codec that sends nothing during silence. FFmpeg counts
// each such packet as an error.
func hasSilencePackets(s media.Stream) bool { return s.Codec == "amr_nb" || s.Codec == "amr_wb" }

// errorToleranceArgs returns the arguments that let FFmpeg succeed despite any number of silence packets; see
// [hasSilencePackets].
func errorToleranceArgs(sound media.Stream) []string {
	if !hasSilencePackets(sound) {
		return nil
	}
	return []string{"-max_error_rate", "1"}
}
