package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestVersionsInABrowser(t *testing.T) {
	nd, page, ana := signedIn(t)
	const original, converted = "Tide (2020).avi", "Tide (2020)_converted.mp4"
	film := e2e.Put(t, ana, "Films/"+original, e2e.Encode(t, "tide.avi", "-f", "lavfi", "-i", "testsrc2=s=160x90:r=5:d=30", "-c:v", "mpeg4"))
	queued, err := ana.Convert(t.Context(), httpapi.ConvertRequest{InputFile: film.ID, OutputFormat: "mp4"})
	if err == nil {
		_, err = ana.WaitJob(t.Context(), queued.JobID, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	version, err := ana.Info(t.Context(), converted)
	if err != nil || version.VersionOf != film.ID {
		t.Fatalf("got a version of %q, %v, want one of %s", version.VersionOf, err, film.ID)
	}
	do(t, page, "see the film once", click(shelf("films")), present(chromedp.CSS(fmt.Sprintf(`#library [data-name=%q]`, original))),
		absent(chromedp.CSS(fmt.Sprintf(`#library [data-name=%q]`, converted))))
	do(t, page, "see its versions", click(in(original, "more")), click(`#menu [data-action="details"]`),
		present(chromedp.CSS(fmt.Sprintf(`#versions [data-version=%q]`, version.ID))), chromedp.KeyEvent("\x1b"), hidden("#sheet"))
	do(t, page, "play the film", click(in(original, "play")))
	shows(t, page, "#video-player")
	becomes(t, page, "the version that needs no conversion plays",
		fmt.Sprintf(`String(document.querySelector('#video-player').currentSrc.includes(%q))`, version.ID), "true")
	noComplaints(t, page)
	do(t, page, "open its page", chromedp.Navigate(nd.PageURL()+"/app/library?film="+film.ID),
		present(chromedp.CSS(`#how-it-plays[data-method="direct"]`)))
	do(t, page, "delete all versions", click(`#collection [data-action="more"]`), click(`#menu [data-action="delete"]`),
		click(`#sheet [name="versions"]`), click(confirm), hidden("#sheet"))
	for _, id := range []string{film.ID, version.ID} {
		if left, err := ana.Info(t.Context(), id); err == nil {
			t.Errorf("got %s, want it deleted", left.Name)
		}
	}
}

func TestVersionsStartOverInABrowser(t *testing.T) {
	suite.Long(t)
	for name, buttons := range map[string][]string{"at once": {"restart"}, "after resuming": {"play", "restart"}} {
		t.Run(name, func(t *testing.T) {
			nd, page, ana := signedIn(t)
			const source = "testsrc2=s=160x90:r=5:d=120"
			film := e2e.Put(t, ana, "Films/Tide (2020).avi", e2e.Encode(t, "tide.avi", "-f", "lavfi", "-i", source, "-c:v", "mpeg4"))
			version := e2e.Put(t, ana, "Films/Tide (2020).mp4", e2e.Encode(t, "tide.mp4", "-f", "lavfi", "-i", source))
			e2e.Sure(ana.Edit(t.Context(), version.ID, httpapi.MediaChange{OriginalID: film.ID}))
			if err := ana.SetPosition(t.Context(), film.ID, httpapi.Progressed{Seconds: new(40.0)}); err != nil {
				t.Fatal(err)
			}
			for _, button := range buttons {
				do(t, page, "open its page", chromedp.Navigate(nd.PageURL()+"/app/library?film="+film.ID), present(`#collection [data-action="restart"]`))
				eval[bool](t, page, `addEventListener('playing', ({ target }) => { window.began ??= target.currentTime; }, true), true`)
				do(t, page, "press "+button, click(chromedp.CSS(fmt.Sprintf(`#collection [data-action=%q]`, button))))
				from := map[string]string{"play": "40", "restart": "0"}[button]
				becomes(t, page, "the version that needs no conversion plays from second "+from,
					fmt.Sprintf(`String(document.querySelector('#video-player')?.currentSrc.includes(%q) && 10 * Math.round(window.began / 10))`, version.ID), from)
			}
		})
	}
}

func TestAlbumKeepsItsPageWhenRenamedInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	song := e2e.Put(t, ana, "Ana/Soup/01 Rain.wav", e2e.SongNumber(1))
	nodetest.Eventually(t, "the song is on an album", func() (err error) {
		if song, err = ana.Info(t.Context(), song.ID); err == nil && song.AlbumID == "" {
			err = fmt.Errorf("got %+v", song)
		}
		return err
	})
	do(t, page, "rename the album", click(shelf("albums")), click(`[data-collection="Soup"] a`), click(`#collection [data-action="more"]`),
		click(`#menu [data-action="edit"]`), chromedp.SetValue(chromedp.CSS("#sheet-album"), "Stew"), click(confirm), hidden("#sheet"))
	const title = `document.querySelector('#collection h1, #collection h2')?.textContent ?? ''`
	becomes(t, page, "its page has the new title", title, "Stew")
	noComplaints(t, page)
	do(t, page, "load its address again", chromedp.Reload())
	becomes(t, page, "the address still works", title, "Stew")
}

// putVersion stores a file of a film. An edit records it under that film at once: the leader takes half a second, and a test may
// delete it sooner.
func putVersion(t *testing.T, c *httpapi.Client, name, size string) httpapi.Media {
	t.Helper()
	m := e2e.Put(t, c, "Films/"+name, tide(t, size))
	e2e.Must(t)(c.Edit(t.Context(), m.ID, httpapi.MediaChange{Tags: map[string]*string{"genre": new("Drama")}}))
	return m
}

func tide(t *testing.T, size string) []byte {
	t.Helper()
	return e2e.Encode(t, "tide.mp4", "-f", "lavfi", "-i", "testsrc2=r=5:d=30:s="+size, "-pix_fmt", "yuv420p")
}

func TestFilmKeepsItsPageWhenAVersionIsDeletedInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	add := func(version, size string) httpapi.Media {
		return putVersion(t, ana, "Tide (2020) - "+version+".mp4", size)
	}
	remove := func(m httpapi.Media) {
		if _, err := ana.Delete(t.Context(), m.ID); err != nil {
			t.Fatal(err)
		}
	}
	const version = `document.querySelector('#collection')?.textContent.match(/(1080|720|480)p/)?.[0] ?? ''`
	first, second := add("1080p", "160x90"), add("720p", "128x72")
	do(t, page, "open the address of a file", chromedp.Navigate(nd.PageURL()+"/app/library?film="+first.ID))
	becomes(t, page, "the page shows that file", version, "1080p")
	remove(first)
	becomes(t, page, "the open page shows the other version", version, "720p")
	do(t, page, "load its address again", chromedp.Reload())
	becomes(t, page, "the address of the file still works", version, "720p")

	do(t, page, "open the film from the list", click(shelf("films")), click(chromedp.CSS(fmt.Sprintf(`#library [data-name=%q] a`, second.Name))))
	becomes(t, page, "the page shows the film", version, "720p")
	remove(second)
	add("480p", "96x54")
	becomes(t, page, "the open page shows the replacement", version, "480p")
	trash, err := ana.Trash(t.Context(), httpapi.TrashQuery{})
	if err != nil {
		t.Fatal(err)
	}
	if n, err := ana.EmptyTrash(t.Context(), trash.Index); n != 2 {
		t.Fatalf("got %d files deleted, %v, want 2", n, err)
	}
	do(t, page, "load its address again", chromedp.Reload())
	becomes(t, page, "the address works after the trash is emptied", version, "480p")
}
