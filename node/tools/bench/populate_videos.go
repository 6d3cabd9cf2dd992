package main

import (
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
)

// madeUpName returns a word of six letters that is different for each n below a million.
func madeUpName(n int) string {
	const consonants, vowels = "bcdfghjklmnprstvwxyz", "aeiou"
	var name []byte
	for n = n * 7919 % 1_000_000; len(name) < 6; n /= 100 {
		name = append(name, consonants[n%100/5], vowels[n%5])
	}
	return strings.ToUpper(string(name[:1])) + string(name[1:])
}

// film gives the user of [population.sing] so many videos: a fifth are films, and the others series of 40 episodes.
// Each film and series has an .nfo file and a poster. The user has begun some of them, and played some songs, a few of them often.
func (p *population) film(videos int) {
	const perSeason, perSeries, begun, playedSongs = 10, 40, 20, 500
	user, files := state.UserID(long("u", 0)), 0
	p.do(state.ChangeUser{User: user, Role: new(state.Admin), At: p.at}) // to allow Jellyfin apps
	add := func(id, where string, c state.Content) {
		p.do(state.AddMedia{ID: state.MediaID(id), Owner: user, Name: path.Base(where), Place: where, Content: c, At: p.at})
	}
	next := func() state.Content {
		files++
		c := content(files)
		c.Blob.SHA256[0]++ // unlike that of any song
		c.Tags, c.Duration = "", c.Duration+float64(files*7919%20_000)/100
		return c
	}
	describe := func(folder, kind string, n int) {
		tags := map[string]string{"nfo_kind": kind, "title": madeUpName(n), "date": strconv.Itoa(1960 + n%60), "genre": "Drama", "age_rating": "PG"}
		add(long("nfo", n), folder+"/"+kind+".nfo", state.Content{Blob: next().Blob, Kind: state.Sidecar, Type: "text/plain", Tags: state.TagsOf(tags)})
		add(long("poster", n), folder+"/poster.jpg", state.Content{Blob: next().Blob, Kind: state.Sidecar, Type: "image/jpeg"})
	}
	for n := range differentBytes { // the videos inherit this, so that no intros are searched meanwhile
		p.do(state.SetFingerprint{Blob: content(n).Blob.Ref})
	}
	films := videos / 5
	for n := range films {
		name := fmt.Sprintf("%s (%d)", madeUpName(n), 1960+n%60)
		add(long("film", n), "Films/"+name+"/"+name+".mp4", next())
		describe("Films/"+name, "movie", n)
	}
	for n := range videos - films {
		series, season := madeUpName(films+n/perSeries), 1+n%perSeries/perSeason
		add(long("episode", n), fmt.Sprintf("Series/%s/Season %02d/%[1]s S%02[2]dE%02[3]d.mp4", series, season, 1+n%perSeason), next())
		if n%perSeries == 0 {
			describe("Series/"+series, "tvshow", films+n/perSeries)
		}
	}
	var watched state.SetPositions
	for n := range begun {
		at := p.at.Add(-time.Duration(n) * time.Hour)
		watched.Positions = append(watched.Positions,
			state.Position{User: user, Media: state.MediaID(long("film", n)), Seconds: 600, At: at},
			state.Position{User: user, Media: state.MediaID(long("episode", n*perSeries)), Seen: true, At: at})
	}
	var heard state.AddPlays
	for n := range playedSongs {
		play := state.Play{User: user, Media: state.MediaID(long("m", n)), At: p.at.Unix() - int64(n)*600, Count: playedSongs / (n + 1)}
		heard.Plays = append(heard.Plays, play)
	}
	p.do(watched)
	p.do(heard)
}
