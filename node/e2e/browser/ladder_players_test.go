package browser_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e/ladder"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestLadderPlaysFromAFileServer plays a ladder in hls.js and Shaka Player after its node has stopped. It judges by
// the buffered ranges, the decoded picture and the pitch of the sound.
func TestLadderPlaysFromAFileServer(t *testing.T) {
	shaka := suite.NodeModule(t, "shaka-player/dist/shaka-player.compiled.js")
	t.Parallel()
	for _, codec := range []string{"h264", "av1", "vp9"} { // Chromium has no decoder of its own for HEVC
		t.Run(codec, func(t *testing.T) {
			suite.LongExcept(t, "h264")
			site := ladderSite(t, shaka, codec)
			for name, query := range map[string]string{
				"hls.js":          "player=hls&address=/film/master.m3u8",
				"Shaka with HLS":  "player=shaka&address=/film/master.m3u8",
				"Shaka with DASH": "player=shaka&address=/film/manifest.mpd",
			} {
				t.Run(name, func(t *testing.T) {
					t.Parallel()
					p := ladderPlayer{t, browser(t)}
					p.open(site + "/?" + query)
					p.switchRungAndLanguage()
					p.open(site + "/?" + query)
					p.seekAndEnd()
				})
			}
		})
	}
}

// ladderSite returns the address of a file server that has the players, and a ladder in /film.
func ladderSite(t *testing.T, shaka, codec string) string {
	t.Helper()
	source, dir := ladder.Bilingual.Make(t), t.TempDir()
	options := fmt.Sprintf(`{"ladder": "216p,144p", "preset": "veryfast", "video_codec": %q}`, codec) // a preset with B-frames
	simnet.Run(t, func(t *testing.T) {
		ana := nodetest.New(t, 1).Node(0).User("ana")
		ladder.Unpack(t, ana, ladder.Start(t, ana, source, options), dir)
	})
	mux := http.NewServeMux()
	mux.Handle("/film/", http.StripPrefix("/film", http.FileServer(http.Dir(dir))))
	for pattern, file := range map[string]string{"/{$}": "testdata/ladder.html", "/hls.js": "../../../web/vendor/hls.js/hls.js", "/shaka.js": shaka} {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, file) })
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// A ladderPlayer is testdata/ladder.html with [ladder.Bilingual], whose segments start at 6, 12 and 18 of its 20 seconds.
type ladderPlayer struct {
	t    *testing.T
	page context.Context
}

func (p ladderPlayer) run(script string) {
	p.t.Helper()
	eval[bool](p.t, p.page, script+"; true")
}

// until waits for a condition, and fails as soon as the player reports an error or jumps over a gap.
func (p ladderPlayer) until(what, condition string) {
	p.t.Helper()
	nodetest.Eventually(p.t, what, func() error {
		met := eval[bool](p.t, p.page, "Boolean(window.player && "+condition+")")
		state := eval[string](p.t, p.page, `window.cues ? JSON.stringify({
			failures, heard: window.heard, cues: cues(), jumps: window.player?.jumps(),
			time: video.currentTime, height: video.videoHeight, clock: clockOf(video),
			buffered: Array.from(video.buffered, (_, i) => [video.buffered.start(i), video.buffered.end(i)]) }) : ''`)
		if eval[bool](p.t, p.page, `window.failures?.length > 0 || window.player?.jumps() > 0`) {
			p.t.Fatalf("%s: got %s, want no failures and no jumps", what, state)
		}
		if !met {
			return fmt.Errorf("got %s, want %s", state, condition)
		}
		return nil
	})
}

func (p ladderPlayer) open(address string) {
	p.t.Helper()
	do(p.t, p.page, "open the site", chromedp.Navigate(address))
	p.until("the first segment of the low rung is there", `buffers(0.1, 5.9) && video.videoHeight === 144 && Math.abs(video.duration - 20) < 0.2`)
}

// seek pauses at a time, and waits for the frame of that time.
func (p ladderPlayer) seek(seconds float64, height int) {
	p.t.Helper()
	p.run(fmt.Sprintf(`video.pause(); video.currentTime = %g`, seconds))
	p.until(fmt.Sprintf("it shows %g s in %dp", seconds, height),
		fmt.Sprintf(`!video.seeking && video.videoHeight === %d && Math.abs(clockOf(video) - %g) < 0.15`, height, seconds))
}

func (p ladderPlayer) switchRungAndLanguage() {
	p.run(`player.rung(216); player.subtitles('es'); player.buffer(60)`)
	p.until("the high rung follows the low one without a gap", `buffers(0.1, 19.9)`)
	p.seek(5.2, 144)
	p.run(`video.play()`)
	p.until("it plays into the high rung, in English", fmt.Sprintf(`video.videoHeight === 216 && clockOf(video) > 6.2 && heard === %g`, ladder.Pitch(0)))

	p.run(`player.language('es')`)
	p.until("it plays on in Spanish without a gap", fmt.Sprintf(`heard === %g && buffers(video.currentTime, 19.9)`, ladder.Pitch(1)))
	p.seek(ladder.CueStart+0.2, 216)
	p.until("it shows the subtitle", fmt.Sprintf(`cues().join() === %q`, ladder.CueText))
	p.seek(ladder.CueStart-0.2, 216)
	p.until("it shows no subtitle before its time", `cues().length === 0`)
}

func (p ladderPlayer) seekAndEnd() {
	p.run(`player.rung(216)`)
	p.seek(15, 216) // which it has not loaded
	p.run(`player.rung(144); player.buffer(60)`)
	p.until("the low rung follows the high one without a gap", `[...Array(video.buffered.length).keys()].some((i) =>
		video.buffered.start(i) < 15 && video.buffered.end(i) > 19.9)`)
	p.seek(17.5, 216)
	p.run(`video.playbackRate = 2; video.play()`)
	p.until("it plays to the last frame", `video.ended && video.videoHeight === 144 && clockOf(video) > 19.9`)

	if eval[bool](p.t, p.page, `'thumbnail' in player`) { // hls.js has none
		p.run(`player.thumbnail('/film/thumbs.vtt', 15).then((seconds) => { window.thumbnail = seconds; })`)
		p.until("the thumbnail is from about its time", `Math.abs(window.thumbnail - 15) <= 5`)
	}
}
