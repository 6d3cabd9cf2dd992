package ffmpeg

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestBurnChoosesItsTrack(t *testing.T) {
	info, _ := feature720(1)
	info.Streams = info.Streams[:1]
	for i, traits := range []media.Traits{{Forced: true}, {HearingImpaired: true}, {}, {}} {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "subtitle", Codec: "subrip", Language: "ger", Default: true, Traits: traits})
	}
	for asked, want := range map[string]int{"deu": 3, "forced": 1, "4": 4, "5": 0, "en": 0} {
		s := to("mkv", Options{BurnSubtitles: asked})
		got, _ := s.burnedTrack(info)
		if err := s.Check(info); got.Index != want || strings.Contains(fmt.Sprint(err), "1 (de), 2 (de)") != (want == 0) {
			t.Errorf("%s: got track %d, %v, want %d", asked, got.Index, err, want)
		}
		if kept := s.mapStreams(info).Subtitles; want != 0 && (len(kept) != 3 || kept[0].Default || len(s.Notes(info)) > 0) {
			t.Errorf("%s: got %+v, want three tracks that are off, and no notes", asked, kept)
		}
	}
}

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
	r := newRunner(t, Limits{})
	text, bitmap := writeFile(t, "s.srt", []byte("1\n00:00:00,750 --> 00:00:02,350\nHello ███\n")), writeFile(t, "s.sup", whiteBoxPGS(750, 2350))
	for _, row := range []struct {
		file, subtitles, codec string
		o                      Options
	}{
		{"srt.mkv", text, "copy", Options{}},
		{"ass.mkv", text, "ass", Options{From: 1, VideoBitrate: 200_000}},
		{"text.mp4", text, "mov_text", Options{VideoCodec: anyAV1, VideoBitDepth: 10}},
		{"pgs.mkv", bitmap, "copy", Options{VideoCodec: anyAV1, VideoBitDepth: 10}},
		{"dvd.mkv", bitmap, "dvdsub", Options{}},
	} {
		t.Run(row.file, func(t *testing.T) {
			suite.LongExcept(t, "srt.mkv", "pgs.mkv")
			ends := "-nofix_sub_duration"
			if row.codec == "dvdsub" { // PGS has no durations
				ends = "-fix_sub_duration"
			}
			in := makeMedia(t, row.file, "-copyts", "-f", "lavfi", "-i", "color=size=160x120:rate=10:duration=3", ends, "-i", row.subtitles,
				"-f", "lavfi", "-i", "sine=duration=3", "-map", "0", "-map", "1", "-map", "2", "-c:v", "mpeg4", "-g", "10", "-c:a", "alac", "-c:s", row.codec)
			row.o.BurnSubtitles, row.o.Crop, row.o.Preset = "1", "0:16:0:0", "ultrafast"
			s := to("mp4", row.o)
			if err := r.CanConvert(s); err != nil {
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
	r, late := newRunner(t, Limits{}), writeFile(t, "s.srt", []byte("1\n00:00:09,000 --> 00:00:10,000\nLate\n"))
	in := makeMedia(t, "in.mkv", "-f", "lavfi", "-i", "color=size=320x240:duration=0.2", "-i", late, "-t", "1", "-c:v", "mpeg4", "-c:s", "copy")
	if all, _ := grey(t, r, convertedTo(t, r, in, "mp4", Options{BurnSubtitles: "1"})); slices.Max(slices.Concat(all...)) > 10 {
		t.Error("got text, want a black video")
	}
}

func TestBitmapSubtitlesDoNotPreventSplitting(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, tracks := range []int{1, 32} {
		in := makeMedia(t, "in.mkv", slices.Concat(
			[]string{"-f", "lavfi", "-i", "color=size=160x120:rate=10:duration=2", "-i", writeFile(t, "s.sup", whiteBoxPGS(0, 1500)), "-map", "0"},
			slices.Repeat([]string{"-map", "1"}, tracks), []string{"-c:v", "mpeg4", "-g", "10", "-c:s", "copy"})...)
		for _, out := range bothWays(t, r, in, to("mkv", Options{VideoCodec: "h264", Preset: "ultrafast"})) {
			if got := len(subtitleTracks(probe(t, r, out))); got != tracks {
				t.Errorf("got %d subtitle tracks, want %d", got, tracks)
			}
		}
	}
}
