package browser_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/node/e2e"
	"malla/node/nodetest/suite"
)

// choose takes one of what the player offers.
func choose(t *testing.T, page context.Context, what, value string) {
	t.Helper()
	isTrue(t, page, "there is "+value, fmt.Sprintf(`(select => Boolean(select && [...select.options].some(({value}) => value === %q) && (select.value = %[1]q, select.dispatchEvent(new Event('change', {bubbles: true})))))(document.querySelector('#choice-%[2]s'))`, value, what))
}

// TestListeningInABrowser hears a book until the listener sleeps, then songs and a film.
func TestListeningInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Upload(t, ana, "book.mp3", e2e.Tone(t, "book.mp3", 90, "genre=Audiobook"))
	do(t, page, "hear a book", click(in("book.mp3", "play")))
	moves(t, page, "#audio-player")
	do(t, page, "go on by 30 seconds", click("#audio-on"))
	isTrue(t, page, "it did", `document.querySelector('#audio-player').currentTime > 30`)
	do(t, page, "go back", click("#audio-back"))
	isTrue(t, page, "it did", `document.querySelector('#audio-player').currentTime < 30`)

	// The clock of the page goes on by a quarter of an hour less the last seconds.
	choose(t, page, "sleep", "15")
	eval[bool](t, page, `(now => { Date.now = () => now() + (15 * 60 - 8) * 1000; return true; })(Date.now.bind(Date))`)
	isTrue(t, page, "it fades out", `(({volume, paused}) => !paused && volume > 0 && volume < 0.3)(document.querySelector('#audio-player'))`)
	eval[bool](t, page, `(now => { Date.now = () => now() + 8000; return true; })(Date.now)`)
	isTrue(t, page, "it is silent, and as loud as before when it goes on", `(({volume, paused}) => paused && volume === 0.8)(document.querySelector('#audio-player'))`)

	e2e.Upload(t, ana, "loud.mp3", e2e.Tone(t, "loud.mp3", 60, "title=Loud", "album=One", "artist=Malla", "REPLAYGAIN_TRACK_GAIN=-6.02 dB", "REPLAYGAIN_TRACK_PEAK=0.9"))
	do(t, page, "hear a loud song", click(in("loud.mp3", "play")))
	isTrue(t, page, "it is half as loud", `[...document.querySelectorAll('audio')].some(({volume, paused}) => !paused && Math.abs(volume - 0.4) < 0.01)`)
	do(t, page, "hear it as it was made", to("playing"), click("#loudness"))
	isTrue(t, page, "it is loud", `[...document.querySelectorAll('audio')].some(({volume, paused}) => !paused && volume === 0.8)`)
	do(t, page, "go to its album", click(`#audio-title a`), visible("#collection"), visible(in("loud.mp3", "play")))

	e2e.Upload(t, ana, "film.mkv", e2e.OldFilm(t, 10))
	do(t, page, "see a film", click(shelf("films")), click(in("film.mkv", "play")))
	moves(t, page, "#video-player")
	isTrue(t, page, "its sounds have names", `[...document.querySelectorAll('#choice-sound option')].map((one) => one.textContent).join() === 'English,Spanish – Commentary'`)
	noComplaints(t, page)
	do(t, page, "load the page anew", chromedp.Reload(), visible("#video-on"))
	eval[bool](t, page, listen)
	isTrue(t, page, "the film waits in a corner", `document.querySelector('#stage').getBoundingClientRect().width < 400`)
	do(t, page, "go on with it", click("#video-on"))
	isTrue(t, page, "it is large", `document.querySelector('#stage').getBoundingClientRect().width > 800 && !document.querySelector('#video-player').paused`)
	noComplaints(t, page)
}

// TestTelevisionInABrowser plays a song with nothing but the arrows and the OK of a remote control.
func TestTelevisionInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Upload(t, ana, "song.mp3", e2e.Tone(t, "song.mp3", 60))
	do(t, page, "say that it is a television", click(link("settings")), click("#television"), to("everything"), visible(in("song.mp3", "play")))
	press := func(key, to string) {
		t.Helper()
		do(t, page, "press a key", chromedp.KeyEvent(key))
		isTrue(t, page, "it leads to "+to, fmt.Sprintf(`document.activeElement.matches(%q)`, to))
	}
	press(kb.ArrowDown, `[data-name="song.mp3"] [data-action="play"]`)
	press(kb.Enter, `[data-name="song.mp3"] [data-action="play"]`)
	plays(t, page, "audio song.mp3")
	press(kb.ArrowRight, `[data-name="song.mp3"] [data-action="more"]`)
	press(kb.ArrowRight, "#audio-play")
	press(kb.Enter, "#audio-play")
	plays(t, page, "song.mp3")
	press(kb.ArrowUp, `[data-name="song.mp3"] [data-action="more"]`)
	press(kb.Enter, `#menu [data-action="next"]`)
	press(kb.ArrowDown, `#menu [data-action="enqueue"]`)
	press(kb.Escape, `[data-name="song.mp3"] [data-action="more"]`)
	for range 5 { // over what stands above the list
		do(t, page, "go up", chromedp.KeyEvent(kb.ArrowUp))
	}
	isTrue(t, page, "one comes to the other views", `document.activeElement.closest('.header') !== null`)
	noComplaints(t, page)
}
