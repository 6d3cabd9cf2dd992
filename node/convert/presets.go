package convert

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/convert/plan"
	"malla/node/convert/replace"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/probe"
)

// parseRequest returns the format and the options of a request. Its errors come from packages spec and plan.
func parseRequest(ask state.Conversion) (r spec.Request, err error) {
	format := strings.ToLower(ask.Format)
	if p := ask.Preset; p != nil {
		r, err = spec.ParseWithPreset(p.DisplayName(), p.Format, p.Options, format, ask.Options)
	} else {
		r, err = spec.ParseRequest(ask.Purpose, format, ask.Options)
	}
	if err == nil && ask.Replaces {
		return replace.ForFilms(r)
	}
	return r, err
}

// CheckConversion returns the error that [Planner.Convert] would return for any input.
func CheckConversion(ask state.Conversion) error {
	p, err := AsPreset(ask)
	if err == nil {
		_, err = outputName(ask.Name, p.Format)
	}
	return err
}

// AsPreset returns the format and all the options of a request, as a preset without an owner or a name.
func AsPreset(ask state.Conversion) (state.Preset, error) {
	to, err := parseRequest(ask)
	if err != nil {
		return state.Preset{}, UserError(err)
	}
	return presetOf(to)
}

func presetOf(to spec.Request) (state.Preset, error) {
	options, err := json.Marshal(to.Options)
	if err != nil {
		return state.Preset{}, fmt.Errorf("write options: %w", err)
	}
	return state.Preset{Kind: string(to.Format.Kind), Format: to.Format.Name, Options: options}, nil
}

// AsPreset is like the function [AsPreset], and refuses options that some nodes may not know. Below [state.PreserveLevel], it
// leaves out the option preserve, unless the user has turned that on.
func (p *Planner) AsPreset(ask state.Conversion) (state.Preset, error) {
	to, err := parseRequest(ask)
	if err != nil {
		return state.Preset{}, UserError(err)
	}
	level := p.cfg.State.View().Level()
	named := to.Preserve && namesOption(ask.Options, "preserve")
	if level < state.PreserveLevel && !named {
		to = to.WithoutOptions("preserve")
	}
	if err := checkLevel(level, to); err != nil {
		return state.Preset{}, err
	}
	return presetOf(to)
}

// namesOption reports whether a user's options give one a value.
func namesOption(options json.RawMessage, name string) bool {
	var values map[string]any
	return json.Unmarshal(options, &values) == nil && values[name] != nil && values[name] != ""
}

// OlderNodesHarmAudio reports whether a rule below [state.FilmLevel] gives an item's surround sound the bit rate of
// stereo.
func OlderNodesHarmAudio(r *state.ConversionRule, m *state.Media) bool {
	to, err := spec.NewRequest(r.Preset.Format, r.Preset.Options)
	if err != nil {
		return false
	}
	return plan.New(to, probe.InfoOf(m.Content)).ScalesBitrate()
}

// LacksPreserved reports whether a version from below [state.PreserveLevel] lacks the HDR, the bit depth or an audio track that a
// preset keeps of its original.
func LacksPreserved(p state.Preset, original, version *state.Media) bool {
	to, err := spec.NewRequest(p.Format, p.Options)
	if err != nil {
		return false
	}
	now, made := plan.New(to, probe.InfoOf(original.Content)), probe.InfoOf(version.Content)
	video, _ := made.Video()
	lostHDR := now.Video.KeepsHDR() && !video.Color.HDR()
	lostDepth := int(media.Text(video.Depth()).Number()) < now.Video.Depth()
	return lostHDR || lostDepth || lacksAudio(now, made)
}

// lacksAudio reports whether a result that was made without the option preserve has other audio than the plan.
func lacksAudio(now plan.Plan, made media.Info) bool {
	wanted := now.Tracks.Sounds()
	has := slices.DeleteFunc(slices.Clone(made.Streams), func(s media.Stream) bool { return !s.IsAudio() })
	if len(has) < len(wanted) {
		return true
	}

	earlier := now.Request
	earlier.Preserve = false
	then := now.With(earlier)
	for i, sound := range wanted {
		codec := now.Audio.For(sound).Codec.ID
		if now.Tracks.Copies(sound) {
			codec = sound.Codec
		}
		reencoded := now.Tracks.Copies(sound) && !then.Tracks.Copies(sound) && then.Audio.For(sound).Codec.ID == codec // it looks like a copy
		if has[i].Codec != codec || reencoded {
			return true
		}
	}
	return false
}

// CheckRule returns an error if the results of a rule's preset cannot be versions of their files, or cannot replace them.
func CheckRule(r *state.ConversionRule) error {
	to, err := spec.NewRequest(r.Preset.Format, r.Preset.Options)
	if err != nil {
		return UserError(err)
	}
	o := to.Options
	switch {
	case o.From != 0 || o.To != 0:
		return state.InvalidField("preset", "has the option from or to, but a rule converts whole files: choose another")
	case !r.Replace:
	case to.Format.Kind == media.Audio && to.Format.Name != "flac":
		return state.InvalidField("preset", "must have the format flac to replace audio files, because malla cannot measure their quality")
	case to.Format.Kind == media.Video && to.NamesAudioCodec():
		return state.InvalidField("preset", "cannot have the audio_codec %s to replace films, because their audio is always copied; omit it", o.AudioCodec)
	case to.Format.Kind == media.Audio && !replace.IsHarmless(to):
		return state.InvalidField("preset", "would lose something. To replace audio files, use the format flac with no option but compression")
	case !replace.IsHarmless(to):
		return state.InvalidField("preset", "would lose something, or cannot be measured. To replace files, choose save-space or av1, or use only the options %s",
			replace.FilmOptions)
	}
	return nil
}

// A Guess is what a conversion would take for typical content.
type Guess struct {
	Bytes int64
	CPU   float64 // seconds
}

// Guesser returns a function that guesses the conversion of an item with a preset, without reading the file.
func Guesser(v *state.View, p state.Preset) func(*state.Media) Guess {
	to, err := spec.NewRequest(p.Format, p.Options)
	if err != nil {
		return func(*state.Media) Guess { return Guess{} }
	}
	learned, _ := v.Rate(to.CostClass())
	return func(m *state.Media) Guess {
		planned := plan.New(to, probe.InfoOf(m.Content))
		return Guess{planned.Size().Guess(), planned.Cost(float64(learned.CPU) / 1000)}
	}
}
