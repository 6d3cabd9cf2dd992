package browser_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// tune is a short WAV file with a title, an artist, an album and a track.
func tune(title, artist, album, track string) []byte {
	chunk := func(id string, data []byte) []byte {
		b := append(binary.LittleEndian.AppendUint32([]byte(id), uint32(len(data))), data...)
		return append(b, make([]byte, len(data)%2)...)
	}
	info := []byte("INFO")
	for _, tag := range [][2]string{{"INAM", title}, {"IART", artist}, {"IPRD", album}, {"IPRT", track}} {
		if tag[1] != "" {
			info = append(info, chunk(tag[0], append([]byte(tag[1]), 0))...)
		}
	}
	samples := bytes.Repeat([]byte{128, 160, 128, 96}, 4000) // two seconds
	return chunk("RIFF", bytes.Join([][]byte{[]byte("WAVE"), chunk("fmt ", []byte("\x01\x00\x01\x00\x40\x1f\x00\x00\x40\x1f\x00\x00\x01\x00\x08\x00")), chunk("LIST", info), chunk("data", samples)}, nil))
}

// becomes waits until an expression gives that text in the page.
func becomes(t *testing.T, page context.Context, what, expression, want string) {
	t.Helper()
	nodetest.Eventually(t, what, func() error {
		if got := eval[string](t, page, expression); got != want {
			return fmt.Errorf("the page has %q, not %q", got, want)
		}
		return nil
	})
}

// rowsOf gives the names of the rows that the library shows, as a script.
const rowsOf = `[...document.querySelectorAll('#library [data-name]')].map((row) => row.dataset.name).join(' ')`

// of selects something in the menu of an item.
func of(action string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#menu [data-action=%q]`, action))
}

// collection selects an album, an artist or a playlist in a wall of them.
func collection(name string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`[data-collection=%q] > a`, name))
}

const undo = chromedp.CSS(`#toasts > :last-child [data-action="toast"]`)

// saved is what the page gave the browser to save, as a script; see listenToSaving.
const saved = `(async () => {
	while (!window.saves) await new Promise(requestAnimationFrame);
	const answer = await fetch(saves);
	saves = '';
	return new TextDecoder('latin1').decode(await answer.arrayBuffer());
})()`

// listenToSaving makes the page remember what it would save, instead of doing so.
const listenToSaving = `(addEventListener('click', (event) => { if (event.target.matches('a[download]')) { window.saves = event.target.href; event.preventDefault(); } }), true)`

// usable fails the test where axe-core finds what keeps people from using the page.
func usable(t *testing.T, page context.Context, where string) {
	t.Helper()
	axe, err := os.ReadFile(suite.NodeModule(t, "axe-core/axe.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	if !eval[bool](t, page, `'axe' in window`) {
		eval[bool](t, page, string(axe)+"; true")
	}
	found, err := chromedp.Run(page, chromedp.Evaluate[[]string](`(async () => {
		await Promise.allSettled(document.getAnimations().map((one) => one.effect.getComputedTiming().iterations === Infinity || one.finished)); // colours that pass
		const {violations} = await axe.run({resultTypes: ['violations']});
		return violations.flatMap(({id, nodes}) => nodes.map(({target, failureSummary}) => id + ' at ' + target + ': ' + failureSummary));
	})()`, chromedp.EvalAwaitPromise))
	if err != nil || len(found) > 0 {
		t.Errorf("%s: %q, %v, want none", where, found, err)
	}
	wellFormed(t, page, where)
}

// TestLibraryInABrowser plays an album, changes tags, makes playlists, and looks
// at what others opened.
func TestLibraryInABrowser(t *testing.T) {
	nd, page, ana := signedIn(t)
	for _, song := range [][5]string{{"dusk.wav", "Dusk", "Tide", "Blue Hour", "2"}, {"night.wav", "Night", "Tide", "Blue Hour", "10"}, {"noon.wav", "Noon", "Tide", "Blue Hour", "1"}, {"red.wav", "Red", "Others", "Colours", "1"}} {
		e2e.Upload(t, ana, song[0], tune(song[1], song[2], song[3], song[4]))
	}

	do(t, page, "open an album", click(shelf("albums")), visible(collection("Colours")), click(collection("Blue Hour")), visible("#collection"))
	becomes(t, page, "its songs stand by their tracks", rowsOf, "noon.wav dusk.wav night.wav")
	do(t, page, "play it", click(`#collection [data-action="play"]`))
	becomes(t, page, "it begins with the first", `document.querySelector('#audio-title')?.textContent ?? ''`, "Noon") // for two seconds
	usable(t, page, "an album")
	do(t, page, "look at the artist", click(shelf("artists")), click(collection("Tide")), visible(collection("Blue Hour")))

	inPlaylists(t, page, ana)
	manyAtOnce(t, page, ana)
	withOthers(t, page, ana, nd.User("ben"))
	noComplaints(t, page)
}

// inPlaylists makes a playlist of songs, orders it, and takes it to another player and back.
func inPlaylists(t *testing.T, page context.Context, ana *httpapi.Client) {
	t.Helper()
	do(t, page, "put a song into a new playlist", click(shelf("songs")), click(in("noon.wav", "more")), click(of("collect")),
		chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Evening"), click(confirm), hidden("#sheet"))
	becomes(t, page, "songs stand by their titles", rowsOf, "dusk.wav night.wav noon.wav red.wav")
	do(t, page, "and all songs, that one again", click("#select-all"), click("#selection-collect"), present("#sheet-playlist"),
		click(confirm), hidden("#sheet"), absent("#selection-clear"))
	do(t, page, "open it", click(shelf("playlists")), click(collection("Evening")))
	becomes(t, page, "it has one song twice", rowsOf, "noon.wav dusk.wav night.wav noon.wav red.wav")

	do(t, page, "move the first down", chromedp.Focus(chromedp.CSS(`#library [aria-posinset="1"] .grip`)), chromedp.KeyEvent(kb.ArrowDown))
	becomes(t, page, "it is the second", rowsOf, "dusk.wav noon.wav night.wav noon.wav red.wav")
	do(t, page, "and once more", chromedp.KeyEvent(kb.ArrowDown))
	becomes(t, page, "it is the third", rowsOf, "dusk.wav night.wav noon.wav noon.wav red.wav")
	do(t, page, "open a menu", click(in("red.wav", "more")), visible(of("remove")))
	usable(t, page, "a playlist and a menu")
	do(t, page, "take one out", click(of("remove")), absent(in("red.wav", "more")))
	mentions(t, page, "#toasts > :last-child", "Removed red.wav") // the row goes before the node has answered
	do(t, page, "take that back", click(undo), visible(in("red.wav", "more")))

	eval[bool](t, page, listenToSaving)
	do(t, page, "save it as a file", click(`#collection [data-action="more"]`), click(of("export")))
	text, err := chromedp.Run(page, chromedp.Evaluate[string](saved, chromedp.EvalAwaitPromise))
	if want := "#EXTM3U\n#PLAYLIST:Evening\n#EXTINF:2,Tide - Dusk\n./dusk.wav\n"; err != nil || !strings.HasPrefix(text, want) {
		t.Fatalf("the file has %q, %v, want text with the prefix %q", text, err, want)
	}
	menu, closed := click(`#collection [data-action="more"]`), hidden("#sheet")
	do(t, page, "open it to everyone", menu, click(of("open")), click(`#sheet [name="whom"][value="everyone"]`), click(confirm), closed)
	do(t, page, "be asked before it is deleted", menu, click(of("delete")), visible(confirm), click("#sheet [data-close]"), closed)
	do(t, page, "open it to nobody", menu, click(of("open")), click(`#grants [data-action="close"]`), absent("#grants"), click("#sheet [data-close]"), closed)
	do(t, page, "delete it, and take that back", menu, click(of("delete")), visible("#playlist-new"), absent(collection("Evening")),
		click(undo), visible(collection("Evening")))
	file := nodetest.File(t, "morning.m3u8", []byte(strings.Replace(strings.ReplaceAll(text, "\n./d", "\nC:\\Music\\d"), "Evening", "Morning", 1)))
	do(t, page, "read it in", chromedp.SetUploadFiles(chromedp.CSS("#playlist-import"), []string{file}))
	becomes(t, page, "the songs are found", `document.querySelector('#collection h2')?.textContent + ': ' + `+rowsOf, "Morning: dusk.wav night.wav noon.wav noon.wav red.wav")
	lists, err := ana.Playlists(t.Context())
	if err != nil || len(lists) != 2 || lists[0].Count != 5 || lists[1].Count != 5 {
		t.Errorf("the playlists are %+v, %v, want length 2 and lists[0].Count 5 and lists[1].Count 5", lists, err)
	}
}

// manyAtOnce edits, downloads and deletes all songs.
func manyAtOnce(t *testing.T, page context.Context, ana *httpapi.Client) {
	t.Helper()
	albums := func() string {
		list, err := ana.Albums(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		var all []string
		for _, a := range list.Albums {
			all = append(all, fmt.Sprintf("%s %d", a.Title, a.Count))
		}
		return strings.Join(all, ", ")
	}
	do(t, page, "put all songs on one album", click(shelf("songs")), click("#select-all"), click("#selection-edit"),
		chromedp.SendKeys(chromedp.CSS("#sheet-album"), "Best"), click(confirm), hidden("#sheet"))
	if got, want := albums(), "Best 1, Best 3"; got != want { // of two artists
		t.Errorf("the albums are %s, want %q", got, want)
	}
	do(t, page, "take it back", click(undo))
	nodetest.Eventually(t, "the albums are as before", func() error {
		if got := albums(); got != "Colours 1, Blue Hour 3" {
			return fmt.Errorf("they are %s", got)
		}
		return nil
	})
	do(t, page, "rename one", click(in("red.wav", "more")), click(of("edit")), chromedp.SetValue(chromedp.CSS("#sheet-name"), "rouge.wav"), click(confirm), visible(in("rouge.wav", "more")))

	do(t, page, "download all", click("#select-all"), click("#selection-download"))
	archive, err := chromedp.Run(page, chromedp.Evaluate[string](saved+`.then((bytes) => bytes.match(/\w+\.wav/g).join(' '))`, chromedp.EvalAwaitPromise))
	// Each stands before its bytes and at the end.
	if want := "dusk.wav night.wav noon.wav rouge.wav dusk.wav night.wav noon.wav rouge.wav"; err != nil || archive != want {
		t.Errorf("the archive has %q, %v, want archive %q", archive, err, want)
	}
	do(t, page, "delete all", absent("#selection-delete"), click("#select-all"), click("#selection-delete"), click(confirm), absent(in("dusk.wav", "play")))
	becomes(t, page, "the page says so", `document.querySelector('#toasts > :last-child')?.innerText.split('\n')[0] ?? ''`, "Moved to the trash: 4 items") // below what it said before
	do(t, page, "take them back", click(undo), visible(in("dusk.wav", "play")), visible(in("rouge.wav", "play")))
}

// withOthers opens the library to everyone and closes it, and looks at what another person opened.
func withOthers(t *testing.T, page context.Context, ana, ben *httpapi.Client) {
	t.Helper()
	shared := func() int {
		list, err := ben.Albums(t.Context(), url.Values{"whose": {"shared"}})
		if err != nil {
			t.Fatal(err)
		}
		return len(list.Albums)
	}
	everyone := chromedp.CSS(`#sheet [name="whom"][value="everyone"]`)
	do(t, page, "open a dialog", click("#library-more"), click(of("open")), click(everyone))
	usable(t, page, "a dialog")
	do(t, page, "open the library", click(confirm), hidden("#sheet"))
	if n := shared(); n != 2 {
		t.Errorf("ben sees %d albums, want 2", n)
	}
	do(t, page, "close it", click("#library-more"), click(of("open")), click(`#grants [data-user="everyone"] [data-action="close"]`), absent("#grants"), chromedp.KeyEvent(kb.Escape))
	if n := shared(); n != 0 {
		t.Errorf("ben still sees %d albums, want 0", n)
	}

	e2e.Upload(t, ben, "bens.wav", tune("Of Ben", "Ben", "At home", "1"))
	ask, err := http.NewRequestWithContext(t.Context(), "POST", ben.Base+"/grants", strings.NewReader(`{"user": "ana"}`))
	if err != nil {
		t.Fatal(err)
	}
	ask.Header.Set("Authorization", "Bearer "+ben.Token)
	answer, err := http.DefaultClient.Do(ask)
	if err != nil {
		t.Fatal(err)
	}
	if answer.Body.Close(); answer.StatusCode != http.StatusOK {
		t.Fatalf("ben opens his library: %s", answer.Status)
	}
	choose := func(whose string) {
		t.Helper()
		do(t, page, "choose whose", chromedp.SetValue(chromedp.CSS("#library-whose"), whose))
		eval[bool](t, page, `document.querySelector('#library-whose').dispatchEvent(new Event('change', {bubbles: true}))`)
	}
	becomes(t, page, "the list turns to everything", `document.querySelector('#library-whose').value`, "all")
	choose("shared")
	becomes(t, page, "what ben opened is there, and says so", `[...document.querySelectorAll('#library [data-name]')].map((row) => row.dataset.name + ' of ' + row.querySelector('.owner bdi')?.textContent).join()`, "bens.wav of ben")
	choose("all")
	becomes(t, page, "beside one's own", rowsOf, "dusk.wav night.wav noon.wav bens.wav rouge.wav")
	choose("mine")
	becomes(t, page, "and no longer", rowsOf, "dusk.wav night.wav noon.wav rouge.wav")
}

// TestFolderOnAPhoneInABrowser uploads a folder, goes on with a film, and looks at
// all that on a phone.
func TestFolderOnAPhoneInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	folder := filepath.Join(t.TempDir(), "Music")
	if err := os.MkdirAll(filepath.Join(folder, "Tide", "Blue Hour"), 0o700); err != nil {
		t.Fatal(err)
	}
	for i := range 9 {
		if err := os.WriteFile(filepath.Join(folder, "Tide", "Blue Hour", fmt.Sprintf("%d.wav", i+1)), tune(fmt.Sprint("Song ", i+1), "", "", ""), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"notes.txt", "all.m3u"} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte("no music"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	do(t, page, "upload a folder", chromedp.SetUploadFiles(chromedp.CSS("#folder-input"), []string{folder}), visible(in("9.wav", "play")))
	becomes(t, page, "the songs are there, and nothing else", `String(document.querySelectorAll('#library [data-name]').length)`, "9")
	becomes(t, page, "nothing else was tried", `String(document.querySelectorAll('#uploads [data-state="failed"]').length)`, "0")

	do(t, page, "the folders tell the album", click(shelf("albums")), visible(collection("Blue Hour")))

	film := e2e.Upload(t, ana, "film.mp4", e2e.Generated(t, "long.mp4"))
	at := 4.0
	if err := ana.SetPosition(t.Context(), film.ID, httpapi.Progressed{Seconds: &at}); err != nil {
		t.Fatal(err)
	}
	eval[bool](t, page, `(document.querySelector('#video-player').addEventListener('playing', (e) => e.target.pause(), { once: true }), true)`) // even on a busy machine
	do(t, page, "see the film that was begun", click(shelf("films")), visible(`#begun [data-name="film.mp4"]`), click(`#begun [data-name="film.mp4"] button`))
	becomes(t, page, "it goes on there", `((film) => String(film.currentTime >= 4 && (film.pause(), true)))(document.querySelector('#video-player'))`, "true") // at its end it would be seen
	usable(t, page, "a film")
	do(t, page, "close it, and mark it as seen", click("#video-close"), click(in("film.mp4", "more")), click(of("seen")), visible(`#library [data-name="film.mp4"] .art-seen`), absent("#begun"))

	do(t, page, "take a phone", chromedp.EmulateViewport(390, 844), absent("#uploads"), click(`#tabs [data-tab="listen"]`), click(`#sections [data-show="songs"]`), click(in("1.wav", "play")), visible("#audio-bar"))
	becomes(t, page, "eight songs are in sight", `(() => {
		const end = document.querySelector('#audio-bar').getBoundingClientRect().top;
		return String([...document.querySelectorAll('#library [data-name]')].filter((row) => row.getBoundingClientRect().top > 0 && row.getBoundingClientRect().bottom <= end).length >= 8);
	})()`, "true")
	do(t, page, "hold it sideways", chromedp.EmulateViewport(844, 300), click(in("1.wav", "more")), visible("#menu"))
	becomes(t, page, "the end of a menu can be reached", `(() => {
		const menu = document.querySelector('#menu');
		menu.dispatchEvent(new KeyboardEvent('keydown', {key: 'End'}));
		const {top, bottom} = menu.querySelector('button:last-child').getBoundingClientRect();
		return String(innerHeight === 300 && menu.matches(':popover-open') && top > 0 && bottom <= innerHeight);
	})()`, "true")
	noComplaints(t, page)
}
