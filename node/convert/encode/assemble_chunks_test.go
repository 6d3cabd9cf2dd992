package encode

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// inChunks copies a file into so many files in dir.
func inChunks(t *testing.T, path, dir string, count int) (chunks ffmpeg.OwnFile) {
	data := mediatest.Read(t, path)
	for chunk := range slices.Chunk(data, (len(data)+count-1)/count) {
		chunks = append(chunks, filepath.Join(dir, fmt.Sprint(filepath.Base(path), ".", len(chunks))))
		if err := os.WriteFile(chunks[len(chunks)-1], chunk, 0o400); err != nil {
			t.Fatal(err)
		}
	}
	return chunks
}

func TestAssemblyJoinsPartsFromTheirChunks(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, request := range map[string]spec.Request{
		"mkv":     spectest.To("mkv", spec.Options{Copy: spec.CopyNever}),
		"mp4":     spectest.To("mp4", spec.Options{Copy: spec.CopyNever}),
		"windows": spectest.To("webm", spec.Options{VideoCodec: "vp8", FPS: 12}),
		"av1":     spectest.To("mp4", spec.Options{VideoCodec: "av1"}),
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "mkv")
			r, dir, linked := ffmpegtest.Runner(t), t.TempDir(), t.TempDir()
			in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=s=128x72:d=4", "-f", "lavfi", "-i", "anoisesrc=d=4:seed=1", "-g", "50")
			e, task := New(r), Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: request}
			x, err := r.Index(t.Context(), in, task.Info)
			if err != nil {
				t.Fatal(err)
			}
			wrote := func(_ Report, err error) {
				if err != nil {
					t.Fatalf("%v%s", err, ffmpegtest.Details(err))
				}
			}

			whole := Join{Segments: everyKey(x), Rest: filepath.Join(dir, "rest")}
			chunked := Join{Segments: whole.Segments, Chunks: map[string]ffmpeg.OwnFile{}}
			add := func(path string, count int) string {
				chunks := inChunks(t, path, linked, count)
				chunked.Chunks[chunks[0]] = chunks
				return chunks[0]
			}
			for i, s := range whole.Segments {
				task.Output = filepath.Join(dir, fmt.Sprint(i))
				wrote(e.Segment(t.Context(), task, x, s, nil))
				whole.Parts, chunked.Parts = append(whole.Parts, task.Output), append(chunked.Parts, add(task.Output, ffmpeg.MaxFiles))
			}
			task.Output = whole.Rest
			wrote(e.Audio(t.Context(), task, nil))
			chunked.Rest = add(whole.Rest, ffmpeg.MaxOwnFiles)

			var packets [2][]byte
			for i, j := range []Join{whole, chunked} {
				task.Output = filepath.Join(t.TempDir(), "out")
				if report, err := e.Assemble(t.Context(), task, x, j, nil); err != nil || report.Log != "" {
					t.Fatalf("%v%s%s", err, ffmpegtest.Details(err), report.Log)
				}
				packets[i], _ = ffmpegtest.Command(t, "-i", task.Output, "-map", "0", "-c", "copy", "-f", "framecrc", "-").Output()
			}
			if len(packets[0]) < 1000 || !bytes.Equal(packets[0], packets[1]) {
				t.Errorf("got from chunks:\n%s\nwant:\n%s", packets[1], packets[0])
			}
		})
	}
}
