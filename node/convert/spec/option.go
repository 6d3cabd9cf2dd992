package spec

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
)

// An Option describes a conversion setting that a user can choose.
type Option struct {
	Name    string   `json:"name"`
	Type    string   `json:"type"`             // bitrate, integer, number, time, choice, switch, text or list
	Default string   `json:"default"`          // as text; empty: nothing is done unless it is chosen
	Min     float64  `json:"min"`              // of a number; of a bitrate in bits/s; of a time in seconds
	Max     float64  `json:"max"`              // of a number; of a bitrate in bits/s; of a time in seconds
	Values  []string `json:"values,omitempty"` // of a choice
	Group   string   `json:"group"`            // the heading under which forms and help show it

	// Texts for users, in English.
	Label   string            `json:"label"`
	Hint    string            `json:"hint,omitempty"`    // what it is good for
	Unit    string            `json:"unit,omitempty"`    // of a number
	Example string            `json:"example,omitempty"` // of a value, where there is no default
	Meaning map[string]string `json:"meaning,omitempty"` // explanations of values that are not obvious
}

// Values of [Option.Group].
const (
	VideoGroup    = "video"
	PictureGroup  = "picture"
	AudioGroup    = "audio"
	SubtitleGroup = "subtitles"
	TrimGroup     = "trim"
	ExpertGroup   = "expert"
)

// AllOptions returns the options of all formats. The caller may modify the slice, but not what its
// elements refer to.
func AllOptions() []Option {
	list := make([]Option, len(optionTable))
	for i, row := range optionTable {
		list[i] = row.Option
	}
	return list
}

// Conflicts returns the options that cannot be set together with the named one.
func Conflicts(name string) (names []string) {
	for _, other := range optionTable {
		if slices.Contains(other.conflicts, name) || slices.Contains(row(name).conflicts, other.Name) {
			names = append(names, other.Name)
		}
	}
	return names
}

// row returns the table row of an option, which must exist.
func row(name string) *optionRow {
	return &optionTable[slices.IndexFunc(optionTable, func(row optionRow) bool { return row.Name == name })]
}

// optionNamed returns the named option from the table.
func optionNamed(name string) Option { return row(name).Option }

// within returns o with the given bounds.
func (o Option) within(lo, hi float64) Option {
	o.Min, o.Max = lo, hi
	return o
}

func (o Option) withDefault(value string) Option {
	o.Default = value
	return o
}

// Presets trade time for size; the names are those of x264.
var Presets = []string{"ultrafast", "superfast", "veryfast", "faster", "fast", "medium", "slow", "slower", "veryslow"}

// svtSpeeds has the preset of SVT-AV1 for each of the [Presets].
var svtSpeeds = []int{12, 11, 10, 9, 8, 7, 6, 4, 2}

// SVTSpeed returns the number of the preset for SVT-AV1.
func (v VideoSettings) SVTSpeed() int {
	if n, err := strconv.Atoi(v.Preset); err == nil {
		return n
	}
	return svtSpeeds[v.Speed()]
}

// Speed returns the position in [Presets] of the preset, or of the one that is closest to its number.
func (v VideoSettings) Speed() int {
	if n, err := strconv.Atoi(v.Preset); err == nil {
		return slices.IndexFunc(svtSpeeds, func(speed int) bool { return speed <= max(n, slices.Min(svtSpeeds)) })
	}
	return max(0, slices.Index(Presets, v.Preset))
}

// withValues returns o with more choices.
func (o Option) withValues(words string) Option {
	o.Values = slices.Concat(o.Values, strings.Fields(words))
	return o
}

// switchWord returns [On] or off for the usual ways to say that.
func switchWord(word string) string {
	switch word {
	case "1", "yes", "on":
		return On
	case "0", "no", "off":
		return off
	}
	return word
}

// Choice values that the code refers to.
const (
	On, off = "true", "false" // of a switch

	Software  = "software"
	Hardware  = "hardware"
	Auto      = "auto"
	copyAuto  = "auto"
	CopyNever = "never"

	DeinterlaceAuto  = "auto"
	DeinterlaceNever = "never"

	ScanAuto         = "auto"
	Progressive      = "progressive"
	Interlaced       = "interlaced" // in the field order that the file states
	TopFieldFirst    = "tff"
	BottomFieldFirst = "bff"
	Mixed            = "mixed" // only some frames are interlaced
	Telecine         = "telecine"

	HDRConvert = "convert"
	HDRKeep    = "keep"

	dropCameraData   = "drop"
	AttachCameraData = "attach"
)

const maxTime = 100*3600 - 1 // seconds: 99:59:59

const minKeySeconds, maxKeySeconds = 0.01, 60

// option finds an option in a list.
func option(list []Option, name string) (Option, bool) {
	i := slices.IndexFunc(list, func(o Option) bool { return o.Name == name })
	if i < 0 {
		return Option{}, false
	}
	return list[i], true
}

// A value is a validated option value: a number, or a word from our own tables.
type value struct {
	n    float64
	word string
}

// put stores the value in a field of [Options] or [plan.Plan.Request].
func (v value) put(field any) {
	switch field := field.(type) {
	case *string:
		*field = v.word
	case *bool:
		*field = v.word == On
	case *Bitrate:
		*field = Bitrate(v.n)
	case *int:
		*field = int(v.n)
	case **int:
		*field = new(int(v.n))
	case *float64:
		*field = v.n
	case **float64:
		*field = &v.n
	}
}

// chosen returns the user's value for the option as text, or "" if it is not set.
func (row *optionRow) chosen(o *Options) string {
	switch field := row.choice(o).(type) {
	case *string:
		return *field
	case *Bitrate:
		return unlessZero(*field, field.String())
	case *int:
		return unlessZero(*field, strconv.Itoa(*field))
	case **int:
		if *field != nil {
			return strconv.Itoa(**field)
		}
	case *float64:
		return unlessZero(*field, ffmpeg.Number(*field))
	case **float64:
		if *field != nil {
			return ffmpeg.Number(**field)
		}
	}
	return ""
}

// has reports whether the user set the named option.
func (o *Options) has(name string) bool { return row(name).chosen(o) != "" }

func unlessZero[T int | float64 | Bitrate](n T, s string) string {
	if n == 0 {
		return ""
	}
	return s
}

// read parses and validates a value. Its error is an [*OptionError].
func (o Option) read(s string) (value, error) {
	if o.Type == "choice" || o.Type == "switch" {
		return o.readChoice(strings.ToLower(s))
	}
	if syntax := row(o.Name).syntax; syntax != nil {
		word, err := syntax(strings.ToLower(strings.TrimSpace(s)))
		if err != nil {
			return value{}, &OptionError{Field: "options." + o.Name, Reason: err.Error()}
		}
		return value{word: word}, nil
	}
	n, wanted, ok := o.number(strings.TrimSpace(s))
	switch {
	case !ok:
		return value{}, &OptionError{Field: "options." + o.Name, Reason: fmt.Sprintf("must be %s in %s", wanted, o.rangeText())}
	case n < o.Min || n > o.Max:
		return value{}, &OptionError{Field: "options." + o.Name, Reason: fmt.Sprintf("%s is not in %s", strings.TrimSpace(s), o.rangeText())}
	}
	return value{n: n}, nil
}

func (o Option) readChoice(word string) (value, error) {
	if usual := row(o.Name).spelling; usual != nil {
		word = usual(word)
	}
	if slices.Contains(o.Values, word) {
		return value{n: numberIn(word), word: word}, nil
	}
	reason := "choose one of " + strings.Join(o.Values, ", ")
	if _, isNumber := ParseNumber(word); o.Name == "preset" && !isNumber {
		reason += "; this is the encoder speed, and purpose takes presets"
	}
	return value{}, &OptionError{Field: "options." + o.Name, Reason: reason}
}

// number parses a numeric value without checking its range. wanted describes the expected syntax.
func (o Option) number(s string) (n float64, wanted string, ok bool) {
	switch {
	case o.Type == "bitrate":
		n, ok = parseBitrate(s)
		return n, "a bitrate such as 192k", ok
	case o.Type == "integer":
		n, ok = ParseNumber(s)
		return n, "a whole number", ok && n == math.Trunc(n)
	case o.Type == "time":
		n, ok = parseTime(s)
		return n, "seconds or a time such as 1:02:03.5", ok
	case o.Name == "fps", o.Name == "max_fps":
		n, ok = parseRate(s)
		return n, "a number such as 25, 29.97 or 30000/1001", ok
	}
	n, ok = ParseNumber(s)
	return n, "a number", ok
}

// numberIn returns the number in a choice such as "720p" or "2", or 0.
func numberIn(word string) float64 {
	n, _ := ParseNumber(strings.TrimSuffix(word, "p"))
	return n
}

// rangeText formats the option's range.
func (o Option) rangeText() string {
	if o.Type == "bitrate" {
		return Bitrate(o.Min).String() + ".." + Bitrate(o.Max).String()
	}
	return ffmpeg.Number(o.Min) + ".." + ffmpeg.Number(o.Max)
}

var decimal = regexp.MustCompile(`^-?[0-9]{1,9}(\.[0-9]{1,30})?$`)

// ParseNumber reads a decimal number, and rounds it to nine decimals. Numbers that a script computed, such as 0.1+0.2, have more.
func ParseNumber(s string) (float64, bool) {
	if !decimal.MatchString(s) {
		return 0, false
	}
	n, _ := strconv.ParseFloat(s, 64)
	n, err := strconv.ParseFloat(strconv.FormatFloat(n, 'f', 9, 64), 64)
	return n, err == nil
}

// parseBitrate reads 192000, 192k and 2M.
func parseBitrate(s string) (float64, bool) {
	factor := 1.0
	s = strings.ToLower(s)
	if rest, ok := strings.CutSuffix(s, "k"); ok {
		s, factor = rest, 1000
	} else if rest, ok := strings.CutSuffix(s, "m"); ok {
		s, factor = rest, 1_000_000
	}
	n, ok := ParseNumber(s)
	n = ffmpeg.Micro(n * factor) // 4.1 times a million is not whole in floating point
	return n, ok && n == math.Trunc(n)
}

var clock = regexp.MustCompile(`^(?:([0-9]{1,2}):)?([0-9]{1,2}):([0-9]{1,2}(?:\.[0-9]{1,30})?)$`)

// parseTime reads seconds, M:SS and H:MM:SS, each with decimals, to a
// microsecond.
func parseTime(s string) (float64, bool) {
	n, ok := ParseNumber(s)
	if m := clock.FindStringSubmatch(s); m != nil {
		h, _ := strconv.Atoi("0" + m[1])
		minutes, _ := strconv.Atoi(m[2])
		seconds, _ := strconv.ParseFloat(m[3], 64)
		n, ok = float64(h*3600+minutes*60)+seconds, seconds < 60 && (m[1] == "" || minutes < 60)
	}
	return math.Round(n*1e6) / 1e6, ok
}

// parseRate parses a frame rate such as 25, 29.97 or 30000/1001. Approximations of an NTSC rate are
// snapped to that rate.
func parseRate(s string) (float64, bool) {
	over, under, fraction := strings.Cut(s, "/")
	n, ok := ParseNumber(over)
	if fraction {
		d, good := ParseNumber(under)
		n, ok = n/d, ok && good && d > 0
	}
	n = math.Round(n*1000) / 1000
	if full, ok := NTSC(n); ok {
		n = math.Round(full*1_000_000/1001) / 1000
	}
	return n, ok
}

// NTSC reports whether fps is an NTSC rate (with the denominator 1001), and returns the whole
// number above it.
func NTSC(fps float64) (full float64, ok bool) {
	for _, full := range []float64{24, 30, 48, 60, 120} {
		if math.Abs(fps-full*1000/1001) < 0.008 {
			return full, true
		}
	}
	return 0, false
}

// RateText formats a frame rate exactly for ffmpeg.
func RateText(fps float64) string {
	if full, ok := NTSC(fps); ok {
		return ffmpeg.Number(full*1000) + "/1001"
	}
	return ffmpeg.Number(fps)
}
