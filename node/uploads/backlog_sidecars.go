package uploads

import (
	"path"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
)

// A recording gets a number if its name is taken, as happens with a second memory card. Its sidecar
// files need the same number, and the card's other files must not pass for corrections of the first
// card's. Clients cannot arrange that for a waiting upload, because the number is chosen at the import.

// A Companion is the waiting recording that a waiting sidecar file follows.
type Companion struct {
	Of     state.MediaID `json:"of"`
	Path   string        `json:"path"`
	Ending string        `json:"ending,omitempty"` // of the sidecar's name, after the part that both share; "" if they only share a folder
}

func stemOf(file string) string { return strings.TrimSuffix(file, path.Ext(file)) }

// stems returns the keys of a recording in [Backlog].byStem: its path without the extension and, if
// that was taken, each folder above it with a slash.
func (w *Waiting) stems() (all []target) {
	if w.Beside || w.Path == "" {
		return nil
	}
	stem := strings.ToLower(stemOf(w.Path))
	for at, r := range stem {
		if r == '/' && w.Taken {
			all = append(all, target{w.Owner, stem[:at+1]})
		}
	}
	return append(all, target{w.Owner, stem})
}

// companion finds the recording of a sidecar file. The caller holds b.mu.
func (b *Backlog) companion(w *Waiting) Companion {
	if !w.Beside {
		return Companion{}
	}
	dir, _ := path.Split(w.Path)
	for at := len(w.Path) - 1; at > len(dir); at-- {
		if e := b.byStem[target{w.Owner, strings.ToLower(w.Path[:at])}]; e != nil && strings.IndexByte(".-_ ", w.Path[at]) >= 0 {
			return Companion{e.ID, e.Path, w.Path[at:]}
		}
	}
	if e := b.byStem[target{w.Owner, strings.ToLower(dir)}]; e != nil {
		return Companion{Of: e.ID, Path: e.Path}
	}
	return Companion{}
}

// followRecording adapts a sidecar file if its recording got another path or was discarded.
func (b *Backlog) followRecording(view *state.View, w *Waiting) {
	if w.Companion.Of == "" {
		return
	}
	recording, there := view.File(b.Item(w.Companion.Of))
	if there && strings.EqualFold(view.PathOf(&recording), w.Companion.Path) {
		return
	}
	w.Seen, w.Replaces = blobs.Ref{}, nil
	if !there || w.Companion.Ending == "" {
		return
	}
	if to := stemOf(view.PathOf(&recording)) + w.Companion.Ending; state.CheckPath(to) == nil {
		w.Path, w.Name = to, path.Base(to)
	}
}
