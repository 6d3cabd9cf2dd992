package mediafile_test

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

var rewrittenFilms = map[string]struct {
	container media.Container
	args      string
}{
	"a.mkv": {media.Matroska, "-metadata_header_padding 1024 -cluster_time_limit 700"},
	"a.mp4": {media.MOV, ""},
	"a.mov": {media.MOV, "-movflags +faststart"},
}

func rewrittenFilm(t testing.TB, name string) []byte {
	const film = "-f lavfi -i testsrc2=s=32x32:r=10:d=4 -f lavfi -i sine=d=4 -c:a aac -b:a 8k -c:v libx264 -g 10 "
	return mediatest.Read(t, ffmpegtest.Make(t, name, strings.Fields(film+rewrittenFilms[name].args)...))
}

func rewrite(t testing.TB, path string, c media.Container, change media.FrameChange) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	size, err := mediafile.RewriteVideo(f, int64(len(mediatest.Read(t, path))), c, change)
	if err != nil {
		return err
	}
	return f.Truncate(size)
}

func TestRewriteVideoMovesEverythingElse(t *testing.T) {
	suite.Slow(t)
	fillerOf := func(seconds float64) []byte {
		n := 1 + int(seconds*10+0.5)%7*30_000
		return slices.Concat([]byte{0, byte((n + 1) >> 16), byte((n + 1) >> 8), byte(n + 1), 12}, bytes.Repeat([]byte{0xff}, n-1), []byte{0x80})
	}
	for name, row := range rewrittenFilms {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := mediatest.Write(t, name, rewrittenFilm(t, name))
			seek := func(args ...string) string {
				out, err := ffmpegtest.Command(t, slices.Concat([]string{"-v", "error", "-err_detect", "crccheck", "-ss", "2.2", "-i", path}, args,
					[]string{"-f", "framecrc", "-"})...).CombinedOutput()
				if err != nil {
					t.Fatal(err, string(out))
				}
				return string(out)
			}
			decoded, packets := seek(), seek("-c", "copy")

			err := rewrite(t, path, row.container, func(p []byte, at float64) ([]byte, error) { return slices.Concat(p, fillerOf(at)), nil })
			if got := seek(); err != nil || got != decoded || seek("-c", "copy") == packets {
				t.Fatalf("larger: got %v and\n%s\nwant\n%s", err, got, decoded)
			}
			err = rewrite(t, path, row.container, func(p []byte, at float64) ([]byte, error) { return bytes.TrimSuffix(p, fillerOf(at)), nil })
			if got := seek("-c", "copy"); err != nil || got != packets {
				t.Errorf("smaller: got %v and\n%s\nwant\n%s", err, got, packets)
			}
		})
	}
}

func FuzzRewriteVideo(f *testing.F) {
	for name, row := range rewrittenFilms {
		f.Add(rewrittenFilm(f, name), row.container == media.MOV)
	}
	f.Fuzz(func(t *testing.T, data []byte, isMP4 bool) {
		c := map[bool]media.Container{true: media.MOV, false: media.Matroska}[isMP4]
		path := mediatest.Write(t, "film", data)
		first := bytes.Clone(mediafile.FirstFrame(bytes.NewReader(data), int64(len(data)), c))
		if rewrite(t, path, c, func(p []byte, _ float64) ([]byte, error) { return append(slices.Clip(p), 1), nil }) != nil || first == nil {
			return
		}
		if !bytes.Contains(mediatest.Read(t, path), append(first, 1)) {
			t.Error("the first frame has not changed")
		}
	})
}
