package encode

import (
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
)

// packets are the hashes of a stream's packets, in order.
func packets(t *testing.T, path, stream string) string {
	t.Helper()
	sums := ffmpegtest.Make(t, "sums.txt", "-i", path, "-map", "0:"+stream+":0", "-c", "copy", "-bsf:v", "h264_mp4toannexb", "-f", "framehash", "-hash", "md5")
	var b strings.Builder
	for line := range strings.Lines(string(mediatest.Read(t, sums))) {
		if fields := strings.Split(line, ","); len(fields) > 5 {
			b.WriteString(strings.TrimSpace(fields[5]) + "\n")
		}
	}
	return b.String()
}

// h264Film is a film of one second in MP4 with sound in AAC.
func h264Film(t *testing.T) string {
	return ffmpegtest.Make(t, "film.mp4", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=1",
		"-f", "lavfi", "-i", "sine=duration=1:sample_rate=48000",
		"-c:v", "libx264", "-preset", "ultrafast", "-g", "10", "-pix_fmt", "yuv420p", "-c:a", "aac", "-threads", "1")
}

func TestStreamCopyHasTheSamePackets(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := h264Film(t)
	info := ffmpegtest.Probe(t, r, in)
	for _, format := range []string{"mp4", "mkv", "mov"} {
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, Threads: 1},
			Request: spectest.To(format, spec.Options{})}
		report, err := New(r).Convert(t.Context(), p, nil)
		if err != nil {
			t.Fatalf("%s: %v%s", format, err, ffmpegtest.Details(err))
		}
		if report.Copied != (spec.Copying{Film: true, Sound: true}) || !slices.Contains(note.Texts(report.Notes), "The video was copied without encoding.") {
			t.Errorf("%s: %+v", format, report)
		}
		if err := check.Output(plan.New(spectest.To(format, spec.Options{}), info), ffmpegtest.Probe(t, r, p.Output)); err != nil {
			t.Errorf("%s: %v", format, err)
		}
		if packets(t, in, "v") != packets(t, p.Output, "v") {
			t.Errorf("%s: other packets", format)
		}
		p.Request, p.Output = spectest.To(format, spec.Options{Copy: spec.CopyNever}), filepath.Join(t.TempDir(), "encoded")
		if report, err = New(r).Convert(t.Context(), p, nil); err != nil ||
			report.Copied != (spec.Copying{}) || packets(t, in, "v") == packets(t, p.Output, "v") {
			t.Errorf("%s: copied in spite of never: %v", format, err)
		}
	}
}

func TestSongsAreCopied(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, encoder := range map[string]string{"a.mp3": "libmp3lame", "a.flac": "flac",
		"a.wav": "pcm_s16le", "a.ogg": "libvorbis", "a.m4a": "aac", "a.aac": "aac"} {
		in := ffmpegtest.Make(t, name, ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", encoder, "-metadata", "title=Tone")...)
		format := filepath.Ext(name)[1:]
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
			Request: spectest.To(format, spec.Options{})}
		report, err := New(r).Convert(t.Context(), p, nil)
		if err != nil || !report.Copied.Sound {
			t.Errorf("%s: %+v %v, want Copied.Sound true", name, report, err)
			continue
		}
		a := ffmpegtest.Make(t, "a.raw", "-i", in, "-f", "s16le")
		b := ffmpegtest.Make(t, "b.raw", "-i", p.Output, "-f", "s16le")
		if string(mediatest.Read(t, a)) != string(mediatest.Read(t, b)) {
			t.Errorf("%s: the copy sounds otherwise", name)
		}
	}
}

func TestFilmCopiedAndSoundEncoded(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", "-i", h264Film(t), "-c:v", "copy", "-c:a", "libvorbis")
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mp4", spec.Options{})}
	report, err := New(r).Convert(t.Context(), p, nil)
	if want := (spec.Copying{Film: true}); err != nil || report.Copied != want {
		t.Fatalf("%+v %v, want Copied %+v", report, err, want)
	}
	if sound, _ := ffmpegtest.Probe(t, r, p.Output).Audio(); sound.Codec != "aac" || packets(t, in, "v") != packets(t, p.Output, "v") {
		t.Errorf("sound %+v", sound)
	}
}

// A clip that was cut without encoding hides pictures behind an edit list.
func TestStreamCopyThatWouldShowHiddenFramesIsEncoded(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "clip.mp4", "-ss", "0.3", "-i", h264Film(t), "-c", "copy")
	info := ffmpegtest.Probe(t, r, in)
	for format, copied := range map[string]bool{"mkv": false, "mov": true} {
		last := 0.0
		p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, Threads: 1},
			Request: spectest.To(format, spec.Options{})}
		report, err := New(r).Convert(t.Context(), p, func(p ffmpeg.Progress) {
			if p.Fraction < last {
				t.Errorf("progress falls from %v to %v", last, p.Fraction)
			}
			last = p.Fraction
		})
		if err != nil {
			t.Fatalf("%s: %v%s", format, err, ffmpegtest.Details(err))
		}
		if report.Copied.Film != copied || last != 1 ||
			copied == slices.ContainsFunc(note.Texts(report.Notes), func(n string) bool { return strings.Contains(n, "failed") }) {
			t.Errorf("%s: %+v", format, report)
		}
		frames := strings.Count(string(mediatest.Read(t, ffmpegtest.Make(t, "f.txt", "-i", p.Output, "-map", "0:v", "-f", "framemd5"))), "\n0,")
		want := strings.Count(string(mediatest.Read(t, ffmpegtest.Make(t, "f.txt", "-i", in, "-map", "0:v", "-f", "framemd5"))), "\n0,")
		if frames != want {
			t.Errorf("%s: %d pictures instead of %d", format, frames, want)
		}
	}
}

func TestRotationStaysInACopy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := mediatest.Write(t, "r.mp4", mediatest.Turned(mediatest.Read(t, h264Film(t))))
	info := ffmpegtest.Probe(t, r, in)
	film, _ := info.Video()
	for format, want := range map[string]media.Stream{"mov": {Width: 160, Height: 120, Rotation: film.Rotation}, "mkv": {Width: 120, Height: 160}} {
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})})
		if s, _ := out.Video(); s.Width != want.Width || s.Height != want.Height || s.Rotation != want.Rotation {
			t.Errorf("%s: %+v, want Width %v and Height %v and Rotation %v", format, s, want.Width, want.Height, want.Rotation)
		}
	}
}

func TestSubtitlesThatCannotBeKeptAreLeftOut(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := richFilm(t)
	info := ffmpegtest.Probe(t, r, in)
	for i := range info.Streams { // what a damaged header may say of text
		if info.Streams[i].Codec == "subrip" {
			info.Streams[i].Codec = "mov_text"
			info.Streams[i].Index = 60
		}
	}
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, Threads: 1}, Request: spectest.To("mkv", spec.Options{})}
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil || !strings.Contains(strings.Join(note.Texts(report.Notes), " "), "were left out, because the conversion failed with them") {
		t.Fatalf("%v: %q", err, note.Texts(report.Notes))
	}
	if out := ffmpegtest.Probe(t, r, p.Output); plan.CountAudioTracks(out) != 2 || strings.Contains(tracks(out), "s:") {
		t.Error(tracks(out))
	}
}
