package upload

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"malla/blobs"
)

// cutOff stores chunks, but reaches no other node while err is set.
type cutOff struct {
	*folder
	err       error
	confirmed int
}

func (d *cutOff) Spread(ctx context.Context, upload string, ref blobs.Ref, path string) error {
	return cmp.Or(d.folder.Spread(ctx, upload, ref, path), d.err)
}

func (d *cutOff) Confirm(_ context.Context, _ string, refs []blobs.Ref) error {
	d.confirmed = len(refs)
	return d.err
}

func TestWaitingUploadNeedsItsCopiesAndNeverExpires(t *testing.T) {
	data := []byte("only here")
	for _, resumable := range []bool{false, true} {
		d, dir := &cutOff{folder: newFolder(t), err: blobs.ErrUnavailable}, t.TempDir()
		s, id := openStore(t, d, dir), NewID()
		var err error
		if resumable {
			id = create(t, s, int64(len(data)))
			appendAll(t, s, id, 0, data)
			_, err = s.Finish(Locally(t.Context()), id)
		} else {
			_, err = s.Write(Locally(t.Context()), id, bytes.NewReader(data), 100)
		}
		if _, strict := s.Finish(t.Context(), id); err != nil || !errors.Is(strict, blobs.ErrUnavailable) {
			t.Fatalf("resumable %t: got %v locally and then %v, want an error only without the mark", resumable, err, strict)
		}
		kept, _ := s.Get(id)
		kept.Owner, kept.Created, kept.Waiting = "ana", time.Now(), "details"
		if err := s.Keep(kept); err != nil {
			t.Fatal(err)
		}
		const year = 365 * 24 * time.Hour
		for _, s := range []*Store{s, openStore(t, d, dir)} {
			s.Expire(time.Now().Add(year), year)
			d.err, d.confirmed = nil, 0
			blob, err := s.Finish(t.Context(), id)
			if now, _ := s.Get(id); err != nil || d.confirmed != 2 || now.Waiting != "details" || !bytes.Equal(d.content(t, blob), data) {
				t.Fatalf("resumable %t: got %+v, %v, and %d confirmed chunks, want the chunk and the manifest", resumable, now.Info, err, d.confirmed)
			}
		}
		if err := s.SetImported(id, Named{Media: "m"}); err != nil {
			t.Fatal(err)
		}
		s.Expire(time.Now().Add(year), year)
		wantEmpty(t, dir)
	}
}
