package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/chromedp/chromedp"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/tools/browser"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const (
	pageSongs    = 10_000
	pageFilms    = 500
	pageSeries   = 40  // of 20 episodes
	pageJingles  = 50  // different sounds among them
	pageUploads  = 100 // songs that come meanwhile
	jingleLength = 5.0 // seconds
)

// pageStep is something that a person does, as a script that tells how many
// milliseconds it took until the browser showed it.
type pageStep struct {
	name   string
	limit  float64 // ms; of scrolling: pictures a second, at least
	rounds int
	script string // %d is the round
}

// shown is a script's part that waits until what was changed is on the screen.
const shown = `await new Promise(requestAnimationFrame); await new Promise((done) => { const {port1, port2} = new MessageChannel(); port1.onmessage = done; port2.postMessage(0); });`

var pageSteps = []pageStep{
	{"press play until there is sound", 100, 10, `
		const button = document.querySelectorAll('#library .item:not(.playing) [data-action=play]')[%d];
		const sound = new Promise((done) => document.addEventListener('playing', done, {capture: true, once: true}));
		const began = performance.now(); button.click(); await sound; return performance.now() - began;`},
	{"of that, what the browser takes for a bare <audio>", 100, 10, `
		const {items} = await (await fetch('/media?kind=audio&limit=1&q=song+' + (5000 + %d))).json();
		const audio = new Audio('/media/' + items[0].id);
		const sound = new Promise((done) => audio.addEventListener('playing', done, {once: true}));
		const began = performance.now(); audio.play(); await sound; const took = performance.now() - began;
		audio.pause(); return took;`},
	{"tick a box", 100, 20, `
		const box = document.querySelectorAll('#library .item-check')[%d %% 8];
		const began = performance.now(); box.click(); ` + shown + ` return performance.now() - began;`},
	{"type into the search until it is answered", 150, 10, `
		const search = document.querySelector('#library-search'), n = 1000 + 7 * %d;
		const there = () => {
			const names = document.querySelectorAll('#library .item-name');
			return names.length === 1 && names[0].textContent === 'Song ' + (n %% 10 + 1) + ' of ' + Math.floor(n / 10);
		};
		const began = performance.now();
		search.value = 'song 0' + n; search.dispatchEvent(new Event('input', {bubbles: true}));
		while (!there()) await new Promise(requestAnimationFrame);
		` + shown + ` return performance.now() - began;`},
}

const scrolling = `(async () => {
	const search = document.querySelector('#library-search');
	search.value = ''; search.dispatchEvent(new Event('input', {bubbles: true}));
	while (document.querySelectorAll('#library .item').length < 10) await new Promise(requestAnimationFrame);
	const began = performance.now();
	let pictures = 0;
	while (performance.now() - began < 5000) { scrollBy(0, 60); await new Promise(requestAnimationFrame); pictures++; }
	return pictures / 5;
})()`

// pagePart measures the page in a browser.
func pagePart(ctx context.Context, s settings, out *report) error {
	if err := firstComparison(ctx, s, out); err != nil {
		return err
	}
	if err := spacePart(ctx, s, out); err != nil {
		return err
	}
	return largeLibraryPage(ctx, s, out)
}

// largeLibraryPage measures the page of a large library, while others upload.
func largeLibraryPage(ctx context.Context, s settings, out *report) (err error) {
	chunks, contents := jingles()
	m, _, err := s.startPopulated(ctx, mesh.Config{Dir: filepath.Join(s.dir, "page")}, chunks, func(p *population) { p.collect(contents) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	client := m.user.Client
	if err := mesh.Looked(ctx, client, httpapi.MediaQuery{Kind: "audio", Limit: pageJingles},
		func(m httpapi.Media) bool { return m.Waveform != "" }); err != nil {
		return err
	}
	var first []float64
	files := 0
	for range 3 {
		took, n, err := browser.FirstVisit(ctx, m.URL(0), browser.Line{Megabits: 1.5, Latency: 300 * time.Millisecond},
			`document.querySelector('#login-user')?.checkVisibility()`)
		if err != nil {
			return err
		}
		first, files = append(first, float64(took.Milliseconds())), n
	}
	page, err := browser.Open(ctx, m.URL(0), stateUser, statePassword, 1440, 900)
	if err != nil {
		return err
	}
	defer page.Close()

	uploading, stop := context.WithCancel(ctx)
	defer stop()
	uploaded := make(chan error, 1)
	sent := 0
	go func() { uploaded <- sendSongs(uploading, client, &sent) }()
	rows := [][]string{{"", "median", "longest", "limit", "verdict"}}
	row := func(name string, took []float64, limit float64) {
		rows = append(rows, []string{name, ms(quantile(took, 0.5)), ms(quantile(took, 1)), ms(limit), out.atMost(quantile(took, 0.5), limit)})
	}
	row(fmt.Sprintf("first visit at 1.5 Mb/s and 300 ms until one can sign in, %d files", files), first, 4000)
	for _, view := range []struct{ name, card string }{{"films", ".card-item"}, {"series", ".collection"}, {"songs", ".item"}} {
		var opened []float64
		for range 5 {
			began := time.Now()
			if err := page.Do(chromedp.Navigate(m.URL(0) + "/app/library?show=" + view.name)); err != nil {
				return err
			}
			if err := page.Until(fmt.Sprintf(`document.querySelectorAll('#library %s').length > 5`, view.card)); err != nil {
				return err
			}
			opened = append(opened, took(began))
		}
		row("open the page until "+view.name+" are there", opened, 1000)
	}
	for _, step := range pageSteps {
		var all []float64
		for n := range step.rounds {
			one, err := browser.Tell[float64](page, fmt.Sprintf(`Promise.race([(async () => {`+step.script+
				`})(), new Promise((_, fail) => setTimeout(() => fail(new Error('it never came; the page shows ' + document.querySelector('#main').innerText.slice(0, 500))), 20000))])`, n))
			if err != nil {
				return fmt.Errorf("%s: %w", step.name, err)
			}
			all = append(all, one)
		}
		row(step.name, all, step.limit)
	}
	rate, err := browser.Tell[float64](page, scrolling)
	if err != nil {
		return err
	}
	stop()
	if err := <-uploaded; err != nil && ctx.Err() == nil && !errors.Is(err, context.Canceled) {
		return err
	}
	out.title("The page with %d songs, %d films and %d series, while %d songs were uploaded", pageSongs, pageFilms, pageSeries, sent)
	out.table(rows)
	out.title("Scrolling")
	out.table([][]string{{"pictures a second", "limit", "verdict"}, {fmt.Sprintf("%.0f", rate), "50", out.atLeast(rate, 50)}})
	return nil
}

// sendSongs sends songs one after another, as malla put does.
func sendSongs(ctx context.Context, c *httpapi.Client, sent *int) error {
	for ; *sent < pageUploads; *sent++ {
		song := testmedia.Jingle(10_000+*sent, jingleLength)
		if _, err := c.UploadFile(ctx, httpapi.File{Name: fmt.Sprintf("new %d.wav", *sent), Body: bytes.NewReader(song), Size: int64(len(song))}); err != nil {
			return err
		}
	}
	return nil
}

// jingles are short songs, as chunks and as the state knows them.
func jingles() (chunks [][]byte, contents []state.Content) {
	for n := range pageJingles {
		song := testmedia.Jingle(n, jingleLength)
		m := blobs.Manifest{Size: int64(len(song)), SHA256: blobs.RefOf(song), Chunks: []blobs.Ref{blobs.RefOf(song)}}
		chunks = append(chunks, song, m.Encode())
		contents = append(contents, state.Content{
			Blob: m.Blob(), Type: "audio/wav", Kind: "audio", Duration: jingleLength, Container: "wav",
			Streams: state.StreamsOf(state.Stream{
				Type:       "audio",
				Codec:      "pcm_s16le",
				PixFmt:     "s16",
				Channels:   1,
				SampleRate: testmedia.NoiseRate / 2,
				Layout:     "mono",
				Duration:   jingleLength,
				Default:    true,
			}),
		})
	}
	return chunks, contents
}

// collect gives a user albums of ten songs, films and series.
func (p *population) collect(contents []state.Content) {
	p.do(state.AddUser{ID: "u", Name: stateUser, Password: benchHash(), At: p.at})
	for n := range pageSongs {
		content := contents[n%len(contents)]
		album, track := n/10, n%10+1
		content.Tags = state.TagsOf(map[string]string{
			"title":  fmt.Sprintf("Song %d of %d", track, album),
			"artist": fmt.Sprint("Artist ", album/5),
			"album":  fmt.Sprint("Album ", album),
			"track":  fmt.Sprint(track),
		})
		p.do(state.AddMedia{
			ID:      state.MediaID(long("m", n)),
			Owner:   "u",
			Name:    fmt.Sprintf("song %05d.wav", n),
			Content: content,
			At:      p.at.Add(time.Duration(n) * time.Millisecond),
		})
	}
	film := func(id, name string) {
		content := contents[0]
		content.Kind, content.Tags = "video", ""
		p.do(state.AddMedia{ID: state.MediaID(id), Owner: "u", Name: name, Content: content, At: p.at.Add(-time.Hour)})
	}
	for n := range pageFilms {
		film(long("f", n), fmt.Sprintf("Film %03d (%d) 1080p.mkv", n, 1950+n%70))
	}
	for n := range pageSeries {
		for e := range 20 {
			film(long("e", 20*n+e), fmt.Sprintf("Series %02d - S%02dE%02d.mkv", n, 1+e/10, 1+e%10))
		}
	}
}
