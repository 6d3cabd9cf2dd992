package httpapi

import (
	"context"
	"slices"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

func TestMatchesOfASearchFuncHaveOnePage(t *testing.T) {
	r := newRig(t, func(cfg *Config) {
		cfg.SearchTMDB = func(_ context.Context, _, title string) ([]library.Candidate, error) {
			return []library.Candidate{{ID: "1", Title: title}}, nil
		}
	})
	r.upgraded()
	r.do(req{method: "PATCH", path: "/settings", as: "root", body: map[string]any{"tmdb_key": "key"}}).want(200)
	r.token("ana")
	content := r.disk.content(t, "a film")
	content.Kind = "video"
	r.log.must(t, state.AddMedia{ID: "home", Owner: r.user("ana").ID, Name: "Home (2008).mp4", Content: content, At: r.clock.Now()})
	for query, want := range map[string][]api.Match{"": {{ID: "1", Title: "Home"}}, "?q=Heat": {{ID: "1", Title: "Heat"}}, "?page=2": nil} {
		got := read[api.MatchList](r.get("/media/home/matches" + query).want(200))
		if !slices.Equal(got.Matches, want) || got.NextPage != 0 {
			t.Errorf("%q: got %+v, want only %+v", query, got, want)
		}
	}
}
