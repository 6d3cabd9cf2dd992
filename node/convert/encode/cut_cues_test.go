package encode

import (
	"cmp"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTrimNotesOnlySubtitlesThatItCuts(t *testing.T) {
	suite.Slow(t)
	text, bitmap := beepText(t), mediatest.Write(t, "beep.sup", whiteBoxPGS(2000, 2400))
	coloured := mediatest.Write(t, "red.srt", []byte("1\n00:00:00,200 --> 00:00:00,600\n<font color=\"red\">Red</font>\n\n2\n00:00:02,000 --> 00:00:02,400\nBeep\n"))
	const cut = "cues_outside_range"
	for _, row := range []struct {
		name, file, codec, container, format string
		from, to                             float64
		notes                                string
	}{
		{name: "text between the cuts", file: text, from: 1, to: 3},
		{name: "text at the start", file: text, from: 2.2, notes: cut},
		{name: "text at the end", file: text, to: 2.2, notes: cut},
		{name: "text that ends at the cut", file: text, from: 2.4},
		{name: "text that begins at the cut", file: text, from: 2},
		{name: "text of an MP4", file: text, codec: "mov_text", container: "mp4", from: 2.2, notes: cut},
		{name: "colours before the cut", file: coloured, format: "webm", from: 1},
		{name: "Blu-ray at the start", file: bitmap, from: 2.2, notes: cut},
		{name: "Blu-ray before the start", file: bitmap, from: 2.6},
		{name: "Blu-ray at the end", file: bitmap, to: 2.2},
		{name: "TV at the start", file: bitmap, codec: "dvbsub", container: "ts", from: 2.2, notes: cut},
		{name: "TV between the cuts", file: bitmap, codec: "dvbsub", container: "ts", from: 1, to: 3},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "text_between_the_cuts", "Blu-ray_at_the_start")
			t.Parallel()
			in := ffmpegtest.Make(t, "in."+cmp.Or(row.container, "mkv"), "-copyts", "-i", shortVideo(t), "-i", row.file,
				"-map", "0", "-map", "1", "-c:v", "copy", "-c:s", cmp.Or(row.codec, "copy"))
			options := spec.Options{From: row.from, To: row.to, Preset: "ultrafast"}
			if _, _, codes, err := notesOf(t, ffmpegtest.Runner(t), in, cmp.Or(row.format, "mkv"), options); err != nil || codes != row.notes {
				t.Errorf("got the notes %q, %v, want %q", codes, err, row.notes)
			}
		})
	}
}

func TestTrimKeepsTheNumbersOfAudioTracks(t *testing.T) {
	suite.Slow(t)
	in := ffmpegtest.Make(t, "in.mkv", "-i", shortVideo(t), "-f", "lavfi", "-i", "sine=d=0.5", "-f", "lavfi", "-i", "sine=d=4",
		"-map", "0", "-map", "1", "-map", "2", "-map", "2", "-c:v", "copy", "-c:a", "ac3", "-metadata:s:a:1", "language=spa", "-metadata:s:a:2", "language=fre")
	report, _, codes, err := notesOf(t, ffmpegtest.Runner(t), in, "mkv", spec.Options{From: 3, Audio: "2", Preset: "ultrafast"})
	if sound, _ := report.Output.Audio(); err != nil || sound.Language != "spa" || codes != "" {
		t.Errorf("got the track %q with the notes %q, %v, want spa without a note about the first, which has ended", sound.Language, codes, err)
	}
}

func TestTrimBetweenFramesIsSplitDespiteATimecode(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mov", "-i", shortVideo(t), "-c", "copy", "-timecode", "01:02:03:04")
	results := resultsOf(t, r, taskFor(t, in, "mp4", spec.Options{From: 1.03, To: 2.2, Preset: "ultrafast"}))
	if len(results) != 2 {
		t.Fatal("got only a whole result, want a split one too")
	}
	sameFilm(t, r, results[0].path, results[1].path)
}
