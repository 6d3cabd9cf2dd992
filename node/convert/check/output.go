package check

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// frameDuration returns the duration of one frame in seconds, or 0 if unknown. Containers disagree on
// whether the last frame counts.
func frameDuration(s media.Stream) float64 {
	if s.FPS == 0 {
		return 0
	}
	return 1 / s.FPS
}

// Output compares the probe results of a conversion's input and output. It returns
// [ffmpeg.ErrBadOutput] if the output has the wrong format or lacks a stream. It returns [ffmpeg.ErrShort] if the
// output is valid but ends early, as happens with damaged or truncated input; the caller may keep
// it and tell the user.
func Output(p plan.Plan, out media.Info) error {
	f := p.Format
	if p.IsTrimmed() && f.Kind == media.Video && out.Kind == media.Audio {
		return badOutput("no video frame begins in the selected range; choose a longer one")
	}
	if out.Container != f.Container || out.Kind != f.Kind {
		return badOutput("it is not " + f.Name)
	}
	if f.Kind == media.Video {
		if err := checkVideo(p, out); err != nil {
			return err
		}
	}
	if err := checkSounds(p, out); err != nil {
		return err
	}
	if p.SizeMB != 0 && out.Size > p.SizeLimit() {
		return badOutput("it is larger than " + ffmpeg.Number(p.SizeMB) + " MB")
	}
	return Length(p, out)
}

// Length is the part of [Output] that compares the durations.
func Length(p plan.Plan, out media.Info) error {
	want := p.Duration()
	slack := ffmpeg.SlackSeconds + ffmpeg.SlackShare*want
	if film, ok := p.Input.Video(); ok && p.Format.Kind == media.Video {
		slack += frameDuration(film)
	}
	switch {
	case p.Input.Estimated || want == 0:
		return nil
	case out.Duration < want-slack:
		return &ffmpeg.Error{Kind: ffmpeg.Short, Msg: endsEarly(p, out).Text}
	case out.Duration > max(want, p.Trimmed(p.Input.Duration))+slack:
		return badOutput(fmt.Sprintf("it is %.1f s long instead of %.1f s", out.Duration, want))
	}
	return nil
}

// checkVideo compares the video streams.
func checkVideo(p plan.Plan, out media.Info) error {
	film, ok := out.Video()
	if !ok || film.Codec != p.Video.Codec.ID {
		return badOutput("its video is not " + p.Video.Codec.ID)
	}
	w, h := p.Video.Size()
	if p.MustCopyVideo() {
		w, h = p.Video.Source.Size()
	}
	if outW, outH := film.Size(); outW != w || outH != h {
		return badOutput("its video has the wrong resolution")
	}
	if p.Video.BitDepth != 0 && film.Depth() != strconv.Itoa(p.Video.BitDepth) {
		return badOutput("its video has the wrong bit depth")
	}
	// The average frame rate of a second or less is unreliable.
	if p.Video.FPS != 0 && film.FPS != 0 && out.Duration > 1 && math.Abs(film.FPS/p.Video.FPS-1) > 0.05 {
		return badOutput(fmt.Sprintf("it has %.2f frames per second instead of %s", film.FPS, ffmpeg.Number(p.Video.FPS)))
	}
	return nil
}

func badOutput(why string) error {
	return &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The output does not match the request: " + why + "."}
}

func endsEarly(p plan.Plan, out media.Info) note.Note {
	return note.EndsEarly.With(note.Decimal(out.Duration, 1), note.Decimal(p.Duration(), 1))
}

// checkSounds returns [ffmpeg.ErrBadOutput] if an audio track is missing, or lacks its codec or what the user has asked for.
func checkSounds(p plan.Plan, out media.Info) error {
	want := p.Tracks.Sounds()
	got := slices.DeleteFunc(slices.Clone(out.Streams), func(s media.Stream) bool { return !s.IsAudio() })
	if len(want) > 0 && len(got) == 0 {
		return badOutput("its audio is not " + p.Audio.For(want[0]).Codec.ID)
	}
	if len(got) < len(want) {
		return badOutput(fmt.Sprintf("it has %d audio tracks instead of %d", len(got), len(want)))
	}
	for i, in := range want {
		a, sound := p.Audio.For(in), got[i]
		copied := p.Tracks.Copies(in) && (sound.Codec == in.Codec || in.Codec == "mp2" && sound.Codec == "mp3") // MP4 has one name for both
		switch {
		case !copied && (sound.Codec != a.Codec.ID || p.Audio.MustCopy(in)): // the node that joins segments does not know which tracks were mended
			return badOutput("its audio is not " + a.Codec.ID)
		case a.Channels != 0 && sound.Channels != a.Channels:
			return badOutput(fmt.Sprintf("its audio has %d channels instead of %d", sound.Channels, a.ChannelsOf(in)))
		case a.SampleRate != 0 && sound.SampleRate != a.SampleRate:
			return badOutput("its audio has the wrong sample rate")
		case a.BitDepth != 0 && sound.SampleFormat() != strconv.Itoa(a.BitDepth):
			return badOutput("its audio has the wrong bit depth")
		}
	}
	return nil
}
