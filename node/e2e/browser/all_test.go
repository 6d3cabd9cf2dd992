package browser_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/nodetest/webdriver"
)

// visitor is a person in any browser.
type visitor interface {
	Go(ctx context.Context, url string) error
	Click(ctx context.Context, selector string) error
	Type(ctx context.Context, selector, text string) error
	Send(ctx context.Context, selector string, files ...string) error
	Until(ctx context.Context, expression string) error
	Tell(ctx context.Context, expression string, result any) error
}

// inChromium is one in the browser that the other tests have.
type inChromium struct{ page context.Context }

func (c inChromium) Go(_ context.Context, url string) error {
	return chromedp.Do(c.page, chromedp.Navigate(url))
}

func (c inChromium) Click(_ context.Context, selector string) error {
	return chromedp.Do(c.page, click(chromedp.CSS(selector)))
}

func (c inChromium) Type(_ context.Context, selector, text string) error {
	return chromedp.Do(c.page, visible(chromedp.CSS(selector)), chromedp.SendKeys(chromedp.CSS(selector), text))
}

func (c inChromium) Send(_ context.Context, selector string, files ...string) error {
	return chromedp.Do(c.page, chromedp.SetUploadFiles(chromedp.CSS(selector), files))
}

func (c inChromium) Until(ctx context.Context, expression string) error {
	for end := time.Now().Add(45 * time.Second); ; {
		var there bool
		if err := c.Tell(ctx, fmt.Sprintf(`Boolean(%s)`, expression), &there); there {
			return nil
		} else if err != nil || time.Now().After(end) {
			return errors.Join(fmt.Errorf("the page never had it: %s", expression), err)
		}
		<-time.After(40 * time.Millisecond)
	}
}

func (c inChromium) Tell(_ context.Context, expression string, result any) error {
	switch result := result.(type) {
	case *bool:
		value, err := chromedp.Run(c.page, chromedp.Evaluate[bool](expression, chromedp.EvalAwaitPromise))
		*result = value
		return err
	case *string:
		value, err := chromedp.Run(c.page, chromedp.Evaluate[string](expression, chromedp.EvalAwaitPromise))
		*result = value
		return err
	}
	return fmt.Errorf("a %T is never asked for", result)
}

// slowRoad is a way to a node on which long answers take as long as people listen, and that can be cut.
type slowRoad struct {
	*httptest.Server
	isCut atomic.Bool
}

func newSlowRoad(t *testing.T, to string) *slowRoad {
	t.Helper()
	target, err := url.Parse(to)
	if err != nil {
		t.Fatal(err)
	}
	r := &slowRoad{}
	proxy := &httputil.ReverseProxy{
		Rewrite:       func(p *httputil.ProxyRequest) { forward(p, target) },
		FlushInterval: -1,
		ErrorLog:      log.New(io.Discard, "", 0), // what is cut off is told there
		ErrorHandler:  func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
		ModifyResponse: func(res *http.Response) error {
			if res.ContentLength > 1<<20 {
				res.Body = &slowly{ReadCloser: res.Body, road: r}
			}
			return nil
		},
	}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if r.isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		proxy.ServeHTTP(w, req)
	}))
	t.Cleanup(func() {
		r.CloseClientConnections()
		r.Close()
	})
	return r
}

// slowly is an answer that begins with eight seconds of what is recorded, and goes on three times as fast as one hears it, until its
// road is cut.
type slowly struct {
	io.ReadCloser
	road *slowRoad
	sent int
}

func (s *slowly) Read(p []byte) (int, error) {
	if s.sent >= 64<<10 {
		<-time.After(250 * time.Millisecond)
		p = p[:min(len(p), 6000)]
	}
	if s.road.isCut.Load() {
		return 0, io.ErrUnexpectedEOF
	}
	n, err := s.ReadCloser.Read(p)
	s.sent += n
	return n, err
}

// recorded is a recording of eleven minutes, 8000 bytes each second: of long ones the mesh keeps where one stopped.
func recorded() []byte {
	data := make([]byte, 44+660*8000)
	copy(data, "RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x40\x1f\x00\x00\x40\x1f\x00\x00\x01\x00\x08\x00data")
	binary.LittleEndian.PutUint32(data[4:], uint32(len(data)-8))
	binary.LittleEndian.PutUint32(data[40:], uint32(len(data)-44))
	for i := 44; i < len(data); i++ {
		data[i] = byte(128 + i%40)
	}
	return data
}

// longTalk returns an MP3 file of eleven minutes: long enough for the mesh to keep its resume position.
func longTalk(t *testing.T) []byte {
	t.Helper()
	return e2e.Encode(t, "talk.mp3", "-f", "lavfi", "-i", "anullsrc=r=8000:cl=mono", "-t", "660", "-b:a", "8k")
}

// uprightFilm is a clip of a phone, with subtitles.
func uprightFilm(t *testing.T) []byte {
	t.Helper()
	text := nodetest.File(t, "text.srt", []byte("1\n00:00:00,000 --> 00:00:09,000\nBuenos días\n"))
	return e2e.Encode(t, "upright.mp4", "-f", "lavfi", "-i", "testsrc2=size=120x214:rate=10:duration=8", "-f", "lavfi", "-i", "sine=duration=8", "-i", text,
		"-map", "0", "-map", "1", "-map", "2", "-pix_fmt", "yuv420p", "-c:a", "aac", "-c:s", "mov_text", "-metadata:s:s:0", "language=spa",
		"-movflags", "+faststart")
}

// TestEveryBrowser walks the main paths in Chromium, Firefox and WebKit, which stands for Safari.
func TestEveryBrowser(t *testing.T) {
	suite.Long(t)
	for _, start := range []struct {
		name string
		open func(t *testing.T) (visitor, error)
	}{
		{"Chromium", func(t *testing.T) (visitor, error) { return inChromium{browser(t)}, nil }},
		{"Firefox", func(t *testing.T) (visitor, error) { return closing(t, webdriver.Firefox) }},
		{"WebKit", func(t *testing.T) (visitor, error) { return closing(t, webdriver.WebKit) }},
	} {
		t.Run(start.name, func(t *testing.T) {
			t.Parallel()
			suite.Chromium(t)
			v, err := start.open(t)
			if errors.Is(err, webdriver.ErrMissing) {
				suite.Missing(t, fmt.Sprintf("%s (%v)", start.name, err))
			}
			if err != nil {
				t.Fatal(err)
			}
			mainPaths(t, v)
		})
	}
}

func closing(t *testing.T, start func(context.Context, string) (*webdriver.Browser, error)) (visitor, error) {
	b, err := start(t.Context(), t.TempDir())
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { b.Close() }) // it is killed where it does not end
	return b, nil
}

func mainPaths(t *testing.T, v visitor) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	m := nodetest.New(t, 1, nodetest.Looks)
	road := newSlowRoad(t, m.Node(0).URL())
	began := time.Now()
	must := func(what string, err error) {
		t.Helper()
		if err != nil {
			var media string
			v.Tell(ctx, `JSON.stringify([...document.querySelectorAll('audio, video')].map(({src, currentTime, readyState, networkState, paused, error, buffered}) => [src, currentTime, readyState, networkState, paused, error?.message, buffered.length && buffered.end(buffered.length - 1)]))`, &media)
			t.Fatalf("%s: %v; the players: %s", what, err, media)
		}
		t.Log(what, time.Since(began))
	}
	is := func(what, expression string) { t.Helper(); must(what, v.Until(ctx, expression)) }
	press := func(selector string) { t.Helper(); must("press "+selector, v.Click(ctx, selector)) }
	play := func(name string) { t.Helper(); press(string(in(name, "play"))) }
	var ok bool

	must("open the page", v.Go(ctx, road.URL+allFiles))
	must("turn the sound off: a machine of tests has none", v.Tell(ctx, `(localStorage.setItem('malla.volume', '0'), true)`, &ok))
	must("open it again", v.Go(ctx, road.URL+allFiles))
	must("listen", v.Tell(ctx, listen, &ok))
	press("#tab-signup")
	must("say who", v.Type(ctx, "#signup-user", "ana"))
	must("choose a password", v.Type(ctx, "#signup-pass", "correct horse"))
	press("#signup-submit")
	is("ana is signed in", `document.querySelector('#app-view').checkVisibility()`)

	must("upload", v.Send(ctx, "#file-input", nodetest.File(t, "song.mp3", e2e.Generated(t, "song.mp3"))))
	is("the song is there", fmt.Sprintf(`document.querySelector(%q)`, in("song.mp3", "play")))
	ana := m.Node(0).User("ana")
	e2e.Upload(t, ana, "upright.mp4", uprightFilm(t))
	recording := e2e.Upload(t, ana, "recording.wav", recorded())
	talk, stoppedAt := e2e.Upload(t, ana, "talk.mp3", longTalk(t)), 100.0
	must("stop a talk on another device", ana.SetPosition(ctx, talk.ID, httpapi.Progressed{Seconds: &stoppedAt}))
	// Both push the rows down when they appear, and a click at that moment would hit another row.
	is("the talk is listed, and offered to continue", fmt.Sprintf(`document.querySelector(%q) && document.querySelector('.begun')`, in("talk.mp3", "play")))

	is("an upright clip has its picture, in line with the rest", `((art) => art?.querySelector('img')?.complete
		&& new Set([...document.querySelectorAll('#library .item')].map((row) => row.querySelector('.item-art').getBoundingClientRect().height)).size === 1)(document.querySelector('#library [data-name="upright.mp4"] .art'))`)

	play("song.mp3")
	is("the browser plays the file itself", `[...document.querySelectorAll('audio')].some((media) => media.src.includes('/media/') && media.currentTime > 0.3)`)

	play("talk.mp3")
	is("the talk resumes", `[...document.querySelectorAll('audio')].some(({paused, currentTime}) => !paused && currentTime > 100.3)`)

	play("upright.mp4")
	is("the film plays", `document.querySelector('#video-player').currentTime > 0.3`)
	is("there are subtitles", `((select) => select?.options.length > 1 && (select.selectedIndex = 1, select.dispatchEvent(new Event('change', {bubbles: true}))))(document.querySelector('#choice-captions'))`)
	is("they are shown", `[...document.querySelector('#video-player').textTracks].some(({mode, activeCues}) => mode === 'showing' && activeCues?.[0]?.text === 'Buenos días')`)
	press("#video-close")

	play("recording.wav")
	is("the recording plays", `[...document.querySelectorAll('audio')].some((media) => !media.paused && media.currentTime > 3)`)
	must("be ready to jump to what has not come yet", v.Tell(ctx, `(window.jump = () => {
		const slider = document.querySelector('#audio-seek');
		slider.value = 300;
		slider.dispatchEvent(new Event('change', {bubbles: true}));
		return true;
	}, document.querySelectorAll('audio').forEach((media) => media.addEventListener('error', jump, {once: true})), true)`, &ok))
	road.isCut.Store(true)
	road.CloseClientConnections()
	must("jump at once, and again when the browser gives up", v.Tell(ctx, `jump()`, &ok))
	// The page knows another way to the node, as it does to others.
	is("it plays on from there", `[...document.querySelectorAll('audio')].some(({paused, currentTime}) => !paused && currentTime > 301 && currentTime < 400)`)
	press("#audio-play")
	nodetest.Eventually(t, "the place is kept", func() error {
		now, err := ana.Info(t.Context(), recording.ID)
		if err == nil && now.Position < 290 {
			err = fmt.Errorf("it is %v", now.Position)
		}
		return err
	})
	var complaints string
	must("ask for complaints", v.Tell(ctx, `complaints.join()`, &complaints))
	if complaints != "" {
		t.Errorf("the page complained: %s, want none", complaints)
	}
}
