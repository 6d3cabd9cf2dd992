package state

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"malla/cluster/memdb"
)

// A node that is offline keeps its users' changes in a queue, shows them in a draft of the state
// ([View.Draft]), and later commits them with [SyncChanges]. Both apply the same rules, under which
// the order of the nodes does not matter:
//
//   - Of two favourite marks, ratings or positions, the later one wins.
//   - All plays count.
//   - The edits of a playlist are replayed in the order in which they were made.
//
// Nodes at OfflineLevel also queue uploads and changes of sessions, so SyncChanges applies those too.

// OfflineLevel is the first format level with offline changes, pins and the settings for zones.
const OfflineLevel = 8

// An OfflineChange is a command that was made on a node without the mesh.
type OfflineChange struct {
	N       uint64 // its place in the node's queue, from 1
	Request string // under which it may have been proposed before the node noticed that it was offline
	Command Command
}

type offlineChangeWire struct {
	N       uint64          `json:"n"`
	Request string          `json:"req,omitempty"`
	Name    string          `json:"cmd"`
	Body    json.RawMessage `json:"body"`
}

// MarshalJSON encodes the change with the name of its command.
func (c OfflineChange) MarshalJSON() ([]byte, error) {
	body, err := json.Marshal(c.Command)
	if err != nil {
		return nil, err
	}
	return json.Marshal(offlineChangeWire{c.N, c.Request, commandName(c.Command), body})
}

// UnmarshalJSON decodes the result of MarshalJSON.
func (c *OfflineChange) UnmarshalJSON(text []byte) (err error) {
	var wire offlineChangeWire
	if err := json.Unmarshal(text, &wire); err != nil {
		return err
	}
	decoder := decoders[wire.Name]
	if decoder == nil {
		return fmt.Errorf("unknown command %q", wire.Name)
	}
	c.N, c.Request = wire.N, wire.Request
	c.Command, err = decoder(wire.Body)
	return err
}

// Users returns the users whose change it is.
func (c OfflineChange) Users() (all []UserID) {
	switch cmd := c.Command.(type) {
	case SetTaste:
		all = append(all, cmd.User)
	case MergePlaylist:
		all = append(all, cmd.Owner)
	case AddPlays:
		for _, p := range cmd.Plays {
			all = append(all, p.User)
		}
	case SetPositions:
		for _, p := range cmd.Positions {
			all = append(all, p.User)
		}
	}
	return all
}

// syncProgress records how much of a node's queue is in the state, so that no change counts twice.
type syncProgress struct {
	Node  NodeID `json:"node"`
	Queue string `json:"queue"`
	Done  uint64 `json:"done"`

	// Items maps the ID of an offline upload to that of the item with the same content.
	Items map[MediaID]MediaID `json:"items,omitempty"`
}

var syncs = table[syncProgress]{Table: memdb.Table[syncProgress]{
	Name: "syncs",
	Indexes: memdb.Indexes[syncProgress]{
		"id": memdb.Unique(func(p *syncProgress) string { return key(string(p.Node)) }),
	},
}}

// SyncChanges applies a node's offline changes in order, each at most once. It skips a change that
// is no longer possible, for example because its file or user was deleted. Its result says why the
// first of those was skipped, and is otherwise empty.
type SyncChanges struct {
	Node    NodeID          `json:"node"`
	Queue   string          `json:"queue"` // identifies the node's queue until that is empty again
	Changes []OfflineChange `json:"changes"`
}

func (c SyncChanges) level() int {
	level := OfflineLevel
	for _, change := range c.Changes {
		level = max(level, levelOf(change.Command))
	}
	return level
}

func (c SyncChanges) apply(t *tx) (string, error) {
	progress, skipped := t.view().progressOf(c.Node, c.Queue), ""
	progress.Items = maps.Clone(progress.Items)
	for _, change := range c.Changes {
		if change.N <= progress.Done {
			continue
		}
		progress.Done = change.N
		id, err := t.merge(change.Request, WithItems(change.Command, func(id MediaID) MediaID { return cmp.Or(progress.Items[id], id) }))
		if refusal := (*Error)(nil); errors.As(err, &refusal) {
			skipped = cmp.Or(skipped, refusal.Error())
		} else if err != nil {
			return "", err
		} else if add, is := change.Command.(AddMedia); is && MediaID(id) != add.ID {
			if progress.Items == nil {
				progress.Items = map[MediaID]MediaID{}
			}
			progress.Items[add.ID] = MediaID(id)
		}
	}
	syncs.put(t, &progress)
	return skipped, nil
}

func (v *View) progressOf(node NodeID, queue string) syncProgress {
	if p := syncs.Get(v.records, "id", key(string(node))); p != nil && p.Queue == queue {
		return *p
	}
	return syncProgress{Node: node, Queue: queue}
}

// Synced returns the number of the last change of a node's queue that the state includes.
func (v *View) Synced(node NodeID, queue string) uint64 { return v.progressOf(node, queue).Done }

// merge applies one offline change. If that is refused, t stays as it was.
func (t *tx) merge(request string, cmd Command) (id string, err error) {
	if !t.draft { // only the goroutine that applies entries may look at requests
		if id, done := t.storedResult(request); done {
			return id, nil
		}
	}
	ways := []Command{cmd}
	if add, is := cmd.(AddMedia); is {
		ways = t.view().waysToAdd(add)
	}
	for _, cmd := range ways {
		attempt := &tx{records: t.records.next(), index: t.index, merging: true}
		if id, err = cmd.apply(attempt); err == nil {
			t.records, t.writes = attempt.records, t.writes+attempt.writes
			return id, nil
		}
	}
	return "", err
}

// waysToAdd returns the commands to try for an offline upload, so that no file is lost.
func (v *View) waysToAdd(c AddMedia) []Command {
	beside := c // gets a number if its name is taken
	beside.Replace, beside.Put = false, nil
	atTop := beside // for a folder that cannot be created any more
	_, atTop.Place = cutPath(c.Place)
	if there, _ := v.replacedBy(c); there.Content.Blob.SHA256 != c.Seen {
		return []Command{beside, atTop}
	}
	return []Command{c, beside, atTop}
}

// replacedBy returns the file that has the path or name of a new one.
func (v *View) replacedBy(c AddMedia) (Media, bool) {
	if c.Place != "" {
		return v.FileAt(c.Owner, c.Place)
	}
	return v.MediaByName(c.Owner, c.Name)
}

// WithItems returns an offline change with each ID of an item replaced by the result of real.
func WithItems(cmd Command, real func(MediaID) MediaID) Command {
	switch c := cmd.(type) {
	case SetTaste:
		c.Of = string(real(MediaID(c.Of)))
		return c
	case SetIndex:
		c.ID = real(c.ID)
		return c
	case AddPlays:
		c.Plays = slices.Clone(c.Plays)
		for i, p := range c.Plays {
			c.Plays[i].Media = real(p.Media)
		}
		return c
	case SetPositions:
		c.Positions = slices.Clone(c.Positions)
		for i, p := range c.Positions {
			c.Positions[i].Media = real(p.Media)
		}
		return c
	case MergePlaylist:
		c.Place = slices.Clone(c.Place)
		for i, e := range c.Place {
			c.Place[i].Media = real(e.Media)
		}
		return c
	}
	return cmd
}

// CanWait reports whether cmd can be kept for later while a node is offline. Nothing that ends or
// grants access can, and the entries of a shared playlist do both.
func (v *View) CanWait(cmd Command) bool {
	switch c := cmd.(type) {
	case SetTaste, AddPlays, SetPositions, AddPlaylist:
		return true
	case EditPlaylist:
		return !c.Clear && len(c.Add) == 0 && len(c.Remove) == 0 && c.Rules == nil || !v.isPlaylistShared(c.Owner, c.ID)
	}
	return false
}

// isPlaylistShared reports whether a playlist gives users, a link or TVs access to its entries.
func (v *View) isPlaylistShared(owner UserID, id PlaylistID) bool {
	for range grants.Each(v.records, "of", key(string(OnePlaylist), string(id))) {
		return true
	}
	for s := range shares.Each(v.records, "owner", key(string(owner))) {
		if s.Scope == OnePlaylist && s.Ref == string(id) {
			return true
		}
	}
	s, _ := v.Settings()
	return s.Televisions.Playlist == id
}

// Offline checks a command for which [View.CanWait] is true, and returns the form in which it can be
// merged later. request must be unique.
func (v *View) Offline(request string, cmd Command) (Command, error) {
	if level := max(levelOf(cmd), OfflineLevel); level > v.Level() {
		return nil, v.levelError(level)
	}
	after := &tx{records: v.records.next(), index: v.index}
	if _, err := cmd.apply(after); err != nil {
		return nil, err
	}
	switch c := cmd.(type) {
	case SetTaste: // it must win over what its user sees, even if this node's clock is behind
		if x := ratings.Get(v.records, "id", key(string(c.User), c.Of)); x != nil && c.At.UnixNano() <= x.Set.latest() {
			c.At = time.Unix(0, x.Set.latest()+1).UTC()
		}
		return c, nil
	case AddPlaylist:
		p, _ := after.view().Playlist(c.ID)
		return MergePlaylist{ID: c.ID, Owner: c.Owner, Title: c.Name, Rules: c.Rules, Place: p.Entries, At: c.At}, nil
	case EditPlaylist:
		p, _ := v.Playlist(c.ID)
		return v.mergeable(p, c, p.Last+uint64(crc32.Checksum([]byte(request), castagnoli))), nil
	}
	return cmd, nil
}

// drafts counts the drafts of this process.
var drafts atomic.Uint64

// Draft returns a view that also shows offline changes, and the result of the last one. It has the
// same index as v, which may be a draft itself. The caller closes changed when the draft is
// outdated.
func (v *View) Draft(c SyncChanges, changed chan struct{}) (*View, Result) {
	t := &tx{records: v.records.next(), index: v.index, draft: true}
	last := len(c.Changes) - 1
	c.apply(t) // the commands that can wait are at worst refused
	result := Result{Index: v.index}
	if last >= 0 {
		if cmd, is := c.Changes[last].Command.(MergePlaylist); is {
			result.ID = string(cmd.ID)
		}
	}
	version := 1<<62 + drafts.Add(1) // caches must not take a draft for any other view
	t.Restamp(v.records, version)
	t.Freeze()
	committed := cmp.Or(v.committed, v.records)
	return &View{records: t.records, index: v.index, changed: changed, local: v.local, sharedAlbums: v.sharedAlbums, committed: committed}, result
}

// waiting reports whether a record of a draft differs from the committed one.
func waiting[T any](v *View, tb *table[T], id ...any) bool {
	return v.committed != nil && tb.Get(v.records, "id", key(id...)) != tb.Get(v.committed, "id", key(id...))
}

// UserDataWaits reports whether a user's favourite mark, rating, plays or position of an item are
// not in the mesh yet.
func (v *View) UserDataWaits(user UserID, id MediaID) bool {
	return waiting(v, &ratings, string(user), string(id)) || waiting(v, &positions, string(user), string(id))
}

// PlaylistWaits reports whether changes of a playlist are not in the mesh yet.
func (v *View) PlaylistWaits(id PlaylistID) bool { return waiting(v, &playlists, string(id)) }

// AwaitsSync reports whether a command that the mesh refused would work after the offline changes.
func (v *View) AwaitsSync(cmd Command) bool {
	switch c := cmd.(type) {
	case Recorded:
		return v.AwaitsSync(c.Command)
	case RemovePlaylist, OpenLink, AddGrant:
		_, err := cmd.apply(&tx{records: v.records.next(), index: v.index})
		return v.committed != nil && err == nil
	}
	return false
}

// DraftVersion returns a number that changes with the playlists of a draft, or 0 for any
// other view.
func (v *View) DraftVersion() uint64 {
	if version := v.MediaChanged(); version > v.index {
		return version
	}
	return 0
}
