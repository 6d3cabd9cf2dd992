package library_test

import (
	"reflect"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestDescriptions(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	film := r.PutAt("ana", "Films/Heat (1995)/Heat (1995).mp4", "heat")
	r.PutAt("ana", "Films/Heat (1995)/movie.nfo", `<movie><plot>A thief &amp; a detective.</plot><genre>Crime</genre><mpaa>Rated R</mpaa><rating>8,3</rating>
		<director>Ana</director><actor><name>Ben</name><role>Neil</role></actor></movie>`, "beside", "true")
	for name, genre := range map[string]string{"Thief (1981)": "crime", "Up (2009)": "Family"} {
		other := r.PutAt("ana", "Films/"+name+".mp4", name)
		r.Do(apitest.Request{
			Method: "PATCH", Path: "/media/" + other.ID, As: "ana",
			Body: api.MediaChange{Tags: map[string]*string{"genre": &genre}},
		}).Want(200)
	}
	got := apitest.Read[api.Description](r.Get("/media/" + film.ID + "/description").Want(200))
	if len(got.Similar) != 1 || got.Similar[0].Title != "Thief" {
		t.Errorf("similar films: %+v", got.Similar)
	}
	got.Similar = nil
	want := api.Description{
		Plot: "A thief & a detective.", Genres: []string{"Crime"}, AgeRating: "R", Ratings: []api.Rating{{Value: 8.3}},
		People: []api.Credit{{Name: "Ana", Job: "director", Role: ""}, {Name: "Ben", Job: "actor", Role: "Neil"}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("mismatch (-want +got):\n%s", gocmp.Diff(want, got))
	}

	// Who got one film learns nothing of the others.
	r.User("ben")
	r.Do(apitest.Request{Method: "POST", Path: "/media/" + film.ID + "/grants", As: "ana", Body: api.Opening{User: "ben"}}).Want(200)
	if got := apitest.Read[api.Description](r.Do(apitest.Request{Method: "GET", Path: "/media/" + film.ID + "/description", As: "ben"}).
		Want(200)); got.Plot != want.Plot || len(got.Similar) > 0 {
		t.Errorf("ben gets %+v, want Plot %q and no Similar", got, want.Plot)
	}

	episode := r.PutAt("ana", "Dark/Season 1/S01E01.mp4", "one")
	for path, text := range map[string]string{"Dark/tvshow.nfo": "series", "Dark/Season 1/season.nfo": "season", "Dark/Season 1/S01E01.nfo": "episode"} {
		r.PutAt("ana", path, "<x><plot>"+text+"</plot></x>", "beside", "true")
	}
	for of, want := range map[string]string{"series": "series", "season": "season", "": "episode", "album": ""} {
		if got := apitest.Read[api.Description](r.Get("/media/" + episode.ID + "/description?of=" + of).Want(200)); got.Plot != want {
			t.Errorf("of %q: %q, want %q", of, got.Plot, want)
		}
	}
	r.Get("/media/" + episode.ID + "/description?of=show").Want(400)
}
