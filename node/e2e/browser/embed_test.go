package browser_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// onAnotherSite opens a page of that HTML on a host that is not malla's.
func onAnotherSite(t *testing.T, page context.Context, text string) {
	t.Helper()
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		fmt.Fprint(w, text)
	}))
	t.Cleanup(site.Close)
	do(t, page, "open the other site", chromedp.Navigate(strings.Replace(site.URL, "127.0.0.1", "media.test", 1)))
}

// inFrame waits until an expression is true in the page's only frame, which the page itself may not read.
func inFrame(t *testing.T, page context.Context, what, expression string) {
	t.Helper()
	nodetest.Eventually(t, what, func() error {
		return chromedp.Do(page, chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
			tree, err := cdp.Call(ctx, target, cdppage.GetFrameTree, cdp.Empty{})
			if err != nil || len(tree.FrameTree.ChildFrames) != 1 {
				return fmt.Errorf("the page has no frame: %v", err)
			}
			world, err := cdp.Call(ctx, target, cdppage.CreateIsolatedWorld, cdppage.CreateIsolatedWorldParams{FrameID: tree.FrameTree.ChildFrames[0].Frame.ID})
			if err != nil {
				return err
			}
			got, err := cdp.Call(ctx, target, runtime.Evaluate, runtime.EvaluateParams{
				Expression: `(($) => Boolean(` + expression + `) || document.body.innerText)((one) => document.querySelector(one))`,
				ContextID:  world.ExecutionContextID,
			})
			if err == nil && string(got.Result.Value) != "true" {
				err = fmt.Errorf("not yet: %s; the frame shows %s%s", expression, got.Result.Value, got.Result.Description)
			}
			return err
		}))
	})
}

// chooses returns an expression that picks the option with a text in a menu of the player.
func chooses(name, text string) string {
	return fmt.Sprintf(`((menu, option = [...menu.options].find((one) => one.text === %q)) =>
		option && (menu.value = option.value, menu.dispatchEvent(new Event('change', {bubbles: true}))))($('#choice-%s'))`, text, name)
}

// fetched returns an expression that says whether the player has loaded an address with that part.
func fetched(part string) string {
	return fmt.Sprintf(`performance.getEntriesByType('resource').some(({name}) => name.includes(%q))`, part)
}

// TestEmbeddedFilmPlaysOnAnotherSite runs examples/web-site, and uses its page as a visitor does.
func TestEmbeddedFilmPlaysOnAnotherSite(t *testing.T) {
	suite.Tool(t, "curl")
	suite.Tool(t, "jq")
	nd, owner, ana := signedIn(t)
	const subtitles = "data:text/plain,1\n00:00:00,000 --> 00:00:09,000\nBuenos días\n"
	film := e2e.Encode(t, "film.mkv", "-f", "lavfi", "-i", "testsrc2=size=640x360:rate=2:duration=8", "-f", "lavfi", "-i", "sine=duration=8",
		"-f", "srt", "-i", subtitles, "-map", "0", "-map", "1", "-map", "1", "-map", "2", "-preset", "ultrafast", "-c:a", "aac",
		"-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=spa", "-metadata:s:s:0", "language=spa")
	token := e2e.Sure(ana.AddToken(t.Context(), api.NewScriptToken{Name: "site", Scopes: []string{"read", "upload", "convert", "links"}}))
	var said strings.Builder
	script := exec.CommandContext(t.Context(), "../../../examples/web-site/publish.sh", nodetest.File(t, "Tom & Jo.mkv", film))
	script.Env, script.Stderr = append(os.Environ(), "MALLA_SERVER="+nd.PageURL(), "MALLA_TOKEN="+token.Token), &said
	text, err := script.Output()
	if err != nil {
		t.Fatalf("publish.sh: %v\n%s", err, &said)
	}

	page := browser(t)
	onAnotherSite(t, page, string(text))
	inFrame(t, page, "it shows the poster and loads no video",
		`$('.embedded img').naturalWidth > 0 && $('.embedded h1').innerText === 'Tom & Jo' && !`+fetched("/hls/"))
	isTrue(t, page, "the frame is on another origin", `document.querySelector('iframe').contentDocument === null`)
	at := eval[[]float64](t, page, `(({x, y, width, height}) => [x + width / 2, y + height / 2])(document.querySelector('iframe').getBoundingClientRect())`)
	do(t, page, "press it", chromedp.MouseClickXY(at[0], at[1]))
	inFrame(t, page, "the film plays", `$('video').currentTime > 0.3 && $('video').videoWidth > 0`)
	inFrame(t, page, "choose subtitles", chooses("captions", "Spanish"))
	inFrame(t, page, "they are there", `$('video track').track.cues[0].text === 'Buenos días'`)
	inFrame(t, page, "choose a language", chooses("sound", "Spanish"))
	inFrame(t, page, "it is loaded", fetched("/audio-2/init.mp4"))
	inFrame(t, page, "choose the lowest quality", `((menu) => menu.options.length > 2 &&
		(menu.selectedIndex = menu.options.length - 1, menu.dispatchEvent(new Event('change', {bubbles: true}))))($('#choice-quality'))`)
	inFrame(t, page, "go back", `($('video').currentTime = 0, true)`)
	inFrame(t, page, "it is shown", `$('video').videoHeight === parseInt($('#choice-quality').selectedOptions[0].text)`)
	inFrame(t, page, "a thumbnail is over the seek bar",
		`$('.seek').dispatchEvent(new PointerEvent('pointermove', {clientX: 100})) && $('.seek-picture') && `+fetched("/thumbs/0"))

	player := html.UnescapeString(regexp.MustCompile(`src="([^"]+)"`).FindStringSubmatch(string(text))[1])
	for _, other := range []string{strings.TrimSuffix(player, "/player"), nd.PageURL() + "/app/"} {
		onAnotherSite(t, page, fmt.Sprintf(`<iframe src=%q></iframe>`, other))
		inFrame(t, page, other+" is refused", `location.protocol === 'chrome-error:'`)
	}
	do(t, page, "play it on the page of the link", chromedp.Navigate(strings.TrimSuffix(player, "/player")), click("#link-play"))
	moves(t, page, "#video-player")
	embedsFromTheDialog(t, owner, page)
	do(t, owner, "play the ladder as its owner", click("#sheet [data-close]"), to("conversions"), click(`#jobs [data-action="play"]`))
	moves(t, owner, "#video-player")
	noComplaints(t, owner)

	for _, link := range e2e.Sure(ana.Shares(t.Context())) {
		if err := ana.Unshare(t.Context(), link.ID); err != nil {
			t.Fatal(err)
		}
	}
	onAnotherSite(t, page, string(text))
	inFrame(t, page, "a revoked link says so", `$('#link-gone')`)
}

// embedsFromTheDialog copies the code for the film that is no ladder, and opens it on another site, in a sandbox as blogs do with oEmbed.
func embedsFromTheDialog(t *testing.T, owner, visitor context.Context) {
	t.Helper()
	do(t, owner, "ask for a link that allows embedding", click(in("Tom & Jo.mkv", "more")), click(of("share")), click("#share-more"),
		paste("#sheet-title", `"><b>`), click(`#sheet [name="embed"]`), click(confirm), visible("#frame-made"))
	frame := eval[string](t, owner, `document.querySelector('#frame-made').value`)
	onAnotherSite(t, visitor, strings.Replace(frame, "<iframe", `<iframe sandbox="allow-scripts"`, 1))
	becomes(t, visitor, "the title of the frame", `document.querySelector('iframe').title`, `"><b>`)
	inFrame(t, visitor, "press it", `($('#link-play').click(), true)`)
	inFrame(t, visitor, "the film plays", `$('video').currentTime > 0.3 && $('video').clientHeight === innerHeight`)
}
