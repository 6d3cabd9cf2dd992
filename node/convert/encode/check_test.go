package encode

import (
	"errors"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// filmWithGap returns a film of 4 s whose sound lacks the second second.
func filmWithGap(t testing.TB, name string, more ...string) string {
	return ffmpegtest.Make(t, name, append([]string{"-f", "lavfi", "-i", "color=s=32x32:r=5:d=4", "-f", "lavfi", "-i", "sine=d=4:r=16000",
		"-af", "aselect='not(between(t,1,2))'", "-c:v", "libx264", "-preset", "ultrafast", "-c:a", "aac"}, more...)...)
}

func TestCheckEncodesOnlyTheSoundThatHasAGap(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	for _, name := range []string{"gap.mkv", "gap.mp4"} {
		in := filmWithGap(t, name)
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
			Request: spectest.To("mp4", spec.Options{})}
		report, err := New(r).Convert(t.Context(), p, nil)
		if err != nil || report.Copied != (spec.Copying{Film: true}) || len(report.Notes) != 2 || !strings.Contains(note.Texts(report.Notes)[1], "gaps") {
			t.Errorf("%s: copied %+v, %q, %v", name, report.Copied, note.Texts(report.Notes), err)
		}
	}
}

func TestCheckRefusesSoundThatLostItsGap(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := filmWithGap(t, "gap.mkv")
	info := ffmpegtest.Probe(t, r, in)
	input, err := check.Describe(t.Context(), r, info, in)
	if err != nil {
		t.Fatal(err)
	}
	for _, format := range []string{"mp4", "mkv", "mp3", "flac"} {
		s := spectest.To(format, spec.Options{Copy: spec.CopyNever})
		args := []string{"-i", in, "-af", "asetpts=N/SR/TB,atrim=end=2.5", "-c:a", s.Audio.Codec.Encoder}
		if s.Format.Kind == media.Audio {
			args = append(args, "-vn")
		}
		p := Task{Params: ffmpeg.Params{Output: ffmpegtest.Make(t, "out."+format, args...), Info: info}, Request: s}
		a := newAttempt(p)
		err := New(r).check(a, &Report{}).compare(t.Context(), check.Comparison{Plan: a.plan, Kept: a.tracks, In: input})
		if !errors.Is(err, ffmpeg.ErrBadOutput) || !strings.Contains(err.Error(), "The audio track ends at 2.") {
			t.Errorf("%s: got %v, want %v and \"The audio track ends at 2.\" in it", format, err, ffmpeg.ErrBadOutput)
		}
	}
}

func TestCheckFindsAGapInAFragmentedFile(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := filmWithGap(t, "gap.mp4", "-movflags", "frag_keyframe+empty_moov")
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mkv", spec.Options{})}
	if report, err := New(r).Convert(t.Context(), p, nil); err != nil || report.Copied != (spec.Copying{Film: true}) {
		t.Errorf("copied %+v, %q, %v, want only the video copied", report.Copied, note.Texts(report.Notes), err)
	}
	if p.Request = spectest.To("mkv", spec.Options{Preset: "ultrafast"}); len(New(r).tracksToMend(t.Context(),
		newAttempt(p), check.Description{Info: p.Info})) != 1 {
		t.Error("the gap is not found before the video is encoded")
	}
}

func TestNotesAreEmptyIfLanguagesAreOnlySpelledDifferently(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	args := []string{"-f", "lavfi", "-i", "color=s=32x32:r=5:d=1", "-f", "lavfi", "-i", "sine=d=1", "-map", "0"}
	for i, code := range strings.Fields("cze deu ell fas fre isl nld rum slo zho de pt-BR") { // QuickTime spells all of them differently
		args = append(args, "-map", "1", "-metadata:s:a:"+strconv.Itoa(i), "language="+code)
	}
	in := ffmpegtest.Make(t, "in.mkv", args...)
	for _, format := range []string{"mov", "mp4"} {
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
			Request: spectest.To(format, spec.Options{Copy: spec.CopyNever})}
		if report, err := New(r).Convert(t.Context(), p, nil); err != nil || len(report.Notes) > 0 {
			t.Errorf("%s: got %q, %v, want none", format, note.Texts(report.Notes), err)
		}
	}
}

func TestCheckAcceptsTracksOfUnequalLength(t *testing.T) {
	suite.Long(t)
	const (
		late  = "V:red:d=30:r=5 -itsoffset 25 A:600"
		short = "V:red:d=6 A:600:d=6 A:300 -map 0 -map 1 -map 2"
	)
	for name, row := range map[string]struct {
		args    string
		to      spec.Request
		seconds float64
		notes   []string
	}{
		"late.mkv":   {late, spectest.To("flac", spec.Options{}), 2, nil},
		"short.mp4":  {short, spectest.To("mp4", spec.Options{From: 3}), 3, []string{"end before"}},
		"only.mkv":   {"V:red:d=6 A:600", spectest.To("webm", spec.Options{From: 3}), 3, []string{"end before"}},
		"live.mp4":   {short + " -movflags empty_moov", spectest.To("mkv", spec.Options{From: 3}), 3, nil},
		"longer.mp4": {"V:red A:600 A:300:d=3 -map 0 -map 1 -map 2", spectest.To("mkv", spec.Options{}), 3, []string{"video was copied", "audio was copied"}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.Slow(t)
			r, in := ffmpegtest.Runner(t), ffmpegtest.Recorded(t, name, 2, row.args)
			task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)}, Request: row.to}
			report, err := New(r).Convert(t.Context(), task, nil)
			if err != nil || !mediatest.Near(report.Output.Duration, row.seconds, 0.2) || len(report.Notes) != len(row.notes) {
				t.Fatalf("got %+v, %q, %v, want %.0f s and %q", report.Output, note.Texts(report.Notes), err, row.seconds, row.notes)
			}
			plantest.CheckPhrases(t, "notes", note.Texts(report.Notes), row.notes...)
		})
	}
}

func TestCheckAcceptsACopyWhoseSubtitleEndsLast(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, end := range []string{"00:02,700", "10:00,000"} {
		in := ffmpegtest.Recorded(t, "in.mkv", 2,
			"V:red A:600 -i "+mediatest.Write(t, "text", []byte("1\n00:00:01,000 --> 00:"+end+"\nLong\n"))+" -c:a aac -c:s srt")
		task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)},
			Request: spectest.To("mp4", spec.Options{})}
		report, err := New(r).Convert(t.Context(), task, nil)
		if err != nil || report.Copied != (spec.Copying{Film: true, Sound: true}) {
			t.Errorf("until %s: got %q, %v, want a copy", end, note.Texts(report.Notes), err)
		}
	}
}

func TestCheckAcceptsATrackWithNothingToPlay(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, row := range []struct{ name, tracks, options string }{
		{"it is empty", "-map 1 -map 1 -filter:a:1 atrim=start=100", `{}`},
		{"it ends before the range", "-map 1 -map 1 -filter:a:1 atrim=end=1", `{"from": 3}`},
		{"the only one ends before the range", "-map 1 -af atrim=end=1", `{"from": 3}`},
	} {
		in := ffmpegtest.Recorded(t, "in.mkv", 5, "V:red A:400 -c:a ac3 -map 0 "+row.tracks)
		p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Output: filepath.Join(t.TempDir(), "out")}}
		for i := range p.Info.Streams {
			p.Info.Streams[i].Traits = media.Traits{} // as below format level 9
		}
		var err error
		if p.Request, err = spec.NewRequest("mkv", []byte(row.options)); err != nil {
			t.Fatal(err)
		}
		if _, err := New(r).Convert(t.Context(), p, nil); err != nil {
			t.Errorf("%s: %v", row.name, err)
		}
	}
}
