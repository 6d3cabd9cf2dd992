package encode

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestSizeFitsAndIsUsed(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	noise := ffmpegtest.Make(t, "in.wav", noiseArgs...)
	grain := ffmpegtest.Make(t, "in.mkv", grainArgs...)
	for _, row := range []struct {
		in, format, raw string
		size            float64 // in MB
	}{
		{noise, "mp3", `{"size_mb": 0.1}`, 0.1},
		{noise, "m4a", `{"size_mb": 0.15}`, 0.15},
		{noise, "aac", `{"size_mb": "0.1", "channels": 1}`, 0.1},
		{noise, "ogg", `{"size_mb": 0.12}`, 0.12},
		{grain, "mp4", `{"size_mb": 0.25, "preset": "veryfast"}`, 0.25},
		{grain, "mp4", `{"size_mb": 0.12, "from": 1, "to": 3, "loudness": -16}`, 0.12},
		{grain, "mp4", `{"size_mb": 0.25, "video_codec": "libx265", "preset": "ultrafast"}`, 0.25},
		{grain, "avi", `{"size_mb": 0.5, "audio_bitrate": "64k"}`, 0.5},
		{grain, "webm", `{"size_mb": 0.1, "preset": "ultrafast", "to": 1.5}`, 0.1},
		{grain, "webm", `{"size_mb": 0.3, "preset": "ultrafast", "video_codec": "libvpx"}`, 0.3},
		{grain, "mkv", `{"size_mb": 0.3, "preset": "ultrafast", "resolution": "240p"}`, 0.3},
	} {
		t.Run(row.format+" "+row.raw, func(t *testing.T) {
			suite.LongExcept(t, `mp3 {"size_mb": 0.1}`, `mp4 {"size_mb": 0.25, "preset": "veryfast"}`)
			t.Parallel()
			out, _ := asked(t, r, row.in, row.format, row.raw)
			share := float64(out.Size) / (row.size * 1e6)
			t.Logf("%.3f of the size", share)
			if share > 1 || share < 0.8 {
				t.Errorf("%d bytes are %.3f of the size, want share from 0.8 to 1", out.Size, share)
			}
		})
	}
}

func TestSizeThatCannotFitIsAnError(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	// The tags of a song are larger than the size: no bitrate is low enough.
	in := ffmpegtest.Make(t, "in.flac", "-i", ffmpegtest.Song(t), "-metadata", "comment="+strings.Repeat("x", 110_000))
	p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Output: filepath.Join(t.TempDir(), "out"), Threads: 1},
		Request: spectest.To("mp3", spec.Options{SizeMB: 0.1})}
	_, err := New(r).Convert(t.Context(), p, nil)
	if !errors.Is(err, ffmpeg.ErrTooLarge) || !strings.Contains(err.Error(), "does not fit in 0.1 MB") {
		t.Errorf("got %v, want %v and \"does not fit in 0.1 MB\" in it", err, ffmpeg.ErrTooLarge)
	}
	if _, err := os.Stat(p.Output); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the output stays: %v, want %v", err, fs.ErrNotExist)
	}
}

func TestVideoBitrateInTwoPasses(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", grainArgs...)
	for format, raw := range map[string]string{
		"mp4":  `{"video_bitrate": "400k"}`,
		"avi":  `{"video_bitrate": "800k"}`,
		"webm": `{"video_bitrate": "0.5M", "preset": "ultrafast"}`,
	} {
		o, err := spectest.Options(format, json.RawMessage(raw))
		if err != nil {
			t.Fatal(err)
		}
		var all []ffmpeg.Progress
		p := Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Output: filepath.Join(t.TempDir(), "out"), Threads: 1},
			Request: spectest.To(format, o)}
		if _, err := New(r).Convert(t.Context(), p, func(now ffmpeg.Progress) { all = append(all, now) }); err != nil {
			t.Fatal(err)
		}
		mustBeAlone(t, p.Output)
		for i := range all[1:] {
			if all[i+1].Fraction < all[i].Fraction {
				t.Errorf("%s: progress falls from %v to %v", format, all[i].Fraction, all[i+1].Fraction)
			}
		}
		if all[0].Fraction > 0.5 || all[len(all)-1].Fraction != 1 {
			t.Errorf("%s: progress from %v to %v, want from at most 0.5 to 1",
				format, all[0].Fraction, all[len(all)-1].Fraction)
		}
		var bits float64
		for line := range strings.Lines(say(t, "-v", "error", "-i", p.Output, "-map", "0:v", "-c", "copy", "-f", "framecrc", "-")) {
			if f := strings.Split(line, ","); !strings.HasPrefix(line, "#") {
				n, _ := spec.ParseNumber(strings.TrimSpace(f[4]))
				bits += n * 8
			}
		}
		want := float64(o.VideoBitrate)
		if got := bits / 4; !mediatest.Near(got/want, 1, 0.15) {
			t.Errorf("%s: %.0f bits a second, want %.0f", format, got, want)
		}
	}
}

func TestSizePassLeavesNothingWhenCanceled(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	p := slowFilm(t, r)
	p.Request = spectest.To(p.Request.Format.Name, spec.Options{VideoBitrate: 500_000})
	ctx, cancel := context.WithCancel(t.Context())
	if _, err := New(r).Convert(ctx, p, func(ffmpeg.Progress) { cancel() }); err == nil {
		t.Error("it ended well")
	}
	entries, err := os.ReadDir(filepath.Dir(p.Output))
	if err != nil || len(entries) != 0 {
		t.Errorf("%v stay, %v, want none", entries, err)
	}
}
