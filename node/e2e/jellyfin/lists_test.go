package jellyfin_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi/api"
)

// A request that names its items filters and sorts whole entries. One for a type uses the catalog alone.
func TestListsOfTypesEqualListsOfTheSameItems(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	video := ffmpeg(t, "e.mp4", "-f", "lavfi", "-i", "testsrc=s=64x48:r=5:d=2", "-c:v", "libx264", "-preset", "ultrafast")
	paths := []string{
		"Films/Moss (1990).mp4", "Films/Arrow (2004).mp4", "Films/Mist (1990).mp4", "Films/Zinc (1975).mp4", "Home Videos/Beach.mp4",
		"TV/Tide/Tide S01E01 Ebb.mp4", "TV/Tide/Tide S01E02.mp4", "TV/Tide/Tide S02E01 Mire.mp4", "TV/Marsh/Marsh S01E01.mp4",
	}
	for i, where := range paths {
		h.put(where, append(video, 0, 0, 0, 9, 'f', 'r', 'e', 'e', byte(i)))
	}
	h.put("Films/Mist (1990).nfo", []byte("<movie><genre>Crime</genre><mpaa>R</mpaa><rating>6.1</rating></movie>"))
	h.put("Films/Zinc (1975).nfo", []byte("<movie><genre>Drama</genre><mpaa>G</mpaa><rating>8.3</rating></movie>"))
	h.put("TV/Tide/tvshow.nfo", []byte("<tvshow><genre>Crime</genre><mpaa>TV-14</mpaa><rating>7</rating></tvshow>"))
	must(h.ana.SetTaste(t.Context(), h.items["Moss (1990).mp4"].ID, api.TasteChange{Favourite: new(true)}))
	tv := h.app(0, "tv").signIn(h.ana)
	const all = "/Items?Recursive=true&IncludeItemTypes=Movie,Series,Episode,Video"
	ids := map[any]string{}
	var named []string
	for _, item := range tv.page(all)["Items"].([]any) {
		named, ids[at(item, "Name")] = append(named, fmt.Sprint(at(item, "Id"))), fmt.Sprint(at(item, "Id"))
	}
	for _, name := range []string{"Arrow", "Marsh", "Ebb"} {
		tv.want(http.StatusOK, "POST /UserPlayedItems/"+ids[name], nil)
	}
	if err := h.ana.SetPosition(t.Context(), h.items["Tide S02E01 Mire.mp4"].ID, api.Progressed{Seconds: new(1.0)}); err != nil {
		t.Fatal(err)
	}
	for _, query := range []string{
		"SortBy=DatePlayed&SortOrder=Descending", "SortBy=PlayCount", "SortBy=CommunityRating&SortOrder=Descending", "SortBy=OfficialRating",
		"SortBy=Runtime,ProductionYear&StartIndex=2&Limit=3", "SortBy=ParentIndexNumber,IndexNumber&SortOrder=Descending,Ascending",
		"Filters=IsUnplayed&SortBy=DateCreated", "Filters=IsPlayed", "Filters=IsResumable", "IsFavorite=true", "Genres=Crime|Drama",
		"NameStartsWith=m", "NameLessThan=f", "Years=1990", "SearchTerm=mi",
	} {
		if !strings.Contains(query, "SortBy") {
			query += "&SortBy=SortName"
		}
		got, want := tv.page(all+"&"+query), tv.page("/Items?Ids="+strings.Join(named, ",")+"&"+query)
		if names(want) == "" {
			t.Errorf("%s: got no item, want some", query)
		}
		equal(t, query, fmt.Sprint(names(got), got["TotalRecordCount"]), fmt.Sprint(names(want), want["TotalRecordCount"]))
	}
}
