package httpapi

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

// An absence explains why the files of a served folder cannot be read: its disk or node is
// disconnected.
type absence struct {
	since time.Time // zero if the files are readable
	node  string    // name of the offline node; empty if only the disk is disconnected
}

// absences returns the disconnected served folders that have no copies in the mesh.
func (a *API) absences(view *state.View) map[state.SourceID]absence {
	var off map[string]api.NodeStatus
	all := map[state.SourceID]absence{}
	for s := range view.Sources() {
		if s.Copies > 0 {
			continue
		}
		if off == nil {
			off = map[string]api.NodeStatus{}
			for _, n := range a.cfg.Mesh.Nodes() {
				if n.State == "dead" || n.State == "left" {
					off[n.ID] = n
				}
			}
		}
		if n, is := off[string(s.Node)]; is {
			all[s.ID] = absence{n.Since, n.Name}
			if n.Since.IsZero() {
				all[s.ID] = absence{a.cfg.Now(), n.Name}
			}
		} else if !s.AwayAt.IsZero() {
			all[s.ID] = absence{since: s.AwayAt}
		}
	}
	return all
}

// absent returns why an item is currently unreadable, or the zero value.
func (c *call) absent(m *state.Media) absence {
	if m.Source == "" || m.Stored {
		return absence{}
	}
	if c.absences == nil {
		c.absences = c.api.absences(c.view)
	}
	gone := c.absences[m.Source]
	if gone.since.IsZero() {
		return gone
	}
	for s := range c.view.SourcesWith(m) { // another node may have the same file
		if other, is := c.absences[s.ID]; !is {
			return other
		}
	}
	if nearby := c.api.cfg.Nearby; gone.node != "" && nearby != nil && nearby(c.view.ParentOf(m).Content.Blob) {
		return absence{}
	}
	return gone
}

// checkAvailable returns an error if a file's disk or node is disconnected, or if the file is missing
// from its folder.
func (c *call) checkAvailable(m *state.Media) error {
	if gone := c.absent(m); gone.node != "" {
		return state.Errorf(state.Conflict, "this file is in a served folder on %s, which has been offline since %s: start that node", gone.node, gone.since.UTC().Format(time.DateTime))
	}
	return c.view.CheckAvailable(m)
}

// disconnectedEvents returns a reset event if the set of disconnected folders has changed, or the
// files and playlists that are waiting to sync. That changes what lists show, but is not in the Raft
// log.
func (s *stream) disconnectedEvents(view *state.View) []event {
	if s.public {
		return nil
	}
	var all []string
	absences := s.call.api.absences(view)
	for of := range view.Sources() {
		if gone, is := absences[of.ID]; is {
			all = append(all, fmt.Sprint(of.ID, cmp.Or(gone.node, "disk")))
		}
	}
	if version := view.DraftVersion(); version != 0 {
		all = append(all, fmt.Sprint(version))
	}
	told, now := s.disconnected, strings.Join(all, " ")
	s.disconnected = now
	if now == told {
		return nil
	}
	return []event{{view.Index(), "reset", map[string]uint64{"index": view.Index()}}}
}
