// Package cards tests the graphics cards of this machine. It converts a generated film with the code and the checks of real
// conversions, and compares the card's pictures with those of software. Conversions and streams use only what has passed.
//
// A [Bench] runs the tests. A [Tester] does that for a node, and repeats them.
package cards

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync/atomic"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// A Depth says how much a [Bench] finds out.
type Depth int

// The depths.
const (
	Abilities Depth = iota // only what conversions must know
	Speeds                 // also how fast the encoders are
	Diagnosis              // also about encoders that are not needed, and whether the sandbox is in the way
)

// A Bench tests encoders and cards. It is safe for concurrent use.
type Bench struct {
	ffmpeg *ffmpeg.Runner
	depth  Depth
	height int // of its films
	dir    string
	names  atomic.Int64
	films  filmShelf
}

// FullHD is the usual height of the test films. Cards refuse small pictures, and some pad this one.
const FullHD = 1080

// NewBench returns a Bench whose files are in a new folder at the absolute path dir. The caller must close it.
func NewBench(r *ffmpeg.Runner, dir string, height int, depth Depth) (*Bench, error) {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, fmt.Errorf("make a folder for the tests of cards: %w", err)
	}
	return &Bench{ffmpeg: r, depth: depth, height: height, dir: dir}, nil
}

// Close removes the files.
func (b *Bench) Close() error { return os.RemoveAll(b.dir) }

// A Result is what the tests of a card have shown.
type Result struct {
	ffmpeg.Abilities
	Tests []api.CardTest

	partial bool // only its encoders have been tested so far
}

// Report returns the result for users.
func (r Result) Report() api.Card {
	return api.Card{Name: r.Card.String(), Driver: r.Card.Driver, Tests: append([]api.CardTest{}, r.Tests...)}
}

func (r Result) hasFailures() bool {
	return slices.ContainsFunc(r.Tests, func(t api.CardTest) bool { return !t.Passed })
}

// An exam is one round of tests of a card.
type exam struct {
	*Bench
	Result
	before Result // its passed tests are not repeated
	hangs  bool   // so no more encoders are tried
}

// Test tests the card of before, except for what has passed there. It calls encodersKnown, which may be nil, as soon as conversions
// can begin. The result is of no use if ctx has ended.
func (b *Bench) Test(ctx context.Context, before Result, encodersKnown func(Result)) Result {
	e := &exam{Bench: b, before: before}
	e.Card = before.Card
	e.testEncoders(ctx)
	if encodersKnown != nil {
		encodersKnown(Result{Abilities: e.Abilities, Tests: slices.Clone(e.Tests), partial: len(e.Encoders) > 0})
	}
	if len(e.Encoders) > 0 {
		e.testSteps(ctx)
		e.testPlayback(ctx)
	}
	if b.depth >= Speeds {
		e.measureSpeeds(ctx)
	}
	return e.Result
}

// try runs a test and records its result, unless it has passed before. run may add to the test.
func (e *exam) try(test api.CardTest, run func(*api.CardTest) error) (passed bool) {
	isThis := func(t api.CardTest) bool {
		isSameVideo := t.Codec == test.Codec && t.BitDepth == test.BitDepth
		return t.Passed && t.Step == test.Step && t.Encoder == test.Encoder && isSameVideo
	}
	if i := slices.IndexFunc(e.before.Tests, isThis); i >= 0 {
		e.Tests = append(e.Tests, e.before.Tests[i])
		return true
	}
	err := run(&test)
	test.Passed = err == nil
	if err != nil {
		explain(&test, e.Card, err)
		e.hangs = e.hangs || causeOf(err) == ffmpeg.Stalled
	}
	e.Tests = append(e.Tests, test)
	return test.Passed
}
