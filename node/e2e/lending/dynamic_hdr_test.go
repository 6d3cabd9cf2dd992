package lending_test

import (
	"reflect"
	"slices"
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

func TestLendingKeepsDynamicHDRWhenALaptopDies(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := mediatest.Read(t, ffmpegtest.DynamicFilm{Seconds: 20}.Make(t, "film.mkv"))
	tools := ffmpegtest.FastSegments(t, "ultrafast", "")
	simnet.Run(t, func(t *testing.T) {
		hold := e2e.NewTaskHold("segment")
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
		admin := m.Node(0).Admin()
		dying := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.FFmpeg, cfg.Logger = tools, hold.Logger() })
		staying := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools })
		e2e.Upload(t, admin, "film.mkv", film)
		hold.Arm()
		id := convert(t, admin, "film.mkv", "mkv", `{"video_codec": "hevc", "hdr": "keep", "preset": "veryslow", "copy": "never"}`)
		if !hold.Wait() {
			t.Fatalf("the laptop got no segment; why the film is whole: %q", e2e.WaitJob(t, admin, id).Whole)
		}
		dying.Kill()

		job := e2e.WaitJob(t, admin, id)
		isLent := func(k api.Task) bool { return k.Kind == "segment" && k.Node == staying.Name() }
		if job.Status != api.Completed || !slices.ContainsFunc(job.Tasks, isLent) {
			t.Fatalf("got %+v, want it completed with a segment of the other laptop", job)
		}
		got := ffmpegtest.ShownData(t, nodetest.File(t, job.OutputFile, e2e.Content(t, admin, job.OutputFile)))
		if want := ffmpegtest.NumberedData("8.1", 0, 500); !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
