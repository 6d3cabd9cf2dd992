package items

import (
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// An Absence explains why the files of a served folder cannot be read: its disk or node is
// disconnected.
type Absence struct {
	Since time.Time // zero if the files are readable
	Node  string    // name of the offline node; empty if only the disk is disconnected
}

// Absences returns the disconnected served folders that have no copies in the mesh.
func (p *Presenter) Absences(view *state.View) map[state.SourceID]Absence {
	var off map[string]api.NodeStatus
	all := map[state.SourceID]Absence{}
	for s := range view.Sources() {
		if s.Copies > 0 {
			continue
		}
		if off == nil {
			off = map[string]api.NodeStatus{}
			for _, n := range p.Nodes() {
				if n.State == "dead" || n.State == "left" {
					off[n.ID] = n
				}
			}
		}
		if n, is := off[string(s.Node)]; is {
			all[s.ID] = Absence{n.Since, n.Name}
			if n.Since.IsZero() {
				all[s.ID] = Absence{p.Now(), n.Name}
			}
		} else if !s.AwayAt.IsZero() {
			all[s.ID] = Absence{Since: s.AwayAt}
		}
	}
	return all
}

// Absent returns why an item is currently unreadable, or the zero value.
func (c *Viewer) Absent(m *state.Media) Absence {
	if m.Source == "" || m.Stored {
		return Absence{}
	}
	if c.absences == nil {
		c.absences = c.presenter.Absences(c.View())
	}
	gone := c.absences[m.Source]
	if gone.Since.IsZero() {
		return gone
	}
	for s := range c.View().SourcesWith(m) { // another node may have the same file
		if other, is := c.absences[s.ID]; !is {
			return other
		}
	}
	if nearby := c.presenter.Nearby; gone.Node != "" && nearby != nil && nearby(c.View().ParentOf(m).Content.Blob) {
		return Absence{}
	}
	return gone
}

// CheckAvailable returns an error if a file's disk or node is disconnected, or if the file is missing
// from its folder.
func (c *Viewer) CheckAvailable(m *state.Media) error {
	if gone := c.Absent(m); gone.Node != "" {
		return state.Errorf(state.Conflict, "this file is in a served folder on %s, which has been offline since %s: start that node",
			gone.Node, gone.Since.UTC().Format(time.DateTime))
	}
	return c.View().CheckAvailable(m)
}
