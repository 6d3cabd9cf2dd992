package node_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestVersionsInABrowser(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	const original, converted = "Tide (2020).avi", "Tide (2020)_converted.mp4"
	film := bring(t, ana, "Films/"+original, made(t, "tide.avi", "-f", "lavfi", "-i", "testsrc2=s=160x90:r=5:d=30", "-c:v", "mpeg4"))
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

func TestAlbumKeepsItsPageWhenRenamedInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	song := bring(t, ana, "Ana/Soup/01 Rain.wav", songNumber(1))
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
