package uploads

import (
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/tus/tusd/v2/pkg/handler"

	"malla/blobs"
	"malla/blobs/upload"
)

// A Sender returns the credential of the request of ctx, and the upload, if any, for which
// [Manager.Find] has made this node the handler.
type Sender func(ctx context.Context) (by Credential, found string)

// Tus returns a tusd data store for the uploads, with termination, deferred length, concatenation
// and locks. Other users' uploads are reported as not found.
func (m *Manager) Tus(sender Sender) *handler.StoreComposer {
	t, composer := &tusStore{m, sender, newLocker()}, handler.NewStoreComposer()
	composer.UseCore(t)
	composer.UseTerminater(t)
	composer.UseLengthDeferrer(t)
	composer.UseConcater(t)
	composer.UseLocker(t.locks)
	return composer
}

type tusStore struct {
	m      *Manager
	sender Sender
	locks  *locker
}

// NewUpload implements [handler.DataStore].
func (t *tusStore) NewUpload(ctx context.Context, info handler.FileInfo) (handler.Upload, error) {
	size := info.Size
	if info.SizeIsDeferred {
		size = -1
	}
	by, _ := t.sender(ctx)
	n := upload.Params{ID: info.ID, Owner: string(by.User), Sender: by.encode(), Size: size, Meta: info.MetaData, Parts: info.PartialUploads}
	switch {
	case info.IsPartial:
		n.Concat = upload.Partial
	case info.IsFinal:
		n.Concat = upload.Final
	}
	i, err := t.m.Create(ctx, n)
	return &tusUpload{t, i}, t.m.tusError(err)
}

// GetUpload implements [handler.DataStore].
func (t *tusStore) GetUpload(ctx context.Context, id string) (handler.Upload, error) {
	by, found := t.sender(ctx)
	if id == found {
		local, err := t.m.cfg.Store.Get(id)
		return &tusUpload{t, local.Info}, t.m.tusError(err)
	}
	part, _, err := t.m.Lookup(ctx, id, string(by.User))
	if errors.Is(err, upload.ErrNotFound) {
		return nil, handler.ErrNotFound
	}
	return &tusUpload{t, part}, t.m.tusError(err)
}

// AsConcatableUpload implements [handler.ConcaterDataStore].
func (t *tusStore) AsConcatableUpload(u handler.Upload) handler.ConcatableUpload {
	return u.(*tusUpload)
}

// AsTerminatableUpload implements [handler.TerminaterDataStore].
func (t *tusStore) AsTerminatableUpload(u handler.Upload) handler.TerminatableUpload {
	return u.(*tusUpload)
}

// AsLengthDeclarableUpload implements [handler.LengthDeferrerDataStore].
func (t *tusStore) AsLengthDeclarableUpload(u handler.Upload) handler.LengthDeclarableUpload {
	return u.(*tusUpload)
}

// A tusUpload lasts for one request.
type tusUpload struct {
	*tusStore
	info upload.Info
}

func (u *tusUpload) WriteChunk(ctx context.Context, offset int64, src io.Reader) (int64, error) {
	u.locks.reading(u.info.ID)
	n, err := u.m.Append(ctx, u.info.ID, offset, src)
	u.info.Offset += n
	return n, u.m.tusError(err)
}

func (u *tusUpload) GetInfo(context.Context) (handler.FileInfo, error) {
	i := u.info
	return handler.FileInfo{
		ID: i.ID, Size: max(i.Size, 0), SizeIsDeferred: i.Size < 0, Offset: i.Offset, MetaData: i.Meta,
		IsPartial: i.Concat == upload.Partial, IsFinal: i.Concat == upload.Final, PartialUploads: i.Parts,
	}, nil
}

func (u *tusUpload) GetReader(context.Context) (io.ReadCloser, error) {
	return nil, handler.ErrNotImplemented
}

func (u *tusUpload) FinishUpload(ctx context.Context) error {
	_, err := u.m.Finish(ctx, u.info.ID)
	return u.m.tusError(err)
}

// ConcatUploads implements [handler.ConcatableUpload]. If it fails, the final upload is discarded.
// The parts stay until they are terminated or expire.
func (u *tusUpload) ConcatUploads(ctx context.Context, parts []handler.Upload) error {
	err := u.concat(ctx, parts)
	if err != nil {
		u.m.Discard(ctx, u.info.ID)
	}
	return u.m.tusError(err)
}

func (u *tusUpload) concat(ctx context.Context, parts []handler.Upload) error {
	var all []blobs.Blob
	for _, part := range parts {
		switch i := part.(*tusUpload).info; {
		case i.Concat != upload.Partial:
			return handler.ErrInvalidConcat
		case !i.Finished:
			return handler.ErrUploadNotFinished
		default:
			all = append(all, i.Blob)
		}
	}
	return u.m.cfg.Store.Concat(ctx, u.info.ID, all)
}

func (u *tusUpload) Terminate(ctx context.Context) error {
	err := u.m.remove(ctx, u.info.ID, true)
	if errors.Is(err, errImporting) {
		return handler.ErrNotFound
	}
	return u.m.tusError(err)
}

func (u *tusUpload) DeclareLength(ctx context.Context, length int64) error {
	if err := u.m.cfg.Store.DeclareLength(ctx, u.info.ID, length); err != nil {
		return u.m.tusError(err)
	}
	u.info.Size = length
	return u.m.tusError(u.m.Save(ctx, u.info.ID))
}

var (
	errTusFull        = handler.NewError("ERR_NO_ROOM", "no free space left on the disk", http.StatusInsufficientStorage)
	errTusInternal    = handler.NewError("ERR_INTERNAL", "internal error", http.StatusInternalServerError)
	errTusUnavailable = handler.NewError("ERR_UNAVAILABLE", "too few nodes can be reached", http.StatusServiceUnavailable)
)

// tusError maps our errors to those that tusd has a response for. Other errors are logged and
// replaced, because tusd would send their text to the client.
func (m *Manager) tusError(err error) error {
	var known handler.Error
	err = blobs.DiskError(err)
	switch {
	case err == nil, errors.As(err, &known), errors.Is(err, context.Canceled):
		return err
	case errors.Is(err, upload.ErrBusy):
		return handler.ErrFileLocked
	case errors.Is(err, upload.ErrMoved), errors.Is(err, upload.ErrNotFound):
		return errTusUnavailable // it has left this node: the next request finds out where it is
	case errors.Is(err, upload.ErrOffset):
		return handler.ErrMismatchOffset
	case errors.Is(err, upload.ErrIncomplete):
		return handler.ErrUploadNotFinished
	case errors.Is(err, blobs.ErrTooLarge):
		return handler.ErrSizeExceeded
	case errors.Is(err, blobs.ErrFull):
		return errTusFull
	case errors.Is(err, blobs.ErrUnavailable), errors.Is(err, blobs.ErrBroken):
		return errTusUnavailable
	}
	m.cfg.Logger.Error("resumable upload failed", "err", err)
	return errTusInternal
}
