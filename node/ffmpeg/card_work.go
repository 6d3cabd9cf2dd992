package ffmpeg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"malla/node/media"
)

// CardWork describes a video that a card should encode.
type CardWork struct {
	Purpose       Purpose
	Codec         string
	TenBit        bool
	Encoder       string       // its name; empty: any
	Group         CardGroup    // of a clip
	Source        media.Stream // the video that is decoded
	Width, Height int          // of the result
	Seconds       float64      // of a whole video
	Steps         CardSteps    // that the conversion allows
	Scratch       string       // absolute path of a temporary file
}

// A Purpose says what the result of [CardWork] must fit to.
type Purpose int

// The purposes.
const (
	WholeVideo Purpose = iota
	VideoSegment
	PlaybackClip
)

// longVideo is the length, in seconds, from which a video in one piece waits for the tests of decoding.
const longVideo = 300

// ErrCardFailed matches the error of [Hardware.Use] after which the video should be encoded elsewhere.
var ErrCardFailed error = &Error{Kind: CardFailed, Msg: "The graphics card could not encode the video."}

// NotByCard marks an error after which [Hardware.Use] should try nothing else.
func NotByCard(err error) error { return notByCard{err} }

type notByCard struct{ error }

func (e notByCard) Unwrap() error { return e.error }

// Use waits for a slot on a card, and calls encode, which must also check its result. After a failure it tries fewer steps on the
// card, then the card without other conversions, then other cards. The error is [ErrCardFailed] with the last reason in its
// Log, unless the input or the machine is to blame.
func (hw *Hardware) Use(ctx context.Context, w CardWork, encode func(CardUse) error) error {
	uses, kind := hw.usesFor(w), conversionSlot
	keepsSteps := w.Purpose == WholeVideo && w.Steps.Decode && w.Seconds >= longVideo
	if w.Purpose == PlaybackClip {
		kind = playbackSlot
	} else if keepsSteps || len(uses) == 0 { // a node that has restarted resumes its tasks at once
		hw.await(ctx, keepsSteps)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		uses = hw.usesFor(w)
	}
	var failed error = &Error{Msg: "No card of this machine has passed the test for such a video."}
	for len(uses) > 0 {
		var cards []Card
		for _, u := range uses {
			cards = append(cards, u.Card)
		}
		slot, err := hw.slots.acquire(ctx, cards, kind)
		if err != nil {
			return err
		}

		i := slices.Index(cards, slot.card)
		failed = hw.useCard(ctx, w, uses[i], slot, encode)
		if !blamesCard(ctx, failed) {
			return failed
		}
		uses = slices.Delete(uses, i, i+1)
	}
	return cardFailure(failed)
}

func cardFailure(cause error) error {
	told, _ := errors.AsType[*Error](cause)
	return &Error{Kind: CardFailed, Msg: ErrCardFailed.Error(), Log: strings.TrimSpace(told.Msg + "\n" + told.Log), Cause: told.Kind}
}

// usesFor returns the ways to do some work, one for each card.
func (hw *Hardware) usesFor(w CardWork) (uses []CardUse) {
	if w.Purpose == PlaybackClip && (w.Group == 0 || hw.Groups().Playback() != w.Group) {
		return nil
	}
	var first Proven
	for _, a := range hw.abilities() {
		h := a.encoderFor(w)
		first = cmp.Or(first, h)
		fits := w.Purpose == WholeVideo || (h.Name == first.Name && h.Header == first.Header)
		if use, ok := hw.withFewerSteps(w, CardUse{h.HardwareEncoder, a.stepsFor(w)}); ok && fits && h.Name != "" {
			uses = append(uses, use)
		}
	}
	return uses
}

// encoderFor returns the encoder that does some work, or the zero value.
func (a Abilities) encoderFor(w CardWork) Proven {
	if w.Purpose == PlaybackClip {
		if a.Playback.vendor != w.Group.vendor() {
			return Proven{}
		}
		return a.Playback
	}
	for _, h := range a.Encoders {
		if h.Codec == w.Codec && h.TenBit == w.TenBit && cmp.Or(w.Encoder, h.Name) == h.Name {
			return h
		}
	}
	return Proven{}
}

func (a Abilities) stepsFor(w CardWork) CardSteps {
	enough := Similar
	if w.Purpose == VideoSegment { // the next one may be tone-mapped in software
		enough = Alike
	}
	return w.Steps.and(CardSteps{Decode: slices.Contains(a.Decodes, DecodingOf(w.Source)), Scale: a.Scales, ToneMap: a.ToneMaps >= enough})
}

// useCard is [Hardware.Use] for one card. It releases the slot.
func (hw *Hardware) useCard(ctx context.Context, w CardWork, use CardUse, slot cardSlot, encode func(CardUse) error) error {
	err := hw.trySteps(ctx, w, use, encode)
	shared := slot.release()
	if shared && blamesCard(ctx, err) && mayLackRoom(err) && w.Purpose != PlaybackClip {
		hw.log.InfoContext(ctx, "a graphics card has failed beside other work; trying it alone", "card", use.Card.Name, "err", cardText(err))
		if slot, err = hw.slots.acquire(ctx, []Card{use.Card}, everySlot); err != nil {
			return err
		}
		err = hw.trySteps(ctx, w, use, encode)
		slot.release()
	}

	if blamesCard(ctx, err) && !errors.Is(err, ErrPads) {
		hw.log.WarnContext(ctx, "a graphics card has failed", "card", use.Card.Name, "encoder", use.Name, "err", cardText(err))
		if w.Purpose == PlaybackClip {
			hw.fewer.Store(inputOf(w, use.Card), fewerSteps{unusable: true, until: time.Now().Add(failureMemory)})
		}
		select {
		case hw.doubts <- use.Card:
		default:
		}
	}
	return err
}

// A cardInput is a kind of video on a card, and fewerSteps is what has worked for it after a failure.
type (
	cardInput struct {
		card, codec, profile, pixels string
		width, height                int
		clip                         bool
	}
	fewerSteps struct {
		CardSteps
		unusable bool // nothing has; only for clips, whose viewer cannot wait for each failure
		until    time.Time
	}
)

// failureMemory is how long such a failure counts.
const failureMemory = 15 * time.Minute

func inputOf(w CardWork, card Card) cardInput {
	film := w.Source
	return cardInput{card.Name, film.Codec, film.Profile, film.PixFmt, film.Width, film.Height, w.Purpose == PlaybackClip}
}

// withFewerSteps returns a use without what has lately failed for such work. ok is false if nothing is left.
func (hw *Hardware) withFewerSteps(w CardWork, use CardUse) (_ CardUse, ok bool) {
	stored, _ := hw.fewer.Load(inputOf(w, use.Card))
	known, _ := stored.(fewerSteps)
	if time.Now().After(known.until) {
		return use, true
	}
	use.Steps = use.Steps.and(known.CardSteps)
	return use, !known.unusable
}

// trySteps encodes with ever fewer steps on the card. The next segments and clips of such a video begin with those that have worked.
func (hw *Hardware) trySteps(ctx context.Context, w CardWork, use CardUse, encode func(CardUse) error) (err error) {
	if err := hw.checkSize(ctx, w, use.HardwareEncoder); err != nil {
		return err
	}
	for _, use.Steps = range use.Steps.fallbacks() {
		before := err
		if use.Steps.Decode && (errors.Is(before, ErrStalled) || errors.Is(before, ErrStarved)) { // no filter causes these
			continue
		}
		err = encode(use)
		if err == nil && blamesCard(ctx, before) {
			hw.fewer.Store(inputOf(w, use.Card), fewerSteps{CardSteps: use.Steps, until: time.Now().Add(failureMemory)})
		}
		mayBeDecoder := ctx.Err() == nil && errors.Is(err, ErrStarved)
		viewerWaits := w.Purpose == PlaybackClip && errors.Is(err, ErrStalled)
		if !use.Steps.Decode || viewerWaits || !(blamesCard(ctx, err) || mayBeDecoder) {
			break
		}
		hw.log.InfoContext(ctx, "a step on a graphics card has failed; using fewer", "card", use.Card.Name, "steps", use.Steps, "err", cardText(err))
	}
	return err
}

// blamesCard reports whether a card may be the cause of err.
func blamesCard(ctx context.Context, err error) bool {
	told, ok := errors.AsType[*Error](err)
	if _, excused := errors.AsType[notByCard](err); !ok || excused || ctx.Err() != nil {
		return false
	}
	return !slices.Contains([]Kind{DiskFull, TooLarge, TimeLimit, NoFont, Unfit, Starved, Mismatch}, told.Kind)
}

// mayLackRoom reports whether err may mean that a card had no free session or memory.
func mayLackRoom(err error) bool {
	return !errors.Is(err, ErrStalled) && !errors.Is(err, ErrWrongPictures) && !errors.Is(err, ErrPads)
}

func cardText(err error) string { return cardFailure(err).(*Error).Log }

// ErrPads matches the error of a card that changes the size of a video, as Radeons do with some.
var ErrPads error = &Error{Kind: Padded, Msg: "padded"}

type cardSize struct {
	card, encoder string
	tenBit        bool
	width, height int
}

// checkSize encodes two frames of the size of some work, unless it has done so before. It returns [ErrPads] if they come out in another.
func (hw *Hardware) checkSize(ctx context.Context, w CardWork, h HardwareEncoder) error {
	size := cardSize{h.Card.Name, h.Name, w.TenBit, w.Width, w.Height}
	if known, ok := hw.sizes.Load(size); ok || w.Purpose == PlaybackClip { // a viewer would wait, and no card with padding plays
		err, _ := known.(error)
		return err
	}
	defer os.Remove(w.Scratch)
	r, use := hw.runner, CardUse{HardwareEncoder: h}
	p := Params{Output: w.Scratch, Threads: 1, Urgency: Watched}.OrDefaults()
	m := r.NewInvocation(p, slices.Concat(GlobalArgs(1), use.InputArgs(media.Stream{}), LavfiGuardArgs,
		[]string{"-f", "lavfi", "-i", fmt.Sprintf("color=size=%dx%d:rate=25", w.Width, w.Height), "-frames:v", "2"},
		h.Args("null", HardwareSettings{CRF: 23, Speed: MediumSpeed, TenBit: w.TenBit, KeyInterval: 250}), []string{"-f", "mp4", "file:" + p.Output}))
	m.Inputs, m.Card = nil, use
	if _, err := r.Produce(ctx, m, nil); err != nil {
		return err
	}
	made, err := r.ProbeOutput(ctx, p)
	if err != nil {
		return err
	}

	if film, _ := made.Video(); film.Width != w.Width || film.Height != w.Height || film.Crop != [4]int{} {
		err = &Error{Kind: Padded, Msg: fmt.Sprintf("%s turns %d×%d pixels into %d×%d.", h.Name, w.Width, w.Height, film.Width, film.Height)}
	}
	hw.sizes.Store(size, err)
	return err
}

// CheckSize is the trial with which [Hardware.Use] begins a conversion.
func (hw *Hardware) CheckSize(ctx context.Context, w CardWork) error {
	return hw.Use(ctx, w, func(CardUse) error { return nil })
}
