package api

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// MatchList is the result of a search at TMDB.
type MatchList struct {
	Matches  []Match `json:"matches"`
	NextPage int     `json:"next_page,omitempty"` // absent on the last page
}

// Match is a film or a series at TMDB.
type Match struct {
	ID            string `json:"id"`
	Title         string `json:"title"`
	OriginalTitle string `json:"original_title,omitempty"`
	Year          int    `json:"year,omitempty"`
	Plot          string `json:"plot,omitempty"`
}

// MatchChoice says which film or series at TMDB a file belongs to.
type MatchChoice struct {
	ID string `json:"id"` // empty for no match
}

// Matches returns the first page of [Client.MatchesPage].
func (c *Client) Matches(ctx context.Context, ref, title string) (MatchList, error) {
	return c.MatchesPage(ctx, ref, title, 1)
}

// MatchesPage searches TMDB for a film, or for an episode's series. A year may follow the title, and an
// empty title means the item's own. Pages start at 1, and may repeat matches of earlier pages.
func (c *Client) MatchesPage(ctx context.Context, ref, title string, page int) (MatchList, error) {
	return get[MatchList](ctx, c, mediaPath(ref)+"/matches?"+url.Values{"q": {title}, "page": {strconv.Itoa(page)}}.Encode())
}

// ChooseMatch sets the TMDB id of a film, or of an episode's series. An empty id removes the match.
func (c *Client) ChooseMatch(ctx context.Context, ref, id string) error {
	_, err := send[MatchChoice](ctx, c, http.MethodPut, mediaPath(ref)+"/match", MatchChoice{id})
	return err
}
