package check

import (
	"errors"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestCheckOutputComparesWithTheRequest(t *testing.T) {
	var in, out media.Info
	for _, row := range []struct {
		name   string
		o      spec.Options
		change func()
		want   error
	}{
		{"everything fits", spec.Options{Channels: 2, FPS: 25, SizeMB: 5}, func() { out.Size = 5_000_000 }, nil},
		{"it is a byte too large", spec.Options{SizeMB: 5}, func() { out.Size = 5_000_001 }, ffmpeg.ErrBadOutput},
		{"the container differs", spec.Options{}, func() { out.Container = media.MOV }, ffmpeg.ErrBadOutput},
		{"the video codec differs", spec.Options{}, func() { out.Streams[0].Codec = "hevc" }, ffmpeg.ErrBadOutput},
		{"the audio codec differs", spec.Options{}, func() { out.Streams[1].Codec = "mp3" }, ffmpeg.ErrBadOutput},
		{"it has too many channels", spec.Options{Channels: 1}, func() {}, ffmpeg.ErrBadOutput},
		{"it has too few channels", spec.Options{Channels: 2}, func() { out.Streams[1].Channels = 1 }, ffmpeg.ErrBadOutput},
		{"the width differs", spec.Options{}, func() { out.Streams[0].Width += 2 }, ffmpeg.ErrBadOutput},
		{"the height differs", spec.Options{}, func() { out.Streams[0].Height -= 2 }, ffmpeg.ErrBadOutput},
		{"it was not scaled", spec.Options{Resolution: "360p"}, func() {}, ffmpeg.ErrBadOutput},
		{"a copy is still rotated", spec.Options{}, func() { in.Streams[0].Rotation, out.Streams[0].Rotation = 90, 90 }, nil},
		{"the frame rate is 4% high", spec.Options{FPS: 10}, func() { out.Streams[0].FPS = 10.4 }, nil},
		{"the frame rate is 6% high", spec.Options{FPS: 10}, func() { out.Streams[0].FPS = 10.6 }, ffmpeg.ErrBadOutput},
		{"the frame rate is 6% low", spec.Options{FPS: 10}, func() { out.Streams[0].FPS = 9.4 }, ffmpeg.ErrBadOutput},
		{"the frame rate is unknown", spec.Options{FPS: 10}, func() { out.Streams[0].FPS = 0 }, nil},
		{"a second has no reliable frame rate", spec.Options{FPS: 10, To: 1}, func() { out.Duration = 1 }, nil},
		{"half a second, 1% and a frame may be missing", spec.Options{}, func() { out.Duration = 98.47 }, nil},
		{"more is missing", spec.Options{}, func() { out.Duration = 98.45 }, ffmpeg.ErrShort},
		{"a frame of unknown length does not count", spec.Options{}, func() { in.Streams[0].FPS, out.Duration = 0, 98.47 }, ffmpeg.ErrShort},
		{"it is a little longer", spec.Options{}, func() { out.Duration = 101.53 }, nil},
		{"it is too long", spec.Options{}, func() { out.Duration = 101.55 }, ffmpeg.ErrBadOutput},
		{"it is as long as the input's container", spec.Options{}, func() { in.Streams[0].Duration, in.Streams[1].Duration = 50, 50 }, nil},
		{"it was trimmed", spec.Options{From: 10, To: 40}, func() { out.Duration = 30 }, nil},
		{"it was not trimmed", spec.Options{From: 10, To: 40}, func() {}, ffmpeg.ErrBadOutput},
		{"the input's duration is an estimate", spec.Options{}, func() { in.Estimated, out.Duration = true, 50 }, nil},
		{"the input's duration is unknown", spec.Options{}, func() { in.Duration = 0 }, nil},
	} {
		in, _ = plantest.Feature720(100)
		out, _ = plantest.Feature720(100)
		row.change()
		if err := Output(plan.New(spectest.To("mkv", row.o), in), out); !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, err, row.want)
		}
	}
}

func TestCheckOutputFindsWhatIsMissing(t *testing.T) {
	film := func(seconds float64, sounds int) media.Info {
		info := media.Info{Container: media.MOV, Kind: media.Video, Duration: seconds,
			Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 640, Height: 360, FPS: 25, Duration: seconds}}}
		for range sounds {
			info.Streams = append(info.Streams, media.Stream{Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Duration: seconds})
		}
		return info
	}
	for _, row := range []struct {
		name string
		out  media.Info
		want error
	}{
		{"all of it", film(100, 2), nil},
		{"all but the last second", film(99, 2), nil},
		{"all but the last two seconds", film(98, 2), ffmpeg.ErrShort},
		{"two seconds more", film(102, 2), ffmpeg.ErrBadOutput},
		{"one of two sound tracks", film(100, 1), ffmpeg.ErrBadOutput},
	} {
		if err := Output(plan.New(spectest.To("mp4", spec.Options{}), film(100, 2)), row.out); !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, err, row.want)
		}
	}
}

func TestCheckOutputFindsTheWrongFile(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Probe(t, r, ffmpegtest.Film(t))
	tone := ffmpegtest.Probe(t, r, ffmpegtest.Song(t))
	if err := Output(plan.New(spectest.To("mp4", spec.Options{}), in), in); err != nil {
		t.Errorf("a film as itself: %v", err)
	}
	silent := in
	silent.Streams = in.Streams[:1]
	small := in
	small.Streams = append([]media.Stream{}, in.Streams...)
	small.Streams[0].Width = 100
	long := in
	long.Duration = 20
	for name, row := range map[string]struct {
		out    media.Info
		format string
		o      spec.Options
	}{
		"a song for a film":   {tone, "mp4", spec.Options{}},
		"mp4 for mkv":         {in, "mkv", spec.Options{}},
		"h264 for hevc":       {in, "mp4", spec.Options{VideoCodec: "libx265"}},
		"a silent film":       {silent, "mp4", spec.Options{}},
		"another size":        {small, "mp4", spec.Options{}},
		"ten times too long":  {long, "mp4", spec.Options{}},
		"mp3 for flac":        {tone, "flac", spec.Options{}},
		"a film for a sound":  {in, "m4a", spec.Options{}},
		"nothing for a sound": {media.Info{}, "mp3", spec.Options{}},
	} {
		if err := Output(plan.New(spectest.To(row.format, row.o), in), row.out); !errors.Is(err, ffmpeg.ErrBadOutput) {
			t.Errorf("%s: got %v, want %v", name, err, ffmpeg.ErrBadOutput)
		}
	}
}
