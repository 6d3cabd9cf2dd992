package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"

	"malla/node/convert/encode"
	"malla/node/convert/spec"
	converter "malla/node/ffmpeg"
)

// checkCost compares the time that the check of a result takes with the CPU time of its conversion.
// The check runs on one thread, so its time is at least its CPU time.
func checkCost(ctx context.Context, s settings, out *report) error {
	runner, err := converter.New(ctx, converter.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	film, err := s.footage(ctx, s.kinds[0])
	if err != nil {
		return err
	}
	long, output := filepath.Join(s.dir, "long.mkv"), filepath.Join(s.dir, "checked")
	defer os.Remove(long)
	defer os.Remove(output)
	if err := ffmpeg(ctx, "-stream_loop", "59", "-i", film, "-c:v", "copy", "-af", "aresample=async=1", "-c:a", "aac", "-aac_coder", "fast", long); err != nil {
		return err
	}
	rows := [][]string{{"conversion", "its CPU", "check", "share", "verdict"}}
	for _, c := range []struct{ name, input, format, options string }{
		{"film to MP4", film, "mp4", `{"copy": "never"}`},
		{"film to MKV", film, "mkv", `{"copy": "never"}`},
		{"film to MP3", film, "mp3", `{}`},
		{"film to MKV, copied", film, "mkv", `{}`},
		{"long film to MP3", long, "mp3", `{}`},
		{"long film to MP4, copied", long, "mp4", `{}`},
		{"long film to MKV, copied", long, "mkv", `{}`},
	} {
		p := encode.Task{Params: converter.Params{Input: c.input, Output: output}}
		if p.Request, err = spec.NewRequest(c.format, []byte(c.options)); err != nil {
			return err
		}
		if p.Info, err = runner.Probe(ctx, p.Input); err != nil {
			return err
		}
		if err := readInto(io.Discard, p.Input); err != nil { // into the page cache, so that waiting for the disk does not count as CPU time
			return err
		}
		done, err := encode.New(runner).Convert(ctx, p, nil)
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		cpu, check := done.CPU.Seconds(), done.Checking.Seconds()
		rows = append(rows, []string{c.name, seconds(cpu), seconds(check), fmt.Sprintf("%.2f %%", 100*check/cpu), out.atMost(check, max(0.1, 0.02*cpu))})
	}
	out.title("The check of a result, at most 2 %% or 0.1 s: %g s of 720p, and 60 times as much", s.seconds)
	out.table(rows)
	return nil
}

// readInto writes a file to w.
func readInto(w io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}
