package httpapi

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// A libraryRequest adapts a call for package library.
type libraryRequest struct{ c *call }

func (v libraryRequest) View() *state.View { return v.c.view }

func (v libraryRequest) Renew() error {
	if level, _ := consistencyOf(v.c.r); level != api.Session {
		return nil // strong is already fresh, and stale accepts the local state
	}
	return v.c.Refresh()
}

func (v libraryRequest) Propose(cmd state.Command) (state.Result, error) {
	if copies, are := cmd.(state.CopyFiles); are {
		return v.c.api.uploads.CopyFiles(v.c, copies)
	}
	return v.c.Propose(cmd)
}

func (v libraryRequest) ProposeAll(cmds []state.Command) []error {
	ctx, cancel := context.WithTimeout(v.c.r.Context(), proposeTime)
	defer cancel()
	errs := make([]error, len(cmds))
	var all sync.WaitGroup
	for i, cmd := range cmds {
		all.Go(func() { _, errs[i] = v.c.api.cfg.Proposer.Propose(ctx, cmd) })
	}
	all.Wait()
	v.c.Agreed(0)
	return errs
}

func (v libraryRequest) Now() time.Time { return v.c.api.cfg.Now() }

// Library returns the caller's access to the library.
func (c *call) Library() library.User { return c.LibraryOf(c.UserID()) }

// LibraryOf returns another user's access to the library, for administrators.
func (c *call) LibraryOf(id state.UserID) library.User {
	return library.User{ID: id, Visit: libraryRequest{c}, Heard: c.api.notes, Extension: c.api.extension}
}

var plainExtension = regexp.MustCompile(`^\.[a-zA-Z0-9]{1,5}$`)

// extension returns the media extension of name, with the dot. It returns "" if the suffix is just
// part of the name.
func (a *API) extension(name string) string {
	ext := path.Ext(name)
	if !plainExtension.MatchString(ext) || a.cfg.Extensions != nil && !slices.Contains(a.cfg.Extensions, strings.ToLower(ext[1:])) {
		return ""
	}
	return ext
}

// TrashKeep returns how long newly deleted items can be restored. Before returning zero it
// refreshes the view, so that stale settings never cause a permanent deletion.
func (c *call) TrashKeep() (time.Duration, error) {
	if app, _ := c.view.Token(c.caller.Session.Token); app.NoTrash {
		return 0, nil // a token never changes this option
	}
	if keep := c.Settings().TrashKeep; keep > 0 {
		return keep, nil
	}
	err := c.Refresh()
	return c.Settings().TrashKeep, err
}

// Look reads a part of an item's preview pack, such as [state.Poster].
func (a *API) Look(ctx context.Context, m *state.Media, part string) ([]byte, error) {
	return a.playback.Preview(ctx, m, part)
}
