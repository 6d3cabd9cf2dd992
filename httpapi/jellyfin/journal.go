package jellyfin

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
)

// A journal records when a node noticed each change in what one user sees. Kodi copies the library once, and then relies on being
// told every change. The state cannot tell it: a deleted film or a revoked share leaves no trace there.
//
// A change is never dated earlier than it happened, so an app may hear of it twice, but does not miss it. A new journal dates
// everything to its start.
type journal struct {
	holders int // guarded by [journals.mu]

	mu sync.Mutex // guards the fields below
	journalFile
	stopped         map[string]time.Time // item -> when a player of it stopped; see [call.noteStopped]
	loaded          bool
	hasNew          bool   // it has items that its file lacks
	index           uint64 // of the last view that it has seen
	lists, userData uint64 // log indexes of that view's last changes
}

// A journalFile is the part of a journal that outlasts a restart. Times are Unix nanoseconds on this machine's clock, which is the
// one that apps see in the Date header.
type journalFile struct {
	Items  map[string]*record      // by [ref.String]
	Told   map[state.TokenID]int64 // up to when a login's socket has got the changes
	Latest int64
}

// A record is what a journal knows about one item.
type record struct {
	Type                        string // empty if it is gone
	Sum, DataSum                uint32 // of its description and of the user's data; the second is 0 if there is none
	Added, Changed, DataChanged int64
}

// keepRemoved is how long a journal remembers an item that is gone.
const keepRemoved = 366 * 24 * time.Hour

// journals holds the journals that requests are using.
type journals struct {
	dir string // empty: they are not saved

	mu     sync.Mutex // guards the fields below
	open   map[state.UserID]*journal
	paused time.Time // until when sockets do not look for changes
}

// openJournal returns the caller's journal, which is up to date. The caller must call done.
func (c *call) openJournal() (j *journal, done func(), err error) {
	if err := c.Refresh(); err != nil { // on an old state, new films would seem to be gone
		return nil, nil, err
	}
	all, user := &c.env.journals, c.UserID()
	all.mu.Lock()
	if j = all.open[user]; j == nil {
		j = &journal{stopped: map[string]time.Time{}}
		all.open[user] = j
	}
	j.holders++
	all.mu.Unlock()

	done = func() { c.env.closeJournal(user, j) }
	if !c.catchUp(j) {
		done()
		return nil, nil, state.Errorf(state.Busy, "the library is changing quickly: try again in a moment")
	}
	return j, done, nil
}

// catchUp loads a journal if necessary, and reports whether it could bring it up to date.
func (c *call) catchUp(j *journal) bool {
	const attempts = 10
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.loaded {
		j.journalFile, j.loaded = c.env.journals.load(c.UserID()), true
	}
	j.hasNew = j.hasNew || j.Latest == 0
	for range attempts {
		c.ReleaseView()() // for the newest one
		if c.tree = nil; c.update(j) {
			c.saveNew(j)
			return true
		}
	}
	return false
}

// saveNew saves a journal, whose lock the caller holds, before an app hears of its new items. After a crash, it could otherwise not
// tell that they are gone.
func (c *call) saveNew(j *journal) {
	if j.hasNew {
		c.env.saveJournal(c.UserID(), j)
	}
}

func (s *server) closeJournal(user state.UserID, j *journal) {
	j.mu.Lock()
	s.saveJournal(user, j)
	j.mu.Unlock()
	s.journals.mu.Lock()
	defer s.journals.mu.Unlock()
	if j.holders--; j.holders == 0 && s.journals.dir != "" {
		delete(s.journals.open, user)
	}
}

// load returns a saved journal, or an empty one.
func (all *journals) load(user state.UserID) journalFile {
	saved := journalFile{Items: map[string]*record{}, Told: map[state.TokenID]int64{}}
	data, err := os.ReadFile(filepath.Join(all.dir, string(user)))
	if all.dir == "" || err != nil || gob.NewDecoder(bytes.NewReader(data)).Decode(&saved) != nil {
		return journalFile{Items: map[string]*record{}, Told: map[state.TokenID]int64{}}
	}
	return saved
}

// saveJournal writes a journal, whose lock the caller holds, and deletes those of erased users.
func (s *server) saveJournal(user state.UserID, j *journal) {
	dir, view := s.journals.dir, s.View()
	if j.hasNew = false; dir == "" {
		return
	}
	maps.DeleteFunc(j.Told, func(login state.TokenID, _ int64) bool { _, ok := view.Token(login); return !ok })
	var data bytes.Buffer
	file := filepath.Join(dir, string(user))
	err := errors.Join(gob.NewEncoder(&data).Encode(j.journalFile), os.MkdirAll(dir, 0o700), os.WriteFile(file+".new", data.Bytes(), 0o600))
	if err == nil {
		err = os.Rename(file+".new", file)
	}
	if err != nil {
		s.Logger.Warn("cannot save what Jellyfin apps were told; Kodi may sync its whole library again", "user", user, "err", err)
	}
	files, _ := os.ReadDir(dir)
	for _, f := range files {
		if _, ok := view.User(state.UserID(f.Name())); !ok && filepath.Ext(f.Name()) == "" {
			os.Remove(filepath.Join(dir, f.Name()))
		}
	}
}

// noteStopped has the user's sockets tell the data of a video again, even if it is unchanged or not committed yet. jellyfin-web does
// not listen while it plays, and without that message it would start the video from the beginning next time.
func (c *call) noteStopped(id string) {
	all := &c.env.journals
	all.mu.Lock()
	j := all.open[c.UserID()]
	all.mu.Unlock()
	if r, ok := c.login.ref(id); ok && j != nil {
		j.mu.Lock()
		defer j.mu.Unlock()
		if j.Items[r.String()] != nil {
			j.stopped[r.String()] = time.Now()
		}
	}
}

// dateStopped turns the calls of noteStopped into changes, once the app has had time to listen again. The caller holds the lock.
func (j *journal) dateStopped() {
	const delay = 500 * time.Millisecond // as in Jellyfin
	for key, at := range j.stopped {
		if time.Since(at) < delay {
			continue
		}
		if delete(j.stopped, key); j.Items[key] != nil {
			j.Latest = max(time.Now().UnixNano(), j.Latest+1)
			j.Items[key].DataChanged = j.Latest
		}
	}
}

// isBehind reports whether the journal, whose lock the caller holds, may lack changes of a view.
func (j *journal) isBehind(v *state.View) bool {
	return j.Latest == 0 || j.lists != v.ListsChanged() || j.userData != v.UserDataChanged()
}

// update adds the changes of the call's view to a journal, whose lock the caller holds. It reports false if that view is too old.
func (c *call) update(j *journal) bool {
	v := c.View()
	if c.videos().Version() > v.Index() || v.Index() < j.index {
		return false
	}
	if !j.isBehind(v) {
		return true
	}
	now := max(time.Now().UnixNano(), j.Latest+1)
	if j.Latest == 0 || j.lists != v.ListsChanged() {
		c.updateItems(j, now)
	}
	c.updateUserData(j, now)
	j.index, j.lists, j.userData, j.Latest = v.Index(), v.ListsChanged(), v.UserDataChanged(), max(j.Latest, 1)
	return true
}

func (c *call) updateItems(j *journal, now int64) {
	seen := make(map[*record]bool, len(j.Items))
	note := func(e *entry) {
		key := c.refOf(e).String()
		r := j.Items[key]
		if r == nil || r.Type == "" {
			r = &record{Added: now}
			j.Items[key], j.hasNew = r, true
		}
		if sum := c.checksum(e); r.Sum != sum || r.Type != e.itemType {
			r.Type, r.Sum, r.Changed, j.Latest = e.itemType, sum, now, now
		}
		seen[r] = true
	}
	for _, s := range sections {
		for of := range c.videos().All(catalog.Sort{}, kindsOfTypes[s.itemType]) {
			if top := c.entryOf(of); top != nil {
				for _, e := range c.appendTree(nil, []*entry{top}) {
					note(e)
				}
			}
		}
	}
	for _, e := range c.collections() {
		note(e)
	}
	for key, r := range j.Items {
		switch {
		case seen[r]:
		case r.Type != "":
			*r, j.Latest = record{Changed: now}, now
		case now-r.Changed > int64(keepRemoved):
			delete(j.Items, key)
		}
	}
}

// checksum returns a number that changes with what apps show of an entry. It reads no files.
func (c *call) checksum(e *entry) uint32 {
	sum := crc32.NewIEEE()
	fmt.Fprintln(sum, e.name, e.year, c.childCount(e))
	for _, imageType := range imageTypes {
		if file := c.imageOf(e, imageType); file != nil {
			fmt.Fprintln(sum, imageType, imageTag(file))
		}
	}
	if e.label != nil {
		for _, film := range e.label.Entries {
			fmt.Fprintln(sum, film.Main().ID)
		}
		return sum.Sum32()
	}
	m := e.video.File
	nfo, _ := library.NFOOf(c.View(), m, groups[e.itemType])
	fmt.Fprintln(sum, c.refOf(e.parent), c.factsOf(e), nfo.Content.Blob.Ref, m.Edited, e.video.Season, e.video.Episode)
	if e.isVideo() {
		for _, version := range e.of.Videos {
			fmt.Fprintln(sum, version.ID, version.Size, version.FileName())
		}
		for _, s := range library.Subtitles(c.View(), m) {
			fmt.Fprintln(sum, s.Language)
		}
	}
	return sum.Sum32()
}

func (c *call) updateUserData(j *journal, now int64) {
	sums := map[*record]uint32{}
	for _, e := range c.entriesFor(c.used().All()) {
		data := c.userDataOf(e)
		if data.IsFavorite || data.Played || data.PlayCount > 0 || data.PlaybackPositionTicks > 0 {
			sums[j.Items[c.refOf(e).
				String()]] = 1 | crc32.ChecksumIEEE(fmt.Appendln(nil, data.IsFavorite, data.Played, data.PlayCount, data.PlaybackPositionTicks))
		}
	}
	for _, r := range j.Items {
		if r.DataSum != sums[r] {
			r.DataSum, r.DataChanged, j.Latest = sums[r], now, now
		}
	}
}
