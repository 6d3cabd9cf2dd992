package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
)

// A transcoder runs one malla transcode. It works on several files at once, so that their uploads,
// encodes and downloads overlap.
type transcoder struct {
	session   *session
	plan      *transcodePlan
	ask       api.ConvertRequest // without the input
	recipe    string             // without subtitle files
	finder    *subtitleFinder
	overwrite bool
	strict    bool
	alone     bool // the node ends with the command
	dry       bool
	local     LocalFiles // nil unless the node reads the sources itself
	records   *transcodeRecords
	uploads   *uploads
	report    *transcodeReport

	presetOptions string // JSON

	findsDamage bool // the release of the mesh looks for damage

	reviews   bool        // earlier results may need a [transcodeFile.review]
	upgrading atomic.Bool // a review has found that the mesh cannot preserve all yet

	window    transcodeWindow
	sending   *semaphore.Weighted // of uploadLanes
	company   *semaphore.Weighted // of mostFiles; a file that needs all the storage takes it all
	resumable atomic.Bool         // the mesh has work that the same command would use
	deletedAt atomic.Int64        // Unix time at which a temporary file was last deleted
}

// uploadLanes is how many small files are uploaded at once. A large one takes all lanes, so that its
// encode starts early.
const uploadLanes = 4

// mostFiles is the limit for files in progress.
const mostFiles = 128

// lookAhead is how many sources are looked up in the mesh with one request.
const lookAhead = 1000

func newTranscoder(env *Env, s *session, plan *transcodePlan, ask api.ConvertRequest, c TranscodeCmd) *transcoder {
	t := &transcoder{
		session: s, plan: plan, ask: ask, recipe: digestOf(ask.OutputFormat, ask.Purpose+c.savedOptions, string(ask.Options)), overwrite: c.Overwrite,
		records: &transcodeRecords{}, sending: semaphore.NewWeighted(uploadLanes), company: semaphore.NewWeighted(mostFiles),
		report: newTranscodeReport(env, c.JSON, plan), presetOptions: c.savedOptions, dry: c.DryRun, strict: c.Strict,
	}
	if s.config.saveErr == nil {
		t.records.dir, t.uploads = filepath.Join(s.config.dir, "transcoded"), &uploads{file: filepath.Join(s.config.dir, "uploads.json")}
	}
	plan.records = t.records
	t.reviews, t.findsDamage = c.reviewsResults(ask.Purpose), c.meshPreserves()
	return t
}

func (t *transcoder) run(ctx context.Context) (err error) {
	defer t.plan.tidy()
	if t.report.files, t.report.bytes, err = t.plan.prepare(ctx); err != nil {
		return err
	}
	nodes, _ := t.session.Nodes(ctx) // a token may not be allowed to ask; the window has defaults
	usage, _ := t.session.Usage(ctx)
	t.window = newTranscodeWindow(nodes, usage)

	work, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	hide := t.showProgress(ctx)
	var running sync.WaitGroup
	var batch []*transcodeFile
	leftOut := t.plan.pairs(work, func(pair transcodePair) {
		f := &transcodeFile{transcoder: t, transcodePair: pair}
		if finished, err := f.checkDestination(work); finished || err != nil {
			if work.Err() == nil {
				t.report.ended(f, nil, err)
			}
		} else if batch = append(batch, f); len(batch) == lookAhead {
			t.start(work, stop, &running, batch)
			batch = nil
		}
	})
	t.start(work, stop, &running, batch)
	running.Wait()
	hide()

	stopped := context.Cause(work)
	if ctx.Err() != nil {
		stopped = ctx.Err()
	}
	err = t.report.summary(leftOut, t.plan.format, stopped)
	if stopped != nil || t.resumable.Load() {
		t.report.notice(t.resumeHint())
	}
	return err
}

// showProgress shows the progress until ctx ends or hide is called.
func (t *transcoder) showProgress(ctx context.Context) (hide func()) {
	if t.report.json {
		return func() {}
	}
	t.report.display.Update(func(b *screen.Board) { b.Transfers, b.Batch = t.local == nil, t.report.batch() })
	return t.report.display.Show(ctx, t.session.Nodes)
}

func (t *transcoder) resumeHint() string {
	if t.alone {
		return "To resume, run the same command again within a day."
	}
	return "To resume, run the same command again within a day. Until then, started conversions continue: see malla jobs and malla cancel."
}

// start starts the files, each as soon as the window has room for it.
func (t *transcoder) start(ctx context.Context, stop context.CancelCauseFunc, running *sync.WaitGroup, batch []*transcodeFile) {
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
			case err != nil && (ctx.Err() != nil || stopsAll(err)):
				t.resumable.Store(true)
				stop(fmt.Errorf("%s: %w", sanitize(f.from), err))
			default:
				t.report.ended(f, job, err)
			}
		})
	}
}

// process returns the job that has made the destination, or nil if an earlier result stays.
func (f *transcodeFile) process(ctx context.Context) (*api.Job, error) {
	if finished, err := f.review(ctx); finished || err != nil {
		return nil, err
	}
	job, err := f.convert(ctx)
	return &job, err
}

// stopsAll reports whether the other files would fail in the same way.
func stopsAll(err error) bool {
	return api.Transient(err) || files.IsDiskFull(err) || statusOf(err) == http.StatusUnauthorized || statusOf(err) == http.StatusForbidden
}

// findInputs returns the files in the mesh that may be equal to the sources, by size.
func (t *transcoder) findInputs(ctx context.Context, batch []*transcodeFile) (map[int64][]api.KnownInput, error) {
	if len(batch) == 0 || t.local != nil {
		return nil, nil
	}
	var sizes []int64
	for _, f := range batch {
		sizes = append(sizes, f.size)
	}
	found, err := persist(ctx, func() ([]api.KnownInput, error) { return t.session.FindAllInputs(ctx, sizes) })
	bySize := map[int64][]api.KnownInput{}
	for _, one := range found {
		bySize[one.Size] = append(bySize[one.Size], one)
	}
	return bySize, err
}

// persist repeats a request that is safe to repeat while the mesh does not answer.
func persist[T any](ctx context.Context, request func() (T, error)) (T, error) {
	var wait outage
	for {
		answer, err := request()
		if wait.answered.IsZero() || statusOf(err) == http.StatusTooManyRequests {
			wait.answered = time.Now()
		}
		if errors.Is(err, context.Canceled) || !wait.retry(ctx, err) {
			return answer, err
		}
	}
}

// A transcodeWindow limits the files in progress: enough to keep all nodes busy, but within the
// user's limits, and without copying a whole collection to the mesh.
type transcodeWindow struct {
	room        *semaphore.Weighted
	least, most int64 // weight of a file
	hasQuota    bool
}

func newTranscodeWindow(nodes []api.NodeStatus, usage api.Usage) transcodeWindow {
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
	return transcodeWindow{semaphore.NewWeighted(bytes), bytes / small, most, usage.Bytes.Limit != nil}
}

// enter waits until there is room for a file.
func (w transcodeWindow) enter(ctx context.Context, size int64) (leave func(), err error) {
	weight := min(max(size, w.least), w.most)
	return func() { w.room.Release(weight) }, w.room.Acquire(ctx, weight)
}
