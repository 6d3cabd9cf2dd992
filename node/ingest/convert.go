package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Convert queues a conversion of the item. An unusable format, option or input is rejected
// immediately, with an error that names the field. It returns the job and the log index at which
// the job is visible. If the mesh already has the output, the job is done at once.
func (l *Importer) Convert(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error) {
	if err := l.cfg.State.View().CheckIntact(&item); err != nil {
		return state.Job{}, 0, err
	}
	item = l.Reprobe(ctx, item)
	item = item.AsInput(ask.Temporary)
	c, err := newConversion(item, ask)
	if err != nil {
		return state.Job{}, 0, userError(err)
	}
	if err := l.keepAudio(item, ask.Rule, c); err != nil {
		return state.Job{}, 0, err
	}
	if err := l.resolveOptions(ctx, &item, c); err != nil {
		return state.Job{}, 0, err
	}
	if err := l.fitEncoders(c); err != nil {
		return state.Job{}, 0, err
	}
	name, err := outputName(ask.Name, c.to.Format().Name)
	if err != nil {
		return state.Job{}, 0, err
	}
	if err := l.planStages(ctx, &item, c); err != nil {
		return state.Job{}, 0, err
	}
	if l.cfg.State.View().Level() >= state.FilmLevel {
		c.estimateMemory()
	}
	canonical, err := json.Marshal(c.to.Options())
	if err != nil {
		return state.Job{}, 0, fmt.Errorf("write options: %w", err)
	}
	view, request, least := l.cfg.State.View(), "", int64(0)
	if view.Level() >= state.RequestLevel {
		request = tracing.RequestID(ctx)
	}
	if view.Level() >= state.OutputLevel && !ask.Estimate {
		least = c.to.MinBytes(c.info)
	}
	made, err := l.cfg.Proposer.Propose(ctx, state.AddJob{
		ID:          state.JobID(rand.Text()),
		Owner:       cmp.Or(ask.For, item.Owner),
		Media:       item.ID,
		Priority:    ask.Priority,
		Format:      c.to.Format().Name,
		Options:     canonical,
		Recipe:      c.recipe,
		Whole:       c.whole,
		Notes:       c.notes,
		Tasks:       c.tasks,
		Name:        name,
		Temporary:   ask.Temporary,
		Key:         ask.Key,
		Output:      state.MediaID(rand.Text()),
		Stem:        view.Stem(item.Name, media.Stem(item.Name)),
		Request:     request,
		Least:       least,
		Album:       view.SharedAlbumRef(cmp.Or(ask.For, item.Owner), item.ID),
		At:          l.cfg.Now().UTC(),
		Metadata:    ask.Metadata,
		Idempotency: ask.Idempotency,
		Rule:        ask.Rule,
	})
	if err != nil {
		return state.Job{}, 0, err
	}
	view = l.cfg.State.View()
	if err := view.Shows(made); err != nil {
		return state.Job{}, 0, err
	}
	job, ok := view.Job(state.JobID(made.ID))
	if !ok {
		return state.Job{}, 0, state.Errorf(state.NotFound, "the job was deleted while it was being added")
	}
	return job, made.Index, nil
}

// outputName validates the name that a user chose for an output, and adds the format's extension if
// it is missing. An empty name stays empty.
func outputName(name, format string) (string, error) {
	if name == "" {
		return "", nil
	}
	name = strings.TrimSpace(name)
	switch ext := strings.ToLower(path.Ext(name)); {
	case strings.Trim(strings.TrimSuffix(name, path.Ext(name)), ".") == "":
		return "", state.InvalidField("output_name", "must be a file name, such as result.%s", format)
	case strings.Contains(name, "/"):
		return "", state.InvalidField("output_name", "must be a file name without folders: move the result afterwards")
	case ext == "."+format:
	case slices.ContainsFunc(ffmpeg.Formats(), func(f ffmpeg.Format) bool { return ext == "."+f.Name }):
		return "", state.InvalidField("output_name", "ends in %s, but the format is %s: change one of them", ext, format)
	default:
		name += "." + format
	}
	if state.CheckMediaName(name) != nil {
		return "", state.InvalidField("output_name", "must be text of at most %d bytes, without control characters", state.MaxNameLen)
	}
	return name, nil
}

// A conversion is a validated conversion request and the tasks planned for it.
type conversion struct {
	info   media.Info
	to     ffmpeg.Conversion
	recipe string
	needs  uint64   // bit set of encoders
	notes  []string // what is lost in the output
	whole  string   // why the video is not split into segments
	tasks  []state.NewTask

	estimate bool // only samples are encoded
}

// newConversion validates a conversion request. Its errors come from package ffmpeg.
func newConversion(item state.Media, ask state.Conversion) (*conversion, error) {
	c := &conversion{info: InfoOf(item.Content), estimate: ask.Estimate}
	var err error
	if c.to, err = parseRequest(ask); err != nil {
		return nil, err
	}
	if item.Within != nil {
		if c.to, err = c.to.ForRange(item.Within.Seconds()); err != nil {
			return nil, err
		}
	}
	return c, c.describe(item)
}

// describe checks c.to against the item, and derives the recipe, the encoders and the notes.
func (c *conversion) describe(item state.Media) error {
	if err := c.to.Check(c.info); err != nil {
		return err
	}
	c.recipe, c.needs, c.notes = c.to.Recipe(c.info), c.to.NeedBits()|c.to.AudioNeedBits(c.info), c.to.Notes(c.info)
	if !item.Content.Detailed {
		c.recipe += " traits=unknown" // also, an older node may make the output: do not reuse it after the upgrade
	}
	if changes := item.Changes(); changes != "" { // output with different tags cannot be reused
		c.recipe += fmt.Sprintf(" tags=%x", sha256.Sum256([]byte(changes)))
	}
	return nil
}

// plan creates the tasks: either a single one, or segments plus audio and assembly. A video that
// cannot be indexed right now is converted in one piece, which is slower but better than failing.
func (l *Importer) plan(ctx context.Context, item *state.Media, c *conversion) error {
	class := c.to.CostClass()
	rate := l.rate(class)
	var slots []int
	if l.cfg.Slots != nil {
		slots = l.cfg.Slots()
	}
	c.whole = cmp.Or(c.whole, c.to.WhyOlderNodesCannotSplit(c.info, l.cfg.State.View().Level()))
	if c.whole = cmp.Or(c.to.WhyUnsplit(c.info, rate, slots), c.whole); c.whole == "" && c.to.Format().Kind == media.Video {
		x, err := l.segmentIndex(ctx, item)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			l.cfg.Logger.WarnContext(ctx, "cannot split a video into segments", "media", item.ID, "err", err)
			c.whole = "The film is converted in one piece. Its index could not be made."
		default:
			if l.splitIntoSegments(c, x, class, rate, slots); c.whole == "" {
				return nil
			}
		}
	}
	c.tasks = []state.NewTask{c.task(state.Convert, class, c.to.Cost(c.info, rate))}
	return nil
}

// splitIntoSegments creates a task for each segment, or sets c.whole to the reason for not splitting.
func (l *Importer) splitIntoSegments(c *conversion, x media.Index, class string, rate float64, slots []int) {
	plan, err := c.to.Split(c.info, x, rate, slots)
	if err != nil {
		c.whole = err.Error()
		return
	}
	if c.whole = plan.Whole; c.whole != "" {
		return
	}
	// Audio goes first, because it is a single task however long it is.
	rest := c.task(state.Audio, "", plan.RestCost)
	c.tasks = append(c.tasks, rest)
	for _, s := range plan.Segments {
		k := c.task(state.Segment, class, s.Cost)
		k.From, k.To = s.From, s.To
		c.tasks = append(c.tasks, k)
	}
	c.tasks = append(c.tasks, c.task(state.Assembly, "", plan.JoinCost))
}

func (c *conversion) task(kind state.TaskKind, class string, cost float64) state.NewTask {
	return state.NewTask{ID: state.TaskID(rand.Text()), Kind: kind, Cost: cost, Class: class, Needs: c.needs}
}

// estimateMemory sets the memory of the tasks that encode video.
func (c *conversion) estimateMemory() {
	bytes := c.to.TaskMemory(c.info)
	for i, k := range c.tasks {
		if k.Kind != state.Audio && k.Kind != state.Assembly && k.Kind != state.Estimate {
			c.tasks[i].Memory = bytes
		}
	}
}
