package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// namesIn is an expression for the names of the items in an element, in their order.
func namesIn(selector string) string {
	return fmt.Sprintf(`[...document.querySelectorAll('%s [data-name]')].map((one) => one.dataset.name).join()`, selector)
}

// rightClick presses the other button of the mouse.
func rightClick(sel chromedp.CSS) chromedp.Action[chromedp.Void] {
	return click(sel, chromedp.ButtonRight)
}

// anotherFilm returns a short film that differs from that of any other number.
func anotherFilm(t *testing.T, n int) []byte {
	t.Helper()
	return testmedia.Padded(e2e.Generated(t, "film.mp4"), n)
}

func TestSelectionEndsWithItsActionAndItsPage(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for n := range 2 {
		e2e.Upload(t, ana, fmt.Sprint(n+1, ".wav"), tune(fmt.Sprint("Song ", n), "", "", ""))
	}
	both := []chromedp.Action[chromedp.Void]{withControl(songRow(1)), click(songRow(2))}
	do(t, page, "open the songs", click(shelf("songs")), visible(songRow(2)))
	do(t, page, "select two", both...)
	do(t, page, "cancel an action", click("#selection-collect"), click("#sheet [data-close]"), hidden("#sheet"))
	mentions(t, page, "#selection-count", "2 selected")
	do(t, page, "add them to a playlist by a right click", rightClick(songRow(1)), click(of("collect")), visible("#sheet-name:focus"), chromedp.KeyEvent("Sunday"+kb.Enter),
		hidden("#sheet"), absent("#selection-count"))
	if lists, err := ana.Playlists(t.Context()); err != nil || len(lists) != 1 || lists[0].Count != 2 {
		t.Errorf("got the playlists %+v, %v, want one with two songs", lists, err)
	}
	do(t, page, "select them again", both...)
	do(t, page, "go to the films", visible("#selection-count"), anyShelf("films"), absent("#selection-count"))
	noComplaints(t, page)
}

func TestHomeRowShowsNewCardsAndScrollsWithButtons(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for n := range 5 {
		e2e.Upload(t, ana, fmt.Sprintf("Film %d (200%d).mp4", n, n), anotherFilm(t, n))
	}
	const earlier, further, left = `.row-arrows [data-action="earlier"]`, `.row-arrows [data-action="further"]`, `document.querySelector('#shelf-new').scrollLeft`
	do(t, page, "go home", click(link("library")), visible(`#shelf-new [data-name^="Film 4"]`), visible(earlier+":disabled"))
	e2e.Upload(t, ana, "Latest (2020).mp4", anotherFilm(t, 9))
	do(t, page, "see the new film", visible(`#shelf-new [data-name^="Latest"]:first-child`))
	if got := eval[float64](t, page, left); got != 0 {
		t.Errorf("the row is scrolled by %v pixels, want 0", got)
	}
	do(t, page, "scroll", click(further), visible(earlier+":enabled"))
	isTrue(t, page, "it has moved", left+" > 300")
	do(t, page, "scroll back", click(earlier), visible(earlier+":disabled"))
	noComplaints(t, page)
}

func TestFilmsAreFoundByActorGenreLetterAndWhetherTheyWereWatched(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	alpha := e2e.Put(t, ana, "Films/Alpha (2001).mp4", anotherFilm(t, 0))
	e2e.Put(t, ana, "Films/Alpha (2001).nfo", []byte("<movie><title>Alpha</title><genre>Drama</genre><actor><name>Vera Holm</name></actor></movie>"))
	e2e.Put(t, ana, "Films/Zulu (1964).mp4", anotherFilm(t, 1))
	e2e.Upload(t, ana, "one.mp3", e2e.Tone(t, "one.mp3", 1, "genre=Jazz"))
	do(t, page, "open the filters", click(shelf("films")), click("#library-filter"))
	becomes(t, page, "only films have a say in the genres", `[...document.querySelectorAll('#library-genre option')].slice(1).map((one) => one.textContent).join()`, "Drama")
	do(t, page, "follow an actor", click(in("Alpha (2001).mp4", "open")), click("#people-of a"), visible(`#found-films [data-name^="Alpha"]`), absent(`#shelves [data-name^="Zulu"]`))
	if err := ana.SetPosition(t.Context(), alpha.ID, httpapi.Progressed{Seen: new(true)}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "ask for the unwatched", click(shelf("films")), click("#library-unwatched"))
	becomes(t, page, "one is left", namesIn("#library"), "Zulu (1964).mp4")
	const zulu = `#library [data-name^="Zulu"] .item-text`
	do(t, page, "select it, and let it leave the list", withControl(zulu), visible("#selection-count"), rightClick(zulu), click(of("seen")), absent(zulu), absent("#selection-count"))

	do(t, page, "see no index above a short list", click(shelf("songs")), visible(`#library [data-name="one.mp3"]`), absent("#letters"))
	for n := range 30 {
		e2e.Upload(t, ana, fmt.Sprint(n, ".wav"), tune(fmt.Sprintf("%c song %d", 'A'+n%26, n), "", "", ""))
	}
	do(t, page, "start at Y", click(`#letters [data-letter="y"]`))
	becomes(t, page, "the list starts there", namesIn("#library"), "24.wav,25.wav")
	usable(t, page, "the index")
	do(t, page, "go back to the start", click(`#letters [data-letter=""]`), visible(`#library [data-name="0.wav"]`))
	noComplaints(t, page)
}

func TestHomeVideosFollowTheirRecordingDate(t *testing.T) {
	_, page, ana := signedIn(t)
	for name, year := range map[string]int{"IMG_7000.mkv": 2021, "IMG_7001.mov": 2024, "IMG_7002.mp4": 2019} {
		e2e.Upload(t, ana, name, e2e.Encode(t, name, "-f", "lavfi", "-i", "color=teal:s=64x36:r=2:d=2", "-pix_fmt", "yuv420p", "-metadata", fmt.Sprintf("creation_time=%d-07-11T12:00:00Z", year)))
	}
	do(t, page, "open the home videos", click(shelf("own")))
	becomes(t, page, "the latest recording is first", namesIn("#library"), "IMG_7001.mov,IMG_7000.mkv,IMG_7002.mp4")
	becomes(t, page, "the years are headings", `[...document.querySelectorAll('#library h3')].map((one) => one.textContent).join()`, "2024,2021,2019")
	mentions(t, page, `#library [data-name="IMG_7002.mp4"]`, "Jul 11, 2019")
	usable(t, page, "the timeline")
	noComplaints(t, page)
}

func TestAlbumPausesQueuesAndLinksToItsArtist(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for n := range 2 {
		name := fmt.Sprint(n+1, ".mp3")
		e2e.Upload(t, ana, name, e2e.Tone(t, name, 200+n, fmt.Sprint("title=Song ", n+1), "artist=Tide", "album=Blue Hour", fmt.Sprint("track=", n+1)))
	}
	e2e.Upload(t, ana, "red.wav", tune("Red", "Others", "Colours", "1"))
	const play, playing = `#collection [data-action="play"]`, `document.querySelector('#audio-title').textContent + ', ' + document.querySelector('#audio-play').title`
	do(t, page, "play the second song", click(shelf("albums")), click(collection("Blue Hour")), click(play), click("#audio-next"))
	becomes(t, page, "it plays", playing, "Song 2, Pause")
	mentions(t, page, play, "Pause")
	do(t, page, "press the album's button", click(play))
	becomes(t, page, "it pauses there", playing, "Song 2, Play")
	do(t, page, "press it again", click(play))
	becomes(t, page, "it goes on", playing, "Song 2, Pause")

	songs, err := ana.Media(t.Context(), httpapi.MediaQuery{Sort: "-name"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ana.AddPlaylist(t.Context(), httpapi.NewPlaylist{Name: "Backwards", Media: []string{songs.Items[1].ID, songs.Items[2].ID}}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "open a playlist of the same songs", anyShelf("playlists"), click(collection("Backwards")))
	mentions(t, page, play, "Play")
	do(t, page, "choose Play in the menu of the album that plays", click(shelf("albums")), rightClick(collection("Blue Hour")), click(`#menu [data-action="play"]`), hidden("#menu"))
	do(t, page, "queue another album by a right click", rightClick(collection("Colours")), click(of("enqueue")), click("#playlist-toggle"),
		visible(`#tracks [data-track="red.wav"]`), click("#playlist-close"))
	do(t, page, "follow an artist in a row", click(shelf("songs")), click(`#library [data-name="red.wav"] .item-sub a`))
	mentions(t, page, `#collection[data-kind="artist"] h2`, "Others")
	do(t, page, "follow the artist in the player", click("#audio-artist a"))
	mentions(t, page, `#collection[data-kind="artist"] h2`, "Tide")
	becomes(t, page, "the song still plays", playing, "Song 2, Pause")

	do(t, page, "go back on a phone", chromedp.EmulateViewport(390, 844), click("#back"))
	mentions(t, page, `#collection[data-kind="artist"] h2`, "Others")
	direct := browser(t)
	signIn(t, direct, eval[string](t, page, `location.href`), "ana")
	do(t, direct, "go back to the list from a page that was opened directly", chromedp.EmulateViewport(390, 844), click("#back"), visible(collection("Tide")), absent("#back"))
	do(t, page, "search", click(`#tabs [data-tab="home"]`), click("#phone-search"), visible("#library-search:focus"))
}

func TestUnknownAddressSaysSo(t *testing.T) {
	suite.Long(t)
	nd, page, _ := signedIn(t)
	for _, address := range []string{"/app/flims", "/app/settings/users", "/app/library?show=flims"} {
		do(t, page, "open "+address, chromedp.Navigate(nd.PageURL()+address), click("#unknown a"), visible("#home"))
	}
	for _, address := range []string{"/app/", "/app/library/"} {
		do(t, page, "open "+address, chromedp.Navigate(nd.PageURL()+address), visible("#home"))
	}
}

// outsideSidebar lists the links and buttons of the side bar that are not completely in it and in the window, or whose text is cut off.
const outsideSidebar = `[...document.querySelectorAll('.header :is(a, .button, #nav-more, #logout)')].filter((el) => {
	const [box, bar] = [el, el.closest('#library-views, .header')].map((one) => one.getBoundingClientRect());
	return el.checkVisibility() && (box.bottom > Math.min(innerHeight, bar.bottom) + 1 || box.right > bar.right || el.scrollWidth > el.clientWidth + 1);
}).map((el) => el.title || el.textContent).join()`

func TestSidebarFitsSmallWindowsInBothLanguages(t *testing.T) {
	suite.Long(t)
	_, page, _ := signedIn(t)
	do(t, page, "list every section", click("#nav-more"), visible(shelf("books")))
	for _, language := range []string{"en", "es"} {
		do(t, page, "choose "+language, to("look"), click(chromedp.CSS(`[data-choice="`+language+`"]`)), present(chromedp.CSS(`html[lang="`+language+`"]`)))
		for _, size := range [][2]int64{{1366, 650}, {1280, 720}, {1366, 768}, {1440, 900}, {1024, 700}} {
			do(t, page, "change the window", chromedp.EmulateViewport(size[0], size[1]))
			becomes(t, page, fmt.Sprint("all is in sight in ", language, " at ", size), outsideSidebar, "")
		}
	}
}

func TestErrorDetailsAreTranslated(t *testing.T) {
	suite.Long(t)
	nd, page, root := signedInAsAdmin(t)
	do(t, page, "choose Spanish, and enter a wrong setting", to("look"), click(`[data-choice="es"]`), to("server"), visible("#mesh-zone_hours"),
		chromedp.SetValue(chromedp.CSS("#mesh-zone_hours"), "night"))
	mentions(t, page, `#mesh-settings [role="alert"]`, `: "night": escribe dos horas distintas`)
	invitation, err := root.Invite(t.Context(), httpapi.NewInvitation{})
	if err != nil {
		t.Fatal(err)
	}
	do(t, page, "sign out", click("#logout"), visible("#login-user"), chromedp.Navigate(nd.PageURL()+"/app/settings"))
	createAccount(t, page, invitation.URL, "maria", "password")
	becomes(t, page, "the reason is in Spanish", `document.querySelector('#setup-error').textContent`,
		"Contraseña: es demasiado común y fácil de adivinar: usa tres o cuatro palabras sin relación, o un gestor de contraseñas.")
}
