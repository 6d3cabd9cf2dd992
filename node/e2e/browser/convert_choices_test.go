package browser_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

const cue = "1\n00:00:00,500 --> 00:00:01,500\nHola\n"

// trilingual is a tiny film with English surround sound, Spanish and German audio, and English and Spanish subtitles.
func trilingual(t *testing.T) []byte {
	t.Helper()
	args := []string{"-f", "lavfi", "-i", "testsrc2=s=160x96:r=10:d=2", "-f", "lavfi", "-i", "sine=r=32000:d=2", "-i", nodetest.File(t, "cue.srt", []byte(cue))}
	args = append(args, strings.Fields(`-map 0 -map 1 -map 1 -map 1 -map 2 -map 2 -pix_fmt yuv420p -preset ultrafast -crf 10
		-c:a ac3 -ac:a:0 6 -b:a 64k -c:s srt -metadata:s:a:0 language=eng -metadata:s:a:1 language=spa -metadata:s:a:2 language=ger
		-metadata:s:s:0 language=eng -metadata:s:s:1 language=spa`)...)
	return e2e.Encode(t, "film.mkv", args...)
}

func planned(track, action string) chromedp.Action[chromedp.Void] {
	return present(chromedp.CSS(fmt.Sprintf(`[data-track=%q][data-action-planned=%q]`, track, action)))
}

func TestConvertViewKeepsTheChosenTracks(t *testing.T) {
	_, page, ana := signedIn(t)
	do(t, page, "drop a film with its subtitles", to("conversions"),
		chooseFiles(nodetest.File(t, "Film.mkv", trilingual(t)), nodetest.File(t, "Film.fr.srt", []byte(cue))),
		visible(`#tray [data-subtitle-file="Film.fr.srt"]`), present(`#tray [data-preset="phone"][data-lost="true"]`), click("#tray-losses summary"),
		present(`#tray [data-format="mkv"][data-lost="false"]`))
	mentions(t, page, "#tray-losses", "3 subtitle tracks were left out")
	mentions(t, page, "#tray-losses", "mixed down from 6 channels to 2")

	do(t, page, "open it", click("#tray-more"), planned("video", "encode"), visible(compared))
	mentions(t, page, `[data-track="subtitle:3"]`, "French (subtitle file)")
	mentions(t, page, "#convert-estimate", "smaller")
	do(t, page, "untick the first track, and choose MP3", click(`[data-track="audio:1"] input`), planned("audio:1", "drop"),
		setValue("#convert-format", "mp3"), planned("audio:3", "drop"), planned("audio:2", "encode"), planned("audio:1", "drop"))
	do(t, page, "choose its track, and another format", click(`[data-track="audio:1"] input`), planned("audio:1", "encode"),
		setValue("#convert-format", "flac"), present(`#convert-form[data-checked="true"]`), planned("audio:1", "encode"), planned("audio:2", "drop"))
	do(t, page, "choose a track, then a preset, and leave", click(`[data-track="audio:3"] input`), planned("audio:3", "encode"),
		setValue("#convert-preset", "podcast"), click("#convert-dialog [data-close]"), click("#tray-more"), planned("audio:3", "encode"))
	do(t, page, "return to a film", setValue("#convert-preset", "/smaller"), planned("audio:3", "copy"), planned("audio:2", "copy"), planned("audio:1", "drop"),
		click(`[data-track="audio:3"] input`), setValue(`[data-track="audio:2"] select`, "flac"), planned("audio:2", "encode"),
		setOption("burn_subtitles", "2"), planned("subtitle:2", "burn"), click(`[data-track="subtitle:1"] input`), planned("subtitle:1", "drop"))
	do(t, page, "leave, and come back", click("#convert-dialog [data-close]"), click("#tray-more"),
		planned("audio:2", "encode"), planned("audio:3", "drop"), planned("subtitle:2", "burn"))

	do(t, page, "save a preset", click("#convert-save"), paste("#sheet-name", "Kids"))
	mentions(t, page, "#preset-saved", "Audio languages: Spanish")
	mentions(t, page, "#preset-saved", "Burn in subtitles: Spanish")
	do(t, page, "convert with it", click("#sheet-submit"), hidden("#sheet"), click("#convert-submit"), visible(`#jobs [data-action="compare"]`))
	job := e2e.Sure(ana.Jobs(t.Context(), "", 0))[0]
	for _, want := range []string{`"audio_codec":"flac"`, `"audio_languages":"es"`, `"subtitle_languages":"fr"`, `"burn_subtitles":"es"`} {
		if !strings.Contains(string(job.Options), want) {
			t.Errorf("the job of the preset has the options %s, want %s", job.Options, want)
		}
	}

	do(t, page, "compare the result at 1:1, and in motion", click(`#jobs [data-action="compare"]`), visible("#compare-dialog "+compared),
		click(`#comparison [data-choice="1"]`), click("#comparison-motion"), visible(`canvas[data-side="result"]`))
	becomes(t, page, "one pixel is one pixel", `String(document.querySelector('img[data-side="original"]').clientWidth * devicePixelRatio)`, "160")
	isTrue(t, page, "the picture moves", `(window.frames2 ??= new Set()).add(document.querySelector('canvas[data-side="result"]').toDataURL()).size > 2`)
	usable(t, page, "the Compare view")
	do(t, page, "convert it again", click("#compare-dialog [data-close]"), click(`#jobs [data-action="again"]`),
		planned("subtitle:2", "burn"), planned("subtitle:3", "copy"), planned("audio:1", "drop"))
	noComplaints(t, page)
}

func TestConvertViewOffersOnlySettingsThatWork(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	nd, page := nodetest.New(t, 1, e2e.WithoutEncoders("libvpx-vp9", "libvpx", "libsvtav1", "libaom-av1", "libvorbis")).Node(0), browser(t)
	signUp(t, page, nd.PageURL())
	e2e.Upload(t, nd.User("ana"), "film.mkv", trilingual(t))
	do(t, page, "open a film", click(in("film.mkv", "more")), click(of("convert")), present(offered("mkv")), absent(offered("webm")), absent(offered("ogg")),
		absent(`#convert-preset [value="av1"]`), absent(`#convert-option-video_codec [value="av1"]`), absent(`#convert-option-encoder [value="hardware"]`))

	do(t, page, "choose a size, and then audio that has none", click(`#convert-mode [data-choice="size"]`), visible("#convert-size"),
		setOption("audio_codec", "flac"), visible("#convert-unused"), planned("audio:1", "encode"), absent("#convert-error"))
	mentions(t, page, "#convert-unused", "Maximum size")
	do(t, page, "take that back", setOption("audio_codec", ""), absent("#convert-unused"), visible("#convert-size"))

	random := rand.New(rand.NewPCG(131, 0))
	var steps []string
	for range 40 {
		steps = append(steps, eval[string](t, page, fmt.Sprintf(`((all) => {
			const [select, share] = [all[Math.floor(%v * all.length)], %v];
			select.selectedIndex = Math.floor(share * select.length);
			select.dispatchEvent(new Event('change'));
			return (select.id || select.ariaLabel) + '=' + select.value;
		})(document.querySelectorAll('.convert-settings select'))`, random.Float64(), random.Float64())))
		do(t, page, "wait for the node", present(`#convert-form[data-checked="true"]`))
		if refusal := eval[string](t, page, `document.querySelector('#convert-error')?.textContent ?? ''`); refusal != "" {
			t.Fatalf("after %q: %s", steps, refusal)
		}
	}
}

func TestConvertViewFollowsTheSubtitleFiles(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	beside := func(name string) {
		file := httpapi.File{Name: name, Path: "Films/" + name, Body: strings.NewReader(cue), Size: int64(len(cue)), Beside: true}
		e2e.Must(t)(ana.UploadFile(t.Context(), file))
	}
	e2e.Put(t, ana, "Films/Old.mkv", trilingual(t))
	beside("Old.it.srt")
	do(t, page, "burn in the film's file, and untick a track", click(in("Old.mkv", "more")), click(of("convert")), planned("subtitle:3", "copy"),
		setOption("burn_subtitles", "3"), planned("subtitle:3", "burn"), click(`[data-track="subtitle:1"] input`), planned("subtitle:1", "drop"))
	do(t, page, "add a file, and remove it", chromedp.SetUploadFiles(chromedp.CSS("#subtitle-input"), []string{nodetest.File(t, "x.pt.srt", []byte(cue))}),
		planned("subtitle:4", "copy"), click(`[data-subtitle-file="x.pt.srt"] button`), absent(`[data-track="subtitle:4"]`),
		present(`#convert-form[data-checked="true"]`), absent("#convert-error"), planned("subtitle:1", "drop"))

	beside("Old.de.srt")
	do(t, page, "convert it after another file has come", click("#convert-submit"), visible("#convert-notice"), present(`[data-track="subtitle:4"]`))
	mentions(t, page, `[data-action-planned="burn"]`, "Italian")
	do(t, page, "choose a codec that the next format lacks", click(`[data-track="audio:3"] input`), planned("audio:3", "drop"),
		setValue(`[data-track="audio:2"] select`, "flac"), planned("audio:2", "encode"), setValue("#convert-format", "webm"),
		planned("audio:1", "encode"), visible("#convert-unused"), planned("audio:3", "drop"))
	noComplaints(t, page)
}

func TestConvertDialogShowsWhatABatchLoses(t *testing.T) {
	suite.Long(t)
	_, page, _ := signedIn(t)
	do(t, page, "add two films to the library",
		chooseFiles(nodetest.File(t, "one.mkv", trilingual(t)), nodetest.File(t, "two.mp4", e2e.Generated(t, "film.mp4"))),
		visible(in("one.mkv", "more")), visible(in("two.mp4", "more")))
	do(t, page, "choose a format without subtitles", click("#select-all"), click("#selection-convert"),
		present(offered("avi")), setValue("#convert-format", "avi"))
	mentions(t, page, "#convert-notes", "1 file: 2 subtitle tracks were left out")
	do(t, page, "look at the drop zone", click("#convert-dialog [data-close]"), to("conversions"))
	mentions(t, page, "#tray", "their results are saved to your library")
	if text := eval[string](t, page, `document.querySelector('#tray').textContent`); strings.Contains(text, "stay out of your library") {
		t.Errorf("the drop zone says %q of files whose results go into the library", text)
	}
	noComplaints(t, page)
}
