package jobs

import (
	"cmp"
	"errors"

	"malla/cluster/state"
)

var (
	errInputGone = state.Errorf(state.Conflict,
		"the input was deleted, has changed or is no longer shared with you: restore it, or upload and convert it again")
	errResultGone = state.Errorf(state.Conflict, "the result was deleted, has changed or has expired: restore it, or convert the file again")
)

// compareJob shows the same frame of the input and the result of the caller's job.
func (c call) compareJob() error {
	j, err := c.findJob()
	q, badQuery := c.previewQuery()
	switch err = cmp.Or(err, badQuery); {
	case err != nil:
		return err
	case c.Compare == nil:
		return state.Errorf(state.NotFound, "this server cannot plan conversions")
	case j.State != state.Done:
		return state.Errorf(state.Conflict, "only a completed conversion can be compared: wait for it, or retry it")
	case j.Output == "":
		return state.Errorf(state.Conflict, "this conversion has no result to compare: convert the file again")
	}

	input, noInput := c.unchangedFile(j.Input.Media, j.Input.Content.Blob.Size, errInputGone)
	result, noResult := c.unchangedFile(j.Output, j.OutputSize, errResultGone)
	if err := cmp.Or(noResult, noInput); err != nil {
		return err
	}
	shown, err := c.Compare(c.R().Context(), j, input, result, q)
	if err != nil {
		return err
	}
	return c.SendJSON(shown)
}

// unchangedFile returns an item or a temporary file that the caller may read, or the error gone. It compares sizes,
// because the ref of a served file also changes when it is hashed.
func (c call) unchangedFile(id state.MediaID, size int64, gone error) (state.Media, error) {
	m, err := c.input(string(id), true)
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return state.Media{}, err
	}
	if err != nil || m.ID != id || m.Content.Blob.Size != size {
		return state.Media{}, gone
	}
	return m, nil
}
