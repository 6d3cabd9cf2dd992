package cards

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
)

// Config configures a [Tester].
type Config struct {
	FFmpeg  *ffmpeg.Runner
	Scratch string // absolute path of a folder for it alone
	Height  int    // of the test films; 0: [FullHD]
	Depth   Depth

	OnDemand bool // the first tests wait for [Tester.Demand]

	Changed func() // is called after FFmpeg has been told what works, or [Tester.IsTesting] has changed
	Logger  *slog.Logger
}

// A Tester tests the cards of a node, and tells its FFmpeg what works. It repeats the tests that have failed, and all tests of
// a card that has failed at its work. It is safe for concurrent use.
type Tester struct {
	cfg      Config
	demand   func()
	demanded chan struct{}

	mu      sync.Mutex // guards the fields below
	results []Result
	pending map[string]bool // names of the cards whose encoders have not been tested yet
	looked  bool            // for cards, at least once
}

// New returns a Tester that does nothing until Run is called.
func New(cfg Config) *Tester {
	t := &Tester{cfg: cfg, demanded: make(chan struct{}), pending: map[string]bool{}, looked: !cfg.FFmpeg.MayHaveCards()}
	t.demand = sync.OnceFunc(func() { close(t.demanded) })
	cfg.FFmpeg.Hardware().AwaitWith(t.await)
	return t
}

// Demand lets the first tests begin.
func (t *Tester) Demand() { t.demand() }

// await is for [ffmpeg.Hardware.AwaitWith]. Waiting counts as activity, since the tests have their own limits.
func (t *Tester) await(ctx context.Context, all bool) {
	isTesting := func(card api.Card) bool { return card.Testing }
	t.Demand()
	for t.IsTesting() || (all && slices.ContainsFunc(t.Reports(), isTesting)) {
		ffmpeg.AddActivity(ctx, 1)
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return
		}
	}
}

// IsTesting reports whether an encoder may still pass its first test.
func (t *Tester) IsTesting() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.looked || len(t.pending) > 0
}

// Reports returns the results so far.
func (t *Tester) Reports() []api.Card {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := []api.Card{}
	for _, r := range t.results {
		report := r.Report()
		report.Testing = t.pending[r.Card.Name] || r.partial
		all = append(all, report)
	}
	return all
}

// Problem returns why no card encodes a codec, or "" if none was tried.
func (t *Tester) Problem(codec string) string {
	for _, card := range t.Reports() {
		for _, test := range slices.Backward(card.Tests) { // if the first encoder fails, the others matter
			if test.Step == api.TestEncode && test.Codec == codec && test.BitDepth == 8 && !test.Passed {
				return card.Name + ": " + test.FirstReason()
			}
		}
	}
	return ""
}

// Times between rounds of tests.
const (
	firstRetry, lastRetry = 2 * time.Minute, 24 * time.Hour
	retryGrowth           = 8
	leastPause            = time.Minute // before a card that has failed at its work is tested once more
)

// Run tests the cards until ctx ends.
func (t *Tester) Run(ctx context.Context) error {
	if !t.cfg.OnDemand {
		t.Demand()
	}
	select {
	case <-t.demanded:
	case <-ctx.Done():
		return ctx.Err()
	}

	var doubted []string
	for retry := firstRetry; ; retry = min(retry*retryGrowth, lastRetry) {
		t.round(ctx, doubted)
		if len(doubted) > 0 {
			retry = firstRetry
		}
		var err error
		if doubted, err = t.awaitRound(ctx, retry, len(doubted) > 0); err != nil {
			return err
		}
	}
}

// awaitRound returns when the next round is due, with the names of the cards that have failed at their work.
func (t *Tester) awaitRound(ctx context.Context, retry time.Duration, wasDoubted bool) (doubted []string, _ error) {
	began, due := time.Now(), time.NewTimer(retry)
	defer due.Stop()
	for {
		select {
		case card := <-t.cfg.FFmpeg.Hardware().Doubts():
			doubted = append(doubted, card.Name)
			if wasDoubted {
				due.Reset(leastPause - time.Since(began))
			} else {
				due.Reset(0)
			}
		case <-due.C:
			return doubted, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// round looks for cards, and tests what has not passed. Of the doubted ones, it tests everything.
func (t *Tester) round(ctx context.Context, doubted []string) {
	if !t.cfg.FFmpeg.MayHaveCards() {
		t.note(nil)
		return
	}
	known := t.note(t.cfg.FFmpeg.FindCards(ctx))
	bench, err := NewBench(t.cfg.FFmpeg, t.cfg.Scratch, cmp.Or(t.cfg.Height, FullHD), t.cfg.Depth)
	if err != nil {
		t.cfg.Logger.Warn("cannot test the graphics cards", "err", err)
		t.note(nil)
		return
	}
	defer bench.Close()

	var tests sync.WaitGroup
	for _, old := range known {
		before, first := old, t.publish
		if slices.Contains(doubted, old.Card.Name) {
			before = Result{Abilities: ffmpeg.Abilities{Card: old.Card}}
		}
		if len(old.Tests) > 0 { // conversions keep what they have until all is known
			first = nil
		}
		if len(before.Tests) == 0 || before.hasFailures() {
			tests.Go(func() {
				if now := bench.Test(ctx, before, first); ctx.Err() == nil {
					t.publish(now)
					t.logChanges(old, now)
				}
			})
		}
	}
	tests.Wait()
}

// note records which cards the machine has, and returns what is known about them.
func (t *Tester) note(found []ffmpeg.Card) []Result {
	t.mu.Lock()
	old := t.results
	t.results, t.looked = nil, true
	clear(t.pending)
	for _, card := range found {
		if i := slices.IndexFunc(old, func(r Result) bool { return r.Card == card }); i >= 0 {
			t.results = append(t.results, old[i])
		} else {
			t.results, t.pending[card.Name] = append(t.results, Result{Abilities: ffmpeg.Abilities{Card: card}}), true
		}
	}
	known := slices.Clone(t.results)
	t.approve()
	t.mu.Unlock()
	t.cfg.Changed()
	return known
}

func (t *Tester) publish(r Result) {
	t.mu.Lock()
	t.results[slices.IndexFunc(t.results, func(old Result) bool { return old.Card == r.Card })] = r
	delete(t.pending, r.Card.Name)
	t.approve()
	t.mu.Unlock()
	t.cfg.Changed()
}

// approve needs t.mu to be held.
func (t *Tester) approve() {
	var all []ffmpeg.Abilities
	for _, r := range t.results {
		all = append(all, r.Abilities)
	}
	t.cfg.FFmpeg.Hardware().Approve(all)
}

// logChanges tells what a card can encode, or why it cannot, unless that is the same as before.
func (t *Tester) logChanges(old, now Result) {
	log, names := t.cfg.Logger.With("card", now.Card.String()), encoderNames(now)
	if len(old.Tests) > 0 && slices.Equal(names, encoderNames(old)) {
		return
	}
	if len(names) > 0 {
		log.Info("hardware encoders are available", "encoders", names, "cure", "to use them, convert with --encoder auto")
		return
	}
	for _, test := range slices.Backward(now.Tests) {
		if test.Codec == "h264" || test == now.Tests[0] {
			log.Info("a graphics card does not encode", "encoder", test.Encoder, "why", test.FirstReason(), "cure", test.Cure)
			return
		}
	}
}

func encoderNames(r Result) (names []string) {
	for _, h := range r.Encoders {
		names = append(names, h.Name)
	}
	return slices.Compact(names)
}
