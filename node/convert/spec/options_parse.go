package spec

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Bitrate is a rate in bits per second. Its text form looks like "192k".
type Bitrate int

func (b Bitrate) String() string {
	if b%1000 == 0 {
		return strconv.Itoa(int(b)/1000) + "k"
	}
	return strconv.Itoa(int(b))
}

// MarshalText formats b as [NewRequest] expects it.
func (b Bitrate) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText parses forms such as "192k" and "192000". It does not check the range.
func (b *Bitrate) UnmarshalText(text []byte) error {
	n, ok := parseBitrate(string(text))
	if !ok {
		return fmt.Errorf("not a bitrate")
	}
	*b = Bitrate(n)
	return nil
}

// An OptionError says which field of a request is invalid and what would be valid. The only user
// input in its text is numbers and well-formed names.
type OptionError struct {
	Field  string // such as options.crf
	Reason string // such as: 99 is not in 0..51
}

func (e *OptionError) Error() string { return e.Field + ": " + e.Reason }

// maxOptions bounds the JSON of a request's options.
const maxOptions = 4 << 10

// readOptions parses options for [NewRequest]. Conflicts between options are left to [Resolve].
func readOptions(format string, raw json.RawMessage) (Options, error) {
	return readOptionsOver(Options{}, format, raw)
}

// readOptionsOver is like [readOptions] for options that override those of a preset, and so may rely on its codecs.
func readOptionsOver(preset Options, format string, raw json.RawMessage) (Options, error) {
	f, err := Lookup(format)
	if err != nil {
		return Options{}, err
	}
	raw = bytes.TrimSpace(raw)
	if len(raw) == 0 || string(raw) == "null" {
		return Options{}, nil
	}
	var given map[string]json.RawMessage
	if len(raw) > maxOptions || json.Unmarshal(raw, &given) != nil {
		return Options{}, &OptionError{Field: "options", Reason: "must be a small JSON object such as {\"crf\": 23}"}
	}
	maps.DeleteFunc(given, func(_ string, v json.RawMessage) bool { return string(v) == "null" })
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.ContainsFunc(optionTable, func(row optionRow) bool { return row.Name == name }) {
			return Options{}, &OptionError{Field: "options." + safeName(name), Reason: "there is no such option; " + f.describeOptions(f.Options)}
		}
	}
	var o Options
	for _, row := range optionTable {
		v, ok := given[row.Name]
		if !ok {
			continue
		}
		codecs := Options{VideoCodec: cmp.Or(o.VideoCodec, preset.VideoCodec), AudioCodec: cmp.Or(o.AudioCodec, preset.AudioCodec)}
		opt, ok := option(f.allowed(codecs), row.Name)
		if !ok {
			return Options{}, &OptionError{Field: "options." + row.Name, Reason: f.notApplicable(row.Name, codecs)}
		}
		if err := row.set(&o, opt, plainText(v)); err != nil {
			return Options{}, err
		}
	}
	return o, nil
}

// plainText returns a JSON value as text, so that 23 and "23" are the same.
func plainText(v json.RawMessage) string {
	s := string(v)
	if s[0] == '"' && json.Unmarshal(v, &s) != nil {
		return ""
	}
	return s
}

// set parses s within the format's bounds and stores it in o. An empty s is ignored if the option
// has no default.
func (row *optionRow) set(o *Options, bounds Option, s string) error {
	if s == "" && bounds.Default == "" {
		return nil
	}
	v, err := bounds.read(s)
	if err == nil {
		v.put(row.choice(o))
	}
	return err
}

// notApplicable explains why an option does not apply to this format or codec.
func (f Format) notApplicable(name string, o Options) string {
	codec, _ := f.codec(o.VideoCodec)
	var takers []string
	for _, other := range f.VideoCodecs {
		if _, ok := option(f.allowed(Options{VideoCodec: other.Name, AudioCodec: o.AudioCodec}), name); ok && !other.Lossless {
			takers = append(takers, other.Name)
		}
	}
	if takers != nil {
		return fmt.Sprintf("does not apply to the codec %s; omit it or choose a video_codec from %s", codec.Name, strings.Join(takers, ", "))
	}
	for _, other := range f.audioCodecs {
		if _, ok := option(f.allowed(Options{VideoCodec: o.VideoCodec, AudioCodec: other.ID}), name); ok {
			return "applies only with another audio_codec, such as " + other.ID + "; omit it or choose that codec"
		}
	}
	return fmt.Sprintf("does not apply to %s; %s", f.Name, f.describeOptions(f.Options))
}

// describeOptions lists the format's options for an error message.
func (f Format) describeOptions(list []Option) string {
	names := make([]string, len(list))
	for i, o := range list {
		names[i] = o.Name
	}
	return f.Name + " takes " + strings.Join(names, ", ")
}

var plainOption = regexp.MustCompile(`^[A-Za-z0-9_-]{1,32}$`)

// safeName returns name if it is safe to show, and "?" otherwise.
func safeName(name string) string {
	if plainOption.MatchString(name) {
		return name
	}
	return "?"
}
