package convert

import (
	"context"
	"fmt"
	"slices"
	"time"

	"malla/blobs/retry"
	"malla/cluster/schedule"
	"malla/cluster/state"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/probe"
)

// Cards tells a [Planner] about the graphics cards of the mesh.
type Cards interface {
	// Pending reports whether some are still being tested. A node that tests its own only on demand then begins.
	Pending() bool
	// Slots returns how many tasks with these needs each node encodes on its cards at once.
	Slots(needs uint64) []int
	// Problem returns why those of this node do not encode a codec, or "".
	Problem(codec string) string
}

// cardPatience is how long a request waits for the tests of cards. Clients wait longer for an answer.
const cardPatience = 45 * time.Second

// chooseEncoder gives a conversion that allows graphics cards its first encoder.
func (p *Planner) chooseEncoder(ctx context.Context, item *state.Media, d *draft) error {
	if !d.plan.AllowsCard() || !d.plan.EncodesVideo() || p.cfg.Encoders == nil {
		return nil
	}
	if p.cfg.State.View().Level() < state.PreserveLevel {
		return p.checkOlderCards(ctx, d)
	}

	cards := d.plan.Cards(d.replaces)
	suitable := suitableCards(d.plan, d.replaces)
	counted := ffmpeg.CardBits()
	if d.plan.Options.Encoder == spec.Auto || d.replaces { // an older convert-only node can do neither
		counted |= encoderBit(ffmpeg.Preserves)
	}
	needs := func(name string) uint64 { return cards.On(name).Needs().Bits() & counted }
	chosen, pending := p.awaitAny(ctx, suitable, needs)
	if chosen == "" && d.plan.Options.Encoder == spec.Hardware && p.cfg.Absent != nil { // the job waits for such a node
		chosen = firstMet(p.cfg.Absent(), suitable, needs)
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case chosen != "":
	case d.plan.Options.Encoder == spec.Auto:
		chosen = spec.Software
	case d.replaces && !pending && (len(suitable) == 0 || p.hasCard(ctx, d.plan)): // the other films of a folder get it
		chosen, d.notes = spec.Software, append(d.notes, note.CardUnsuited.With())
	default:
		return p.noCardError(d.plan, pending)
	}
	return d.encodeOn(*item, chosen)
}

// hasCard reports whether a running node has a card for the codec of a conversion, once their tests have ended.
func (p *Planner) hasCard(ctx context.Context, to plan.Plan) bool {
	found, _ := p.awaitAny(ctx, []string{ffmpeg.AnyHardware(to.Video.Codec.ID)}, encoderBit)
	return found != ""
}

// checkOlderCards is [Planner.chooseEncoder] for a mesh in which nodes choose their card themselves.
func (p *Planner) checkOlderCards(ctx context.Context, d *draft) error {
	if d.replaces {
		return state.InvalidField("options.encoder", "needs format level %d to replace files: finish the upgrade of all nodes first", state.PreserveLevel)
	}
	mayHave := slices.Contains(p.cfg.Encoders(), 0) // a node of another version does not tell
	if !mayHave && !p.hasCard(ctx, d.plan) {
		return p.noCardError(d.plan, false)
	}
	return nil
}

// encodeOn plans the conversion for an encoder, and keeps the notes that it has.
func (d *draft) encodeOn(item state.Media, encoder string) error {
	seen := d.notes
	d.plan = d.plan.Cards(d.replaces).On(encoder)
	err := d.describe(item)
	d.notes = note.Add(d.notes, seen...)
	return UserError(err)
}

// suitableCards returns the hardware encoders that may do a conversion. Unless the user insists on one, it must keep all that software would.
func suitableCards(p plan.Plan, replaces bool) []string {
	insists := p.Options.Encoder == spec.Hardware && !replaces
	if insists || p.Cards(replaces).LosesNothing() {
		return p.Request.Cards()
	}
	return nil
}

func encoderBit(name string) uint64 { return ffmpeg.EncoderBits([]string{name}) }

// anyHas reports whether one of the nodes is known to have all encoders in needs.
func anyHas(nodes []uint64, needs uint64) bool {
	return slices.ContainsFunc(nodes, func(has uint64) bool { return needs&^has == 0 })
}

// firstMet returns the first of the names whose needs one of the nodes meets, or "".
func firstMet(nodes []uint64, names []string, needs func(name string) uint64) string {
	if i := slices.IndexFunc(names, func(name string) bool { return anyHas(nodes, needs(name)) }); i >= 0 {
		return names[i]
	}
	return ""
}

// awaitAny returns the first of the names whose needs a running node meets, or "". It waits for cards that are being tested, and
// reports whether some still are.
func (p *Planner) awaitAny(ctx context.Context, names []string, needs func(name string) uint64) (found string, pending bool) {
	for deadline := time.Now().Add(cardPatience); len(names) > 0; {
		pending = p.cfg.Cards != nil && p.cfg.Cards.Pending()
		if found = firstMet(p.cfg.Encoders(), names, needs); found != "" {
			return found, pending
		}
		if !pending || time.Now().After(deadline) || !retry.Sleep(ctx, 100*time.Millisecond) {
			break
		}
	}
	return "", pending
}

func (p *Planner) noCardError(to plan.Plan, pending bool) error {
	const field = "options.encoder"
	codec := to.Video.Codec.ID
	switch {
	case pending:
		return state.Errorf(state.Busy, "the graphics cards are still being tested: try again in a minute")
	case anyHas(p.cfg.Encoders(), encoderBit(ffmpeg.AnyHardware(codec))) && to.Video.Depth() > 8:
		return state.InvalidField(field, "no graphics card of this mesh encodes this codec with 10 bits: choose auto, or the video_bit_depth 8")
	case p.cfg.Cards != nil && p.cfg.Cards.Problem(codec) != "":
		return state.InvalidField(field, "no node of this mesh has a hardware encoder for this codec: omit this option, or run malla doctor. %s",
			p.cfg.Cards.Problem(codec))
	}
	return state.InvalidField(field, "no node of this mesh has a hardware encoder for this codec: omit this option")
}

// slotsFor returns how many tasks of a conversion each node runs at once, or nil if that is unknown. The proof of a segment needs no card.
func (p *Planner) slotsFor(d *draft) []int {
	switch {
	case d.plan.Video.Card != "" && !d.replaces && p.cfg.Cards != nil:
		return p.cfg.Cards.Slots(d.needs)
	case p.cfg.Slots != nil:
		return p.cfg.Slots()
	}
	return nil
}

// draftOf returns the conversion of a job with the options alone, and its input as an item.
func draftOf(view *state.View, j *state.Job) (*draft, state.Media, error) {
	request, err := spec.NewRequest(j.Format, j.Options)
	if err != nil {
		return nil, state.Media{}, err
	}
	info := probe.InfoOf(*j.Input.Content)
	if files := j.Input.Subtitles; files != nil {
		info.Streams = slices.Concat(info.Streams, probe.InfoOf(*files).Streams)
	}
	rule, _ := view.Rule(j.Rule)
	d := &draft{plan: plan.New(request, info), replaces: j.Replaces, replacement: j.Replacement, estimate: j.Estimate, oneOfMany: j.Batch != ""}
	d.tries, d.keepsIndex = rule.Visual || j.Replacement != nil, true
	return d, state.Media{ID: j.Input.Media, Content: *j.Input.Content}, nil
}

// Alternatives implements [schedule.Encoders]. It leaves out the encoders that have failed at the job. Software comes last.
func (p *Planner) Alternatives(j *state.Job) (all []schedule.Alternative) {
	d, _, err := draftOf(p.cfg.State.View(), j)
	if err != nil {
		return nil
	}
	for _, name := range append(suitableCards(d.plan, d.replaces), spec.Software) {
		if j.FailedOn(name) {
			continue
		}
		to := d.plan.Cards(d.replaces).On(name)
		all = append(all, schedule.Alternative{
			Encoder: name, Needs: to.Needs().Bits(), Cost: to.Cost(p.rate(to.CostClass())),
			Fallback: name == spec.Software && d.plan.Options.Encoder == spec.Hardware,
		})
	}
	return all
}

// IsGone implements [schedule.Encoders].
func (p *Planner) IsGone(needs uint64) bool {
	mayHave := func(has uint64) bool { return has == 0 || needs&^has == 0 || has&encoderBit(ffmpeg.TestingCards) != 0 }
	pending := p.cfg.Cards != nil && p.cfg.Cards.Pending()
	return !pending && !slices.ContainsFunc(slices.Concat(p.cfg.Encoders(), p.cfg.Absent()), mayHave)
}

// AfterCardFailure returns the command that gives a job to the next encoder, after its own has failed on every node. log says why.
func (p *Planner) AfterCardFailure(ctx context.Context, j *state.Job, log string) (state.ChangeEncoder, error) {
	next := spec.Software
	for _, a := range slices.Backward(p.Alternatives(j)) {
		if a.Encoder != j.Encoder && anyHas(p.cfg.Encoders(), a.Needs) {
			next = a.Encoder
		}
	}
	return p.ChangeEncoder(ctx, j, next, state.EncoderChange{Failed: true, Reason: "it failed on the graphics cards", Log: log})
}

// ChangeEncoder returns the command that starts a job over with another encoder. why needs no From and no time.
func (p *Planner) ChangeEncoder(ctx context.Context, j *state.Job, to string, why state.EncoderChange) (state.ChangeEncoder, error) {
	view := p.cfg.State.View()
	d, item, err := draftOf(view, j)
	if err == nil {
		err = d.encodeOn(item, to)
	}
	if err == nil {
		err = p.fitEncoders(d)
	}
	if err == nil {
		err = p.planStages(ctx, &item, d)
	}
	if err != nil {
		return state.ChangeEncoder{}, fmt.Errorf("plan the job for %s: %w", to, err)
	}
	d.estimateMemory()

	if why.Failed && to == spec.Software {
		d.notes = append(d.notes, note.HardwareFailed.With())
	}
	why.From, why.At = j.Encoder, p.cfg.Now().UTC()
	return state.ChangeEncoder{Job: j.ID, Seen: len(j.EncoderChanges), To: to, Change: why, Tasks: d.tasks, Whole: d.whole,
		NoteDetails: NoteDetails(view, d.notes)}, nil
}
