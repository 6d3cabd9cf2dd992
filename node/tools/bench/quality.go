package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/node/convert/proof"
	"malla/node/convert/visual"
	converter "malla/node/ffmpeg"
	"malla/node/tools/mesh"
)

// A qualityBench runs replacing rules on rips of real footage.
type qualityBench struct {
	settings
	nodes  *rig
	ffmpeg *converter.Runner
	film   string // from [settings.realFilm]
	rules  int

	shrunk, replaced, poorPassed, faults, faultsPassed int
	encoding, proving                                  float64 // CPU seconds
}

// grains has the strengths of FFmpeg's noise for no, light and heavy grain.
var grains = []int{0, 5, 10}

// sceneStarts has a frame from each of the [realClips] in their film.
var sceneStarts = []int{10, 300, 484, 600, 840}

// faults spoil the middle of three seconds.
var faults = map[string]string{
	"black":   "drawbox=c=black:t=fill:enable='between(n,24,47)'",
	"frozen":  "split[a][b];[a][b]freezeframes=first=24:last=47:replace=23",
	"shifted": "split[a][b];[b]tpad=1:start_mode=clone[late];[a][late]overlay=shortest=1:enable='between(n,24,47)'",
	"blocky":  "split[a][b];[b]scale=iw/8:ih/8:flags=area,scale=iw*8:ih*8:flags=neighbor[blocks];[a][blocks]overlay=enable='between(n,24,47)'",
}

const (
	savingOptions = "-c:v libx265 -preset medium -crf 18 -x265-params pools=1:frame-threads=1:log-level=error" // as a segment of save-space
	poorPreset    = "crf34"
	qualityCPU    = 0.15 // of an encode
)

func qualityPart(ctx context.Context, s settings, out *report) (err error) {
	b := &qualityBench{settings: s}
	if b.film, err = s.realFilm(ctx); err != nil {
		return err
	}
	if b.ffmpeg, err = converter.New(ctx, converter.Config{}); err != nil {
		return err
	}
	if b.nodes, err = startRig(ctx, s, mesh.Config{Nodes: 2, Flags: []string{"--slots", "1"}}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.nodes.Close()) }()
	_, err = b.nodes.user.SavePreset(ctx, api.NewPreset{Name: poorPreset, Format: "mkv", Options: []byte(`{"video_codec": "hevc", "crf": 34}`)})
	if err == nil && s.wants("clips") {
		err = b.clips(ctx, out)
	}
	if err == nil && s.wants("films") {
		err = b.films(ctx, out)
	}
	if err == nil && s.wants("scenes") {
		s.cases = slices.DeleteFunc(slices.Clone(s.cases), func(name string) bool { return name == "handbrake" })
		err = scenesPart(ctx, s, out)
	}
	return err
}

func (b *qualityBench) clips(ctx context.Context, out *report) error {
	for _, start := range sceneStarts {
		for _, grain := range grains {
			if err := b.clip(ctx, start, grain); err != nil {
				return err
			}
		}
	}
	all, share, cost := len(sceneStarts)*len(grains), float64(b.replaced)/float64(b.shrunk), b.proving/b.encoding
	out.title("%d clips of real footage at 576p, with no, light and heavy grain", all)
	out.table([][]string{
		{"", "", "limit", "verdict"},
		{fmt.Sprintf("replaced, of %d that save-space makes a fifth smaller", b.shrunk), ratio(share), "0.90", out.atLeast(share, 0.9)},
		{fmt.Sprintf("replaced, of %d at CRF 34", all), fmt.Sprint(b.poorPassed), "0", out.atMost(float64(b.poorPassed), 0)},
		{fmt.Sprintf("passed, of %d with a bad second", b.faults), fmt.Sprint(b.faultsPassed), "0", out.atMost(float64(b.faultsPassed), 0)},
		{"CPU time of the proof, divided by that of ffmpeg's encode", ratio(cost), ratio(qualityCPU), out.atMost(cost, qualityCPU)},
	})
	return nil
}

// clip tries both rules and all faults on three seconds.
func (b *qualityBench) clip(ctx context.Context, start, grain int) error {
	rip, result, spoiled := filepath.Join(b.dir, "rip.mkv"), filepath.Join(b.dir, "result.mkv"), filepath.Join(b.dir, "spoiled.mkv")
	if err := b.rip(ctx, fmt.Sprintf("trim=start_frame=%d:end_frame=%d,setpts=PTS-STARTPTS,", start, start+72), grain, 14, rip); err != nil {
		return err
	}
	encoding, size, err := encodeOnce(ctx, rip, result)
	if err != nil {
		return err
	}
	found, proving, err := b.prove(ctx, rip, result)
	if err != nil {
		return err
	}
	b.encoding, b.proving = b.encoding+encoding, b.proving+proving
	say("  frame %d, grain %d: %.0f %% of the size, score %.1f, proof %.2f of the encode", start, grain, 100*size, found.Score, proving/encoding)

	if size <= 0.8 {
		replaced, _, err := b.replace(ctx, rip, "save-space")
		if err != nil {
			return err
		}
		b.shrunk, b.replaced = b.shrunk+1, b.replaced+replaced
	}
	replaced, _, err := b.replace(ctx, rip, poorPreset)
	if err != nil {
		return err
	}
	b.poorPassed += replaced

	for name, filter := range faults {
		if err := ffmpeg(ctx, "-i", result, "-filter_complex", filter, "-c:v", "libx264", "-preset", "ultrafast", "-qp", "0", spoiled); err != nil {
			return err
		}
		score, err := visualScore(ctx, spoiled, rip)
		if err != nil {
			return err
		}
		b.faults++
		if score >= visual.Limit {
			b.faultsPassed++
			say("    a %s second passes with %.1f", name, score)
		}
	}
	return nil
}

// films measures films that are split. The nodes are compared with themselves, because busy cores slow each other down.
func (b *qualityBench) films(ctx context.Context, out *report) error {
	rip, lean, result := filepath.Join(b.dir, "rip.mkv"), filepath.Join(b.dir, "lean.mkv"), filepath.Join(b.dir, "result.mkv")
	if err := errors.Join(b.rip(ctx, "", grains[1], 14, rip), b.rip(ctx, "", 0, 26, lean, "-stream_loop", "1")); err != nil {
		return err
	}
	encoding, _, err := encodeOnce(ctx, rip, result)
	if err != nil {
		return err
	}
	_, proving, err := b.prove(ctx, rip, result)
	if err != nil {
		return err
	}
	converting, replacing, err := b.beside(ctx, rip, 1)
	if err != nil {
		return err
	}
	growing, keeping, err := b.beside(ctx, lean, 0)

	limited := func(name string, baseline, cpu float64) []string {
		return []string{name, seconds(baseline), seconds(cpu), ratio(cpu / baseline), ratio(qualityCPU), out.atMost(cpu/baseline, qualityCPU)}
	}
	out.title("CPU time of save-space for 42 s of that footage with light grain, and for 84 s that are lean already")
	out.table([][]string{
		{"", "encode", "this", "ratio", "limit", "verdict"},
		limited("the proof, against ffmpeg", encoding, proving),
		{"a rule with samples and proof, against a conversion on two nodes", seconds(converting), seconds(replacing), ratio(replacing / converting), "", ""},
		limited("a rule that keeps the lean film, likewise", growing, keeping),
	})
	return err
}

// beside returns the CPU seconds that the nodes spend on converting a film, and on a rule that replaces want files.
func (b *qualityBench) beside(ctx context.Context, film string, want int) (converting, replacing float64, err error) {
	if err := b.nodes.user.putFile(ctx, film); err != nil {
		return 0, 0, err
	}
	converting, err = cpuDuring(b.pids(), func() error {
		_, _, err := b.nodes.user.convert(ctx, api.ConvertRequest{InputFile: filepath.Base(film), Purpose: "save-space"})
		return err
	})
	if err != nil {
		return 0, 0, err
	}
	replaced, replacing, err := b.replace(ctx, film, "save-space")
	if err == nil && replaced != want {
		err = fmt.Errorf("%s: %d were replaced instead of %d", filepath.Base(film), replaced, want)
	}
	return converting, replacing, err
}

func (b *qualityBench) pids() []int { return []int{b.nodes.PID(0), b.nodes.PID(1)} }

// rip writes the film, or the part that some filters leave, as a disc would have it: with a keyframe every two seconds.
func (b *qualityBench) rip(ctx context.Context, filters string, grain, crf int, path string, inputArgs ...string) error {
	return ffmpeg(ctx, append(inputArgs, "-i", b.film, "-vf", fmt.Sprintf("%snoise=c0s=%d:c0f=t", filters, grain),
		"-c:v", "libx264", "-preset", "veryfast", "-g", "48", "-crf", fmt.Sprint(crf), path)...)
}

// encodeOnce has ffmpeg do what save-space does. It returns the CPU seconds, and the size as a part of the original's.
func encodeOnce(ctx context.Context, original, result string) (cpu, size float64, err error) {
	cpu, err = cpuDuring([]int{os.Getpid()}, func() error {
		return ffmpeg(ctx, slices.Concat([]string{"-threads", "1", "-i", original}, strings.Fields(savingOptions), []string{result})...)
	})
	before, errBefore := os.Stat(original)
	after, errAfter := os.Stat(result)
	if err := errors.Join(err, errBefore, errAfter); err != nil {
		return 0, 0, err
	}
	return cpu, float64(after.Size()) / float64(before.Size()), nil
}

// prove runs the whole proof in this process.
func (b *qualityBench) prove(ctx context.Context, original, result string) (found proof.Evidence, cpu float64, err error) {
	files := converter.Params{Input: original, Output: result, Threads: 1}
	if files.Info, err = b.ffmpeg.Probe(ctx, original); err != nil {
		return found, 0, err
	}
	made, err := b.ffmpeg.Probe(ctx, result)
	if err != nil {
		return found, 0, err
	}
	cpu, err = cpuDuring([]int{os.Getpid()}, func() (err error) {
		found, err = proof.Compare(ctx, b.ffmpeg, files, proof.Claim{Made: made, Visual: true}, func(converter.Progress) {})
		return err
	})
	if err == nil && found.Difference != "" {
		err = errors.New(found.Difference)
	}
	return found, cpu, err
}

// replace runs a new rule on a file. It returns 1 if that was replaced, and the CPU seconds of the nodes.
func (b *qualityBench) replace(ctx context.Context, path, preset string) (replaced int, cpu float64, err error) {
	b.rules++
	user, folder := b.nodes.user, fmt.Sprint("rule", b.rules)
	unique := filepath.Join(b.dir, folder+".mkv") // no rule takes a copy of a replaced file
	defer os.Remove(unique)
	if err := ffmpeg(ctx, "-i", path, "-c", "copy", "-metadata", "title="+folder, unique); err != nil {
		return 0, 0, err
	}
	data, err := os.ReadFile(unique)
	if err != nil {
		return 0, 0, err
	}
	item, err := user.UploadFile(ctx, api.File{Name: "a.mkv", Path: folder + "/a.mkv", Body: bytes.NewReader(data), Size: int64(len(data))})
	if err == nil {
		err = user.awaitPoster(ctx, item.ID)
	}
	if err != nil {
		return 0, 0, err
	}

	var rule api.Rule
	cpu, err = cpuDuring(b.pids(), func() (err error) {
		rule, err = user.AddRule(ctx, api.NewRule{Folder: &folder, Preset: preset, Replace: true})
		for err == nil && rule.Replaced+rule.Skipped+rule.Failed == 0 && retry.Sleep(ctx, 200*time.Millisecond) {
			rule, err = user.Rule(ctx, rule.ID)
		}
		return errors.Join(err, ctx.Err())
	})
	for _, p := range rule.Problems {
		say("    %s: %s", preset, p.Reason)
		if p.Failed {
			err = errors.Join(err, errors.New(p.Reason))
		}
	}
	return rule.Replaced, cpu, err
}

// visualScore compares two videos of the size and rate of [settings.realFilm]. With scenes, it returns the score of the worst.
func visualScore(ctx context.Context, made, original string, scenes ...api.Scene) (float64, error) {
	video := visual.Video{Width: 768, Height: 576, FPS: 24}
	meter, worst := visual.NewMeter(video), 100.0
	cmd := exec.CommandContext(ctx, "ffmpeg", slices.Concat([]string{"-nostdin", "-v", "error", "-i", made, "-i", original,
		"-filter_complex", meter.Filter("[0:v]", "[1:v]", visual.Longest) + "[both]"}, converter.RawFramesArgs("[both]"))...)
	frames, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return 0, err
	}
	for frame := make([]byte, meter.FrameBytes()); ; meter.Add(frame) {
		if _, err := io.ReadFull(frames, frame); err != nil {
			break
		}
		if len(scenes) > 1 && int64(meter.Frames()) == scenes[0].Frames {
			score, _ := meter.Worst(nil)
			meter, worst, scenes = visual.NewMeter(video), min(worst, score), scenes[1:]
		}
	}
	score, _ := meter.Worst(nil)
	return min(worst, score), cmd.Wait()
}
