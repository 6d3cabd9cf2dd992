package ffmpeg

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"malla/node/media"
	"malla/node/media/mpeg"
)

// Default limits of an output.
const (
	DefaultMaxBytes   = 2_000_000_000_000 // a little less than the mesh can store in one file
	defaultMaxSeconds = 6 * 3600
)

// Params says what a run of FFmpeg reads and writes, and within which limits. Nothing in it is raw user
// input: malla generated the paths and probed Info.
type Params struct {
	Input   string     // absolute path
	More    []string   // absolute paths of the remaining files if the input is split; at most [MaxFiles]-1
	Output  string     // absolute path; an existing file is replaced
	Info    media.Info // of Input
	Scan    mpeg.Scan  // of Input; see [Runner.ScanInput]
	Bitmaps string     // codec of bitmap subtitles that may be decoded too; usually empty
	Threads int        // of the decoder and of the encoder; below 1: all processors
	Urgency Urgency

	// Stream replaces Input for one run that only reads forwards. The run closes it, which must end a Read that waits.
	Stream io.ReadCloser

	MaxBytes   int64   // the output's largest size; 0: 2 TB
	MaxSeconds float64 // the output's longest duration; 0: 6 h
}

func (p Params) OrDefaults() Params {
	p.Threads = threadsOr(p.Threads)
	if p.MaxBytes <= 0 {
		p.MaxBytes = DefaultMaxBytes
	}
	if p.MaxSeconds <= 0 {
		p.MaxSeconds = defaultMaxSeconds
	}
	return p
}

// MaxFiles is the most files that an input may be split into. The child process keeps all of them
// open.
const MaxFiles = MaxOpenFiles / 2

// Source returns the URL of the input for ffmpeg.
func (p Params) Source() string {
	if p.Stream != nil {
		return pipeSource
	}
	return urlOf(p.Paths())
}

// Paths returns the files of the input.
func (p Params) Paths() []string { return append([]string{p.Input}, p.More...) }

// Inputs returns the names of the input, which must not appear in logs.
func (p Params) Inputs() []string {
	if p.Stream != nil {
		return nil
	}
	return append([]string{p.Source(), p.Input}, p.More...)
}

// CheckInput rejects input paths that ffmpeg could misinterpret.
func (p Params) CheckInput() error {
	if p.Stream != nil {
		return nil
	}
	if len(p.More) >= MaxFiles {
		return fmt.Errorf("ffmpeg: the input is split across %d files", len(p.More)+1)
	}
	err := CheckPath(p.Input)
	for _, path := range p.More {
		err = errors.Join(err, CheckPath(path))
	}
	if err == nil && len(p.More) > 0 && strings.Contains(p.Input+strings.Join(p.More, ""), "|") {
		err = errPath
	}
	return err
}

// CheckPaths is like [Params.CheckInput], and checks the output too.
func (p Params) CheckPaths() error { return errors.Join(p.CheckInput(), CheckPath(p.Output)) }

var errPath = errors.New("ffmpeg: a path must be absolute and plain")

// CheckPath rejects paths that ffmpeg could misinterpret. This is defence in depth: malla generates
// all paths itself.
func CheckPath(path string) error {
	if !filepath.IsAbs(path) || filepath.Clean(path) != path || strings.ContainsAny(path, "\x00\n\r%") {
		return errPath
	}
	return nil
}

// GuardArgs returns the arguments that restrict how ffmpeg reads the input.
func (p Params) GuardArgs() []string {
	decoders := DecodersFor(p.Info)
	if name, ok := BitmapDecoders[p.Bitmaps]; ok {
		decoders += "," + name
	}
	return inputGuardArgs(p.Info, decoders, p.Source())
}

// CheckPolicy checks the policy again and limits the output's duration by it.
func (r *Runner) CheckPolicy(p Params) (Params, error) {
	policy := r.policy.Load().ofAccepted(p.Info)
	if p.MaxSeconds <= 0 {
		p.MaxSeconds = policy.MaxDuration.Seconds()
	}
	return p, policy.Check(p.Info)
}
