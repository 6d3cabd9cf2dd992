package main

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"time"

	"malla/httpapi"
	"malla/node/tools/browser"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const comparisonLimit = 5000 // ms

// openConvertView presses Convert, and tells the milliseconds until the comparison and the first estimate are on the screen.
const openConvertView = `(async () => {
	const find = async (selector) => {
		for (const end = performance.now() + 60000; !document.querySelector(selector); await new Promise((done) => setTimeout(done, 20))) {
			if (performance.now() > end) throw new Error(selector + ' never came; the page shows ' + document.body.innerText.slice(-500));
		}
		return document.querySelector(selector);
	};
	(await find('#library [data-action=more]')).click();
	const button = await find('#menu [data-action=convert]');
	const began = performance.now();
	button.click();
	await (await find('#comparison[data-state=shown] [data-side=result]')).decode();
	` + shown + `
	const compared = performance.now() - began;
	await find('#convert-estimate:is([data-state=refining], [data-state=done])');
	const estimated = performance.now() - began;
	document.querySelector('#convert-dialog').close();
	return [compared, estimated];
})()`

// filmInFullHD returns real footage with grain in HEVC.
func (s settings) filmInFullHD(ctx context.Context) (string, error) {
	source, err := s.realFilm(ctx)
	if err != nil {
		return "", err
	}
	film := filepath.Join(s.cache, "film-real-1080p.mkv")
	return film, testmedia.Cached(ctx, film, func(ctx context.Context, path string) error {
		return ffmpeg(ctx, "-i", source, "-vf",
			"scale=1920:1080,setsar=1,noise=alls=4:allf=t", "-c:v", "libx265", "-preset", "ultrafast", "-b:v", "10M", "-x265-params", "log-level=error",
			"-f", "matroska", path)
	})
}

// firstComparison measures how long the Convert view takes to show a sample on an idle node.
func firstComparison(ctx context.Context, s settings, out *report) (err error) {
	film, err := s.filmInFullHD(ctx)
	if err != nil {
		return err
	}
	r, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	if err := r.user.putFile(ctx, film); err != nil {
		return err
	}
	if err := mesh.Looked(ctx, r.user.Client, httpapi.MediaQuery{}, func(m httpapi.Media) bool { return m.Poster != "" }); err != nil {
		return err
	}
	page, err := browser.Open(ctx, r.URL(0), "ana", userPassword, 1440, 900)
	if err != nil {
		return err
	}
	defer page.Close()
	var compared, estimated, bare []float64
	for range 5 {
		began := time.Now()
		if _, err := timedCommand(exec.CommandContext(ctx, "ffmpeg", "-nostdin", "-v", "error", "-ss", "12", "-i", film, "-frames:v", "29", "-c:v", "libx265",
			"-crf", "26", "-x265-params", "log-level=error", "-f", "null", "-")); err != nil {
			return err
		}
		bare = append(bare, took(began))
		if err := page.Go(r.URL(0) + "/app/library?show=everything"); err != nil {
			return err
		}
		times, err := browser.Tell[[2]float64](page, openConvertView)
		if err != nil {
			return err
		}
		compared, estimated = append(compared, times[0]), append(estimated, times[1])
	}
	out.title("The Convert view for a 1080p film in HEVC, with the preset that it opens with")
	out.table([][]string{
		{"", "median", "longest", "times ffmpeg", "limit", "verdict"},
		{"first comparison", ms(median(compared)), ms(quantile(compared, 1)), ratio(median(compared) / median(bare)), ms(comparisonLimit),
			out.atMost(median(compared), comparisonLimit)},
		{"first estimate", ms(median(estimated)), ms(quantile(estimated, 1)), ratio(median(estimated) / median(bare)), "", ""},
		{"ffmpeg alone seeks and encodes 29 frames", ms(median(bare)), ms(quantile(bare, 1)), "", "", ""},
	})
	return nil
}
