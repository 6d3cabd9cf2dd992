package ffmpeg

import (
	"bytes"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// look looks at a file that lies in one piece.
func look(t *testing.T, r *Runner, path string) (PreviewData, error) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Link(path, filepath.Join(dir, "in")); err != nil {
		t.Fatal(err)
	}
	seen, err := r.Look(t.Context(), InputFile{Dir: dir, Files: []string{"in"}, Info: probe(t, r, path)})
	left, _ := os.ReadDir(dir)
	if len(left) != 1 && !slices.ContainsFunc(left, func(e os.DirEntry) bool { return e.Name() == toneFile }) {
		t.Errorf("left behind: %v", left)
	}
	return seen, err
}

// shade is the mean of a picture's luma, blue and red in the middle of it.
func shade(p *image.YCbCr) [3]int {
	mid := p.Rect.Max.Div(2)
	c := p.YCbCrAt(mid.X, mid.Y)
	return [3]int{int(c.Y), int(c.Cb), int(c.Cr)}
}

func isRed(p *image.YCbCr) bool {
	c := shade(p)
	return near(float64(c[0]), 76, 8) && near(float64(c[1]), 85, 8) && near(float64(c[2]), 255, 8)
}

func TestPreviewsOfASong(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, name := range []string{"a.mp3", "a.flac", "a.ogg", "a.m4a", "a.mka"} {
		seen, err := look(t, r, covered(t, name))
		if err != nil {
			t.Errorf("%s: %v%s", name, err, details(err))
			continue
		}
		if seen.Cover == nil || !isRed(seen.Cover) || seen.Cover.Rect.Dx() != 64 || len(seen.Scenes) != 0 {
			t.Errorf("%s: cover %+v, %d scenes", name, seen.Cover != nil, len(seen.Scenes))
		}
		if n := len(seen.Peaks); n < 9 || n > 12 || seen.Peaks[4] < 3000 || seen.Peaks[4] > 5000 { // a sine of an eighth
			t.Errorf("%s: %v", name, seen.Peaks)
		}
	}
}

func TestPreviewsSurviveADamagedCover(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, name := range []string{"a.mp3", "a.flac"} {
		song := readFile(t, covered(t, name))
		front := bytes.LastIndex(song[:bytes.LastIndex(song, []byte{0xff, 0xd9})], []byte{0xff, 0xda}) // the scan of the last picture
		copy(song[front-40:], bytes.Repeat([]byte{0x11}, 80))
		seen, err := look(t, r, writeFile(t, name, song))
		t.Log(name, shade(seen.Cover))
		if err != nil || seen.Cover == nil || isRed(seen.Cover) || len(seen.Peaks) < 9 {
			t.Errorf("%s: %v, cover %t, %d peaks", name, err, seen.Cover != nil, len(seen.Peaks))
		}
	}
}

func TestPreviewsOfAFilm(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	film := []string{"-f", "lavfi", "-i", "color=black:size=320x180:rate=10:duration=2[a];testsrc2=size=320x180:rate=10:duration=4[b];[a][b]concat", "-pix_fmt", "yuv420p", "-threads", "1"}
	for _, row := range []struct {
		name, path string
		w, h       int
	}{
		{"a film that begins black", makeMedia(t, "film.mp4", film...), 320, 180},
		{"in Matroska", makeMedia(t, "film.mkv", film...), 320, 180},
		{"from a phone that was held upright", writeFile(t, "r.mp4", turned(readFile(t, makeMedia(t, "film.mp4", film...)))), 180, 320},
	} {
		seen, err := look(t, r, row.path)
		if err != nil {
			t.Errorf("%s: %v%s", row.name, err, details(err))
			continue
		}
		if len(seen.Scenes) != scenes || len(seen.Thumbs) != 6 || seen.Every != 1 || len(seen.Peaks) != 0 {
			t.Errorf("%s: %d scenes, %d thumbs every %v s, %d peaks", row.name, len(seen.Scenes), len(seen.Thumbs), seen.Every, len(seen.Peaks))
			continue
		}
		if got := seen.Scenes[0].Rect.Size(); got != image.Pt(row.w, row.h) {
			t.Errorf("%s: %v", row.name, got)
		}
		if first := shade(seen.Thumbs[0]); first != [3]int{0, 128, 128} || bytes.Equal(seen.Thumbs[0].Y, seen.Thumbs[4].Y) {
			t.Errorf("%s: begins with %v", row.name, first)
		}
	}
}

func TestGlanceArguments(t *testing.T) {
	film := media.Stream{Index: 0, Type: "video", Codec: "h264", Width: 1920, Height: 1080, FPS: 25}
	sound := media.Stream{Index: 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000}
	cover := media.Stream{Index: 2, Type: "video", Codec: "png", Width: 1000, Height: 1000, Cover: true}
	for _, row := range []struct {
		name  string
		info  media.Info
		files []string
		want  []string
		not   []string
	}{
		{"a long film is decoded at its key pictures alone", media.Info{Container: media.MOV, Duration: 7200, Streams: []media.Stream{film, sound}}, []string{"in"},
			[]string{"-skip_frame:0 nokey", "-discard:0 nokey", "fps=1/24:start_time=0,scale=160:90", "fps=1/300:start_time=0,scale=640:360", "-map 0:1 -ac 1", "-i file:in "}, nil},
		{"a short one whole", media.Info{Container: media.MOV, Duration: 5, Streams: []media.Stream{film}}, []string{"in"}, []string{"fps=1/1:start_time=0"}, []string{"nokey", "pipe:1"}},
		{"a song has one picture", media.Info{Container: media.MOV, Duration: 200, Streams: []media.Stream{sound, cover}}, []string{"in"}, []string{"-map 0:2 -vf scale=640:640", "-map 0:1 -ac 1"}, []string{"fps"}},
		{"files in a row", media.Info{Container: media.MP3, Duration: 200, Streams: []media.Stream{sound}}, []string{"in", "in.1"}, []string{"-protocol_whitelist file,concat", "-i concat:file:in|file:in.1"}, nil},
	} {
		got := strings.Join(planPreviews(row.info, coversOf(row.info)).args(InputFile{Dir: "/d", Files: row.files, Info: row.info}), " ")
		for _, want := range row.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: no %q in %s", row.name, want, got)
			}
		}
		for _, not := range row.not {
			if strings.Contains(got, not) {
				t.Errorf("%s: %q in %s", row.name, not, got)
			}
		}
	}
}

func TestPicturesFit(t *testing.T) {
	for _, row := range []struct {
		name string
		s    media.Stream
		w, h int
	}{
		{"a wide one", media.Stream{Width: 1920, Height: 800}, 640, 266},
		{"a turned one", media.Stream{Width: 1920, Height: 1080, Rotation: 90}, 360, 640},
		{"one that is small enough", media.Stream{Width: 101, Height: 50}, 102, 50},
		{"one with long pixels", media.Stream{Width: 720, Height: 576, SampleAspect: 64.0 / 45}, 640, 360},
		{"a line", media.Stream{Width: 4000, Height: 2}, 640, 2},
	} {
		if w, h := fit(row.s, ScenePixels); w != row.w || h != row.h {
			t.Errorf("%s is %d×%d, want w %v and h %v", row.name, w, h, row.w, row.h)
		}
	}
}
