package state

import (
	"hash/crc32"
	"slices"
	"strings"
)

// A keptRating has the age ratings that an owner gave videos which are deleted for good. They are the minimum for a file that
// brings the same film or episode back. Since CatalogLevel.
type keptRating struct {
	Owner   UserID `json:"owner"`
	Name    uint32 `json:"name"`    // see [View.namesOf]
	Ratings string `json:"ratings"` // one per line
}

var keptRatings = table[keptRating]{name: "kept_ratings", indexes: map[string]index[keptRating]{
	"id": {true, func(r *keptRating) string { return key(string(r.Owner), uint64(r.Name)) }},
}}

// namesOf returns hashes of the film or episode that a video is: by its path, and by its record.
func (v *View) namesOf(m *Media) []uint32 {
	w, ok := v.Work(v.MergedInto(m.Listing.Work))
	if !ok || m.Listing.Named == 0 {
		return nil
	}
	names := []uint32{m.Listing.Named}
	if w.Kind == FilmWork {
		return append(names, crc32.ChecksumIEEE([]byte(w.Key)))
	}
	if m.Listing.Slot != 0 {
		names = append(names, crc32.ChecksumIEEE([]byte(key(w.Key, uint64(m.Listing.Slot)))))
	}
	return names
}

// keepRatingsOf is called before a file is deleted for good.
func (t *tx) keepRatingsOf(gone *Media) {
	if ratings := gone.lastingRatings(); ratings != "" && !gone.Guest {
		for _, name := range t.view().namesOf(gone) {
			t.keepRating(keptRating{gone.Owner, name, ratings})
		}
	}
}

func (t *tx) keepRating(r keptRating) {
	r.Ratings = joinRatings(r.Ratings, t.view().ratingsKeptFor(r.Owner, r.Name))
	keptRatings.put(t, &r)
}

func (v *View) ratingsKeptFor(owner UserID, name uint32) string {
	r, _ := deref(keptRatings.get(v.records, "id", key(string(owner), uint64(name))))
	return r.Ratings
}

// giveKeptRatings moves at most limit records to an heir, and reports whether there may be more.
func (t *tx) giveKeptRatings(from, to UserID, limit int) bool {
	some := first(limit, keptRatings.each(t.records, "id", key(string(from))), always[keptRating])
	for _, r := range some {
		keptRatings.drop(t, r)
		t.keepRating(keptRating{to, r.Name, r.Ratings})
	}
	return len(some) > 0 && len(some) == limit
}

// ratingsOfDeleted returns the lasting ratings of the deleted videos, in the trash or not, that were named like m.
func (v *View) ratingsOfDeleted(m *Media) (all []string) {
	for _, name := range v.namesOf(m) {
		all = append(all, v.ratingsKeptFor(m.Owner, name))
	}
	for _, x := range first(maxNamedAlike, trash.each(v.records, "namesake", m.namedKey()), always[Trashed]) {
		all = append(all, x.Media.lastingRatings())
	}
	return all
}

// lastingRatings returns the owner's rating of a video or, if there is none, those that it has inherited.
func (m *Media) lastingRatings() string {
	if edited := m.EditedRating(); edited != "" || m.Rated == nil {
		return edited
	}
	return m.Rated.Versions
}

// joinRatings returns the different lines of some texts, sorted.
func joinRatings(texts ...string) string {
	all := slices.Sorted(strings.SplitSeq(strings.Join(texts, "\n"), "\n"))
	return strings.TrimPrefix(strings.Join(slices.Compact(all), "\n"), "\n")
}
