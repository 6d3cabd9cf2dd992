package ffmpeg

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// tiny are the arguments of a film of small pictures, with what follows.
func tiny(rate, seconds string, args ...string) []string {
	return with([]string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=" + rate + ":duration=" + seconds}, with(args, "-threads", "1")...)
}

// inPieces encodes a film as a mesh does that cuts it wherever it can be cut.
func inPieces(t *testing.T, r *Runner, in, format string) string {
	t.Helper()
	p := Params{Input: in, Info: probe(t, r, in), To: to(format, Options{Copy: copyNever}), Threads: 1}
	x := index(t, r, in, p.Info)
	segments := everyKey(x)
	if len(segments) < 2 {
		t.Fatalf("the film is not cut: %+v: got length %d, want at least 2", x, len(segments))
	}
	out, err := encodeInPieces(t, r, p, x, segments)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.To.CheckOutput(p.Info, probe(t, r, out)); err != nil {
		t.Error(err)
	}
	return out
}

// heardFrom is when the sound of a film is first heard, in seconds.
func heardFrom(t *testing.T, path string) float64 {
	t.Helper()
	const rate, loud = 8000, 500
	raw := readFile(t, makeMedia(t, "sound.raw", "-i", path, "-map", "0:a", "-af", "aresample=async=1:first_pts=0", "-ac", "1", "-ar", "8000", "-f", "s16le"))
	for i := 0; i+1 < len(raw); i += 2 {
		if n := int16(binary.LittleEndian.Uint16(raw[i:])); n > loud || n < -loud {
			return float64(i/2) / rate
		}
	}
	t.Fatal("silence")
	return 0
}

func TestTimingOfAudioThatStartsLate(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	// Matroska by FFmpeg tells when a stream ends, not how long it is.
	in := makeMedia(t, "late.mkv", tiny("10", "3", "-itsoffset", "1.2", "-f", "lavfi", "-i", "sine=duration=0.8", "-g", "10", "-pix_fmt", "yuv420p", "-c:v", "libx264", "-preset", "ultrafast", "-c:a", "aac")...)
	info := probe(t, r, in)
	if s, _ := info.Audio(); !near(s.Duration, 0.8, 0.1) || !near(s.Start, 1.2, 0.05) {
		t.Errorf("the sound lasts %.3f s from %.3f s", s.Duration, s.Start)
	}
	for _, format := range []string{"mp4", "mkv", "avi", "webm", "mp3"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			p := Params{Input: in, Info: info, Output: filepath.Join(t.TempDir(), "out."+format), To: to(format, Options{}), Threads: 1}
			convert(t, r, p)
			if from := heardFrom(t, p.Output); format != "mp3" && !near(from, 1.2, 0.06) {
				t.Errorf("it is heard from %.3f s on", from)
			}
		})
	}
	t.Run("in pieces", func(t *testing.T) {
		t.Parallel()
		if from := heardFrom(t, inPieces(t, r, in, "avi")); !near(from, 1.2, 0.06) {
			t.Errorf("it is heard from %.3f s on", from)
		}
	})
}

func TestTimingOfALongStillFrameIsNotDamage(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := makeMedia(t, "still.mp4", tiny("1", "4", "-f", "lavfi", "-i", "sine=duration=4", "-pix_fmt", "yuv420p", "-c:v", "libx264", "-c:a", "aac")...)
	convert(t, r, Params{Input: in, To: to("avi", Options{}), Threads: 1}) // which counts the last picture twice
}

func TestAnAVIOfKeyPicturesIsCutRight(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "keys.avi", tiny("25", "0.4", "-c:v", "mjpeg", "-pix_fmt", "yuvj420p")...)
	inPieces(t, r, in, "mp4")
}

func TestTimingKeepsATimecode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := makeMedia(t, "code.mov", tiny("25", "0.8", "-pix_fmt", "yuv420p", "-c:v", "libx264", "-preset", "ultrafast", "-g", "10", "-timecode", "10:11:12:00")...)
	out := inPieces(t, r, in, "mp4")
	if told, want := probed(t, "-show_entries", "stream_tags=timecode", "-of", "csv=p=0", out), "10:11:12:00"; !strings.Contains(told, want) {
		t.Errorf("it has %q, want %q in it", told, want)
	}
	info := probe(t, r, in)
	for format, lost := range map[string]bool{"mp4": false, "mov": false, "mkv": false, "avi": true} {
		if notes := strings.Join(to(format, Options{}).Notes(info), " "); strings.Contains(notes, "data track") != lost {
			t.Errorf("%s: %s", format, notes)
		}
	}
}

func TestTimingOfAnInexactCameraClock(t *testing.T) {
	film := func(fps float64) media.Info {
		return media.Info{Container: media.MOV, Kind: media.Video, Duration: 1, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 64, Height: 48, FPS: fps}}}
	}
	if err := (Policy{}).Check(film(240.2)); err != nil {
		t.Error(err)
	}
	if err := (Policy{}).Check(film(300)); !errors.Is(err, ErrRefused) {
		t.Errorf("300 pictures a second: %v, want %v", err, ErrRefused)
	}
}
