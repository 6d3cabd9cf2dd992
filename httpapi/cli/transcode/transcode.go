// Package transcode converts files of this machine on a mesh, and writes the results to this machine. It never changes a source.
//
// Call [NewPlan] with the source and the destination, [New] with the options, [Transcoder.Connect] with the mesh, and then
// [Transcoder.Run] or [Transcoder.DryRun]. Records of finished files let a later run skip them. A [Replacer] is for a caller that
// replaces the sources itself.
package transcode

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
	"malla/httpapi/cli/screen"
	"malla/node/media"
)

// Options say what to make of the sources.
type Options struct {
	Request       api.ConvertRequest // with the output format, and without the input
	PresetOptions string             // JSON; of the preset in Request if that is not built in, and so can change
	Conversions   api.Conversions    // that the mesh supports

	SubtitleFiles     []string // to add to a single film
	ExternalSubtitles bool     // add the subtitle files beside each film
	Overwrite         bool     // replace files that were not made from this source with these options
	Strict            bool     // do not save an incomplete result

	StateDir string // for the records and for resuming uploads; empty if there is none
	Output   console.Output
}

// A Mesh does the encoding.
type Mesh struct {
	Client    *api.Client
	Temporary bool       // it is one node that ends with the command
	Files     LocalFiles // nil unless that node reads the sources itself
}

// A Transcoder converts the sources of one [Plan], once. It works on several files at a time, so that their uploads,
// encodes and downloads overlap.
type Transcoder struct {
	opts    Options
	plan    *Plan
	recipe  string // without subtitle files
	finder  *subtitleFinder
	records *recordStore
	uploads *local.Uploads // nil without [Options.StateDir]
	report  *reporter
	tip     *cardTip
	dry     bool

	client  *api.Client
	alone   bool       // see [Mesh.Temporary]
	inPlace LocalFiles // see [Mesh.Files]

	findsDamage bool        // the release of the mesh looks for damage
	reviews     bool        // earlier results may need a [conversion.review]
	upgrading   atomic.Bool // a review has found that the mesh cannot preserve all yet

	window    window
	sending   *semaphore.Weighted // of uploadLanes
	company   *semaphore.Weighted // of mostFiles; a file that needs all the storage takes it all
	resumable atomic.Bool
	deletedAt atomic.Int64 // Unix time at which a temporary file was last deleted
}

// uploadLanes is how many small files are uploaded at once. A large one takes all lanes, so that its
// encode starts early.
const uploadLanes = 4

// mostFiles is the limit for files in progress.
const mostFiles = 128

// manyFiles is the number of files from which the machines share these, instead of the segments of short ones.
const manyFiles = 4

// lookAhead is how many sources are looked up in the mesh with one request.
const lookAhead = 1000

// New returns a transcoder, or an error if the options do not fit the plan.
func New(plan *Plan, opts Options) (*Transcoder, error) {
	t, ask := newTranscoder(plan, opts), opts.Request
	plan.format, plan.extensions, plan.records = ask.OutputFormat, opts.Conversions.Extensions, t.records

	t.findsDamage = canPreserve(opts.Conversions) // both came with one release
	t.reviews = ask.Purpose == saveSpace && opts.PresetOptions == "" && canPreserve(opts.Conversions)
	if plan.format == media.LadderFormat {
		t.reviews = false // no release has made ladders that need one
		if err := plan.planLadders(); err != nil {
			return nil, err
		}
	}
	return t, checkSubtitles(opts, plan)
}

func newTranscoder(plan *Plan, opts Options) *Transcoder {
	ask := opts.Request
	t := &Transcoder{
		opts:    opts,
		plan:    plan,
		recipe:  local.ShortHash(ask.OutputFormat, ask.Purpose+opts.PresetOptions, string(ask.Options)),
		finder:  &subtitleFinder{extensions: opts.Conversions.Extensions},
		records: &recordStore{local.RecordsIn(opts.StateDir, "transcoded")},
		report:  newReporter(opts.Output, plan),
		tip:     newCardTip(opts.StateDir),
		sending: semaphore.NewWeighted(uploadLanes),
		company: semaphore.NewWeighted(mostFiles),
	}
	if opts.StateDir != "" {
		t.uploads = local.UploadsIn(opts.StateDir)
	}
	return t
}

// Connect chooses the mesh. It finds wrong options and missing rights before anything is uploaded.
func (t *Transcoder) Connect(ctx context.Context, mesh Mesh) error {
	t.client, t.alone, t.inPlace = mesh.Client, mesh.Temporary, mesh.Files

	err := t.client.CheckConversion(ctx, t.opts.Request)
	switch {
	case api.StatusOf(err) == http.StatusBadRequest:
		return exit.WithCode(exit.BadUsage, err)
	case api.IsUnknownRoute(err):
		return fmt.Errorf("%s is too old for malla transcode: upgrade it, or use malla put and malla convert", t.client.Answered())
	case err == nil && !t.opts.Request.Estimate:
		_, err = t.client.TempFiles(ctx) // needs the same scope as the download
	}
	return err
}

// Resumable reports whether the mesh has kept work that the same command would use.
func (t *Transcoder) Resumable() bool { return t.resumable.Load() }

// Run converts the sources, and prints the progress and the results. It continues after a file has failed, and returns all errors.
func (t *Transcoder) Run(ctx context.Context) (err error) {
	defer t.plan.tidy()
	if t.report.files, t.report.bytes, err = t.plan.prepare(ctx); err != nil {
		return err
	}
	t.sizeWindow(ctx)
	t.opts.Request.OneOfMany = t.report.files >= manyFiles

	work, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	hide := t.showProgress(ctx)
	var running sync.WaitGroup
	var batch []*conversion
	leftOut := t.plan.pairs(work, func(pair filePair) {
		f := &conversion{Transcoder: t, filePair: pair}
		if finished, err := f.checkDestination(work); finished || err != nil {
			if work.Err() == nil {
				t.report.ended(f, nil, err)
			}
			return
		}
		batch = append(batch, f)
		if len(batch) == lookAhead {
			t.start(work, stop, &running, batch)
			batch = nil
		}
	})
	t.start(work, stop, &running, batch)
	running.Wait()
	hide()

	stopped := cmp.Or(ctx.Err(), context.Cause(work))
	err = t.report.summary(leftOut, t.plan.format, stopped)
	if stopped != nil || t.resumable.Load() {
		t.report.notice(t.resumeHint())
	}
	return err
}

func (t *Transcoder) sizeWindow(ctx context.Context) {
	nodes, _ := t.client.Nodes(ctx) // a token may not be allowed to ask; the window has defaults
	usage, _ := t.client.Usage(ctx)
	t.window = newWindow(nodes, usage)
}

// showProgress shows the progress until ctx ends or hide is called.
func (t *Transcoder) showProgress(ctx context.Context) (hide func()) {
	if t.report.out.JSON {
		return func() {}
	}
	t.report.display.Update(func(b *screen.Board) { b.Transfers, b.Batch = t.inPlace == nil, t.report.batch() })
	return t.report.display.Show(ctx, t.client.Nodes)
}

func (t *Transcoder) resumeHint() string {
	if t.alone {
		return "To resume, run the same command again within a day."
	}
	return "To resume, run the same command again within a day. Until then, started conversions continue: see malla jobs and malla cancel."
}

// start starts the files, each as soon as the window has room for it.
func (t *Transcoder) start(ctx context.Context, stop context.CancelCauseFunc, running *sync.WaitGroup, batch []*conversion) {
	known, err := t.findInputs(ctx, batch)
	if err != nil {
		stop(err)
	}
	for _, f := range batch {
		leave, err := t.window.enter(ctx, f.size)
		if err != nil {
			return
		}
		f.candidates = known[f.size]
		running.Go(func() {
			defer leave()
			switch job, err := f.process(ctx); {
			case err != nil && (ctx.Err() != nil || outcome.StopsAll(err)):
				t.resumable.Store(true)
				stop(fmt.Errorf("%s: %w", screen.Printable(f.from), err))
			default:
				t.report.ended(f, job, err)
			}
		})
	}
}

// process returns the job that has made the destination, or nil if an earlier result stays.
func (f *conversion) process(ctx context.Context) (*api.Job, error) {
	if finished, err := f.review(ctx); finished || err != nil {
		return nil, err
	}
	job, err := f.convert(ctx)
	return &job, err
}

// findInputs returns the files in the mesh that may be equal to the sources, by size.
func (t *Transcoder) findInputs(ctx context.Context, batch []*conversion) (map[int64][]api.KnownInput, error) {
	if len(batch) == 0 || t.inPlace != nil {
		return nil, nil
	}
	var sizes []int64
	for _, f := range batch {
		sizes = append(sizes, f.size)
	}
	found, err := api.Persist(ctx, func() ([]api.KnownInput, error) { return t.client.FindAllInputs(ctx, sizes) })
	bySize := map[int64][]api.KnownInput{}
	for _, one := range found {
		bySize[one.Size] = append(bySize[one.Size], one)
	}
	return bySize, err
}

// A window limits the files in progress: enough to keep all nodes busy, but within the
// user's limits, and without copying a whole collection to the mesh.
type window struct {
	room        *semaphore.Weighted
	least, most int64 // weight of a file
	hasQuota    bool
}

func newWindow(nodes []api.NodeStatus, usage api.Usage) window {
	bytes, small, large := int64(2<<30), int64(8), int64(2) // two large files are in transit
	for _, n := range nodes {
		if n.State == "alive" && n.Slots > 0 {
			small, large = small+2*int64(n.Slots), large+1
		}
	}
	for _, held := range []api.Held{usage.Jobs, usage.Uploads} {
		if held.Limit != nil {
			small = min(small, max(1, *held.Limit-held.Used))
		}
	}
	small = min(small, mostFiles)
	most := bytes / min(large, small)
	if limit := usage.Bytes.Limit; limit != nil {
		bytes = max(1<<16, min(large*bytes, (*limit-usage.Bytes.Used)/2)) // the results need the other half
		most = bytes
	}
	return window{semaphore.NewWeighted(bytes), bytes / small, most, usage.Bytes.Limit != nil}
}

// enter waits until there is room for a file.
func (w window) enter(ctx context.Context, size int64) (leave func(), err error) {
	weight := min(max(size, w.least), w.most)
	return func() { w.room.Release(weight) }, w.room.Acquire(ctx, weight)
}
