package state

import (
	"slices"

	"malla/cluster/memdb"
)

// A succession names the version that stands in playlists for a video that is gone for good. Since [FilmLevel].
type succession struct {
	From MediaID `json:"from"`
	To   MediaID `json:"to"` // in the library or in the trash
}

var successions = table[succession]{Table: memdb.Table[succession]{
	Name: "successions",
	Indexes: memdb.Indexes[succession]{
		"id": memdb.Unique(func(s *succession) string { return key(string(s.From)) }),
		"to": memdb.Sorted(func(s *succession) string { return key(string(s.To)) }),
	},
}}

// noteSuccession is called before a file goes for good. to is its successor so far, if it has one. The files that it stood for
// get the same.
func (t *tx) noteSuccession(gone *Media, to MediaID) {
	v := t.view()
	if gone.Content.Kind != "video" || v.Level() < FilmLevel {
		return
	}
	if _, trashed := v.Trashed(to); !trashed && v.Item(to) == nil {
		to = ""
		versions := v.recordedVersions(gone)
		if i := slices.IndexFunc(versions, func(m *Media) bool { return !m.Guest && m.isAsLongAs(gone) }); i >= 0 {
			to = versions[i].ID
		}
	}
	earlier := collect(successions.Each(t.records, "to", key(string(gone.ID))))
	if to == "" {
		for _, s := range earlier {
			successions.drop(t, s)
		}
		return
	}
	for _, s := range append(earlier, &succession{From: gone.ID}) {
		successions.put(t, &succession{s.From, to})
	}
}
