package ffmpeg_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func writeFilm(t *testing.T, path, args string) string {
	t.Helper()
	all := slices.Concat([]string{"-v", "error"}, strings.Fields(args), []string{path})
	if out, err := exec.CommandContext(t.Context(), "ffmpeg", all...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

func TestIndexSamplesEqualsTheIndexOfAllPackets(t *testing.T) {
	suite.Slow(t)
	const film, sound = "-f lavfi -i testsrc2=s=64x48:r=30000/1001:d=5 ", "-f lavfi -i sine=d=5 "
	const x264 = "-c:v libx264 -preset veryfast -g 20 "
	for name, row := range map[string]struct {
		args   string
		listed bool
	}{
		"plain":            {film + sound + x264, true},
		"sound first":      {film + sound + x264 + "-map 1 -map 0 -movflags +faststart", true},
		"late":             {sound + "-itsoffset 0.5 " + film + x264 + "-fps_mode passthrough", true},
		"negative offsets": {film + x264 + "-movflags +negative_cts_offsets", true},
		"no edit list":     {film + x264 + "-use_editlist 0", true},
		"open GOPs":        {film + x264 + "-x264-params open-gop=1:b-adapt=0", true},
		"only keyframes":   {film + "-c:v mjpeg", true},
		"fragments":        {film + x264 + "-movflags +frag_keyframe", false},
		"trimmed":          {"-ss 1.1 -i SOURCE -c copy", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "plain")
			r, dir := ffmpegtest.Runner(t), t.TempDir()
			if before, after, found := strings.Cut(row.args, "SOURCE"); found {
				row.args = before + writeFilm(t, filepath.Join(dir, "source.mp4"), film+x264) + after
			}
			path := writeFilm(t, filepath.Join(dir, "film.mp4"), row.args)
			info, err := r.Probe(t.Context(), path)
			if err != nil {
				t.Fatal(err)
			}
			want, err := r.Index(t.Context(), path, info)
			if err != nil {
				t.Fatal(err)
			}
			if got, ok := r.IndexSamples(t.Context(), path, info); ok != row.listed || ok && !reflect.DeepEqual(got, want) {
				t.Errorf("got %t, %+v, want %t, %+v", ok, got, row.listed, want)
			}
		})
	}
}

func TestPreviewsFromCuesEqualThoseOfAllKeyframes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, dir := ffmpegtest.Runner(t), t.TempDir()
	path := writeFilm(t, filepath.Join(dir, "in"), "-f lavfi -i testsrc2=s=160x90:r=5:d=100 -f lavfi -i sine=d=100:r=8000 -c:v libx264 -preset ultrafast -g 5 -c:a mp2 -ar 16000 -f matroska")
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	info.Streams[0].FPS = 5000 // only the keyframes of so many frames are decoded
	v := ffmpeg.InputFile{Dir: dir, Files: []string{"in"}, Info: info, Urgency: ffmpeg.Quick}
	want, err := r.Look(t.Context(), v)
	if err != nil {
		t.Fatal(err)
	}
	v.Sparing = true
	got, err := r.Look(t.Context(), v)
	if err != nil || len(got.Peaks) > 0 || len(got.Thumbs) != len(want.Thumbs) || len(got.Scenes) != len(want.Scenes) || len(got.Thumbs) < 20 {
		t.Fatalf("got %d thumbnails, %d scenes, %d peaks and %v, want %d, %d and none", len(got.Thumbs), len(got.Scenes), len(got.Peaks), err, len(want.Thumbs), len(want.Scenes))
	}
	if reflect.DeepEqual(got.Thumbs[3], got.Thumbs[4]) {
		t.Error("got the same thumbnail twice")
	}
	if extract, err := os.Stat(filepath.Join(dir, "keyframes")); err != nil || extract.Size() > info.Size/10 {
		t.Errorf("got the extract %v, %v, want under a tenth of %d bytes", extract, err, info.Size)
	}
}
