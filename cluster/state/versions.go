package state

import (
	"cmp"
	"maps"
	"math"
)

// SameLength reports whether two durations in seconds can be those of one recording. Encoders pad or trim
// a little, and some durations are estimates.
func SameLength(a, b float64) bool { return math.Abs(a-b) <= max(0.5, 0.02*max(a, b)) }

func (m *Media) originalKey() string {
	if m.Original == "" {
		return ""
	}
	return key(string(m.Original), m.Created)
}

// ConversionsOf yields the items that were converted from an item, oldest first. It may no longer exist.
func (v *View) ConversionsOf(id MediaID) func(yield func(*Media) bool) {
	return media.each(v.records, "original", key(string(id)))
}

// MainVersion returns the item that stands for m in lists. For a conversion that is its original or, if
// that is gone, the oldest conversion. For any other item it is m itself. A conversion is an item of its own
// if it is only an excerpt or only the audio, or if the owner has given it another title or album.
func (v *View) MainVersion(m *Media) *Media {
	if m.Original == "" {
		return m
	}
	if original := media.get(v.records, "id", key(string(m.Original))); original != nil && m.isVersionOf(original) {
		return original
	}
	for other := range v.ConversionsOf(m.Original) {
		if other.ID == m.ID {
			break
		}
		if m.isVersionOf(other) && media.get(v.records, "id", key(string(m.Original))) == nil && v.MainVersion(other) == other {
			return other
		}
	}
	return m
}

func (m *Media) isVersionOf(main *Media) bool {
	if m.Owner != main.Owner || m.Content.Kind != main.Content.Kind || m.Guest != main.Guest || main.HasCueTracks() ||
		!SameLength(m.Content.Duration, main.Content.Duration) {
		return false
	}
	if m.Edited == "" {
		return true
	}
	edited, tags := m.Edited.Map(), main.Tags()
	for _, name := range []string{"title", "album", "show", "video_kind"} {
		if value, set := edited[name]; set && value != tags[name] {
			return false
		}
	}
	return true
}

// originalOf returns [Derived.Original] for the output of a job.
func (t *tx) originalOf(c AddMedia) MediaID {
	if c.from == "" || t.view().Level() < CatalogLevel {
		return ""
	}
	j := jobs.get(t.records, "id", key(string(c.from)))
	if j == nil || j.Input.Owner != "" {
		return ""
	}
	return t.records.firstOriginal(j.Input.Media, c.Content)
}

// firstOriginal skips an input that is itself a conversion of the same recording.
func (r *records) firstOriginal(input MediaID, output Content) MediaID {
	m := media.get(r, "id", key(string(input)))
	if m == nil || m.Original == "" {
		return input
	}
	first := media.get(r, "id", key(string(m.Original)))
	if first == nil || first.Content.Kind == output.Kind && SameLength(first.Content.Duration, output.Duration) {
		return m.Original
	}
	return input
}

// SetOriginals sets [Derived.Original] for conversions that were made before [CatalogLevel]. It skips items
// that are gone or already have one.
type SetOriginals struct {
	Items []Converted `json:"items"` // oldest first
}

// Converted names the input of the conversion that made an item.
type Converted struct {
	ID   MediaID `json:"id"`
	From MediaID `json:"from"`
}

func (SetOriginals) level() int { return CatalogLevel }

func (c SetOriginals) apply(t *tx) (string, error) {
	for _, one := range c.Items {
		m, ok := t.view().Media(one.ID)
		if !ok || m.Original != "" {
			continue
		}
		if m.Original, m.Modified = t.records.firstOriginal(one.From, m.Content), t.index; m.Original != m.ID {
			media.put(t, &m)
		}
	}
	return "", nil
}

// sameSlot returns the other items that are recorded as the same film, part or episode as m.
func (v *View) sameSlot(m *Media) (all []*Media) {
	if m.Listing.Slot == 0 || m.Listing.Work == 0 {
		return nil
	}
	for _, ref := range v.mergedWith(m.Listing.Work) {
		for other := range media.each(v.records, "work", ref.indexKey()) {
			if other.ID != m.ID && other.Listing.Slot == m.Listing.Slot {
				all = append(all, other)
			}
		}
	}
	return all
}

// passToVersion gives the favourites, ratings and positions of a file that is being removed to another version
// of the same film, episode or song. No version of a video gets a lower age through the removal.
func (t *tx) passToVersion(gone *Media) {
	v := t.view()
	main, others := v.MainVersion(gone), v.sameSlot(gone)
	for _, other := range others {
		if m := *other; m.Original != gone.ID && m.inheritAge(gone, true) {
			m.Modified = t.index
			media.put(t, &m)
		}
	}
	var heir *Media
	for _, m := range collect(v.ConversionsOf(cmp.Or(main.Original, main.ID))) {
		if main == gone && m.ID != gone.ID && m.isVersionOf(gone) {
			heir = cmp.Or(heir, m)
			t.succeed(*m, gone)
		}
	}
	switch {
	case main != gone:
		t.passUserData(gone, main)
	case len(others) > 0:
		t.passUserData(gone, others[0])
	case heir != nil:
		t.passUserData(gone, heir)
	}
}

// succeed gives a conversion the edits of the main version that is being removed, and its place on an album and in its shares.
func (t *tx) succeed(m Media, gone *Media) {
	if gone.Edited != "" {
		edited := gone.Edited.Map()
		maps.Copy(edited, m.Edited.Map())
		m.Edited = TagsOf(edited)
	}
	if gone.Edited.Get(AgeRatingTag) == "" {
		m.inheritAge(gone, true)
	}
	if m.Modified = t.index; m.Content.Kind == "audio" {
		m.Listing = Listing{Work: gone.Listing.Work, Basis: t.view().BasisOf(&m)}
		t.shareInstead(&m, gone)
	}
	media.put(t, &m)
}

// takeEditsBack undoes [tx.succeed] for the conversions of a restored item, so that they follow its edits again.
func (t *tx) takeEditsBack(original *Media) {
	edits := original.Edited.Map()
	for _, old := range collect(t.view().ConversionsOf(original.ID)) {
		own := old.Edited.Map()
		had := len(own)
		maps.DeleteFunc(own, func(name, value string) bool { same, ok := edits[name]; return ok && same == value })
		if m := *old; len(own) < had && old.isVersionOf(original) {
			m.Edited, m.Modified = TagsOf(own), t.index
			media.put(t, &m)
		}
	}
}

// inheritFromTrash gives a new file the user data and the age of the deleted file that it replaces as a film or episode.
func (t *tx) inheritFromTrash(m Media) {
	if m.Listing.Slot == 0 || m.Listing.Work == 0 {
		return
	}
	var last *Trashed
	for _, ref := range t.view().mergedWith(m.Listing.Work) {
		for x := range trash.each(t.records, "work", ref.indexKey()) {
			if x.Media.Listing.Slot == m.Listing.Slot && (last == nil || x.Index > last.Index) {
				last = x
			}
		}
	}
	if last == nil || len(t.view().sameSlot(&m)) > 0 { // that version has newer data
		return
	}
	if m.inheritAge(&last.Media, false) {
		m.Modified = t.index
		media.put(t, &m)
	}
	t.passUserData(&last.Media, &m)
}

func (t *tx) passUserData(from, to *Media) {
	for _, x := range collect(ratings.each(t.records, "of", key(string(from.ID)))) {
		t.passRating(x, string(to.ID))
	}
	for _, p := range collect(positions.each(t.records, "media", key(string(from.ID)))) {
		own, _ := deref(positions.get(t.records, "id", key(string(p.User), string(to.ID))))
		if !own.At.Before(p.At) {
			continue
		}
		passed := *p
		passed.Seen = p.Seen || own.Seen
		if passed.Media = to.ID; !SameLength(from.Content.Duration, to.Content.Duration) {
			passed.Seconds = 0
		}
		positions.put(t, &passed)
	}
}

// passRating completes a user's data for something with that of x.
func (t *tx) passRating(x *Rating, of string) {
	merged := t.ratingOf(x.User, of).With(*x)
	t.saveRating(&merged)
}

// With returns the user data of two versions of the same thing as one. What is set in x wins.
func (x Rating) With(other Rating) Rating {
	if x.FavouriteAt.IsZero() {
		x.FavouriteAt = other.FavouriteAt
	}
	if x.LaterAt.IsZero() {
		x.LaterAt = other.LaterAt
	}
	if other.PlayedAt().After(x.PlayedAt()) {
		x.Latest = other.Latest
	}
	x.Rating, x.Plays = cmp.Or(x.Rating, other.Rating), max(x.Plays, other.Plays)
	return x
}
