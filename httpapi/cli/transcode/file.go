package transcode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
)

// A conversion takes one source through the mesh.
type conversion struct {
	*Transcoder
	filePair
	film       *Film            // only for a [Replacer]
	candidates []api.KnownInput // files of the same size in the mesh
	replaces   fs.FileInfo      // what is at the destination; nil if nothing

	replacedLadder local.Digest // of the ladder in that folder; zero if none

	subtitles     []api.SubtitleFile // only while the file is in progress
	subtitlePaths []string           // of those
	ownRecipe     string             // with them

	source local.Digest
	input  api.KnownInput
	reused bool // the mesh had the input already

	sourceSum func() (local.Digest, error) // of a source that is read in place
	localTo   string                       // the destination without links, as the temporary node knows it
	early     headStart
	rejoins   int // how often the segments may still be joined again

	unreadable local.Digest // size and times of the source when reading it failed, which is not tried again

	flaws outcome.FlawReport // of the result, also of an earlier one

	outdated  bool // see [conversion.isOutdated]
	fullAudio bool // see [conversion.hasFullAudio]

	unreviewed *resultRecord // of the destination, until [conversion.review] has decided about it
	mark       reviewMark    // for the next record
}

// ErrSourceChanged means that a source is not what the mesh has converted.
var ErrSourceChanged = errors.New("it changed during the conversion: run the command again when it is complete")

var errResultGone = errors.New("the mesh no longer has the result: run the command again")

// convert makes the destination. [nextStep] decides what follows each attempt.
func (f *conversion) convert(ctx context.Context) (api.Job, error) {
	if err := f.company.Acquire(ctx, 1); err != nil {
		return api.Job{}, err
	}
	held := int64(1)
	defer func() { f.company.Release(held) }() // only when its storage is free again

	job, err := f.attempt(ctx)
	for step := firstAttempt; ; {
		step = nextStep(step, situation{
			job: job, err: err, interrupted: ctx.Err() != nil,
			inPlace: f.inPlace != nil, reused: f.reused, served: f.input.Served,
			hasQuota: f.window.hasQuota, severalFiles: f.report.files > 1,
		})

		switch step {
		case restoreInput:
			if !f.restoreInput(ctx) {
				continue
			}
		case startOver:
			f.release(ctx, job)
		case retryAlone, retryAloneLater:
			f.release(ctx, job)
			f.company.Release(held)
			held = 0
			if err := f.company.Acquire(ctx, mostFiles); err != nil {
				return job, err
			}
			held = mostFiles
			if step == retryAloneLater {
				f.awaitSpace(ctx)
			}
		case keepWork:
			if f.film == nil || !errors.Is(err, ErrPartInUse) { // otherwise the other command needs the job, and ends it
				f.resumable.Store(true)
			}
			return job, err
		case cleanUp:
			f.release(ctx, job)
			return job, err
		}
		job, err = f.attempt(ctx)
	}
}

// awaitSpace waits until the nodes have removed the data of the files that were deleted.
func (f *conversion) awaitSpace(ctx context.Context) {
	const collected = 150 * time.Second
	if wait := collected - time.Since(time.Unix(f.deletedAt.Load(), 0)); wait > 0 {
		f.report.noticeOnce("The mesh is short of disk space. Waiting until it has removed the finished files.")
		retry.Sleep(ctx, wait)
	}
}

// request returns the request to convert an input of the mesh.
func (f *conversion) request(input string) api.ConvertRequest {
	ask := f.opts.Request
	ask.Key = recordName(f.to)
	if f.film != nil {
		ask.OutputFormat = f.film.Format
	}
	ask.InputFile, ask.Subtitles = input, f.subtitles
	return ask
}

// mostRejoins is how often the segments of a film are joined again.
const mostRejoins = 3

func (f *conversion) attempt(ctx context.Context) (job api.Job, err error) {
	if err := f.provideInput(ctx); err != nil {
		return job, err
	}
	stop := f.showReading(ctx)
	queued, err := api.Persist(ctx, func() (api.Converting, error) { return f.client.Convert(ctx, f.request(f.input.ID)) })
	stop()
	if err != nil {
		return job, err
	}
	if f.film != nil {
		f.film.queued()
	}
	f.dropEarly(ctx, queued.JobID)
	f.announceLosses(ctx, queued.JobID, f.input.ID)
	for f.rejoins = mostRejoins; ; f.rejoins-- {
		job, err = f.finish(ctx, queued.JobID)
		if !errors.Is(err, errResultAway) {
			return job, err
		}

		_, err = api.Persist(ctx, func() (any, error) { return nil, f.client.Retry(ctx, job.ID) })
		if api.Transient(err) {
			return job, err
		}
		if err != nil {
			f.rejoins = 1 // it has not kept its parts, so wait for the result
		}
	}
}

// finish waits for a job, and saves its result.
func (f *conversion) finish(ctx context.Context, id string) (job api.Job, err error) {
	for looked := time.Now(); err == nil && !job.Ended(); {
		if job, err = api.Persist(ctx, func() (api.Job, error) { return f.client.AwaitJob(ctx, id, 1) }); err != nil {
			break
		}
		f.report.encoding(f.filePair, job)
		if job.Waiting != "" {
			f.report.noticeOnce("Waiting. " + job.Waiting)
		}
		if f.tip.isDue(ctx, Mesh{Client: f.client, Temporary: f.alone}, job, time.Now()) {
			f.report.notice(api.CardTip)
		}

		err = f.checkSource(ctx)
		if job.InputSHA256 != f.source.SHA256 {
			err = ErrSourceChanged
		}
		needsServedFile := f.input.Served && !job.Ended()
		if err == nil && needsServedFile && time.Since(looked) > 3*time.Second {
			looked, err = time.Now(), f.replaceServed(ctx)
		}
	}

	switch {
	case err != nil:
		return job, err
	case f.inPlace != nil && job.LacksSpace():
		return job, &saveError{fmt.Errorf("cannot write %s: %w", f.to, diskFullError(job.Error))}
	case job.Status != api.Completed:
		return job, outcome.JobError(job)
	case job.Expected != nil:
		return job, nil
	case f.checkProof(job) != nil:
		return job, f.checkProof(job)
	case job.Result == nil:
		return job, errResultGone
	case job.Segments == 0:
		f.rejoins = 0
	}

	if err := f.refuseIncomplete(ctx, job); err != nil {
		return job, err
	}
	if preserves(job.Options) {
		f.mark = markFinal
	}
	f.flaws = outcome.FlawsOf(job)
	f.fullAudio = f.hasFullAudio(job)
	err = f.save(ctx, *job.Result)
	if api.StatusOf(err) == http.StatusServiceUnavailable && f.client.DeleteTempFile(ctx, job.Result.ID) == nil {
		err = errResultGone // the mesh works, but the nodes that have the result stay away
	}
	return job, err
}

// release cancels the job if it still runs, and deletes its temporary files. If that fails, they expire.
func (f *conversion) release(ctx context.Context, job api.Job) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
	defer cancel()
	if job.ID != "" && !job.Ended() && f.client.Cancel(ctx, job.ID) != nil {
		job, _ = f.client.Job(ctx, job.ID) // it may have finished just now
	}
	f.dropEarly(ctx, job.ID)

	var deleting sync.WaitGroup
	remove := func(id string) {
		f.deletedAt.Store(time.Now().Unix())
		deleting.Go(func() { api.Persist(ctx, func() (any, error) { return nil, f.client.DeleteTempFile(ctx, id) }) })
	}
	if job.Result != nil {
		remove(job.Result.ID)
	}
	if f.input.Temporary {
		remove(f.input.ID)
	}
	deleting.Wait()

	if f.inPlace != nil {
		f.inPlace.Remove(f.localTo)
	}
	f.input, f.reused, f.candidates, f.subtitles = api.KnownInput{}, false, nil, nil
}
