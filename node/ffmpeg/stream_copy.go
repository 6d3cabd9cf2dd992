package ffmpeg

import (
	"fmt"
	"math"
	"slices"

	"malla/node/media"
)

// Copying says which streams of a conversion are copied without encoding.
type Copying struct {
	Film  bool
	Sound bool // all audio tracks; see [StreamMap.copies] for one
}

// copies decides which streams need no encoding: they already have the target codec, players of the
// format support them, and no option changes them. It is pure.
func (s Conversion) copies(info media.Info) Copying {
	sounds := len(s.copiedTracks(info))
	return Copying{
		Film:  s.format.Kind == media.Video && s.mayCopy(info).Film && copiesVideo(info, s),
		Sound: sounds > 0 && sounds == len(s.audioTracks(info)),
	}
}

// mayCopy returns the streams that neither an option nor the file as a whole keeps from being copied.
func (s Conversion) mayCopy(info media.Info) Copying {
	if s.copy == copyNever || info.Estimated || info.IsSpliced() {
		return Copying{}
	}
	same := both
	for _, row := range optionTable {
		if row.chosen(&s.options) != "" {
			same.Film, same.Sound = same.Film && row.unaffected.Film, same.Sound && row.unaffected.Sound
		}
	}
	return same
}

// Containers whose timestamps can be trusted. AVI has none, those of
// transport streams jump.
var (
	timedVideoContainers = []media.Container{media.MOV, media.Matroska, media.WebM}
	timedAudioContainers = []media.Container{media.MOV, media.Matroska, media.WebM, media.MP3, media.FLAC, media.WAV, media.Ogg, media.AAC}
)

func copiesVideo(info media.Info, s Conversion) bool {
	film, _ := info.Video()
	to := s.format.container
	return slices.Contains(timedVideoContainers, info.Container) && to != media.AVI &&
		film.Codec == s.video.codec && !s.toneMaps(film) && s.takesPixels(film) && film.Width%2 == 0 && film.Height%2 == 0 &&
		(film.Upright() || info.Container == media.MOV && to == media.MOV)
}

// takesPixels reports whether the output can keep the video's pixel format.
func (s Conversion) takesPixels(film media.Stream) bool {
	switch film.PixFmt {
	case "yuv420p":
		return true
	case "yuva420p":
		return s.format.keepsAlpha()
	case "yuv420p10le":
		return s.tenBit(film)
	}
	return false
}

// keepsAlpha reports whether a copied video keeps its alpha channel, which VP8 and VP9 store as
// side data.
func (f Format) keepsAlpha() bool { return f.container == media.WebM || f.container == media.Matroska }

// widelyPlayable reports whether every player of the codec can play the audio stream.
func widelyPlayable(s media.Stream) bool {
	switch s.Codec {
	case "mp3":
		return s.Channels <= 2
	case "aac":
		return s.Profile == "LC" && s.SampleRate >= 8000 && s.SampleRate <= 96_000
	}
	return s.Channels <= maxChannels
}

// videoCopyArgs returns the arguments that copy the video.
func videoCopyArgs(film media.Stream, s Conversion) []string {
	args := []string{"-map", streamSpec(film), "-c:v:0", "copy"}
	if film.Codec == x265.codec && s.format.container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	return args
}

// copySlack is how many seconds longer than its input a copy may be. It allows for a frame of
// padding that the old container marked to be skipped.
const copySlack = 0.12

// checkCopy is stricter than [Conversion.CheckOutput]. If the new container ignores the old one's
// edit list, the copy shows frames that were meant to be hidden. Such a video has more frames than
// its duration accounts for.
func (s Conversion) checkCopy(in, out media.Info, copied Copying, frames int64) error {
	if err := s.CheckOutput(in, out); err != nil {
		return err
	}
	film, _ := in.Video()
	if copied.Film && in.Container == media.MOV && out.Container != media.MOV && math.Abs(film.FPS*film.Duration-float64(frames)) > 1.5 {
		return badOutput("it shows what the input's edit list hides")
	}
	slack := copySlack
	if copied.Film {
		slack += frameDuration(film)
	}
	want := expected(in, s)
	if len(s.mapStreams(in).Subtitles) > 0 { // the last one may end after the video
		want = max(want, in.Duration, s.recordingEnd(in))
	}
	for _, sound := range s.audioTracks(in) { // another language may last longer
		if s.format.Kind == media.Video {
			want = max(want, sound.Start+sound.Duration-in.StartTime())
		}
	}
	if out.Duration > want+slack {
		return badOutput(fmt.Sprintf("it is %.2f s long instead of %.2f s", out.Duration, want))
	}
	return nil
}

// copyNotes returns messages about what was copied.
func (c StreamMap) copyNotes() []string {
	var out []string
	if c.Copied.Film {
		out = append(out, "The video was copied without encoding.")
	}
	if c.Copied.Sound {
		return append(out, "The audio was copied without encoding.")
	}
	for i, sound := range c.Sounds {
		if c.copies(sound) {
			out = append(out, trackLabel("audio", i, len(c.Sounds))+" was copied without encoding.")
		}
	}
	return out
}
