package encode

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// scattered is p with its input cut into files of about equal size.
func scattered(t *testing.T, p Task, files int) Task {
	t.Helper()
	data, dir := mediatest.Read(t, p.Input), t.TempDir()
	p.Input, p.More = "", nil
	for i := range files {
		path := filepath.Join(dir, fmt.Sprint(i))
		if err := os.WriteFile(path, data[i*len(data)/files:(i+1)*len(data)/files], 0o400); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			p.Input = path
		} else {
			p.More = append(p.More, path)
		}
	}
	return p
}

func TestInputInSeveralFilesIsOneFile(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for name, c := range map[string]struct{ input, format, options string }{
		"song":             {ffmpegtest.Make(t, "tone.wav", ffmpegtest.ToneArgs...), "flac", `{}`},
		"index at the end": {ffmpegtest.Make(t, "film.mp4", ffmpegtest.FilmArgs...), "mkv", `{"preset":"ultrafast"}`},
		"in two passes":    {ffmpegtest.Film(t), "mp4", `{"preset":"ultrafast","video_bitrate":"200k"}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, err := spectest.Options(c.format, json.RawMessage(c.options))
			if err != nil {
				t.Fatal(err)
			}
			p := Task{Params: ffmpeg.Params{Input: c.input, Info: ffmpegtest.Probe(t, r, c.input), Threads: 1}, Request: spectest.To(c.format, o)}
			p.Output = filepath.Join(t.TempDir(), "one")
			convert(t, r, p)
			q := scattered(t, p, 7)
			q.Output = filepath.Join(t.TempDir(), "seven")
			convert(t, r, q)
			if a, b := packetsOf(t, p.Output), packetsOf(t, q.Output); a != b {
				t.Errorf("packets of one file:\n%s\nof seven:\n%s", a, b)
			}
		})
	}
}

// packetsOf are the times and hashes of what a file has.
func packetsOf(t *testing.T, path string) string {
	return say(t, "-v", "error", "-i", path, "-map", "0", "-c", "copy", "-f", "framemd5", "-")
}

func TestInputInSeveralFilesGivesASegment(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	p := Task{Params: ffmpeg.Params{Input: ffmpegtest.Make(t, "keys.mp4", append(ffmpegtest.FilmArgs, "-g", "10")...), Threads: 1},
		Request: spectest.To("mp4", spec.Options{})}
	p.Info = ffmpegtest.Probe(t, r, p.Input)
	x := ffmpegtest.Index(t, r, p.Input, p.Info)
	s := media.Segment{From: 20, To: 40}
	p.Output = filepath.Join(t.TempDir(), "one")
	if _, err := New(r).Segment(t.Context(), p, x, s, nil); err != nil {
		t.Fatal(err)
	}
	q := scattered(t, p, 5)
	q.Output = filepath.Join(t.TempDir(), "five")
	if _, err := New(r).Segment(t.Context(), q, x, s, nil); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(mediatest.Read(t, p.Output), mediatest.Read(t, q.Output)) {
		t.Error("the segments differ")
	}
}

func TestFilesOfAnInputAreChecked(t *testing.T) {
	info := media.Info{Container: media.WAV, Kind: media.Audio, Duration: 1,
		Streams: []media.Stream{{Type: "audio", Codec: "pcm_s16le", Channels: 2, SampleRate: 44100}}}
	p := Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: info, Threads: 1}, Request: spectest.To("flac", spec.Options{})}
	args, err := convertArgs(p)
	if err != nil || strings.Contains(strings.Join(args, " "), "concat") {
		t.Errorf("one file: %v, %v", args, err)
	}
	p.More = []string{"/in.1"}
	args, err = convertArgs(p)
	if text := strings.Join(args, " "); err != nil || !strings.Contains(text, " -i concat:file:/in|file:/in.1 ") || !strings.Contains(text, " file,concat ") {
		t.Errorf("two files: %s, %v", text, err)
	}
	for name, more := range map[string][]string{
		"relative": {"in"}, "an address": {"http://x/"}, "two in one": {"/a|/b"}, "too many": make([]string, ffmpeg.MaxFiles),
	} {
		p.More = more
		if _, err := convertArgs(p); err == nil {
			t.Errorf("%s is taken", name)
		}
	}
}

func TestInputFileNamesStayOutOfTheLog(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	p := Task{Params: ffmpeg.Params{Input: ffmpegtest.Song(t), Threads: 1}, Request: spectest.To("wav", spec.Options{})}
	p.Info = ffmpegtest.Probe(t, r, p.Input)
	p = scattered(t, p, 3)
	for _, path := range append(p.More, p.Input) {
		if err := os.Chmod(path, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, bytes.Repeat([]byte("no music "), 5000), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p.Output = filepath.Join(t.TempDir(), "out")
	_, err := New(r).Convert(t.Context(), p, nil)
	told, ok := err.(*ffmpeg.Error)
	if !ok || told.Log == "" {
		t.Fatalf("%v", err)
	}
	if strings.Contains(told.Log, filepath.Dir(p.Input)) {
		t.Errorf("the log names a path: %s", told.Log)
	}
}
