package api

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// WaitingHeader is the number of the caller's changes that this node has saved, but not yet sent to
// the others. It is set on responses to changes, unless it is 0.
const WaitingHeader = "X-Malla-Waiting"

// Values of [Personal].Waiting.
const (
	WaitingUpload  = "upload"  // the file waits on one node; only set by a [Client] with MayWait
	WaitingChanges = "changes" // its favourite mark, rating, plays or position are only on this node so far
)

// A Zone is a group of nodes in one place, such as a home.
type Zone struct {
	Name    string   `json:"name"`            // of the zone, or of its node if that has none
	Named   bool     `json:"named,omitempty"` // false for a node without a zone
	Here    bool     `json:"here,omitempty"`  // the node that answers is in it
	Nodes   []string `json:"nodes"`           // names
	Online  int      `json:"online"`          // how many of them the answering node can reach
	Stored  uint64   `json:"stored"`          // bytes on their disks, without served folders
	Copying uint64   `json:"copying"`         // bytes that they still have to copy
	Uploads string   `json:"uploads"`         // which uploads it stores once they are copied: all, some or none
	Folders []string `json:"folders"`         // library paths of the served folders on its nodes
	Pins    []Pin    `json:"pins"`

	Since   time.Time `json:"since,omitzero"`    // when it went offline
	Latency float64   `json:"latency,omitempty"` // round trip from the answering node, in seconds
	Loss    float64   `json:"loss,omitempty"`    // share of recent pings without an answer, 0 to 1
}

// ZoneList is the response to GET /zones.
type ZoneList struct {
	Zones []Zone `json:"zones"`
}

// A Pin keeps a copy of a folder, an album or a series in a zone.
type Pin struct {
	ID    string `json:"id"`
	Zone  string `json:"zone"`
	Here  bool   `json:"here,omitempty"`  // the node that answers is in that zone
	Kind  string `json:"kind"`            // folder, album or series
	Name  string `json:"name"`            // path of the folder, or title; empty for a whole library
	Of    string `json:"of,omitempty"`    // id of the album or series
	Owner string `json:"owner,omitempty"` // name of the folder's owner, if it is not yours
	By    string `json:"by,omitempty"`    // name of the user who asked for it, if that is not you
	Files int    `json:"files"`
	Bytes int64  `json:"bytes"`
	Gone  bool   `json:"gone,omitempty"` // what it names was deleted, or is no longer shared
}

// PinList is the response to GET /pins.
type PinList struct {
	Pins []Pin `json:"pins"`
}

// NewPin is the body of POST /pins. It has one of Folder, Album and Series.
type NewPin struct {
	Folder *string `json:"folder,omitempty"` // path; empty for the whole library
	Owner  string  `json:"owner,omitempty"`  // name of the folder's owner, if it is not yours
	Album  string  `json:"album,omitempty"`  // id
	Series string  `json:"series,omitempty"` // id
	Zone   string  `json:"zone,omitempty"`   // default: that of the node that answers
}

// Zones lists the zones, with what each of them stores.
func (c *Client) Zones(ctx context.Context) ([]Zone, error) {
	list, err := get[ZoneList](ctx, c, "/zones")
	return list.Zones, err
}

// Pins lists the folders, albums and series of which a zone keeps a copy.
func (c *Client) Pins(ctx context.Context) ([]Pin, error) {
	list, err := get[PinList](ctx, c, "/pins")
	return list.Pins, err
}

// AddPin makes a zone keep a copy of a folder, an album or a series.
func (c *Client) AddPin(ctx context.Context, ask NewPin) (Pin, error) {
	return send[Pin](ctx, c, http.MethodPost, "/pins", ask)
}

// RemovePin stops keeping a copy. The files stay in the library.
func (c *Client) RemovePin(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, "/pins/"+url.PathEscape(id), nil, nil)
}
