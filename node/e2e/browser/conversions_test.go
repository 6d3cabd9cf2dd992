package browser_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func chooseFiles(paths ...string) chromedp.Action[chromedp.Void] {
	return chromedp.SetUploadFiles(chromedp.CSS("#file-input"), paths)
}

// wantLibrary fails the test unless a user has exactly the files with these names, which are sorted.
func wantLibrary(t *testing.T, user *httpapi.Client, want ...string) {
	t.Helper()
	all, err := user.Media(t.Context(), api.MediaQuery{})
	var got []string
	for _, m := range all.Items {
		got = append(got, m.Name)
	}
	if slices.Sort(got); err != nil || !slices.Equal(got, want) {
		t.Errorf("the library has %q, %v, want %q", got, err, want)
	}
}

func TestConversionOfAnUploadIsSharedInFourClicks(t *testing.T) {
	_, page, ana := signedIn(t)
	do(t, page, "upload something earlier", chooseFiles(nodetest.File(t, "earlier.wav", tune("Earlier", "", "", ""))), visible(in("earlier.wav", "play")))
	do(t, page, "upload a song", chooseFiles(nodetest.File(t, "song.mp3", e2e.Generated(t, "song.mp3"))), visible(in("song.mp3", "play")))
	eval[bool](t, page, countClicks)
	do(t, page, "convert and share it", click(link("conversions")), click(`#tray [data-format="flac"]`), click(`#jobs [data-action="share"]`), click("#share-create"), visible("#share-link"))
	if n := eval[int](t, page, `clicks`); n > 4 {
		t.Errorf("got %d clicks, want at most 4", n)
	}
	if file, err := nodetest.Get(t.Context(), eval[string](t, page, `document.querySelector('#share-file').value`)); err != nil || !bytes.HasPrefix(file, []byte("fLaC")) {
		t.Errorf("the link gives %d bytes, %v, want a FLAC file", len(file), err)
	}
	becomes(t, page, "only that song was converted", `String(document.querySelectorAll('#jobs [data-job], #tray [data-name]').length)`, "1")

	eval[int](t, page, `document.querySelector('#share-dialog').close(), clicks = 0`)
	do(t, page, "drop a song, convert it, and ask for a link", chooseFiles(nodetest.File(t, "dropped.mp3", e2e.Generated(t, "song.mp3"))),
		click(`#tray [data-format="flac"]`), click(`#jobs .job:has(.job-expiry) [data-action="share"]`))
	mentions(t, page, "#share-keeps", "everybody you share your library with")
	wantLibrary(t, ana, "earlier.wav", "song.mp3", "song_converted.flac")
	do(t, page, "create it", click("#share-create"), visible("#share-link"))
	if n := eval[int](t, page, `clicks`); n > 3 { // and one to get to the view
		t.Errorf("got %d clicks for a dropped file, want at most 3", n)
	}
	wantLibrary(t, ana, "dropped_converted.flac", "earlier.wav", "song.mp3", "song_converted.flac")
	noComplaints(t, page)
}

func TestConversionOfDroppedFilesStaysOutOfTheLibrary(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	song := nodetest.File(t, "dusk.wav", tune("Dusk", "", "", ""))
	do(t, page, "drop a song", click(link("conversions")), chooseFiles(song), visible("#tray-more"))
	do(t, page, "see no buttons that promise the library", hidden("#add .choose-files"), hidden("#add .choose-folder"))
	do(t, page, "drop it again, with another", chooseFiles(song, nodetest.File(t, "noon.wav", tune("Noon", "", "", ""))),
		visible(`#tray [data-name="noon.wav"]`), visible("#tray-more"))
	becomes(t, page, "each waits once", `String(document.querySelectorAll('#tray [data-name]').length)`, "2")
	do(t, page, "reload", chromedp.Reload(), visible(`#tray [data-name="noon.wav"]`))
	eval[bool](t, page, listen)
	do(t, page, "add a copy, and convert all", chooseFiles(nodetest.File(t, "copy.wav", tune("Dusk", "", "", ""))), visible(`#tray [data-name="copy.wav"]`),
		click(`#tray [data-format="flac"]`))
	becomes(t, page, "each has one job", `['#jobs [data-job]', '#jobs [data-action="share"]'].map((one) => document.querySelectorAll(one).length).join()`, "3,3")
	do(t, page, "list the uploads", visible(`#batches [data-action="keep-all"]`), click("#temp-files summary"))
	usable(t, page, "temporary files")
	known, err := ana.FindAllInputs(t.Context(), []int64{int64(len(tune("Dusk", "", "", "")))})
	if err != nil || len(known) == 0 || slices.ContainsFunc(known, func(f api.KnownInput) bool { return f.Temporary }) {
		t.Errorf("malla transcode would find %+v, %v, want files that it does not delete", known, err)
	}
	wantLibrary(t, ana)
	eval[bool](t, page, listenToSaving)
	do(t, page, "download all", click(`#batches [data-action="download-all"]`))
	const names = `(` + saved + `).then((zip) => [...new Set(zip.match(/(copy|dusk|noon)_converted/g))].sort().join())`
	if got, err := chromedp.Run(page, chromedp.Evaluate[string](names, chromedp.EvalAwaitPromise)); got != "copy_converted,dusk_converted,noon_converted" {
		t.Errorf("the zip file has %q, %v, want all three results", got, err)
	}
	const noon = `#jobs .job:has([title^="noon.wav"]) `
	do(t, page, "play one", click(noon+`[data-action="play"]`), visible("#temp-player"))
	isTrue(t, page, "it plays", `document.querySelector('#temp-player').currentTime > 0`)
	do(t, page, "delete it", click("#sheet [data-close]"), click(noon+`[data-action="discard"]`), click("#sheet-submit"), absent(noon+`[data-action="play"]`))
	do(t, page, "keep the others, and an upload", click(`#batches [data-action="keep-all"]`), absent(`#batches [data-action="keep-all"]`),
		click(`[data-temp="dusk.wav"] [data-action="keep"]`), absent(`[data-temp="dusk.wav"]`))
	wantLibrary(t, ana, "copy_converted.flac", "dusk.wav", "dusk_converted.flac")
	noComplaints(t, page)
}

func TestConversionsDoNotMakeResumedUploadsTemporary(t *testing.T) {
	_, page, ana := signedIn(t)
	eval[bool](t, page, `(({open, send}) => Object.assign(XMLHttpRequest.prototype, { // uploads are created, and then hang
		open(...args) { this.hangs = args[0] === 'PATCH'; open.apply(this, args); },
		send(body) { if (this.hangs) window.hanging = (window.hanging ?? 0) + 1; else send.call(this, body); },
	}) && true)(XMLHttpRequest.prototype)`)
	files := []string{nodetest.File(t, "a.wav", tune("A", "", "", "")), nodetest.File(t, "b.wav", tune("B", "", "", ""))}
	do(t, page, "upload two", chooseFiles(files...))
	isTrue(t, page, "both hang", `window.hanging === 2`)
	do(t, page, "pause them, and reload", click(`[data-upload="a.wav"] [data-action="pause"]`), click(`[data-upload="b.wav"] [data-action="pause"]`),
		visible(row("b.wav", "paused")), chromedp.Reload(), visible(row("b.wav", "unfinished")), click(link("conversions")), visible("#tray"))
	eval[bool](t, page, `(document.querySelector('#file-input').click = () => {}, true)`) // no file chooser
	eval[bool](t, page, listen)
	files = append(files, nodetest.File(t, "new.wav", tune("New", "", "", "")))
	do(t, page, "choose both again, and another", click(`[data-upload="a.wav"] [data-action="again"]`), chooseFiles(files...),
		visible(row("a.wav", "done")), visible(row("b.wav", "done")))
	isTrue(t, page, "the other is named", `said.some((text) => text.includes('new.wav: not the file of an interrupted upload'))`)
	wantLibrary(t, ana, "a.wav", "b.wav")
}

func TestConversionThatIsCancelledIsNoFailure(t *testing.T) {
	nd, page, root := signedInAsAdmin(t)
	if _, err := root.ChangeNode(t.Context(), nd.Name(), api.NodeChange{Paused: new(true)}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "convert a song, and cancel", click(link("conversions")), chooseFiles(nodetest.File(t, "dusk.wav", tune("Dusk", "", "", ""))),
		click(`#tray [data-preset="podcast"]`), click(`#jobs [data-action="cancel"]`))
	becomes(t, page, "it has its own figure", `[...document.querySelector('#queue-stats').children].map((one) => one.textContent).slice(3).join()`, "Failed0,Cancelled1,Total1")
	do(t, page, "ask for each", chromedp.SetValue(chromedp.CSS("#jobs-filter"), "failed"), absent("#jobs [data-job]"),
		chromedp.SetValue(chromedp.CSS("#jobs-filter"), "cancelled"), visible("#jobs [data-job]"))
	do(t, page, "convert two, and cancel all",
		chooseFiles(nodetest.File(t, "a.wav", tune("A", "", "", "")), nodetest.File(t, "b.wav", tune("B", "", "", ""))),
		visible("#tray-keep"), click(`#tray [data-format="mp3"]`), click(`#batches [data-action="cancel-all"]`), absent("#batches"))
	becomes(t, page, "both are cancelled", `String(document.querySelectorAll('#jobs [data-job]').length)`, "3")
	eval[bool](t, page, `(XMLHttpRequest.prototype.send = () => {}, true)`)
	hanging := []string{nodetest.File(t, "c.wav", tune("C", "", "", "")), nodetest.File(t, "d.wav", tune("D", "", "", ""))}
	do(t, page, "convert two whose uploads hang", chooseFiles(hanging...), visible(`#tray [data-name="d.wav"]`),
		click(`#tray [data-format="mp3"]`), visible("#batches"))
	do(t, page, "drop them again", chooseFiles(hanging...), click(`#tray [data-format="flac"]`), visible("#batches li + li"))
	do(t, page, "cancel one batch", click(`#batches li:first-child [data-action="cancel-all"]`), absent("#batches li + li"))
	isTrue(t, page, "the other still needs the uploads", `!document.querySelector('#uploads [data-state="cancelled"]')`)
	do(t, page, "cancel that too", click(`#batches [data-action="cancel-all"]`), absent("#batches"), absent("#tray [data-name]"))
	noComplaints(t, page)
}

func TestConversionsOfAlbumsSeasonsAndFolders(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for n := range 2 {
		e2e.Put(t, ana, fmt.Sprintf("Music/Blue Hour/%d.wav", n+1), tune(fmt.Sprint("Song ", n), "Tide", "Blue Hour", fmt.Sprint(n+1)))
	}
	for n, name := range []string{"S01E01", "S01E02", "S02E01"} {
		e2e.Put(t, ana, "Dark/Dark "+name+".mp4", anotherFilm(t, n))
	}
	const more, cancel = `#collection [data-action="more"]`, "#convert-dialog [data-close]"
	do(t, page, "convert an album", click(shelf("albums")), click(collection("Blue Hour")), click(more), click(of("convert")), present(offered("flac")),
		chromedp.SetValue(chromedp.CSS("#convert-format"), "flac"), click("#convert-submit"), hidden("#convert-dialog"))
	isTrue(t, page, "the page says when it is done", `said.includes('2 conversions are ready')`)
	eval[bool](t, page, listenToSaving)
	do(t, page, "download all from the message", click(`#toasts .good [data-action="toast"]`))
	isTrue(t, page, "the browser is sent to the zip file", `String(window.saves).includes('/archive')`)
	do(t, page, "choose its folder", click(shelf("folders")), rightClick(`[data-folder="Music"]`), click(of("convert")))
	becomes(t, page, "the conversions are not converted again", `document.querySelector('#convert-dialog[open] #convert-name')?.textContent ?? ''`, "2 files")
	do(t, page, "choose a season", click(cancel), click(shelf("series")), click(collection("Dark")), click(`#seasons [data-season="2"]`), click(more), click(of("convert-season")))
	mentions(t, page, "#convert-dialog[open]", "Dark S02E01.mp4")
	do(t, page, "convert it, and share the result from the message", present(offered("mp3")), chromedp.SetValue(chromedp.CSS("#convert-format"), "mp3"), click("#convert-submit"),
		click(`#toasts [data-action="toast"] + [data-action="toast"]`))
	mentions(t, page, "#share-dialog[open]", "Dark S02E01_converted.mp3")
	noComplaints(t, page)
}

func TestConversionShowsItsSegmentsOnEachMachine(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	tools := ffmpegtest.FastSegments(t, "ultrafast", "")
	m, page := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools }), browser(t)
	film := nodetest.File(t, "still.mp4", e2e.Encode(t, "still.mp4", "-f", "lavfi", "-i", "color=teal:s=1280x720:r=25:d=60", "-pix_fmt", "yuv420p", "-preset", "ultrafast", "-g", "50"))
	road := newLateRoad(t, m.Node(0).URL())
	signUp(t, page, road.URL)
	road.holdAll("/files/")
	do(t, page, "choose a preset while the film is uploading", click(link("conversions")), chooseFiles(film), click(`#tray [data-preset="web"]`))
	mentions(t, page, `#tray [data-name="still.mp4"]`, "after the upload")
	road.release()
	isTrue(t, page, "several machines have segments", `document.querySelectorAll('.spread [data-lane]:not([data-lane=""])').length > 1`)
	do(t, page, "see its steps", present(`.job-steps [data-step="assembly"]`))
	usable(t, page, "a running conversion")
	do(t, page, "see it finish", visible(`#jobs [data-action="download"]`), absent(`.spread rect:not([data-state="finished"])`), present(".spread rect"))
	noComplaints(t, page)
	do(t, page, "open its details", chromedp.Reload(), click(`#jobs [data-action="details"]`),
		present(`#job-work .spread rect`), present(`[data-chart="size"] rect + rect`))
	mentions(t, page, "#job-pieces", "Segment 1"+"0:00–")
	mentions(t, page, `[data-chart="size"] .chart-scale`, "kbit/s")
	last := eval[float64](t, page, `document.querySelector('[data-chart="size"] rect:last-of-type').x.baseVal.value`)
	do(t, page, "click the last segment in the chart", click(`[data-chart="size"] rect:last-of-type`), visible("#compare-dialog "+compared))
	if at := eval[float64](t, page, `Number(document.querySelector('#timeline-position').value)`); at < last {
		t.Errorf("the comparison is at %v s, want the segment from %v s", at, last)
	}
}

func TestConversionTakesEncoderSettingsAndTracks(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	set := func(option, value string) chromedp.Action[chromedp.Void] {
		return chromedp.SetValue(chromedp.CSS("#convert-option-"+option), value)
	}
	do(t, page, "open the dialog", chooseFiles(nodetest.File(t, "film.mp4", e2e.Generated(t, "film.mp4"))), visible(in("film.mp4", "play")),
		click(in("film.mp4", "more")), click(of("convert")), present(offered("mkv")), chromedp.SetValue(chromedp.CSS("#convert-format"), "mkv"))
	do(t, page, "see what each codec takes", click(`[data-group="video"] summary`),
		set("video_codec", "copy"), absent("#convert-option-crf"), set("video_codec", "av1"),
		present("#convert-option-film_grain"), set("video_codec", "libx264"), absent("#convert-option-film_grain"))
	do(t, page, "name a file in a parameter", set("target_ssim", "0.95"), set("per_scene", "true"), set("audio", "1:codec=flac; 1:codec=copy"),
		set("preset", "ultrafast"), set("resolution", "240p"), set("encoder_params", "stats=log"), click("#convert-submit"), visible("#convert-error"))
	becomes(t, page, "the error names it", `String(document.querySelector('#convert-error').textContent.includes('stats'))`, "true")
	do(t, page, "correct it", set("encoder_params", "aq-mode=3"), click("#convert-submit"), hidden("#convert-dialog"), to("conversions"),
		visible(`#jobs [data-status="completed"]`))
	job, err := ana.Job(t.Context(), eval[string](t, page, `document.querySelector('#jobs [data-job]').dataset.job`))
	if err != nil || len(job.Scenes) == 0 || !bytes.Contains(job.Options, []byte("aq-mode=3")) ||
		!bytes.Contains(job.Options, []byte("1:codec=flac;1:codec=copy")) {
		t.Errorf("got the options %s and the scenes %v, %v", job.Options, job.Scenes, err)
	}
	do(t, page, "open its details", click(`#jobs [data-action="details"]`))
	becomes(t, page, "the segment has its result", `String(/CRF [\d.]+ · .+B · SSIM 0\.9/.test(document.querySelector('#job-pieces').textContent))`, "true")
}
