package links

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
	"malla/node/library"
)

// receiveFile stores a file sent to an upload link in the library of the link's owner. The body is
// the file and ?name= is its name. Space is reserved first, so that concurrent uploads on several
// nodes cannot exceed the link's limit.
func (c Call) receiveFile() error {
	link, err := c.FindLink(c.Param("token"))
	if err != nil {
		return err
	}
	if _, err := c.Authorize(&link); err != nil {
		return err
	}
	if link.Scope != state.Inbox {
		return state.ErrNoLink
	}
	name, size := library.CleanName(c.Query("name")), c.R().ContentLength
	if err := state.CheckMediaName(name); err != nil {
		return err
	}
	switch {
	case size < 0:
		return api.StatusProblem(http.StatusLengthRequired, "send the file size in the Content-Length header")
	case size == 0:
		return state.InvalidField("name", "refers to an empty file: there is nothing in %q", state.Shorten(name))
	}
	one := state.Arrival{Owner: link.Owner, Name: name}
	if err := c.CheckUpload(one, size); err != nil {
		return c.hideQuotaError(err)
	}
	file := state.FillInbox{ID: link.ID, File: rand.Text(), Bytes: size, At: c.Env.Now().UTC()}
	if _, err := c.Propose(file); err != nil {
		return err
	}
	body := &inboxReader{src: c.Body(), open: c.stillAcceptsUploads(link.ID), checked: time.Now()}
	_, err = c.Receive(one, size, body, nil)
	file.Bytes, file.Ended = 0, true
	if err == nil {
		file.Came = size
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(c.R().Context()), endpoint.ProposeTime)
	defer cancel()
	if _, late := c.Env.Propose(ctx, file); late != nil {
		c.Env.Logger.Warn("a file received through a link has not been counted yet", "req", c.ID(), "err", late)
		c.Env.CountLater(file)
	}
	// Data that the mesh already has is stored faster. Round up the response time so that the
	// sender cannot tell.
	if even := c.Env.EvenTime; even > 0 && !body.ended.IsZero() {
		retry.Sleep(c.R().Context(), even-time.Since(body.ended)%even)
	}
	if err != nil {
		return c.hideQuotaError(err)
	}
	return c.SendJSON(api.Brought{OK: true, Name: name})
}

// hideQuotaError replaces an out-of-space error with one that does not reveal how much space the
// owner has or what could be deleted.
func (c Call) hideQuotaError(err error) error {
	if c.Problem(err).Status != http.StatusInsufficientStorage {
		return err
	}
	return state.Errorf(state.Full, "there is not enough storage for this file at the moment: ask the person who sent you the link")
}

// stillAcceptsUploads returns a function that reports whether the link has not been revoked and its owner
// not locked out. An upload that starts before the link expires may finish afterwards.
func (c Call) stillAcceptsUploads(id state.ShareID) func() bool {
	began := c.Env.Now()
	return func() bool {
		view := c.Env.View()
		_, ok := view.Link(id, began)
		return ok && c.Env.Isolated(view) == nil
	}
}

// inboxReader reads the body of an upload, and fails once the link is no longer valid.
type inboxReader struct {
	src     io.Reader
	open    func() bool
	checked time.Time
	ended   time.Time // when the last byte arrived
}

func (r *inboxReader) Read(p []byte) (int, error) {
	n, err := r.src.Read(p)
	if now := time.Now(); errors.Is(err, io.EOF) || now.Sub(r.checked) > transfer.RecheckEvery {
		r.checked = now
		if err != nil {
			r.ended = now
		}
		if !r.open() {
			return 0, state.ErrNoLink
		}
	}
	return n, err
}
