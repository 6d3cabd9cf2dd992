package state

import (
	"hash/crc32"
	"iter"
	"path"
	"slices"
	"strings"

	"malla/cluster/memdb"
)

// A KeptRating has the age ratings that an owner gave a video which is deleted or missing. They are the minimum for a file that
// brings the same video back. It outlasts the trash. Since CatalogLevel.
type KeptRating struct {
	Media   MediaID   `json:"media"`
	Owner   UserID    `json:"owner"`
	Path    string    `json:"path"`
	Listing Listing   `json:"listing,omitzero"`
	Seconds float64   `json:"seconds"`        // its length
	Names   [2]uint32 `json:"names,omitzero"` // see [View.namesOf]
	Ratings string    `json:"ratings"`        // one per line
	At      uint64    `json:"at"`             // log index
}

var keptRatings = table[KeptRating]{Table: memdb.Table[KeptRating]{
	Name: "kept_ratings",
	Indexes: memdb.Indexes[KeptRating]{
		"id":     memdb.Unique(func(r *KeptRating) string { return key(string(r.Media)) }),
		"folder": memdb.Sorted(func(r *KeptRating) string { return key(string(r.Owner), path.Dir(r.Path)) }),
		"named":  memdb.Sorted(func(r *KeptRating) string { return key(string(r.Owner), uint64(r.Names[0])) }),
		"listed": memdb.Sorted(func(r *KeptRating) string { return key(string(r.Owner), uint64(r.Names[1])) }),
		"at":     memdb.Sorted(func(r *KeptRating) string { return key(r.At) }),
	},
}}

// namesOf returns hashes of the film or episode that a video is: by its path, and by its record. Each is 0 if it is unknown.
func (v *View) namesOf(m *Media) [2]uint32 {
	names := [2]uint32{m.Listing.Named}
	if w, _ := v.Work(v.MergedInto(m.Listing.Work)); w.Kind == FilmWork {
		names[1] = crc32.ChecksumIEEE([]byte(w.Key))
	} else if w.Kind == SeriesWork && m.Listing.Slot != 0 {
		names[1] = crc32.ChecksumIEEE([]byte(key(w.Key, uint64(m.Listing.Slot))))
	}
	return names
}

// keepRatingsOf is called when a file is being removed, or is missing from its served folder.
func (t *tx) keepRatingsOf(gone *Media) {
	v := t.view()
	if gone.Content.Kind != "video" || gone.Guest || v.Level() < CatalogLevel {
		return
	}
	if ratings := gone.LastingRatings(); ratings != "" {
		keptRatings.put(t, &KeptRating{gone.ID, gone.Owner, v.NamingPath(gone), gone.Listing, gone.Content.Duration, v.namesOf(gone), ratings, t.index})
	} else if old := keptRatings.Get(t.records, "id", key(string(gone.ID))); old != nil {
		keptRatings.drop(t, old)
	}
}

// keepEarlierRatings is called when the mesh has reached CatalogLevel.
func (t *tx) keepEarlierRatings() {
	for x := range trash.Each(t.records, "id", "") {
		t.keepRatingsOf(&x.Media)
	}
	for m := range media.Each(t.records, "video", "") {
		if m.MissingAt != 0 {
			t.keepRatingsOf(m)
		}
	}
}

// replaceKeptRatings is called when the owner has rated a video. That corrects the ratings of those that it has replaced.
func (t *tx) replaceKeptRatings(m *Media) {
	if m.MissingAt != 0 {
		t.keepRatingsOf(m)
		return
	}
	where := t.view().NamingPath(m)
	for _, r := range t.view().RatingsKeptIn(m.Owner, path.Dir(where)) {
		sameCut := r.Path == where || r.Listing.Basis != 0 && r.Listing.Basis == m.Listing.Basis && r.Listing.Label == m.Listing.Label
		gone := Media{Path: r.Path}
		if m.EditedRating() != "" && sameCut && !gone.isNumberedLike(m) && SameLength(r.Seconds, m.Content.Duration) {
			keptRatings.drop(t, r)
		}
	}
}

// ratingsKept returns the records with a key, except those of videos that are back.
func (v *View) ratingsKept(index, key string) []*KeptRating {
	return slices.DeleteFunc(collect(keptRatings.Each(v.records, index, key)), func(r *KeptRating) bool {
		m := v.Item(r.Media)
		return m != nil && m.MissingAt == 0
	})
}

// RatingsKeptIn returns the records of the videos that were in the folder with a path, which is "." for the top.
func (v *View) RatingsKeptIn(owner UserID, dir string) []*KeptRating {
	return v.ratingsKept("folder", key(string(owner), dir))
}

// RatingsKeptSince yields the records that were written after a log index.
func (v *View) RatingsKeptSince(index uint64) iter.Seq[*KeptRating] {
	return keptRatings.From(v.records, "at", "", key(index+1))
}

// ratingsOfDeleted returns the kept ratings of the videos that were the same film or episode as m, in any folder.
func (v *View) ratingsOfDeleted(m *Media) (all []string) {
	for i, name := range v.namesOf(m) {
		if name == 0 {
			continue
		}
		for _, r := range v.ratingsKept([]string{"named", "listed"}[i], key(string(m.Owner), uint64(name))) {
			if r.AppliesTo(m) {
				all = append(all, r.Ratings)
			}
		}
	}
	return all
}

// AppliesTo is false for the video itself and for its conversions, which have its edits.
func (r *KeptRating) AppliesTo(m *Media) bool {
	return r.Media != m.ID && (r.Media != m.Original || m.OriginalPath == nil)
}

// giveKeptRatings moves at most limit records to an heir, and reports whether there may be more.
func (t *tx) giveKeptRatings(from, to UserID, limit int) bool {
	some := first(limit, keptRatings.Each(t.records, "folder", key(string(from))), always[KeptRating])
	for _, old := range some {
		r := *old
		r.Owner, r.At = to, t.index
		keptRatings.put(t, &r)
	}
	return len(some) > 0 && len(some) == limit
}

// LastingRatings returns the owner's rating of a video or, if there is none, those that it has inherited, one per line.
func (m *Media) LastingRatings() string {
	if edited := m.EditedRating(); edited != "" || m.Rated == nil {
		return edited
	}
	return m.Rated.Versions
}

// JoinRatings returns the different lines of some texts, sorted.
func JoinRatings(texts ...string) string {
	all := slices.Sorted(strings.SplitSeq(strings.Join(texts, "\n"), "\n"))
	return strings.TrimPrefix(strings.Join(slices.Compact(all), "\n"), "\n")
}
