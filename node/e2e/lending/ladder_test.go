package lending_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestLendingMakesAllRungsOfALadder(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const pictures = "testsrc2=size=320x180:rate=25:duration=10"
	film := mediatest.Read(t, ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", pictures, "-preset", "ultrafast", "-g", "50"))
	tools := ffmpegtest.FastSegments(t, "ultrafast", "")
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
		admin := m.Node(0).Admin()
		laptop := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
		pause(t, admin, true, "node1")
		e2e.Upload(t, admin, "film.mkv", film)

		job := e2e.WaitJob(t, admin, convert(t, admin, "film.mkv", "hls", `{"video_codec": "hevc", "preset": "veryslow", "ladder": "180p,144p"}`))
		if job.Status != api.Completed || job.Segments < 2 {
			t.Fatalf("got %+v, want it completed in segments", job)
		}
		wantFirstTry(t, job, laptop.Name())
		data := e2e.Content(t, admin, job.OutputFile)
		folder, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		segments, _ := fs.Glob(folder, "*/*.m4s")
		if got, want := fmt.Sprint(segments), "[144p/1.m4s 144p/2.m4s 180p/1.m4s 180p/2.m4s]"; got != want {
			t.Errorf("got the segments %s, want %s", got, want)
		}
	})
}
