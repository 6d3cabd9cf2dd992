package previews

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest/ingesttest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

const pipedFilm = "-f lavfi -i testsrc2=s=160x90:r=5:d=30 -f lavfi -i sine=d=30:r=16000 -g 5 -c:a mp2 "

func TestPipeGivesThePreviewsOfTheFile(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, args := range map[string]string{
		"index-last.mp4":  "-c:v libx264 -preset ultrafast -c:a aac",
		"index-first.mov": "-c:v mpeg4 -movflags +faststart",
		"fragments.mp4":   "-c:v mpeg4 -c:a aac -movflags empty_moov+frag_keyframe",
		"film.mkv":        "-c:v mpeg4",
		"film.avi":        "-c:v mpeg4",
		"film.ts":         "-c:v mpeg2video",
		"film.mpg":        "-c:v mpeg2video",
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "index-last.mp4", "film.mkv")
			path := ffmpegtest.Make(t, name, strings.Fields(pipedFilm+args)...)
			info := ffmpegtest.Probe(t, r, path)
			info.Streams[0].FPS = 5000 // only the keyframes of so many frames are decoded
			v := ffmpeg.InputFile{Dir: t.TempDir(), Files: []string{"in"}, Info: info}
			file, err := os.Open(path)
			if err := errors.Join(err, os.Symlink(path, filepath.Join(v.Dir, "in"))); err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			want, err := NewDecoder(r).Look(t.Context(), v)
			if err != nil || len(want.Thumbs) < 10 || len(want.Peaks) == 0 {
				t.Fatalf("got %d thumbnails, %v, from the file", len(want.Thumbs), err)
			}

			v.Files, v.Piped = nil, file
			if got, err := NewDecoder(r).Look(t.Context(), v); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("got %d thumbnails and %d peaks, %v, want the same %d and %d", len(got.Thumbs), len(got.Peaks), err, len(want.Thumbs), len(want.Peaks))
			}

			v.Piped = failingAt{file, info.Size / 2, info.Size * 2 / 3}
			if _, err := NewDecoder(r).Look(t.Context(), v); !errors.Is(err, blobs.ErrUnavailable) {
				t.Errorf("got %v when the middle cannot be read, want %v and no previews", err, blobs.ErrUnavailable)
			}
		})
	}
}

// failingAt cannot read the bytes between two offsets.
type failingAt struct {
	io.ReaderAt
	from, to int64
}

func (f failingAt) ReadAt(p []byte, at int64) (int, error) {
	if at < f.to && at+int64(len(p)) > f.from {
		return 0, blobs.ErrUnavailable
	}
	return f.ReaderAt.ReadAt(p, at)
}

// generated returns the previews of a file that is too large to be linked.
func generated(t *testing.T, m *ingesttest.Mesh, blob blobs.Blob, info media.Info) (state.Previews, error) {
	t.Helper()
	info.Size = blob.Size
	g := New(Config{Blobs: m, Intake: m, FFmpeg: NewDecoder(ffmpegtest.Runner(t)), Scratch: t.TempDir(), Logger: slog.New(slog.DiscardHandler),
		Recall: func(state.Content) media.Info { return info }})
	made, _, err := g.generate(context.Background(), state.Media{Content: state.Content{Blob: blob, Kind: "video", Duration: info.Duration}}, ffmpeg.Quick)
	return made, err
}

func TestPipeMakesAPosterWithoutACopy(t *testing.T) {
	suite.Slow(t)
	path := ffmpegtest.Make(t, "index-last.mp4", strings.Fields(pipedFilm+"-c:v libx264 -preset ultrafast -c:a aac")...)
	m := ingesttest.New(t)
	m.Full = true // a copy would need a reservation
	made, err := generated(t, m, m.Padded(path, 70<<20), ffmpegtest.Probe(t, ffmpegtest.Runner(t), path))
	if err != nil || !made.Has(state.Poster) || len(made.Parts) < 3 {
		t.Errorf("got %v, %v, want a poster, thumbnails and a waveform", made.Parts, err)
	}
}

func TestPipeThatFailsIsReplacedByACopy(t *testing.T) {
	suite.Slow(t)
	path := ffmpegtest.Make(t, "index-last.mp4", strings.Fields(pipedFilm+"-c:v libx264 -preset ultrafast -c:a aac")...)
	info, m := ffmpegtest.Probe(t, ffmpegtest.Runner(t), path), ingesttest.New(t)
	info.Streams = append(info.Streams, media.Stream{Index: 2, Type: "video", Codec: "png", Width: 8, Height: 8, Cover: true}) // FFmpeg does not find it
	blob := m.Padded(path, 70<<20)
	if made, err := generated(t, m, blob, info); err != nil || !made.Has(state.Poster) || m.BytesRead < blob.Size {
		t.Errorf("got %v, %v, after reading %d bytes, want a poster from a copy", made.Parts, err, m.BytesRead)
	}
}
