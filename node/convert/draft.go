package convert

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strconv"

	"malla/cluster/state"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/replace"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/probe"
)

// A draft is a validated conversion request and the tasks planned for it.
type draft struct {
	plan   plan.Plan
	recipe string
	needs  uint64      // bit set of encoders
	notes  []note.Note // what is lost in the output
	whole  string      // why the video is not split into segments
	tasks  []state.NewTask
	index  media.Index // if it is split

	trackSizes map[int]int64 // see [plan.Size.Knowing]

	arriving     bool // the input is being uploaded
	receiver     int  // slots of the node that receives it, if that is this one
	soundFollows bool // audio pieces are encoded during the upload

	subtitles   subtitleFiles
	replacement *state.Replacement // may be nil

	name      string // of the output; may be empty
	oneOfMany bool   // see [state.Conversion]
	tries     bool   // samples show first whether the result could replace the input
	replaces  bool   // it may
	estimate  bool   // only samples are encoded
	dry       bool   // it is only shown
	hurried   bool   // it is not worth the wait for an index: a dry run, or samples in which FFmpeg can seek by itself

	keepsIndex bool // the job exists, and its input can get no other index
}

// newDraft validates a conversion request. Its errors come from packages spec, plan and replace.
func newDraft(item state.Media, ask state.Conversion) (*draft, error) {
	return draftWithFiles(item, ask, func() (subtitleFiles, error) { return readSubtitleFiles(item, ask) })
}

// draftWithFiles is like [newDraft] for drafts that share their subtitle files.
func draftWithFiles(item state.Media, ask state.Conversion, files func() (subtitleFiles, error)) (*draft, error) {
	request, err := parseRequest(ask)
	if err == nil {
		err = checkLadderUse(&item, request.Format.Name, ask)
	}
	if err == nil && item.Within != nil {
		request, err = request.ForRange(item.Within.Seconds())
	}
	if err != nil {
		return nil, err
	}
	info, d := probe.InfoOf(item.Content), &draft{estimate: ask.Estimate, oneOfMany: ask.OneOfMany}
	if request.Format.Kind == media.Video {
		d.subtitles, err = files()
	} else if len(ask.Subtitles) > 0 {
		err = state.InvalidField("subtitles", "cannot be added to %s: choose a video format, or leave them out", request.Format.Name)
	}
	if err != nil {
		return nil, err
	}
	info.Streams = append(info.Streams, d.subtitles.tracks...)
	d.plan = plan.New(request, info)
	if ask.Replaces {
		if d.plan, err = replace.Plan(request, info); err != nil {
			return nil, err
		}
		d.replacement = &state.Replacement{MaxPercent: replace.MaxPercent(!d.plan.EncodesVideo(), ask.MinSaving), AllowsHelpers: ask.AllowsHelpers}
	}
	return d, d.describe(item)
}

// describe checks d.plan against the item, and derives the recipe, the encoders and the notes.
func (d *draft) describe(item state.Media) error {
	if err := d.plan.Check(); err != nil {
		return err
	}
	d.recipe, d.needs, d.notes = d.plan.Recipe()+d.subtitles.recipeWord(), d.plan.Needs().Bits(), d.plan.Notes()
	if n := d.subtitles.leftOut; n > 0 {
		d.notes = append(d.notes, note.SubtitleFilesLeftOut.With(strconv.Itoa(n)))
	}
	if r := d.replacement; r != nil {
		d.recipe += fmt.Sprintf(" replaces=%d,%t", r.MaxPercent, r.AllowsHelpers)
	}
	if !item.Content.Detailed {
		d.recipe += " traits=unknown" // also, an older node may make the output: do not reuse it after the upgrade
	}
	if changes := item.Changes(); changes != "" { // output with different tags cannot be reused
		d.recipe += fmt.Sprintf(" tags=%x", sha256.Sum256([]byte(changes)))
	}
	return nil
}

// planEncode creates the tasks: either a single one, or segments plus audio and assembly. A video that
// cannot be indexed right now is converted in one piece, which is slower but better than failing.
func (p *Planner) planEncode(ctx context.Context, item *state.Media, d *draft) error {
	class := d.plan.CostClass()
	rate := p.rate(class)
	slots := p.slotsFor(d)
	splitter := d.plan.Splitter(rate, slots)
	if d.oneOfMany {
		splitter = splitter.OneOfMany()
	}
	d.whole = cmp.Or(splitter.WhyUnsplit(), d.whole, splitter.WhyOlderNodesCannotSplit(p.cfg.State.View().Level()))
	if d.whole == "" && d.plan.Format.Kind == media.Video && !(d.hurried && isSlowToIndex(item)) {
		x, err := p.segmentIndex(ctx, item, d)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			p.cfg.Logger.WarnContext(ctx, "cannot split a video into segments", "media", item.ID, "err", err)
			d.whole = "The film is converted in one piece. Its index could not be made."
		default:
			d.splitIntoSegments(x, class, rate, slots, p.cfg.State.View().Level())
			if d.whole == "" {
				return nil
			}
		}
	}
	d.tasks = []state.NewTask{d.task(state.Convert, class, d.plan.Cost(rate))}
	return nil
}

// segmentIndex returns the index with which the tasks of a conversion will read its input.
func (p *Planner) segmentIndex(ctx context.Context, item *state.Media, d *draft) (media.Index, error) {
	if d.keepsIndex {
		return p.cfg.Inputs.StoredSegmentIndex(ctx, item)
	}
	return p.cfg.Inputs.SegmentIndex(ctx, item)
}

// splitIntoSegments creates a task for each segment, or sets d.whole to the reason for not splitting.
func (d *draft) splitIntoSegments(x media.Index, class string, rate float64, slots []int, level int) {
	split := d.plan.Splitter(rate, slots).Split
	if d.arriving {
		split = d.plan.Splitter(rate, slots).SplitArriving
	} else if d.replacement != nil {
		split = d.plan.Splitter(rate, slots).SplitInBatch
	}
	cuts, err := split(x)
	if err != nil {
		d.whole = err.Error()
		return
	}
	d.whole = cuts.Whole
	if d.whole != "" {
		return
	}
	// Audio goes first, because its steps follow each other.
	if d.index = x; level >= state.FilmLevel {
		cuts.RestCost = d.prepareAudio(cuts.RestCost, rate, slots)
	}
	audio := d.task(state.Audio, "", cuts.RestCost)
	if level >= state.PreserveLevel && d.trackSizes != nil {
		audio.Writes = d.size().GuessAudio()
	}
	d.tasks = append(d.tasks, audio)
	for _, s := range cuts.Segments {
		k := d.task(state.Segment, class, s.Cost)
		k.From, k.To = s.From, s.To
		if level >= state.DurableLevel {
			k.Start, k.Seconds = d.plan.Timeline(x).PlaceOf(s)
		}
		if level >= state.PreserveLevel && len(slots) > 1 {
			k.Reads, k.Head = d.plan.Timeline(x).SegmentBytes(s)
		}
		d.tasks = append(d.tasks, k)
	}
	d.tasks = append(d.tasks, d.task(state.Assembly, "", cuts.JoinCost))
}

// prepareAudio adds the tasks that spare the audio task from fetching the film, and from encoding for long. It returns
// what is left of that task's cost.
func (d *draft) prepareAudio(cost, rate float64, slots []int) float64 {
	d.soundFollows = d.plan.Splitter(rate, slots).SoundFollowsUpload(d.receiver)
	pieces := d.plan.Splitter(rate, slots).SoundPieces(d.soundFollows)
	if d.plan.ReadsExtract() && d.plan.Input.Size > plan.SmallInput {
		d.tasks = append(d.tasks, d.task(state.Extract, "", min(d.plan.ExtractCost(), state.ShortCost))) // it waits for the disk, and needs no slot
	}
	for _, piece := range pieces {
		k := d.task(state.AudioPiece, "", piece.Cost)
		k.Track, k.From, k.To = piece.Track, piece.From, piece.To
		d.tasks, cost = append(d.tasks, k), d.plan.Splitter(rate, slots).RestCostWithPieces()
	}
	return cost
}

func (d *draft) task(kind state.TaskKind, class string, cost float64) state.NewTask {
	k := state.NewTask{ID: state.TaskID(rand.Text()), Kind: kind, Cost: cost, Class: class, Needs: d.needs}
	if !encodesVideo(kind) {
		k.Needs &^= ffmpeg.CardBits()
	}
	return k
}

// count returns the number of tasks of a kind.
func (d *draft) count(kind state.TaskKind) (n int) {
	for _, k := range d.tasks {
		if k.Kind == kind {
			n++
		}
	}
	return n
}

func encodesVideo(kind state.TaskKind) bool {
	return kind != state.Audio && kind != state.Assembly && kind != state.Estimate && !kind.PreparesAudio()
}

// estimateMemory sets the memory of the tasks that encode video.
func (d *draft) estimateMemory() {
	bytes := d.plan.TaskMemory()
	for i, k := range d.tasks {
		if encodesVideo(k.Kind) {
			d.tasks[i].Memory = bytes
		}
	}
}
