package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v3/process"

	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A transcoded is one run of malla transcode.
type transcoded struct {
	seconds float64     // from the command to the finished files
	memory  uint64      // peak bytes of the command
	job     httpapi.Job // of the first file
}

// transcode runs malla transcode, after removing the destination.
func (r *rig) transcode(ctx context.Context, s settings, from, to string, flags ...string) (run transcoded, err error) {
	if err := os.RemoveAll(to); err != nil {
		return run, err
	}
	if !slices.Contains(flags, "--copy") && !slices.Equal(flags, ladderFlags) { // a ladder never copies
		flags = append([]string{"--copy", "never"}, flags...)
	}
	var out, said bytes.Buffer
	cmd := exec.CommandContext(ctx, s.program, append([]string{"transcode", from, to, "--json", "--server", r.URL(0)}, flags...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "MALLA_TOKEN="+r.user.Token, "MALLA_CONFIG_DIR="+filepath.Join(s.dir, "config")), &out, &said
	began, ended := time.Now(), make(chan error)
	if err := cmd.Start(); err != nil {
		return run, err
	}
	go func() { ended <- cmd.Wait() }()
	for tick := time.Tick(100 * time.Millisecond); run.seconds == 0; {
		select {
		case err = <-ended:
			run.seconds = time.Since(began).Seconds()
		case <-tick:
			if used, err := (&process.Process{Pid: int32(cmd.Process.Pid)}).MemoryInfo(); err == nil {
				run.memory = max(run.memory, used.RSS)
			}
		}
	}
	if err != nil {
		return run, fmt.Errorf("malla transcode: %w: %s", err, &said)
	}
	err = json.NewDecoder(&out).Decode(&struct{ Job *httpapi.Job }{&run.job})
	return run, err
}

// timedFFmpeg runs ffmpeg, and returns its seconds.
func timedFFmpeg(ctx context.Context, input, options, output string) (float64, error) {
	return timedCommand(exec.CommandContext(ctx, "ffmpeg",
		slices.Concat([]string{"-nostdin", "-v", "error", "-y", "-i", input}, strings.Fields(options), []string{output})...))
}

func timedCommand(cmd *exec.Cmd) (float64, error) {
	took, err := timed(func() error { return runCommand(cmd) })
	return took.Seconds(), err
}

// runCommand returns an error with all that the command has printed, if it fails.
func runCommand(cmd *exec.Cmd) error {
	if said, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd.Args[0], err, said)
	}
	return nil
}

// h264Options are malla's defaults for MP4, as options of ffmpeg.
const h264Options = "-c:v libx264 -crf 23 -preset medium -c:a aac -b:a 128k"

// transcodeCodecs has the same encoder settings for malla and for ffmpeg.
var transcodeCodecs = []struct {
	name, output, flags, options string
	limit                        float64
}{
	{"h264", "out.mp4", "", h264Options, 1.03},
	{"hevc", "out.mp4", "--video-codec hevc", "-c:v libx265 -crf 23 -preset medium -c:a aac -b:a 128k", 1},
	{"vp9", "out.webm", "", "-c:v libvpx-vp9 -crf 23 -b:v 0 -c:a libopus", 0.85},
	{"av1", "out.mp4", "--video-codec av1 --crf 32", "-c:v libsvtav1 -crf 32 -preset 7 -g 250 -c:a aac -b:a 128k", 1},
	{"mp3", "out.mp3", "", "-c:a libmp3lame -b:a 192k", 1.05},
}

// A transcodeBench measures malla transcode on one node.
type transcodeBench struct {
	settings
	node *rig
	out  *report
	rows [][]string
}

// transcodePart compares malla transcode on one node with ffmpeg.
func transcodePart(ctx context.Context, s settings, out *report) (err error) {
	b := &transcodeBench{
		settings: s,
		out:      out,
		rows:     [][]string{{"case", "baseline", "malla", "ratio", "limit", "verdict", "memory of the command", "verdict"}},
	}
	film, err := s.footage(ctx, s.kinds[0])
	song, failed := s.song(ctx)
	if err = errors.Join(err, failed); err != nil {
		return err
	}
	if b.node, err = startRig(ctx, s, mesh.Config{Nodes: 1}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.node.Close()) }()
	for _, c := range transcodeCodecs {
		input, output := film, filepath.Join(s.dir, c.output)
		if c.name == "mp3" {
			input = song
		}
		if err := b.compare(c.name, c.limit,
			func() (float64, error) { return timedFFmpeg(ctx, input, c.options, output) },
			func() (transcoded, error) { return b.node.transcode(ctx, s, input, output, strings.Fields(c.flags)...) },
		); err != nil {
			return err
		}
	}
	if err := errors.Join(b.shapes(ctx), b.folder(ctx), b.busy(ctx, film, song)); err != nil {
		return err
	}
	out.title("malla transcode on one node: %g s of 720p, %g s of music, medians of %d", s.seconds, 5*s.seconds, s.runs)
	out.table(b.rows)
	return nil
}

// compare runs both in alternating order, and adds a row.
func (b *transcodeBench) compare(name string, limit float64, baseline func() (float64, error), malla func() (transcoded, error)) (err error) {
	if !b.wants(name) {
		return nil
	}
	theirs, ours := make([]float64, b.runs), make([]transcoded, b.runs)
	for turn := 0; turn < 2*b.runs && err == nil; turn++ {
		if i := turn / 2; turn%2 == i%2 {
			theirs[i], err = baseline()
		} else {
			ours[i], err = malla()
		}
	}
	if err == nil {
		b.addRow(name, limit, theirs, ours)
	}
	return err
}

func (b *transcodeBench) addRow(name string, limit float64, theirs []float64, runs []transcoded) {
	var ours []float64
	megabytes := 0.0
	for _, run := range runs {
		ours, megabytes = append(ours, run.seconds), max(megabytes, float64(run.memory)/1e6)
	}
	say("  %s: baseline %.2f s, malla %.2f s", name, theirs, ours)
	slower := median(ours) / median(theirs)
	b.rows = append(b.rows, []string{name, seconds(median(theirs)), seconds(median(ours)), ratio(slower), ratio(limit), b.out.atMost(slower, limit),
		fmt.Sprintf("%.0f MB", megabytes), b.out.atMost(megabytes, 100)})
}

// shapes compares films shaped like real ones, from any container to HEVC in Matroska with all other tracks copied.
func (b *transcodeBench) shapes(ctx context.Context) error {
	for _, shape := range testmedia.Shapes {
		if !b.wants(shape.Name) {
			continue
		}
		film, output := filepath.Join(b.cache, fmt.Sprintf("%s-720p-%gs%s", shape.Name, b.seconds, shape.Extension)), filepath.Join(b.dir, "out.mkv")
		err := testmedia.Cached(ctx, film, func(ctx context.Context, path string) error {
			return shape.Scaled(min(720, shape.Height)).Write(ctx, path, b.seconds)
		})
		if err == nil {
			err = b.compare(shape.Name, 1.1, func() (float64, error) {
				return timedFFmpeg(ctx, film, "-map 0 -c copy -c:v libx265 -crf 24 -preset medium", output)
			}, func() (transcoded, error) {
				return b.node.transcode(ctx, b.settings, film, output, "--video-codec", "hevc", "--crf", "24", "--copy", "auto")
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// folder compares a folder of 500 songs with xargs.
func (b *transcodeBench) folder(ctx context.Context) error {
	if !b.wants("folder") {
		return nil
	}
	from, to := filepath.Join(b.dir, "songs"), filepath.Join(b.dir, "converted")
	if err := errors.Join(os.Mkdir(from, 0o700), os.Mkdir(to, 0o700)); err != nil {
		return err
	}
	names := ""
	for i := range 500 {
		names += fmt.Sprintln(i)
		if err := os.WriteFile(filepath.Join(from, fmt.Sprint(i, ".wav")), testmedia.Jingle(i, float64(b.songSeconds)), 0o600); err != nil {
			return err
		}
	}
	return b.compare("folder", 1.1, func() (float64, error) {
		cmd := exec.CommandContext(ctx, "xargs", "-P", fmt.Sprint(runtime.NumCPU()), "-I{}",
			"ffmpeg", "-nostdin", "-v", "error", "-y", "-i", from+"/{}.wav", "-b:a", "192k", to+"/{}.mp3")
		cmd.Stdin = strings.NewReader(names)
		return timedCommand(cmd)
	}, func() (transcoded, error) { return b.node.transcode(ctx, b.settings, from, to, "--format", "mp3") })
}

// busy compares a song beside ten films of the same user with that song alone. The films keep running.
func (b *transcodeBench) busy(ctx context.Context, film, song string) (err error) {
	if !b.wants("busy") {
		return nil
	}
	output, alone, beside := filepath.Join(b.dir, "out.mp3"), make([]float64, b.runs), make([]transcoded, b.runs)
	for i := range alone {
		run, err := b.node.transcode(ctx, b.settings, song, output)
		if alone[i] = run.seconds; err != nil {
			return err
		}
	}
	err = b.node.user.putFile(ctx, film)
	for crf := 15; crf < 25 && err == nil; crf++ {
		_, err = b.node.user.Convert(ctx, httpapi.ConvertRequest{
			InputFile:    filepath.Base(film),
			OutputFormat: "mp4",
			Options:      fmt.Appendf(nil, `{"crf":%d}`, crf),
		})
	}
	for i := 0; i < b.runs && err == nil; i++ {
		beside[i], err = b.node.transcode(ctx, b.settings, song, output)
	}
	if err == nil {
		b.addRow("busy", 1.5+1/median(alone), alone, beside)
	}
	return err
}
