package browser_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// isDrawn reports whether the page has a text, even in the browser's own parts of a video.
func isDrawn(t *testing.T, page context.Context, text string) bool {
	t.Helper()
	all, err := chromedp.Call(page, dom.GetDocument, dom.GetDocumentParams{Depth: new(int64(-1)), Pierce: new(true)})
	if err != nil {
		t.Fatal(err)
	}
	tree, err := json.Marshal(all.Root)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Contains(string(tree), text)
}

// stillFilm returns a film of one colour, in which the credits start at that second, unless it is 0.
func stillFilm(t *testing.T, colour string, seconds, credits int) []byte {
	t.Helper()
	chapters := ";FFMETADATA1\n"
	if credits > 0 {
		chapters += fmt.Sprintf("[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=%d\ntitle=Story\n[CHAPTER]\nTIMEBASE=1/1\nSTART=%[1]d\nEND=%d\ntitle=Credits\n", credits, seconds)
	}
	return e2e.Encode(t, "still.mp4", "-f", "lavfi", "-i", fmt.Sprintf("color=%s:s=64x36:r=1:d=%d", colour, seconds), "-i", nodetest.File(t, "chapters.txt", []byte(chapters)),
		"-pix_fmt", "yuv420p", "-g", "10", "-movflags", "+faststart")
}

func TestSubtitleLeavesWithItsFilm(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Put(t, ana, "Films/Alpha (2001).mp4", stillFilm(t, "teal", 600, 0))
	e2e.Put(t, ana, "Films/Beta (2002).mp4", stillFilm(t, "navy", 600, 0))
	const line = "A line of the first film"
	do(t, page, "play a film", click(shelf("films")), click(in("Alpha (2001).mp4", "play")))
	shows(t, page, "#video-player")
	text := nodetest.File(t, "Alpha.en.srt", []byte("1\n00:00:00,000 --> 00:09:00,000\n"+line+"\n"))
	do(t, page, "bring subtitles", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{text}), click("#languages-toggle"), visible("#choice-captions"), click("#languages-toggle"))
	nodetest.Eventually(t, "the line is drawn", func() error {
		if !isDrawn(t, page, line) {
			return fmt.Errorf("%q is not", line)
		}
		return nil
	})
	press := func(sel chromedp.CSS) { // chromedp's own nodes are out of date after isDrawn
		isTrue(t, page, "there is "+string(sel), fmt.Sprintf(`(el => Boolean(el) && (el.click(), true))(document.querySelector(%q))`, sel))
	}
	press("#video-close")
	press(in("Beta (2002).mp4", "play"))
	mentions(t, page, "#video-title", "Beta")
	moves(t, page, "#video-player")
	if isDrawn(t, page, line) {
		t.Errorf("%q is drawn over a film without subtitles", line)
	}
	mentions(t, page, "#languages", "no subtitles")
	noComplaints(t, page)
}

func TestEpisodeCountsAsWatchedFromItsCreditsOn(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	for n, credits := range []int{1100, 0, 0, 0} {
		e2e.Put(t, ana, fmt.Sprintf("Dark/Dark S01E0%d.mp4", n+1), stillFilm(t, fmt.Sprintf("0x20%d060", 2*n), 1320, credits))
	}
	goTo := func(episode, second int) {
		t.Helper()
		mentions(t, page, "#video-title", fmt.Sprint("E", episode))
		isTrue(t, page, "it has started", `(film => film.readyState >= 2 && film.currentTime < 100)(document.querySelector('#video-player'))`)
		eval[bool](t, page, fmt.Sprintf(`document.querySelector('#video-player').currentTime = %d, true`, second))
		isTrue(t, page, "it is there", `(film => !film.seeking && film.readyState >= 2)(document.querySelector('#video-player'))`)
	}
	do(t, page, "play the series", click(shelf("series")), click(collection("Dark")), click(`#collection [data-action="play"]`))
	goTo(1, 1102)
	mentions(t, page, "#video-next", "Episode 2")
	usable(t, page, "the card of the next episode")
	do(t, page, "take a phone", chromedp.EmulateViewport(390, 844))
	isTrue(t, page, "the card fits", `(({left, right}) => left >= 0 && right <= innerWidth)(document.querySelector('#video-next').getBoundingClientRect())`)
	do(t, page, "take the card", chromedp.EmulateViewport(1280, 900), click(`#video-next [data-action="play"]`), absent("#video-next"))
	goTo(2, 1200)
	do(t, page, "press Next in credits that are not marked", chromedp.MouseClickXY(5, 400), click("#audio-next"))
	goTo(3, 600)
	do(t, page, "press Next in the middle", chromedp.MouseClickXY(5, 400), click("#audio-next"))
	goTo(4, 600)
	do(t, page, "find that nothing follows the last episode", present("#audio-next:disabled"))
	nodetest.Eventually(t, "two are watched", func() error {
		for n, want := range []bool{true, true, false} {
			if m, err := ana.Info(t.Context(), fmt.Sprintf("Dark S01E0%d.mp4", n+1)); err != nil || m.Seen != want || (m.Position > 0) == want {
				return fmt.Errorf("episode %d: got seen %v at %v s, %v, want seen %v", n+1, m.Seen, m.Position, err, want)
			}
		}
		return nil
	})
	noComplaints(t, page)
}
