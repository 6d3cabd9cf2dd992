package transcode

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/outcome"
)

// filmTraits is what a review compares.
type filmTraits struct {
	hdr   bool
	depth int        // bits
	audio [][]string // for each track its codec; of a plan, the codecs that would do

	preserved bool // the plan has the option preserve
}

// traitsOf describes a film by what it would lose in H.264.
func (f *conversion) traitsOf(ctx context.Context, input string) (filmTraits, error) {
	ask := api.ConvertRequest{InputFile: input, OutputFormat: "mkv", Temporary: true, Estimate: true,
		Options: json.RawMessage(`{"video_codec":"h264","hdr":"convert","scan_type":"progressive"}`)}
	planned, err := api.Persist(ctx, func() (api.ConversionPlan, error) { return f.client.PlanConversion(ctx, ask) })
	traits := filmTraits{hdr: outcome.HasCode(planned.Notes, "tone_mapped"), depth: cmp.Or(depthIn(planned.Notes, "from"), 8)}
	for _, t := range planned.Tracks {
		if t.Type == "audio" {
			traits.audio = append(traits.audio, []string{t.Source.Codec})
		}
	}
	return traits, err
}

// depthIn returns an argument of the note about a reduced bit depth, or 0.
func depthIn(notes []api.JobNote, argument string) (bits int) {
	for _, n := range notes {
		if n.Code == "depth_reduced" {
			bits, _ = strconv.Atoi(n.Args[argument])
		}
	}
	return bits
}

// plannedTraits returns what a new result would keep of a source.
func (f *conversion) plannedTraits(ctx context.Context, input string) (filmTraits, error) {
	ask := f.opts.Request
	ask.InputFile, ask.Estimate = input, true // spares the mesh an index
	ask.Subtitles, _, _ = f.readSubtitles()   // they were read for the recipe
	planned, err := api.Persist(ctx, func() (api.ConversionPlan, error) { return f.client.PlanConversion(ctx, ask) })
	if err != nil {
		return filmTraits{}, err
	}

	source, err := f.traitsOf(ctx, input)
	chosenDepth, _ := strconv.Atoi(outcome.OptionTexts(planned.Options)["video_bit_depth"])
	kept := filmTraits{
		hdr:   source.hdr && !outcome.HasCode(planned.Notes, "tone_mapped"),
		depth: min(source.depth, cmp.Or(chosenDepth, depthIn(planned.Notes, "to"), source.depth)),

		preserved: preserves(planned.Options),
	}
	for _, t := range planned.Tracks {
		if t.Type == "audio" && t.Action != "drop" {
			kept.audio = append(kept.audio, []string{t.Source.Codec, t.Output.Codec})
		}
	}
	return kept, err
}

// lacks names what a film has lost of the wanted traits, or returns "".
func (got filmTraits) lacks(wanted filmTraits) string {
	var lost []string
	if wanted.hdr && !got.hdr {
		lost = append(lost, "HDR")
	}
	if got.depth < wanted.depth {
		lost = append(lost, "bit depth")
	}
	unmatched := slices.Clone(got.audio)
	for _, codecs := range wanted.audio {
		i := slices.IndexFunc(unmatched, func(track []string) bool { return slices.Contains(codecs, track[0]) })
		if i < 0 {
			return console.JoinWords(append(lost, "the original audio"), "and")
		}
		unmatched = slices.Delete(unmatched, i, i+1)
	}
	return console.JoinWords(lost, "and")
}
