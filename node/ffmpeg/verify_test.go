package ffmpeg

import (
	"errors"
	"testing"

	"malla/node/media"
)

func TestCheckOutputComparesWithTheRequest(t *testing.T) {
	var in, out media.Info
	for _, row := range []struct {
		name   string
		o      Options
		change func()
		want   error
	}{
		{"everything fits", Options{Channels: 2, FPS: 25, SizeMB: 5}, func() { out.Size = 5_000_000 }, nil},
		{"it is a byte too large", Options{SizeMB: 5}, func() { out.Size = 5_000_001 }, ErrBadOutput},
		{"the container differs", Options{}, func() { out.Container = media.MOV }, ErrBadOutput},
		{"the video codec differs", Options{}, func() { out.Streams[0].Codec = "hevc" }, ErrBadOutput},
		{"the audio codec differs", Options{}, func() { out.Streams[1].Codec = "mp3" }, ErrBadOutput},
		{"it has too many channels", Options{Channels: 1}, func() {}, ErrBadOutput},
		{"it has too few channels", Options{Channels: 2}, func() { out.Streams[1].Channels = 1 }, ErrBadOutput},
		{"the width differs", Options{}, func() { out.Streams[0].Width += 2 }, ErrBadOutput},
		{"the height differs", Options{}, func() { out.Streams[0].Height -= 2 }, ErrBadOutput},
		{"it was not scaled", Options{Resolution: "360p"}, func() {}, ErrBadOutput},
		{"a copy is still rotated", Options{}, func() { in.Streams[0].Rotation, out.Streams[0].Rotation = 90, 90 }, nil},
		{"the frame rate is 4% high", Options{FPS: 10}, func() { out.Streams[0].FPS = 10.4 }, nil},
		{"the frame rate is 6% high", Options{FPS: 10}, func() { out.Streams[0].FPS = 10.6 }, ErrBadOutput},
		{"the frame rate is 6% low", Options{FPS: 10}, func() { out.Streams[0].FPS = 9.4 }, ErrBadOutput},
		{"the frame rate is unknown", Options{FPS: 10}, func() { out.Streams[0].FPS = 0 }, nil},
		{"a second has no reliable frame rate", Options{FPS: 10, To: 1}, func() { out.Duration = 1 }, nil},
		{"half a second, 1% and a frame may be missing", Options{}, func() { out.Duration = 98.47 }, nil},
		{"more is missing", Options{}, func() { out.Duration = 98.45 }, ErrShort},
		{"a frame of unknown length does not count", Options{}, func() { in.Streams[0].FPS, out.Duration = 0, 98.47 }, ErrShort},
		{"it is a little longer", Options{}, func() { out.Duration = 101.53 }, nil},
		{"it is too long", Options{}, func() { out.Duration = 101.55 }, ErrBadOutput},
		{"it is as long as the input's container", Options{}, func() { in.Streams[0].Duration, in.Streams[1].Duration = 50, 50 }, nil},
		{"it was trimmed", Options{From: 10, To: 40}, func() { out.Duration = 30 }, nil},
		{"it was not trimmed", Options{From: 10, To: 40}, func() {}, ErrBadOutput},
		{"the input's duration is an estimate", Options{}, func() { in.Estimated, out.Duration = true, 50 }, nil},
		{"the input's duration is unknown", Options{}, func() { in.Duration = 0 }, nil},
	} {
		in, _ = feature720(100)
		out, _ = feature720(100)
		row.change()
		if err := to("mkv", row.o).CheckOutput(in, out); !errors.Is(err, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, err, row.want)
		}
	}
}

func TestCheckOutputExpectsTheLengthOfTheConvertedStreams(t *testing.T) {
	for _, row := range []struct {
		name         string
		streams      [][2]float64 // start and duration of video and audio, in a file of 100 s
		video, audio float64      // seconds of each kind of output
	}{
		{"the audio starts and ends later", [][2]float64{{2, 30}, {5, 40}}, 43, 40},
		{"the video starts and ends later", [][2]float64{{7, 30}, {3, 20}}, 34, 20},
		{"there is no audio", [][2]float64{{7, 30}}, 30, 100},
		{"the video has no duration", [][2]float64{{7, 0}, {3, 20}}, 100, 20},
		{"the audio has no duration", [][2]float64{{7, 30}, {3, 0}}, 100, 100},
	} {
		in, _ := feature720(100)
		in.Streams = in.Streams[:len(row.streams)]
		for i, s := range row.streams {
			in.Streams[i].Start, in.Streams[i].Duration = s[0], s[1]
		}
		if v, a := expected(in, to("mp4", Options{})), expected(in, to("mp3", Options{})); v != row.video || a != row.audio {
			t.Errorf("%s: got %v s and %v s, want %v s and %v s", row.name, v, a, row.video, row.audio)
		}
	}
}
