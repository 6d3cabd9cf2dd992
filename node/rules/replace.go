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
	"malla/node/convert/replace"
	"malla/node/convert/spec"
	"malla/node/convert/visual"
	"malla/node/convert/worker"
	"malla/node/media"
	"malla/node/probe"
)

// A file is replaced only if its plan changes nothing but the codec, and a comparison of the result finds nothing else either.

// ErrNotUpgraded means that some node would replace a file without a verdict.
var ErrNotUpgraded = state.Errorf(state.Conflict, "Files are replaced once all nodes are upgraded.")

func kept(format string, args ...any) string {
	return state.OriginalKept + strings.TrimSuffix(fmt.Sprintf(format, args...), ".") + "."
}

// Replacing returns the conversion with which a preset keeps all of a file, or else why it cannot.
func Replacing(preset state.Preset, m *state.Media) (_ state.Conversion, objection string, _ error) {
	preset.Format = ReplacingFormat(preset, m)
	p, objection, err := ReplacingPlan(preset, m.Content)
	if objection != "" || err != nil {
		return state.Conversion{}, objection, err
	}
	options, err := json.Marshal(p.Options)
	return state.Conversion{Format: preset.Format, Options: options}, "", err
}

// ReplacingPlan is like [Replacing], but returns the plan, in the format of the preset.
func ReplacingPlan(preset state.Preset, content state.Content) (_ plan.Plan, objection string, _ error) {
	request, err := spec.NewRequest(preset.Format, preset.Options)
	if err != nil {
		return plan.Plan{}, "", convert.UserError(err)
	}
	request = request.WithoutOptions("preserve") // the plan's options do its work, and older convert-only nodes know them
	p, err := replace.Plan(request, probe.InfoOf(content))
	if why, ok := errors.AsType[replace.Objection](err); ok {
		return p, kept("%s", why), nil
	}
	if err != nil {
		return p, "", convert.UserError(err)
	}
	return p, "", nil
}

// Judge implements [worker.Judge].
type Judge struct{}

// CheckJob refuses a job unless it began when all nodes knew verdicts.
func (Judge) CheckJob(v *state.View, j *state.Job) error {
	if j.Replacement != nil {
		return nil
	}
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
	case !savesEnough(j, f.Bytes):
		return kept("%s", replace.TooLarge("would probably have at least", 100*f.Bytes/max(1, in), maxPercent(j)))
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
	if !savesEnough(j, result.Bytes) {
		verdict.Objection = kept("%s", replace.TooLarge("has", 100*result.Bytes/max(1, in.Blob.Size), maxPercent(j)))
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

// maxPercent returns [state.Replacement].MaxPercent, also for the job of a rule.
func maxPercent(j *state.Job) int64 {
	if j.Replacement != nil {
		return int64(j.Replacement.MaxPercent)
	}
	return 100 - replace.DefaultMinSaving
}

func savesEnough(j *state.Job, result int64) bool {
	return maxPercent(j) == 0 || 100*result <= maxPercent(j)*j.Input.Content.Blob.Size
}

// objectionToNotes returns an objection if one of a job's notes, or of some more, tells of a loss.
func objectionToNotes(j *state.Job, more []note.Note) string {
	notes := slices.Clone(more)
	for _, n := range j.DetailedNotes() {
		notes = append(notes, note.Note(n))
	}
	if i := slices.IndexFunc(notes, func(n note.Note) bool { return note.IsFlaw(n.Code) }); i >= 0 {
		return kept("%s", replace.Damaged(notes[i].Text))
	}
	if loss := replace.FirstLoss(notes); loss != "" {
		return kept("the result differs. %s", loss)
	}
	return ""
}

func looksDifferent(score, at float64) string {
	return kept("the result looks different at %s, with a visual score of %.0f instead of %d", clock(at), math.Floor(score), visual.Limit)
}

func clock(seconds float64) string { return fmt.Sprintf("%d:%02d", int(seconds)/60, int(seconds)%60) }
