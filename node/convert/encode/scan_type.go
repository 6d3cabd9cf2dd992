package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// FindScanType returns the request with the scan type that samples of the video show. Unless x is zero, the input may be
// a sparse file with only the bytes of [plan.Plan.ScanSpans]. The output is a temporary file. Errors are as for [Encoder.Convert].
func (e *Encoder) FindScanType(ctx context.Context, t Task, x media.Index) (spec.Request, error) {
	t.Threads = 1
	a, err := e.begin(t)
	if err := errors.Join(err, a.CheckPaths()); err != nil {
		return t.Request, err
	}
	var scans []plan.Scan
	for _, at := range a.plan.ScanSamples(x) {
		scan, err := e.scanSample(ctx, a, x, at)
		if told, ok := errors.AsType[*ffmpeg.Error](err); err != nil && (!ok || !causedByCutting[told.Kind] && told.Kind != ffmpeg.NoDecoder) {
			return t.Request, err
		}
		scans = append(scans, scan) // a damaged sample shows nothing
	}
	return a.plan.WithScans(scans), nil
}

var shownTime = regexp.MustCompile(`^\[Parsed_showinfo_\d+ .* pts_time:(\S+).* i:([PTB]) `)

// scanSample decodes and classifies one sample.
func (e *Encoder) scanSample(ctx context.Context, a attempt, x media.Index, at plan.Sample) (_ plan.Scan, err error) {
	const widest = 480 // combing shows in any column
	seek := []string{"-ss", ffmpeg.Number(at.Start)}
	if at.To > at.From {
		defer os.Remove(a.extractFile())
		if a, err = a.withExtract(ctx, x, at.Segment); err != nil {
			return 0, err
		}
		seek = a.windowInputArgs(x, x.Micros(at.From), at.Segment)
	}
	film := a.Info.Main()
	width := min(film.Width, widest)
	filter := fmt.Sprintf("trim=start_pts=0,scale=%d:%d:flags=neighbor,format=gray,showinfo,settb=1/25,setpts=N", width, film.Height)
	m := e.invocation(a, slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), []string{"-threads", "2", "-noautorotate"}, seek, a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(film), "-vf", filter, ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/25",
			"-frames:v", strconv.Itoa(plan.ScanFrames), "-threads", "1", "-f", "rawvideo", "file:" + a.Output}))
	var times []float64
	marked := 0
	m.Stderr = &ffmpeg.RowWriter{Take: func(line []string) error {
		if frame := shownTime.FindStringSubmatch(line[0]); frame != nil && len(times) < plan.ScanFrames {
			times = append(times, media.Text(frame[1]).Number())
			if frame[2] != "P" {
				marked++
			}
		}
		return nil
	}}
	defer os.Remove(a.Output)
	if _, _, err := e.runner.Run(ctx, m, nil); err != nil {
		return 0, err
	}
	grey, err := os.ReadFile(a.Output)
	if err != nil {
		return 0, fmt.Errorf("read a sample: %w", err)
	}
	size := width * film.Height
	return plan.JudgeScan(slices.Collect(slices.Chunk(grey[:len(grey)/size*size], size)), width, times, 2*marked > len(times)), nil
}
