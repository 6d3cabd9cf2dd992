package transcode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
)

// restoreInput sends the source again, in case the mesh has lost some of it. The first input stays,
// because the finished segments belong to it.
func (f *conversion) restoreInput(ctx context.Context) bool {
	again, err := f.upload(ctx, convertAfterwards)
	return err == nil && f.client.DeleteTempFile(ctx, again.ID) == nil
}

// replaceServed uploads the source if the node that serves its twin can no longer read that. The job then finds the
// same chunks in the mesh.
func (f *conversion) replaceServed(ctx context.Context) error {
	known, err := f.client.FindAllInputs(ctx, []int64{f.source.Size})
	if err != nil || slices.Contains(known, f.input) {
		return nil
	}
	f.report.noticeOnce("The node that serves a file is offline, or no longer has it. Uploading it instead.")
	input, err := f.upload(ctx, convertAfterwards)
	if err == nil {
		f.input = input
	}
	return local.WithoutPath(err)
}

// checkSource returns an error if the source is not what the mesh got. One that was only removed, as
// with a memory card, or that cannot be read any more, is no reason to waste the encode.
func (f *conversion) checkSource(ctx context.Context) error {
	now, _ := local.Stat(f.from)
	if now == (local.Digest{}) || now == f.unreadable {
		return nil
	}
	if f.inPlace != nil && (now == f.source || f.hasOnlyNewLinks(ctx, now)) {
		return nil
	}

	if same, err := f.source.Compare(ctx, f.from); err != nil {
		f.unreadable = now
		return ctx.Err()
	} else if !same {
		return cmp.Or(ctx.Err(), ErrSourceChanged)
	}
	f.source.Written, f.source.Changed = now.Written, now.Changed
	return nil
}

// provideInput finds the source in the mesh, or uploads it.
func (f *conversion) provideInput(ctx context.Context) (err error) {
	if f.subtitles, f.ownRecipe, err = f.readSubtitles(); err != nil {
		return err
	}
	if f.inPlace != nil {
		return f.provideLocally(ctx)
	}

	lanes := int64(1)
	if f.size >= 8*local.LargeFile {
		lanes = uploadLanes
	}
	if err := f.sending.Acquire(ctx, lanes); err != nil {
		return err
	}
	defer f.sending.Release(lanes)

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	f.source, _ = local.Stat(f.from)
	hash := sync.OnceValues(func() (string, error) { return local.HashFile(ctx, f.from) })
	go hash() // during the upload, so that the disk is read once
	f.report.reading(f.filePair)

	if len(f.candidates) == 1 && f.size >= earlyFile && !f.reused {
		_, _ = f.beginEarly(ctx, f.candidates[0].ID) // the usual request follows
	}
	for _, known := range f.candidates {
		if sum, _ := hash(); sum == known.SHA256 && !f.reused {
			f.input, f.reused = known, true
		}
	}
	if !f.reused {
		f.dropEarly(ctx, "")
		if f.input, err = f.upload(ctx, convertMeanwhile); err != nil {
			return local.WithoutPath(err)
		}
	}
	f.source.SHA256, err = hash()
	return local.WithoutPath(err)
}

// An uploadMode says when the conversion of an upload begins.
type uploadMode int

const (
	convertAfterwards uploadMode = iota
	convertMeanwhile             // if a head start pays
)

// upload sends the source.
func (f *conversion) upload(ctx context.Context, mode uploadMode) (api.KnownInput, error) {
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
	early := mode == convertMeanwhile && f.size >= earlyFile && f.mayBeginEarly()
	begin := func(location string) {
		if early && location != "" {
			f.early.running.Go(func() { f.convertDuringUpload(ctx, file, location, func(err error) { fail(&readError{err}) }) })
		}
	}
	up := api.File{Name: filepath.Base(f.from), Body: sourceReader{file, fail}, Size: f.source.Size, Temporary: true}
	up.Progress = func(sent int64) { f.report.uploading(f.filePair, sent, up.Size) }
	remember := func(string) {}
	up.Started = func(location string) {
		up.Location = location
		remember(location)
		begin(location)
	}
	if f.uploads != nil && !f.alone && up.Size >= local.LargeFile {
		key := fmt.Sprint("transcode ", f.client.Base, " ", local.Key(f.from), " ", local.Key(f.to), " ", f.source)
		up.Location = f.uploads.Location(key)
		remember = func(location string) { _ = f.uploads.Remember(key, location) } // otherwise it is sent again
		defer func() {
			if !api.Transient(err) && !errors.Is(err, context.Canceled) {
				_ = f.uploads.Remember(key, "")
			}
		}()
	}

	begin(up.Location)
	m, err := api.Persist(ctx, func() (api.Media, error) { return f.client.UploadFile(ctx, up) })
	if unread, ok := errors.AsType[*readError](context.Cause(ctx)); ok {
		err = unread.error
		_ = f.client.CancelUpload(context.WithoutCancel(ctx), up.Location) // otherwise it expires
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
		err = ErrSourceChanged
	}
	if err != nil {
		r.fail(&readError{err})
	}
	return n, err
}
