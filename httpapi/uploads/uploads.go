// Package uploads receives files: as a form, over tus, and while the node is offline. It has the REST routes for that,
// and implements [endpoint.Uploads] for all protocols. Package malla/node/uploads keeps track of unfinished uploads.
package uploads

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/items"
	"malla/httpapi/nodes"
	"malla/node/uploads"
)

// Config holds what a [Server] needs. The fields that httpapi.Config also has are documented there.
type Config struct {
	Env       endpoint.Env
	Items     *items.Presenter
	Downloads func(endpoint.Core) endpoint.Downloads
	State     state.Views
	Proposer  uploads.Proposer
	Mesh      nodes.Mesh
	Peers     Peers
	Store     *upload.Store
	OpenBlob  func(context.Context, blobs.Ref) (blobs.Reader, error)
	MaxUpload int64
	Room      func() uint64
	OwnRoom   func() uint64
	Imports   func() error
	Apart     func() time.Duration
	MayWait   func() bool
	Examine   func(context.Context, state.Arrival) error
	Leads     func() bool // whether this node is the leader
	Imported  func()      // counts a new file

	BeginEarly func(ctx context.Context, u state.Upload, name string, tail io.Reader) (longer int64, err error)

	// Arrive adds a stored upload to a library. If it is nil, Import does.
	Arrive func(context.Context, state.Arrival) (state.Media, uint64, error)
	Import func(ctx context.Context, owner state.UserID, name string, blob blobs.Blob, replace bool) (state.Media, uint64, error)
}

// A Server receives uploads on one node.
type Server struct {
	Config
	manager   *uploads.Manager
	tus       http.Handler // handles resumable uploads
	importing sync.Map     // set of the ids of uploads that are being imported, or whose parts are being hashed
}

// New returns a server. Its owner must run its [Server.Manager].
func New(cfg Config) (s *Server, err error) {
	s = &Server{Config: cfg}
	if s.Arrive == nil {
		s.Arrive = s.defaultArrive
	}
	s.manager = s.newManager()
	if s.tus, err = s.newTus(); err != nil {
		return nil, fmt.Errorf("resumable uploads: %w", err)
	}
	return s, nil
}

// Manager returns the manager of this node's uploads.
func (s *Server) Manager() *uploads.Manager { return s.manager }

// A call is one request that writes files.
type call struct {
	endpoint.Core
	*Server

	uploadID  string           // id of the upload that this request creates
	temporary bool             // the upload becomes a temporary file
	mayWait   bool             // its upload may wait on this node
	waits     *uploads.Waiting // set if it does
}

// For returns the uploads of a request.
func (s *Server) For(c endpoint.Core) endpoint.Uploads { return &call{Core: c, Server: s} }
