package uploads

import (
	"context"
	"io"
	"math"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
)

// Free implements [endpoint.Uploads].
func (c *call) Free() int64 {
	if c.Room == nil {
		return math.MaxInt64
	}
	return int64(min(c.Room(), math.MaxInt64))
}

// CheckUpload implements [endpoint.Uploads].
func (c *call) CheckUpload(one state.Arrival, size int64) error {
	if size > c.MaxUpload {
		return c.tooLarge()
	}
	if !one.Beside && size != 0 {
		if err := c.checkCanImport(); err != nil {
			return err
		}
	}
	return c.checkSpace(size)
}

// Receive implements [endpoint.Uploads].
func (c *call) Receive(one state.Arrival, size int64, src io.Reader, marks endpoint.Marks) (state.Media, error) {
	if err := c.CheckUpload(one, size); err != nil {
		return state.Media{}, err
	}
	c.RequestBody().SetPace(transfer.FilePace)
	return c.storeAndImport(one, size, src, marks)
}

// AddStored implements [endpoint.Uploads].
func (c *call) AddStored(one state.Arrival) (m state.Media, err error) {
	if one.Blob, err = c.hashedBlob(one.Blob); err != nil {
		return m, err
	}
	arrive := c.importer(one)
	err = c.ensureStored([]blobs.Blob{one.Blob}, func() error {
		made, index, err := arrive(context.WithoutCancel(c.R().Context()), one)
		if err != nil {
			return err
		}
		m = made
		c.Agreed(index)
		return nil
	})
	return m, err
}

// ReceivePart implements [endpoint.Uploads].
func (c *call) ReceivePart(size int64, src io.Reader, piece func(blobs.Blob) state.UploadPart) error {
	if err := c.CheckUpload(state.Arrival{Beside: true}, size); err != nil {
		return err
	}
	c.RequestBody().SetPace(transfer.FilePace)
	return c.store(c.UserID(), size, src, func(id string, blob blobs.Blob) error {
		add := state.AddPiece{UploadPart: piece(blob)}
		add.Uploads, _ = c.manager.Reserved(id)
		if _, busy := c.importing.LoadOrStore(add.Of, struct{}{}); !busy { // otherwise another request is hashing the same parts
			defer c.importing.Delete(add.Of)
			add.Hashed = c.hashAhead(add.UploadPart)
		}
		_, err := c.Propose(add)
		return err
	})
}

// hashAhead hashes the consecutive parts of a multipart upload from number 1 on, including latest.
// This only saves time on completion, so on error it returns the zero value.
func (c *call) hashAhead(latest state.UploadPart) blobs.PartialHash {
	defer c.ReleaseView()()
	view := c.Env.View()
	d, err := view.MultipartUpload(latest.Owner, latest.Of)
	if err != nil || view.Level() < state.ArrivalLevel {
		return blobs.PartialHash{}
	}
	byNumber := map[int]blobs.Blob{}
	for p := range view.UploadParts(d.ID, 0) {
		byNumber[p.Number] = p.Blob
	}
	byNumber[latest.Number] = latest.Blob
	var parts []blobs.Blob
	for n := 1; !byNumber[n].Ref.IsZero(); n++ {
		parts = append(parts, byNumber[n])
	}
	hashed, err := c.Store.HashAhead(c.R().Context(), parts, d.Hashed)
	if err != nil {
		c.Env.Logger.Info("parts will be hashed when the upload is completed", "upload", d.ID, "err", err)
		return blobs.PartialHash{}
	}
	return hashed
}

// Join implements [endpoint.Uploads].
func (c *call) Join(one state.Arrival, all []blobs.Blob, hashed blobs.PartialHash, progress func(), marks endpoint.Marks) (m state.Media, err error) {
	if !one.Beside {
		if err := c.checkCanImport(); err != nil {
			return m, err
		}
	}
	id, arrive := upload.NewID(), c.importer(one)
	back := c.ReleaseView()
	joined, err := c.Store.Join(c.R().Context(), id, all, hashed, c.MaxUpload, progress)
	back()
	err = c.finishWrite(id, joined, err, func(id string, blob blobs.Blob) error {
		if _, err := c.Env.View().MultipartUpload(one.Owner, one.Upload); err != nil {
			return err // joining took long, and another request finished first
		}
		one.Put.Marks = marks(blob)
		m, err = c.importReceived(id, blob, one, arrive)
		return err
	})
	return m, err
}
