package uploads

import (
	"cmp"
	"errors"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/transfer"
)

// putTail takes the end of a film ahead of its upload, so that conversions can begin on it.
func (c *call) putTail() error {
	u, err := c.earlyUpload()
	if err != nil {
		return err
	}
	answer := api.EarlyInput{InputFile: u.ID}
	if u.Early != nil {
		return c.SendJSON(answer)
	}
	most := min(api.MaxTail, u.Resumable.Length)
	if n := c.R().ContentLength; n <= 0 || n > most {
		return state.InvalidField("Content-Length", "must be from 1 to %d: send the last bytes of the file as the body", most)
	}
	back := c.ReleaseView()
	answer.TailBytes, err = c.BeginEarly(c.R().Context(), u, uploadName(u.Resumable.Meta.Map()), transfer.MarkErrors(c.R().Body))
	back()
	switch {
	case errors.Is(err, transfer.ErrBody), errors.Is(err, blobs.ErrTooLarge):
		return c.truncatedBody(err)
	case err != nil:
		return err
	case answer.TailBytes != 0:
		answer.InputFile = ""
	default:
		c.Agreed(c.State.View().Index())
	}
	return c.SendJSON(answer)
}

// earlyUpload returns the caller's upload that the request names, if conversions may begin on it.
func (c *call) earlyUpload() (state.Upload, error) {
	u, _ := c.View().Upload(c.Param("id"))
	var stale error
	if u.Resumable == nil {
		stale = c.Refresh()
		u, _ = c.View().Upload(c.Param("id"))
	}
	local, _ := c.Store.Get(c.Param("id"))
	switch r := u.Resumable; {
	case r == nil && local.Owner == string(c.UserID()):
		return u, state.Errorf(state.Conflict, "the mesh has not recorded this upload yet: convert the file when its upload is complete")
	case r == nil || u.Owner != c.UserID():
		return u, cmp.Or(stale, upload.ErrNotFound)
	case c.BeginEarly == nil || c.View().Level() < state.FilmLevel:
		return u, state.Errorf(state.Conflict, "this works once all nodes are upgraded: until then, convert the file when its upload is complete")
	case !isTemporary(r.Meta.Map()) || r.Concat != "" || r.Length <= 0:
		return u, state.Errorf(state.Conflict, "this needs an upload with a length and the metadata temporary, and without Upload-Concat")
	case u.Released || r.Arrived:
		return u, state.Errorf(state.Conflict, "the upload is complete: convert its temporary file")
	}
	return u, nil
}
