package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/tools/mesh"
)

const (
	listLimit    = 10.0 // ms of CPU time
	searchLimit  = 30.0
	growthLimit  = 2.0   // factor for ten times the library
	noticeable   = 1.0   // ms; below this, a factor is noise
	memoryLimit  = 1.1   // factor against the baseline
	processLimit = 300e6 // bytes
	catalogTries = 15
	songsPage    = "/media?kind=audio&audiobook=false&versions=false&limit=100"

	jellyfinFilms = "/jellyfin/Items?Recursive=true&IncludeItemTypes=Movie&Limit=50"
)

// catalogRequests are what the page and apps ask for. SERIES and ALBUM stand for IDs, and KEY for an app's key.
var catalogRequests = []struct {
	name, path string
	limit      float64
}{
	{"Home", "/home", listLimit},
	{"sections with content", "/sections", listLimit},
	{"50 films", "/media?shelf=film&limit=50", listLimit},
	{"50 films, newest first", "/media?shelf=film&limit=50&sort=-created", listLimit},
	{"50 films of a genre", "/media?shelf=film&limit=50&sort=-created&genre=Drama", listLimit},
	{"50 series", "/series?limit=50", listLimit},
	{"one series", "/media?series=SERIES", listLimit},
	{"Continue", "/media?continue=true&limit=50", listLimit},
	{"100 files, longest first", "/media?limit=100&sort=-duration", listLimit},
	{"100 songs", songsPage + "&sort=title", listLimit},
	{"100 songs, longest first", songsPage + "&sort=-duration", listLimit},
	{"100 songs, most played first", songsPage + "&sort=-plays", listLimit},
	{"100 songs at random", songsPage + "&sort=random", listLimit},
	{"100 songs of a genre", songsPage + "&sort=title&genre=Pop", listLimit},
	{"genres", "/genres", listLimit},
	{"50 albums", "/albums?limit=50", listLimit},
	{"50 albums, newest first", "/albums?limit=50&sort=-created", listLimit},
	{"50 albums of a genre", "/albums?limit=50&sort=name&audiobook=false&genre=Pop", listLimit},
	{"50 artists", "/artists?limit=50", listLimit},
	{"one album", "/media?album=ALBUM", listLimit},
	{"Jellyfin: Next Up", "/jellyfin/Shows/NextUp?Limit=20", listLimit},
	{"Jellyfin: Continue Watching", "/jellyfin/UserItems/Resume?Limit=20", listLimit},
	{"Jellyfin: 50 films", jellyfinFilms + "&SortBy=SortName", listLimit},
	{"Jellyfin: 50 unwatched films", jellyfinFilms + "&SortBy=SortName&Filters=IsUnplayed", listLimit},
	{"Jellyfin: 50 films, last played first", jellyfinFilms + "&SortBy=DatePlayed&SortOrder=Descending", listLimit},
	{"Jellyfin: 50 series", "/jellyfin/Items?Recursive=true&IncludeItemTypes=Series&SortBy=SortName&Limit=50", listLimit},
	{"Subsonic: 50 albums at random", "/rest/getAlbumList2?apiKey=KEY&type=random&size=50", listLimit},
	{"Subsonic: 50 albums by year", "/rest/getAlbumList2?apiKey=KEY&type=byYear&fromYear=1980&toYear=1989&size=50", listLimit},
	{"Subsonic: 50 albums of a genre", "/rest/getAlbumList2?apiKey=KEY&type=byGenre&genre=Pop&size=50", listLimit},
	{"Subsonic: 50 albums, most played first", "/rest/getAlbumList2?apiKey=KEY&type=frequent&size=50", listLimit},
	{"Subsonic: 50 songs of a decade at random", "/rest/getRandomSongs?apiKey=KEY&fromYear=1980&toYear=1989&size=50", listLimit},
	{"Subsonic: top songs of an artist", "/rest/getTopSongs?apiKey=KEY&artist=Artist+17", listLimit},
	{"search for a film", "/search?q=" + madeUpName(7), searchLimit},
	{"search for a song", "/search?q=song+000777", searchLimit},
	{"search among all files", "/media?limit=100&sort=-created&q=" + madeUpName(7), searchLimit},
	{"search for a word that every song has", "/search?q=song", searchLimit},
}

// catalogFigures are the results for one library.
type catalogFigures struct {
	cpu       []float64 // ms for each of catalogRequests, medians
	memory    float64   // bytes of live heap
	busy      float64   // bytes of the process right after the requests
	idle      float64   // and some seconds later
	restarted float64   // and when it is idle after a restart, without what the upgrade has left
	settled   time.Duration
}

// catalogPart measures the lists of a library and of one that is a tenth as large, each right after a write.
func catalogPart(ctx context.Context, s settings, out *report) error {
	small, err := measureCatalog(ctx, s, s.program, s.library/10)
	if err != nil {
		return err
	}
	large, err := measureCatalog(ctx, s, s.program, s.library)
	if err != nil {
		return err
	}
	var old catalogFigures
	if s.baseline != "" {
		if old, err = measureCatalog(ctx, s, s.baseline, s.library); err != nil {
			return err
		}
	}
	out.title("CPU time of a request right after a write, with %d songs and %d videos; medians of %d", s.library, s.library/5, catalogTries)
	rows := [][]string{{"", "time", "limit", "verdict", "with a tenth", "factor", "verdict", "baseline"}}
	for i, r := range catalogRequests {
		factor, before := large.cpu[i]/max(small.cpu[i], noticeable), ""
		if s.baseline != "" {
			before = ms(old.cpu[i])
		}
		rows = append(rows, []string{
			r.name, ms(large.cpu[i]), ms(r.limit), out.atMost(large.cpu[i], r.limit), ms(small.cpu[i]), ratio(factor), out.atMost(factor, growthLimit), before,
		})
	}
	out.table(rows)
	out.title("Memory in use after these requests, and the first start with data of format level %d", state.CatalogLevel-1)
	row := []string{
		seconds(large.settled.Seconds()), megabytes(large.busy), megabytes(large.idle), megabytes(large.restarted),
		megabytes(processLimit), out.atMost(large.restarted, processLimit), megabytes(large.memory), "", "", "",
	}
	if s.baseline != "" {
		copy(row[7:], []string{megabytes(old.memory), ratio(large.memory / old.memory), out.atMost(large.memory/old.memory, memoryLimit)})
	}
	out.table([][]string{{"until idle", "process, busy", "idle", "after a restart", "limit", "verdict", "heap", "baseline", "factor", "verdict"}, row})
	return nil
}

func measureCatalog(ctx context.Context, s settings, program string, songs int) (f catalogFigures, err error) {
	m, err := mesh.Start(ctx, mesh.Config{
		Program: program, Nodes: 1, Dir: filepath.Join(s.dir, fmt.Sprint("catalog-", time.Now().UnixNano())), Flags: []string{"--reserve", "64MB"},
		Prepare: func(data string) error { // at a level that the baseline can read
			return populateAt(state.CatalogLevel-1, data, allBytes(), func(p *population) { p.sing(songs); p.film(songs / 5) })
		},
	})
	if err != nil {
		return f, err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	began := time.Now()
	if err := untilIdle(ctx, m.PID(0)); err != nil {
		return f, err
	}
	f.settled = time.Since(began)
	v, err := newViewer(ctx, m.URL(0))
	if err != nil {
		return f, err
	}
	times := make([][]float64, len(catalogRequests))
	for try := range catalogTries { // in rounds, because one garbage collection can outlast all tries of a request
		for i, r := range catalogRequests {
			if err := v.write(ctx, try); err != nil {
				return f, err
			}
			before := exactCPU(m.PID(0))
			if _, err := v.ask(ctx, http.MethodGet, v.ids.Replace(r.path), ""); err != nil {
				return f, err
			}
			times[i] = append(times[i], float64((exactCPU(m.PID(0))-before).Microseconds())/1e3)
		}
	}
	for _, tries := range times {
		f.cpu = append(f.cpu, median(tries))
	}
	if f.busy, err = anonymousMemory(m.PID(0)); err != nil {
		return f, err
	}
	if err := untilIdle(ctx, m.PID(0)); err != nil {
		return f, err
	}
	if f.idle, err = anonymousMemory(m.PID(0)); err != nil {
		return f, err
	}
	if f.memory, err = v.liveHeap(ctx); err != nil {
		return f, err
	}
	if err := errors.Join(m.End(0), m.Restart(0), m.Ready(ctx, 0), untilIdle(ctx, m.PID(0))); err != nil {
		return f, err
	}
	for _, r := range catalogRequests { // some indexes are built when they are first needed
		if _, err := v.ask(ctx, http.MethodGet, v.ids.Replace(r.path), ""); err != nil {
			return f, err
		}
	}
	if err := untilIdle(ctx, m.PID(0)); err != nil {
		return f, err
	}
	f.restarted, err = anonymousMemory(m.PID(0))
	return f, err
}

// untilIdle waits until a process has used under a tenth of a core for longer than a node waits to raise the format level.
func untilIdle(ctx context.Context, pid int) error {
	for quiet := 0; quiet < 8 && ctx.Err() == nil; quiet++ {
		before := exactCPU(pid)
		if retry.Sleep(ctx, time.Second); exactCPU(pid)-before > time.Second/10 {
			quiet = -1
		}
	}
	return ctx.Err()
}

// A viewer uses the library with the page and with a Jellyfin app.
type viewer struct {
	client *httpapi.Client
	app    string // the app's Authorization header
	ids    *strings.Replacer
	writes int
}

func newViewer(ctx context.Context, base string) (*viewer, error) {
	v := &viewer{client: &httpapi.Client{Base: base}, app: `MediaBrowser Client="bench", Device="bench", DeviceId="bench", Version="1"`}
	if _, err := v.client.Login(ctx, stateUser, statePassword); err != nil {
		return nil, err
	}
	made, err := v.client.AddApp(ctx, httpapi.NewApp{Name: "bench"})
	if err != nil {
		return nil, err
	}
	var told struct {
		AccessToken    string
		Series, Albums []struct{ ID string }
	}
	for _, step := range [][3]string{
		{http.MethodPatch, "/settings", `{"jellyfin": true}`},
		{http.MethodPost, "/jellyfin/Users/AuthenticateByName", fmt.Sprintf(`{"Username": %q, "Pw": %q}`, stateUser, made.Password)},
		{http.MethodGet, "/series?limit=1"}, {http.MethodGet, "/albums?limit=1"},
	} {
		text, err := v.ask(ctx, step[0], step[1], step[2])
		if err == nil {
			err = json.Unmarshal(text, &told)
		}
		if err != nil {
			return nil, err
		}
	}
	if len(told.Series) == 0 || len(told.Albums) == 0 {
		return nil, errors.New("the library has no series or no album")
	}
	v.app += fmt.Sprintf(", Token=%q", told.AccessToken)
	v.ids = strings.NewReplacer("SERIES", told.Series[0].ID, "ALBUM", told.Albums[0].ID, "KEY", made.Key)
	return v, nil
}

func (v *viewer) ask(ctx context.Context, method, path, body string) ([]byte, error) {
	header := http.Header{"Authorization": {"Bearer " + v.client.Token}, "Content-Type": {"application/json"}}
	if strings.HasPrefix(path, "/jellyfin/") {
		header.Set("Authorization", v.app)
	}
	return request{method, v.client.Base + path, body, header}.answer(ctx)
}

// write edits a song, a film or an episode, in turn.
func (v *viewer) write(ctx context.Context, try int) error {
	v.writes++
	id := long([]string{"m", "film", "episode"}[try%3], try)
	_, err := v.ask(ctx, http.MethodPatch, "/media/"+id, fmt.Sprintf(`{"tags": {"title": "Edit %d"}}`, v.writes))
	return err
}

var heapInUse = regexp.MustCompile(`# HeapAlloc = (\d+)`)

// liveHeap returns the bytes that the node keeps after a garbage collection.
func (v *viewer) liveHeap(ctx context.Context) (float64, error) {
	text, err := v.ask(ctx, http.MethodGet, "/debug/pprof/heap?gc=1&debug=1", "")
	found := heapInUse.FindSubmatch(text)
	if err != nil || found == nil {
		return 0, errors.Join(errors.New("the node does not tell the size of its heap"), err)
	}
	return strconv.ParseFloat(string(found[1]), 64)
}
