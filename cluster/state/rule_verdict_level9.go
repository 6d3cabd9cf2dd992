package state

import (
	"fmt"
	"slices"
	"strings"
)

// Below FilmLevel, the state itself judges whether a result may replace its original. This file replays such log entries.

const minSavedPercent = 20

// judgeAtLevel9 returns why the output of a job must not replace an item, or "".
func (t *tx) judgeAtLevel9(r *ConversionRule, m *Media, j *Job, out *Content) string {
	const kept = OriginalKept
	in, ext := &m.Content, "."+r.Preset.Format
	differences := slices.DeleteFunc(j.DetailedNotes(), func(n Note) bool { return !n.Lost })
	switch loss := lossOf(in, out); {
	case !t.view().MayTake(r, m) || in.Blob.Ref != j.Input.Content.Blob.Ref || !t.view().IsBelow(m, t.view().RuleFolder(r)):
		return kept + "it has changed or moved."
	case 100*out.Blob.Size > (100-minSavedPercent)*in.Blob.Size:
		return fmt.Sprintf("%sthe result has %d %% of its size, and may have at most %d %%.", kept, 100*out.Blob.Size/max(1, in.Blob.Size), 100-minSavedPercent)
	case loss != "":
		return kept + "the result " + loss + "."
	case len(differences) > 0:
		return kept + "the result differs. " + differences[0].Text
	case in.Kind == "video" && j.Measured.SSIM == 0:
		return kept + "the quality of the result could not be measured."
	case in.Kind == "video" && j.Measured.SSIM < r.MinSSIM:
		return fmt.Sprintf("%sthe SSIM of the result is %.4f, below the limit of %g.", kept, j.Measured.SSIM, r.MinSSIM)
	case t.isNameTaken(m, ext):
		return fmt.Sprintf("%sits folder already has a file named %s.", kept, withExtension(m.FileName(), ext))
	}
	return ""
}

// lossOf describes what an output lacks, or returns "".
func lossOf(in, out *Content) string {
	if out.Kind != in.Kind || !SameLength(in.Duration, out.Duration) {
		return "has another length"
	}
	if out.Chapters < in.Chapters {
		return "has fewer chapters"
	}
	left := slices.Collect(out.Streams.All())
	for s := range in.Streams.All() {
		i := slices.IndexFunc(left, func(made Stream) bool {
			return made.Type == s.Type && made.Channels >= s.Channels && made.Height >= s.Height &&
				(made.Width >= s.Width || made.SampleAspect != s.SampleAspect)
		})
		if i < 0 {
			return fmt.Sprintf("lacks the %s track %d, or has less of it", s.Type, s.Index)
		}
		if s.isLosslessAudio() && !left[i].isLosslessAudio() {
			return fmt.Sprintf("has the lossless audio track %d in a lossy codec", s.Index)
		}
		left = slices.Delete(left, i, i+1)
	}
	return ""
}

// isLosslessAudio also looks at the codec, because older records have no sample depth.
func (s Stream) isLosslessAudio() bool {
	return s.Type == "audio" && (s.PixFmt != "" || strings.HasPrefix(s.Codec, "pcm_") || strings.HasPrefix(s.Profile, "DTS-HD MA") ||
		slices.Contains([]string{"flac", "alac", "truehd", "mlp"}, s.Codec))
}
