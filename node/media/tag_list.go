package media

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxListedBytes limits the tags that are read from one file.
const maxListedBytes = 4 << 20

// A Tag is one value of a tag, independent of any format.
type Tag struct {
	Name  string // see [CanonicalTag]; empty for data that only its own format can hold
	Value string

	label string // the name as the file spells it
	frame []byte // the ID3v2.3 frame, if it holds more than the value, such as a language
	atom  []byte // the iTunes atom, if it is not text
}

// Tags lists all tags of a file. A name occurs once for each of its values.
type Tags []Tag

// Values returns the values of a tag.
func (t Tags) Values(name string) (values []string) {
	for _, tag := range t {
		if tag.Name == name {
			values = append(values, tag.Value)
		}
	}
	return values
}

// Get returns the values of a tag as one text.
func (t Tags) Get(name string) string { return strings.Join(t.Values(name), valueSeparator) }

// Set replaces a tag, which may have any of its names. An empty value removes it.
func (t *Tags) Set(name, value string) {
	var r tagReader
	r.add(Tag{label: name, Value: value})
	if name = CanonicalTag(name); value != "" && t.Get(name) == value {
		return
	}
	*t = append(slices.DeleteFunc(*t, func(old Tag) bool { return old.Name == name || r.tags.Get(old.Name) != "" }), r.tags...)
}

// Fill adds the tags of more whose names t lacks.
func (t *Tags) Fill(more Tags) {
	has := map[string]bool{}
	for _, tag := range *t {
		has[tag.Name] = true
	}
	for _, tag := range more {
		if !has[tag.Name] {
			*t = append(*t, tag)
		}
	}
}

// standIn renames the tag from if there is no tag to.
func (t Tags) standIn(from, to string) {
	if t.Get(to) != "" {
		return
	}
	for i := range t {
		if t[i].Name == from {
			t[i].Name, t[i].label = to, to
		}
	}
}

// Names returns the sorted names of the tags that describe the recording.
func (t Tags) Names() []string {
	t = slices.Clone(t)
	t.standIn("description", "comment") // a Vorbis comment does not tell them apart
	names := map[string]bool{}
	for _, tag := range t {
		unset := tag.Value == "0" && numberSize(tag.place().atoms) > 0 // as in COMPILATION=0
		if !unset && !privateTag.MatchString(tag.Name) {
			names[tag.Name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// TagNames returns the sorted names of the tags that describe the recording in a file. The same
// meaning has the same name in every container.
func TagNames(f io.ReaderAt, size int64, info Info) []string {
	tags, _ := ReadTags(f, size, info)
	return tags.Names()
}

// ReadTags returns the tags that a conversion of the file should have: all but those about its
// encoding. complete is false if FFmpeg may find more; the tags of info then fill the gaps.
func ReadTags(f io.ReaderAt, size int64, info Info) (tags Tags, complete bool) {
	w := newFileReader(f, size)
	defer w.release()
	tags, complete = w.allTags(info)
	if complete = complete && w.err == nil; !complete {
		var r tagReader
		for _, name := range slices.Sorted(maps.Keys(info.Tags)) {
			r.add(Tag{label: name, Value: info.Tags[name]})
		}
		tags.Fill(r.tags)
	}
	return tags.forConversion(), complete
}

// convertOpusGain replaces R128 gains, which players read only for Opus, with ReplayGain. They count
// 1/256 dB towards -23 LUFS instead of -18. The gain in the Opus header is not added: the decoder
// applies it, and the tags come on top of it (RFC 7845, section 5.2.1).
func (t *Tags) convertOpusGain() {
	for _, of := range []string{"track", "album"} {
		opus, common := "r128_"+of+"_gain", "replaygain_"+of+"_gain"
		if n, err := strconv.ParseInt(t.Get(opus), 10, 16); err == nil && t.Get(common) == "" {
			t.Set(common, fmt.Sprintf("%+.2f dB", float64(n)/256+5))
		}
		t.Set(opus, "")
	}
}

// withOpusGain is the reverse of [Tags.convertOpusGain]. Opus files should have no ReplayGain tags.
func (t Tags) withOpusGain() Tags {
	out := slices.DeleteFunc(slices.Clone(t), func(tag Tag) bool { return strings.HasPrefix(tag.Name, "replaygain_") })
	for _, of := range []string{"track", "album"} {
		gain, err := strconv.ParseFloat(strings.Trim(t.Get("replaygain_"+of+"_gain"), " dDbB"), 64)
		if steps := math.Round((gain - 5) * 256); err == nil && math.Abs(steps) <= math.MaxInt16 {
			out.Set(strings.ToUpper("r128_"+of+"_gain"), strconv.Itoa(int(steps)))
		}
	}
	return out
}

// StaleTags returns FFmpeg's names of the tags in a video that describe its encoding, such as the
// statistics of mkvmerge. FFmpeg would copy them.
func StaleTags(f io.ReaderAt, size int64, info Info) []string {
	w := newFileReader(f, size)
	defer w.release()
	switch {
	case info.Kind != Video:
	case info.Container == MOV:
		return []string{"iTunSMPB"}
	case info.Container == Matroska || info.Container == WebM:
		return w.statisticsTags()
	}
	return nil
}

// readable converts a text to UTF-8 unless it already is.
func readable(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return readableValues([]byte(text))
}

// A tagReader collects the tags from one place in a file.
type tagReader struct {
	tags Tags
	size int // bytes so far
}

// fits counts n more bytes, and reports whether they may be read.
func (r *tagReader) fits(n int64) bool {
	if n < 0 || n > int64(maxListedBytes-r.size) || len(r.tags) >= maxTagCount {
		return false
	}
	r.size += int(n)
	return true
}

// numbered holds the tags whose value may include a total, as in 3/12.
var numbered = map[string]bool{"track": true, "disc": true, "movement": true}

// add names a tag after its label, and adds it unless it is empty or already there.
func (r *tagReader) add(t Tag) {
	t.label = Text(t.label).line(maxTitleBytes)
	t.Name, t.Value = CanonicalTag(t.label), readable(strings.TrimRight(t.Value, "\x00"))
	if n, total, ok := strings.Cut(t.Value, "/"); ok && numbered[t.Name] {
		t.Value = strings.TrimSpace(n)
		defer r.add(Tag{label: t.Name + "_total", Value: strings.TrimSpace(total)})
	}
	counts := numbered[strings.TrimSuffix(t.Name, "_total")]
	if t.Name == "" || strings.TrimSpace(t.Value) == "" || counts && t.Value == "0" || t.Name == "language" && t.Value == "und" || len(r.tags) >= maxTagCount {
		return
	}
	for i, old := range r.tags {
		switch isDate := strings.HasSuffix(t.Name, "date"); {
		case old.Name != t.Name:
		case isDate && strings.HasPrefix(t.Value, old.Value): // more exact
			r.tags[i] = t
			return
		case old.Value == t.Value, counts, isDate:
			return
		}
	}
	r.tags = append(r.tags, t)
}

// forConversion returns the tags that a converted file should have. It may change t.
func (t Tags) forConversion() Tags {
	t.standIn("synced_lyrics", LyricsTag)
	t.standIn("release_date", "date")
	t.convertOpusGain()
	return slices.DeleteFunc(t, func(tag Tag) bool { return isFromMuxer(tag.Name) || isStale(tag.Name) })
}

// statisticsTags returns FFmpeg's names of the tags that describe the encoding of a track, sorted.
func (w *fileReader) statisticsTags() []string {
	names := map[string]bool{}
	for _, level := range w.matroskaTags() {
		for name := range level {
			if isStatistic(name) && len(names) < maxValues {
				names[name], names[name+"-eng"] = true, true // FFmpeg appends the language of the tag
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}
