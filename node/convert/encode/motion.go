package encode

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strconv"
	"sync"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// motionArgs encode a clip that every browser plays. Without adaptive quantisation, both halves get the same fine steps.
// The ceiling keeps three seconds below 40 MB, and matters only for heavy grain.
var motionArgs = []string{
	"-c:v", spec.X264.Name, "-preset", "superfast", "-tune", "psnr", "-profile:v", "high", "-pix_fmt", "yuv420p", "-bf", "0",
	"-crf", "6", x264ParamsFlag, "no-deblock=1:qcomp=1:qpmin=8", "-maxrate", "90M", "-bufsize", "45M",
	"-color_range", "tv", "-colorspace", "bt709", "-color_primaries", "bt709", "-color_trc", "bt709",
	"-map_metadata", "-1", "-movflags", "+faststart", "-f", "mp4",
}

// Motion returns an MP4 file with the frames of two sides from their stills on, one above the other. The lower side lacks
// the shares in crop.
func (v Viewer) Motion(ctx context.Context, clip plan.Motion, upper, lower Side, crop [4]float64) ([]byte, error) {
	if err := v.encoder.runner.CheckEncoders([]string{spec.X264.Name}); err != nil {
		return nil, err
	}
	defer os.Remove(upper.halfFile())
	defer os.Remove(lower.halfFile())

	var failed [2]error
	var both sync.WaitGroup
	both.Go(func() { failed[0] = v.writeHalf(ctx, clip, lower, crop) })
	failed[1] = v.writeHalf(ctx, clip, upper, [4]float64{})
	both.Wait()
	if err := cmp.Or(failed[0], failed[1]); err != nil {
		return nil, err
	}
	return v.stackHalves(ctx, upper, lower)
}

func (s Side) halfFile() string { return s.Output + ".half" }

// writeHalf writes the frames of a side as they look in the clip, without loss.
func (v Viewer) writeHalf(ctx context.Context, clip plan.Motion, s Side, crop [4]float64) error {
	return v.withFrames(ctx, s, clip.Frames, func(a attempt, m ffmpeg.Invocation) error {
		m.Output = s.halfFile()
		m.Args = append(filteringArgs(a, m.Args, clip.HalfFilter(a.plan.Video, s.Still.Frame, crop)), ffmpeg.TimeBaseFlag, plan.MotionTimeBase,
			"-c:v", spec.X264.Name, "-preset", "ultrafast", "-qp", "0", "-threads", strconv.Itoa(a.Threads), "-f", "mp4", "file:"+m.Output)
		made, err := v.encoder.runner.Produce(ctx, m, nil)
		if err == nil && made.Frames == 0 {
			return errUndecodable
		}
		return err
	})
}

// stackHalves encodes the clip from its halves.
func (v Viewer) stackHalves(ctx context.Context, upper, lower Side) ([]byte, error) {
	a, err := v.encoder.begin(upper.Task)
	if err != nil {
		return nil, err
	}
	defer os.Remove(a.Output)

	m := v.encoder.invocation(a, nil)
	m.Args, m.Inputs = ffmpeg.GlobalArgs(a.Threads), []string{upper.halfFile(), lower.halfFile()}
	threads := strconv.Itoa(a.Threads)
	for _, half := range m.Inputs {
		m.Args = slices.Concat(m.Args, ffmpeg.OwnGuardArgs(media.MOV, ffmpeg.DemuxerList),
			[]string{"-codec_whitelist", spec.X264.ID, "-threads", threads, "-i", "file:" + half})
	}
	m.Args = slices.Concat(m.Args, []string{"-filter_complex_threads", "1", "-filter_complex", "vstack=shortest=1", ffmpeg.FPSModeFlag, "passthrough",
		ffmpeg.TimeBaseFlag, plan.MotionTimeBase, "-threads", threads}, motionArgs, []string{"file:" + a.Output})
	if _, err := v.encoder.runner.Produce(ctx, m, nil); err != nil {
		return nil, err
	}
	return os.ReadFile(a.Output)
}
