package library_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestListsFindFilmsByTheirNFOFiles(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1).Node(0)
		ana := nd.User("ana")
		film := e2e.Put(t, ana, "Films/x1/x1.mp4", e2e.Generated(t, "film.mp4"))
		e2e.Put(t, ana, "Films/x1/movie.nfo", []byte("<movie><title>Alien</title><year>1979</year><genre>Horror</genre></movie>"))
		e2e.Put(t, ana, "Films/Heat (1995).mp4", e2e.Generated(t, "long.mp4"))
		if genres, err := ana.Genres(t.Context()); err != nil || len(genres) != 1 || genres[0].Name != "Horror" {
			t.Errorf("the genres are %+v, %v, want length 1 and genres[0].Name \"Horror\"", genres, err)
		}
		for _, query := range []string{"q=alien", "genre=horror"} {
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, nd.URL()+"/media?shelf=film&"+query, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer "+ana.Token)
			res, err := simnet.Client(t).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			var list httpapi.MediaList
			if err := json.NewDecoder(res.Body).Decode(&list); err != nil || len(list.Items) != 1 || list.Items[0].ID != film.ID {
				t.Errorf("?%s finds %v, %v", query, list.Objects, err)
			}
			res.Body.Close()
		}
	})
}
