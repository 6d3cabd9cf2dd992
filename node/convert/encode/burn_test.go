package encode

import (
	"encoding/binary"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// whiteBoxPGS returns Blu-ray subtitles for 160×120 pixels with a box near the bottom. Times are in milliseconds.
func whiteBoxPGS(from, to uint32) (file []byte) {
	add := func(at uint32, kind byte, body ...byte) {
		file = append(append(binary.BigEndian.AppendUint32(append(file, "PG"...), at*90), 0, 0, 0, 0, kind, 0, byte(len(body))), body...)
	}
	rows := slices.Repeat([]byte{0, 0x80 | 40, 1, 0, 0}, 8)
	add(from, 0x16, 0, 160, 0, 120, 0x10, 0, 0, 0x80, 0, 0, 1, 0, 0, 0, 0, 0, 60, 0, 108)
	add(from, 0x14, 0, 0, 1, 235, 128, 128, 255)
	add(from, 0x15, append([]byte{0, 0, 0, 0xc0, 0, 0, byte(len(rows) + 4), 0, 40, 0, 8}, rows...)...)
	add(from, 0x80)
	add(to, 0x16, 0, 160, 0, 120, 0x10, 0, 1, 0, 0, 0, 0)
	add(to, 0x80)
	return file
}

// The subtitle spans three segments, and lies in the margin that is cropped.
func TestBurnShowsSubtitlesOnTimeWholeAndInSegments(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	text, bitmap := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,750 --> 00:00:02,350\nHello ███\n")), mediatest.Write(t, "s.sup", whiteBoxPGS(750, 2350))
	for _, row := range []struct {
		file, subtitles, codec string
		o                      spec.Options
	}{
		{"srt.mkv", text, "copy", spec.Options{}},
		{"ass.mkv", text, "ass", spec.Options{From: 1, VideoBitrate: 200_000}},
		{"text.mp4", text, "mov_text", spec.Options{VideoCodec: spec.AnyAV1, VideoBitDepth: 10}},
		{"pgs.mkv", bitmap, "copy", spec.Options{VideoCodec: spec.AnyAV1, VideoBitDepth: 10}},
		{"dvd.mkv", bitmap, "dvdsub", spec.Options{}},
	} {
		t.Run(row.file, func(t *testing.T) {
			suite.LongExcept(t, "srt.mkv", "pgs.mkv")
			ends := "-nofix_sub_duration"
			if row.codec == "dvdsub" { // PGS has no durations
				ends = "-fix_sub_duration"
			}
			in := ffmpegtest.Make(t, row.file, "-copyts", "-f", "lavfi", "-i", "color=size=160x120:rate=10:duration=3", ends, "-i", row.subtitles,
				"-f", "lavfi", "-i", "sine=duration=3", "-map", "0", "-map", "1", "-map", "2", "-c:v", "mpeg4", "-g", "10", "-c:a", "alac", "-c:s", row.codec)
			row.o.BurnSubtitles, row.o.Crop, row.o.Preset = "1", "0:16:0:0", "ultrafast"
			s := spectest.To("mp4", row.o)
			if err := r.CheckEncoders(s.Encoders()); err != nil {
				t.Skip(err)
			}
			for _, out := range bothWays(t, r, in, s) {
				all, _ := grey(t, r, out)
				got := ""
				for _, frame := range all {
					got += map[bool]string{true: "#", false: "."}[slices.Max(frame) > 100]
				}
				if want := "........################......"[int(row.o.From*10):]; got != want {
					t.Errorf("%s: got %s, want %s", out, got, want)
				}
			}
		})
	}
}

func TestBurnAcceptsAnEmptyTrack(t *testing.T) {
	suite.Slow(t)
	r, late := ffmpegtest.Runner(t), mediatest.Write(t, "s.srt", []byte("1\n00:00:09,000 --> 00:00:10,000\nLate\n"))
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=size=320x240:duration=0.2", "-i", late, "-t", "1", "-c:v", "mpeg4", "-c:s", "copy")
	if all, _ := grey(t, r, convertedTo(t, r, in, "mp4", spec.Options{BurnSubtitles: "1"})); slices.Max(slices.Concat(all...)) > 10 {
		t.Error("got text, want a black video")
	}
}

func TestBitmapSubtitlesDoNotPreventSplitting(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for _, tracks := range []int{1, 32} {
		in := ffmpegtest.Make(t, "in.mkv", slices.Concat(
			[]string{"-f", "lavfi", "-i", "color=size=160x120:rate=10:duration=2", "-i", mediatest.Write(t, "s.sup", whiteBoxPGS(0, 1500)), "-map", "0"},
			slices.Repeat([]string{"-map", "1"}, tracks), []string{"-c:v", "mpeg4", "-g", "10", "-c:s", "copy"})...)
		for _, out := range bothWays(t, r, in, spectest.To("mkv", spec.Options{VideoCodec: "h264", Preset: "ultrafast"})) {
			if got := countStreams(ffmpegtest.Probe(t, r, out), "subtitle"); got != tracks {
				t.Errorf("got %d subtitle tracks, want %d", got, tracks)
			}
		}
	}
}
