package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
)

// A transcodeFile takes one source through the mesh.
type transcodeFile struct {
	*transcoder
	transcodePair
	candidates []api.KnownInput // files of the same size in the mesh
	replaces   fs.FileInfo      // what is at the destination; nil if nothing

	subtitles []api.SubtitleFile // only while the file is in progress
	ownRecipe string             // with them

	source digest
	input  api.KnownInput
	reused bool // the mesh had the input already

	sourceSum func() (digest, error) // of a source that is read in place
	localTo   string                 // the destination without links, as the temporary node knows it
	early     headStart
	rejoins   int // how often the segments may still be joined again

	unreadable digest // size and times of the source when reading it failed, which is not tried again

	flaws flawReport // of the result, also of an earlier one

	outdated  bool // see [transcodeFile.isOutdated]
	fullAudio bool // see [transcodeFile.hasFullAudio]

	unreviewed *transcodeRecord // of the destination, until [transcodeFile.review] has decided about it
	mark       reviewMark       // for the next record
}

var (
	errSourceChanged = errors.New("it changed during the conversion: run the command again when it is complete")
	errResultGone    = errors.New("the mesh no longer has the result: run the command again")
)

// convert makes the destination. It starts over if the mesh lost a file, or may have lacked storage
// only because of the other files in progress.
func (f *transcodeFile) convert(ctx context.Context) (api.Job, error) {
	if err := f.company.Acquire(ctx, 1); err != nil {
		return api.Job{}, err
	}
	leave := sync.OnceFunc(func() { f.company.Release(1) })
	defer leave() // only when its storage is free again
	job, err := f.attempt(ctx)
	failed := func() bool { // so that its segments or another attempt may help
		return job.Status == api.Failed && !job.Canceled && (f.local == nil || !job.LacksSpace()) && !errors.Is(err, errSourceChanged)
	}
	switch {
	case failed() && f.reused && job.SegmentsDone > 0 && !f.input.Served:
		if f.local == nil && f.restoreInput(ctx) {
			job, err = f.attempt(ctx)
		}
	case statusOf(err) == http.StatusNotFound, errors.Is(err, errResultGone), failed() && f.reused,
		f.input.Served && job.ID == "" && statusOf(err) >= http.StatusConflict:
		f.release(ctx, job)
		job, err = f.attempt(ctx)
	}
	crowded := f.report.files > 1 && (statusOf(err) == http.StatusInsufficientStorage || failed() && (f.window.hasQuota || job.LacksSpace()))
	if crowded {
		f.release(ctx, job)
		leave()
		if err := f.company.Acquire(ctx, mostFiles); err != nil {
			return job, err
		}
		defer f.company.Release(mostFiles)
		if !f.window.hasQuota || job.LacksSpace() {
			f.awaitSpace(ctx)
		}
		job, err = f.attempt(ctx)
	}
	_, unsaved := errors.AsType[*saveError](err)
	if unsaved || err != nil && (ctx.Err() != nil || stopsAll(err)) || failed() && job.SegmentsDone > 0 && !f.window.hasQuota {
		f.resumable.Store(true)
	} else {
		f.release(ctx, job)
	}
	return job, err
}

// restoreInput sends the source again, in case the mesh has lost some of it. The first input stays,
// because the finished segments belong to it.
func (f *transcodeFile) restoreInput(ctx context.Context) bool {
	again, err := f.upload(ctx, false)
	return err == nil && f.session.DeleteTempFile(ctx, again.ID) == nil
}

// awaitSpace waits until the nodes have removed the data of the files that were deleted.
func (f *transcodeFile) awaitSpace(ctx context.Context) {
	const collected = 150 * time.Second
	if wait := collected - time.Since(time.Unix(f.deletedAt.Load(), 0)); wait > 0 {
		f.report.noticeOnce("The mesh is short of disk space. Waiting until it has removed the finished files.")
		retry.Sleep(ctx, wait)
	}
}

// request returns the request to convert an input of the mesh.
func (f *transcodeFile) request(input string) api.ConvertRequest {
	ask := f.ask
	_, ask.Key = f.records.place(f.to)
	ask.InputFile, ask.Subtitles = input, f.subtitles
	return ask
}

// mostRejoins is how often the segments of a film are joined again.
const mostRejoins = 3

func (f *transcodeFile) attempt(ctx context.Context) (job api.Job, err error) {
	if err := f.provideInput(ctx); err != nil {
		return job, err
	}
	queued, err := persist(ctx, func() (api.Converting, error) { return f.session.Convert(ctx, f.request(f.input.ID)) })
	if err != nil {
		return job, err
	}
	f.dropEarly(ctx, queued.JobID)
	f.announceLosses(ctx, queued.JobID, f.input.ID)
	for f.rejoins = mostRejoins; ; f.rejoins-- {
		if job, err = f.finish(ctx, queued.JobID); !errors.Is(err, errResultAway) {
			return job, err
		}
		if _, err := persist(ctx, func() (any, error) { return nil, f.session.Retry(ctx, job.ID) }); api.Transient(err) {
			return job, err
		} else if err != nil {
			f.rejoins = 1 // it has not kept its parts, so wait for the result
		}
	}
}

// finish waits for a job, and saves its result.
func (f *transcodeFile) finish(ctx context.Context, id string) (job api.Job, err error) {
	for looked := time.Now(); err == nil && !job.Ended(); {
		if job, err = persist(ctx, func() (api.Job, error) { return f.session.AwaitJob(ctx, id, 1) }); err != nil {
			break
		}
		if f.report.encoding(f.transcodePair, job); job.Waiting != "" {
			f.report.noticeOnce("Waiting. " + job.Waiting)
		}
		if err = f.checkSource(ctx); job.InputSHA256 != f.source.SHA256 {
			err = errSourceChanged
		}
		if err == nil && f.input.Served && !job.Ended() && time.Since(looked) > 3*time.Second {
			looked, err = time.Now(), f.replaceServed(ctx)
		}
	}
	switch {
	case err != nil:
		return job, err
	case f.local != nil && job.LacksSpace():
		return job, &saveError{fmt.Errorf("cannot write %s: %w", f.to, diskFullError(job.Error))}
	case job.Status != api.Completed:
		return job, jobError(job)
	case job.Expected != nil:
		return job, nil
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
	f.flaws = flawsOf(job)
	f.fullAudio = f.hasFullAudio(job)
	err = f.save(ctx, *job.Result)
	if statusOf(err) == http.StatusServiceUnavailable && f.session.DeleteTempFile(ctx, job.Result.ID) == nil {
		err = errResultGone // the mesh works, but the nodes that have the result stay away
	}
	return job, err
}

// replaceServed uploads the source if the node that serves its twin can no longer read that. The job then finds the
// same chunks in the mesh.
func (f *transcodeFile) replaceServed(ctx context.Context) error {
	known, err := f.session.FindAllInputs(ctx, []int64{f.source.Size})
	if err != nil || slices.Contains(known, f.input) {
		return nil
	}
	f.report.noticeOnce("The node that serves a file is offline, or no longer has it. Uploading it instead.")
	input, err := f.upload(ctx, false)
	if err == nil {
		f.input = input
	}
	return withoutPath(err)
}

// checkSource returns an error if the source is not what the mesh got. One that was only removed, as
// with a memory card, or that cannot be read any more, is no reason to waste the encode.
func (f *transcodeFile) checkSource(ctx context.Context) error {
	now, _ := statFile(f.from)
	if now == (digest{}) || now == f.unreadable || f.local != nil && (now == f.source || f.hasOnlyNewLinks(ctx, now)) {
		return nil
	}
	if same, err := f.source.compare(ctx, f.from); err != nil {
		f.unreadable = now
		return ctx.Err()
	} else if !same {
		return cmp.Or(ctx.Err(), errSourceChanged)
	}
	f.source.Written, f.source.Changed = now.Written, now.Changed
	return nil
}

// provideInput finds the source in the mesh, or uploads it.
func (f *transcodeFile) provideInput(ctx context.Context) (err error) {
	if f.subtitles, f.ownRecipe, err = f.readSubtitles(); err != nil {
		return err
	}
	if f.local != nil {
		return f.provideLocally(ctx)
	}
	lanes := int64(1)
	if f.size >= 8*largeFile {
		lanes = uploadLanes
	}
	if err := f.sending.Acquire(ctx, lanes); err != nil {
		return err
	}
	defer f.sending.Release(lanes)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f.source, _ = statFile(f.from)
	hash := sync.OnceValues(func() (string, error) { return hashFile(ctx, f.from) })
	go hash() // during the upload, so that the disk is read once
	f.report.reading(f.transcodePair)
	if len(f.candidates) == 1 && f.size >= earlyFile && !f.reused {
		f.beginEarly(ctx, f.candidates[0].ID)
	}
	for _, known := range f.candidates {
		if sum, _ := hash(); sum == known.SHA256 && !f.reused {
			f.input, f.reused = known, true
		}
	}
	if !f.reused {
		f.dropEarly(ctx, "")
		if f.input, err = f.upload(ctx, f.size >= earlyFile && f.mayBeginEarly()); err != nil {
			return withoutPath(err)
		}
	}
	f.source.SHA256, err = hash()
	return withoutPath(err)
}

// upload sends the source. With early, its conversion begins meanwhile.
func (f *transcodeFile) upload(ctx context.Context, early bool) (api.KnownInput, error) {
	file, err := os.Open(f.from)
	if err != nil {
		return api.KnownInput{}, err
	}
	defer file.Close()
	if f.source.Size == 0 {
		return api.KnownInput{}, errors.New("is empty")
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer f.early.running.Wait()
	defer fail(nil)
	begin := func(location string) {
		if early && location != "" {
			f.early.running.Go(func() { f.convertDuringUpload(ctx, file, location, func(err error) { fail(&readError{err}) }) })
		}
	}
	up := api.File{Name: filepath.Base(f.from), Body: sourceReader{file, fail}, Size: f.source.Size, Temporary: true}
	up.Progress = func(sent int64) { f.report.uploading(f.transcodePair, sent, up.Size) }
	remember := func(string) {}
	up.Started = func(location string) {
		up.Location = location
		remember(location)
		begin(location)
	}
	if key := fmt.Sprint("transcode ", f.session.server, " ", cacheKey(f.from), " ", cacheKey(f.to), " ", f.source); f.uploads != nil &&
		!f.alone && up.Size >= largeFile {
		up.Location = f.uploads.location(key)
		remember = func(location string) { _ = f.uploads.remember(key, location) } // otherwise it is sent again
		defer func() {
			if !api.Transient(err) && !errors.Is(err, context.Canceled) {
				_ = f.uploads.remember(key, "")
			}
		}()
	}
	begin(up.Location)
	m, err := persist(ctx, func() (api.Media, error) { return f.session.UploadFile(ctx, up) })
	if unread, ok := errors.AsType[*readError](context.Cause(ctx)); ok {
		err = unread.error
		_ = f.session.CancelUpload(context.WithoutCancel(ctx), up.Location) // otherwise it expires
	}
	return api.KnownInput{ID: m.ID, Temporary: err == nil}, err
}

// A sourceReader ends an upload whose file cannot be read, which would otherwise be repeated as if the
// network had failed.
type sourceReader struct {
	io.ReadSeeker
	fail context.CancelCauseFunc
}

type readError struct{ error }

func (r sourceReader) Read(p []byte) (int, error) {
	n, err := r.ReadSeeker.Read(p)
	if err == io.EOF { // an upload stops at its size
		err = errSourceChanged
	}
	if err != nil {
		r.fail(&readError{err})
	}
	return n, err
}

// release cancels the job if it still runs, and deletes its temporary files. If that fails, they expire.
func (f *transcodeFile) release(ctx context.Context, job api.Job) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
	defer cancel()
	if job.ID != "" && !job.Ended() && f.session.Cancel(ctx, job.ID) != nil {
		job, _ = f.session.Job(ctx, job.ID) // it may have finished just now
	}
	f.dropEarly(ctx, job.ID)
	var deleting sync.WaitGroup
	remove := func(id string) {
		f.deletedAt.Store(time.Now().Unix())
		deleting.Go(func() { persist(ctx, func() (any, error) { return nil, f.session.DeleteTempFile(ctx, id) }) })
	}
	if job.Result != nil {
		remove(job.Result.ID)
	}
	if f.input.Temporary {
		remove(f.input.ID)
	}
	if deleting.Wait(); f.local != nil {
		f.local.Remove(f.localTo)
	}
	f.input, f.reused, f.candidates, f.subtitles = api.KnownInput{}, false, nil, nil
}
