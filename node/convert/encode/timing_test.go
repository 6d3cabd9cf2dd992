package encode

import (
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTimingOfAudioThatStartsLate(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	// Matroska by FFmpeg tells when a stream ends, not how long it is.
	in := ffmpegtest.Make(t, "late.mkv", ffmpegtest.TinyArgs("10", "3", "-itsoffset", "1.2", "-f", "lavfi", "-i", "sine=duration=0.8",
		"-g", "10", "-pix_fmt", "yuv420p", "-c:v", "libx264", "-preset", "ultrafast", "-c:a", "aac")...)
	info := ffmpegtest.Probe(t, r, in)
	if s, _ := info.Audio(); !mediatest.Near(s.Duration, 0.8, 0.1) || !mediatest.Near(s.Start, 1.2, 0.05) {
		t.Errorf("the sound lasts %.3f s from %.3f s", s.Duration, s.Start)
	}
	for _, format := range []string{"mp4", "mkv", "avi", "webm", "mp3"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			p := Task{Params: ffmpeg.Params{Input: in, Info: info, Output: filepath.Join(t.TempDir(), "out."+format), Threads: 1},
				Request: spectest.To(format, spec.Options{})}
			convert(t, r, p)
			if from := ffmpegtest.HeardFrom(t, p.Output); format != "mp3" && !mediatest.Near(from, 1.2, 0.06) {
				t.Errorf("it is heard from %.3f s on", from)
			}
		})
	}
	t.Run("in pieces", func(t *testing.T) {
		t.Parallel()
		if from := ffmpegtest.HeardFrom(t, inPieces(t, r, in, "avi")); !mediatest.Near(from, 1.2, 0.06) {
			t.Errorf("it is heard from %.3f s on", from)
		}
	})
}

func TestTimingOfALongStillFrameIsNotDamage(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "still.mp4", ffmpegtest.TinyArgs("1", "4", "-f", "lavfi", "-i", "sine=duration=4",
		"-pix_fmt", "yuv420p", "-c:v", "libx264", "-c:a", "aac")...)
	convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To("avi", spec.Options{})}) // which counts the last picture twice
}

func TestAnAVIOfKeyPicturesIsCutRight(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "keys.avi", ffmpegtest.TinyArgs("25", "0.4", "-c:v", "mjpeg", "-pix_fmt", "yuvj420p")...)
	inPieces(t, r, in, "mp4")
}

func TestTimingKeepsATimecode(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "code.mov", ffmpegtest.TinyArgs("25", "0.8", "-pix_fmt", "yuv420p",
		"-c:v", "libx264", "-preset", "ultrafast", "-g", "10", "-timecode", "10:11:12:00")...)
	out := inPieces(t, r, in, "mp4")
	if told, want := probed(t, "-show_entries", "stream_tags=timecode", "-of", "csv=p=0", out), "10:11:12:00"; !strings.Contains(told, want) {
		t.Errorf("it has %q, want %q in it", told, want)
	}
	info := ffmpegtest.Probe(t, r, in)
	for format, lost := range map[string]bool{"mp4": false, "mov": false, "mkv": false, "avi": true} {
		if notes := strings.Join(note.Texts(plan.New(spectest.To(format, spec.Options{}), info).Notes()), " "); strings.Contains(notes, "data track") != lost {
			t.Errorf("%s: %s", format, notes)
		}
	}
}

// Some muxers count a Matroska file's duration from zero, some from its first
// picture: both are as long as they last.
func TestMatroskaThatBeginsLateIsMeasured(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	late := ffmpegtest.Make(t, "late.mkv", "-i", ffmpegtest.Film(t), "-c", "copy", "-output_ts_offset", "5.1")
	info := ffmpegtest.Probe(t, r, late)
	if !mediatest.Near(info.Duration, 2, 0.1) || !info.Measured || info.Estimated {
		t.Errorf("%v s, measured %v", info.Duration, info.Measured)
	}
	task := Task{Params: ffmpeg.Params{Input: late, Info: info, Threads: 1}, Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
	if out := convert(t, r, task); !mediatest.Near(out.Duration, 2, 0.1) {
		t.Errorf("the output is %v s", out.Duration)
	}
}
