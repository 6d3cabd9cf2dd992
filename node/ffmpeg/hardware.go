package ffmpeg

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
)

// A Proven is an encoder that has passed its test on a card.
type Proven struct {
	HardwareEncoder
	TenBit bool
	Header uint32 // a hash of the codec header of its test
}

// A Likeness says how close a card's pictures come to those of software.
type Likeness int

// The degrees of likeness.
const (
	Unlike  Likeness = iota
	Similar          // they look right, but a change from one to the other would show
	Alike
)

// Abilities are what a card has been shown to do.
type Abilities struct {
	Card     Card
	Encoders []Proven
	Playback Proven // its Name is empty if there is none
	Decodes  []Decoding
	Scales   bool
	ToneMaps Likeness
}

// DefaultCardSlots is how many conversions a card usually encodes at once. With one more for playback, that is within the
// limit of old GeForce drivers.
const DefaultCardSlots = 2

// Hardware shares the cards of this machine. It uses only what it has been told to work. It is safe for concurrent use.
type Hardware struct {
	runner *Runner
	log    *slog.Logger
	proven atomic.Pointer[[]Abilities]
	slots  *cardSlots
	doubts chan Card
	await  func(context.Context, bool) // see [Hardware.AwaitWith]

	sizes sync.Map // cardSize -> the error of [Hardware.checkSize], or nil
	fewer sync.Map // cardInput -> fewerSteps
}

// Hardware returns the cards of this machine.
func (r *Runner) Hardware() *Hardware { return r.hardware }

func newHardware(r *Runner, slots *cardSlots) *Hardware {
	return &Hardware{runner: r, log: r.log, slots: slots, doubts: make(chan Card, mostCards), await: func(context.Context, bool) {}}
}

// Assuming returns a runner for testing whether a card has these abilities. It shares the slots of r.
func (r *Runner) Assuming(a Abilities) *Runner {
	trial := &Runner{tools: r.tools, encoding: r.encoding, log: r.log, limits: r.limits, reserve: r.reserve, pieces: r.pieces}
	trial.Allow(Policy{})
	trial.hardware = newHardware(trial, r.hardware.slots)
	trial.hardware.log = slog.New(slog.DiscardHandler)
	trial.hardware.Approve([]Abilities{a})
	return trial
}

// WithoutSandbox turns the sandbox of a runner from [Runner.Assuming] off, and returns it. It must get only generated input.
func (r *Runner) WithoutSandbox() *Runner {
	r.encoding.unsandboxed = true
	return r
}

// Approve replaces what the cards are known to do. The best card comes first.
func (hw *Hardware) Approve(all []Abilities) { hw.proven.Store(&all) }

// AwaitWith sets a function that returns once the first tests of the encoders have ended, or with all, also the other first tests.
// It must be set before the first conversion.
func (hw *Hardware) AwaitWith(await func(_ context.Context, all bool)) { hw.await = await }

func (hw *Hardware) abilities() []Abilities {
	if all := hw.proven.Load(); all != nil {
		return *all
	}
	return nil
}

// Doubts receives the cards that have failed at their work, and should be tested again.
func (hw *Hardware) Doubts() <-chan Card { return hw.doubts }

// encoderNames returns the names of the proven encoders, and the pseudo encoders that stand for them.
func (hw *Hardware) encoderNames() (names []string) {
	for _, a := range hw.abilities() {
		for _, h := range a.Encoders {
			names = append(names, AnyHardware(h.Codec), h.Name)
			if h.TenBit {
				names = append(names, TenBitHardware(h.Codec))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
