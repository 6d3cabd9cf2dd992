package proof

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/tagmap"
)

// tags maps FFmpeg's names to values.
type tags map[string]string

var (
	// aboutEncoding matches the tags that say how one file was written.
	aboutEncoding = regexp.MustCompile(`^(?i:encoder(-[a-z]{3})?|software|major_brand|minor_version|compatible_brands|vendor_id|rotate)$`)
	// placeholder matches the tags that muxers write if they are given none.
	placeholder = regexp.MustCompile(`^(?i:language=und|service_name=Service01|service_provider=FFmpeg|handler_name=.*(handler?|media).*)$`)
)

// plain returns a value without what containers add to it: padding, the empty fraction of a time, and its repetition
// if an MP4 has it in two places.
func plain(value string) string {
	value = strings.ReplaceAll(strings.TrimSpace(value), ".000000Z", "Z")
	if first, second, _ := strings.Cut(value, "Z;"); first+"Z" == second {
		return second
	}
	return value
}

// missingFrom returns the name of a tag that none of the others has with the same value, or "".
func (t tags) missingFrom(others ...tags) string {
	has := map[[2]string]bool{}
	for _, other := range others {
		byName := map[string]string{}
		for name, value := range other {
			has[[2]string{tagmap.Canonical(name), plain(value)}], byName[tagmap.Canonical(name)] = true, value
		}
		for _, name := range []string{"track", "disc"} {
			has[[2]string{name, byName[name] + "/" + byName[name+"_total"]}] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t)) {
		value := plain(t[name])
		idle := value == "" || aboutEncoding.MatchString(name) || tagmap.IsStatistic(strings.ToLower(name)) || placeholder.MatchString(name+"="+value)
		if !idle && !has[[2]string{tagmap.Canonical(name), value}] {
			return name
		}
	}
	return ""
}

// allTags returns the tags of the file, of its tracks and of its programmes.
func (h headers) allTags() []tags {
	all := []tags{h.Format.Tags}
	for _, t := range h.Streams {
		all = append(all, t.Tags)
	}
	for _, programme := range h.Programs {
		all = append(all, programme.Tags)
	}
	return all
}

func (c *comparison) compareTags() error {
	for _, t := range c.original.Streams {
		if c.original.Format.Tags["creation_time"] != "" { // cameras start their tracks a moment later
			delete(t.Tags, "creation_time")
		}
		if t.Type == "data" {
			delete(t.Tags, "language")
		}
	}
	for _, p := range c.pairs {
		if name := p.in.Tags.missingFrom(p.out.Tags, c.result.Format.Tags); name != "" {
			return differs("%s has lost its tag %s", p.name, quoted(name))
		}
	}
	for _, some := range c.original.allTags() {
		if name := some.missingFrom(c.result.allTags()...); name != "" {
			return differs("the result lacks the tag %s, or has another value", quoted(name))
		}
	}
	return nil
}

// compareExtras accounts for what ffprobe does not report. A block must be in the result too. A text may be any tag there.
func (c *comparison) compareExtras(ctx context.Context) error {
	in, err := c.extrasOf(ctx, c.original)
	if err != nil {
		return err
	}
	out, err := c.extrasOf(ctx, c.result)
	if err != nil {
		return err
	}
	if film, _ := c.original.Info.Video(); film.Codec == "mpeg2video" { // its frames are marked reliably, and DVDs flag all films
		in = slices.DeleteFunc(in, func(x media.Extra) bool { return x.Name == media.InterlacingExtra })
	}
	if c.camera != nil {
		attached, err := c.extrasOf(ctx, *c.camera)
		if err != nil {
			return err
		}
		out = append(out, slices.DeleteFunc(attached, func(x media.Extra) bool { return !mayBeAttached(x) })...)
	}
	texts := map[string]bool{}
	for _, some := range slices.Concat(c.original.allTags(), c.result.allTags()) { // those of the original were compared already
		for _, value := range some {
			texts[strings.TrimSpace(value)] = true
		}
		for date := range strings.SplitSeq(some["creation_time"], ";") { // FFmpeg 9 joins that of the header and that of the tags
			texts[date] = texts[date] || date != ""
		}
	}
	for _, t := range c.removed { // Matroska has the tags of all tracks in one place
		for _, value := range t.Tags {
			texts[strings.TrimSpace(value)] = true
		}
	}
	for _, chapter := range c.result.Chapters {
		texts[strings.TrimSpace(chapter.Tags["title"])] = true
	}
	for _, x := range out {
		if x.Text {
			texts[strings.TrimSpace(x.Data)] = true
		}
	}
	for _, x := range in {
		if _, isGone := c.removed[x.Track]; isGone || c.isObsolete(x) {
			continue
		}
		isSame := func(other media.Extra) bool {
			return other.Name == x.Name && other.Data == x.Data && other.Text == x.Text
		}
		if i := slices.IndexFunc(out, isSame); i >= 0 && x.Data != "" {
			out = slices.Delete(out, i, i+1)
		} else if !x.Text || !texts[strings.TrimSpace(x.Data)] {
			return differs("the result lacks the metadata %s", quoted(x.Name))
		}
	}
	return nil
}

// extrasOf returns the extras of a file, with the tags that malla's own readers find.
func (c *comparison) extrasOf(ctx context.Context, of file) (_ []media.Extra, failed error) {
	f, err := ffmpeg.OpenMultiFile(ctx, of.Paths())
	if err != nil {
		return nil, err
	}
	defer f.Close()
	failed = differs("its metadata cannot be read") // after a panic
	defer c.runner.RecoverParser()
	own, _ := mediafile.ReadTags(f, f.Size, media.Info{Container: of.Info.Container, Kind: of.Info.Kind})
	all, err := mediafile.Extras(f, f.Size, of.Info.Container)
	for _, t := range own {
		all = append(all, media.Extra{Name: t.Name, Data: t.Value, Text: true})
	}
	return all, err
}
