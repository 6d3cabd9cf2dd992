package uploads

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/cluster/state"
)

// Waiting is a complete upload that only this node has. Its journal stores it as JSON.
type Waiting struct {
	ID        state.MediaID `json:"id"`     // the file keeps it, unless it replaces or equals another
	Upload    string        `json:"upload"` // see [state.Arrival]
	Owner     state.UserID  `json:"owner"`
	OwnerName string        `json:"owner_name"`
	By        Credential    `json:"by,omitzero"`
	Since     time.Time     `json:"since"`
	Order     uint64        `json:"order"`              // among this node's waiting uploads; clocks can jump
	Replaces  []blobs.Ref   `json:"replaces,omitempty"` // SHA-256 of the versions that its sender knew and meant to replace
	Taken     bool          `json:"taken,omitempty"`    // another file had its place when it arrived
	Companion Companion     `json:"companion,omitzero"`

	// See [state.Arrival].
	Name    string     `json:"name"`
	Path    string     `json:"path,omitempty"`
	Album   string     `json:"album,omitempty"`
	Blob    blobs.Blob `json:"blob"`
	Written int64      `json:"written,omitempty"`
	Seen    blobs.Ref  `json:"seen,omitzero"`
	Beside  bool       `json:"beside,omitempty"`
	Put     *state.Put `json:"put,omitempty"`

	Obstacle `json:"-"`
	Media    state.MediaID `json:"-"` // once it is in the library
}

// An Obstacle says why an upload is not in the library yet. It is zero while the upload syncs.
type Obstacle struct {
	Reason  string // for programs
	Detail  string // for people
	Refused bool   // somebody has to act
}

// The reasons of obstacles, which the API shows.
const (
	reasonOffline     = "offline"
	reasonUnavailable = "unavailable"
	reasonFull        = "full"
	reasonQuota       = "quota"
	reasonAccount     = "account"
	reasonRole        = "role"
	reasonCredential  = "credential"
	reasonInvalid     = "invalid"
)

// Reasons lists the values of [Obstacle].Reason.
var Reasons = []string{reasonOffline, reasonUnavailable, reasonFull, reasonQuota, reasonAccount, reasonRole, reasonCredential, reasonInvalid}

// WaitingOf reads an upload for which [upload.Info].Waiting is set.
func WaitingOf(info upload.Info) (w Waiting, err error) {
	if err := json.Unmarshal([]byte(info.Waiting), &w); err != nil {
		return w, fmt.Errorf("read the waiting upload %s: %w", info.ID, err)
	}
	w.Media = state.MediaID(info.Named.Media)
	return w, nil
}

// A target is the place that an upload gets in the library.
type target struct {
	owner state.UserID
	place string
}

func (w *Waiting) target() target { return target{w.Owner, cmp.Or(w.Path, w.Name)} }

// current returns the SHA-256 of the file that has the upload's path or name, or zero.
func (w *Waiting) current(view *state.View) blobs.Ref {
	there, _ := view.MediaByName(w.Owner, w.Name)
	if w.Path != "" {
		there, _ = view.FileAt(w.Owner, w.Path)
	}
	return there.Content.Blob.SHA256
}

// arrival returns what to import. If another version has taken its place meanwhile, both stay.
func (w *Waiting) arrival(view *state.View) state.Arrival {
	one := state.Arrival{
		ID: w.ID, Upload: w.Upload, Uploads: []string{w.Upload}, Owner: view.Successor(w.Owner),
		Name: w.Name, Path: w.Path, Album: w.Album, Blob: w.Blob, Written: w.Written, Seen: w.Seen, Beside: w.Beside,
	}
	switch now := w.current(view); {
	case one.Owner != w.Owner || w.By.interrupted(view):
		one.Seen = blobs.Ref{}
	case w.Put != nil && (now.IsZero() || slices.Contains(w.Replaces, now)):
		one.Put = &state.Put{Keep: max(w.Put.Keep, state.MinReplacedRetention), Over: &now, Marks: w.Put.Marks}
	default:
		one.Replace = !now.IsZero() && slices.Contains(w.Replaces, now)
	}
	return one
}

// snapshot returns the content of its journal.
func (w *Waiting) snapshot(id string, chunks []blobs.Ref) (upload.Snapshot, error) {
	text, err := json.Marshal(w)
	return upload.Snapshot{Chunks: chunks, Info: upload.Info{
		ID: id, Owner: string(w.Owner), Blob: w.Blob, Created: time.Now(), Waiting: string(text),
	}}, err
}
