package cli

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/cmplx"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	"malla/node"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// ffmpegOutput returns what FFmpeg writes for a file and options.
func (r *transcodeRig) ffmpegOutput(file, options string, more ...string) []byte {
	r.t.Helper()
	args := slices.Concat([]string{"-nostdin", "-v", "error", "-i", r.at(file)}, more, strings.Fields(options), []string{"-"})
	out, err := exec.CommandContext(r.t.Context(), "ffmpeg", args...).Output()
	if err != nil {
		r.t.Fatalf("ffmpeg %v: %v", args, err)
	}
	return out
}

// makeMedia writes a file with FFmpeg.
func (r *transcodeRig) makeMedia(file, options string, more ...string) {
	r.t.Helper()
	made := ffmpegtest.Make(r.t, filepath.Base(file), append(more, strings.Fields(options)...)...)
	lays(r.t, r.at(file), mediatest.Read(r.t, made))
}

// powerAt15kHz measures one second of the first channel of an audio track.
func (r *transcodeRig) powerAt15kHz(file string, track int) (power float64) {
	const window = 1024
	out := r.ffmpegOutput(file, fmt.Sprint("-ss 1 -t 1 -af pan=mono|c0=c0 -ar 48000 -f s16le -map 0:a:", track))
	for ; len(out) >= 2*window; out = out[2*window:] {
		var sum complex128
		for i := range window {
			hann := math.Pow(math.Sin(math.Pi*float64(i)/window), 2)
			sum += cmplx.Rect(hann*float64(int16(binary.LittleEndian.Uint16(out[2*i:]))), 2*math.Pi*15/48*float64(i))
		}
		power += math.Pow(cmplx.Abs(sum), 2)
	}
	return power
}

func TestTranscodeSplitsRealFilmsAndKeepsTheirSound(t *testing.T) {
	suite.Long(t)
	tracks := map[string]int{"bluray": 3, "uhd": 2, "dvd": 2}
	for _, shape := range testmedia.Shapes {
		for processors, to := range map[int]string{2: "out.mp4 --crf 24 --preset veryslow", 64: "out.mkv --crf 24 --video-codec hevc --preset slower"} {
			t.Run(fmt.Sprint(shape.Name, " on ", processors), func(t *testing.T) {
				withTranscodeRig(t, 3, func(t *testing.T, r *transcodeRig) {
					in, words := "in"+shape.Extension, strings.Fields(to)
					if err := shape.Scaled(160).Write(t.Context(), r.at(in), 24); err != nil {
						t.Fatal(err)
					}
					r.wantEncodedOnce(r.transcodeJob(in, words[0], words[1:]...))
					const times = "-map 0:v -fps_mode passthrough -enc_time_base 1/1000 -f framecrc"
					frames := func(file string) int { return bytes.Count(r.ffmpegOutput(file, times), []byte("\n0,")) }
					if got, want := frames(words[0]), frames(in); got != want {
						t.Errorf("got %d frames, want %d", got, want)
					}
					for track := range max(1, tracks[shape.Name]) {
						sum := fmt.Sprint("-c copy -f md5 -map 0:a:", track)
						if bytes.Equal(r.ffmpegOutput(in, sum), r.ffmpegOutput(words[0], sum)) {
							continue
						}
						if left := r.powerAt15kHz(words[0], track) / r.powerAt15kHz(in, track); !(left > 0.25) || filepath.Ext(words[0]) == shape.Extension {
							t.Errorf("track %d: got %.3f of its power at 15 kHz, want most of it, and a copy in the same container", track, left)
						}
					}
				}, wrappedFFmpeg(t, 0, ""), func(_ int, cfg *node.Config) { cfg.Processors, cfg.Slots = processors, processors })
			})
		}
	}
}

func (r *transcodeRig) wantEncodedOnce(job api.Job) {
	r.t.Helper()
	if job.Segments < 3 || job.Redone != "" || len(screen.SharesOf(job)) < 2 {
		r.t.Errorf("got %d segments on %d nodes: %s, want several of both", job.Segments, len(screen.SharesOf(job)), job.Whole)
	}
	for _, k := range job.Tasks {
		if k.Attempt != 1 {
			r.t.Errorf("got %+v, want one attempt", k)
		}
	}
	for i := range r.mesh.Len() {
		if again := r.mesh.Node(i).Logged("a segment needs"); len(again) > 0 {
			r.t.Errorf("got %q, want no segment encoded twice", again)
		}
	}
}

// wrappedFFmpeg makes the nodes from the first one on run a line of bash before they encode a segment.
func wrappedFFmpeg(t *testing.T, first int, line string) func(int, *node.Config) {
	healthy, faulty := ffmpegtest.FastSegments(t, "superfast", ""), ffmpegtest.FastSegments(t, "superfast", line)
	return func(i int, cfg *node.Config) {
		if cfg.Slots, cfg.FFmpeg = 3, healthy; i >= first {
			cfg.FFmpeg = faulty
		}
	}
}

const blackPictures = `set -- "${@/trim=start_pts=0/drawbox=t=fill,trim=start_pts=0}"`

// writeStill writes a film that is split with the preset veryslow, but takes little time.
func (r *transcodeRig) writeStill(name string) {
	r.makeMedia(name, "-f lavfi -i smptebars=s=320x180:d=14 -c:v mpeg4 -q:v 2 -g 25")
}

func TestTranscodeSurvivesTwoFaultyNodes(t *testing.T) {
	suite.Slow(t)
	for name, row := range map[string]struct{ fault, flags string }{
		"black":   {blackPictures, "--preset veryslow"},
		"crash":   {"kill -SEGV $$", "--preset veryslow"},
		"times":   {`set -- "${@/trim=start_pts=0/trim=start_pts=1}"`, "--preset veryslow"},
		"headers": {`set -- "${@/log-level=error/log-level=error:signhide=0}"`, "--preset slower --video-codec hevc"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "black")
			withTranscodeRig(t, 3, func(t *testing.T, r *transcodeRig) {
				r.writeStill("a.mkv")
				job := r.transcodeJob("a.mkv", "b.mkv", strings.Fields(row.flags)...)
				if job.Segments < 3 || job.Redone != "" || !slices.ContainsFunc(job.Tasks, func(k api.Task) bool { return k.Attempt > 1 }) {
					t.Errorf("got %+v, want segments, some of them repeated", job)
				}
				scores := r.ffmpegOutput("a.mkv", "-lavfi ssim=- -f null", "-i", r.at("b.mkv"))
				if good := bytes.Count(scores, []byte("All:0.9")) + bytes.Count(scores, []byte("All:1.")); good != 350 {
					t.Errorf("got %d good frames, want 350", good)
				}
				if name != "black" {
					return
				}
				admin := newShell(t)
				admin.env.Token = r.mesh.Node(0).Admin().Token
				faulty := func() string {
					out, _, _ := admin.run("", "status", "--server", r.mesh.Node(0).URL())
					return regexp.MustCompile(`FFmpeg on .* made wrong`).FindString(out)
				}
				if got, want := faulty(), "FFmpeg on node2, node3 made wrong"; got != want {
					t.Errorf("got the status %q, want %q", got, want)
				}
				admin.ok("nodes", "resume", "node2", "--server", r.mesh.Node(0).URL())
				if got, want := faulty(), "FFmpeg on node3 made wrong"; got != want {
					t.Errorf("after resuming: got the status %q, want %q", got, want)
				}
			}, wrappedFFmpeg(t, 1, row.fault))
		})
	}
}

func TestTranscodeFailsIfNoNodeMakesTheRightPictures(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeStill("a.mkv")
		r.fails(1, "do not match the original", "transcode", r.at("a.mkv"), r.at("b.mkv"), "--preset", "veryslow")
		r.wantFiles(".", "a.mkv")
	}, wrappedFFmpeg(t, 0, blackPictures))
}

func TestTranscodeSaysWhyAFilmOfAFolderIsNotSplit(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.writeScene("a.mkv", 0.2)
		_, said, _ := r.run("", "transcode", r.dir, t.TempDir(), "--format", "mp4")
		if want := "Not split: " + r.at("a.mkv") + ": The video is copied"; !strings.Contains(said, want) {
			t.Errorf("got %q, want %q", said, want)
		}
	})
}
