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
func (p probing) measure(ctx context.Context) error {
	p.info.Estimated, p.info.Measured = p.info.Duration > 0, true
	// The packets of these may all have the time 0.
	decode := p.info.Kind == media.Audio && (p.info.Container == media.RM || p.info.Container == media.MPC8)
	_, err := p.runner.measureInput(ctx, Params{Input: p.path, Info: *p.info}, decode, p.info)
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

// mainTracks returns the video and the audio that decide the duration.
func mainTracks(info media.Info) (tracks []media.Stream) {
	if s, ok := info.Video(); ok {
		tracks = append(tracks, s)
	}
	if s, ok := info.Audio(); ok {
		tracks = append(tracks, s)
	}
	return tracks
}

// measureInput sets the duration in info, if it can be measured. clean reports that FFmpeg saw no damage.
func (r *Runner) measureInput(ctx context.Context, p Params, decode bool, info *media.Info) (clean bool, _ error) {
	var last Progress
	limits := r.ReadLimits(info.Size, Quick)
	tracks := mainTracks(p.Info)
	atOnce := max(1, len(tracks))
	if r.tools.dialect.trails {
		atOnce = 1
	}
	res, err := examine(ctx, p.Input, limits, func() (res outcome, err error) {
		last = Progress{}
		complaints := ""
		for some := range slices.Chunk(tracks, atOnce) {
			var own Progress
			res, err = runChild(ctx, r.tools.ffmpeg(measureArgs(p, some, decode), &progressReader{report: func(p Progress) { own = p }}, limits))
			if err != nil || !res.ok {
				return res, err
			}
			last.OutTime, last.Frame, complaints = max(last.OutTime, own.OutTime), max(last.Frame, own.Frame), complaints+res.stderr
		}
		res.stderr = complaints
		return res, nil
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
	return !ShowsDamage(res.stderr, p.Info), nil
}

// measureRate replaces a suspicious frame rate with that of the first packets. It returns only errors of this node or of ctx.
func (p probing) measureRate(ctx context.Context) error {
	const packets, reordered = 200, 16
	film := p.info.MainVideo()
	if film == nil {
		return nil
	}
	raw := p.info.Container.IsRawVideo() && film.FPS == 25 // which FFmpeg 7 and later say of all such files
	suspicious := raw || film.WrongRate
	unknown := p.info.Duration <= 0 && film.FPS == 0 // [probing.measure] will find it
	if !suspicious || unknown {
		return nil
	}
	var times []float64
	entries, byDuration := "packet=pts_time,dts_time", raw && p.info.Container != media.MPEG4
	if byDuration {
		entries = "packet=duration_time"
	}
	args := []string{"-select_streams", strconv.Itoa(film.Index), "-read_intervals", "%+#" + strconv.Itoa(packets), "-show_entries", entries}
	_, err := p.runner.ProbeRows(ctx, Params{Input: p.path, Info: *p.info}, args, func() func([]string) error {
		times = nil
		return func(f []string) error {
			for _, text := range f[1:min(3, len(f))] {
				if at, err := strconv.ParseFloat(text, 64); err == nil && f[0] == "packet" {
					if byDuration && len(times) > 0 {
						at += times[len(times)-1]
					}
					times = append(times, at)
					break
				}
			}
			return nil
		}
	})
	slices.Sort(times)
	if len(times) == packets { // some frames between the last ones may be missing
		times = times[:packets-reordered]
	}
	measured := 0.0
	if n := len(times) - 1; n > 0 && times[n] > times[0] {
		measured = float64(n) / (times[n] - times[0])
	}
	unmeasured := raw && measured == 0
	slowMotion := !raw && math.Abs(measured-film.FPS) < 0.2*film.FPS
	if unmeasured || slowMotion {
		film.WrongRate = false
	} else {
		film.FPS = math.Round(1000*measured) / 1000
	}
	return err
}
