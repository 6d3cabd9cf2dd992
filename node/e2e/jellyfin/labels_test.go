package jellyfin_test

import (
	"fmt"
	"testing"

	"malla/httpapi/api"
)

// putLabelled uploads two films of a collection, another film and a series, with their .nfo files.
func (h *home) putLabelled() {
	video := ffmpeg(h.t, "e.mp4", "-f", "lavfi", "-i", "testsrc=s=64x48:r=5:d=1", "-c:v", "libx264", "-preset", "ultrafast")
	for i, file := range [][3]string{
		{"Films/Pond (2010)/Pond (2010).mp4", "Films/Pond (2010)/movie.nfo", `<movie><premiered>2010-05-04</premiered><genre>Drama</genre><mpaa>PG</mpaa>
			<set><name>Water; Ice</name></set><actor><name>Actor, Jr.</name></actor><director>A; Director</director></movie>`},
		{"Films/Lake (2010)/Lake (2010).mp4", "Films/Lake (2010)/movie.nfo", `<movie><premiered>2010-11-02</premiered><genre>drama</genre><genre>Crime</genre><set>Water; Ice</set></movie>`},
		{"Films/Sand (1999).mp4"},
		{"Series/Tide/Season 1/Tide S01E01 Ebb.mp4", "Series/Tide/tvshow.nfo", `<tvshow><premiered>2020-01-02</premiered><genre>Comedy</genre><actor><name>ACTOR, JR.</name></actor></tvshow>`},
	} {
		if h.put(file[0], append(video, 0, 0, 0, 9, 'f', 'r', 'e', 'e', byte(i))); file[1] != "" {
			h.put(file[1], []byte(file[2]))
		}
	}
}

func TestLabelsLeadToTheirVideos(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.putLabelled()
	a := h.app(0, "tv").signIn(h.ana)
	pond, films := a.call("GET /Items/"+a.id("Pond"), "Items", nil), a.id("Films")
	director, actor := fmt.Sprint(at(pond, "People", 0, "Id")), fmt.Sprint(at(pond, "People", 1, "Id"))
	water := fmt.Sprint(at(a.page("/Items?parentId="+a.id("Collections")), "Items", 0, "Id"))
	person := a.call("GET /Items/"+actor, "Items", nil)
	equal(t, "the actor", []any{person["Type"], person["MovieCount"], person["SeriesCount"]}, "[Person 1 1]")
	equal(t, "the genre", a.call(fmt.Sprint("GET /Items/", at(pond, "GenreItems", 0, "Id")), "Items", nil)["MovieCount"], 2)
	equal(t, "by name", []any{a.call("GET /Persons/actor,%20jr.", "Items", nil)["Id"], a.call("GET /Years/1999", "Items", nil)["ChildCount"]}, []any{actor, 1})
	equal(t, "release date", pond["PremiereDate"], "2010-05-04T00:00:00.0000000Z")
	const all = "/Items?recursive=true&sortBy=SortName&includeItemTypes=Movie,Series&"
	for address, want := range map[string]string{
		"/UserViews": "Films, Series, Collections", "/Years?parentId=" + films: "1999, 2010", "/Genres?parentId=" + a.id("Series"): "Comedy",
		"/Genres?includeItemTypes=Movie&nameStartsWith=c": "Crime", "/Persons?searchTerm=direc": "A, Director", "/Persons?personTypes=Artist": "",
		all + "personIds=" + actor: "Pond, Tide", all + "personIds=" + director: "Pond", all + "person=Actor,%20Jr.": "Pond, Tide", all + "officialRatings=PG": "Pond",
		all + "minPremiereDate=2010-06-01T00:00:00Z": "Lake, Tide", all + "maxPremiereDate=2010-05-04": "Pond, Sand",
		"/Items?recursive=true&includeItemTypes=Movie&sortBy=PremiereDate": "Sand, Pond, Lake",
		"/Items?recursive=true&includeItemTypes=BoxSet":                    "Water; Ice", "/Items?includeItemTypes=BoxSet&parentId=" + films: "Water; Ice",
		"/Items?parentId=" + water + "&sortBy=PremiereDate": "Pond, Lake", "/Items?recursive=true&includeItemTypes=Movie,BoxSet&searchTerm=a&sortBy=SortName": "Lake, Sand, Water; Ice",
		fmt.Sprint("/Items/", pond["Id"], "/Collections"): "Water; Ice", "/Items?recursive=true": "Lake, Pond, Sand, Tide, Season 1, Ebb",
	} {
		equal(t, address, names(a.page(address)), want)
	}
	menu := a.call("GET /Items/Filters?parentId="+films, "", nil)
	equal(t, "filter menu", []any{len(menu["Genres"].([]any)), menu["Years"], menu["OfficialRatings"]}, "[2 [1999 2010] [PG]]")
	equal(t, "genres with IDs", at(a.call("GET /Items/Filters2?parentId="+films, "", nil), "Genres", 0, "Id"), a.id("Crime"))
	a.call(fmt.Sprint("GET /Items/", pond["Id"], "/Images"), "[]", nil)
}

func TestLabelsComeOnlyFromVideosThatTheUserMayWatch(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.putLabelled()
	a, b := h.app(0, "phone").signIn(h.ana), h.app(0, "tv").signIn(h.Node(0).User("bob"))
	for _, address := range []string{"/Persons", "/Genres", "/Years", "/Items?recursive=true&includeItemTypes=BoxSet,Person"} {
		equal(t, address+" lists something for the owner", names(a.page(address)) != "", true)
		equal(t, address, names(b.page(address)), "")
	}
	a.want(200, "GET /Genres/Drama", nil)
	b.want(404, "GET /Genres/Drama", nil)
	h.rest("POST /media/"+h.items["Lake (2010).mp4"].ID+"/grants", `{"user": "bob"}`)
	equal(t, "people", names(b.page("/Persons")), "")
	equal(t, "films in the collection", at(b.page("/Items?parentId="+b.id("Collections")), "Items", 0, "ChildCount"), 1)
}

func TestFavouritesOfEveryType(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.putLabelled()
	a := h.app(0, "tv").signIn(h.ana)
	for itemType, name := range map[string]string{"Series": "Tide", "Season": "Season 1", "BoxSet": "Water; Ice", "Person": "A, Director"} {
		list := "/Items?recursive=true&includeItemTypes=" + itemType
		id := fmt.Sprint(at(a.page(list), "Items", 0, "Id"))
		equal(t, "heart on "+name, a.call("POST /UserFavoriteItems/"+id, "UserData", nil)["IsFavorite"], true)
		equal(t, "favourites", names(a.page(list+"&filters=IsFavorite")), name)
		equal(t, "on the web page", len(must(h.ana.Series(t.Context(), map[string][]string{"favourite": {"true"}})).Series) == 1, itemType == "Series")
		equal(t, "no heart on "+name, a.call("DELETE /UserFavoriteItems/"+id, "UserData", nil)["IsFavorite"], false)
		equal(t, "no favourites", names(a.page(list+"&filters=IsFavorite")), "")
	}
	must(h.ana.SetSeriesTaste(t.Context(), must(h.ana.Series(t.Context(), nil)).Series[0].ID, api.TasteChange{Favourite: new(true)}))
	equal(t, "from the web page", names(a.page("/Items?recursive=true&isFavorite=true")), "Tide")
	a.call("POST /UserFavoriteItems/"+a.id("Films"), "UserData", nil)
}
