package worker

import (
	"context"
	"os"

	"malla/cluster/state"
	"malla/node/convert/encode"
	"malla/node/convert/ladder"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A Packer writes ladders; see [ladder.Packer].
type Packer interface {
	Pack(ctx context.Context, film ladder.Film, path string) (media.Info, error)
}

// withChosenRungs returns the plan of a ladder with the rungs that its samples call for.
func (t *taskRun) withChosenRungs(view *state.View) plan.Plan {
	var samples []plan.RungSample
	for k := range view.TasksOf(t.job.ID) {
		if k.Kind == state.Sample && k.State == state.Finished {
			samples = append(samples, plan.RungSample{Frames: k.Measured.Frames, Bytes: k.Rungs})
		}
	}
	return plan.WithRungs(t.asked, t.asked.Video.Ladder().Choose(samples))
}

// packLadder replaces the checked MP4 of a ladder by its zip file. The lower rungs are attached to the parts.
func (t *taskRun) packLadder(ctx context.Context, packer Packer, p encode.Task, report *encode.Report, parts ...ffmpeg.OwnFile) (err error) {
	if !t.plan.Format.IsLadder() {
		return nil
	}
	film := ladder.Film{Video: t.plan.Video, Path: p.Output, Info: report.Output, Parts: parts, Urgency: p.Urgency}
	if film.Dir, err = os.MkdirTemp(t.dir, "ladder-"); err != nil {
		return err
	}
	defer os.RemoveAll(film.Dir)

	packed := p.Output + ".zip"
	defer os.Remove(packed)
	ffmpeg.BeginPhase(ctx, ffmpeg.Storing, int64(float64(report.Output.Size)*t.plan.Video.Ladder().Weight()))
	if report.Output, err = packer.Pack(ctx, film, packed); err != nil {
		return err
	}
	report.Bytes = report.Output.Size
	return os.Rename(packed, p.Output)
}
