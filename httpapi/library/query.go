package library

import (
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// libraryQuery parses the library query from the request's parameters.
func (c call) libraryQuery() (q library.Query, err error) {
	text := c.R().URL.Query()
	q = library.Query{
		Words:       text.Get("q"),
		Kind:        text.Get("kind"),
		Whose:       state.Whose(text.Get("whose")),
		Owner:       text.Get("owner"),
		Sort:        text.Get("sort"),
		Cursor:      text.Get("cursor"),
		Series:      text.Get("series"),
		Season:      text.Get("season"),
		Shelf:       text.Get("shelf"),
		Film:        text.Get("film"),
		Letter:      strings.ToLower(text.Get("letter")),
		NoVersions:  text.Get("versions") == "false",
		AgeProblems: text.Get("age_problem") == "true",
		Unwatched:   text.Get("unwatched") == "true",
		Album:       text.Get("album"),
		Artist:      text.Get("artist"),
		Playlist:    text.Get("playlist"),
		Lost:        text.Get("lost") == "true",
		Begun:       text.Get("continue") == "true",
		Later:       text.Get("later") == "true",
		History:     text.Get("history") == "true",
		Refs:        text["ref"],
		Rules:       state.Rules{Favourite: text.Get("favourite") == "true", Genre: text.Get("genre")},
	}
	switch books := text.Get("audiobook"); books {
	case "true", "false":
		q.Audiobook = new(books == "true")
	case "":
	default:
		return q, state.InvalidField("audiobook", "must be true or false, or be left out")
	}
	if q.Limit, err = c.Limit(); err != nil {
		return q, err
	}
	if at := text.Get("offset"); at != "" {
		if q.Offset, err = strconv.Atoi(at); err != nil {
			return q, state.InvalidField("offset", "must be a number")
		}
	}
	return q, nil
}
