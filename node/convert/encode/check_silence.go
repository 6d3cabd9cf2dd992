package encode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"malla/node/convert/check"
	"malla/node/convert/note"
	"malla/node/ffmpeg"
)

// A silenceError is an [ffmpeg.ErrBadOutput] that ignoring the timestamps of an audio track may mend.
type silenceError struct {
	error
	index int // of the stream in the input
}

func (e *silenceError) Unwrap() error { return e.error }

// silence compares the start of each encoded track whose gaps were filled with the input. Sound that has become silence
// is an error, or a note if it is little or the input is damaged. The input is decoded only if the output has silence.
func (o outputCheck) silence(ctx context.Context) error {
	a, report := &o.attempt, o.report
	const shortest = 10 // seconds; below that, starting FFmpeg once more would take longer than the conversion
	sounds := a.tracks.Sounds()
	var filled []int // positions in the output
	for i, sound := range sounds {
		if !a.tracks.Copies(sound) && mayHaveGaps(a.Info, sound) {
			filled = append(filled, i)
		}
	}
	if filled == nil || a.plan.Duration() < shortest || report.Lowered > 0 {
		return nil
	}
	container := a.plan.Format.Container
	if a.skipVideo {
		container = nonVideoTarget(*a).container
	}
	if a.plan.Duration() > check.SilenceSeconds {
		a.plan.To = a.plan.From + check.SilenceSeconds
	}
	input := slices.Concat(ffmpeg.GlobalArgs(1), []string{"-threads", "1"}, ffmpeg.OwnGuardArgs(container, ffmpeg.DemuxerList),
		[]string{"-i", "file:" + a.Output})
	made, err := o.hear(ctx, input, filled, func(i int) []string {
		return []string{"-map", "0:a:" + strconv.Itoa(i), "-t", strconv.Itoa(check.SilenceSeconds + 2)}
	})
	if filled = slices.DeleteFunc(filled, func(i int) bool { return made[i].Silent < check.MinAddedSilence }); err != nil || len(filled) == 0 {
		return err
	}
	original, err := o.hear(ctx, decodingArgs(ffmpeg.GlobalArgs(1), *a), filled, func(i int) []string {
		return []string{"-map", ffmpeg.StreamSpec(sounds[i]), "-af", a.skipFilter() + a.cut("atrim") + "anull"}
	})
	for _, i := range filled {
		seconds := check.AddedSilence(original[i], made[i])
		n := note.SilenceAdded.With(note.Track("audio", i, len(sounds)), note.Decimal(seconds, 1))
		bad := &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The output does not match the input. " + n.Text}
		const pattern = 3 // silences; fewer may be gaps that the recording makes up for with overlaps
		switch repeats, untimed := made[i].Silences >= original[i].Silences+pattern, slices.Contains(a.Findings.Untimed, sounds[i].Index); {
		case err != nil || seconds == 0:
		case !report.Complained && repeats && !untimed:
			return &silenceError{bad, sounds[i].Index}
		case !report.Complained && (untimed || seconds > original[i].Loud/2):
			return bad
		default:
			report.Notes = append(report.Notes, n)
		}
	}
	return err
}

// hear decodes tracks of one input. pick returns the output options for each. What cannot be decoded has neither sound nor silence.
func (o outputCheck) hear(ctx context.Context, args []string, tracks []int, pick func(int) []string) (map[int]check.Hearing, error) {
	a := o.attempt
	const most = 2 * 4 * check.SilenceRate * check.SilenceSeconds // bytes
	file := func(i int) string { return a.Output + ".heard" + strconv.Itoa(i) }
	for _, i := range tracks {
		defer os.Remove(file(i))
		args = slices.Concat(args, pick(i), []string{"-ac", "1", "-ar", strconv.Itoa(check.SilenceRate),
			"-fs", strconv.Itoa(most), "-f", "f32le", "file:" + file(i)})
	}
	a.MaxBytes = most
	result, _, err := o.encoder.runner.Run(ctx, o.encoder.invocation(a, args), nil)
	o.report.Checking += result.CPU
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok && causedByCutting[told.Kind] {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	all := map[int]check.Hearing{}
	for _, i := range tracks {
		samples, err := os.ReadFile(file(i))
		if err != nil {
			return nil, fmt.Errorf("check the audio: %w", err)
		}
		all[i] = check.Hear(samples)
	}
	return all, nil
}
