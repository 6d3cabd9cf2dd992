package library

import (
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// A Candidate is a film or a series at TMDB.
type Candidate struct {
	ID            string
	Title         string
	OriginalTitle string
	Year          int // 0 if unknown
	Plot          string
}

// MatchOf returns how a film, or an episode's series, is matched at TMDB: matched, uncertain or
// none. It returns "" if TMDB is off or not responsible for the item.
func (u User) MatchOf(m *state.Media) string {
	switch l := lookupOf(u.View(), m); {
	case m.Content.Kind != "video":
		return ""
	case !l.NFO.Ref.IsZero():
		return "matched"
	case !u.View().Online().Uses(state.TMDB) || SubjectOf(u.View(), u.View().MainVersion(m)).Kind == "":
		return ""
	case l.Uncertain:
		return "uncertain"
	}
	return "none"
}

// Matchable returns the subject of a film or an episode of the user, if TMDB is on.
func (u User) Matchable(ref string) (Subject, error) {
	if err := u.Renew(); err != nil { // TMDB may just have been turned on or off
		return Subject{}, err
	}
	m, err := u.Own(ref)
	if err != nil {
		return Subject{}, err
	}
	if !u.View().Online().Uses(state.TMDB) {
		return Subject{}, state.Errorf(state.Conflict, "TMDB is turned off: ask an administrator to set tmdb_key")
	}
	s := SubjectOf(u.View(), u.View().MainVersion(&m))
	if s.Kind != naming.Film && s.Kind != catalog.OfSeries {
		return Subject{}, state.Errorf(state.Conflict, "only films and series can be matched: edit the file to change its type")
	}
	return s, nil
}

// ChooseMatch sets the TMDB id of a film, or of an episode's whole series. An empty id removes the
// match.
func (u User) ChooseMatch(ref, id string) error {
	s, err := u.Matchable(ref)
	if err != nil {
		return err
	}
	if id != "" && !numericID.MatchString(id) {
		return state.InvalidField("id", "must be the number of a film or series at TMDB, or empty for no match")
	}
	choice := state.ChooseMatch{Owner: u.ID, ID: id, Links: []state.LookupLink{s.Link}}
	if s.Kind == catalog.OfSeries { // its episodes may differ in their year or ids, and so in their keys
		var series *catalog.Entry
		if e := catalog.Of(u.View()).EntryOf(s.Link.Item); e != nil {
			series = e.Series
		}
		seen := map[string]bool{"": true, s.Link.Key: true}
		for e := range u.filesOf(series) {
			if link := SubjectOf(u.View(), e).Link; !seen[link.Key] {
				seen[link.Key], choice.Links = true, append(choice.Links, link)
			}
		}
	}
	_, err = u.Propose(choice)
	return err
}
