package cli

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/mount"
	"malla/node/nodetest/suite"
)

func TestLargeFilmWithCopiedAudioNeedsItsResultTwice(t *testing.T) {
	suite.Long(t)
	const audio, emptyNode = 48 * 8 * 192_000 * 4, 70e6 // bytes: more chunks than are linked for an input
	film := ffmpegtest.Make(t, "a.mkv", "-f", "lavfi", "-i", "testsrc2=s=320x180:r=24:d=48", "-f", "lavfi", "-i", "anoisesrc=r=192000:d=48:seed=1",
		"-ac", "8", "-c:v", "libx264", "-preset", "ultrafast", "-g", "24", "-crf", "40", "-c:a", "pcm_s32le")
	flags := slices.Concat(splitFinely, []string{"--audio-codec", "copy"})
	for name, row := range map[string]struct {
		results float64 // that fit on the first node
		nodes   int
	}{"enough": {2.5, 1}, "too little": {1.6, 1}, "only another node has enough": {1.6, 2}} {
		t.Run(name, func(t *testing.T) {
			disk := mount.Temp(t, "-t", "tmpfs", "-o", fmt.Sprintf("size=%.0f", emptyNode+(1+row.results)*audio), "tmpfs")
			f, tools := &filmRig{fast: true}, ffmpegtest.FastSegments(t, "ultrafast", "")
			f.transcodeRig = newTranscodeRig(t, row.nodes, func(i int, cfg *node.Config) {
				cfg.FFmpeg, cfg.Slots, cfg.Reserve = tools, 3, 10e6
				if i == 0 {
					cfg.Data = disk
				}
			})
			if err := os.Symlink(film, f.at("a.mkv")); err != nil {
				t.Fatal(err)
			}
			if row.results < 2 {
				f.fails(exit.Failed, "making the result needs at least 7", append([]string{"transcode", f.at("a.mkv"), f.at("b.mkv")}, flags...)...)
				return
			}

			job := f.transcodeJob("a.mkv", "b.mkv", flags...)
			if job.Segments < 2 || job.OutputSize < audio {
				t.Errorf("got %d segments and %d bytes, want a split film with all its audio", job.Segments, job.OutputSize)
			}
			for _, k := range job.Tasks {
				if len(k.Attempts) > 0 {
					t.Errorf("%s: got the setbacks %+v, want none", k.Kind, k.Attempts)
				}
			}
		})
	}
}
