package browser_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/shirou/gopsutil/v3/process"

	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// filmWithTracks has surround sound, a commentary and subtitles.
func filmWithTracks(t *testing.T, picture string, seconds int) []byte {
	t.Helper()
	subtitles := nodetest.File(t, "es.srt", []byte("1\n00:00:01,000 --> 00:00:02,000\nHola\n"))
	return e2e.Encode(t, "film.mkv", "-f", "lavfi", "-i", fmt.Sprintf("%s:r=25:d=%d", picture, seconds),
		"-f", "lavfi", "-i", fmt.Sprintf("sine=r=32000:d=%d", seconds), "-i", subtitles, "-map", "0", "-map", "1", "-map", "1", "-map", "2",
		"-pix_fmt", "yuv420p", "-preset", "ultrafast", "-g", "50", "-c:a", "ac3", "-ac:a:0", "6", "-b:a", "128k", "-c:s", "srt",
		"-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "title=Commentary", "-metadata:s:s:0", "language=spa")
}

// setValue fills in a field, also with nothing. In a select, it waits until the value is offered.
func setValue(selector, value string) chromedp.Action[chromedp.Void] {
	return awaitElement(chromedp.CSS(selector), fmt.Sprintf(`el && (!el.options || [...el.options].some(({value}) => value === %[1]q))
		&& (el.value = %[1]q, ['input', 'change'].every((name) => el.dispatchEvent(new Event(name))))`, value))
}

func setOption(name, value string) chromedp.Action[chromedp.Void] {
	return setValue("#convert-option-"+name, value)
}

const compared = `#comparison[data-state="shown"] [data-side="result"]`

// TestConvertViewFromSetupToDownloadInOneTab never reloads the page.
func TestConvertViewFromSetupToDownloadInOneTab(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	fast := ffmpegtest.FastSegments(t, "ultrafast", "")
	stuck := ffmpegtest.FastSegments(t, "ultrafast", `[[ $* == */probes/* ]] || exec tail -f /dev/null`) // it makes samples, but ends no segment
	m, page := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg = stuck }), browser(t)
	first := m.Node(0)
	setup, _ := first.SetupURL()
	createAccount(t, page, setup, "root", "correct horse")
	do(t, page, "finish the setup", visible("#convert-pick"))
	for range 2 {
		m.Add(func(_ int, cfg *node.Config) { cfg.FFmpeg = fast })
	}
	m.WaitVotes()
	do(t, page, "look at the machines", to("dashboard"))
	mentions(t, page, "#condition", "3 of 3")

	do(t, page, "drop a film", to("conversions"), chooseFiles(nodetest.File(t, "Teal.mkv", filmWithTracks(t, "color=teal:s=1280x720", 3))),
		click("#tray-more"))
	do(t, page, "choose a quality and tracks", present(`[data-track="audio:2"]`), chromedp.SetValue(chromedp.CSS("#convert-format"), "mp4"),
		setOption("video_codec", "libx264"), setOption("crf", "28"), setOption("channels", "2"),
		setOption("preset", "veryslow"), // so that malla splits even this short film, into few segments
		click(`[data-track="audio:2"] input`), present(`[data-track="audio:2"][data-action-planned="drop"]`))
	do(t, page, "compare", visible(compared))
	mentions(t, page, "#convert-estimate", "on 3 machines")
	lane := fmt.Sprintf(`.spread [data-lane=%q]`, first.Name())
	do(t, page, "convert", click("#convert-submit"), hidden("#convert-dialog"), present(chromedp.CSS(lane+` rect[data-state="assigned"]`)))

	first.Kill()
	eval[bool](t, page, listenToSaving)
	do(t, page, "see the others take over, and download", visible(chromedp.CSS(lane+"[data-lost]")), click(`#jobs [data-action="download"]`))
	isTrue(t, page, "the browser is sent to the file", `Boolean(window.saves)`)
	encoded, err := chromedp.Run(page, chromedp.Evaluate[string](`fetch(saves).then((answer) => answer.arrayBuffer())
		.then((data) => btoa(Array.from(new Uint8Array(data), (byte) => String.fromCharCode(byte)).join('')))`, chromedp.EvalAwaitPromise))
	film, badText := base64.StdEncoding.DecodeString(encoded)
	if err := errors.Join(err, badText); err != nil {
		t.Fatal(err)
	}
	tracks := probeTracks(t, nodetest.File(t, "result.mp4", film))
	if want := "h264,75 aac,2 mov_text"; tracks != want {
		t.Errorf("the download has the tracks %q, want %q", tracks, want)
	}
	noComplaints(t, page)
}

// probeTracks lists the codecs of a file, with the frames of its video and the channels of its audio.
func probeTracks(t *testing.T, path string) string {
	t.Helper()
	var all []string
	for _, kind := range [][2]string{{"v", ",nb_read_packets"}, {"a", ",channels"}, {"s", ""}} {
		out, err := exec.CommandContext(t.Context(), ffmpegtest.Installed(t).FFprobe, "-v", "error", "-count_packets", "-select_streams", kind[0],
			"-show_entries", "stream=codec_name"+kind[1], "-of", "csv=p=0", path).Output()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, strings.Fields(string(out))...)
	}
	return strings.Join(all, " ")
}

func TestConvertViewShowsWhatWillHappen(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	pidFile := filepath.Join(t.TempDir(), "pid")
	tools := ffmpegtest.FastSegments(t, "ultrafast", fmt.Sprintf(`[[ $* != *"-crf 17 "* ]] || { echo $$ >>%q; exec tail -f /dev/null; }`, pidFile))
	nd, page := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg = tools }).Node(0), browser(t)
	signUp(t, page, nd.PageURL())
	ana := nd.User("ana")
	e2e.Upload(t, ana, "film.mkv", filmWithTracks(t, "testsrc2=s=640x500", 4))
	e2e.Upload(t, ana, "song.wav", tune("Dusk", "", "", ""))
	value := func(id string) string { return fmt.Sprintf(`document.querySelector('#%s')?.value ?? ''`, id) }

	do(t, page, "convert a song first", click(in("song.wav", "more")), click(of("convert")), present(offered("flac")),
		chromedp.SetValue(chromedp.CSS("#convert-format"), "flac"), click("#convert-submit"), hidden("#convert-dialog"))
	do(t, page, "open the film", click(in("film.mkv", "more")), click(of("convert")), visible(compared))
	becomes(t, page, "it is not taken for a song", value("convert-format"), "mkv")
	do(t, page, "choose the defaults, which copy it", setValue("#convert-preset", ""), setValue("#convert-format", "mp4"),
		present(`[data-track="video"][data-action-planned="copy"]`), visible(`#comparison[data-state="shown"]`), absent(compared))
	mentions(t, page, `[data-track="audio:1"]`, "AC-3 5.1 → AAC 5.1")
	becomes(t, page, "no limit promises the original", `['size_mb', 'target_ssim', 'video_bitrate']
		.map((name) => document.querySelector('#convert-option-' + name))
		.map((el) => el.placeholder ?? el.selectedOptions[0].text).join()`, "None,None,Automatic")

	do(t, page, "choose settings whose samples never end", setOption("crf", "17"))
	var pids []string
	nodetest.Eventually(t, "a sample runs", func() error {
		text, err := os.ReadFile(pidFile)
		if pids = strings.Fields(string(text)); err == nil && len(pids) == 0 {
			return fs.ErrNotExist
		}
		return err
	})
	do(t, page, "change them, and the format", setOption("crf", "18"), setOption("from", "0:01"), setOption("crop", "custom"), present("#crop-top"),
		chromedp.SetValue(chromedp.CSS("#crop-top"), "100"), chromedp.SetValue(chromedp.CSS("#convert-format"), "avi"),
		present(`[data-track="subtitle:1"][data-action-planned="drop"]`))
	mentions(t, page, `#convert-notes [data-lost="true"]`, "AVI")
	nodetest.Eventually(t, "the samples are cancelled", func() error {
		for _, text := range pids {
			pid, _ := strconv.Atoi(text)
			if runs, _ := process.PidExists(int32(pid)); runs {
				return fmt.Errorf("process %d runs", pid)
			}
		}
		return nil
	})
	do(t, page, "return to another format", chromedp.SetValue(chromedp.CSS("#convert-format"), "mkv"), visible(compared), visible(".comparison-crop"))
	becomes(t, page, "the choices are still there", "["+value("convert-option-crf")+","+value("convert-option-from")+"].join()", "18,0:01")
	becomes(t, page, "the result covers what is not cropped", `((a, b) => [b.top - a.top, b.height].map((n) => Math.round(500 * n / a.height)).join())(
		...[...document.querySelectorAll('#comparison img')].map((el) => el.getBoundingClientRect()))`, "100,400")

	do(t, page, "use the keyboard", chromedp.Focus(chromedp.CSS("#comparison-divider")), chromedp.KeyEvent(kb.ArrowRight),
		present(`#comparison-divider[aria-valuenow="55"]`), chromedp.Focus(chromedp.CSS("#timeline-to")), chromedp.KeyEvent(kb.ArrowLeft))
	becomes(t, page, "the timeline has trimmed", value("convert-option-to"), "0:03")
	do(t, page, "see the estimate", visible(compared), visible(`#convert-estimate[data-state="done"]`), present(".timeline-pictures img:last-child"))
	for _, theme := range []string{"dark", "light"} {
		eval[string](t, page, fmt.Sprintf(`document.documentElement.dataset.theme = %q`, theme))
		usable(t, page, "the Convert view in the "+theme)
	}
	hasNames(t, page, "the Convert view")

	do(t, page, "make a mistake on a small phone", chromedp.EmulateViewport(320, 568), setOption("to", ""), setOption("from", "5:00"), click("#convert-submit"),
		visible(`#convert-option-from[aria-invalid="true"]:focus`))
	isTrue(t, page, "the reason is in sight, in the words of the page", `(el => el?.textContent.startsWith('From: ') &&
		el.contains(document.elementFromPoint(30, el.getBoundingClientRect().bottom - 10)))(document.querySelector('#convert-error'))`)
	becomes(t, page, "the view fits a phone", cutOff, "")

	do(t, page, "press Enter in a field", setOption("from", "0:01"), chromedp.SendKeys(chromedp.CSS("#convert-option-from"), kb.Enter), setOption("from", ""))
	do(t, page, "choose two tracks, and a format that has one", setOption("audio", "1;2"), chromedp.SetValue(chromedp.CSS("#convert-format"), "mp3"),
		present(`[data-track="audio:2"][data-action-planned="drop"]`), absent("#convert-error"))
	do(t, page, "try presets", chromedp.SetValue(chromedp.CSS("#convert-preset"), "podcast"), chromedp.SetValue(chromedp.CSS("#convert-preset"), "phone"))
	becomes(t, page, "the tracks have returned", value("convert-option-audio"), "1;2")
	do(t, page, "leave out the subtitles", chromedp.SetValue(chromedp.CSS("#convert-format"), "mkv"), setOption("audio", ""),
		click(`[data-track="subtitle:1"] input:checked`), present(`[data-track="subtitle:1"][data-action-planned="drop"]`))

	do(t, page, "overrule a preset", chromedp.SetValue(chromedp.CSS("#convert-preset"), "small"))
	mentions(t, page, `[data-track="audio:1"] [data-lost="true"]`, "AAC stereo")
	do(t, page, "with the original's size and channels", setOption("resolution", ""), setOption("channels", ""),
		click("#convert-submit"), hidden("#convert-dialog"))
	jobs, err := ana.Jobs(t.Context(), "", 0)
	if err != nil || len(jobs) != 2 || string(jobs[0].Options) != `{"crf":28,"subtitle_languages":"none"}` {
		t.Errorf("got the jobs %+v, %v, want that of the song, and one with the CRF of the preset and no subtitles", jobs, err)
	}
	noComplaints(t, page)
}
