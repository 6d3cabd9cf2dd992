package docs

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/media"
)

func writeOptions(t *testing.T, page *markdown) {
	page.paragraph("# Formats and conversion options")
	page.paragraph("These apply to `malla transcode`, `malla convert`, presets and the web page. In the API, write `video_codec` for `--video-codec`. " +
		"[Convert a film](../convert.md) has examples, and [Conversion rules](conversions.md) says exactly what each option does.")
	writeFormats(page)
	writePresets(t, page)

	page.paragraph("## Options")
	page.paragraph("An option has several rows if its values depend on the codec or the format. " +
		"The audio values of a video format are those of its default audio codec.")
	for _, group := range []string{spec.VideoGroup, spec.PictureGroup, spec.AudioGroup, spec.SubtitleGroup, spec.TrimGroup, spec.ExpertGroup} {
		var rows [][]string
		for _, option := range spec.AllOptions() {
			if option.Group == group {
				rows = append(rows, optionRows(option)...)
			}
		}
		page.paragraph("### " + strings.ToUpper(group[:1]) + group[1:])
		page.table("Option | Meaning | Values | Default | For", rows)
	}
	for _, option := range spec.AllOptions() {
		if !strings.Contains(page.String(), "\n| "+code("--"+dashes(option.Name))+" |") {
			t.Errorf("the page has no row for %s, of the group %q", option.Name, option.Group)
		}
	}
	writeEncoderParameters(t, page)
}

func writeFormats(page *markdown) {
	var formats, codecs [][]string
	for _, f := range spec.Formats() {
		formats = append(formats, []string{code(f.Name), string(f.Kind), f.Text})
		var video, audio []string
		for _, c := range f.VideoCodecs {
			video = append(video, c.ID)
		}
		for _, o := range f.Options {
			if o.Name == "audio_codec" {
				audio = slices.DeleteFunc(slices.Clone(o.Values), func(name string) bool { return name == spec.CopyCodec })
			}
		}
		codecs = append(codecs, []string{code(f.Name), code(slices.Compact(video)...), code(audio...)})
	}
	page.paragraph("## Formats")
	page.table("Format | Content | Description", formats)
	page.paragraph("## Codecs")
	page.paragraph("The first of each list is the default. `copy` [keeps the original](conversions.md#copying-audio), if the format can hold it.")
	page.table("Format | `--video-codec` | `--audio-codec`", codecs)

	ladder, _ := spec.Lookup("hls")
	var flags []string
	for _, o := range ladder.Options {
		flags = append(flags, "--"+dashes(o.Name))
	}
	page.paragraph("[`hls`](ladder.md) has AAC, and of the options below only " + code(flags...) + ".")
}

func writePresets(t *testing.T, page *markdown) {
	var rows [][]string
	for _, p := range spec.Purposes() {
		var options map[string]any
		text, err := json.Marshal(p.Options)
		if err = cmp.Or(err, json.Unmarshal(text, &options)); err != nil {
			t.Fatal(err)
		}
		flags := "--format " + p.Format
		for _, name := range slices.Sorted(maps.Keys(options)) {
			flags += fmt.Sprintf(" --%s=%v", dashes(name), options[name])
		}
		rows = append(rows, []string{code(p.Name), p.Text, code(flags)})
	}
	page.paragraph("## Presets")
	page.paragraph("Choose one with `--purpose`. Options that you add override those of the preset.")
	page.table("Preset | Description | Same as", rows)
}

// A target is a format with one of its codecs.
type target struct {
	format spec.Format
	codec  spec.CodecChoice
}

// allTargets leaves out the ladder, whose few options are listed apart.
func allTargets() (all []target) {
	for _, f := range slices.DeleteFunc(spec.Formats(), spec.Format.IsLadder) {
		codecs := f.Codecs()
		if codecs == nil {
			codecs = []spec.CodecChoice{{Options: f.Options}}
		}
		for _, c := range codecs {
			all = append(all, target{f, c})
		}
	}
	return all
}

// optionRows returns one row for each range of values that an option has.
func optionRows(option spec.Option) (rows [][]string) {
	meaning := option.Label + "."
	if option.Hint != "" {
		if strings.EqualFold(dashes(option.Name), strings.ReplaceAll(option.Label, " ", "-")) {
			meaning = ""
		}
		meaning = strings.TrimSpace(meaning + " " + prose(option.Hint) + ".")
	}
	var conflicts []string
	for _, name := range spec.Conflicts(option.Name) {
		conflicts = append(conflicts, "--"+dashes(name))
	}
	if conflicts != nil {
		meaning += " Not with " + code(conflicts...) + "."
	}
	name := code("--" + dashes(option.Name))
	if strings.HasSuffix(option.Name, "_codec") {
		return [][]string{{name, meaning, "see [Codecs](#codecs)", "", ""}}
	}

	if option.Name == "ladder" {
		return [][]string{{name, meaning, valuesOf(option), "", code("hls")}}
	}

	var ranges [][2]string
	targets := map[[2]string][]target{}
	for _, to := range allTargets() {
		for _, o := range to.codec.Options {
			if o.Name == option.Name {
				key := [2]string{valuesOf(o), code(o.Default)}
				if targets[key] = append(targets[key], to); len(targets[key]) == 1 {
					ranges = append(ranges, key)
				}
			}
		}
	}
	for _, key := range ranges {
		rows = append(rows, []string{name, meaning, key[0], key[1], describeTargets(targets[key])})
		name, meaning = "", ""
	}
	return rows
}

func valuesOf(o spec.Option) string {
	number := func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
	switch o.Type {
	case "choice":
		var values []string
		for _, value := range o.Values {
			values = append(values, strings.TrimSuffix(code(value)+" ("+o.Meaning[value]+")", " ()"))
		}
		return strings.Join(values, ", ")
	case "switch":
		return "a switch"
	case "text", "list":
		return "such as " + code(o.Example)
	case "bitrate":
		return number(o.Min/1000) + "k to " + number(o.Max/1000) + "k"
	case "time":
		return "a time, such as " + code(o.Example)
	}
	return strings.TrimSpace(number(o.Min) + " to " + number(o.Max) + " " + o.Unit)
}

// describeTargets names some targets briefly: video by its codec if that decides, and all others by their format.
func describeTargets(some []target) string {
	rest := slices.DeleteFunc(allTargets(), func(a target) bool {
		return slices.ContainsFunc(some, func(b target) bool { return a.format.Name == b.format.Name && a.codec.Name == b.codec.Name })
	})
	video := func(to target) bool { return to.format.Kind == media.Video }
	encoded := func(to target) bool { return video(to) && to.codec.Name != spec.CopyCodec }
	byCodec := !slices.ContainsFunc(some, func(a target) bool {
		return video(a) && slices.ContainsFunc(rest, func(b target) bool { return video(b) && a.codec.Name == b.codec.Name })
	})
	var names []string
	for _, to := range some {
		name := code(to.format.Name)
		switch {
		case len(rest) == 0:
			name = "all"
		case video(to) && !slices.ContainsFunc(rest, video):
			name = "video"
		case video(to) && !slices.ContainsFunc(rest, encoded):
			name = "encoded video"
		case video(to) && byCodec:
			name = to.codec.Label
		case !video(to) && slices.ContainsFunc(rest, func(b target) bool { return b.format.Name == to.format.Name }):
			name += " with " + code(to.codec.Name)
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// writeEncoderParameters takes the names from the error for an unknown one.
func writeEncoderParameters(t *testing.T, page *markdown) {
	var rows [][]string
	for _, codec := range []spec.VideoCodec{spec.X264, spec.X265, spec.SVTAV1} {
		_, err := spec.NewRequest("mkv", fmt.Appendf(nil, `{"video_codec": %q, "encoder_params": "unknown=1"}`, codec.Name))
		_, names, found := strings.Cut(fmt.Sprint(err), "choose from ")
		if !found {
			t.Fatalf("got %v, want a list of parameters", err)
		}
		rows = append(rows, []string{code(codec.Name), code(strings.Split(names, ", ")...)})
	}
	page.paragraph("## Encoder parameters")
	page.paragraph("`--encoder-params` accepts these names. See [Encoder settings](conversions.md#encoder-settings) for the syntax.")
	page.table("Encoder | Parameters", rows)
}
