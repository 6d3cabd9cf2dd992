package browser_test

import (
	"errors"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest/suite"
)

func TestJobListHasTheQueueInOrderAndWarnsOfAnIncompleteResult(t *testing.T) {
	suite.Long(t)
	nd, page, root := signedInAsAdmin(t)
	pause := func(paused *bool) {
		if _, err := root.ChangeNode(t.Context(), nd.Name(), api.NodeChange{Paused: paused}); err != nil {
			t.Fatal(err)
		}
	}
	film := e2e.Encode(t, "cut.mp4", "-f", "lavfi", "-i", "testsrc2=s=160x120:r=10:d=20", "-preset", "ultrafast", "-movflags", "faststart")
	e2e.Put(t, root, "cut.mp4", film[:len(film)/4])
	e2e.Put(t, root, "song.mp3", e2e.Generated(t, "song.mp3"))
	pause(new(true))
	do(t, page, "open the list", click(link("conversions")))
	for _, ask := range []api.ConvertRequest{
		{InputFile: "song.mp3", OutputFormat: "ogg", Priority: "low"},
		{InputFile: "song.mp3", OutputFormat: "wav"},
		{InputFile: "cut.mp4", OutputFormat: "mkv", Options: []byte(`{"crf":30}`)},
		{InputFile: "song.mp3", OutputFormat: "flac", Priority: "high"},
	} {
		if _, err := root.Convert(t.Context(), ask); err != nil {
			t.Fatal(err)
		}
	}
	const list = `[...document.querySelectorAll('#jobs .job-format, #jobs .job-status.warn')].map((el) => el.textContent).join(' ')`
	becomes(t, page, "the next job is first", list, "→ FLAC Queued → WAV Queued → MKV Queued → OGG Queued")
	pause(new(false))
	becomes(t, page, "the newest job is first", list, "→ FLAC → MKV Incomplete → WAV → OGG")
	mentions(t, page, "#jobs .job-flaw", "damaged or incomplete")
	noComplaints(t, page)

	pause(new(true))
	for n := range 102 { // more than a page
		queued, err := root.Convert(t.Context(), api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "opus"})
		if err == nil && n == 0 {
			_, err = root.Convert(t.Context(), api.ConvertRequest{InputFile: "song.mp3", OutputFormat: "m4a"})
		}
		if err := errors.Join(err, root.Cancel(t.Context(), queued.JobID)); err != nil {
			t.Fatal(err)
		}
	}
	do(t, page, "reload", chromedp.Reload(), present("#jobs .job-format"))
	becomes(t, page, "an old job that waits is still first", `document.querySelector('#jobs .job-format').textContent`, "→ M4A")
}
