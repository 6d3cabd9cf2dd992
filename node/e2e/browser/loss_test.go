package browser_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// watchSilence makes the page remember for how many milliseconds at most nothing was heard or seen of what plays, and from which byte on it
// sends to which node.
const watchSilence = `(() => {
	window.silence = 0;
	window.sent = [];
	let at = -1, moved = performance.now();
	setInterval(() => {
		const now = [...document.querySelectorAll('audio, video')].find((media) => !media.paused && media.readyState > 2)?.currentTime ?? at;
		if (now !== at) moved = performance.now();
		at = now;
		silence = Math.max(silence, performance.now() - moved);
	}, 50);
	const {open, setRequestHeader} = XMLHttpRequest.prototype;
	XMLHttpRequest.prototype.open = function (method, url, ...more) {
		this.to = new URL(url, location.href).origin;
		return open.call(this, method, url, ...more);
	};
	XMLHttpRequest.prototype.setRequestHeader = function (name, value) {
		if (name === 'Upload-Offset') sent.push({to: this.to, offset: Number(value)});
		return setRequestHeader.call(this, name, value);
	};
	return true;
})()`

// fullChunks counts files below a data directory that are as long as a chunk becomes.
func fullChunks(t *testing.T, dir string) int {
	t.Helper()
	n := 0
	err := filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return nil // what is on its way comes and goes
		}
		if info, err := d.Info(); err == nil && info.Size() >= 8<<20 {
			n++
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// TestFailoverWhenThePagesNodeDies opens eight tabs, more than a browser has connections to a node, and kills that node while a song plays and a
// file is on its way: all goes on at another node. It runs alone, because it measures a silence, and its tabs would starve other tests' nodes.
func TestFailoverWhenThePagesNodeDies(t *testing.T) {
	suite.Chromium(t)
	m := nodetest.New(t, 3)
	road := newBadRoad(t, m.Node(0).URL())
	road.hold = 20 << 20
	page := browser(t)
	signUp(t, page, road.URL)
	ana := m.Node(1).User("ana")
	e2e.Upload(t, ana, "song.wav", e2e.Sound(200))
	do(t, page, "play a song", click(in("song.wav", "play")))
	plays(t, page, "audio song.wav")

	var tabs []context.Context
	for range 7 {
		tab, cancel := chromedp.NewContext(page)
		t.Cleanup(cancel)
		if err := chromedp.Do(tab); err != nil { // it lives as long as the context of the first call
			t.Fatalf("open a tab: %v", err)
		}
		do(t, tab, "see the library", chromedp.Navigate(road.URL+allFiles), present(in("song.wav", "play")))
		tabs = append(tabs, tab)
	}
	hear := func(name string) {
		t.Helper()
		e2e.Upload(t, ana, name, append(e2e.Generated(t, "song.mp3"), name...))
		for _, tab := range append(tabs, page) {
			do(t, tab, "hear of "+name, present(in(name, "play")))
		}
	}
	hear("one.mp3")
	if err := chromedp.Cancel(tabs[0]); err != nil {
		t.Fatal(err)
	}
	tabs = tabs[1:]
	hear("two.mp3")

	e2e.Upload(t, ana, "old.mkv", e2e.OldFilm(t, 90))
	watching := tabs[0]
	eval[bool](t, watching, `BroadcastChannel.prototype.postMessage = () => {}, true`) // it would stop the song, as one tab does another
	do(t, watching, "watch a film of a kind that browsers do not know", click(in("old.mkv", "play")))
	moves(t, watching, "#video-player")
	eval[bool](t, watching, `document.querySelector('#video-player').pause(), true`) // a busy machine converts it slower than it plays

	data := e2e.Sound(230)
	do(t, page, "upload", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "long.wav", data)}), visible(row("long.wav", "sending")))
	nodetest.Eventually(t, "it is on its way", road.isStuck)
	nodetest.Eventually(t, "its first chunks are at the other nodes", func() error {
		for _, other := range m.Others(0) {
			if n := fullChunks(t, other.Data()); n < 4 { // two are of the song
				return fmt.Errorf("%s has %d", other.Name(), n)
			}
		}
		if len(m.Node(0).Logged("progress of an upload recorded", fmt.Sprint("stored=", 2*e2e.ChunkSize), fmt.Sprint("size=", len(data)))) == 0 {
			return errors.New("the mesh does not know of them")
		}
		return nil
	})
	isTrue(t, watching, "the film is loaded ahead", `(({buffered, currentTime}) => buffered.length > 0 && buffered.end(buffered.length - 1) > currentTime + 15)(document.querySelector('#video-player'))`)
	eval[bool](t, watching, `document.querySelector('#video-player').play(), true`)
	moves(t, watching, "#video-player")
	eval[bool](t, page, watchSilence)
	eval[bool](t, watching, watchSilence)
	before := eval[float64](t, page, `document.querySelector('#audio-player').currentTime`)
	m.Node(0).Kill()
	road.CloseClientConnections()
	isTrue(t, page, "the song goes on", fmt.Sprintf(`[...document.querySelectorAll('audio')].some((media) => !media.paused && media.currentTime > %v && !media.src.startsWith(location.origin))`, before+2))
	silence := eval[float64](t, page, `silence`)
	t.Logf("there was silence for %.0f ms", silence)
	if silence > 3000 {
		t.Errorf("that is too long: got %v, want at most 3000", silence)
	}
	if paused := eval[float64](t, watching, `silence`); paused > 3000 {
		t.Errorf("the film stood still for %.0f ms, want at most 3000", paused)
	}
	eval[bool](t, watching, `document.querySelector('#video-player').currentTime = 80, true`) // nobody has asked for that yet
	isTrue(t, watching, "the film goes on there", `document.querySelector('#video-player').currentTime > 80.3`)
	eval[bool](t, page, `document.querySelector('#audio-player').currentTime = 190, true`) // no browser has that yet
	isTrue(t, page, "it plays there", `document.querySelector('#audio-player').currentTime > 190.5`)
	do(t, page, "see the file arrive", visible(in("long.wav", "play"))) // its upload is done by then, and may have gone from the page
	first := eval[struct {
		To     string
		Offset int64
	}](t, page, `sent[0]`)
	if to, err := url.Parse(first.To); err != nil || to.Host == "" || first.To == road.URL || first.Offset < 8<<20 {
		t.Errorf("it went on at %+v", first)
	}
	if err := e2e.Download(ana, "long.wav", data); err != nil {
		t.Error(err)
	}
	hear("three.mp3")
	do(t, page, "look at the mesh", to("dashboard"), visible(chromedp.CSS(fmt.Sprintf(`#node-cards [data-node=%q]`, m.Node(1).Name()))), to("everything"))

	m.Node(0).Restart()
	road.leadTo(t, m.Node(0).URL())
	isTrue(t, page, "the page is at its own node again", fmt.Sprintf(`document.querySelector('#api-badge').innerText.includes(%q)`, m.Node(0).Name()))
	hear("four.mp3")
}
