package catalog

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// entries describes the films and episodes, with the names of their files.
func (c *collection) entries() string {
	var all []string
	for e := range For(c.View(), "u1", state.Mine).All(Sort{}, naming.Film, naming.Episode) {
		var names []string
		for _, video := range e.Videos {
			names = append(names, video.FileName())
		}
		all = append(all, strings.Join(names, " + "))
	}
	return strings.Join(all, "; ")
}

func TestEntriesGroupVersionsAndParts(t *testing.T) {
	for want, files := range map[string][]string{
		"Up (2001) - 1080p.mkv + Up (2001) - 720p.mkv":     {"Up/Up (2001) - 1080p.mkv", "Up/Up (2001) - 720p.mkv"},
		"Up (2001) cd1.mkv + Up (2001) cd2.mkv":            {"Up/Up (2001) cd2.mkv", "Up/Up (2001) cd1.mkv"},
		"Up (2001).mkv; Up (2021).mkv":                     {"Up (2021).mkv", "Up (2001).mkv"},
		"Sea S01E01.mkv + Sea S01E01 720p.mkv":             {"Sea/Sea S01E01.mkv", "Sea/Sea S01E01 720p.mkv"},
		"Sea S01E01.mkv; Sea S01E02.mkv":                   {"Sea/Sea S01E02.mkv", "Sea/Sea S01E01.mkv"},
		"Italy 2019 - Pisa.mkv; Italy 2019 - Rome.mkv":     {"Videos/Italy 2019 - Pisa.mkv", "Videos/Italy 2019 - Rome.mkv"},
		"Cup 2018 Peru 720p.mkv; Cup 2018 Spain 1080p.mkv": {"Cup 2018 Peru 720p.mkv", "Cup 2018 Spain 1080p.mkv"},
		"Up (2001).mkv + Up (2001) - Final Cut.mkv":        {"Up (2001).mkv", "Up (2001) - Final Cut.mkv"},
		"Up (2001).mkv + Up (2001) - Phone.mkv":            {"Up (2001)/Up (2001).mkv", "Up (2001)/Up (2001) - Phone.mkv"},
		"The Office S01E01.mkv; The Office S01E01.mkv":     {"Office UK/The Office S01E01.mkv", "Office US/The Office S01E01.mkv"},
		"Up (2001).mkv + Up (2001) - iPad.mkv":             {"Up (2001).mkv", "Tablet/Up (2001) - iPad.mkv"},
		"Talk.mkv; Talk.mkv":                               {"Monday/Talk.mkv", "Friday/Talk.mkv"},
	} {
		if got := collect(t, files...).entries(); got != want {
			t.Errorf("%q: got %q, want %q", files, got, want)
		}
	}
}

func TestEntriesFollowAPartThatComesAndGoes(t *testing.T) {
	c := collect(t, "Long (1999)/Long (1999) cd1.mkv")
	alone := c.entries()
	second := c.add("Long (1999)/Long (1999) cd2.mkv")
	both := c.entries()
	c.Must(t, state.RemoveMedia{Owner: "u1", ID: second.ID})
	if both != alone+" + Long (1999) cd2.mkv" || c.entries() != alone {
		t.Errorf("got %q, then %q, then %q, want the second part only in between", alone, both, c.entries())
	}
}

func TestEntriesOfAChannelFormOneSeries(t *testing.T) {
	c := collect(t, "Channels/Diary/tvshow.nfo=<tvshow><title>Diary</title></tvshow>")
	for _, year := range []int{2023, 2024} {
		stem := fmt.Sprintf("Channels/Diary/Season %d/s%[1]d.e031701 - A bench", year)
		c.add(stem + ".mp4")
		c.add(fmt.Sprintf("%s.nfo=<episodedetails><season>%d</season><episode>31701</episode><year>%[2]d</year></episodedetails>", stem, year))
	}
	series := slices.Collect(For(c.View(), "u1", state.Mine).All(Sort{}, Series))
	if len(series) != 1 || !slices.Equal(series[0].Seasons(), []int{2023, 2024}) || series[0].Main().Episode != 31701 {
		t.Errorf("got %d series, the first with the seasons %v, want one with 2023 and 2024", len(series), series[0].Seasons())
	}
}

func TestCatalogStaysWhileNoVideoChanges(t *testing.T) {
	c := collect(t, "Sea/Sea S01E01.mkv")
	before := Of(c.View())
	song := c.add("Soup/1.mp3")
	c.Must(t, state.EditMedia{Owner: "u1", ID: song.ID, Tags: map[string]*string{"title": new("Rain")}})
	if Of(c.View()) != before {
		t.Error("got another catalog, want the same")
	}
}

func TestEntriesKeepAnExcerptApart(t *testing.T) {
	c := collect(t)
	film := c.add("Fly (1986) - Extended.mkv")
	add := state.AddMedia{ID: "excerpt", Owner: "u1", Name: "Fly (1986) - Extended_converted.mp4", Content: film.Content}
	add.Content.Duration = 3
	add.Content.Blob.SHA256[0]++
	c.Must(t, add)
	c.Must(t, state.SetOriginals{Items: []state.Converted{{ID: add.ID, From: film.ID}}})
	if got, want := c.entries(), film.Name+"; "+add.Name; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCorrectedSeriesAppliesToNewEpisodes(t *testing.T) {
	c := collect(t)
	episodes := []*state.Media{c.add("TV/Sea/Season 1/Sea S01E01.mkv"), c.add("TV/Sea/Season 5/Sea S05E01.mkv")}
	for i, want := range []string{"", "2005"} {
		c.Must(t, state.EditMedia{Owner: "u1", ID: episodes[i].ID, Tags: map[string]*string{"date": new("2005")}})
		for _, where := range []string{"TV/Sea/Sea S02E01.mkv", "TV/Sea/Season 2/Sea S02E01.mkv"} {
			if got := Corrected(c.View(), "u1", where).Get("date"); got != want {
				t.Errorf("%s after %d edits: got the year %q, want %q", where, i+1, got, want)
			}
		}
	}
}

func TestEntriesKeepVideosOfSimilarLengthApart(t *testing.T) {
	for one, other := range map[string]string{
		"Final (2017)/Final (2017) - First Half.mkv": "Final (2017)/Final (2017) - Second Half.mkv",
		"Italy 2019/Italy 2019.mkv":                  "Italy 2019/Italy 2019 - Pisa.mkv",
		"Anna/Dance Show 2019.mkv":                   "Ben/Dance Show 2019.mkv",
		"Anna/School Play 2019.mkv":                  "Ben/School Play 2019 4K.mkv",
	} {
		c := collect(t)
		add := state.AddMedia{ID: "other", Owner: "u1", Name: path.Base(other), Place: other, Content: c.add(one).Content}
		add.Content.Duration += 10
		add.Content.Blob.SHA256[0]++
		c.Must(t, add)
		if got := c.entries(); !strings.Contains(got, "; ") {
			t.Errorf("got %q, want two films", got)
		}
	}
}
