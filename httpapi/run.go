package httpapi

import (
	"context"
	"log/slog"
	"net/http"
	"sync"

	"malla/cluster/state"
	"malla/node/lockout"
	"malla/node/organizer"
	"malla/node/uploads"
)

// Notes buffers small changes and commits them in batches a few seconds later.
type Notes interface {
	SetPosition(state.Position)
	// Position returns a user's playback position that is not committed yet.
	Position(state.UserID, state.MediaID) (pos state.Position, heard bool)
	Positions(state.UserID) []state.Position
	AddPlay(state.Play) error // returns after the play is committed
	UseToken(state.TokenID)
	UseSession(state.SessionID, func() state.Session)
	Brought(...state.FillInbox) // outcome of inbox uploads that could not be committed at the time
	Deed(state.AuditEntry)      // an audit entry that belongs to no command
	FailedSignIn(from string, to state.UserID, what string)
	// Log writes an audit entry to this node's log. before is the state before the change.
	Log(before *state.View, d state.AuditEntry, more ...slog.Attr)
}

// Run does the API's background work until ctx is done, and returns ctx's error. It imports uploads
// whose client disconnected, releases the space of abandoned ones and, if Config has no Notes,
// commits playback positions. It is for programs that embed the API; a node does this work itself.
func (a *API) Run(ctx context.Context) error {
	var others sync.WaitGroup
	defer others.Wait()
	if a.ownNotes != nil {
		others.Go(func() { a.ownNotes.Run(ctx) })
	}
	others.Go(func() {
		organizer.New(organizer.Config{
			State:    a.cfg.State,
			Proposer: a.cfg.Proposer,
			Blobs:    a.cfg.Blobs,
			Leads:    a.isLeader,
			Now:      a.cfg.Now,
			Logger:   a.cfg.Logger,
		}).Run(ctx)
	})
	return a.RunUploads(ctx)
}

// Uploads returns the manager of this node's uploads.
func (a *API) Uploads() *uploads.Manager { return a.uploads.Manager() }

// RunUploads runs only the upload-related part of Run.
func (a *API) RunUploads(ctx context.Context) error { return a.Uploads().Run(ctx) }

// Backlog returns the uploads that wait on this node.
func (a *API) Backlog() *uploads.Backlog { return a.Uploads().Backlog }

// NameUpload imports a completely received resumable upload into its owner's library. Normally the
// request with the last byte does that, but it may have ended early or arrived while the mesh had
// no quorum.
func (a *API) NameUpload(ctx context.Context, id string) error { return a.uploads.NameUpload(ctx, id) }

func (a *API) isLeader() bool { return a.cfg.Mesh.Self().Role == "leader" }

// defaultLockout returns the lockout configuration used when Config has no Guesses.
func (a *API) defaultLockout() lockout.Config {
	own := lockout.Config{Now: a.cfg.Now, Logger: a.cfg.Logger}
	if a.cfg.Peers == nil {
		return own
	}
	own.Self, own.Peers = a.cfg.Mesh.Self().ID, a.cfg.Peers
	own.Nodes = func() (ids []string) {
		for _, n := range a.cfg.Mesh.Nodes() {
			if n.ID == own.Self || n.State == "alive" && !n.ConvertOnly {
				ids = append(ids, n.ID)
			}
		}
		return ids
	}
	return own
}

// GuessHandler serves /guesses, where other nodes have password attempts counted, if Config has no
// Guesses. Mount it only on the mutually authenticated connection between nodes.
func (a *API) GuessHandler() http.Handler {
	if own, ok := a.guesses.(*lockout.Limiter); ok {
		return own.Handler()
	}
	return http.NotFoundHandler()
}
