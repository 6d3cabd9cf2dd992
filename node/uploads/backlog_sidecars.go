package uploads

import (
	"path"
	"strings"

	"malla/cluster/state"
)

// A recording gets a number if its name is taken, and its sidecar files need the same one. Clients
// cannot arrange that for a waiting upload, because the number is chosen at the import.

// A Companion links a waiting sidecar file to the waiting upload of its recording.
type Companion struct {
	Of     state.MediaID `json:"of"`
	Ending string        `json:"ending"` // of the sidecar's name, after the part that both share
}

func stemOf(file string) string { return strings.TrimSuffix(file, path.Ext(file)) }

// stem returns the key of a recording in [Backlog].byStem.
func (w *Waiting) stem() target { return target{w.Owner, strings.ToLower(stemOf(w.Path))} }

// companion finds the recording of a sidecar file. The caller holds b.mu.
func (b *Backlog) companion(w *Waiting) Companion {
	for at := len(w.Path) - 1; w.Beside && at > 0 && w.Path[at] != '/'; at-- {
		if e := b.byStem[target{w.Owner, strings.ToLower(w.Path[:at])}]; e != nil && strings.IndexByte(".-_ ", w.Path[at]) >= 0 {
			return Companion{e.ID, w.Path[at:]}
		}
	}
	return Companion{}
}

// followRecording gives a sidecar file the path that matches its imported recording.
func (b *Backlog) followRecording(view *state.View, w *Waiting) {
	if w.Companion.Of == "" {
		return
	}
	if recording, there := view.File(b.Item(w.Companion.Of)); there {
		if to := stemOf(view.PathOf(&recording)) + w.Companion.Ending; !strings.EqualFold(to, w.Path) && state.CheckPath(to) == nil {
			w.Path, w.Name = to, path.Base(to)
		}
	}
}
