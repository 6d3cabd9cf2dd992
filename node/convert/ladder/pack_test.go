package ladder_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/ladder"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/previews"
)

// countingFilm returns a film whose brightness counts its frames. Its video begins half a frame after its audio, and has
// keyframes where a ladder has none.
func countingFilm(t *testing.T, name string) string {
	sound := "pcm_s16le" // which has no delay of its own
	if filepath.Ext(name) != ".mkv" {
		sound = "mp2"
	}
	return ffmpegtest.Make(t, name, "-f", "lavfi", "-i", "sine=duration=9:sample_rate=48000",
		"-f", "lavfi", "-i", `color=size=16x16:rate=24000/1001:duration=9,geq=lum=30+mod(N\,25)*8:cb=128:cr=128,scale=320:180`,
		"-map", "1", "-map", "0", "-vf", "settb=1/24000,setpts=PTS+500", ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/24000",
		"-c:v", "libx264", "-preset", "ultrafast", "-g", "35", "-c:a", sound, "-threads", "1")
}

// encoded converts a film as far as the last task does before it packs the ladder.
func encoded(t *testing.T, in string, o spec.Options, inSegments bool) ladder.Film {
	t.Helper()
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	o.Ladder, o.Preset = "180p,144p", "superfast"
	task := encode.Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To("hls", o)}
	e, p := encode.New(r), plan.New(task.Request, task.Info)
	film := ladder.Film{Video: p.Video, Path: filepath.Join(dir, "film"), Dir: t.TempDir()}
	to := func(path string) encode.Task { task.Output = path; return task }
	must := func(report encode.Report, err error) media.Info {
		t.Helper()
		if err != nil {
			t.Fatalf("%v%s", err, ffmpegtest.Details(err))
		}
		return report.Output
	}
	if !inSegments {
		film.Info, film.Parts = must(e.Convert(t.Context(), to(film.Path), nil)), []ffmpeg.OwnFile{{film.Path}}
		return film
	}

	x := ffmpegtest.Index(t, r, in, task.Info).ForSegments(task.Info.Container)
	cuts, err := p.Splitter(3000, []int{1, 1, 1}).Split(x)
	if err != nil || len(cuts.Segments) < 3 {
		t.Fatalf("got %+v and %v, want at least 3 segments", cuts, err)
	}
	join := encode.Join{Segments: cuts.Segments, Rest: filepath.Join(dir, "rest")}
	for i, s := range cuts.Segments {
		join.Parts = append(join.Parts, filepath.Join(dir, fmt.Sprint("part", i)))
		must(e.Segment(t.Context(), to(join.Parts[i]), x, s, nil))
	}
	must(e.Audio(t.Context(), to(join.Rest), nil))
	film.Info, film.Parts = must(e.Assemble(t.Context(), to(film.Path), x, join, nil)), join.PartFiles()
	return film
}

func pack(t *testing.T, film ladder.Film) (path string, err error) {
	r, path := ffmpegtest.Runner(t), filepath.Join(t.TempDir(), "ladder.zip")
	_, err = ladder.Packer{Runner: r, Pictures: previews.NewDecoder(r)}.Pack(t.Context(), film, path)
	return path, err
}

// frameNumbers returns what the frames of a rung show of the count of a [countingFilm].
func frameNumbers(t *testing.T, folder fs.FS, rung string) (numbers []int) {
	t.Helper()
	video, _ := fs.ReadFile(folder, rung+"/init.mp4")
	segments, _ := fs.Glob(folder, rung+"/?.m4s")
	for _, name := range segments {
		data, _ := fs.ReadFile(folder, name)
		video = append(video, data...)
	}
	decode := ffmpegtest.Command(t, "-v", "error", "-i", "-", "-vf", "scale=2:2,format=yuv420p", ffmpeg.FPSModeFlag, "passthrough", "-f", "rawvideo", "-")
	decode.Stdin = bytes.NewReader(video)
	frames, err := decode.Output()
	if err != nil {
		t.Fatalf("%s: %v", rung, err)
	}
	for ; len(frames) >= 6; frames = frames[6:] {
		numbers = append(numbers, int(math.Round(float64(int(frames[0])-30)/8)))
	}
	return numbers
}

func TestPackedRungsHaveEveryFrameOnce(t *testing.T) {
	suite.Slow(t)
	for name, c := range map[string]struct {
		file       string
		o          spec.Options
		inSegments bool
		frames     int
	}{
		"whole":    {"in.mkv", spec.Options{}, false, 216},
		"segments": {"in.mkv", spec.Options{}, true, 216},
		"trimmed":  {"in.mkv", spec.Options{From: 1.1, To: 8.6}, true, 180},
		"mpegts":   {"in.ts", spec.Options{}, true, 216},
		"hevc":     {"in.mp4", spec.Options{VideoCodec: "hevc"}, true, 216},
		"av1":      {"in.mkv", spec.Options{VideoCodec: spec.SVTAV1.Name}, true, 216},
		"libaom":   {"in.mkv", spec.Options{VideoCodec: spec.AOMAV1.Name}, true, 216},
		"vp9":      {"in.mkv", spec.Options{VideoCodec: "vp9"}, true, 216},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "whole", "segments")
			t.Parallel()
			path, err := pack(t, encoded(t, countingFilm(t, c.file), c.o, c.inSegments))
			if err != nil {
				t.Fatalf("%v%s", err, ffmpegtest.Details(err))
			}
			folder, err := zip.OpenReader(path)
			if err != nil {
				t.Fatal(err)
			}
			defer folder.Close()

			for _, rung := range []string{"180p", "144p"} {
				got := frameNumbers(t, folder, rung)
				if len(got) < c.frames-1 || len(got) > c.frames+2 {
					t.Fatalf("%s has %d frames, want %d", rung, len(got), c.frames)
				}
				for i := 2; i < len(got)-1; i++ { // the first and the last frame may be repeated
					if got[i] != (got[i-1]+1)%25 {
						t.Fatalf("%s: frame %d does not follow the one before it: %v", rung, i, got)
					}
				}
			}
		})
	}
}

func TestPackRefusesRungsThatDoNotFit(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := encoded(t, countingFilm(t, "in.mkv"), spec.Options{}, true)
	parts := film.Parts
	whole, err := os.ReadFile(parts[0][0])
	if err != nil {
		t.Fatal(err)
	}
	cutOff := filepath.Join(t.TempDir(), "part")
	if err := os.WriteFile(cutOff, whole[:len(whole)-500], 0o600); err != nil {
		t.Fatal(err)
	}
	for name, changed := range map[string][]ffmpeg.OwnFile{
		"a part is missing":        parts[1:],
		"a part is cut off":        append([]ffmpeg.OwnFile{{cutOff}}, parts[1:]...),
		"the short part is first":  append(parts[len(parts)-1:len(parts):len(parts)], parts[:len(parts)-1]...),
		"a part has no lower rung": {{film.Path}},
	} {
		film.Parts = changed
		if _, err := pack(t, film); !errors.Is(err, ffmpeg.ErrMismatch) {
			t.Errorf("%s: got %v, want %v", name, err, ffmpeg.ErrMismatch)
		}
	}
}
