package spec

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/ffmpeg"
)

// The option encoder_params has parameters of x264, x265 or SVT-AV1 in their own syntax: "aq-mode=3:psy-rd=1.0". Only
// the names in [encoderParams] pass, and their values are parsed and written again. So none can name a file, or start another.

// A paramType describes the values of a parameter.
type paramType struct {
	min, max float64
	whole    bool
	pair     bool     // a second number may follow after a comma
	words    []string // instead of a number
	list     bool     // of words, with commas
	seconds  bool     // it may be a time such as 10s
}

var flag = paramType{max: 1, whole: true}

func whole(least, most float64) paramType  { return paramType{min: least, max: most, whole: true} }
func number(least, most float64) paramType { return paramType{min: least, max: most} }
func oneOf(words string) paramType         { return paramType{words: strings.Fields(words)} }

// read returns the canonical text of a value.
func (t paramType) read(given string) (string, bool) {
	parts := strings.Split(given, ",")
	if len(parts) > 1 && !t.list && (!t.pair || len(parts) > 2) {
		return "", false
	}
	for i, part := range parts {
		if t.words != nil {
			at := slices.Index(t.words, part)
			if at < 0 {
				return "", false
			}
			parts[i] = t.words[at]
			continue
		}
		if word := switchWord(part); t.isFlag() && (word == On || word == off) {
			part = map[string]string{On: "1", off: "0"}[word]
		}
		unit, bounds := "", t
		if rest, ok := strings.CutSuffix(part, "s"); ok && t.seconds {
			part, unit, bounds = rest, "s", number(minKeySeconds, maxKeySeconds)
		}
		if strings.HasPrefix(part, ".") {
			part = "0" + part
		}
		n, ok := ParseNumber(part)
		if !ok || n < bounds.min || n > bounds.max || bounds.whole && n != math.Trunc(n) {
			return "", false
		}
		parts[i] = ffmpeg.Number(ffmpeg.Micro(n)) + unit
	}
	return strings.Join(parts, ","), true
}

func (t paramType) isFlag() bool { return t.whole && t.min == 0 && t.max == 1 }

// wanted describes the valid values.
func (t paramType) wanted() string {
	between := " in " + ffmpeg.Number(t.min) + ".." + ffmpeg.Number(t.max)
	switch {
	case t.words != nil:
		return "one of " + strings.Join(t.words, ", ")
	case t.isFlag():
		return "0 or 1"
	case t.pair:
		return "a number" + between + ", or two with a comma between them"
	case t.seconds:
		return "frames" + between + ", or seconds such as 10s"
	case t.whole:
		return "a whole number" + between
	}
	return "a number" + between
}

var paramText = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// splitParams returns the values of parameters by their names, as they were typed. A name alone has the value 1.
func splitParams(text string) (map[string]string, error) {
	params := map[string]string{}
	for one := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ':' }) {
		name, value, hasValue := strings.Cut(one, "=")
		if name = strings.ReplaceAll(strings.TrimSpace(name), "_", "-"); !hasValue {
			value = "1"
		}
		if _, isNumber := ParseNumber(name); isNumber || !paramText.MatchString(name) {
			return nil, errors.New("must be like aq-mode=3:deblock=-1,-1, with colons between parameters, and a comma between two values of one")
		}
		if _, twice := params[name]; twice {
			return nil, errors.New(name + " is set twice; omit one")
		}
		params[name] = strings.ReplaceAll(strings.TrimSpace(value), " ", "")
	}
	return params, nil
}

func joinParams(params map[string]string) string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(params)) {
		all = append(all, name+"="+params[name])
	}
	return strings.Join(all, ":")
}

// readParams validates parameters for the codec, and returns their canonical values.
func (c VideoCodec) readParams(text string) (map[string]string, error) {
	given, err := splitParams(text)
	if err != nil {
		return nil, err
	}
	types, params := encoderParams[c.Name], map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		t, known := types[name]
		positive := strings.TrimPrefix(name, "no-")
		negated := !known && types[positive].isFlag()
		if !known && !negated {
			return nil, c.refuseParam(positive)
		} else if negated {
			t = flag
		}
		value, ok := t.read(given[name])
		if !ok {
			return nil, fmt.Errorf("%s must be %s", name, t.wanted())
		}
		if negated {
			name, value = positive, map[string]string{"0": "1", "1": "0"}[value]
		}
		if _, twice := params[name]; twice {
			return nil, errors.New(name + " is set twice; omit one")
		}
		params[name] = value
	}
	return params, nil
}

// refuseParam says why a parameter is not accepted.
func (c VideoCodec) refuseParam(name string) error {
	for _, group := range refusedParams {
		if slices.Contains(strings.Fields(group.names), name) {
			return errors.New(name + " " + group.why)
		}
	}
	instead := paramOptions[name]
	_, ofCodec := option(c.Options, instead)
	if ofCodec || instead == "fps" || instead == "keyframe_interval" { // these two apply to every codec
		return fmt.Errorf("%s is not accepted here; use options.%s", name, instead)
	}
	return fmt.Errorf("%s is not a parameter of %s that malla knows; omit it, or choose from %s",
		name, c.Name, strings.Join(slices.Sorted(maps.Keys(encoderParams[c.Name])), ", "))
}

// resolveParams validates the parameters. Those that malla must follow itself, such as a ceiling, become settings.
func (r *Request) resolveParams() error {
	v := &r.Video
	params, err := v.Codec.readParams(v.Params)
	if err == nil {
		r.Options.EncoderParams = joinParams(params)
		err = r.absorbParams(params)
	}
	if err != nil {
		return &OptionError{Field: "options.encoder_params", Reason: err.Error()}
	}
	v.Params = joinParams(params)
	return nil
}

func (r *Request) absorbParams(params map[string]string) error {
	v := &r.Video
	for _, name := range slices.Sorted(maps.Keys(params)) {
		value := params[name]
		n, _ := ParseNumber(strings.TrimSuffix(value, "s"))
		if same := paramOptions[name]; same != "" && r.Options.has(same) {
			return fmt.Errorf("%s cannot be combined with options.%s; omit one of them", name, same)
		}
		switch {
		case name == "keyint" && strings.HasSuffix(value, "s"):
			v.KeySeconds = n
		case name == "keyint":
			v.KeyFrames = int(n)
		case name == "vbv-maxrate", name == "mbr":
			v.MaxBitrate = 1000 * int(n)
		case name == "vbv-bufsize":
			v.Buffer = 1000 * int(n)
		case v.Encoder == Hardware && name != "rc-lookahead" && name != "bframes":
			return errors.New(name + " does not apply to hardware encoders, which take rc-lookahead, bframes, keyint, vbv-maxrate and vbv-bufsize")
		case name == "film-grain":
			v.FilmGrain = int(n)
		case n != 0 && slices.Contains(beyondProfile[v.Profile], name):
			return fmt.Errorf("%s must be 0 for the profile %s; omit one of them", name, v.Profile)
		case n != 0 && name == "bframes" && r.Format.Name == "avi":
			return errors.New("bframes must be 0 for avi; omit it or choose another format")
		default:
			continue
		}
		delete(params, name)
	}
	if v.Buffer != 0 && v.MaxBitrate == 0 && v.Level == "" {
		return errors.New("vbv-bufsize needs vbv-maxrate; add it")
	}
	return nil
}

// beyondProfile lists the tools of x264 that a profile lacks. x264 would use them, and change the profile.
var beyondProfile = map[string][]string{"baseline": {"bframes", "cabac", "weightp", "8x8dct"}, "main": {"8x8dct"}}

// Param returns the number of one of [VideoSettings].Params.
func (v VideoSettings) Param(name string) (int, bool) {
	params, _ := splitParams(v.Params)
	n, err := strconv.Atoi(params[name])
	return n, err == nil
}
