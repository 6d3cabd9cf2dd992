package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A sceneWork encodes the scenes of one segment.
type sceneWork struct {
	encoder *Encoder
	whole   attempt // with the input as the task has it
	index   media.Index
	search  *plan.SceneSearch

	report   Report // of all runs so far
	progress func(ffmpeg.Progress)
	done     ffmpeg.Progress // before the current run
}

// encodeScenes is like [Encoder.encodePart], with a CRF for each scene.
func (e *Encoder) encodeScenes(ctx context.Context, a attempt, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (Report, error) {
	dir, err := os.MkdirTemp(filepath.Dir(a.Output), "scenes-")
	if err != nil {
		return Report{}, fmt.Errorf("working folder: %w", err)
	}
	defer os.RemoveAll(dir)
	w := sceneWork{encoder: e, whole: a, index: x, search: plan.NewSceneSearch(a.plan), progress: (&risingProgress{to: progress}).report}
	changes, err := w.findChanges(ctx, s)
	if err != nil {
		return w.report, err
	}
	timeline := a.plan.Timeline(x)
	j := Join{Segments: timeline.Scenes(s, changes)}
	var all []plan.Measurement
	for i, scene := range j.Segments {
		j.Parts = append(j.Parts, filepath.Join(dir, strconv.Itoa(i)))
		made, err := w.encodeScene(ctx, scene, j.Parts[i], float64(scene.To-scene.From)/float64(s.To-s.From))
		if err != nil {
			return w.report, err
		}
		all, w.report.Scenes = append(all, made), append(w.report.Scenes,
			plan.Scene{Start: timeline.SecondAt(scene.From), Frames: made.Frames, CRF: made.CRF, Bytes: made.Bytes, Score: made.ScoreIn(a.plan.Video.Metric)})
	}
	sum := a.plan.Video.Quality().Total(all)
	w.report.Frames, w.report.SSIM, w.report.Score = sum.Frames, sum.SSIM, sum.Score
	err = w.join(ctx, j, filepath.Join(dir, "list"))
	return w.report, err
}

// FindScene returns the scene that has a frame, among those into which [Encoder.Segment] would cut a segment.
func (v Viewer) FindScene(ctx context.Context, t Task, x media.Index, s media.Segment, frame int) (media.Segment, error) {
	w, err := v.beginScenes(t, x)
	if err != nil {
		return s, err
	}
	defer os.Remove(w.whole.extractFile())
	changes, err := w.findChanges(ctx, s)
	scenes := w.whole.plan.Timeline(x).Scenes(s, changes)
	return scenes[sort.Search(len(scenes)-1, func(i int) bool { return scenes[i].To > frame })], err
}

// SceneCRF returns the CRF that [Encoder.Segment] would find for a scene. It keeps no output.
func (v Viewer) SceneCRF(ctx context.Context, t Task, x media.Index, scene media.Segment) (float64, error) {
	w, err := v.beginScenes(t, x)
	if err == nil {
		w.whole, err = v.encoder.withBurnText(ctx, w.whole)
	}
	if err != nil {
		return 0, err
	}
	defer os.Remove(t.Output)
	defer os.Remove(t.Output + ".try")
	best, err := w.encodeScene(ctx, scene, t.Output, 1)
	return best.CRF, err
}

// beginScenes returns the work on the scenes of a task whose progress nobody follows.
func (v Viewer) beginScenes(t Task, x media.Index) (*sceneWork, error) {
	a, err := v.encoder.begin(t)
	if err == nil {
		err = v.encoder.runner.CheckEncoders(a.plan.Encoders())
	}
	return &sceneWork{encoder: v.encoder, whole: a, index: x, search: plan.NewSceneSearch(a.plan), progress: func(ffmpeg.Progress) {}}, err
}

// spent adds the cost of a run to the report.
func (w *sceneWork) spent(run ffmpeg.Result) {
	w.report.CPU, w.report.Wall, w.report.PeakRSS = w.report.CPU+run.CPU, w.report.Wall+run.Wall, max(w.report.PeakRSS, run.PeakRSS)
}

// watch returns the progress function of a run that finishes a share of the segment. Every run counts its frames, or it
// would look stalled.
func (w *sceneWork) watch(share float64) func(ffmpeg.Progress) {
	before := w.done
	return func(now ffmpeg.Progress) {
		w.done.Frame = before.Frame + now.Frame
		now.Frame, now.Fraction, now.Bytes = w.done.Frame, min(before.Fraction+share*now.Fraction, 0.99), 0
		if share == 0 {
			now.OutTime, now.Speed = 0, w.done.Speed
		}
		now.OutTime, w.done.Speed = before.OutTime+now.OutTime, now.Speed
		w.progress(now)
	}
}

var changeLine = regexp.MustCompile(`^\[Parsed_showinfo_\d+ .* pts: *(\d+) `)

// findChanges returns the frames of a segment that differ much from the one before, and from its motion.
func (w *sceneWork) findChanges(ctx context.Context, s media.Segment) (changes []int, err error) {
	const least = 0.12 // of FFmpeg's score; a cut between dark scenes has little more
	x := w.index
	a, err := w.whole.withExtract(ctx, x, s)
	if err != nil {
		return nil, err
	}
	zero, film := x.Micros(s.From), a.Info.Main()
	filter := fmt.Sprintf(`settb=AVTB,trim=start_pts=0:end_pts=%d,scale=96:64:flags=area,format=yuv420p,split[all][each];`+
		`[each]select=gt(scene\,%v),showinfo,nullsink;[all]settb=1/25,setpts=N`, x.Micros(s.To-1)-zero+1, least)
	m := w.encoder.invocation(a, slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1),
		[]string{"-threads", a.segmentDecoderThreads(x), "-noautorotate", "-skip_loop_filter", "all"}, a.windowInputArgs(x, zero, s), a.GuardArgs(),
		[]string{"-i", a.Source(), "-map", ffmpeg.StreamSpec(film), "-vf", filter,
			ffmpeg.FPSModeFlag, "passthrough", ffmpeg.TimeBaseFlag, "1/25", "-f", "null", "-"}))
	m.Output, m.Stderr = "", &ffmpeg.RowWriter{Take: func(line []string) error {
		if found := changeLine.FindStringSubmatch(line[0]); found != nil && len(changes) < s.To-s.From {
			const rounding = 2000 // microseconds
			at := zero + media.Text(found[1]).Count(1<<50) - rounding
			changes = append(changes, sort.Search(s.To, func(i int) bool { return x.Micros(i) >= at }))
		}
		return nil
	}}
	run, _, err := w.encoder.runner.Run(ctx, m, w.watch(0))
	w.spent(run)
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok && causedByCutting[told.Kind] {
		err = nil // encoding tells what is wrong
	}
	slices.Sort(changes)
	return changes, err
}

// encodeScene writes the best encode of a scene to path. share is its part of the segment.
func (w *sceneWork) encodeScene(ctx context.Context, scene media.Segment, path string, share float64) (best plan.Measurement, err error) {
	var kept Report
	for {
		request, final, ok := w.search.Next()
		if !ok {
			break
		}
		a, frames, finishes := w.whole, scene, share
		if a.Request, a.Output = request, path+".try"; !final {
			frames, finishes = a.plan.Timeline(w.index).ProbedPart(scene), 0
		}
		made, err := w.encoder.encodePart(ctx, a.planned(), w.index, frames, w.watch(finishes))
		w.spent(made.Result)
		w.report.Scoring += made.Scoring
		now := made.Measurement(request)
		switch score := now.ScoreIn(request.Video.Metric); {
		case err != nil:
			return best, err
		case score == 0:
			return best, UnscoredError(request.Video.Metric)
		case w.search.Add(now.CRF, score, final):
			if err := os.Rename(a.Output, path); err != nil {
				return best, fmt.Errorf("keep a scene: %w", err)
			}
			best, kept = now, made
		}
	}
	w.search.Finish(best.CRF)
	w.report.Notes, w.report.Log = note.Add(w.report.Notes, kept.Notes...), ffmpeg.LogText(strings.TrimSpace(w.report.Log+"\n"+kept.Log))
	w.report.Complained = w.report.Complained || kept.Complained
	w.done.Fraction, w.done.OutTime = w.done.Fraction+share, w.done.OutTime+plan.SecondsOf(w.index, scene)
	w.report.OutTime = w.done.OutTime
	return best, nil
}

// join writes the scenes as one segment. list is a temporary file.
func (w *sceneWork) join(ctx context.Context, j Join, list string) (err error) {
	a, x := w.whole, w.index
	if j.checkHeaders() != nil {
		return errHeaders
	}
	var late int64 // microseconds from the start of a window to its first frame
	if t := a.plan.Timeline(x); a.plan.Windowed(x) {
		start := t.Start(j.Segments[0]) - t.Skip
		if x, j, err = w.encoder.indexWindows(ctx, a, x, j); err != nil {
			return err
		}
		late = media.Rescale(x.Pictures[0]-start, t.Base, media.Microseconds)
	}
	script, err := j.list(x, w.encoder.runner)
	if err != nil {
		return err
	}
	if err := os.WriteFile(list, []byte(script), 0o600); err != nil {
		return fmt.Errorf("list the scenes: %w", err)
	}
	m := w.encoder.invocation(a, slices.Concat(ffmpeg.GlobalArgs(1), []string{"-threads", "1", "-seek_timestamp", "1", "-itsoffset", ffmpeg.TimeText(late)},
		partsGuardArgs, []string{"-safe", "0", "-auto_convert", "0", "-i", "file:" + list, "-map", "0:v:0", "-c", "copy", "-t", ffmpeg.Number(a.MaxSeconds)},
		a.partOutputArgs(w.index)))
	m.Inputs = append(slices.Clone(j.Parts), list)
	run, err := w.encoder.runner.Produce(ctx, m, nil)
	w.spent(run)
	w.report.Bytes = run.Bytes
	return err
}
