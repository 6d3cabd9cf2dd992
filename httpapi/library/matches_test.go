package library_test

import (
	"context"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/library"
)

func TestMatchesOfASearchFuncHaveOnePage(t *testing.T) {
	r := apitest.New(t, func(cfg *httpapi.Config) {
		cfg.SearchTMDB = func(_ context.Context, _, title string) ([]library.Candidate, error) {
			return []library.Candidate{{ID: "1", Title: title}}, nil
		}
	})
	r.Upgrade()
	r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"tmdb_key": "key"}}).Want(200)
	r.Token("ana")
	content := r.Disk.Content(t, "a film")
	content.Kind = "video"
	r.Log.Must(t, state.AddMedia{ID: "home", Owner: r.User("ana").ID, Name: "Home (2008).mp4", Content: content, At: r.Clock.Now()})
	for query, want := range map[string][]api.Match{"": {{ID: "1", Title: "Home"}}, "?q=Heat": {{ID: "1", Title: "Heat"}}, "?page=2": nil} {
		got := apitest.Read[api.MatchList](r.Get("/media/home/matches" + query).Want(200))
		if !slices.Equal(got.Matches, want) || got.NextPage != 0 {
			t.Errorf("%q: got %+v, want only %+v", query, got, want)
		}
	}
}
