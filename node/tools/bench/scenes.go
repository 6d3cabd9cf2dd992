package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"malla/node/convert/visual"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// realClips are in Debian's package opencv-doc: an animated film, a street, a tree in the wind, and two handheld shots.
var realClips = []string{"examples/data/Megamind.avi", "examples/data/vtest.avi", "examples/data/tree.avi",
	"opencv4/html/box.mp4.gz", "opencv4/html/cup.mp4.gz"}

// realFilm joins up to ten seconds of each of the realClips.
func (s settings) realFilm(ctx context.Context) (string, error) {
	film := filepath.Join(s.cache, "film-real.mkv")
	return film, testmedia.Cached(ctx, film, func(ctx context.Context, path string) error {
		args, graph, labels := []string{}, "", ""
		for i, clip := range realClips {
			data, err := os.ReadFile(filepath.Join("/usr/share/doc/opencv-doc", clip))
			if err != nil {
				return fmt.Errorf("install the package opencv-doc: %w", err)
			}
			if packed, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
				if data, err = io.ReadAll(packed); err != nil {
					return err
				}
			}
			in := filepath.Join(s.dir, fmt.Sprint("clip", i))
			if err := os.WriteFile(in, data, 0o600); err != nil {
				return err
			}
			args, labels = append(args, "-i", in), labels+fmt.Sprintf("[v%d]", i)
			graph += fmt.Sprintf("[%d:v]trim=end_frame=240,scale=768:576,setsar=1,format=yuv420p[v%[1]d];", i)
		}
		graph += fmt.Sprintf("%sconcat=n=%d,settb=1/24,setpts=N", labels, len(realClips))
		return ffmpeg(ctx, append(args, "-filter_complex", graph, "-r", "24", "-an", "-c:v", "libx264", "-crf", "10",
			"-preset", "veryfast", "-f", "matroska", path)...)
	})
}

// A sceneBench compares a CRF for each scene with one for the film, and malla with HandBrake.
type sceneBench struct {
	settings
	node         *rig
	out          *report
	film, output string
	rows         [][]string
}

// A sceneCodec has the same encoder settings for malla, ffmpeg and HandBrake.
type sceneCodec struct {
	name, flags, options, handBrake string
	crf, step                       float64
}

var sceneCodecs = []sceneCodec{
	{"h264", "--video-codec h264", "-c:v libx264 -preset medium", "-e x264 --encoder-preset medium", 23, 0.25},
	{"av1", "--video-codec av1 --preset 7", "-c:v libsvtav1 -preset 7 -g 240", "-e svt_av1 --encoder-preset 7", 32, 1},
}

func scenesPart(ctx context.Context, s settings, out *report) (err error) {
	b := &sceneBench{settings: s, out: out, output: filepath.Join(s.dir, "out.mkv"),
		rows: [][]string{{"case", "baseline", "malla", "ratio", "limit", "verdict"}}}
	if b.film, err = s.realFilm(ctx); err != nil {
		return err
	}
	if b.node, err = startRig(ctx, s, mesh.Config{Nodes: 1}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.node.Close()) }()
	for _, c := range sceneCodecs {
		if s.wants(c.name) && s.wants("scenes") {
			err = errors.Join(err, b.perScene(ctx, c))
		}
		if _, missing := exec.LookPath("HandBrakeCLI"); missing != nil {
			say("  HandBrakeCLI is not installed")
		} else if s.wants(c.name) && s.wants("handbrake") {
			err = errors.Join(err, b.handBrake(ctx, c))
		}
	}
	out.title("real footage of 576p on one node: a CRF for each scene; HandBrakeCLI, medians of %d", s.runs)
	out.table(b.rows)
	return err
}

func (b *sceneBench) add(name, unit string, baseline, ours, limit float64) {
	b.rows = append(b.rows, []string{name, fmt.Sprintf("%.2f %s", baseline, unit), fmt.Sprintf("%.2f %s", ours, unit), ratio(ours / baseline), ratio(limit),
		b.out.atMost(ours/baseline, limit)})
}

// perScene compares with the one CRF at which ffmpeg's worst scene looks the same.
func (b *sceneBench) perScene(ctx context.Context, c sceneCodec) error {
	run, err := b.node.transcode(ctx, b.settings, b.film, b.output, append(strings.Fields(c.flags), "--per-scene")...)
	if err != nil {
		return err
	}
	for _, scene := range run.job.Scenes {
		say("  %+v", scene)
	}
	reached, err := visualScore(ctx, b.output, b.film, run.job.Scenes...)
	var megabytes, cpu, found float64
	for good, bad := c.crf-12, c.crf+4; bad-good > c.step && err == nil; {
		crf, score := math.Round((good+bad)/2/c.step)*c.step, 0.0
		cmd := exec.CommandContext(ctx, "ffmpeg", strings.Fields(fmt.Sprintf("-nostdin -v error -y -i %s %s -crf %g %s", b.film, c.options, crf, b.output))...)
		if _, err = timedCommand(cmd); err == nil {
			score, err = visualScore(ctx, b.output, b.film, run.job.Scenes...)
		}
		if score < visual.Limit {
			bad = crf
		} else {
			good, found, megabytes, cpu = crf, crf, b.megabytes(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
		}
	}
	b.add(fmt.Sprintf("%s: size, against ffmpeg at CRF %g", c.name, found), "MB", megabytes, float64(run.job.OutputSize)/1e6, 0.8)
	b.rows = append(b.rows, []string{fmt.Sprintf("%s: visual score of the worst of %d scenes", c.name, len(run.job.Scenes)), "", ratio(reached), "",
		fmt.Sprint(visual.Limit), b.out.atLeast(reached, visual.Limit)})
	b.rows = append(b.rows, []string{c.name + ": CPU time, against that encode", seconds(cpu), seconds(spent(run.job)), ratio(spent(run.job) / cpu), "", ""})
	return err
}

func (b *sceneBench) megabytes() float64 {
	info, err := os.Stat(b.output)
	if err != nil {
		return math.NaN()
	}
	return float64(info.Size()) / 1e6
}

// handBrake compares the time, and the size at the same SSIM, which it interpolates between two values of CRF.
func (b *sceneBench) handBrake(ctx context.Context, c sceneCodec) (err error) {
	theirs := func(crf float64) (float64, error) {
		return timedCommand(exec.CommandContext(ctx, "HandBrakeCLI", strings.Fields(fmt.Sprintf(
			"-i %s -o %s %s -q %g --encoder-profile auto --encoder-level auto --vfr --crop 0:0:0:0 --no-comb-detect --no-decomb -a none",
			b.film, b.output, c.handBrake, crf))...))
	}
	ours := func(crf float64) (float64, error) {
		run, err := b.node.transcode(ctx, b.settings, b.film, b.output, append(strings.Fields(c.flags), "--crf", fmt.Sprint(crf))...)
		return run.seconds, err
	}
	var times [2][]float64
	var size, ssim [3]float64
	measure := func(i int, run func(float64) (float64, error), crf float64) (took float64) {
		if err == nil {
			took, err = run(crf)
		}
		if err == nil && size[i] == 0 {
			size[i] = b.megabytes()
			ssim[i], err = ssimOf(ctx, b.output, b.film)
		}
		return took
	}
	for range b.runs {
		times[0], times[1] = append(times[0], measure(0, ours, c.crf)), append(times[1], measure(1, theirs, c.crf))
	}
	measure(2, theirs, c.crf+2)
	b.add(c.name+": time, against HandBrake", "s", median(times[1]), median(times[0]), 1)
	b.add(c.name+": size, against HandBrake at the same SSIM", "MB", size[1]*math.Pow(size[2]/size[1], (ssim[0]-ssim[1])/(ssim[2]-ssim[1])), size[0], 1)
	return err
}
