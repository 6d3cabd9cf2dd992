// Package convert turns a request to convert a file into a job and its tasks. DESIGN.md follows a film
// from here through the packages below.
package convert

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/probe"
)

// Config configures a [Planner].
type Config struct {
	Node     state.NodeID
	State    state.Views
	Proposer state.Proposer
	Inputs   *probe.Prober
	Encoder  *encode.Encoder // nil if this node has no FFmpeg

	Encoders func() []uint64  // encoder bit set of each converting node, 0 if it reports none; nil if unknown
	Absent   func() []uint64  // like Encoders for the other nodes, which may convert later; may be nil
	Slots    func() []int     // number of concurrent tasks of each converting node; nil if unknown
	OwnSlots func() int       // that of this node; nil if unknown
	Machines func() []Machine // nil if unknown
	Cards    Cards            // nil if unknown
	Threads  int              // that a preview may use

	// Fits returns an error if there is no disk space for a temporary conversion. It may be nil.
	Fits       func(input blobs.Ref, least Demand) error
	LocalFiles bool // the node runs for one command, and stores nothing

	Now    func() time.Time // the mesh's clock
	Logger *slog.Logger
}

// A Planner turns requests into jobs. It is safe for concurrent use.
type Planner struct {
	cfg Config

	previewing, estimating chan struct{} // semaphores
	inspected              *lru.Cache[inspectionKey, inspection]
	scenes                 *lru.Cache[sceneKey, sceneCRF]
}

// New returns a Planner.
func New(cfg Config) *Planner {
	inspected, _ := lru.New[inspectionKey, inspection](maxInspections) // cannot fail: the size is positive
	scenes, _ := lru.New[sceneKey, sceneCRF](maxInspections)
	return &Planner{cfg: cfg, inspected: inspected, scenes: scenes, previewing: make(chan struct{}, maxPreviews), estimating: make(chan struct{}, 1)}
}

// Convert queues a conversion of the item. An unusable format, option or input is rejected
// immediately, with an error that names the field. It returns the job and the log index at which
// the job is visible. If the mesh already has the output, the job is done at once.
func (p *Planner) Convert(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error) {
	d, err := p.prepare(ctx, &item, ask, false)
	if err != nil {
		return state.Job{}, 0, err
	}
	canonical, err := json.Marshal(d.plan.Options)
	if err != nil {
		return state.Job{}, 0, fmt.Errorf("write options: %w", err)
	}
	view, request, least := p.cfg.State.View(), "", int64(0)
	if view.Level() >= state.RequestLevel {
		request = tracing.RequestID(ctx)
	}
	if view.Level() >= state.OutputLevel && !ask.Estimate {
		least = d.plan.Size().Min()
	}
	if err := p.checkSpace(&item, d, ask); err != nil {
		return state.Job{}, 0, err
	}
	var home state.NodeID
	if view.Level() >= state.FilmLevel && ask.Temporary {
		home = p.cfg.Node
	}
	var written int64 // for an old clip it is the only date
	if view.Level() >= state.FilmLevel && !ask.Temporary {
		written = item.Written
	}
	subtitles, release, err := p.storeSubtitles(ctx, d.subtitles)
	if err != nil {
		return state.Job{}, 0, err
	}
	defer release()
	made, err := p.cfg.Proposer.Propose(ctx, state.AddJob{
		ID:          state.JobID(rand.Text()),
		Owner:       cmp.Or(ask.For, item.Owner),
		Media:       item.ID,
		Priority:    ask.Priority,
		Format:      d.plan.Format.Name,
		Options:     canonical,
		Recipe:      d.recipe,
		Whole:       d.whole,
		Notes:       note.Texts(d.notes),
		NoteDetails: NoteDetails(view, d.notes),
		Tasks:       d.tasks,
		Name:        d.name,
		Temporary:   ask.Temporary,
		Key:         ask.Key,
		Output:      state.MediaID(rand.Text()),
		Stem:        view.Stem(item.Name, media.Stem(item.Name)),
		Request:     request,
		Least:       least,
		Album:       view.SharedAlbumRef(cmp.Or(ask.For, item.Owner), item.ID),
		At:          p.cfg.Now().UTC(),
		Metadata:    ask.Metadata,
		Idempotency: ask.Idempotency,
		Rule:        ask.Rule,
		Batch:       ask.Batch,
		Home:        home,
		KeepsParts:  ask.KeepsParts && home != "",
		Subtitles:   subtitles,
		Written:     written,
		Replacement: d.replacement,
		Encoder:     d.plan.ChosenEncoder(),
	})
	if err != nil {
		return state.Job{}, 0, err
	}
	view = p.cfg.State.View()
	if err := view.Shows(made); err != nil {
		return state.Job{}, 0, err
	}
	job, ok := view.Job(state.JobID(made.ID))
	if !ok {
		return state.Job{}, 0, state.Errorf(state.NotFound, "the job was deleted while it was being added")
	}
	return job, made.Index, nil
}

// prepare makes all decisions about a request, but adds no job. It turns the item into the job's input. With dry, no job will follow.
func (p *Planner) prepare(ctx context.Context, item *state.Media, ask state.Conversion, dry bool) (*draft, error) {
	if err := p.cfg.State.View().CheckIntact(item); err != nil {
		return nil, err
	}
	*item = p.cfg.Inputs.Reprobe(ctx, *item)
	rule, _ := p.cfg.State.View().Rule(ask.Rule)
	*item = item.AsInput(ask.Temporary || rule.Replace)
	d, err := newDraft(*item, ask)
	if err != nil {
		return nil, UserError(err)
	}
	d.dry, d.hurried, d.estimate = dry, d.estimate && (dry || p.cfg.LocalFiles), d.estimate && !dry
	d.tries, d.replaces = rule.Visual || ask.Replaces, rule.Replace || ask.Replaces
	upload, _ := p.cfg.State.View().Upload(string(item.ID))
	early := item.Content.Blob.Ref.IsProvisional() && upload.Resumable != nil
	if early && (upload.Early == nil || !d.mayBeginEarly()) {
		return nil, errAwaitsUpload
	}
	if d.arriving = early; early && upload.Resumable.Node == p.cfg.Node && p.cfg.OwnSlots != nil {
		d.receiver = p.cfg.OwnSlots()
	}
	if err := p.resolveOptions(ctx, item, d); err != nil {
		return nil, err
	}
	if err := p.chooseEncoder(ctx, item, d); err != nil {
		return nil, err
	}
	if err := p.fitEncoders(d); err != nil {
		return nil, err
	}
	d.name, err = outputName(ask.Name, d.plan.Format.Name)
	if err != nil {
		return nil, err
	}
	p.readTrackSizes(ctx, item, d)
	if err := p.planStages(ctx, item, d); err != nil {
		return nil, err
	}
	if p.cfg.State.View().Level() >= state.FilmLevel {
		d.estimateMemory()
	}
	if early {
		return d, d.awaitBytes(upload.Early)
	}
	return d, nil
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
	case ext == "."+format, format == media.LadderFormat && ext == ".zip":
	case slices.ContainsFunc(spec.Formats(), func(f spec.Format) bool { return ext == "."+f.Name }):
		return "", state.InvalidField("output_name", "ends in %s, but the format is %s: change one of them", ext, format)
	default:
		name += "." + format
	}
	if format == media.LadderFormat {
		name = withLadderEnding(name)
	}
	if state.CheckMediaName(name) != nil {
		return "", state.InvalidField("output_name", "must be text of at most %d bytes, without control characters", state.MaxNameLen)
	}
	return name, nil
}
