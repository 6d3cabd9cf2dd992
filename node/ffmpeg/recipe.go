package ffmpeg

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"malla/node/media"
)

// recipeVersion must change when the same settings start to produce visibly or audibly different
// output. Different bytes alone do not count: they also vary with the number of threads.
const recipeVersion = "7"

// recipe returns the canonical text of a conversion, with defaults written out, so that equivalent
// requests have the same text. The same input and recipe give the same content and quality, though
// the bytes may vary with the number of threads.
func (s Conversion) recipe() string {
	words := []string{"v" + recipeVersion, s.format.Name}
	if s.format.Kind == media.Video {
		words = append(words, s.video.Name)
		if _, ok := option(s.video.Options, "crf"); ok && !s.hasTargetRate() {
			words = append(words, "crf="+strconv.Itoa(s.crf))
		}
		if s.preset != "" {
			words = append(words, "preset="+s.preset)
		}
	}
	words = append(words, s.audio.encoder)
	if s.bitrate != 0 {
		words = append(words, "bitrate="+Bitrate(s.bitrate).String())
	}
	if _, ok := option(s.format.Options, "compression"); ok {
		words = append(words, "compression="+strconv.Itoa(s.compression))
	}
	if _, ok := option(s.format.Options, "quality"); ok && s.sizeMB == 0 {
		words = append(words, "quality="+number(s.quality))
	}
	return strings.Join(append(words, extras(s.options)...), " ")
}

// Recipe returns the canonical text for converting a compatible file. The same file and recipe give
// the same output. It includes which streams are copied, because setting an option, even to its
// default, forces encoding.
func (s Conversion) Recipe(info media.Info) string {
	recipe, copied := s.recipe(), s.copies(info)
	if copied.Film {
		recipe += " film=copied"
	}
	if copied.Sound {
		recipe += " sound=copied"
	}
	if s.mustCopyAudio() { // otherwise a track with gaps is encoded
		recipe += " audio_codec=" + copyCodec
	}
	if s.needsAudioByTrack(info) {
		recipe += " " + audioByTrack
	}
	return recipe
}

// extras returns the recipe words for the remaining options that differ from their defaults.
func extras(o Options) []string {
	var words []string
	for _, row := range optionTable {
		if given := row.chosen(&o); !row.inRecipe && given != "" && given != row.Default {
			words = append(words, row.Name+"="+given)
		}
	}
	return words
}

// needs lists the encoders that a node's ffmpeg must have for the conversion.
func (s Conversion) needs() []string {
	if s.format.Kind != media.Video {
		return []string{s.audio.encoder}
	}
	names := []string{s.video.Name, s.audio.encoder}
	if s.encoder == hardware {
		names[0] = anyHardware(s.video.codec)
	}
	if s.burnSubtitles != "" {
		names = append(names, libass)
	}
	return names
}

// Check validates the conversion for a file before any work: the file must suit the format, contain
// the requested range, and be able to reach the requested size. The error is [ErrUnfit] with the
// reason, or an [*OptionError].
func (s Conversion) Check(info media.Info) error {
	if err := s.format.fits(info); err != nil {
		return err
	}
	if err := cmp.Or(s.checkCrop(info), s.checkBurn(info), s.checkSVT(info), s.checkOutputSize(info)); err != nil {
		return err
	}
	_, err := s.forFile(info)
	return err
}

// fits returns [ErrUnfit] with the reason if a file cannot be converted to the format.
func (f Format) fits(info media.Info) error {
	_, hasVideo := info.Video()
	_, hasAudio := info.Audio()
	switch {
	case f.Kind == media.Audio && !hasAudio:
		return &Error{
			Kind: Unfit,
			Msg:  fmt.Sprintf("The file has no audio, so it cannot be converted to %s. Choose a video format: %s.", f.Name, formatNames(media.Video)),
		}
	case f.Kind == media.Video && !hasVideo:
		return &Error{
			Kind: Unfit,
			Msg:  fmt.Sprintf("The file has no video, so it cannot be converted to %s. Choose an audio format: %s.", f.Name, formatNames(media.Audio)),
		}
	}
	return nil
}
