package library

import (
	"cmp"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

const (
	maxSearchTitle = 300 // bytes
	maxSearchPage  = 500 // TMDB's limit
)

// listMatches lists the entries at TMDB that the owner can choose from.
func (c call) listMatches() error {
	s, err := c.Library().Matchable(c.Param("ref"))
	if err != nil {
		return err
	}
	title := strings.TrimSpace(c.Query("q"))
	if len(title) > maxSearchTitle {
		return state.InvalidField("q", "is longer than %d bytes: send only the title", maxSearchTitle)
	}
	page, err := strconv.Atoi(cmp.Or(c.Query("page"), "1"))
	if err != nil || page < 1 || page > maxSearchPage {
		return state.InvalidField("page", "must be a number from 1 to %d", maxSearchPage)
	}
	found, more, err := c.searchTMDB(s, title, page)
	if err != nil {
		return err
	}
	list := api.MatchList{Matches: []api.Match{}}
	for _, one := range found {
		list.Matches = append(list.Matches, api.Match(one))
	}
	if more && page < maxSearchPage {
		list.NextPage = page + 1
	}
	return c.SendJSON(list)
}

// searchTMDB calls the search function that is configured.
func (c call) searchTMDB(s library.Subject, typed string, page int) (found []library.Candidate, more bool, err error) {
	if search := c.SearchTMDBPage; search != nil {
		return search(c.R().Context(), s, typed, page)
	}
	if search := c.SearchTMDB; search != nil && page == 1 {
		found, err = search(c.R().Context(), s.Kind, cmp.Or(typed, s.Title))
	}
	return found, false, err
}

func (c call) chooseMatch() error {
	var ask api.MatchChoice
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if err := c.Library().ChooseMatch(c.Param("ref"), ask.ID); err != nil {
		return err
	}
	return c.SendJSON(ask)
}
