package jellyfin_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

func (h *home) describe(name, of string) (d api.Description) {
	h.t.Helper()
	if err := json.Unmarshal(h.fetch(0, "GET /media/"+h.items[name].ID+"/description?of="+of, "Bearer "+h.ana.Token), &d); err != nil {
		h.t.Fatal(err)
	}
	return d
}

func TestFactsAndSeasonArtwork(t *testing.T) {
	t.Parallel()
	h, video := newHome(t, 1, nodetest.Looks), clip(t, "a.mp4", 200)
	for name, nfo := range map[string]string{
		"Alien (1979)":  `<set><name>Alien</name></set><rating>8.5</rating><mpaa>US:R</mpaa><uniqueid type="imdb">tt0078748</uniqueid><tmdbid>348</tmdbid>`,
		"Aliens (1986)": `<set>Alien</set><rating>8.4</rating>`,
		"Up (2009)":     `<rating>8.3</rating>`,
	} {
		h.put("Films/"+name+".mp4", video)
		h.put("Films/"+name+".nfo", []byte("<movie>"+nfo+"</movie>"))
	}
	h.put("Series/Tide/tvshow.nfo", []byte("<tvshow><id>334824</id><mpaa>TV-14</mpaa></tvshow>"))
	for _, name := range []string{"Season 1/S01E01.mp4", "Season 2/S02E01.mp4", "Season 3/S03E01.mp4", "Specials/S00E01.mp4"} {
		h.put("Series/Tide/"+name, video)
	}
	for i, name := range []string{"poster", "season01-poster", "season01-fanart", "Season 2/poster", "season-specials-poster"} {
		h.put("Series/Tide/"+name+".png", ffmpeg(t, "p.png", "-f", "lavfi", "-i", fmt.Sprintf("color=0x%02x0000:s=40x60", 50*i), "-frames:v", "1"))
	}

	tv := h.app(0, "tv").signIn(h.ana)
	byScore := func() object {
		return tv.page("/Items?includeItemTypes=Movie&sortBy=CommunityRating&sortOrder=Descending")
	}
	facts := func(page object) string {
		return fmt.Sprintln(at(page, "Items", 0, "ProviderIds"), at(page, "Items", 0, "OfficialRating"), at(page, "Items", 0, "CommunityRating"))
	}
	equal(t, "by score", names(byScore()), "Alien, Aliens, Up")
	equal(t, "a film", facts(byScore()), "map[Imdb:tt0078748 Tmdb:348] R 8.5\n")
	equal(t, "a series", facts(tv.page("/Items?includeItemTypes=Series")), "map[Tvdb:334824] TV-14 <nil>\n")
	equal(t, "an episode", facts(tv.page("/Items?includeItemTypes=Episode")), "map[] TV-14 <nil>\n")
	for tag, value := range map[string]string{"score": "9,1", "collection": "alien", "tmdb": "14160", "imdb": "no ID", "age_rating": "FSK 0"} {
		h.edit("Up (2009).mp4", tag, &value)
	}
	equal(t, "an edited film", facts(byScore()), "map[Tmdb:14160] FSK 0 9.1\n")
	d := h.describe("Up (2009).mp4", "")
	equal(t, "its description", []any{d.IDs, d.AgeRating, d.Ratings[0].Value, len(d.InCollection), d.InCollection[0].Title}, "[map[tmdb:14160] FSK 0 9.1 2 Alien]")

	nodetest.Eventually(t, "the images have previews", func() error {
		first := h.describe("S01E01.mp4", "season")
		if first.Poster == "" || first.Backdrop == "" || h.describe("S02E01.mp4", "season").Poster == "" || h.describe("S00E01.mp4", "season").Poster == "" ||
			at(tv.page("/Items?includeItemTypes=Series"), "Items", 0, "PrimaryImageAspectRatio") != 2.0/3 {
			return errors.New("some are missing")
		}
		return nil
	})
	image := func(name, kind string) []byte {
		return tv.want(200, "GET /Items/"+tv.id(name)+"/Images/"+kind+"?width=320", nil)
	}
	onPage := func(address string) []byte { return h.fetch(0, "GET "+address, "Bearer "+h.ana.Token) }
	different := map[string]bool{string(image("Tide", "Primary")): true, string(image("Season 1", "Backdrop")): true}
	for season, episode := range map[string]string{"Season 1": "S01E01.mp4", "Season 2": "S02E01.mp4", "Specials": "S00E01.mp4"} {
		poster := image(season, "Primary")
		different[string(poster)] = true
		equal(t, season+" has the same poster on the page", bytes.Equal(onPage(h.describe(episode, "season").Poster), poster), true)
	}
	equal(t, "different images", len(different), 5)
	equal(t, "the backdrop on the page", bytes.Equal(onPage(h.describe("S01E01.mp4", "season").Backdrop), image("Season 1", "Backdrop")), true)
	equal(t, "a season without a poster has that of the series", bytes.Equal(image("Season 3", "Primary"), image("Tide", "Primary")), true)
}
