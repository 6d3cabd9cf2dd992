package ffmpeg

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
)

// The oldest version that supports all our arguments (-stats_period).
const (
	oldestMajor = 4
	oldestMinor = 4
)

// Tools describes the ffmpeg and ffprobe of this machine.
type Tools struct {
	FFmpeg   string   // absolute path
	FFprobe  string   // absolute path
	Version  string   // of ffmpeg, such as 5.1.9-0+deb12u1
	Encoders []string // names, sorted
	Free     error    // why the programs run without a sandbox; nil if they are sandboxed

	KeepPriority bool // the programs run at this process's CPU priority instead of a lower one, for tests

	Root string // for tests: a folder that stands for the root of a Linux system with graphics cards

	dialect dialect
}

// Has reports whether ffmpeg has the encoder.
func (t Tools) Has(encoder string) bool {
	_, ok := slices.BinarySearch(t.Encoders, encoder)
	return ok
}

// A launch says how a program of [Tools] is started.
type launch struct {
	lowPriority  bool     // see [Config].LowPriority
	env          []string // added to the common environment
	unsandboxed  bool     // it runs without a sandbox
	keepPriority bool     // see [Tools.KeepPriority]
}

func (t Tools) launch() launch {
	return launch{unsandboxed: t.Free != nil, keepPriority: t.KeepPriority}
}

// ffmpeg returns a run of ffmpeg. stdout may be nil.
func (t Tools) ffmpeg(args []string, stdout io.Writer, limits ProcessLimits) child {
	return child{path: t.FFmpeg, launch: t.launch(), args: args, stdout: stdout, limits: limits}
}

// ffprobe returns a run of ffprobe.
func (t Tools) ffprobe(args []string, stdout io.Writer, limits ProcessLimits) child {
	return child{path: t.FFprobe, launch: t.launch(), args: args, stdout: stdout, limits: limits}
}

// Locate finds ffmpeg and ffprobe, in PATH if no path is given, and queries their capabilities. It
// returns [ErrMissing] if one is missing or too old.
func Locate(ctx context.Context, ffmpeg, ffprobe string) (Tools, error) {
	var t Tools
	var err error
	if t.FFmpeg, err = absolute("ffmpeg", ffmpeg); err != nil {
		return Tools{}, err
	}
	if t.FFprobe, err = absolute("ffprobe", ffprobe); err != nil {
		return Tools{}, err
	}
	var out, encoders string
	var noEncoders, noDialect error
	var asking sync.WaitGroup // each answer takes as long as loading all of FFmpeg's libraries
	paths := t
	asking.Go(func() { out, err = query(ctx, paths.FFmpeg, "-version") })
	asking.Go(func() { encoders, noEncoders = query(ctx, paths.FFmpeg, "-encoders") })
	asking.Go(func() { t.Free = checkSandbox(ctx, paths) })
	asking.Go(func() { t.dialect, noDialect = dialectOf(ctx, paths) })
	if asking.Wait(); err != nil {
		return Tools{}, err
	}
	t.Version, t.dialect = parseVersion(out), t.dialect.withVersion(out)
	if tooOld(t.Version) {
		return Tools{}, fmt.Errorf("%w: version %s is too old, install %d.%d or newer", ErrMissing, t.Version, oldestMajor, oldestMinor)
	}
	libraries := slices.DeleteFunc([]string{Chromaprint, Libass, string(VMAF)}, func(name string) bool {
		return !slices.Contains(strings.Fields(out), "--enable-"+name)
	})
	if t.dialect.crops { // both came with 7.1
		libraries = append(libraries, string(XPSNR))
	}
	if noEncoders != nil {
		return Tools{}, noEncoders
	}
	t.Encoders = slices.Sorted(slices.Values(append(parseEncoders(encoders), libraries...)))
	if t.usesOpenH264() && !openH264Works(ctx, t) {
		t.Encoders = slices.DeleteFunc(t.Encoders, func(name string) bool { return name == OpenH264 })
	}
	if t.dialect.useVsync { // before 5.1, FFmpeg can set neither its quality nor its threads
		t.Encoders = slices.DeleteFunc(t.Encoders, func(name string) bool { return name == libSVTAV1 })
	}
	return t, noDialect
}

// absolute resolves once where a program is, so that a later change of PATH or
// of the working folder cannot put another in its place.
func absolute(name, given string) (string, error) {
	given = cmp.Or(given, name)
	path, err := exec.LookPath(given)
	if err != nil {
		return "", fmt.Errorf("%w: no %s (install FFmpeg or specify its path)", ErrMissing, name)
	}
	return filepath.Abs(path)
}

// query runs a program with one option, such as -version, and returns its output.
func query(ctx context.Context, program, question string) (string, error) {
	return queryChild(ctx, child{path: program, launch: launch{unsandboxed: true}}, question)
}

// queryLimits are generous because a very busy machine takes half a minute to answer, and a node must
// start there too. It serves nothing until it has the answers, so they do not wait for other programs.
var queryLimits = ProcessLimits{wall: 2 * time.Minute, memory: 2 << 30, CPU: 20 * time.Second, urgency: Watched}

// retryIfKilled calls run, which starts a program that reads no file, and retries if the system kills it,
// as in a brief memory shortage. These queries run only at startup, so a failure would leave the
// node without FFmpeg, or with the wrong dialect, until it restarts.
func retryIfKilled(ctx context.Context, run func() (outcome, error)) (res outcome, err error) {
	for range 3 {
		if res, err = run(); err != nil || !res.signaled() || crashes(res.state) {
			return res, err
		}
		if !retry.Sleep(ctx, time.Second) {
			return res, ctx.Err()
		}
	}
	return res, err
}

// queryChild is like [query] for a child that is set up except for its arguments.
func queryChild(ctx context.Context, c child, question string) (string, error) {
	var out *CappedBuffer
	res, err := retryIfKilled(ctx, func() (outcome, error) {
		out = &CappedBuffer{Limit: 1 << 20}
		c.args, c.stdout, c.limits = []string{"-hide_banner", question}, out, queryLimits
		return runChild(ctx, c)
	})
	if err != nil {
		return "", fmt.Errorf("%s %s: %w", filepath.Base(c.path), question, err)
	}
	if !res.ok {
		return "", fmt.Errorf("%w: %s %s does not run: %s", ErrMissing, filepath.Base(c.path), question, LogText(res.stderr))
	}
	return out.String(), nil
}

// parseVersion reads the third word of "ffmpeg version 5.1.9-0+deb12u1 …".
func parseVersion(text string) string {
	words := strings.Fields(text)
	if len(words) < 3 || words[1] != "version" {
		return "unknown"
	}
	return words[2][:min(len(words[2]), 64)]
}

// tooOld reports whether version is too old. Builds from git have no number and always pass.
func tooOld(version string) bool {
	digits, rest, _ := strings.Cut(strings.TrimPrefix(version, "n"), ".")
	major, err := strconv.Atoi(digits)
	if err != nil {
		return false
	}
	end := strings.IndexFunc(rest, func(r rune) bool { return r < '0' || r > '9' })
	if end < 0 {
		end = len(rest)
	}
	minor, err := strconv.Atoi(rest[:end])
	if err != nil {
		return false
	}
	return major < oldestMajor || major == oldestMajor && minor < oldestMinor
}

// parseEncoders reads the table that "ffmpeg -encoders" prints: six flags, a
// name, words; above it a legend that ends with a line of dashes.
func parseEncoders(text string) []string {
	var names []string
	_, table, _ := strings.Cut(text, "------")
	for line := range strings.Lines(table) {
		words := strings.Fields(line)
		if len(words) >= 2 && len(words[0]) == 6 && strings.ContainsRune("VAS", rune(words[0][0])) {
			names = append(names, words[1])
		}
	}
	slices.Sort(names)
	return names
}
