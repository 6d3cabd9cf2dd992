package jellyfin

import (
	"cmp"
	"slices"
	"time"

	"malla/cluster/state"
)

// changes lists what has changed for a user, in the format of the Kodi Sync Queue plug-in.
type changes struct {
	ItemsAdded, ItemsUpdated, ItemsRemoved []string
	UserDataChanged                        []userData
}

// syncOrder is the order in which apps can add items: each after those that it refers to.
var syncOrder = []string{typeSeries, typeSeason, typeEpisode, typeMovie, typeVideo, typeBoxSet}

// changesSince returns the changes in a journal, whose lock the caller holds, after a time in Unix nanoseconds.
func (c *call) changesSince(j *journal, since int64) changes {
	all := changes{[]string{}, []string{}, []string{}, []userData{}}
	var keys []string
	for key, r := range j.Items {
		if max(r.Changed, r.DataChanged) > since {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b string) int {
		return cmp.Or(cmp.Compare(slices.Index(syncOrder, j.Items[a].Type), slices.Index(syncOrder, j.Items[b].Type)), cmp.Compare(a, b))
	})
	for _, key := range keys {
		r, id := j.Items[key], c.login.id(parseRef(key))
		switch {
		case r.Type == "":
			all.ItemsRemoved = append(all.ItemsRemoved, id)
		case r.Added > since: // the app will read its user data too
			all.ItemsAdded = append(all.ItemsAdded, id)
			continue
		case r.Changed > since:
			all.ItemsUpdated = append(all.ItemsUpdated, id)
		}
		if r.DataChanged > since {
			if e := c.find(parseRef(key)); e != nil {
				all.UserDataChanged = append(all.UserDataChanged, c.userDataOf(e))
			}
		}
	}
	return all
}

// sendSyncQueue tells Kodi what has changed since it last ran.
func (c *call) sendSyncQueue() error {
	since := int64(0)
	if text := c.query.Get("lastupdatedt"); text != "" {
		at, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return state.InvalidField("LastUpdateDT", "must be a time such as 2026-05-06T07:08:09Z")
		}
		since = min(max(at.Unix(), 0), 1<<32)*1e9 + int64(at.Nanosecond())
	}
	j, done, err := c.openJournal()
	if err != nil {
		return err
	}
	defer done()
	j.mu.Lock()
	all := c.changesSince(j, since)
	j.mu.Unlock()
	return c.SendJSON(all)
}

func (c *call) sendServerTime() error {
	return c.SendJSON(object{
		"ServerDateTime":    time.Now().UTC().Format(time.RFC3339),
		"RetentionDateTime": time.Now().Add(-keepRemoved).UTC().Format(time.RFC3339),
	})
}

// messages returns the changes as messages for a socket.
func (c *call) messages(news changes) (all []object) {
	if len(news.ItemsAdded)+len(news.ItemsUpdated)+len(news.ItemsRemoved) > 0 {
		var libraries []string
		for _, e := range c.libraries() {
			libraries = append(libraries, c.idOf(e))
		}
		data := object{"ItemsAdded": news.ItemsAdded, "ItemsUpdated": news.ItemsUpdated, "ItemsRemoved": news.ItemsRemoved, "IsEmpty": false}
		all = append(all, object{"MessageType": "LibraryChanged", "Data": with(data, libraries, "CollectionFolders FoldersAddedTo FoldersRemovedFrom")})
	}
	if len(news.UserDataChanged) > 0 {
		all = append(all, object{
			"MessageType": "UserDataChanged",
			"Data":        object{"UserId": publicID("user", string(c.UserID())), "UserDataList": news.UserDataChanged},
		})
	}
	return all
}
