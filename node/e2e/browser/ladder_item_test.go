package browser_test

import (
	"testing"

	"malla/node/nodetest"
)

func TestLadderIsMadeSharedAndDeleted(t *testing.T) {
	const row = `[data-file="Film_converted.hls.zip"]`
	_, page, _ := signedIn(t)
	do(t, page, "drop a film, and open it", to("conversions"), chooseFiles(nodetest.File(t, "Film.mkv", trilingual(t))),
		present(`#tray [data-format="hls"][data-lost]`), click("#tray-more"), visible(compared))
	do(t, page, "choose the format", setValue("#convert-format", "hls"), visible("#convert-ladder"), present(`#convert-estimate[data-state="none"]`),
		setOption("ladder", "144p"), present(`#convert-form[data-checked="true"]`), visible(compared))
	mentions(t, page, `[data-track="subtitle:1"]`, "WebVTT")
	becomes(t, page, "the codec is that of every browser", `document.querySelector('#convert-option-video_codec').value`, "libx264")
	do(t, page, "convert", click("#convert-submit"), hidden("#convert-dialog"), visible(`#jobs [data-action="keep"]`),
		absent(`#jobs [data-action="play"]`), absent(`#jobs [data-action="compare"]`))
	do(t, page, "keep it", click(`#jobs [data-action="keep"]`), visible(`#jobs [data-action="delete"]`))

	do(t, page, "share it from its folder", click(shelf("folders")), click(row+` [data-action="more"]`), click(`#menu [data-action="share"]`),
		click("#share-create"), visible("#share-result"), click("#share-dialog [data-close]"))
	do(t, page, "delete it", click(row+` [data-action="more"]`), click(`#menu [data-action="delete"]`), click(confirm), absent(row))
	do(t, page, "undo that", click(`#toasts > :last-child [data-action="toast"]`), present(row), absent(`#library [data-name$=".zip"]`))
	noComplaints(t, page)
}
