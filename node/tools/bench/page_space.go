package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/chromedp/chromedp"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/tools/browser"
	"malla/node/tools/mesh"
)

const (
	spaceVideos = 20_000
	spaceLimit  = 500 // ms
)

// openSpaceView clicks Save space, and tells the milliseconds until its list is on the screen.
const openSpaceView = `(async () => {
	const began = performance.now();
	document.querySelector('#nav a[href="/app/space"]').click();
	while (!document.querySelector('#space-files [data-file]')) {
		if (performance.now() > began + 20000) {
			const text = document.querySelector('#main').innerText.slice(0, 500);
			throw new Error('it never came; the page shows ' + text);
		}
		await new Promise(requestAnimationFrame);
	}
	` + shown + `
	return performance.now() - began;
})()`

// spacePart measures the view Save space with a large library.
func spacePart(ctx context.Context, s settings, out *report) (err error) {
	m, _, err := s.startPopulated(ctx, mesh.Config{Dir: filepath.Join(s.dir, "space")}, nil, (*population).collectVideos)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, m.Close()) }()
	if err := untilIdle(ctx, m.PID(0)); err != nil { // it first sorts the videos into films and series
		return err
	}
	page, err := browser.Open(ctx, m.URL(0), stateUser, statePassword, 1440, 900)
	if err != nil {
		return err
	}
	defer page.Close()

	var opened []float64
	for range 9 {
		if err := page.Do(chromedp.Navigate(m.URL(0) + "/app/conversions")); err != nil {
			return err
		}
		// Until the page has loaded what all views need.
		if err := page.Until(`document.querySelector('#nav a[href="/app/space"]') !== null && performance.now() > 2000`); err != nil {
			return err
		}
		one, err := browser.Tell[float64](page, openSpaceView)
		if err != nil {
			return err
		}
		opened = append(opened, one)
	}
	median := quantile(opened, 0.5)
	out.title("Save space with %d videos", spaceVideos)
	out.table([][]string{
		{"", "median", "longest", "limit", "verdict"},
		{"click it until its totals and its list are there", ms(median), ms(quantile(opened, 1)), ms(spaceLimit), out.atMost(median, spaceLimit)},
	})
	return nil
}

// collectVideos gives a user films in a folder each, and episodes in folders of ten. They have 300 kinds of video track.
func (p *population) collectVideos() {
	p.do(state.AddUser{ID: "u", Name: stateUser, Password: benchHash(), At: p.at})
	for n := range spaceVideos {
		name := fmt.Sprintf("Film %05d (%d).mkv", n, 1950+n%70)
		place := fmt.Sprintf("Films/Film %05d/%s", n, name)
		if n >= spaceVideos/4 {
			name = fmt.Sprintf("Series %03d - S%02dE%02d.mkv", n/50, 1+n/10%5, 1+n%10)
			place = fmt.Sprintf("Series/Series %03d/Season %d/%s", n/50, 1+n/10%5, name)
		}
		id, video := state.MediaID(long("v", n)), videoContent(n)
		p.do(state.AddMedia{ID: id, Owner: "u", Name: name, Place: place, Content: video, At: p.at.Add(-time.Hour)})
		p.do(state.SetLooks{ID: id, Blob: video.Blob.Ref, Looks: state.Previews{Failed: state.MaxPreviewAttempts}}) // their bytes do not exist
	}
}

func videoContent(n int) state.Content {
	seconds, bitRate := float64(1200+n%6000), int64(2e6+1500*n)
	ref := blobs.RefOf(fmt.Append(nil, "video", n))
	return state.Content{
		Blob: blobs.Blob{Ref: ref, SHA256: ref, Size: int64(seconds) * bitRate / 8},
		Type: "video/x-matroska", Kind: "video", Container: "matroska", Duration: seconds, BitRate: bitRate, Detailed: true,
		Streams: state.StreamsOf(
			state.Stream{
				Type: "video", Codec: []string{"h264", "hevc", "mpeg2video"}[n%3], PixFmt: "yuv420p",
				Width: 1920, Height: 1080 - 12*(n%25), FPS: []float64{23.976, 25, 29.97, 50}[n%4], Default: true,
			},
			state.Stream{Index: 1, Type: "audio", Codec: "ac3", Channels: 6, SampleRate: 48000, BitRate: 640_000, Language: "eng", Default: true},
			state.Stream{Index: 2, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000, Language: "spa"},
			state.Stream{Index: 3, Type: "subtitle", Codec: "subrip", Language: "eng"},
		),
	}
}
