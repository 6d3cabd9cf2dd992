package browser_test

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

const numberedRate = 24 // pictures a second

// numberedFilm is a film of 20 seconds whose pictures are their own numbers, from 0: ten blocks in a row, the lowest bit first.
func numberedFilm(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	pictures := fmt.Sprintf(`color=s=10x2:r=%d:d=20,format=gray,geq=lum='255*mod(floor(N/pow(2\,X))\,2)',scale=160:96:flags=neighbor,format=yuv420p`, numberedRate)
	return e2e.Encode(t, name, append([]string{"-f", "lavfi", "-i", pictures, "-f", "lavfi", "-i", "sine=sample_rate=48000:duration=20"}, args...)...)
}

// shownNumber reads which picture the player shows.
const shownNumber = `((film) => {
	const canvas = Object.assign(document.createElement('canvas'), {width: 160, height: 96});
	const pen = canvas.getContext('2d');
	pen.drawImage(film, 0, 0, 160, 96);
	return Array.from({length: 10}, (_, bit) => (pen.getImageData(16 * bit + 8, 48, 1, 1).data[0] > 127 ? 1 << bit : 0)).reduce((a, b) => a + b);
})(document.querySelector('#video-player'))`

// TestBrowsersShowTheRightPicture plays films of kinds that browsers do not know from their beginning, middle and near their end, and
// reads from the screen which picture is there. Then another player gets them whole.
func TestBrowsersShowTheRightPicture(t *testing.T) {
	suite.Long(t)
	nd, page, ana := signedIn(t)
	films := []struct {
		name string
		args []string
	}{
		{"hevc.mkv", []string{"-c:v", "libx265", "-preset", "ultrafast", "-x265-params", "log-level=error:pools=1:keyint=72", "-c:a", "ac3"}},
		{"mpeg2.ts", []string{"-c:v", "mpeg2video", "-b:v", "1M", "-c:a", "mp2"}},
		{"mpeg4.avi", []string{"-c:v", "mpeg4", "-b:v", "1M", "-c:a", "pcm_s16le"}},
	}
	for _, film := range films {
		e2e.Upload(t, ana, film.name, numberedFilm(t, film.name, film.args...))
	}
	for _, film := range films {
		do(t, page, "play "+film.name, click(in(film.name, "play")))
		moves(t, page, "#video-player")
		for _, picture := range []int{0, 250, 466} {
			showsPicture(t, page, film.name, picture)
		}
		do(t, page, "close it", click("#video-close"), hidden("#stage"))
		playsWhole(t, nd, ana, film.name)
	}
	noComplaints(t, page)
}

// showsPicture goes to a picture of the film, looks whether it is there, and whether the film goes on from it.
func showsPicture(t *testing.T, page context.Context, film string, picture int) {
	t.Helper()
	at := (float64(picture) + 0.5) / numberedRate
	eval[bool](t, page, fmt.Sprintf(`((film) => { film.pause(); film.currentTime = %v; return true; })(document.querySelector('#video-player'))`, at))
	nodetest.Eventually(t, fmt.Sprintf("%s shows picture %d", film, picture), func() error {
		if got := eval[int](t, page, shownNumber); got != picture {
			return fmt.Errorf("it shows %d", got)
		}
		return nil
	})
	eval[bool](t, page, `document.querySelector('#video-player').play(), true`)
	isTrue(t, page, "it goes on", fmt.Sprintf(`document.querySelector('#video-player').currentTime > %v`, at+0.2))
	seen := eval[struct{ Number, Due float64 }](t, page, fmt.Sprintf(`({Due: document.querySelector('#video-player').currentTime * %d, Number: %s})`, numberedRate, shownNumber))
	if late := seen.Due - seen.Number; late < -2 || late > 4 { // a busy machine leaves pictures out
		t.Errorf("%s shows picture %v when %.1f is due", film, seen.Number, seen.Due)
	}
}

// playsWhole has ffmpeg play the stream of a numbered film, from the address of its master playlist, and looks whether each picture is
// shown once, in its turn, and whether the sound is as long as the film, give or take one of its frames.
func playsWhole(t *testing.T, nd *nodetest.Node, c *httpapi.Client, name string) {
	t.Helper()
	item, err := c.Info(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	link, err := c.SignURL(t.Context(), item.ID, 10)
	if err != nil {
		t.Fatal(err)
	}
	_, query, _ := strings.Cut(link.URL, "?")
	heard := filepath.Join(t.TempDir(), "sound")
	// With a constant rate a picture that is half a picture early or late is there twice, or not at all.
	play := exec.CommandContext(t.Context(), "ffmpeg", "-nostdin", "-v", "error", "-i", nd.URL()+"/media/"+item.ID+"/hls/master.m3u8?"+query,
		"-map", "0:v:0", "-fps_mode", "cfr", "-r", fmt.Sprint(numberedRate), "-vf", "scale=10:1:flags=area,format=gray", "-f", "rawvideo", "pipe:1",
		"-map", "0:a:0", "-ac", "1", "-ar", "48000", "-f", "s16le", heard)
	var said bytes.Buffer
	play.Stderr = &said
	shown, err := play.Output()
	if err != nil || said.Len() > 0 {
		t.Fatalf("ffmpeg plays %s: %v: %s", name, err, said.Bytes())
	}
	if len(shown) != 10*20*numberedRate {
		t.Errorf("%s has %d pictures: got length %d, want %v", name, len(shown)/10, len(shown), 10*20*numberedRate)
	}
	for i, light := range shown {
		if picture := i / 10; (light > 127) != (picture>>(i%10)&1 == 1) {
			t.Errorf("%s shows another picture where %d belongs", name, picture)
			break
		}
	}
	info, err := os.Stat(heard)
	if err != nil {
		t.Fatal(err)
	}
	if off := info.Size()/2 - 20*48000; off < -1024 || off > 1024 {
		t.Errorf("the sound of %s is %d samples longer than the film, want off from %v to 1024", name, off, -1024)
	}
}

// TestStreamFollowsSeekWhileItLoads resumes a film that needs a stream, and moves the slider before the stream has begun.
func TestStreamFollowsSeekWhileItLoads(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	targets, stoppedAt := []int{0, 20}, 40.0
	for _, to := range targets {
		film := e2e.Upload(t, ana, fmt.Sprint(to, ".mkv"), e2e.OldFilm(t, 60+to))
		if err := ana.SetPosition(t.Context(), film.ID, httpapi.Progressed{Seconds: &stoppedAt}); err != nil {
			t.Fatal(err)
		}
	}
	do(t, page, "see both films", visible(`#begun [data-name="0.mkv"]`), visible(`#begun [data-name="20.mkv"]`), visible(in("20.mkv", "play")))
	for _, to := range targets {
		eval[bool](t, page, fmt.Sprintf(`((film) => {
			film.addEventListener('loadstart', () => {
				const slider = document.querySelector('#audio-seek');
				slider.value = %d;
				slider.dispatchEvent(new Event('change', {bubbles: true}));
			}, {once: true});
			delete window.began;
			film.addEventListener('playing', () => { window.began = film.currentTime; }, {once: true});
			return true;
		})(document.querySelector('#video-player'))`, to))
		do(t, page, "resume", click(in(fmt.Sprint(to, ".mkv"), "play")))
		isTrue(t, page, "it plays", `window.began !== undefined`)
		if from := eval[float64](t, page, `window.began`); math.Abs(from-float64(to)) > 5 {
			t.Errorf("after a seek to %d s, it plays from %v s", to, from)
		}
		do(t, page, "close it", click("#video-close"), hidden("#stage"))
	}
}

// TestStreamFollowsSeekWhileVideoIsEncoded moves the slider when the first audio segment has arrived, and no video yet.
func TestStreamFollowsSeekWhileVideoIsEncoded(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	e2e.Upload(t, ana, "film.mkv", e2e.OldFilm(t, 60))
	eval[bool](t, page, `(() => {
		const send = fetch, sought = new Promise((done) => addEventListener('change', done));
		window.fetch = async (url, options) => {
			if (/hls\/v\w+\/\d+\.m4s/.test(url)) await sought;
			return send(url, options);
		};
		const read = Blob.prototype.arrayBuffer; // the last step before hls.js gets a segment
		Blob.prototype.arrayBuffer = async function () {
			const data = await read.call(this);
			window.hasAudio ||= new TextDecoder().decode(data).includes('moof');
			return data;
		};
		const film = document.querySelector('#video-player');
		film.addEventListener('playing', () => { window.began = film.currentTime; }, {once: true});
		return true;
	})()`)
	do(t, page, "play", click(in("film.mkv", "play")))
	isTrue(t, page, "audio has arrived", `window.hasAudio === true`)
	eval[bool](t, page, `((slider) => {
		slider.value = 40;
		return slider.dispatchEvent(new Event('change', {bubbles: true}));
	})(document.querySelector('#audio-seek'))`)
	isTrue(t, page, "it plays", `window.began !== undefined`)
	if from := eval[float64](t, page, `window.began`); math.Abs(from-40) > 5 {
		t.Errorf("got playback from %v s, want 40 s", from)
	}
}
