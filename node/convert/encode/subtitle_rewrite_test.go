package encode

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/subtitles/subtitlestest"
)

// captionedVideo makes a video that shows HELLO from 1 s to 3 s. It is encoded with B-frames, so
// the letters are stored out of order. The later pairs of bytes are sent meanwhile.
func captionedVideo(t *testing.T, name, encoder string, later ...string) string {
	said := map[int]string{10: "\x94\x20", 11: "\x94\x70", 12: "\xc8\x45", 13: "\x4c\x4c", 14: "\x4f\x80", 30: "\x94\x2f", 31: "\x94\x2f", 90: "\x94\x2c"}
	for i, pair := range later {
		said[40+i] = pair
	}
	delimiter := []byte("\x00\x00\x00\x01\x09")
	frames := bytes.Split(mediatest.Read(t, ffmpegtest.Make(t, "plain.h264", "-f", "lavfi", "-i", "color=size=64x48:rate=30:duration=4",
		"-preset", "ultrafast", "-x264-params", "aud=1")), delimiter)
	for n, frame := range frames[1:] {
		frames[1+n] = slices.Concat(frame[:1],
			[]byte("\x00\x00\x01\x06\x04\x0e\xb5\x00\x31GA94\x03\x41\xff\xfc"+(said[n] + "\x80\x80")[:2]+"\xff\x80"), frame[1:])
	}
	return ffmpegtest.Make(t, name, "-r", "30", "-i", mediatest.Write(t, "cc.h264", bytes.Join(frames, delimiter)),
		"-f", "lavfi", "-i", "sine=duration=4", "-c:v", encoder, "-bf", "2", "-g", "60")
}

func TestSubtitlesFromEveryCaptionChannel(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r, in := ffmpegtest.Runner(t), captionedVideo(t, "in.mp4", "libx264", "\x1c\x29", "HO", "LA")
	requests := []spec.Request{spectest.To("mp4", spec.Options{VideoCodec: spec.MPEG4.Name}),
		spectest.To("webm", spec.Options{}), spectest.To("mkv", spec.Options{VideoCodec: spec.MPEG4.Name})}
	for _, c := range suite.Size(requests[:1], requests) {
		for _, out := range bothWays(t, r, in, c) {
			tracks, data := ffmpegtest.Probe(t, r, out).TextTracks(), string(mediatest.Read(t, out))
			if len(tracks) != 2 || tracks[1].Title != "CC 2" || !strings.Contains(data, "HELLO") || !strings.Contains(data, "HOLA") {
				t.Errorf("%s: got %+v, want both channels", filepath.Base(out), tracks)
			}
			if last := ffmpegtest.Probe(t, r, out); last.Duration > 4.2 || last.Main().Outlasted {
				t.Errorf("%s: a caption outlasts the film", filepath.Base(out))
			}
		}
	}
}

func TestSubtitlesKeepTheirTextAndColours(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	const event, red = "Dialogue: 0,0:00:05.00,0:00:06.00,Default,,0,0,0,,", "1\n00:00:01,000 --> 00:00:02,000\n<font color=\"#fe1234\">Red</font> white\n\n"
	for _, row := range []struct{ format, text, to, want string }{
		{"ass", subtitlestest.Signs["ass"] + event + "<In French> rock&notroll {\n", "mp4", "<In French> rock&notroll {"},
		{"ass", subtitlestest.Signs["ass"] + event + `00:00:01,000 --> 00:00:02,000\N1984` + "\n", "mp4", "00:00:01,000 --> 00:00:02,000\n1984"},
		{"webvtt", subtitlestest.Signs["webvtt"] + "\n00:05.000 --> 00:06.000\n&lt;b&gt; &amp;lt;\n", "mp4", "<b> &lt;"},
		{"webvtt", subtitlestest.Signs["webvtt"] + "\n00:05.000 --> 00:06.000\n&lt;b&gt; &amp;lt;\n", "webm", "&lt;b&gt; &amp;lt;"},
		{"srt", red, "mp4", "\xfe\x12\x34\xff"}, {"srt", red, "mov", "Red white"}, {"srt", red, "webm", "lost their colours"},
	} {
		in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=size=64x48:rate=2:duration=6", "-f", row.format,
			"-i", mediatest.Write(t, "text", []byte(row.text)), "-c:v", "mpeg4", "-c:s", "copy")
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)},
			Request: spectest.To(row.to, spec.Options{})}
		if report, err := New(r).Convert(t.Context(), p, nil); err != nil ||
			!strings.Contains(fmt.Sprint(note.Texts(report.Notes), string(mediatest.Read(t, p.Output))), row.want) {
			t.Errorf("%s to %s lacks %q: %q, %v", row.format, row.to, row.want, note.Texts(report.Notes), err)
		}
	}
}

func TestSubtitlesOfOrdinaryFilmsAreNotReadTwice(t *testing.T) {
	in := check.Description{Times: []media.TrackTimes{{Cues: []media.Period{{From: 1, To: 2}, {From: 2, To: 3}}}}}
	sub := plan.Track{Stream: media.Stream{Codec: "subrip"}, Encoder: "mov_text"}
	if mayNeedRewrite(sub, in) {
		t.Error("plain subtitles are extracted first")
	}
	if in.Times[0].Cues[0].To = 2.5; !mayNeedRewrite(sub, in) {
		t.Error("overlapping subtitles are left to FFmpeg")
	}
}
