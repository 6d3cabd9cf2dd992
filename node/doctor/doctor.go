// Package doctor finds out what this machine can convert, and what would cure the rest. It needs no node.
package doctor

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/shirou/gopsutil/v3/cpu"
	"github.com/shirou/gopsutil/v3/host"

	"malla/cluster/cgroup"
	"malla/httpapi/api"
	"malla/node/cards"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// Config says what to examine.
type Config struct {
	Version  string            // of malla
	Data     string            // the data directory of a node; it need not exist
	Progress func(step string) // is told what is being tested

	Tools  *ffmpeg.Tools // for tests; nil: those of this machine
	Height int           // of the films, for tests; 0: 1080
}

// A Report has no paths, addresses, serial numbers, or names of people and machines.
type Report struct {
	Version    string         `json:"malla"`
	System     string         `json:"system"`
	Processor  string         `json:"processor"`
	Converts   bool           `json:"converts"` // at least one video encoder works
	Checks     []Check        `json:"checks"`
	Software   []api.CardTest `json:"software"`
	Cards      []api.Card     `json:"cards"`
	DriverVars []string       `json:"driver_variables"` // the names of those that are set
}

// A Check is a finding about the machine.
type Check struct {
	Subject string `json:"subject"`
	OK      bool   `json:"ok"`
	Text    string `json:"text"`
	Cure    string `json:"cure,omitempty"`
}

// Examine runs all tests, one after another, so that their speeds are right. A failed test is no error.
func Examine(ctx context.Context, cfg Config) (Report, error) {
	r := Report{Version: cfg.Version, System: system(ctx), Processor: processor(ctx), Software: []api.CardTest{}, Cards: []api.Card{}, DriverVars: []string{}}
	for _, variable := range ffmpeg.DriverVariables() {
		name, _, _ := strings.Cut(variable, "=")
		r.DriverVars = append(r.DriverVars, name)
	}

	cfg.Progress("FFmpeg")
	tools, err := cfg.tools(ctx)
	if err != nil {
		r.Checks = append(diskChecks(cfg.Data), Check{"FFmpeg", false, cards.Redact(err.Error()), "Install FFmpeg, such as with apt install ffmpeg."})
		return r, ctx.Err()
	}
	runner, err := ffmpeg.New(ctx, ffmpeg.Config{Tools: &tools})
	if err != nil {
		return r, err
	}
	scratch, err := os.MkdirTemp("", "malla-doctor-")
	if err != nil {
		return r, fmt.Errorf("make a temporary folder: %w", err)
	}
	defer os.RemoveAll(scratch)
	bench, err := cards.NewBench(runner, filepath.Join(scratch, "bench"), cmp.Or(cfg.Height, cards.FullHD), cards.Diagnosis)
	if err != nil {
		return r, err
	}

	r.Checks = slices.Concat(ffmpegChecks(tools), fontChecks(ctx, runner, scratch), []Check{sandboxCheck(tools)}, diskChecks(cfg.Data))
	for _, codec := range []spec.VideoCodec{spec.X264, spec.X265, spec.VP9, spec.SVTAV1} {
		if runner.Has(codec.Name) || (codec.Name == spec.X264.Name && runner.Has(ffmpeg.OpenH264)) {
			cfg.Progress(codec.Name)
			r.Software = append(r.Software, bench.TestSoftware(ctx, codec))
		}
	}
	for _, card := range runner.FindCards(ctx) {
		cfg.Progress(card.String())
		r.Cards = append(r.Cards, bench.Test(ctx, cards.Result{Abilities: ffmpeg.Abilities{Card: card}}, nil).Report())
	}
	r.Converts = r.HasWorkingCard() || slices.ContainsFunc(r.Software, func(t api.CardTest) bool { return t.Passed })
	return r, ctx.Err()
}

func (cfg Config) tools(ctx context.Context) (ffmpeg.Tools, error) {
	if cfg.Tools != nil {
		return *cfg.Tools, nil
	}
	return ffmpeg.Locate(ctx, "", "")
}

// HasWorkingCard reports whether a card encodes anything.
func (r Report) HasWorkingCard() bool {
	encodes := func(t api.CardTest) bool { return t.Step == api.TestEncode && t.Passed }
	return slices.ContainsFunc(r.Cards, func(c api.Card) bool { return slices.ContainsFunc(c.Tests, encodes) })
}

// system describes the operating system. What is unknown is left out.
func system(ctx context.Context) string {
	name, _, version, _ := host.PlatformInformationWithContext(ctx)
	parts := []string{runtime.GOOS + "/" + runtime.GOARCH, strings.TrimSpace(name + " " + version)}
	if kernel, _ := host.KernelVersionWithContext(ctx); runtime.GOOS == "linux" {
		number, own, _ := strings.Cut(kernel, "-") // people name their own kernels
		parts = append(parts, "kernel "+number)
		if strings.Contains(own, "WSL") {
			parts = append(parts, "WSL")
		}
	}
	if _, err := os.Stat("/.dockerenv"); err == nil {
		parts = append(parts, "in Docker")
	}
	if os.Geteuid() == 0 {
		parts = append(parts, "as root")
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

func processor(ctx context.Context) string {
	cores := fmt.Sprintf("cores: %d", cgroup.Processors())
	if all, _ := cpu.InfoWithContext(ctx); len(all) > 0 && all[0].ModelName != "" {
		return strings.TrimSpace(all[0].ModelName) + ", " + cores
	}
	return cores
}
