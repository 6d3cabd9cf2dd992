package state

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"malla/cluster/memdb"
)

// CatalogLevel is the first format level at which albums, films and series have records.
const CatalogLevel = 9

// A WorkKind is the kind of a [Work].
type WorkKind string

// Kinds of works. A season is identified by its series and its number.
const (
	AlbumWork  WorkKind = "album"
	FilmWork   WorkKind = "film"
	SeriesWork WorkKind = "series"
)

// A Work is the record of an album, a film or a series. Which files form one is computed from their names
// and tags, and may change. The record gives them an ID that does not: see [Grouping]. It lasts as long
// as one of its files does, also in the trash, or as it has an AgeRating.
type Work struct {
	ID    string   `json:"id"`
	Owner UserID   `json:"owner"`
	Kind  WorkKind `json:"kind"`
	Key   string   `json:"key"`            // under which its files were last found
	Size  int      `json:"size"`           // the most files that it has had
	Into  WorkRef  `json:"into,omitempty"` // the work whose ID it is listed under, because they have merged

	AgeRating string `json:"age_rating,omitempty"` // that the owner gave a whole series
	RatedAt   uint64 `json:"rated_at,omitempty"`   // log index of that edit
	// RatedIn is the folder of the series in which later episodes get that rating. Elsewhere, or if it is empty, the
	// rating only makes theirs stricter, because another series may have the same title.
	RatedIn FolderID `json:"rated_in,omitempty"`
}

// A WorkRef is the short form of a work's ID, for the many records that refer to one.
type WorkRef uint64

// RefOfWork returns the first eight bytes of the ID's SHA-256.
func RefOfWork(id string) WorkRef {
	sum := sha256.Sum256([]byte(id))
	return WorkRef(binary.BigEndian.Uint64(sum[:]))
}

// indexKey returns "" for no work, which leaves a record out of an index.
func (r WorkRef) indexKey() string {
	if r == 0 {
		return ""
	}
	return key(uint64(r))
}

// Ref returns the short form of the work's ID.
func (w *Work) Ref() WorkRef { return RefOfWork(w.ID) }

func (w *Work) intern() {
	intern(&w.Owner)
	intern(&w.Kind)
	if w.Key == w.ID {
		w.Key = w.ID // one string instead of two
	}
}

var works = table[Work]{Table: memdb.Table[Work]{
	Name: "works",
	Indexes: memdb.Indexes[Work]{
		"id":    memdb.Unique(func(w *Work) string { return w.Ref().indexKey() }),
		"key":   memdb.Sorted(func(w *Work) string { return RefOfWork(w.Key).indexKey() }),
		"into":  memdb.Sorted(func(w *Work) string { return w.Into.indexKey() }),
		"owner": memdb.Sorted(func(w *Work) string { return key(numberOf(w.Owner)) }),
		"rated": memdb.Sorted(func(w *Work) string {
			if w.RatedAt == 0 {
				return ""
			}
			return key(w.RatedAt)
		}),
	},
}}

// A Listing says where the catalog has recorded an item.
type Listing struct {
	Work WorkRef `json:"work,omitempty"`
	// Slot is the same for the versions of a film, of one of its parts, or of an episode. It is 0 for
	// other items.
	Slot uint32 `json:"slot,omitempty"`
	// Variant tells apart the videos that have one Slot but are no versions of each other, such as two segments of an episode.
	Variant uint32 `json:"variant,omitempty"`
	// Basis is [View.BasisOf] a song at the time when the leader last examined it; 0 if it has not.
	// For a video it is a hash of its folder, and of the film or episode that its path names.
	Basis uint32 `json:"basis,omitempty"`
	// Named is like the Basis of a video, but the same in every folder and with every label.
	Named uint32 `json:"named,omitempty"`
	// Label is a hash of what the path says about the cut or the subject of a video. Its resolution does not count.
	Label uint32 `json:"label,omitempty"`
}

// Work returns the work with the given ref.
func (v *View) Work(ref WorkRef) (Work, bool) { return deref(v.records.work(ref)) }

func (r *records) work(ref WorkRef) *Work {
	if ref == 0 {
		return nil
	}
	return works.Get(r, "id", ref.indexKey())
}

// MergedInto returns the work that gives its ID to the one with the given ref, which may be that one.
func (v *View) MergedInto(ref WorkRef) WorkRef {
	if w := v.records.work(ref); w != nil && w.Into != 0 {
		return w.Into
	}
	return ref
}

// mergedWith returns a work and all that it has merged with.
func (v *View) mergedWith(ref WorkRef) []WorkRef {
	if ref == 0 {
		return nil
	}
	all := []WorkRef{v.MergedInto(ref)}
	for w := range works.Each(v.records, "into", all[0].indexKey()) {
		all = append(all, w.Ref())
	}
	return all
}

// workWithID is like work, but takes the whole ID.
func (r *records) workWithID(id string) *Work {
	if w := r.work(RefOfWork(id)); w != nil && w.ID == id {
		return w
	}
	return nil
}

// WorksChanged returns the index of the last log entry that changed a work.
func (v *View) WorksChanged() uint64 { return works.Changed(v.records) }

// RatedSeries yields the series of all users whose [Work.AgeRating] was set or removed, oldest edit first.
func (v *View) RatedSeries() func(yield func(*Work) bool) { return works.Each(v.records, "rated", "") }

// UpdateCatalog stores works and lists items under them. The proposer groups the items, because
// versions may do that differently. It skips items that are gone, and fails with Stale if the listing of
// another one has changed meanwhile.
type UpdateCatalog struct {
	Owner UserID       `json:"owner"`
	Works []Work       `json:"works,omitempty"` // an existing work keeps its age rating
	Items []ListedItem `json:"items,omitempty"`
}

// A ListedItem is the new listing of an item.
type ListedItem struct {
	ID      MediaID `json:"id"`
	Was     Listing `json:"was,omitzero"`
	Listing Listing `json:"listing,omitzero"`
	AsFound bool    `json:"as_found,omitempty"` // it may have been there for long, so it keeps its title
}

func (UpdateCatalog) level() int { return CatalogLevel }

func (c UpdateCatalog) apply(t *tx) (string, error) {
	if users.Get(t.records, "id", key(string(c.Owner))) == nil {
		return "", Errorf(NotFound, "no such user")
	}
	var touched []WorkRef
	for _, w := range c.Works {
		if w.ID == "" {
			return "", Errorf(Invalid, "a work needs an id")
		}
		t.putWork(c.Owner, w)
		touched = append(touched, w.Ref())
	}
	for _, one := range c.Items {
		old, err := t.mediaOf(c.Owner, one.ID)
		if err != nil || old.Listing == one.Listing {
			continue
		}
		if old.Listing != one.Was {
			return "", Errorf(Stale, "the catalog has changed")
		}
		m := *old
		m.Listing = one.Listing
		if old.Listing.Work != 0 && old.Listing.Work != m.Listing.Work {
			m.Modified, touched = t.index, append(touched, old.Listing.Work)
		}
		if m.Content.Kind == "video" && (old.Listing.Work == 0 || old.Listing.Named != m.Listing.Named || m.MinAge == nil) {
			m.Modified = t.index // its age can be derived now
		}
		media.put(t, &m)
		if t.meetRelatives(&m, old.Listing); old.Listing.Work == 0 && !one.AsFound {
			t.joinRetitled(&m)
		}
	}
	slices.Sort(touched)
	for _, ref := range slices.Compact(touched) {
		t.releaseWork(ref)
	}
	return "", nil
}

// putWork stores a work. If it has merged into another, that one gets its favourites and ratings.
func (t *tx) putWork(owner UserID, w Work) {
	old := t.work(w.Ref())
	if w.Owner = owner; old != nil {
		w.AgeRating, w.RatedAt, w.RatedIn = old.AgeRating, old.RatedAt, old.RatedIn
	}
	w.intern()
	works.put(t, &w)
	into := t.work(w.Into)
	if into == nil || old == nil || old.Into == w.Into {
		return
	}
	for _, x := range collect(ratings.Each(t.records, "of", key(w.ID))) {
		t.passRating(x, into.ID)
	}
}

// releaseWork removes a work that no file and no other work needs any more, with its ratings.
func (t *tx) releaseWork(ref WorkRef) {
	w := t.work(ref)
	if w == nil || t.hasFiles(ref) {
		return
	}
	if into := t.work(w.Into); into != nil {
		if t.hasFiles(w.Into) {
			return // its ID still leads there
		}
		w = into
	}
	merged := collect(works.Each(t.records, "into", w.Ref().indexKey()))
	if w.AgeRating != "" || slices.ContainsFunc(merged, func(other *Work) bool { return other.AgeRating != "" || t.hasFiles(other.Ref()) }) {
		return
	}
	for _, gone := range append(merged, w) {
		t.dropRatingsOf(gone.ID)
		works.drop(t, gone)
	}
}

// hasFiles reports whether an item is listed under a work, in a library or in the trash.
func (r *records) hasFiles(ref WorkRef) bool {
	return media.Get(r, "work", ref.indexKey()) != nil || trash.Get(r, "work", ref.indexKey()) != nil
}

// RateSeries records the age rating that the owner gave a whole series, for the episodes that arrive
// later. An empty rating removes it.
type RateSeries struct {
	Owner     UserID    `json:"owner"`
	Works     []WorkRef `json:"works"` // the series, and those that have merged into it
	AgeRating string    `json:"age_rating,omitempty"`
	In        FolderID  `json:"in,omitempty"` // see [Work.RatedIn]
}

func (RateSeries) level() int { return CatalogLevel }

func (c RateSeries) apply(t *tx) (string, error) {
	for _, ref := range c.Works {
		if w, ok := deref(t.work(ref)); ok && w.Owner == c.Owner {
			w.AgeRating, w.RatedAt, w.RatedIn = c.AgeRating, t.index, c.In
			works.put(t, &w)
		}
	}
	return "", nil
}
