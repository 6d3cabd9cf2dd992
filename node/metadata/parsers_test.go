package metadata

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/sidecar"
)

func TestCertainMatch(t *testing.T) {
	all := []library.Candidate{
		{ID: "1", Title: "Heat", Year: 1995}, {ID: "2", Title: "Heat", Year: 1996}, {ID: "3", Title: "Heat Wave", Year: 2001},
		{ID: "4", Title: "Sun & Sea: Two", OriginalTitle: "Été", Year: 2010}, {ID: "5", Title: "Undated"},
	}
	for _, row := range []struct {
		title string
		year  int
		want  string
	}{{"heat", 1995, "1"}, {"Heat", 1997, "2"}, {"Heat", 2001, ""}, {"Heat", 0, ""}, {"Sun and Sea - Two", 2010, "4"}, {"Ete", 0, "4"}, {"Undated", 2000, ""}, {"?", 0, ""}} {
		if got := certainMatch(row.title, row.year, all); got != row.want {
			t.Errorf("%+v: got %q, want %q", row, got, row.want)
		}
	}
}

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for header, want := range map[string]time.Duration{"": 0, "-1": 0, "soon": 0, "7": 7 * time.Second, "99999999999999": day, now.Add(time.Hour).Format(http.TimeFormat): time.Hour} {
		if got := retryAfter(header, now); got != want {
			t.Errorf("%q: %v, want %v", header, got, want)
		}
	}
}

func TestRenewalOfLookups(t *testing.T) {
	now := time.Now()
	for _, row := range []struct {
		service state.Service
		found   bool
		days    int
		want    bool
	}{{state.TMDB, true, 149, false}, {state.TMDB, true, 151, true}, {state.TMDB, false, 29, false}, {state.TMDB, false, 31, true}, {state.MusicBrainz, true, 999, false}} {
		l := state.Lookup{At: now.Add(-time.Duration(row.days) * day)}
		if row.found {
			l.Poster.Pack.Ref[0] = 1
		}
		if w := (worker{service: row.service, cfg: Config{Now: time.Now}}); w.isDue(&l) != row.want {
			t.Errorf("wrong for %+v", row)
		}
	}
}

// No answer can add elements to the .nfo file that is made from it.
func FuzzEntry(f *testing.F) {
	f.Add(`{"title":"</title><genre>x</genre>","release_date":"0000-00-00","overview":"\u0000 & <b>"}`)
	f.Add(`{"name":"a","genres":[{"name":"b"}],"content_ratings":{"results":[{"iso_3166_1":"US","rating":"R"}]},"vote_average":1e300}`)
	f.Fuzz(func(t *testing.T, answer string) {
		var e entry
		_ = json.Unmarshal([]byte(answer), &e) // as far as it can be read
		if d := sidecar.Describe(e.nfo("movie", "es-ES")); len(e.Genres) == 0 && len(d.Genres) > 0 {
			t.Errorf("it has the genres %q", d.Genres)
		}
	})
}
