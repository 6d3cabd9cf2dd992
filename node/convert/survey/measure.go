package survey

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// sampleMemory is how many bytes all samples may use together.
const sampleMemory = 4 << 30

// An Estimate is what samples predict of a result.
type Estimate struct {
	Bytes int64
	CPU   float64 // seconds of this machine
}

// Measure encodes samples of a film. Its errors are like those of [Surveyor.Look].
func (s *Surveyor) Measure(ctx context.Context, path string, r spec.Request) (Estimate, error) {
	input, release, err := s.ffmpeg.Input(path)
	if err != nil {
		return Estimate{}, err
	}
	defer release()
	info, p, err := s.plan(ctx, input, r)
	if err != nil {
		return Estimate{}, err
	}

	files := ffmpeg.Params{Input: input, Info: info}
	rates := s.trackRates(ctx, files)
	if !p.EncodesVideo() {
		return Estimate{Bytes: max(0, info.Size-bytesOf(p.Tracks.Where(plan.Track.IsRemoved), info, rates))}, ctx.Err()
	}
	video, err := s.measureVideo(ctx, files, p)
	return Estimate{video.Bytes + bytesOf(p.Tracks.Kept("audio", "subtitle"), info, rates), video.Seconds}, aboutFile(err)
}

// trackRates returns the bytes per second of each stream in some parts of a file. Matroska states none for most audio.
func (s *Surveyor) trackRates(ctx context.Context, p ffmpeg.Params) (rates map[int]float64) {
	const parts, length = 6, 10.0
	args, seconds := []string{"-show_entries", "packet=stream_index,size"}, p.Info.Duration
	if seconds > 2*parts*length {
		var intervals []string
		for i := range parts {
			at := p.Info.StartTime() + (float64(i)+0.5)/parts*seconds - length/2
			intervals = append(intervals, ffmpeg.Number(at)+"%+"+ffmpeg.Number(length))
		}
		args, seconds = append(args, "-read_intervals", strings.Join(intervals, ",")), parts*length
	}

	unfit, err := s.ffmpeg.ProbeRows(ctx, p, args, func() func([]string) error {
		rates = map[int]float64{}
		return func(row []string) error {
			if len(row) >= 3 && row[0] == "packet" {
				stream, _ := strconv.Atoi(row[1])
				size, _ := strconv.Atoi(row[2])
				rates[stream] += float64(size) / max(seconds, 0.001)
			}
			return nil
		}
	})
	if unfit != "" || err != nil {
		return nil
	}
	return rates
}

// measureVideo predicts the video of the result. It takes several rounds of samples if the CRF must be searched.
func (s *Surveyor) measureVideo(ctx context.Context, files ffmpeg.Params, p plan.Plan) (plan.Measurement, error) {
	p = p.With(p.ForEncoders([]uint64{ffmpeg.EncoderBits(s.ffmpeg.Encoders())}))
	sampler := p.Sampler()
	if err := sampler.Check(); err != nil {
		return plan.Measurement{}, err
	}
	samples := sampler.QuickSamples(media.Index{}, media.Segment{})

	var rounds []plan.Measurement
	for len(rounds) < plan.SearchRounds {
		to, settled := p, len(rounds) > 0
		if p.FindsCRF() {
			var crf float64
			crf, settled = sampler.NextCRF(rounds)
			to = p.With(p.AtCRF(crf))
		}
		if settled && len(rounds) > 0 {
			break
		}
		sum, err := s.encodeSamples(ctx, files, to, samples)
		if err != nil {
			return plan.Measurement{}, err
		}
		rounds = append(rounds, sampler.AsRound(sum, len(samples)))
	}
	return sampler.Estimate(rounds, plan.Measurement{}, 1), nil
}

func (s *Surveyor) encodeSamples(ctx context.Context, files ffmpeg.Params, p plan.Plan, samples []plan.Sample) (plan.Measurement, error) {
	memory := min(sampleMemory, max(p.TaskMemory(), sampleMemory/int64(Lanes()))) // so no more than one for each core
	parts := make([]plan.Measurement, len(samples))
	all, ctx := errgroup.WithContext(ctx)
	for i, sample := range samples {
		all.Go(func() error {
			if err := s.memory.Acquire(ctx, memory); err != nil {
				return err
			}
			defer s.memory.Release(memory)
			task := encode.Task{Params: files, Request: p.Request, Trial: true, Score: true}
			task.Output = s.ffmpeg.TempPath()
			defer os.Remove(task.Output)

			report, err := encode.New(s.ffmpeg.Runner).Sample(ctx, task, sample, nil)
			if report.Frames == 0 { // it may have fallen into a gap of the video
				return err
			}
			report.Wall, report.Scoring = report.CPU-report.ScoringCPU, report.ScoringCPU
			parts[i] = report.Typical(p.Request)
			return nil
		})
	}
	if err := all.Wait(); err != nil {
		return plan.Measurement{}, err
	}
	sum := p.Video.Quality().Total(parts)
	if sum.Frames == 0 {
		return sum, errors.New("its samples have no frames")
	}
	return sum, nil
}
