package library_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

// told lists videos as people would: Title (year) or Series 1x02 Title.
func told(items []api.Media) string {
	var all []string
	for _, m := range items {
		switch {
		case m.Series == "":
			all = append(all, fmt.Sprintf("%s (%d)", m.Title, m.Year))
		case m.Season == nil:
			all = append(all, fmt.Sprintf("%s %d %s", m.Series, m.Episode, m.Title))
		default:
			all = append(all, fmt.Sprintf("%s %dx%d %s", m.Series, *m.Season, m.Episode, m.Title))
		}
	}
	return strings.Join(all, ", ")
}

func seriesOf(r *apitest.Rig) []api.Series {
	r.T.Helper()
	return apitest.Read[api.SeriesList](r.Do(apitest.Request{Method: "GET", Path: "/series", As: "ana"}).Want(200)).Series
}

func TestFilmsAndSeries(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, path := range []string{
		"Films/Heat (1995)/Heat.mp4", "Films/1917.2019.1080p.mp4", "Films/Arrival (2016)/Arrival (2016)-trailer.mp4", "VID_20260711_183011.mp4",
		"Series/Dark (2017)/Specials/S00E01 - Making.mp4", "Series/Dark (2017)/Staffel 2/Dark.S02E01.mp4",
		"Series/Dark (2017)/Staffel 1/10 - Zehn.mp4", "Series/Dark (2017)/Staffel 1/02 - Lügen.mp4",
		"Series/The Office (2001)/The Office S01E01.mp4", "Series/The Office (2005)/The Office S01E01.mp4",
	} {
		r.PutAt("ana", path, path)
		r.Clock.Advance(time.Second)
	}
	r.PutAt("ana", "Series/Dark (2017)/poster.jpg", "picture", "beside", "true")
	for query, want := range map[string]string{
		"shelf=film":            "1917 (2019), Heat (1995)",
		"shelf=film&sort=year":  "Heat (1995), 1917 (2019)",
		"shelf=film&q=heat":     "Heat (1995)",
		"shelf=own":             "VID_20260711_183011 (0)",
		"shelf=extra":           "Arrival (2016)",
		"shelf=film&sort=-year": "1917 (2019), Heat (1995)",
		"shelf=film&offset=1":   "Heat (1995)",
		"shelf=episode&limit=2": "Dark 1x2 Lügen, Dark 1x10 Zehn",
		"shelf=film&kind=audio": "",
	} {
		if got := told(r.Videos(query)); got != want {
			t.Errorf("?%s has %s, want %s", query, got, want)
		}
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media?shelf=films", As: "ana"}).Want(400)
	all := seriesOf(r)
	if len(all) != 3 || all[0].Title != "Dark" || all[0].Year != 2017 || all[1].Year != 2001 || all[2].Year != 2005 ||
		fmt.Sprint(all[0].Seasons) != "[1 2]" || all[0].Specials != 1 || all[0].Episodes != 4 {
		t.Fatalf("the series are %+v", all)
	}
	if want := "Series/Dark (2017)"; all[0].Folder != want {
		t.Errorf("the folder of %s is %q, want %q", all[0].Title, all[0].Folder, want)
	}
	dark := r.Videos("series=" + all[0].ID)
	if got, want := told(dark), "Dark 1x2 Lügen, Dark 1x10 Zehn, Dark 2x1 , Dark 0x1 Making"; got != want {
		t.Errorf("the episodes are %s, want %q", got, want)
	}
	if got, want := told(r.Videos("season=2&series="+dark[0].SeriesID)), "Dark 2x1 "; got != want {
		t.Errorf("its second season has %s, want %q", got, want)
	}
	if got, want := told(r.Videos("series="+r.Videos("shelf=episode&sort=-created")[0].SeriesID)), "The Office 1x1 "; got != want {
		t.Errorf("the latest series has %s, want %q", got, want)
	}

	// Whoever has seen one goes on with the next, also where that is in another season.
	r.Do(apitest.Request{Method: "PUT", Path: "/media/" + dark[1].ID + "/position", As: "ana", Body: api.Progressed{Seen: new(true)}}).Want(200)
	if next := seriesOf(r)[0].Next; next == nil || next.ID != dark[2].ID {
		t.Errorf("next is %+v, want %s", next, dark[2].Name)
	}
	if got, want := told(r.Videos("continue=true")), "Dark 2x1 "; got != want {
		t.Errorf("ana goes on with %s, want %q", got, want)
	}
}

// TestVideoEditsOverrideTheName: over its name, and over a file that lies beside it.
func TestVideoEditsOverrideTheName(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	if half := r.PutAt("bob", "Gone with the Wind (1939) cd1.mp4", "half"); half.Title != "Gone with the Wind" || half.Version != "part 1" {
		t.Errorf("half a film is %q, %q, want half.Title \"Gone with the Wind\" and half.Version \"part 1\"", half.Title, half.Version)
	}
	film := r.PutAt("ana", "Films/hat.mp4", "film")
	edit := func(tags map[string]*string) string {
		return told([]api.Media{apitest.Read[api.Media](r.Do(apitest.Request{
			Method: http.MethodPatch, Path: "/media/" + film.ID, As: "ana", Body: api.MediaChange{Tags: tags},
		}).Want(200))})
	}
	if got, want := edit(map[string]*string{"title": new("Heat"), "date": new("1995")}), "Heat (1995)"; got != want {
		t.Errorf("the film is %s, want %q", got, want)
	}
	if got, want := edit(map[string]*string{"show": new("Crimes"), "season_number": new("2"), "episode_sort": new("3")}), "Crimes 2x3 Heat"; got != want {
		t.Errorf("the episode is %s, want %q", got, want)
	}
	if got, want := edit(map[string]*string{"show": nil, "season_number": nil, "episode_sort": nil, "title": nil, "date": nil}), "hat (0)"; got != want {
		t.Errorf("as it was, it is %s, want %q", got, want)
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/folders/Films", As: "ana", Body: map[string]string{"path": "Heat (1995)"}}).Want(200)
	if got, want := told(r.Videos("shelf=film")), "hat (0)"; got != want {
		t.Errorf("in another folder it is %s, want %q", got, want)
	}
}

func TestSeriesWithoutSeasonsHasAnEmptyList(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.PutAt("ana", "Dark/Specials/Dark S00E01.mp4", "a special")
	if got := r.Do(apitest.Request{Method: "GET", Path: "/series", As: "ana"}).Want(200).Body; !bytes.Contains(got, []byte(`"seasons":[]`)) {
		t.Errorf("the series is %s", got)
	}
}

func TestFilmInTwoPlacesIsListedOnce(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, path := range []string{"Downloads/Heat.1995.1080p.BluRay.x264-ABC/abc-ht1080.mp4",
		"Films/Heat (1995)/Heat (1995).mp4", "Films/copy.mp4", "Films/Arrival (2016).mp4"} {
		r.PutAt("ana", path, "the same bytes")
	}
	if got, want := told(r.Videos("shelf=film")), "Arrival (2016), Heat (1995)"; got != want {
		t.Errorf("the films are %s, want %s", got, want)
	}
}

func TestSeriesSkipsAConvertedEpisode(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.PutAt("ana", "Dark/Dark S01E01.mp4", "one")
	r.PutAt("ana", "Dark/Dark S01E02.mp4", "two")
	job := apitest.Read[api.Converting](r.Do(apitest.Request{
		Method: "POST", Path: "/convert", As: "ana",
		Body: api.ConvertRequest{InputFile: "Dark S01E01.mp4", OutputFormat: "webm"},
	}).Want(200)).JobID
	r.Assign(job)
	smaller := r.Disk.Content(t, "smaller")
	smaller.Kind = "video"
	r.Log.Must(t, state.FinishTask{Task: state.TaskID(job + "-t"), Attempt: 1, Output: smaller, Media: "smaller", At: r.Clock.Now()})
	episodes := func() (names []string) {
		for _, m := range r.Videos("series=" + seriesOf(r)[0].ID) {
			names = append(names, m.Name)
		}
		return names
	}
	if got, want := episodes(), []string{"Dark S01E01.mp4", "Dark S01E02.mp4"}; !slices.Equal(got, want) {
		t.Errorf("with the original, the episodes are %q, want %q", got, want)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/Dark%20S01E01.mp4", As: "ana"}).Want(200)
	if got, want := episodes(), []string{"Dark S01E01_converted.webm", "Dark S01E02.mp4"}; !slices.Equal(got, want) {
		t.Errorf("without the original, the episodes are %q, want %q", got, want)
	}
}

// TestAudiobookContinuesWithItsNextPart, and an album does not.
func TestAudiobookContinuesWithItsNextPart(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for _, genre := range []string{"Audiobook", "Pop"} {
		var ids []string
		for track := range 3 {
			ids = append(ids, r.AddSong("ana", fmt.Sprint(genre, track, ".mp3"), map[string]string{
				"album": genre, "artist": "Somebody", "track": fmt.Sprint(track + 1), "genre": genre,
			}))
		}
		r.Do(apitest.Request{Method: "PUT", Path: "/media/" + ids[0] + "/position", As: "ana", Body: api.Progressed{Seen: new(true)}}).Want(200)
	}
	if all := r.Videos("continue=true"); len(all) != 1 || all[0].Name != "Audiobook1.mp3" {
		t.Errorf("ana goes on with %+v, want length 1 and all[0].Name \"Audiobook1.mp3\"", all)
	}
}
