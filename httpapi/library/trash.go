package library

import (
	"math"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// deleteMedia moves an item to the trash, or deletes it if the trash is turned off.
func (c call) deleteMedia() error {
	if waited, err := c.DeleteWaiting(c, state.MediaID(c.Param("ref"))); waited {
		return err
	}
	keep, err := c.TrashKeep()
	if err != nil {
		return err
	}
	m, until, err := c.Library().Delete(c.Param("ref"), keep)
	if err != nil {
		return err
	}
	c.Deleted()
	return c.SendJSON(api.Deleted{OK: true, ID: string(m.ID), Name: m.Name, GoesAt: api.WireTime(until)})
}

// listTrash lists the caller's trash, most recently deleted first, paginated by ?limit= and
// ?cursor=. A cursor is the log index of the last deletion returned.
func (c call) listTrash() error {
	limit, err := c.Limit()
	if err != nil {
		return err
	}
	before, err := c.index("cursor", "must be the value of next from an earlier response")
	if err != nil {
		return err
	}
	list := api.TrashList{Items: []api.Trashed{}, Index: c.View().Index(), Keep: int64(c.Settings().TrashKeep / time.Second)}
	last := uint64(0)
	for x := range c.View().TrashOf(c.UserID()) {
		if w := x.Media.Within; w != nil {
			if _, whole := c.View().Trashed(w.Media); whole {
				continue // a cue track is deleted and restored with its file
			}
		}
		list.Total++
		held := library.IsHeld(c.View(), x)
		if held {
			list.Held++
		}
		switch {
		case x.Index >= before: // on an earlier page
		case limit > 0 && len(list.Items) >= limit && x.Index != last: // keep the files of a folder, which share one log entry, on one page
			list.Next = strconv.FormatUint(last, 10)
		default:
			item := c.Items.Media(&x.Media)
			item.Path = x.Media.Path
			item.Poster, item.Thumbs, item.Waveform = "", "", "" // previews are unavailable until it is restored
			list.Items = append(list.Items, api.Trashed{Media: item, DeletedAt: api.WireTime(x.At), GoesAt: api.WireTime(x.Goes), Held: held})
			last = x.Index
		}
	}
	return c.SendJSON(list)
}

// index parses a log index from the query parameter name. It defaults to the maximum.
func (c call) index(name, wrong string) (uint64, error) {
	text := c.Query(name)
	if text == "" {
		return math.MaxUint64, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, state.InvalidField(name, "%s", wrong)
	}
	return n, nil
}

// restoreMedia restores an item from the trash. The response has its name, which may have changed.
func (c call) restoreMedia() error {
	id, err := c.Library().InTrash(c.Param("id"))
	if err != nil {
		return err
	}
	m, err := c.Library().Restore(id)
	if err != nil {
		return err
	}
	return c.SendJSON(api.Restored{OK: true, Name: m.Name, ID: string(m.ID), Item: c.viewer.Item(&m)})
}

// purgeMedia permanently deletes an item in the trash.
func (c call) purgeMedia() error {
	id, err := c.Library().InTrash(c.Param("id"))
	if err != nil {
		return err
	}
	if err := c.Library().Purge(id); err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}

// emptyTrash permanently deletes the caller's trash. With ?index=, it deletes only what the list
// with that index showed, so items deleted while the user reads the confirmation are kept. It
// requires ?confirm=true, because DELETE /trash/{id} with an empty id would end up here.
func (c call) emptyTrash() error {
	if c.Query("confirm") != "true" {
		return state.InvalidField("confirm", "must be true: this permanently deletes everything in the trash")
	}
	index, err := c.index("index", "must be the value of index from GET /trash")
	if err != nil {
		return err
	}
	gone, err := c.Library().EmptyTrash(min(index, c.View().Index()))
	if err != nil {
		return err
	}
	return c.SendJSON(api.Emptied{OK: true, Deleted: gone})
}
