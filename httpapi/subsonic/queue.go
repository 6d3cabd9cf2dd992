package subsonic

import (
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/node/library"
)

// readQueue returns the play queue, those of its songs that are still readable, and the index of
// the current one.
func (c *Call) readQueue() (q state.PlayQueue, songs list, current int) {
	q, ok := c.User.View().PlayQueue(c.User.ID)
	if !ok {
		q.At = c.User.Now()
	}
	songs = list{}
	for i, id := range q.Items {
		if i == q.Current {
			current = len(songs)
		}
		if m, ok := c.User.View().Media(id); ok && !m.IsLadder() && c.User.View().MayRead(c.User.ID, &m) {
			songs = append(songs, c.song("entry", &m))
		} else if i == q.Current {
			q.Seconds = 0 // play the next song from its start
		}
	}
	return q, songs, min(current, max(len(songs)-1, 0))
}

func (c *Call) queueNode(name string, q state.PlayQueue) *Element {
	return el(name, "username", c.Name, "changed", q.At, "changedBy", q.By, "position", int64(q.Seconds*msPerSecond))
}

func (c *Call) getPlayQueue() (*Element, error) {
	q, songs, current := c.readQueue()
	node := c.queueNode("playQueue", q)
	if len(songs) > 0 {
		node.add("current", songs[current].fields[0].value)
	}
	return node.add("entry", songs), nil
}

func (c *Call) getPlayQueueByIndex() (*Element, error) {
	q, songs, current := c.readQueue()
	node := c.queueNode("playQueueByIndex", q)
	if len(songs) > 0 {
		node.add("currentIndex", current)
	}
	return node.add("entry", songs), nil
}

func (c *Call) savePlayQueue() (*Element, error) {
	ids := c.Args["id"]
	current := 0
	if id := c.Args.Get("current"); id != "" {
		if current = slices.Index(ids, id); current < 0 {
			return nil, &Error{Generic, "current must be one of the songs"}
		}
	}
	return nil, c.saveQueue(ids, current)
}

func (c *Call) savePlayQueueByIndex() (*Element, error) {
	ids := c.Args["id"]
	current, err := strconv.Atoi(c.Args.Get("currentIndex"))
	switch {
	case len(ids) == 0:
		current = 0
	case c.Args.Get("currentIndex") == "":
		return nil, &Error{Missing, "the argument currentIndex is missing"}
	case err != nil || current < 0 || current >= len(ids):
		return nil, &Error{Generic, "currentIndex must be the position of a song, from 0 to " + strconv.Itoa(len(ids)-1)}
	}
	return nil, c.saveQueue(ids, current)
}

// keepBeforeCurrent is how many songs before the current one are kept when a queue is too long.
const keepBeforeCurrent = 500

// saveQueue stores the play queue. It proposes only what has changed, because apps send the whole
// queue every few seconds.
func (c *Call) saveQueue(ids []string, current int) error {
	q := state.PlayQueue{
		User:    c.User.ID,
		Seconds: float64(c.number("position", 0, maxNumber)) / msPerSecond,
		At:      c.User.Now().UTC(),
		By:      state.Shorten(c.Args.Get("c")),
	}
	if len(ids) > state.MaxPlayQueue {
		from := min(max(current-keepBeforeCurrent, 0), len(ids)-state.MaxPlayQueue)
		ids, current = ids[from:from+state.MaxPlayQueue], current-from
	}
	for i, id := range ids {
		if i == current {
			q.Current = len(q.Items)
		}
		if m, ok := c.User.View().File(state.MediaID(id)); ok && c.User.View().MayRead(c.User.ID, &m) {
			q.Items = append(q.Items, m.ID)
		}
	}
	q.Current = min(q.Current, max(len(q.Items)-1, 0))
	old, there := c.User.View().PlayQueue(c.User.ID)
	same := len(q.Items) > 0 && slices.Equal(q.Items, old.Items)
	switch {
	case same && q.Current == old.Current && q.Seconds == old.Seconds, !there && len(q.Items) == 0:
		return nil
	case same:
		q.Items = nil
	}
	_, err := c.User.Propose(state.SetPlayQueue{PlayQueue: q, Same: same})
	return err
}

// reportPlayback saves the position in items that can be resumed. When playback stops, it records a
// play if enough was heard.
func (c *Call) reportPlayback() (*Element, error) {
	for _, name := range []string{"mediaType", "positionMs", "state"} {
		if _, err := c.required(name); err != nil {
			return nil, err
		}
	}
	m, err := lookUp(c, "mediaId", c.User.Item)
	if err != nil {
		return nil, err
	}
	now := c.Args.Get("state")
	if !slices.Contains([]string{"starting", "playing", "paused", "stopped"}, now) {
		return nil, &Error{Generic, "state must be starting, playing, paused or stopped"}
	}
	heard := time.Duration(c.number("positionMs", 0, maxNumber)) * time.Millisecond
	heard = min(heard, time.Duration(m.Content.Duration*float64(time.Second)))
	if now != "starting" && library.IsResumable(c.User.View(), &m) {
		if err := c.User.SavePosition(string(m.ID), new(heard.Seconds()), nil); err != nil {
			return nil, err
		}
	}
	if now == "stopped" && c.Args.Get("ignoreScrobble") != "true" {
		_, err = c.User.Play(string(m.ID), c.User.Now().Add(-heard), &heard, 0)
	}
	return nil, err
}

// nowPlayingTTL is how long a song counts as playing after the app last saved its queue.
const nowPlayingTTL = 10 * time.Minute

// getNowPlaying returns only what the user is playing. What others play is private.
func (c *Call) getNowPlaying() (*Element, error) {
	all := list{}
	if q, songs, current := c.readQueue(); len(songs) > 0 && c.User.Now().Sub(q.At) < nowPlayingTTL {
		all = append(all,
			songs[current].add("username", c.Name, "minutesAgo", int(c.User.Now().Sub(q.At).Minutes()), "playerId", 0, "playerName", omitZero(q.By)))
	}
	return el("nowPlaying", "entry", all), nil
}
