package check

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/media"
	"malla/node/media/tagmap"
)

// differences returns notes about what the output should have kept and did not.
func (c Comparison) differences() (notes []note.Note) {
	for _, pair := range c.pairs() {
		if in, out := c.streams("subtitle"); len(out) > len(in) { // the last track has them
			pair.Out.ClosedCaptions = true
		}
		notes = append(notes, c.Plan.StreamNotes(pair)...)
	}
	if in, out := c.streams("subtitle"); len(out) < len(in) {
		notes = append(notes, note.SubtitlesMissing.With(strconv.Itoa(len(in)-len(out))))
	}
	if in, out := c.streams("attachment"); len(out) < len(in) {
		notes = append(notes, note.AttachmentsMissing.With(strconv.Itoa(len(in)-len(out))))
	}
	if c.Kept.Cover() != nil && covers(c.Out.Info) == 0 {
		notes = append(notes, note.CoverMissing.With())
	}
	if n := c.wantedChapters() - c.Out.Chapters; c.Plan.KeepsChapters() && n > 0 && c.Plan.From == 0 && c.Plan.To == 0 {
		notes = append(notes, note.ChaptersMissing.With(strconv.Itoa(n)))
	}
	return notes
}

// wantedChapters returns how many chapters FFmpeg should find in the output. In Matroska it mixes the editions and counts
// hidden chapters, which have notes of their own.
func (c Comparison) wantedChapters() int {
	if c.ShownChapters == nil {
		return c.In.Chapters
	}
	return min(c.In.Chapters, *c.ShownChapters)
}

// covers counts the cover pictures.
func covers(info media.Info) int {
	n := 0
	for _, s := range info.Streams {
		if s.Cover {
			n++
		}
	}
	return n
}

// plainTag matches the tag names that a note may quote.
var plainTag = regexp.MustCompile(`^[a-z0-9_]{1,32}$`)

// TagNotes names the tags that the output lacks, unless the user removed them or the plan has said so.
func (c Comparison) TagNotes(retag map[string]string) []note.Note {
	const mostNamed = 12
	known := map[string]bool{}
	for _, name := range c.Out.TagNames {
		known[name] = true
	}
	for name := range retag {
		name = tagmap.Canonical(name)
		known[name], known[name+"_total"] = true, true
	}
	var named []string
	count, camera := 0, c.Plan.KeepsCamera(c.Kept)
	newGain := c.Plan.Audio.Loudness != 0 || c.Plan.Format.Kind == media.Audio && c.Plan.Audio.IsChosenOpus() // Opus has its own tags, without peaks
	for _, name := range c.In.TagNames {
		if known[name] || newGain && slices.Contains(plan.GainTags, name) || !camera && plan.HasCameraTags(c.In.Info) &&
			slices.Contains(plan.CameraTags, name) {
			continue
		}
		count++
		if plainTag.MatchString(name) && len(named) < mostNamed {
			named = append(named, name)
		}
	}
	switch {
	case count == 0 || !c.Plan.Format.Caps.Tags && len(c.In.Tags) > 0:
		return nil
	case len(named) == 0:
		return []note.Note{note.UnnamedTagsMissing.With(strconv.Itoa(count))}
	case len(named) < count:
		named = append(named, "…")
	}
	return []note.Note{note.TagsMissing.With(strconv.Itoa(count), strings.Join(named, ", "))}
}

// grownSounds returns the kept tracks with the channels that [encode.Encoder.Audio] must have found in them,
// if the joined output has more than their start explains. A trimmed part may also have fewer.
func (c Comparison) grownSounds() []media.Stream {
	in, out := c.streams("audio")
	for i := range min(len(in), len(out)) {
		if want := c.Plan.Audio.ChannelsOf(in[i]); out[i].Channels > want || out[i].Channels < want && c.Plan.IsTrimmed() {
			in[i].Channels, in[i].Layout = out[i].Channels, out[i].Layout
		}
	}
	return in
}

// trimmedSound returns a track as it must be in the part that was converted. If the encoder takes the
// layout that it gets, fewer channels mean that the recording changes outside that part. A survey
// cannot tell that for a very short part.
func trimmedSound(p plan.Plan, in, out media.Stream) media.Stream {
	if !p.IsTrimmed() || out.Channels == 0 || out.Channels >= in.Channels {
		return in
	}
	if layouts := p.Audio.Layouts(in); layouts == "" || strings.Contains(layouts, "|") {
		in.Channels, in.Layout = out.Channels, out.Layout
	}
	return in
}
