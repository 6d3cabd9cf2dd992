// Package items converts the items of a library to their API type, for all routes that return them.
package items

import (
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

// A Presenter knows what an item looks like to everybody.
type Presenter struct {
	View   func() *state.View // the latest state
	Codecs func(state.Content) string
	Nodes  func() []api.NodeStatus
	Nearby func(blobs.Blob) bool // whether a blob can be read without the node that serves it; may be nil
	Now    func() time.Time
}

// A Viewer adds what depends on the caller of one request. It is not safe for concurrent use.
type Viewer struct {
	endpoint.Core
	presenter *Presenter
	absences  map[state.SourceID]Absence // computed on first use
}

// For returns the viewer of a request.
func (p *Presenter) For(c endpoint.Core) *Viewer { return &Viewer{Core: c, presenter: p} }

// File names in an item's preview pack.
const (
	ThumbsPart   = "thumbs.vtt"
	WaveformPart = "waveform.json"
)
