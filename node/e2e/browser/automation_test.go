package browser_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
)

func TestAutomationInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	film := e2e.OldFilm(t, 4)
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "Pond (2010).mkv", Path: "Films/Pond (2010).mkv", Body: bytes.NewReader(film), Size: int64(len(film))}); err != nil {
		t.Fatal(err)
	}
	enter := func(name, value string) {
		t.Helper()
		isTrue(t, page, "enter "+name, fmt.Sprintf(`(field => (field.value = %q, field.dispatchEvent(new Event('input', {bubbles: true}))))(document.querySelector('#sheet-%s'))`, value, name))
	}
	do(t, page, "begin a rule", to("conversions"), click(`[data-part="rules"]`), click("#rule-add"), visible("#rule-form"))
	enter("folder", "Nowhere")
	mentions(t, page, "#rule-preview", "is not in your library")
	do(t, page, "browse to the folder", click(`#directories [data-action="up"]`), click(`#directories [data-directory="Films"]`),
		visible(`#directories[data-path="Films"]`))
	becomes(t, page, "its path", `document.querySelector('#sheet-folder').value`, "Films")
	usable(t, page, "a new rule")
	mentions(t, page, "#rule-preview", "1 file of")
	do(t, page, "add it", click("#sheet-submit"), visible(`#rules [data-status="active"]`))
	mentions(t, page, "#rules", "1 version")
	do(t, page, "pause it", click(`#rules [data-action="pause"]`), visible(`#rules [data-status="paused"]`))

	const allow = "#sheet-allow_convert_only"
	do(t, page, "begin a rule that replaces", click("#rule-add"), visible("#sheet-replace"), absent(allow), click("#sheet-replace"), click(allow))
	enter("preset", "save-space")
	enter("min_height", "4000") // so that the film stays
	do(t, page, "add it", click("#sheet-submit"), hidden("#sheet"))
	mentions(t, page, "#rules", "Allows convert-only nodes")

	do(t, page, "begin a webhook", click(`[data-part="webhooks"]`), click("#webhook-add"), visible("#sheet-url"))
	enter("url", "https://receiver.invalid/")
	do(t, page, "add it", click("#sheet-submit"), visible("#webhook-secret"), click("#sheet .button[data-close]"), visible("#webhooks [data-webhook]"))

	do(t, page, "save the film offline", click(shelf("films")), click("#library a"), click(`.detail [data-action="keep"]`), visible(`.detail [data-action="kept"]`))
	eval[bool](t, page, `Boolean(caches.match('/kept/list').then((list) => list.json()).then((list) => { window.saved = list; }))`)
	isTrue(t, page, "the version is saved", `window.saved?.kept[0].items[0].name === 'Pond (2010)_phone.mp4'`)
}

func TestPresetInABrowser(t *testing.T) {
	_, page, ana := signedIn(t)
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "one.mp3", e2e.Generated(t, "song.mp3"))}),
		visible(row("one.mp3", "done")), visible(in("one.mp3", "play")))
	do(t, page, "choose a format", click("#select-all"), click("#selection-convert"), present(offered("flac")), chromedp.SetValue(chromedp.CSS("#convert-format"), "flac"))
	do(t, page, "save it as a preset", click("#convert-save"), visible("#sheet-name"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Mine"), click("#sheet-submit"), hidden("#sheet"))
	do(t, page, "convert with it", click("#convert-submit"), hidden("#convert-dialog"), to("conversions"), click(`[data-part="presets"]`))
	mentions(t, page, "#presets", "Mine")
	do(t, page, "edit and rename it", click(`[data-preset="Mine"] [data-action="edit"]`), chromedp.SetValue(chromedp.CSS("#sheet-name"), "Car"),
		chromedp.SetValue(chromedp.CSS("#preset-option-channels"), "1"), click(confirm), absent(`[data-preset="Mine"]`))
	mentions(t, page, `[data-preset="Car"]`, "FLAC · Channels: mono")
	do(t, page, "add one", click("#preset-add"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Kids tablet"), click(`#sheet [data-group="picture"] summary`),
		chromedp.SetValue(chromedp.CSS("#preset-option-resolution"), "720p"))
	usable(t, page, "the editor of presets")
	do(t, page, "save it", click(confirm))
	mentions(t, page, `[data-preset="Kids tablet"]`, "MP4 · Resolution: 720p")
	if _, err := ana.SavePreset(t.Context(), api.NewPreset{Name: "clip", Format: "mp4", Options: []byte(`{"audio": "2", "to": 30}`)}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "rename one that has a track and an end", chromedp.Reload(), click(`[data-preset="clip"] [data-action="edit"]`),
		chromedp.SetValue(chromedp.CSS("#sheet-name"), "Trailer"), click(confirm))
	mentions(t, page, `[data-preset="Trailer"]`, "Audio tracks: 2")
	mentions(t, page, `[data-preset="Trailer"]`, "To: ")
	if jobs, err := ana.Jobs(t.Context(), "", 0); err != nil || len(jobs) != 1 || jobs[0].OutputFormat != "flac" {
		t.Errorf("got %+v, %v, want length 1 and jobs[0].OutputFormat \"flac\"", jobs, err)
	}
}
