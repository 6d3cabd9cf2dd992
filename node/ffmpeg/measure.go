package ffmpeg

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"

	"malla/node/media"
)

// Headers may be wrong about the duration and the frame rate. Where they look so, the packets decide.

// doubtsDuration reports whether the declared duration must be measured before it is believed.
func (r *Runner) doubtsDuration(info media.Info) bool {
	return info.Duration > r.policy.Load().MaxDuration.Seconds() || info.IsTooSmall()
}

// measure finds the duration by reading the whole file without decoding. It is for files without a
// reliable header: browser recordings, raw MP3 and ADTS. If it runs out of time, ffprobe's estimate
// stays. It returns only errors of this node or of ctx.
func (r *Runner) measure(ctx context.Context, path string, info *media.Info) error {
	info.Estimated, info.Measured = info.Duration > 0, true
	// The packets of these may all have the time 0.
	decode := info.Kind == media.Audio && (info.Container == media.RM || info.Container == media.MPC8)
	_, err := r.measureInput(ctx, Params{Input: path, Info: *info}, decode, info)
	return err
}

// Remeasure returns the description of an input with the duration that its packets have. ok is false if that cannot be found, or
// if they are damaged.
func (r *Runner) Remeasure(ctx context.Context, p Params) (info media.Info, ok bool, err error) {
	info = p.Info
	info.Streams = slices.Clone(info.Streams)
	ok, err = r.measureInput(ctx, p, info.Kind == media.Audio, &info)
	return info, ok, err
}

// measureInput sets the duration in info, if it can be measured. clean reports that FFmpeg had no complaint.
func (r *Runner) measureInput(ctx context.Context, p Params, decode bool, info *media.Info) (clean bool, _ error) {
	var last Progress
	limits := r.ReadLimits(info.Size, Quick)
	res, err := examine(ctx, p.Input, limits, func() (outcome, error) {
		last = Progress{}
		return runChild(ctx, child{
			path:   r.tools.FFmpeg,
			launch: r.tools.launch(),
			args:   measureArgs(p, decode),
			stdout: &progressReader{report: func(p Progress) { last = p }},
			limits: limits,
		})
	})
	if err != nil && !errors.Is(err, errWall) {
		return false, err
	}
	film := info.MainVideo()
	if film != nil && info.Container.IsRawVideo() && film.FPS > 0 { // it has no timestamps
		last.OutTime = max(last.OutTime, float64(last.Frame)/film.FPS) // repeated fields make it longer
	}
	if err != nil || !res.ok || last.OutTime <= 0 {
		r.log.DebugContext(ctx, "duration cannot be measured", "err", err, "stderr", LogText(res.stderr, p.Inputs()...))
		return false, nil
	}
	info.SetMeasuredDuration(last.OutTime)
	if film != nil && film.FPS == 0 {
		film.FPS = float64(last.Frame) / last.OutTime
	}
	return unusedStreamLines.ReplaceAllString(res.stderr, "") == "", nil
}

// measureRate replaces a suspicious frame rate with that of the first packets. It returns only errors of this node or of ctx.
func (r *Runner) measureRate(ctx context.Context, path string, info *media.Info) error {
	const packets, reordered = 200, 16
	film := info.MainVideo()
	if film == nil || !film.WrongRate || info.Duration <= 0 && film.FPS == 0 { // [Runner.measure] will find it
		return nil
	}
	var times []float64
	args := []string{"-select_streams", strconv.Itoa(film.Index), "-read_intervals", "%+#" + strconv.Itoa(packets), "-show_entries", "packet=pts_time,dts_time"}
	_, err := r.ProbeRows(ctx, Params{Input: path, Info: *info}, args, func() func([]string) error {
		times = nil
		return func(f []string) error {
			for _, text := range f[1:min(3, len(f))] {
				if at, err := strconv.ParseFloat(text, 64); err == nil && f[0] == "packet" {
					times = append(times, at)
					break
				}
			}
			return nil
		}
	})
	if slices.Sort(times); len(times) == packets { // some frames between the last ones may be missing
		times = times[:packets-reordered]
	}
	measured := 0.0
	if n := len(times) - 1; n > 0 && times[n] > times[0] {
		measured = float64(n) / (times[n] - times[0])
	}
	if math.Abs(measured-film.FPS) < 0.2*film.FPS { // slow motion
		film.WrongRate = false
	} else {
		film.FPS = math.Round(1000*measured) / 1000
	}
	return err
}
