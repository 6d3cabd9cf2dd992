package outcome

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/local"
)

// A remedy is a way to avoid a loss. Whether it works depends on the file, the codec and the mesh, so a dry run tries it.
type remedy struct {
	codes string   // of the notes
	keeps string   // follows "To keep"
	tries []string // sets of options, the best first; {name} is an argument of the note
	asked string   // options with which the user has chosen the loss, besides those in tries
}

// richerFormat stands in a remedy for the entry of richerFormats.
const richerFormat = "format"

// richerFormats maps a format to one that holds more, at the same quality.
var richerFormats = map[string]string{"mp4": "mkv", "mov": "mkv", "webm": "mkv", "avi": "mkv", "aac": "m4a", "wav": "flac"}

// remedies is in the order in which they are tried. One that avoids a later loss too makes its remedy needless.
var remedies = []remedy{
	{codes: "tone_mapped", keeps: "HDR",
		tries: []string{"hdr=keep", "hdr=keep video_codec=hevc", "hdr=keep video_bit_depth=10", "format hdr=keep video_codec=hevc"}},
	{codes: "depth_reduced", keeps: "the bit depth", tries: []string{"video_bit_depth={from}"}},
	{codes: "motion_reduced", keeps: "the full motion", tries: []string{"fps={fields}"}},
	{codes: "deinterlaced", keeps: "the interlacing", tries: []string{"deinterlace=never"}, asked: "fps max_fps resolution scan_type"},
	{codes: "now_lossy objects_missing mixed_down channels_added", keeps: "the original audio",
		tries: []string{"audio_codec=copy", "format audio_codec=copy"}, asked: "copy"},
	{codes: "subtitles_unsupported", keeps: "the subtitles", tries: []string{"format"}},
	{codes: "styles_missing", keeps: "the subtitle styles", tries: []string{"format"}},
	{codes: "attachments_dropped", keeps: "the attached files", tries: []string{"format"}},
	{codes: "data_dropped", keeps: "the data tracks", tries: []string{"camera_data=attach", "format camera_data=attach"}},
	{codes: "cover_unsupported", keeps: "the cover art", tries: []string{"format"}},
	{codes: "chapters_unsupported", keeps: "the chapters", tries: []string{"format"}},
	{codes: "tags_unsupported camera_tags_unsupported", keeps: "the tags", tries: []string{"format"}},
	{codes: "gapless_unsupported", keeps: "gapless playback", tries: []string{"format"}},
}

// partsOfHDR are losses that a remedy may bring to light: SDR has lost them too.
var partsOfHDR = []string{"dolby_vision_missing", "hdr10_plus_missing"}

func (r remedy) avoids(n api.JobNote) bool { return slices.Contains(strings.Fields(r.codes), n.Code) }

// changeFor returns the change for an entry of [remedy.tries]. It returns false if that overrules the user.
func (t Trial) changeFor(try string, n api.JobNote) (c change, ok bool) {
	chosen := OptionTexts(t.ask.Options)
	for word := range strings.FieldsSeq(try) {
		name, value, _ := strings.Cut(word, "=")
		if argument, is := strings.CutPrefix(value, "{"); is {
			value = n.Args[strings.TrimSuffix(argument, "}")]
		}
		if name == richerFormat {
			value = richerFormats[t.format]
			c.format = value
		} else {
			c.options = append(c.options, [2]string{name, value})
		}
		if value == "" || chosen[name] != "" {
			return change{}, false
		}
	}
	return c, true
}

// try returns the first change of a remedy that avoids a note and loses nothing else, and the losses that remain.
func (t Trial) try(ctx context.Context, r remedy, n api.JobNote, losses []api.JobNote) (_ change, remaining []api.JobNote, ok bool) {
	chosen := OptionTexts(t.ask.Options)
	if slices.ContainsFunc(strings.Fields(r.asked), func(name string) bool { return chosen[name] != "" }) {
		return change{}, nil, false
	}
	spoils := func(after api.JobNote) bool {
		return r.avoids(after) || (!HasCode(losses, after.Code) && !slices.Contains(partsOfHDR, after.Code))
	}
	for _, try := range r.tries {
		c, allowed := t.changeFor(try, n)
		if !allowed {
			continue
		}
		after, err := t.losses(ctx, c)
		if t.Early && api.StatusOf(err) == http.StatusConflict { // the options suit the file, but would wait for all of it
			after, err = slices.DeleteFunc(slices.Clone(losses), r.avoids), nil
		}
		if err == nil && !slices.ContainsFunc(after, spoils) {
			return c, after, true
		}
	}
	return change{}, nil, false
}

// An Adviser says which flags avoid the losses of a command's files. It gives each advice once. It is not safe for
// concurrent use.
type Adviser struct {
	formatHint string

	tried map[string]bool // hashes of the losses of files
	given map[string]bool // lines
}

// NewAdviser returns an adviser. formatHint follows --format, if that flag is not enough; {format} is its value.
func NewAdviser(formatHint string) *Adviser {
	return &Adviser{formatHint: formatHint, tried: map[string]bool{}, given: map[string]bool{}}
}

// Advise returns the new advice for a file with these losses.
func (a *Adviser) Advise(ctx context.Context, t Trial, losses []api.JobNote) (lines []string) {
	var avoidable []string
	for _, n := range losses {
		if slices.ContainsFunc(remedies, func(r remedy) bool { return r.avoids(n) }) {
			avoidable = append(avoidable, n.Text)
		}
	}
	key := local.ShortHash(avoidable...)
	if a.tried[key] {
		return nil
	}

	open := slices.Clone(losses)
	for _, r := range remedies {
		i := slices.IndexFunc(open, r.avoids)
		if i < 0 {
			continue
		}
		if c, remaining, ok := t.try(ctx, r, open[i], losses); ok {
			lines = append(lines, a.text(r, c, open, remaining))
			open = slices.DeleteFunc(open, func(n api.JobNote) bool { return !HasCode(remaining, n.Code) })
		}
	}
	if ctx.Err() != nil {
		return nil
	}

	a.tried[key] = true
	lines = slices.DeleteFunc(lines, func(line string) bool { return a.given[line] })
	for _, line := range lines {
		a.given[line] = true
	}
	return lines
}

// text returns the advice for a change. It names all that the change keeps.
func (a *Adviser) text(r remedy, c change, before, after []api.JobNote) string {
	kept := []string{r.keeps}
	for _, other := range remedies {
		helps := slices.ContainsFunc(before, other.avoids) && !slices.ContainsFunc(after, other.avoids)
		if helps && !slices.Contains(kept, other.keeps) {
			kept = append(kept, other.keeps)
		}
	}

	var flags []string
	for _, option := range c.options {
		flags = append(flags, "--"+strings.ReplaceAll(option[0], "_", "-"), option[1])
	}
	if c.format != "" {
		flags = append(flags, "--format", c.format+strings.ReplaceAll(a.formatHint, "{format}", c.format))
	}
	return "  To keep " + console.JoinWords(kept, "and") + ", use " + strings.Join(flags, " ")
}
