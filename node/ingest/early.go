package ingest

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"reflect"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/arriving"
	"malla/node/media"
	"malla/node/media/matroska"
)

const (
	// maxTail is the most bytes from the end of a file that may be sent ahead of its upload.
	maxTail = 64 << 20
	// maxHead is how far into an upload its headers may reach. Fonts can take tens of megabytes.
	maxHead = 256 << 20
)

var errNotEarly = state.Errorf(state.Conflict, "this file has no index at its start or end: convert it when its upload is complete")

// BeginEarly describes a film from the start of its upload and from tail, its last bytes, so that jobs can begin on
// it. It waits for that start. If tail is too short, it returns how many bytes it should have; otherwise 0.
func (l *Importer) BeginEarly(ctx context.Context, u state.Upload, name string, tail io.Reader) (longer int64, err error) {
	if l.cfg.FFmpeg == nil {
		return 0, errNoFFmpeg
	}
	ctx = blobs.Temporary(ctx, true)
	early, id, size := state.EarlyInput{Name: name}, rand.Text(), u.Resumable.Length
	if early.Tail, err = l.cfg.Intake.Write(ctx, id, tail, min(maxTail, size)); err != nil {
		return 0, err
	}
	defer l.forget(id)
	blob := blobs.Provisional(slices.Concat([]byte(u.ID), early.Tail.Ref[:]), size)
	info, x, err := l.describeEarly(ctx, blob, l.cfg.Arriving.Open(ctx, &u, early.Tail, min(size/2, maxHead)))
	if missing, ok := errors.AsType[*arriving.MissingError](err); ok {
		const step = 1 << 20
		if longer = size - (missing.Offset-step)/step*step; longer <= min(maxTail, size/2) {
			return longer, nil
		}
		err = errNotEarly
	}
	if errors.Is(err, arriving.ErrStopped) {
		err = state.Errorf(state.Conflict, "the start of the file has not arrived: continue its upload, and try again")
	}
	if err != nil {
		return 0, err
	}
	early.Content = Describe(blob, info)
	if early.Content.Index, id, err = l.storeIndex(ctx, x); err != nil {
		return 0, err
	}
	defer l.forget(id)
	made, err := l.cfg.Proposer.Propose(ctx, state.SetEarlyInput{Upload: u.ID, Owner: u.Owner, EarlyInput: early})
	if err != nil {
		return 0, err
	}
	return 0, l.cfg.State.View().Shows(made)
}

// describeEarly probes and indexes a film without reading its middle. It closes src.
func (l *Importer) describeEarly(ctx context.Context, blob blobs.Blob, src blobs.Reader) (info media.Info, x media.Index, err error) {
	s, err := l.openSparse(blob, src)
	if err != nil {
		return info, x, err
	}
	defer s.drop()
	info, told, err := l.cfg.FFmpeg.Skim(readerAt{src}, blob.Size)
	if err != nil {
		return info, x, UserError(err)
	}
	if !told {
		if info, err = l.probe(ctx, s, blob); err != nil {
			return info, x, err
		}
	}
	ok := info.Kind == media.Video
	if ok && s.indexed {
		x, err = l.buildIndex(ctx, s, info)
	} else if ok {
		x, ok, err = matroska.CueIndex(readerAt{src}, info)
	}
	if err == nil && (!ok || x.Unfit != "") {
		err = errNotEarly
	}
	return info, x, err
}

// confirmEarly returns the provisional blob of an upload whose jobs may keep what they have done, or the zero Ref. It
// gives content the exact index, which is held under the returned upload id if it is new.
func (l *Importer) confirmEarly(ctx context.Context, upload string, content *state.Content) (confirmed blobs.Ref, id string) {
	view := l.cfg.State.View()
	u, _ := view.Upload(upload)
	if len(view.EarlyJobs(&u)) == 0 {
		return confirmed, ""
	}
	guessed := u.Early.Content
	rough, err := l.readIndex(ctx, &state.Media{Content: guessed})
	var exact media.Index
	if err == nil && content.Index.Ref.IsZero() {
		if exact, err = l.indexItem(ctx, &state.Media{Content: *content}); err == nil {
			content.Index, id, err = l.storeIndex(ctx, exact)
		}
	} else if err == nil {
		exact, err = l.readIndex(ctx, &state.Media{Content: *content})
	}
	guessed.Blob, guessed.Index = content.Blob, content.Index
	switch {
	case err != nil:
	case !reflect.DeepEqual(guessed, *content):
		err = errors.New("it has other tracks or tags")
	case !rough.Approximates(exact) || rough.FileStart != exact.FileStart:
		err = errors.New("its frames are not where its index says")
	default:
		err = l.checkTail(ctx, content.Blob, u.Early.Tail)
	}
	if err != nil {
		l.cfg.Logger.InfoContext(ctx, "a conversion that began during its upload must start again", "upload", upload, "why", err)
		return confirmed, id
	}
	return u.Early.Content.Blob.Ref, id
}

// checkTail returns an error unless the blob ends with tail.
func (l *Importer) checkTail(ctx context.Context, blob, tail blobs.Blob) error {
	r, err := l.cfg.Blobs.Open(ctx, blob.Ref)
	if err != nil {
		return err
	}
	defer r.Close()
	if _, err := r.Seek(blob.Size-tail.Size, io.SeekStart); err != nil {
		return err
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, r); err != nil {
		return err
	}
	if !bytes.Equal(sum.Sum(nil), tail.SHA256[:]) {
		return errors.New("it ends with other bytes than were sent ahead")
	}
	return nil
}
