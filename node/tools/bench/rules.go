package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const (
	benchRules     = 10
	ruleStartLimit = 2.0 // seconds from an upload to its job
	idleLimit      = 1.1 // factor against the CPU time without rules
	idleTime       = 10 * time.Second
	idleSamples    = 5
	startSamples   = 5
)

// rulesPart measures what ten rules cost on an idle node with a large library, and how soon they start on a new file.
func rulesPart(ctx context.Context, s settings, out *report) (err error) {
	m, _, err := s.startPopulated(ctx, mesh.Config{Dir: filepath.Join(s.dir, "rules")}, allBytes(), func(p *population) { p.sing(s.library) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	b := &ruleBench{Client: m.user.Client, pid: m.PID(0)}
	without := b.idleCPU(ctx)
	for n := range benchRules { // each is for the whole library, but only the uploads have this codec
		if err := b.add(ctx, n, "pcm_s16le"); err != nil {
			return err
		}
	}
	with := b.idleCPU(ctx)
	idle, err := b.slowestStart(ctx)
	if err = errors.Join(err, b.add(ctx, benchRules)); err != nil {
		return err
	}
	busy, err := b.slowestStart(ctx)
	if err != nil {
		return err
	}
	jobs, err := b.QueueStats(ctx)
	out.title("%d rules for %d songs; the slowest of %d uploads", benchRules, s.library, startSamples)
	out.table([][]string{
		{"", "", "limit", "verdict"},
		{"idle CPU time in " + idleTime.String() + ", without rules (median)", ms(without), "", ""},
		{"with rules", ms(with), ms(idleLimit * without), out.atMost(with, idleLimit*without)},
		{"from an upload to its first job", seconds(idle), seconds(ruleStartLimit), out.atMost(idle, ruleStartLimit)},
		{"beside a rule that has all songs yet to convert", seconds(busy), seconds(ruleStartLimit), out.atMost(busy, ruleStartLimit)},
		{"jobs in the state meanwhile, with those that have ended", fmt.Sprint(jobs.TotalJobs), "", ""},
	})
	return err
}

type ruleBench struct {
	*api.Client
	pid     int
	uploads uint64
}

// idleCPU returns the node's CPU time in ms during idleTime, once it has settled. It is a median, because Go collects garbage
// every two minutes.
func (b *ruleBench) idleCPU(ctx context.Context) float64 {
	_ = untilIdle(ctx, b.pid) // the next request reports that ctx has ended
	var spent []float64
	for range idleSamples {
		before := exactCPU(b.pid)
		retry.Sleep(ctx, idleTime)
		spent = append(spent, 1000*(exactCPU(b.pid)-before).Seconds())
	}
	return median(spent)
}

func (b *ruleBench) add(ctx context.Context, n int, codecs ...string) error {
	p, err := b.SavePreset(ctx, api.NewPreset{Name: fmt.Sprint("p", n), Format: "opus", Options: fmt.Appendf(nil, `{"bitrate": "%dk"}`, 64+n)})
	if err == nil {
		_, err = b.AddRule(ctx, api.NewRule{Folder: new("/"), Preset: p.Name, Codecs: codecs})
	}
	return err
}

// slowestStart returns the most seconds that an upload has waited for its first job to run.
func (b *ruleBench) slowestStart(ctx context.Context) (slowest float64, err error) {
	for range startSamples {
		b.uploads++
		data := testmedia.Noise(b.uploads, testmedia.NoiseRate)
		file, err := b.UploadFile(ctx, api.File{
			Name: "new.wav",
			Path: fmt.Sprintf("New/%d.wav", b.uploads),
			Body: bytes.NewReader(data),
			Size: int64(len(data)),
		})
		began := time.Now()
		for started := false; !started && err == nil; retry.Sleep(ctx, 20*time.Millisecond) {
			var jobs []api.Job
			jobs, err = b.Jobs(ctx, "", 0)
			started = slices.ContainsFunc(jobs, func(j api.Job) bool { return j.InputID == file.ID && j.Status != api.Pending })
		}
		if err != nil {
			return 0, err
		}
		slowest = max(slowest, time.Since(began).Seconds())
		retry.Sleep(ctx, 5*time.Second) // for its other jobs
	}
	return slowest, nil
}
