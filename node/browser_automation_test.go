package node_test

import (
	"bytes"
	"fmt"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest/suite"
)

func TestAutomationInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	film := oldFilm(t, 4)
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
	enter("folder", "Films")
	mentions(t, page, "#rule-preview", "1 file of")
	do(t, page, "add it", click("#sheet-submit"), visible(`#rules [data-status="active"]`))
	mentions(t, page, "#rules", "1 version")
	do(t, page, "pause it", click(`#rules [data-action="pause"]`), visible(`#rules [data-status="paused"]`))

	do(t, page, "begin a webhook", click(`[data-part="webhooks"]`), click("#webhook-add"), visible("#sheet-url"))
	enter("url", "https://receiver.invalid/")
	do(t, page, "add it", click("#sheet-submit"), visible("#webhook-secret"), click("#sheet .button[data-close]"), visible("#webhooks [data-webhook]"))

	do(t, page, "save the film offline", to("library"), click(shelf("films")), click("#library a"), click(`.detail [data-action="keep"]`), visible(`.detail [data-action="kept"]`))
	isTrue(t, page, "the version is saved", `(await import('/assets/js/downloads.js')).kept.value[0].items[0].name === 'Pond (2010)_phone.mp4'`)
}
