package uploads

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/dustin/go-humanize"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/problem"
	"malla/httpapi/transfer"
	"malla/node/uploads"
)

// checkSpace returns an error if the mesh has no space for a file of that size. It is called before any
// data is sent.
func (s *Server) checkSpace(size int64) error {
	if s.Room == nil || size <= 0 {
		return nil
	}
	if room := s.Room(); uint64(size) > room {
		return state.Errorf(state.Full,
			"this file is %s, but the mesh only has space for a file of %s: delete files and empty the trash, or add a node. Deleted files are freed within minutes",
			humanize.Bytes(uint64(size)), humanize.Bytes(room))
	}
	return nil
}

// checkOwnSpace is like checkSpace for this node, which keeps a copy of a temporary file.
func (s *Server) checkOwnSpace(size int64) error {
	if s.OwnRoom == nil || size <= 0 {
		return nil
	}
	if room := s.OwnRoom(); uint64(size) > room {
		return state.Errorf(state.Full, "this file needs %s of free space on the node that receives it, which has %s: free some, or use another node with --server. "+
			"Deleted files are freed within minutes",
			humanize.Bytes(uint64(size)), humanize.Bytes(room))
	}
	return nil
}

// checkCanImport returns an error if this node cannot accept uploads.
func (s *Server) checkCanImport() error {
	if s.Imports == nil {
		return nil
	}
	return s.Imports()
}

// storeAndImport stores src and adds it to the owner's library. A rejected upload leaves nothing behind.
// least is a lower bound of the size; if the request has no length, space is reserved as the data
// arrives. If the upload waits on this node, m is zero and c.waits is set.
func (c *call) storeAndImport(file state.Arrival, least int64, src io.Reader, marks endpoint.Marks) (m state.Media, err error) {
	arrive := c.importer(file)
	c.temporary = file.Temporary
	err = c.store(file.Owner, least, src, func(id string, blob blobs.Blob) error {
		file.Uploads = []string{id}
		if marks != nil {
			file.Put.Marks = marks(blob)
		}
		file.Blob = blob
		_, err := c.Store.Finish(context.WithoutCancel(c.R().Context()), id) // makes any copies that were left out
		if err == nil {
			m, err = c.importReceived(id, blob, file, arrive)
		}
		return c.orWait(err, id, file)
	})
	return m, err
}

// store reserves space, stores src, and calls name with the resulting blob.
func (c *call) store(owner state.UserID, least int64, src io.Reader, name func(id string, blob blobs.Blob) error) error {
	id := upload.NewID()
	c.uploadID = id
	if err := c.checkOnline(least); err != nil {
		return err
	}
	var reserving sync.WaitGroup
	if ctx := c.R().Context(); !c.manager.Limited(owner) {
		// The record only lists the upload, so its bytes need not wait for a distant leader.
		reserving.Go(func() { _, _ = c.manager.Reserve(ctx, owner, id, least) })
	} else if err := c.reserve(owner, id, least); err != nil {
		return err
	}
	if c.R().ContentLength < 0 {
		src = c.manager.Grow(c.R().Context(), uploads.Growing{
			Body:   src,
			Owner:  owner,
			ID:     func() string { return id },
			Refuse: func(err error) error { return err },
		})
	}
	defer c.manager.Release(c.R().Context(), id) // no effect if it was imported
	defer reserving.Wait()
	return c.write(id, src, func(id string, blob blobs.Blob) error {
		reserving.Wait()
		return name(id, blob)
	})
}

// reserve counts an upload towards the limits of its owner before its bytes arrive.
func (c *call) reserve(owner state.UserID, id string, size int64) error {
	index, err := c.manager.Reserve(c.R().Context(), owner, id, size)
	if err == nil && index > 0 {
		c.Agreed(index)
	}
	return err
}

// write is like store for data that needs no reservation.
func (c *call) write(id string, src io.Reader, name func(id string, blob blobs.Blob) error) error {
	back := c.ReleaseView()
	blob, err := c.Store.Write(c.storeContext(), id, src, c.MaxUpload)
	back()
	return c.finishWrite(id, blob, err, name)
}

// finishWrite finishes storing an upload: it calls name with the blob, or converts err, the storage
// error.
func (c *call) finishWrite(id string, blob blobs.Blob, err error, name func(id string, blob blobs.Blob) error) error {
	switch {
	case errors.Is(err, blobs.ErrTooLarge):
		return c.tooLarge()
	case errors.Is(err, transfer.ErrBody):
		return c.truncatedBody(err)
	case err != nil:
		return fmt.Errorf("store an upload: %w", err)
	}
	if err := name(id, blob); err != nil {
		if refused := (*state.Error)(nil); errors.As(err, &refused) && !refused.Unsure {
			c.manager.Discard(c.R().Context(), id) // the client has to start over
		}
		return err
	}
	if c.waits == nil {
		c.manager.Forget(id)
	}
	return nil
}

func (c *call) tooLarge() error {
	return problem.TooLarge.With(fmt.Sprintf("the file is larger than the limit of %d bytes", c.MaxUpload))
}

// truncatedBody returns the client error for a body that ended early or could not be read.
func (c *call) truncatedBody(err error) error {
	c.Env.Logger.Debug("upload interrupted", "req", c.ID(), "err", err)
	return transfer.Interrupted(err)
}
