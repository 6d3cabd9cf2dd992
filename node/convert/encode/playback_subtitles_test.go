package encode_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
	"malla/node/subtitles"
	"malla/node/subtitles/subtitlestest"
)

// onlyCues returns the only text track of a file.
func onlyCues(t *testing.T, r *ffmpeg.Runner, path string) (media.Stream, []subtitles.Cue) {
	t.Helper()
	info := ffmpegtest.Probe(t, r, path)
	all, err := transcode.New(r).Captions(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info})
	if err != nil || len(all) != 1 {
		t.Fatalf("%s: got %d tracks, want 1: %v%s", filepath.Base(path), len(all), err, ffmpegtest.Details(err))
	}
	track := info.TextTracks()[0]
	return track, all[track.Index]
}

func TestSubtitlesKeepTimesPlacesAndFlags(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for format, text := range subtitlestest.Signs {
		in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=size=64x48:rate=10:duration=6",
			"-f", "lavfi", "-i", "sine=duration=6", "-f", format, "-i", mediatest.Write(t, "signs", []byte(text)),
			"-c:v", "mpeg4", "-g", "30", "-c:s", "copy", "-metadata:s:s", "language=spa", "-disposition:s", "forced+hearing_impaired")
		rows := []struct {
			to   spec.Request
			want string
		}{
			{spectest.To("mp4", spec.Options{}), subtitlestest.SignsJoined}, {spectest.To("webm", spec.Options{}), subtitlestest.SignsPlaced},
			{spectest.To("mkv", spec.Options{}), subtitlestest.SignsPlaced},
			{spectest.To("webm", spec.Options{From: 2, To: 5}), "1-2 Tea &amp; <i>rolls</i>"},
		}
		for _, row := range suite.Size(rows[:1], rows) {
			for _, out := range encode.BothWays(t, r, in, row.to) {
				if s, cues := onlyCues(t, r, out); subtitlestest.CueList(cues) != row.want || s.Language != "spa" || !s.Forced || !s.HearingImpaired {
					t.Errorf("%s in %s: got %s (%s, %s), want %s", format, filepath.Base(out), subtitlestest.CueList(cues), s.Language, s.Encode(), row.want)
				}
			}
		}
	}
}

func TestSubtitlesFromClosedCaptions(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, encoder := range map[string]string{"in.ts": "mpeg2video", "in.mp4": "libx264"} {
		in := encode.CaptionedVideo(t, name, encoder)
		wantHello := func(at float64, paths ...string) {
			t.Helper()
			for _, path := range paths {
				if _, c := onlyCues(t, r, path); len(c) != 1 || c[0].Text != "HELLO" ||
					!mediatest.Near(c[0].From.Seconds(), at, 0.05) || !mediatest.Near(c[0].To.Seconds(), at+2, 0.05) {
					t.Errorf("%s as %s: got %v, want HELLO at %v s", name, filepath.Base(path), c, at)
				}
			}
		}
		p := ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "remuxed"), Info: ffmpegtest.Probe(t, r, in)}
		if _, err := transcode.New(r).Remux(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		wantHello(1, in, p.Output)
		requests := []spec.Request{
			spectest.To("mp4", spec.Options{Copy: spec.CopyNever}), spectest.To("webm", spec.Options{From: 0.5}),
			spectest.To("webm", spec.Options{}), spectest.To("mp4", spec.Options{FPS: 24}),
			spectest.To("mkv", spec.Options{VideoCodec: spec.X265.Name}),
		}
		for _, c := range suite.Size(requests[:2], requests) {
			wantHello(1-c.From, encode.BothWays(t, r, in, c)...)
		}
		for format, lost := range map[string]bool{"webm": false, "avi": true} {
			task := encode.Task{Params: p, Request: spectest.To(format, spec.Options{})}
			if report, err := encode.New(r).Convert(t.Context(), task, nil); err != nil ||
				strings.Contains(fmt.Sprint(note.Texts(report.Notes)), "captions") != lost {
				t.Errorf("%s: got the notes %q, %v", format, note.Texts(report.Notes), err)
			}
		}
	}
}
