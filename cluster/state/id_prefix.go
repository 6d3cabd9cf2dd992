package state

import "strings"

// JobsWithIDPrefix yields the owner's jobs whose IDs start with begin, sorted by ID. An empty owner matches
// all.
func (v *View) JobsWithIDPrefix(owner UserID, begin string) func(yield func(*Job) bool) {
	return withIDPrefix(&jobs, v.records, begin, func(j *Job) bool { return owner == "" || j.Owner == owner })
}

// MediaWithIDPrefix yields the owner's items whose IDs start with begin, sorted by ID.
func (v *View) MediaWithIDPrefix(owner UserID, begin string) func(yield func(*Media) bool) {
	return withIDPrefix(&media, v.records, begin, func(m *Media) bool { return m.Owner == owner })
}

// MediaByIDPrefix returns the first item of any user whose ID starts with begin. The caller checks access.
func (v *View) MediaByIDPrefix(begin string) (Media, bool) {
	for m := range withIDPrefix(&media, v.records, begin, always[Media]) {
		return *m, true
	}
	return Media{}, false
}

func withIDPrefix[T any](tb *table[T], r *records, begin string, wanted func(*T) bool) func(yield func(*T) bool) {
	return func(yield func(*T) bool) {
		if strings.ContainsRune(begin, 0) {
			return // a zero byte would match the end of an ID
		}
		for rec := range tb.Each(r, "id", begin) {
			if wanted(rec) && !yield(rec) {
				return
			}
		}
	}
}
