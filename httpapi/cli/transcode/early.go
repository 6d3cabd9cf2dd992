package transcode

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/outcome"
)

// The conversion of a large film begins before the command knows that the mesh has it: during its upload, or while
// it is compared with a file of the same size. That is only a head start. Afterwards the conversion is requested as
// for any file, and the mesh continues that job if it is the right one.

const (
	earlyFile = 48 << 20 // bytes from which a head start pays
	firstTail = 4 << 20  // usually enough for the index and the last frames
	tailTries = 4
)

// A headStart is a job that was requested early.
type headStart struct {
	running sync.WaitGroup
	mu      sync.Mutex // guards the field below
	job     string
}

// take returns the ID of the job, or "", and forgets it.
func (h *headStart) take() (job string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	job, h.job = h.job, ""
	return job
}

// mayBeginEarly reports whether the source is sent to be converted.
func (f *conversion) mayBeginEarly() bool {
	return !f.opts.Request.Estimate && !f.dry && f.unreviewed == nil && f.film == nil
}

// beginEarly requests the conversion of an input that may turn out wrong. It returns the ID of the job, or "" and perhaps the reason.
func (f *conversion) beginEarly(ctx context.Context, input string) (string, error) {
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute) // a job that nobody knows would stay
	defer cancel()
	if ctx.Err() != nil || !f.mayBeginEarly() {
		return "", nil
	}
	queued, err := f.client.Convert(asking, f.request(input))
	if err != nil {
		return "", err
	}
	f.early.mu.Lock()
	defer f.early.mu.Unlock()
	f.early.job = queued.JobID
	return queued.JobID, nil
}

// convertDuringUpload begins the conversion of the upload at location, and shows its progress until ctx ends. If the
// user cancels the job, or it cannot fit, it calls fail.
func (f *conversion) convertDuringUpload(ctx context.Context, file io.ReaderAt, location string, fail func(error)) {
	early, size := api.EarlyInput{TailBytes: firstTail}, f.source.Size
	for try := 0; try < tailTries && early.TailBytes > 0 && early.TailBytes <= size; try++ {
		n := early.TailBytes
		answer, err := f.client.SendTail(ctx, location, io.NewSectionReader(file, size-n, n), n)
		if !api.Transient(err) {
			early = answer
		}
	}
	if early.InputFile == "" {
		return
	}
	id, err := f.beginEarly(ctx, early.InputFile)
	if api.StatusOf(err) == http.StatusInsufficientStorage { // the upload would be in vain
		fail(err)
	}
	if id == "" {
		return
	}
	f.announceLosses(ctx, id, early.InputFile)
	for {
		job, err := api.Persist(ctx, func() (api.Job, error) { return f.client.AwaitJob(ctx, id, 1) })
		if job.CanceledByUser() {
			fail(outcome.JobError(job))
		}
		if err != nil || job.Ended() {
			return
		}
		f.report.encoding(f.filePair, job)
	}
}

// dropEarly ends the job that began early, unless it is the one with that ID.
func (f *conversion) dropEarly(ctx context.Context, wanted string) {
	id := f.early.take()
	if id == "" || id == wanted || f.client.Cancel(ctx, id) == nil {
		return
	}
	if job, _ := f.client.Job(ctx, id); job.Result != nil {
		_ = f.client.DeleteTempFile(ctx, job.Result.ID) // otherwise it expires
	}
}
