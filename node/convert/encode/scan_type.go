package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// FindScanType returns the request with the scan type that samples of the video show, and notes on what else they show. Unless x is
// zero, the input may be a sparse file with only the bytes of [plan.Survey.ScanSpans]. The output is a temporary file. Errors are as
// for [Encoder.Convert].
func (e *Encoder) FindScanType(ctx context.Context, t Task, x media.Index) (spec.Request, []note.Note, error) {
	t.Threads = 1
	a, err := e.begin(t)
	if err := errors.Join(err, a.CheckPaths()); err != nil {
		return t.Request, nil, err
	}
	samples := a.plan.Survey().ScanSamples(x)
	scans, shapes := make([]plan.Scan, len(samples)), make([]float64, len(samples))
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(min(runtime.GOMAXPROCS(0), parallelScans))
	for i, at := range samples {
		all.Go(func() error {
			own := a
			own.Output += strconv.Itoa(i)
			seen, err := e.scanSample(ctx, own, x, at)
			told, ok := errors.AsType[*ffmpeg.Error](err)
			if ok && (causedByCutting[told.Kind] || told.Kind == ffmpeg.NoDecoder) {
				e.runner.Logger().InfoContext(ctx, "cannot decode a sample for judging interlacing", "start", at.Start, "frame", at.From, "err", err)
				return nil // it counts as showing nothing, so that a few others cannot make the film lose frames
			}
			scans[i], shapes[i] = seen.scan, seen.shape
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return t.Request, nil, err
	}
	return a.plan.Survey().WithScans(scans), a.plan.Survey().ShapeNotes(shapes), nil
}

// parallelScans is how many samples are decoded at once. The job does not exist before they are done, so the whole mesh waits.
const parallelScans = 4

// A scannedSample is what the frames of a sample show.
type scannedSample struct {
	scan  plan.Scan
	shape float64 // aspect ratio of the last frame; 0 if unknown
}

var shownFrame = regexp.MustCompile(`^\[Parsed_showinfo_\d+ .* pts_time:(\S+).* sar:(\d+)/(\d+) .*i:([PTB]) `)

// scanSample decodes and classifies one sample.
func (e *Encoder) scanSample(ctx context.Context, a attempt, x media.Index, at plan.Sample) (seen scannedSample, err error) {
	const widest = 480 // combing shows in any column
	seek := []string{"-ss", ffmpeg.Number(at.Start)}
	if at.To > at.From {
		defer os.Remove(a.extractFile())
		if a, err = a.withExtract(ctx, x, at.Segment); err != nil {
			return seen, err
		}
		seek = a.windowInputArgs(x, x.Micros(at.From), at.Segment)
	}
	film := a.Info.Main()
	width := min(film.Width, widest)
	filter := ffmpeg.PlainColorFilter(film) +
		fmt.Sprintf("trim=start_pts=0,scale=%d:%d:flags=neighbor,format=gray,showinfo,settb=1/25,setpts=N", width, film.Height)
	m := e.invocation(a, slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), []string{"-threads", "2", "-noautorotate"}, seek, a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(film), "-vf", filter, ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/25",
			"-frames:v", strconv.Itoa(plan.ScanFrames), "-threads", "1", "-f", "rawvideo", "file:" + a.Output}))
	var times []float64
	marked := 0
	m.Stderr = &ffmpeg.RowWriter{Take: func(line []string) error {
		if frame := shownFrame.FindStringSubmatch(line[0]); frame != nil && len(times) < plan.ScanFrames {
			times = append(times, media.Text(frame[1]).Number())
			seen.shape = media.Text(frame[2]).Number() / max(1, media.Text(frame[3]).Number()) * float64(width) / float64(film.Height)
			if frame[4] != "P" {
				marked++
			}
		}
		return nil
	}}
	defer os.Remove(a.Output)
	if _, _, err := e.runner.Run(ctx, m, nil); err != nil {
		return seen, err
	}
	grey, err := os.ReadFile(a.Output)
	if err != nil {
		return seen, fmt.Errorf("read a sample: %w", err)
	}
	size := width * film.Height
	seen.scan = plan.JudgeScan(slices.Collect(slices.Chunk(grey[:len(grey)/size*size], size)), width, times, 2*marked > len(times))
	return seen, nil
}
