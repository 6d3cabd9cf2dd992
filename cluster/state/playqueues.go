package state

import (
	"time"

	"malla/cluster/memdb"
)

// MaxPlayQueue is the maximum number of items in a play queue.
const MaxPlayQueue = 5_000

// A PlayQueue holds a user's current and upcoming items, so that they can resume on another device.
type PlayQueue struct {
	User    UserID    `json:"user"`
	Items   []MediaID `json:"items"`             // some may have been deleted
	Current int       `json:"current,omitempty"` // index in Items
	Seconds float64   `json:"seconds,omitempty"` // position in the current item
	At      time.Time `json:"at"`
	By      string    `json:"by,omitempty"` // name of the client that saved it
}

var playQueues = table[PlayQueue]{Table: memdb.Table[PlayQueue]{
	Name: "play_queues",
	Indexes: memdb.Indexes[PlayQueue]{
		"id": memdb.Unique(func(q *PlayQueue) string { return key(string(q.User)) }),
	},
}}

// SetPlayQueue replaces a user's play queue. Without items it deletes the queue.
type SetPlayQueue struct {
	PlayQueue
	Same bool `json:"same,omitempty"` // keep the current items: clients report the position often, but rarely change the items
}

func (SetPlayQueue) level() int { return PlaceLevel }

func (c SetPlayQueue) apply(t *tx) (string, error) {
	if users.Get(t.records, "id", key(string(c.User))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	q := c.PlayQueue
	old := playQueues.Get(t.records, "id", key(string(q.User)))
	if c.Same && old != nil {
		q.Items = old.Items
	}
	switch {
	case len(q.Items) > MaxPlayQueue:
		return "", InvalidField("items", "has %d items: at most %d are allowed", len(q.Items), MaxPlayQueue)
	case len(q.By) > MaxNameLen:
		return "", InvalidField("by", "is %d bytes long: at most %d are allowed", len(q.By), MaxNameLen)
	case len(q.Items) > 0 && (q.Current < 0 || q.Current >= len(q.Items)):
		return "", InvalidField("current", "must be the index of an item, from 0 to %d", len(q.Items)-1)
	case len(q.Items) > 0:
		playQueues.put(t, &q)
	case old != nil:
		playQueues.drop(t, old)
	}
	return "", nil
}

// PlayQueue returns the saved play queue of a user.
func (v *View) PlayQueue(user UserID) (PlayQueue, bool) {
	return deref(playQueues.Get(v.records, "id", key(string(user))))
}
