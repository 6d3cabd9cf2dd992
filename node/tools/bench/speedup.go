package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A speedupBench runs malla transcode on nodes that are each held to a share of a core, so that all of
// them together are slower than this machine.
type speedupBench struct {
	settings
	out    *report
	output string
	rows   [][]string
}

var (
	oneNode    = []float64{1}
	fourNodes  = []float64{1, 1, 1, 1}
	mixedNodes = []float64{2, 1, 0.5, 0.5} // as much as fourNodes
)

// speedup measures what more nodes gain, and what splitting costs.
func speedup(ctx context.Context, s settings, out *report) error {
	films, err := s.speedupFilms(ctx)
	if err != nil {
		return err
	}
	b := &speedupBench{s, out, filepath.Join(s.dir, "split.mp4"), [][]string{{"case", "baseline", "result", "ratio", "limit", "verdict"}}}
	limit := 5 * s.seconds / 10 // MB, at 800 kb/s
	cases := []speedupCase{{"mkv", films["mkv"], nil}, {"ts", films["ts"], nil}, {"size", films["mkv"], []string{"--size-mb", fmt.Sprint(limit)}}}
	cases = slices.DeleteFunc(cases, func(c speedupCase) bool { return !s.wants(c.name) })
	alone, err := b.baselines(ctx, cases)
	if err != nil {
		return err
	}
	for i, c := range cases {
		one := alone[i]
		four, err := b.run(ctx, fourNodes, 0, c.film, c.flags...)
		if err != nil {
			return err
		}
		b.faster(c.name+": four nodes, against one", one, four, 3.6)
		switch size := float64(four.job.OutputSize) / 1e6; c.name {
		case "size":
			b.rows = append(b.rows, []string{"size: share of the limit", fmt.Sprint(limit, " MB"), fmt.Sprintf("%.2f MB", size), ratio(size / limit),
				"0.95 to 1", out.atMost(math.Abs(size/limit-0.975), 0.025)})
		case "mkv":
			if err := errors.Join(b.compareSize(ctx, c.film), b.uneven(ctx, c.film, one, four)); err != nil {
				return err
			}
		}
	}
	out.title("malla transcode on nodes of %g cores (%s): %g s of 360p to MP4, single runs", s.cores, mesh.ThrottleKind(), 5*s.seconds)
	out.table(b.rows)
	return nil
}

type speedupCase struct {
	name, film string
	flags      []string
}

// baselines runs each case on one node. They run together, which loads the machine almost as four nodes do.
func (b *speedupBench) baselines(ctx context.Context, cases []speedupCase) ([]transcoded, error) {
	runs := make([]transcoded, len(cases))
	all, ctx := errgroup.WithContext(ctx)
	for i, c := range cases {
		own := speedupBench{settings: b.settings, output: filepath.Join(b.dir, c.name+".mp4")}
		all.Go(func() (err error) {
			runs[i], err = own.run(ctx, oneNode, 0, c.film, c.flags...)
			return err
		})
	}
	return runs, all.Wait()
}

// speedupFilms returns one film in several containers, by extension.
func (s settings) speedupFilms(ctx context.Context) (map[string]string, error) {
	scene := testmedia.Scene{Width: 640, Height: 360, Seconds: 5 * s.seconds, Seed: 3}
	switch s.film {
	case "light":
	case "full":
		scene.Grain = 12
	default:
		return nil, fmt.Errorf("-film %q: light or full", s.film)
	}
	film, films := filepath.Join(s.cache, fmt.Sprintf("film-speedup-%s-%gs.mp4", s.film, scene.Seconds)), map[string]string{}
	err := testmedia.Cached(ctx, film, scene.Write)
	for _, ext := range []string{"mkv", "ts"} {
		if films[ext] = filepath.Join(s.dir, "film."+ext); err == nil {
			_, err = timedFFmpeg(ctx, film, "-c copy", films[ext])
		}
	}
	return films, err
}

// run converts the film on a new mesh. Unless killAfter is 0, it kills the last node after that many seconds.
func (b *speedupBench) run(ctx context.Context, speeds []float64, killAfter float64, film string, flags ...string) (run transcoded, err error) {
	m, err := startRig(ctx, b.settings, mesh.Config{Nodes: len(speeds), Cores: b.cores, Speeds: speeds, Flags: []string{"--slots", "1"}})
	if err != nil {
		return run, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := m.awaitRest(ctx); err != nil {
		return run, err
	}
	if killAfter > 0 {
		defer time.AfterFunc(time.Duration(killAfter*float64(time.Second)), func() { m.Kill(len(speeds) - 1) }).Stop()
	}
	began := time.Now()
	if run, err = m.transcode(ctx, b.settings, film, b.output, flags...); err == nil {
		say("  %s %s on %v: %.1f s, of which %.1f before the job; %d segments, %.1f CPU seconds. %s", filepath.Base(film), flags, speeds,
			run.seconds, run.job.StartedAt.Sub(began).Seconds(), run.job.Segments, spent(run.job), run.job.Whole)
	}
	return run, err
}

func (b *speedupBench) faster(name string, one, more transcoded, least float64) {
	gain := one.seconds / more.seconds
	b.rows = append(b.rows, []string{name, seconds(one.seconds), seconds(more.seconds), ratio(gain), ratio(least), b.out.atLeast(gain, least)})
	// The speed of a shared machine drifts. This row cancels that, but also hides work that splitting adds.
	before, after := spent(one.job), spent(more.job)
	b.rows = append(b.rows, []string{"  at equal CPU time", seconds(before), seconds(after), ratio(gain * after / before), "", ""})
}

// uneven measures nodes of different speeds, and the death of one.
func (b *speedupBench) uneven(ctx context.Context, film string, one, four transcoded) error {
	mixed, err := b.run(ctx, mixedNodes, 0, film)
	killed, failed := b.run(ctx, fourNodes, four.seconds/2, film)
	if err = errors.Join(err, failed); err != nil {
		return err
	}
	b.faster("mkv: speeds ½, ½, 1 and 2, against one", one, mixed, 0.92*4)
	segment := 0.0
	for _, k := range four.job.Tasks {
		if k.Kind == "segment" {
			segment = max(segment, k.CPU/b.cores)
		}
	}
	limit := four.seconds + segment + 5
	b.rows = append(b.rows, []string{"mkv: one of four killed halfway", seconds(four.seconds), seconds(killed.seconds), ratio(killed.seconds / four.seconds),
		seconds(limit), b.out.atMost(killed.seconds, limit)})
	return nil
}

// compareSize compares the last output with what ffmpeg needs for the same SSIM. It interpolates that
// between two values of CRF.
func (b *speedupBench) compareSize(ctx context.Context, film string) error {
	var bytes, ssim [3]float64
	for i, options := range []string{"", h264Options, h264Options + " -crf 24"} {
		if options != "" {
			if _, err := timedFFmpeg(ctx, film, options+" -fps_mode passthrough", b.output); err != nil { // it would repeat the first frame
				return err
			}
		}
		info, err := os.Stat(b.output)
		if err == nil {
			ssim[i], err = ssimOf(ctx, b.output, film)
		}
		if err != nil {
			return err
		}
		bytes[i] = float64(info.Size())
	}
	unsplit := bytes[1] * math.Pow(bytes[2]/bytes[1], (ssim[0]-ssim[1])/(ssim[2]-ssim[1]))
	b.rows = append(b.rows, []string{"mkv: size, against ffmpeg at the same SSIM", fmt.Sprintf("%.2f MB", unsplit/1e6), fmt.Sprintf("%.2f MB", bytes[0]/1e6),
		fmt.Sprintf("%.3f", bytes[0]/unsplit), "1.02", b.out.atMost(bytes[0]/unsplit, 1.02)})
	return nil
}

var ssimLine = regexp.MustCompile(`All:[0-9.]+ \(([0-9.]+)\)`)

// ssimOf compares two films frame by frame, and returns their SSIM in decibels.
func ssimOf(ctx context.Context, film, original string) (float64, error) {
	const graph = "[0:v]settb=1,setpts=N[a];[1:v]settb=1,setpts=N[b];[a][b]ssim"
	said, err := exec.CommandContext(ctx, "ffmpeg", "-nostdin", "-i", film, "-i", original, "-filter_complex", graph, "-an", "-f", "null", "-").CombinedOutput()
	found := ssimLine.FindSubmatch(said)
	if err != nil || found == nil {
		return 0, fmt.Errorf("measure SSIM: %v: %s", err, said)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}
