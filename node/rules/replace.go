package rules

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/visual"
	"malla/node/convert/worker"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/probe"
)

// A file is replaced only if its plan changes nothing but the codec, and a comparison of the result finds nothing else either.

// minSavedPercent is how much smaller a result must be to replace its original.
const minSavedPercent = 20

// ErrNotUpgraded means that some node would replace a file without a verdict.
var ErrNotUpgraded = state.Errorf(state.Conflict, "Files are replaced once all nodes are upgraded.")

func kept(format string, args ...any) string {
	return state.OriginalKept + strings.TrimSuffix(fmt.Sprintf(format, args...), ".") + "."
}

// replacingOptions returns the options with which a preset keeps all of a file, or else why it cannot.
func replacingOptions(preset state.Preset, m *state.Media) (_ json.RawMessage, objection string, _ error) {
	request, err := spec.NewRequest(preset.Format, preset.Options)
	if err != nil {
		return nil, "", convert.UserError(err)
	}
	info := probe.InfoOf(m.Content)
	request, err = spec.Resolve(preset.Format, keepingOptions(request, info))
	if err == nil {
		err = plan.New(request, info).Check()
	}
	if refusal, ok := errors.AsType[*spec.OptionError](err); ok {
		why, _, _ := strings.Cut(refusal.Reason, "; ") // the advice is for a single conversion
		return nil, kept("%s", why), nil
	}
	if err != nil {
		return nil, "", convert.UserError(err)
	}
	options, err := json.Marshal(request.Options)
	return options, objectionToPlan(plan.New(request, info)), err
}

// keepingOptions turns off what a conversion usually does to suit more players.
func keepingOptions(r spec.Request, info media.Info) spec.Options {
	o := r.Options
	if r.Format.Kind != media.Video {
		return o
	}
	o.AudioCodec = spec.CopyCodec
	o.Preserve = "" // the options here do its work, and older convert-only nodes know them
	if info.Container == media.MOV && r.Format.Container == media.Matroska {
		o.CameraData = spec.AttachCameraData
	}
	if r.Video.Codec.Lossless {
		return o
	}
	o.Deinterlace, o.HDR = spec.DeinterlaceNever, spec.HDRKeep
	film, _ := info.Video()
	if film.Depth() == "10" {
		o.VideoBitDepth = 10
	}
	// x265 has no interlacing that players understand, and garbles the camera's data in AVCHD.
	if o.VideoCodec == spec.X265.Name && (film.Interlaced || info.Container == media.MPEGTS && film.Codec == spec.X264.ID) {
		o.VideoCodec = spec.X264.Name
	}
	return o
}

func objectionToPlan(p plan.Plan) string {
	switch loss := firstLoss(p.Notes()); {
	case !mediafile.ListsExtras(p.Input.Container):
		return kept("malla cannot list all the metadata of %s files", p.Input.Container.Name())
	case p.Video.Source.Codec == "dvvideo":
		return kept("only DV stores the date and the time code of each frame")
	case slices.ContainsFunc(p.Tracks, plan.Track.IsTelemetry):
		return kept("other programs need the data track of its camera where it is")
	case loss != "":
		return kept("the result would differ. %s", loss)
	case p.Format.Kind == media.Audio:
	case !p.EncodesVideo():
		return kept("its video has this codec already")
	case len(p.Video.Filters()) > 0:
		return kept("its video would need the filter %s", p.Video.Filters()[0])
	}
	return ""
}

func firstLoss(notes []note.Note) string {
	if i := slices.IndexFunc(notes, func(n note.Note) bool { return n.Lost }); i >= 0 {
		return notes[i].Text
	}
	return ""
}

// Judge implements [worker.Judge].
type Judge struct{}

// CheckJob refuses a job unless it began when all nodes knew verdicts.
func (Judge) CheckJob(v *state.View, j *state.Job) error {
	for f := range v.RuleFilesOf(j.Input.Media) {
		if f.Job == j.ID && f.Level >= state.FilmLevel {
			return nil
		}
	}
	return ErrNotUpgraded
}

// Foresee decides from a part of the work whether the rest is worth doing.
func (Judge) Foresee(j *state.Job, f worker.Forecast) (objection string) {
	switch in := j.Input.Content.Blob.Size; {
	case !savesEnough(in, f.Bytes):
		return kept("the result would probably have at least %d %% of its size, and may have at most %d %%", 100*f.Bytes/max(1, in), 100-minSavedPercent)
	case f.Difference != "":
		return kept("%s", f.Difference)
	case 2*len(f.Poor) > f.Samples:
		return kept("%d of %d samples look different, with visual scores from %.0f instead of %d. Choose a preset with a higher quality",
			len(f.Poor), f.Samples, math.Floor(slices.Min(f.Poor)), visual.Limit)
	case f.Score != 0 && f.Score < visual.Limit:
		return looksDifferent(f.Score, f.WorstAt)
	}
	return objectionToNotes(j, f.Notes)
}

// Verdict decides whether a result may replace the input of its job.
func (Judge) Verdict(r *state.ConversionRule, j *state.Job, result worker.Result) (*state.Verdict, error) {
	in := j.Input.Content
	verdict := &state.Verdict{For: state.FileVersion{ID: j.Input.Media, SHA256: in.Blob.SHA256}}
	if !savesEnough(in.Blob.Size, result.Bytes) {
		verdict.Objection = kept("the result has %d %% of its size, and may have at most %d %%", 100*result.Bytes/max(1, in.Blob.Size), 100-minSavedPercent)
		return verdict, nil
	}
	if verdict.Objection = objectionToNotes(j, result.Notes); verdict.Objection != "" {
		return verdict, nil
	}
	switch found, err := result.Prove(); {
	case err != nil:
		return nil, err
	case found.Difference != "":
		verdict.Objection = kept("%s", found.Difference)
	case in.Kind != string(media.Video):
	case r.Visual && found.Score < visual.Limit:
		verdict.Objection = looksDifferent(found.Score, found.WorstAt)
	case !r.Visual && found.WorstSSIM < r.MinSSIM:
		verdict.Objection = kept("the SSIM at %s is %.4f, below the limit of %g", clock(found.WorstAt), found.WorstSSIM, r.MinSSIM)
	}
	return verdict, nil
}

func savesEnough(original, result int64) bool { return 100*result <= (100-minSavedPercent)*original }

// objectionToNotes returns an objection if one of a job's notes, or of some more, tells of a loss.
func objectionToNotes(j *state.Job, more []note.Note) string {
	notes := slices.Clone(more)
	for _, n := range j.DetailedNotes() {
		notes = append(notes, note.Note(n))
	}
	if loss := firstLoss(notes); loss != "" {
		return kept("the result differs. %s", loss)
	}
	return ""
}

func looksDifferent(score, at float64) string {
	return kept("the result looks different at %s, with a visual score of %.0f instead of %d", clock(at), math.Floor(score), visual.Limit)
}

func clock(seconds float64) string { return fmt.Sprintf("%d:%02d", int(seconds)/60, int(seconds)%60) }
