package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/tools/mesh"
)

// A ladderBench measures malla transcode --format hls with its defaults.
type ladderBench struct {
	settings
	out    *report
	folder string // of malla's ladder
	rows   [][]string
}

var ladderFlags = []string{"--format", "hls"}

// ladderRuns limits -runs, since each run encodes a whole ladder.
const ladderRuns = 2

// ladderPart runs the chosen cases, and prints their goals at the end, also after an error.
func ladderPart(ctx context.Context, s settings, out *report) error {
	b := &ladderBench{s, out, filepath.Join(s.dir, "ladder"), [][]string{{"case", "baseline", "malla", "ratio", "goal", "verdict"}}}
	defer func() {
		out.title("malla transcode --format hls")
		out.table(b.rows)
	}()
	for _, c := range []struct {
		name    string
		measure func(context.Context) error
	}{{"alone", b.againstFFmpeg}, {"speed", b.onFourNodes}, {"size", b.againstApple}} {
		if !s.wants(c.name) {
			continue
		}
		if err := c.measure(ctx); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return nil
}

// onOneNode makes a ladder on a new node, which has no earlier result to reuse. It returns the rungs, the highest first.
func (b *ladderBench) onOneNode(ctx context.Context, film string) (run transcoded, rungs []rung, err error) {
	node, err := startRig(ctx, b.settings, mesh.Config{Nodes: 1})
	if err != nil {
		return run, nil, err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	if err := node.awaitRest(ctx); err != nil {
		return run, nil, err
	}
	if run, err = node.transcode(ctx, b.settings, film, b.folder, ladderFlags...); err != nil {
		return run, nil, err
	}
	rungs, err = readRungs(b.folder)
	say("  malla: %.1f s, %.1f CPU seconds, %d segments, the rungs %v", run.seconds, spent(run.job), run.job.Segments, rungs)
	return run, rungs, err
}

// againstFFmpeg tells ffmpeg the rungs that malla has chosen, so only malla pays for samples, checks and pictures.
func (b *ladderBench) againstFFmpeg(ctx context.Context) error {
	s := b.settings
	s.seconds = s.ladderSeconds
	film, err := s.footage(ctx, s.kinds[0])
	if err != nil {
		return err
	}
	var ours, theirs []float64
	var rungs, same []rung
	for range min(b.runs, ladderRuns) {
		var run transcoded
		if run, rungs, err = b.onOneNode(ctx, film); err != nil {
			return err
		}
		var took float64
		if took, same, err = b.ffmpegLadder(ctx, film, rungs); err != nil {
			return err
		}
		say("  ffmpeg: %.1f s, the rungs %v", took, same)
		ours, theirs = append(ours, run.seconds), append(theirs, took)
	}
	slower := median(ours) / median(theirs)
	b.rows = append(b.rows,
		[]string{fmt.Sprintf("one node, divided by one ffmpeg command: %g s of 720p, %d rungs", s.seconds, len(rungs)),
			seconds(median(theirs)), seconds(median(ours)), ratio(slower), "1.05", b.out.atMost(slower, 1.05)},
		[]string{"  size of their video", ladderSize(bytesOf(same)), ladderSize(bytesOf(rungs)), ratio(bytesOf(rungs) / bytesOf(same)), "", ""})
	return nil
}

// ffmpegLadder makes the same rungs and audio with one command, and returns its seconds and what it has made.
func (b *ladderBench) ffmpegLadder(ctx context.Context, film string, rungs []rung) (float64, []rung, error) {
	folder, err := os.MkdirTemp(b.dir, "ffmpeg-")
	if err != nil {
		return 0, nil, err
	}
	defer os.RemoveAll(folder)
	split, scales, options, variants := fmt.Sprintf("[0:v]split=%d", len(rungs)), "", "", "a:0,agroup:audio"
	for i, r := range rungs {
		split += fmt.Sprintf("[full%d]", i)
		scales += fmt.Sprintf(";[full%d]scale=%d:%d[rung%[1]d]", i, r.width, r.height)
		options += fmt.Sprintf(" -map [rung%d] -crf:v:%[1]d %s -g:v:%[1]d %[3]s -maxrate:v:%[1]d %[4]sk -bufsize:v:%[1]d %[5]sk",
			i, r.x264["crf"], r.x264["keyint"], r.x264["vbv_maxrate"], r.x264["vbv_bufsize"])
		variants += fmt.Sprintf(" v:%d,agroup:audio", i)
	}
	options += " -c:v libx264 -preset medium -sc_threshold 0 -b-pyramid none -map 0:a:0 -c:a aac -b:a 128k -ac 2 -ar 48000" +
		" -f hls -hls_time 6 -hls_playlist_type vod -hls_segment_type fmp4 -master_pl_name master.m3u8"
	cmd := exec.CommandContext(ctx, "ffmpeg", slices.Concat([]string{"-nostdin", "-v", "error", "-i", film, "-filter_complex", split + scales},
		strings.Fields(options), []string{"-var_stream_map", variants, filepath.Join(folder, "%v", "index.m3u8")})...)
	took, err := timedCommand(cmd)
	if err != nil {
		return 0, nil, err
	}
	made, err := readRungs(folder)
	if err == nil && !slices.EqualFunc(made, rungs, sameSettings) {
		err = fmt.Errorf("ffmpeg has not used malla's settings: got %v, want %v", made[0].x264, rungs[0].x264)
	}
	return took, made, err
}

func (b *ladderBench) onFourNodes(ctx context.Context) error {
	nodes := &speedupBench{settings: b.settings, out: b.out, output: b.folder}
	nodes.seconds = b.ladderSeconds / 2
	films, err := nodes.speedupFilms(ctx)
	if err != nil {
		return err
	}
	one, err := nodes.run(ctx, oneNode, 0, films["mkv"], ladderFlags...)
	if err != nil {
		return err
	}
	four, err := nodes.run(ctx, fourNodes, 0, films["mkv"], ladderFlags...)
	if err != nil {
		return err
	}
	nodes.faster(fmt.Sprintf("four nodes of %g cores (%s), against one: %g s of 360p", b.cores, mesh.ThrottleKind(), 5*nodes.seconds), one, four, 3.4)
	b.rows = append(b.rows, nodes.rows...)
	return nil
}

// A rung is a variant of a ladder in H.264, with a folder of its own.
type rung struct {
	playlist      string
	width, height int
	bytes         float64
	x264          map[string]string // the settings that the encoder has written into the first frame
}

func (r rung) String() string {
	return fmt.Sprintf("%dx%d (%s, up to %s kb/s)", r.width, r.height, ladderSize(r.bytes), r.x264["vbv_maxrate"])
}

var (
	variantLines = regexp.MustCompile(`#EXT-X-STREAM-INF:.*RESOLUTION=(\d+)x(\d+).*\n(.+)`)
	x264Settings = regexp.MustCompile(`x264 - core [ -~]* options: ([ -~]+)`)
)

// readRungs returns the rungs in a folder, the highest first.
func readRungs(folder string) (rungs []rung, err error) {
	master, err := os.ReadFile(filepath.Join(folder, "master.m3u8"))
	if err != nil {
		return nil, err
	}
	for _, found := range variantLines.FindAllStringSubmatch(string(master), -1) {
		r := rung{playlist: filepath.Join(folder, found[3]), x264: map[string]string{}}
		r.width, _ = strconv.Atoi(found[1]) // they have only digits
		r.height, _ = strconv.Atoi(found[2])
		if err := r.readSegments(); err != nil {
			return nil, err
		}
		rungs = append(rungs, r)
	}
	if len(rungs) == 0 {
		return nil, fmt.Errorf("%s has no rungs", folder)
	}
	slices.SortFunc(rungs, func(a, b rung) int { return b.height - a.height })
	return rungs, nil
}

func (r *rung) readSegments() error {
	segments, err := filepath.Glob(filepath.Join(filepath.Dir(r.playlist), "*.m4s"))
	if err != nil {
		return err
	}
	for _, path := range segments {
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		r.bytes += float64(len(data))
		if found := x264Settings.FindSubmatch(data); found != nil {
			for setting := range strings.FieldsSeq(string(found[1])) {
				name, value, _ := strings.Cut(setting, "=")
				r.x264[name] = value
			}
		}
	}
	if len(r.x264) == 0 {
		return fmt.Errorf("the segments of %s do not have the settings of x264", r.playlist)
	}
	return nil
}

// sameSettings compares the sizes of two rungs, and the settings that decide about time and quality.
func sameSettings(a, b rung) bool {
	differs := func(name string) bool { return a.x264[name] != b.x264[name] }
	decisive := strings.Fields("crf keyint vbv_maxrate vbv_bufsize ref subme me trellis bframes b_pyramid rc_lookahead")
	return a.width == b.width && a.height == b.height && !slices.ContainsFunc(decisive, differs)
}

func ladderSize(bytes float64) string { return fmt.Sprintf("%.2f MB", bytes/1e6) }

func bytesOf(rungs []rung) (sum float64) {
	for _, r := range rungs {
		sum += r.bytes
	}
	return sum
}
