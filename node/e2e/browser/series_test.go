package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/png"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// Episodes are a series by their folders. Behind the last of a season the next season goes on,
// wherever it was begun.
func TestSeriesInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	film := uprightFilm(t)
	for _, path := range []string{"TV/Dark/Season 1/S01E01.mp4", "TV/Dark/Season 1/S01E02 - Lies.mp4", "TV/Dark/Season 2/S02E01.mp4", "Heat (1995).mp4", "VID_20260711_183011.mp4"} {
		name := path[bytes.LastIndexByte([]byte(path), '/')+1:]
		if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: name, Path: path, Body: bytes.NewReader(film), Size: int64(len(film))}); err != nil {
			t.Fatal(err)
		}
	}
	playing := func(want string) {
		t.Helper()
		nodetest.Eventually(t, "it plays "+want, func() error {
			if got := eval[string](t, page, `document.getElementById('video-title')?.textContent ?? ''`); got != want {
				return fmt.Errorf("%q plays", got)
			}
			return nil
		})
	}
	do(t, page, "look at the films", click(shelf("films")), present(`#library [data-name="Heat (1995).mp4"]`), absent(`#library [data-name="S02E01.mp4"]`), absent(`#library [data-name^="VID"]`))
	do(t, page, "open a series", click(shelf("series")), click(`[data-collection="Dark"] a`), click(in("S01E02 - Lies.mp4", "play")))
	playing("Dark · S1 E2 · Lies")
	shows(t, page, "#video-player")
	eval[bool](t, page, `document.querySelector('#video-player').currentTime = 7.5, true`)
	playing("Dark · S2 E1")
	do(t, page, "see what is new", click("#video-close"), to("recent"), present(`#recent-series [data-collection="Dark"]`), present(`#recent-films [data-name="Heat (1995).mp4"]`), present(`#recent-own [data-name^="VID"]`))
	var poster bytes.Buffer
	if err := png.Encode(&poster, image.NewGray(image.Rect(0, 0, 40, 60))); err != nil {
		t.Fatal(err)
	}
	do(t, page, "choose a poster", click(shelf("films")), click(in("Heat (1995).mp4", "more")), click(`#menu [data-action="picture"]`),
		chromedp.SetUploadFiles(chromedp.CSS("#picture-input"), []string{nodetest.File(t, "mine.png", poster.Bytes())}))
	nodetest.Eventually(t, "it lies beside the film", func() error {
		files, err := ana.Tree(t.Context(), "")
		if !slices.ContainsFunc(files, func(f httpapi.PlacedFile) bool { return f.Path == "Heat (1995)-poster.png" }) {
			return fmt.Errorf("there are %+v, %v", files, err)
		}
		return nil
	})
	do(t, page, "correct its name", click(shelf("series")), click(`[data-collection="Dark"] a`), click(`#collection [data-action="more"]`), click(`#menu [data-action="edit"]`),
		chromedp.SetValue(chromedp.CSS("#sheet-series"), "Darkness"), click(confirm), hidden("#sheet"), click(shelf("series")), present(`[data-collection="Darkness"]`), absent(`[data-collection="Dark"]`))
	skipsIntro(t, page, ana)
	noComplaints(t, page)
}

// skipsIntro skips chapters with the mouse and with Enter, and then turns the button off.
func skipsIntro(t *testing.T, page context.Context, ana *httpapi.Client) {
	chapters := ";FFMETADATA1\n"
	for i, title := range []string{"Intro", "Recap", "Credits"} {
		chapters += fmt.Sprintf("[CHAPTER]\nTIMEBASE=1/1\nSTART=%d\nEND=%d\ntitle=%s\n", 150*i, 150*i+150, title) // longer than the test waits
	}
	e2e.Put(t, ana, "Tide (2020).mp4", e2e.Encode(t, "tide.mp4", "-f", "lavfi", "-i", "color=teal:s=64x36:r=1:d=450",
		"-i", nodetest.File(t, "chapters.txt", []byte(chapters)), "-pix_fmt", "yuv420p", "-g", "10"))
	const label = `document.querySelector('#video-skip')?.textContent ?? ''`
	do(t, page, "play a film with chapters", click(shelf("films")), click(in("Tide (2020).mp4", "play")))
	becomes(t, page, "the intro can be skipped", label, "Skip intro")
	do(t, page, "skip it in full screen", chromedp.KeyEvent("f"), present(":fullscreen"), click("#video-skip"))
	becomes(t, page, "the recap follows", label, "Skip recap")
	do(t, page, "press OK on a remote control", chromedp.KeyEvent(kb.Enter))
	becomes(t, page, "the credits follow", label, "Skip credits")
	do(t, page, "turn the button off", click("#video-size"), to("playing"), click("#skip-button"), click("#video-size"), present(".watching"), absent("#video-skip"))
}

// Subtitles that are brought while a film plays are those of that film, and stay beside it.
func TestOnesOwnSubtitlesInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	film := uprightFilm(t)
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "Heat.mp4", Path: "Films/Heat.mp4", Body: bytes.NewReader(film), Size: int64(len(film))}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "play a film", click(shelf("films")), click(in("Heat.mp4", "play")))
	shows(t, page, "#video-player")
	text := nodetest.File(t, "from somewhere.fr.srt", []byte("1\n00:00:00,000 --> 00:00:09,000\nBonjour\n"))
	do(t, page, "bring subtitles", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{text}))
	const shown = `JSON.stringify([...document.querySelector('#video-player').textTracks].filter((t) => t.mode === 'showing').flatMap((t) => [...t.cues ?? []].map((cue) => [cue.startTime, cue.text])))`
	says := func(want string) {
		t.Helper()
		nodetest.Eventually(t, "the subtitles are "+want, func() error {
			if got := eval[string](t, page, shown); got != want {
				return fmt.Errorf("they are %s", got)
			}
			return nil
		})
	}
	says(`[[0,"Bonjour"]]`)
	do(t, page, "have them later", click("#languages-toggle"), chromedp.SetValue(chromedp.CSS("#choice-delay"), "2"))
	eval[bool](t, page, `document.querySelector('#choice-delay').dispatchEvent(new Event('change', {bubbles: true}))`)
	says(`[[2,"Bonjour"]]`)
	if files, err := ana.Tree(t.Context(), "Films"); err != nil || len(files) != 2 || files[0].Path != "Films/Heat.fr.srt" && files[1].Path != "Films/Heat.fr.srt" {
		t.Errorf("the folder has %+v, %v", files, err)
	}
	noComplaints(t, page)
}

// An audio file named after a film is one of the film's languages.
func TestExternalAudioInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Put(t, ana, "Films/Heat.mp4", e2e.Generated(t, "long.mp4"))
	e2e.Put(t, ana, "Films/Heat.de.ac3", e2e.Tone(t, "Heat.de.ac3", 10))
	eval[bool](t, page, `performance.setResourceTimingBufferSize(5000), addEventListener('playing', ({target}) => { target.loop = true; }, true), true`) // it is short
	do(t, page, "play the film", click(shelf("films")), click(in("Heat.mp4", "play")))
	moves(t, page, "#video-player")
	do(t, page, "open its choices", click("#languages-toggle"), visible("#choice-sound"))
	becomes(t, page, "German is offered", `document.querySelector('#choice-sound option:last-child').textContent`, "German")
	eval[bool](t, page, `(list => { list.selectedIndex = 1; return list.dispatchEvent(new Event('change', {bubbles: true})); })(document.querySelector('#choice-sound'))`)
	isTrue(t, page, "it is loaded", `performance.getEntriesByType('resource').some(({name, responseStatus}) => /hls\/d-\w+\/.*m4s/.test(name) && responseStatus === 200)`)
	moves(t, page, "#video-player")
	noComplaints(t, page)
}

// A book continues in the chapter that was played last, and a film in several files with its next
// file, also while songs are shuffled.
func TestStoriesKeepTheirOrderInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	for n := range 6 {
		e2e.Put(t, ana, fmt.Sprintf("Audiobooks/Salt/%d.wav", n+1), e2e.Encode(t, "part.wav", "-f", "lavfi", "-i", fmt.Sprintf("sine=r=8000:d=%d", 90+n)))
	}
	for n, colour := range []string{"red", "green", "blue"} {
		data := e2e.Encode(t, "part.mp4", "-f", "lavfi", "-i", "color="+colour+":s=32x32:r=1:d=610", "-pix_fmt", "yuv420p")
		e2e.Put(t, ana, fmt.Sprintf("Films/Heat (1995)/Heat (1995) CD%d.mp4", n+1), data)
	}
	if err := ana.SetPosition(t.Context(), "3.wav", httpapi.Progressed{Seconds: new(40.0)}); err != nil {
		t.Fatal(err)
	}
	open := func(show string) {
		t.Helper()
		eval[bool](t, page, `localStorage.setItem('malla.shuffle', 'yes'), addEventListener('pagehide', () => sessionStorage.clear()), true`)
		do(t, page, "open "+show, chromedp.Navigate(nd.URL()+"/app/library?show="+show), visible("#app-view"))
		eval[bool](t, page, listen)
	}
	const queue = `[...document.querySelectorAll('#tracks [data-track]')].map((one) => one.dataset.track[0]).join('')`
	for show, presses := range map[string][]chromedp.Action[chromedp.Void]{
		"home":  {click(`#continue [data-action="play"]`)},
		"books": {click(collection("Salt")), click(`#collection [data-action="play"]`)},
	} {
		open(show)
		eval[bool](t, page, `addEventListener('playing', ({target}) => target.pause(), true), true`)
		do(t, page, "continue the book", append(presses, click("#playlist-toggle"))...)
		plays(t, page, "3.wav")
		becomes(t, page, "the chapters are in order", queue, "123456")
	}

	open("films")
	eval[bool](t, page, `window.seen = new Set(), addEventListener('playing', ({target}) => { seen.add(document.querySelector('#audio-title').title); target.currentTime = Math.max(target.currentTime, 609.5); }, true), true`)
	do(t, page, "select the film on its page", click(`#library [data-action="open"]`), click(`#collection [data-action="more"]`), click(of("select")), click("#selection-clear"))
	do(t, page, "play it", click(`#collection [data-action="play"]`))
	becomes(t, page, "all its files play", `[...seen].join()`, "Heat (1995) CD1.mp4,Heat (1995) CD2.mp4,Heat (1995) CD3.mp4")
	noComplaints(t, page)
}

func TestSeriesRatingErrorIsTranslatedInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	episode := e2e.Put(t, ana, "Sea/Sea S01E01.mp4", e2e.Encode(t, "sea.mp4", "-f", "lavfi", "-i", "testsrc2=s=160x90:r=5:d=2"))
	do(t, page, "speak Spanish", click(link("settings")), click(`#settings [data-choice="es"]`), present(`html[lang="es"]`))
	do(t, page, "enter an unknown rating", chromedp.Navigate(nd.PageURL()+"/app/library?series="+episode.SeriesID),
		click(`#collection [data-action="more"]`), click(`#menu [data-action="edit"]`),
		chromedp.SetValue(chromedp.CSS("#sheet-age_rating"), "scary"), click(confirm))
	becomes(t, page, "the error is in Spanish", `document.querySelector('#sheet [role="alert"]')?.textContent.split('.')[0] ?? ''`,
		"Clasificación por edad desconocida")
}
