package browser_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A folder that is chosen is in the library with all that was in it, and can be renamed and
// deleted there.
func TestFoldersInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	dir := filepath.Join(t.TempDir(), "Trip & <b>")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"1.wav": e2e.Sound(1), "...and more.wav": e2e.Sound(3), "map.pdf": []byte("%PDF"), ".hidden": []byte("x"), "._1.wav": []byte("x"), "<i>3.wav.part": e2e.Sound(4), "notes.txt": nil,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	do(t, page, "choose a folder", chromedp.SetUploadFiles(chromedp.CSS("#folder-input"), []string{dir}))
	do(t, page, "ask what was skipped", click(`#toasts [data-action="toast"]`))
	becomes(t, page, "each file has its reason", `[...document.querySelectorAll('#skipped section')].map((one) => [...one.children].map((el) => el.textContent).join(': ')).sort().join()`,
		"download not finished: Trip & <b>/<i>3.wav.part,empty: Trip & <b>/notes.txt,hidden: Trip & <b>/.hidden")
	do(t, page, "close the list", click("#sheet [data-close]"), hidden("#sheet"))
	do(t, page, "look at the folders", click(shelf("folders")), click(`[data-folder="Trip & <b>"] a`), present(`#library [data-name="1.wav"]`), present(`#library [data-name$="and more.wav"]`), present(`[data-file="map.pdf"]`))
	data := e2e.Sound(2)
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "2.wav", Path: "Trip & <b>/Day 2/2.wav", Body: bytes.NewReader(data), Size: int64(len(data))}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "see what another device brings", present(`[data-folder="Day 2"]`))
	do(t, page, "rename it", click("#folder-path a"), click(`[data-folder] [data-action="more"]`), click(`#menu [data-action="move"]`),
		chromedp.SetValue(chromedp.CSS("#sheet-path"), "Old/Trip"), click(confirm), hidden("#sheet"), click(`[data-folder="Old"] a`), click(`[data-folder="Trip"] a`), present(`#library [data-name="1.wav"]`))
	do(t, page, "delete it", click("#folder-path a"), click(`[data-folder="Old"] [data-action="more"]`), click(`#menu [data-action="delete"]`), click(confirm), absent(`[data-folder="Old"]`))
	if left, err := ana.Tree(t.Context(), ""); err != nil || len(left) > 0 {
		t.Errorf("there is still %+v, %v, want none", left, err)
	}
	noComplaints(t, page)
}

// An album in one file is its songs on the page, as soon as its cue sheet is there.
func TestCueTracksInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Put(t, ana, "Live/live.wav", e2e.Sound(6))
	do(t, page, "see the file", to("everything"), present(`#library [data-name="live.wav"]`))
	e2e.Put(t, ana, "Live/live.cue", []byte("TITLE Live\nFILE live.wav WAVE\nTRACK 01 AUDIO\nTITLE One\nINDEX 01 00:00:00\nTRACK 02 AUDIO\nTITLE Two\nINDEX 01 00:02:00"))
	do(t, page, "see its songs", present(`#library [data-name="02 Two.flac"]`), absent(`#library [data-name="live.wav"]`))
	do(t, page, "play one", click(in("02 Two.flac", "play")))
	nodetest.Eventually(t, "it plays alone", func() error {
		if length := eval[float64](t, page, `Math.max(...[...document.querySelectorAll('audio')].map(({ duration }) => duration || 0))`); length != 4 {
			return fmt.Errorf("it is %v s long", length)
		}
		return nil
	})
	do(t, page, "find the file in its folder", click(shelf("folders")), click(`[data-folder="Live"] a`), present(`#library [data-name="live.wav"]`), present(`[data-file="live.cue"]`))
	e2e.Put(t, ana, "Live/live.cue", []byte("FILE live.wav WAVE\nTRACK 01 AUDIO\n"))
	do(t, page, "read what is wrong with a sheet", present(`[data-file="live.cue"] .folder-problem`), to("everything"), present(`#library [data-name="live.wav"]`), absent(`#library [data-name="02 Two.flac"]`))
	noComplaints(t, page)
}
