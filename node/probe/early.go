package probe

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
	"malla/node/input"
	"malla/node/input/arriving"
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
func (p *Prober) BeginEarly(ctx context.Context, u state.Upload, name string, tail io.Reader) (longer int64, err error) {
	if p.cfg.FFmpeg == nil {
		return 0, errNoFFmpeg
	}
	ctx = blobs.Temporary(ctx, true)
	early, id, size := state.EarlyInput{Name: name}, rand.Text(), u.Resumable.Length
	if early.Tail, err = p.cfg.Intake.Write(ctx, id, tail, min(maxTail, size)); err != nil {
		return 0, err
	}
	defer p.Forget(id)
	blob := blobs.Provisional(slices.Concat([]byte(u.ID), early.Tail.Ref[:]), size)
	info, x, err := p.describeEarly(ctx, input.Arriving(p.cfg.Blobs, p.cfg.Arriving, &u, early.Tail, min(size/2, maxHead)), size)
	if missing, ok := errors.AsType[*arriving.MissingError](err); ok {
		const step = 1 << 20
		longer = size - (missing.Offset-step)/step*step
		if longer <= min(maxTail, size/2) {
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
	if early.Content.Index, id, err = p.storeIndex(ctx, x); err != nil {
		return 0, err
	}
	defer p.Forget(id)
	made, err := p.cfg.Proposer.Propose(ctx, state.SetEarlyInput{Upload: u.ID, Owner: u.Owner, EarlyInput: early})
	if err != nil {
		return 0, err
	}
	return 0, p.cfg.State.View().Shows(made)
}

// describeEarly probes and indexes a film without reading its middle.
func (p *Prober) describeEarly(ctx context.Context, from input.Source, size int64) (info media.Info, x media.Index, err error) {
	f, err := p.openSource(ctx, from, size)
	if err != nil {
		return info, x, err
	}
	defer f.Close()
	info, told, err := p.cfg.FFmpeg.Skim(f, size)
	if err != nil {
		return info, x, UserError(err)
	}
	if !told {
		if info, err = p.probe(ctx, f); err != nil {
			return info, x, err
		}
	}

	ok := info.Kind == media.Video
	if ok && f.indexed {
		x, err = p.buildIndex(ctx, f, info)
	} else if ok {
		x, ok, err = matroska.CueIndex(f, info)
	}
	if err == nil && (!ok || x.Unfit != "") {
		err = errNotEarly
	}
	return info, x, err
}

// ConfirmEarly returns the provisional blob of an upload whose jobs may keep what they have done, or the zero Ref. It
// gives content the exact index, which is held under the returned upload id if it is new.
func (p *Prober) ConfirmEarly(ctx context.Context, upload string, content *state.Content) (confirmed blobs.Ref, id string) {
	view := p.cfg.State.View()
	u, _ := view.Upload(upload)
	if len(view.EarlyJobs(&u)) == 0 {
		return confirmed, ""
	}
	guessed := u.Early.Content
	rough, err := p.readIndex(ctx, &state.Media{Content: guessed})
	var exact media.Index
	if err == nil && content.Index.Ref.IsZero() {
		if exact, err = p.indexItem(ctx, &state.Media{Content: *content}); err == nil {
			content.Index, id, err = p.storeIndex(ctx, exact)
		}
	} else if err == nil {
		exact, err = p.readIndex(ctx, &state.Media{Content: *content})
	}
	guessed.Blob, guessed.Index = content.Blob, content.Index
	switch {
	case err != nil:
	case !reflect.DeepEqual(guessed, *content):
		err = errors.New("it has other tracks or tags")
	case !rough.Approximates(exact) || rough.FileStart != exact.FileStart:
		err = errors.New("its frames are not where its index says")
	default:
		err = p.checkTail(ctx, content.Blob, u.Early.Tail)
	}
	if err != nil {
		p.cfg.Logger.InfoContext(ctx, "a conversion that began during its upload must start again", "upload", upload, "why", err)
		return confirmed, id
	}
	return u.Early.Content.Blob.Ref, id
}

// checkTail returns an error unless the blob ends with tail.
func (p *Prober) checkTail(ctx context.Context, blob, tail blobs.Blob) error {
	r, err := p.cfg.Blobs.Open(ctx, blob.Ref)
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
