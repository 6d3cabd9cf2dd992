package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
)

func (s *stream) ownChanges(view *state.View) []event {
	var all []event
	user := s.call.UserID()
	for r := range view.RemovalsSince(user, s.since) {
		if r.Purged {
			all = append(all, event{r.At, "trash", purged{string(r.Media), r.Name, true}})
			continue
		}
		all = append(all, event{r.At, "media", removed{string(r.Media), r.Name, true, api.WireTime(r.Goes)}})
	}
	foldersChanged := view.FoldersSince(user, s.since)
	for m := range view.MediaSince(user, s.since) {
		if m.IsLadder() { // clients would add it to their lists, but only folders show it
			foldersChanged = true
		} else {
			all = append(all, event{m.Modified, "media", s.item(view, m)})
		}
	}
	if foldersChanged {
		all = append(all, event{view.Index(), "folders", struct{}{}})
	}
	if s.call.Query("whose") == "all" {
		all = slices.Concat(all, s.othersChanges(view), s.sharedEvents(view))
	}
	var found []*state.Job
	found = slices.AppendSeq(found, view.JobsSince(user, s.since))
	return append(all, s.jobEvents(view, found)...)
}

// item returns the data of a media event.
func (s *stream) item(view *state.View, m *state.Media) api.Media {
	item := s.call.Items.Media(m)
	items.SetVersions(&item.Personal, library.Reader(view, s.call.UserID()), m)
	return item
}

// othersChanges returns the events for items that others share with the user. Removals carry only
// ids, and are sent only if the owner shares the whole library.
func (s *stream) othersChanges(view *state.View) []event {
	var all []event
	user := s.call.UserID()
	whole := map[state.UserID]bool{} // owner -> whether the whole library is shared
	for g := range view.GrantsTo(user) {
		whole[g.Owner] = whole[g.Owner] || g.Scope == state.WholeLibrary
	}
	byAge, _ := view.LibrariesByAge(user)
	for _, owner := range byAge {
		if !whole[owner] && owner != user {
			whole[owner] = false
		}
	}
	for owner := range whole {
		u, _ := view.User(owner) // the owner may be newer than the stream
		for m := range view.MediaSince(owner, s.since) {
			if !m.IsLadder() && view.MayRead(user, m) {
				item := s.item(view, m)
				item.Owner = u.Name
				all = append(all, event{m.Modified, "media", item})
			}
		}
		for r := range view.RemovalsSince(owner, s.since) {
			if whole[owner] && !r.Purged {
				all = append(all, event{r.At, "media", removed{ID: string(r.Media), Deleted: true}})
			}
		}
	}
	return all
}

// sharedEvents returns an event if others share more or fewer things with the user than at the last call.
func (s *stream) sharedEvents(view *state.View) []event {
	before := s.grants
	s.grants = 0
	for range view.GrantsTo(s.call.UserID()) {
		s.grants++
	}
	if s.grants == before {
		return nil
	}
	return []event{{view.Index(), "shared", struct{}{}}}
}

// removed is the event for an item that left the library.
type removed struct {
	ID      string    `json:"id"`
	Name    string    `json:"name"`
	Deleted bool      `json:"deleted"`
	GoesAt  time.Time `json:"goes_at,omitzero"` // it is in the trash until then
}

// purged is the event for an item that was permanently deleted from the trash.
type purged struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Purged bool   `json:"purged"`
}

// disconnectedEvents returns a reset event if the set of disconnected folders has changed, or the
// files and playlists that are waiting to sync. That changes what lists show, but is not in the Raft
// log.
func (s *stream) disconnectedEvents(view *state.View) []event {
	if s.public {
		return nil
	}
	var all []string
	absences := s.call.Items.Absences(view)
	for of := range view.Sources() {
		if gone, is := absences[of.ID]; is {
			all = append(all, fmt.Sprint(of.ID, cmp.Or(gone.Node, "disk")))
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
