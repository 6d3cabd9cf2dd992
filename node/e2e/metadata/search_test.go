package metadata_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A listed is a film or series that a search can find.
type listed struct {
	id    int
	title string
	year  int
}

// catalog answers searches for the texts like TMDB: it filters by title and year, and has 20 results on a page.
func (m *mock) catalog(kind string, all []listed, texts ...string) {
	search := func(w http.ResponseWriter, r *http.Request) {
		q, found := r.URL.Query(), []map[string]any{}
		year := q.Get(map[string]string{"movie": "year", "tv": "first_air_date_year"}[kind])
		for _, one := range all {
			if strings.Contains(one.title, q.Get("query")) && (year == "" || year == strconv.Itoa(one.year)) {
				found = append(found, map[string]any{"id": one.id, "title": one.title, "release_date": fmt.Sprint(one.year, "-05-01")})
			}
		}
		page, _ := strconv.Atoi(q.Get("page"))
		from := min(20*max(page-1, 0), len(found))
		json.NewEncoder(w).Encode(map[string]any{"results": found[from:min(from+20, len(found))], "total_pages": (len(found) + 19) / 20})
	}
	for _, query := range texts {
		m.on("/3/search/"+kind+" "+query, search)
	}
	for _, one := range all {
		m.on(fmt.Sprint("/3/", kind, "/", one.id), text(`{"id":%d,"overview":"About %s"}`, one.id, one.title))
	}
}

func TestMatchAllowsAYearThatIsOffByOne(t *testing.T) {
	h := newHome(t, 1, time.Millisecond)
	films := []listed{{1, "Boats", 2020}, {2, "Twins", 2018}, {3, "Twins", 2020}, {4, "Rain", 2020}, {5, "Rain Dance", 2019}}
	h.catalog("movie", films, "Boats", "Twins", "Rain")
	h.catalog("tv", []listed{{6, "Harbour", 2010}}, "Harbour")
	boats, twins, rain := h.video("Boats (2019)"), h.video("Twins (2019)"), h.video("Rain (2019)")
	harbour := h.video("Harbour (2011)/Season 01/Harbour S01E01")
	h.set("tmdb_key", key)
	h.await(about(boats), "About Boats")
	h.await(about(harbour)+"?of=series", "About Harbour")
	h.await(about(twins), `"match":"uncertain"`)
	h.await(about(rain), `"match":"uncertain"`) // the film of the right year may be known under this title too
}

func TestMatchesUseTheYearAndHavePages(t *testing.T) {
	h := newHome(t, 1, time.Millisecond)
	var films []listed
	for i := range 45 {
		films = append(films, listed{100 + i, fmt.Sprint("Home ", i), 2015})
	}
	films = append(films, listed{6, "Home", 2009}, listed{7, "Home", 2008}, listed{8, "Home", 2008}, listed{9, "Home", 1990},
		listed{10, "1917", 2019}, listed{11, "Blade Runner", 1982}, listed{12, "Blade Runner 2049", 2017},
		listed{13, "Class of Clowns", 1984}, listed{14, "Class of 1984", 1982})
	h.catalog("movie", films, "Home", "1917", "Blade Runner", "Blade Runner 2049", "Class of", "Class of 1984")
	home := h.video("Home (2008)")
	h.set("tmdb_key", key)

	for typed, want := range map[string][]string{
		"": {"7", "8", "6"}, "Home": {"7", "8", "6"}, "Home 1990": {"9"}, "Home (1990)": {"9"}, "Home (1991)": {"9"},
		"1917": {"10"}, "1917 2019": {"10"}, "Blade Runner 2049": {"12"}, "Blade Runner 2049 (2017)": {"12"}, "Blade Runner 1982": {"11"},
		"Class of 1984": {"14", "13"},
	} {
		var got []string
		for _, one := range must(h.ana.Matches(t.Context(), home, typed)).Matches {
			got = append(got, one.ID)
		}
		if !slices.Equal(got[:min(len(got), len(want))], want) {
			t.Errorf("%q: got %v, want %v first", typed, got, want)
		}
	}

	offered, pages := map[string]bool{}, 0
	for page := 1; page != 0 && pages < 10; pages++ {
		list := must(h.ana.MatchesPage(t.Context(), home, "", page))
		for _, one := range list.Matches {
			offered[one.ID] = true
		}
		page = list.NextPage
	}
	if len(offered) != 49 || pages != 3 {
		t.Errorf("got %d films on %d pages, want 49 on 3", len(offered), pages)
	}
	for _, page := range []string{"0", "-1", "501", "two"} {
		if got := h.get("/media/" + home + "/matches?page=" + page); !strings.Contains(got, "from 1 to 500") {
			t.Errorf("page %s: got %s, want an error", page, got)
		}
	}
}
