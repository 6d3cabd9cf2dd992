package lending_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestLendingDoesNotWaitForASlowLaptop(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg = ffmpegtest.FastSegments(t, "ultrafast", "") })
	admin := m.Node(0).Admin()
	laptop := lend(t, m, admin, func(_ int, cfg *node.Config) {
		cfg.Slots, cfg.FFmpeg = 1, ffmpegtest.FastSegments(t, "ultrafast", "exec tail -f /dev/null")
	})
	film, _ := numberedFilm(t)
	e2e.Upload(t, admin, "film.mp4", film)
	job := awaitFilm(t, admin, convert(t, admin, "film.mp4", "mp4", slowly))
	overtaken := func(k api.Task) bool {
		return k.Node == "node1" && len(k.Attempts) == 1 && k.Attempts[0].Node == laptop.Name() && k.Attempts[0].Reason == "another node was faster"
	}
	if !slices.ContainsFunc(job.Tasks, overtaken) {
		t.Errorf("got %+v, want the laptop's segment from node1", job.Tasks)
	}
	poll.UntilTrue(t, "the laptop has stopped its attempt", func() bool { return len(laptop.Logged("task stopped")) > 0 })
}

func TestLendingRescuesASegmentOfItsHost(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	hangsOnce := fmt.Sprintf("! mkdir %q 2>/dev/null || exec tail -f /dev/null", filepath.Join(t.TempDir(), "once"))
	m := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Slots, cfg.FFmpeg = 1, ffmpegtest.FastSegments(t, "ultrafast", hangsOnce)
	})
	admin := m.Node(0).Admin()
	laptop := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.Slots, cfg.FFmpeg = 1, ffmpegtest.FastSegments(t, "ultrafast", "") })
	film, _ := numberedFilm(t)
	e2e.Upload(t, admin, "film.mp4", film)
	job := awaitFilm(t, admin, convert(t, admin, "film.mp4", "mp4", slowly))
	if !slices.ContainsFunc(job.Tasks, func(k api.Task) bool {
		return k.Node == laptop.Name() && len(k.Attempts) == 1 && k.Attempts[0].Node == "node1"
	}) {
		t.Errorf("got %+v, want the segment of node1 from the laptop", job.Tasks)
	}
}

func TestLendingLeavesSubtitlesToANodeWithTheirFont(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const check = `[[ $* != *characters.ass* ]] || { echo "%s" >&2; exit; }; exec "$real" "$@"`
	fonts := func(said string) func(int, *node.Config) {
		return func(_ int, cfg *node.Config) {
			cfg.FFmpeg = ffmpegtest.Scripted(t, strings.Replace(check, "%s", said, 1), "")
		}
	}
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, fonts(""))
		admin := m.Node(0).Admin()
		laptop := lend(t, m, admin, fonts("failed to find any fallback"))
		text := nodetest.File(t, "he.srt", []byte("1\n00:00:00,000 --> 00:00:12,000\nשלום\n"))
		film := ffmpegtest.Make(t, "film.mkv", "-f", "lavfi", "-i", "color=s=320x240:r=24:d=11", "-i", text, "-preset", "ultrafast", "-g", "24", "-c:s", "copy")
		data, err := os.ReadFile(film)
		if err != nil {
			t.Fatal(err)
		}
		e2e.Upload(t, admin, "film.mkv", data)
		const options = `{"preset": "veryslow", "burn_subtitles": "1"}`
		hasBoxes := func(n api.JobNote) bool { return n.Code == "font_missing" }

		job := e2e.WaitJob(t, admin, convert(t, admin, "film.mkv", "mp4", options))
		lent := slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Node == laptop.Name() })
		if job.Status != api.Completed || job.Segments < 2 || lent || slices.ContainsFunc(job.NoteDetails, hasBoxes) ||
			len(laptop.Logged("task started")) == 0 {
			t.Errorf("got %+v, want the laptop to try, and node1 to make all segments", job)
		}

		pause(t, admin, true, "node1")
		job = e2e.WaitJob(t, admin, convert(t, admin, "film.mkv", "mkv", options))
		if job.Status != api.Completed || !slices.ContainsFunc(job.NoteDetails, hasBoxes) {
			t.Errorf("without another node: got %+v, want a note", job)
		}
	})
}

func TestLendingTellsBothComputersWhyOneHasNoWork(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		hold := e2e.NewTaskHold("convert")
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Logger = hold.Logger() })
		admin := m.Node(0).Admin()
		laptop := lend(t, m, admin, func(_ int, cfg *node.Config) { cfg.Reserve = 1 << 50 })
		e2e.Upload(t, admin, "a.mp3", e2e.Generated(t, "song.mp3"))
		hold.Arm()
		id := convert(t, admin, "a.mp3", "wav", `{}`)
		hold.Wait()
		awaitNode(t, admin, laptop.Name(), "has a reason", func(s api.NodeStatus) bool { return s.Idle != nil && s.Idle.Code == api.IdleDisk })
		job, err := admin.Job(t.Context(), id)
		if err != nil || len(job.IdleNodes) != 1 || job.IdleNodes[0].Node != laptop.Name() || !strings.Contains(job.IdleNodes[0].Cure, "--reserve") {
			t.Errorf("got %+v, %v, want the laptop and its cure", job.IdleNodes, err)
		}
		poll.UntilTrue(t, "the laptop says it", func() bool { return len(laptop.Logged("has no work", "--reserve")) == 1 })
		hold.Release()
		e2e.WaitJob(t, admin, id)
		awaitNode(t, admin, laptop.Name(), "needs no reason", func(s api.NodeStatus) bool { return s.Idle == nil })
	})
}
