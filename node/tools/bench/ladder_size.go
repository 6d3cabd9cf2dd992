package main

import (
	"context"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// appleLadder is the example for H.264 in Apple's HLS authoring rules (1.25), up to the height of [settings.realFilm].
var appleLadder = []struct{ height, kilobits int }{{234, 145}, {360, 365}, {432, 730}, {432, 1100}, {540, 2000}}

// The frames of [settings.realFilm]: their rate, and where each of its clips ends.
const realRate = 24

var realClipEnds = []int{240, 480, 548, 788, 1005}

// againstApple compares only video. Apple's rungs count with their nominal bit rates. The highest is also encoded, in two
// passes and within the same rules, to compare its quality.
func (b *ladderBench) againstApple(ctx context.Context) error {
	whole, err := b.realFilm(ctx)
	if err != nil {
		return err
	}
	film, frames := filepath.Join(b.dir, "real.mkv"), min(slices.Max(realClipEnds), int(b.ladderSeconds*realRate))
	if _, err := timedFFmpeg(ctx, whole, fmt.Sprintf("-frames:v %d -c:v libx264 -preset veryfast -qp 0", frames), film); err != nil {
		return err
	}
	_, rungs, err := b.onOneNode(ctx, film)
	if err != nil {
		return err
	}

	length, apple := float64(frames)/realRate, 0.0
	for _, r := range appleLadder {
		apple += float64(r.kilobits) * 1000 / 8 * length
	}
	top, appleTop := appleLadder[len(appleLadder)-1], filepath.Join(b.dir, "apple.mp4")
	for pass := 1; pass <= 2; pass++ {
		options := fmt.Sprintf("-vf scale=-2:%d -c:v libx264 -preset medium -g %d -sc_threshold 0 -b:v %dk -maxrate %dk -bufsize %[4]dk -pass %d -passlogfile %s",
			top.height, 2*realRate, top.kilobits, 2*top.kilobits, pass, filepath.Join(b.dir, "pass"))
		if _, err := timedFFmpeg(ctx, film, options, appleTop); err != nil {
			return err
		}
	}
	theirs, err := ssimOfClips(ctx, appleTop, film, frames)
	if err != nil {
		return err
	}
	ours, err := ssimOfClips(ctx, rungs[0].playlist, film, frames)
	if err != nil {
		return err
	}
	say("  SSIM of each clip: Apple's %dp %.2f dB, malla's %dp %.2f dB", top.height, theirs, rungs[0].height, ours)

	name := fmt.Sprintf("size of %d rungs, divided by Apple's %d: %.0f s of real footage at 576p", len(rungs), len(appleLadder), length)
	smaller := bytesOf(rungs) / apple
	b.rows = append(b.rows, []string{name, ladderSize(apple), ladderSize(bytesOf(rungs)), ratio(smaller), "0.7", b.out.atMost(smaller, 0.7)})
	b.quality(fmt.Sprintf("mean of %d clips", len(ours)), meanOf(theirs), meanOf(ours))
	b.quality("worst clip", slices.Min(theirs), slices.Min(ours))
	return nil
}

func (b *ladderBench) quality(name string, theirs, ours float64) {
	b.rows = append(b.rows, []string{"  SSIM of the top rung, " + name, fmt.Sprintf("%.2f dB", theirs), fmt.Sprintf("%.2f dB", ours),
		ratio(ours / theirs), "1", b.out.atLeast(ours, theirs)})
}

var frameSSIM = regexp.MustCompile(`All:([0-9.]+)`)

// ssimOfClips compares a video with the real footage at the size of that. It returns the SSIM of each clip, in decibels.
func ssimOfClips(ctx context.Context, video, film string, frames int) (decibels []float64, err error) {
	const graph = "[0:v]scale=768:576,settb=1,setpts=N[a];[1:v]settb=1,setpts=N[b];[a][b]ssim=stats_file=-"
	var said strings.Builder
	cmd := exec.CommandContext(ctx, "ffmpeg", "-nostdin", "-v", "error", "-i", video, "-i", film, "-filter_complex", graph, "-f", "null", "-")
	cmd.Stderr = &said
	lines, err := cmd.Output()
	found := frameSSIM.FindAllSubmatch(lines, -1)
	if err != nil || len(found) != frames {
		return nil, fmt.Errorf("measure the SSIM of %s: got %d of %d frames: %v: %s", video, len(found), frames, err, &said)
	}
	for start := 0; start < frames; {
		end := min(frames, realClipEnds[len(decibels)])
		var values []float64
		for _, frame := range found[start:end] {
			value, _ := strconv.ParseFloat(string(frame[1]), 64) // FFmpeg has printed it
			values = append(values, value)
		}
		decibels, start = append(decibels, -10*math.Log10(1-meanOf(values))), end
	}
	return decibels, nil
}

func meanOf(values []float64) (mean float64) {
	for _, value := range values {
		mean += value / float64(len(values))
	}
	return mean
}
