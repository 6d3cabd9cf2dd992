package plan

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// A wish is a request as a user types it: name -> value, with the format among the options.
type wish map[string]string

// with returns the wish with another value, or without the option if the value is empty.
func (w wish) with(name, value string) wish {
	changed := maps.Clone(w)
	changed[name] = value
	if value == "" {
		delete(changed, name)
	}
	return changed
}

// refusal returns the error with which the wish is refused for a file, or nil.
func (w wish) refusal(info media.Info) *spec.OptionError {
	options, _ := json.Marshal(w.with("format", "")) // strings never fail
	r, err := spec.NewRequest(w["format"], options)
	if err == nil && r.Format.Fits(info) == nil {
		err = New(r, info).Check()
	}
	refusal, _ := errors.AsType[*spec.OptionError](err)
	return refusal
}

// advices finds the values that an error suggests, and names the option that they are for. "" is the refused one.
var advices = []struct {
	pattern *regexp.Regexp
	option  string
}{
	{regexp.MustCompile(`; choose one of (\d+)`), ""},
	{regexp.MustCompile(`; choose ([\d.]+)(?: or more|, or lower)`), ""},
	{regexp.MustCompile(`; choose (\w+), without options`), ""},
	{regexp.MustCompile(`; choose (.+), or (?:convert it|omit it and use)`), "format"},
	{regexp.MustCompile(`choose (?:the video_codec|a video_codec from) (.+)`), "video_codec"},
	{regexp.MustCompile(`audio_codec, such as (\w+)`), "audio_codec"},
}

// followed returns a wish for each way to follow the advice of its refusal.
func (w wish) followed(refusal *spec.OptionError) (all []wish) {
	refused := strings.TrimPrefix(refusal.Field, "options.")
	if strings.Contains(refusal.Reason, "omit it") || strings.Contains(refusal.Reason, "omit this option") {
		all = append(all, w.with(refused, ""))
	}
	for _, advice := range advices {
		if found := advice.pattern.FindStringSubmatch(refusal.Reason); found != nil {
			for value := range strings.SplitSeq(strings.ReplaceAll(found[1], " or ", ", "), ", ") {
				all = append(all, w.with(cmp.Or(advice.option, refused), value))
			}
		}
	}
	if _, option, ok := strings.Cut(refusal.Reason, "; use options."); ok {
		all = append(all, w.with(refused, "").with(option, samples()[option]))
	}
	return all
}

// samples returns a valid value for each option that has a simple one.
func samples() map[string]string {
	all := map[string]string{"level": "5.1", "tune": "psnr", "profile": "main", "film_grain": "4", "fps": "25", "video_bit_depth": "8"}
	for _, o := range spec.AllOptions() {
		all[o.Name] = cmp.Or(all[o.Name], o.Example, o.Default)
	}
	return all
}

// wishes returns each format with each of its codecs, and one of the options.
func wishes(more [][2]string) (all []wish) {
	for _, f := range spec.Formats() {
		codecs := []string{"", "copy"}
		for _, c := range f.VideoCodecs {
			codecs = append(codecs, c.Name)
		}
		for _, codec := range codecs {
			for _, option := range more {
				all = append(all, wish{"format": f.Name}.with("video_codec", codec).with(option[0], option[1]))
			}
		}
	}
	return all
}

func isInapplicable(refusal *spec.OptionError) bool {
	return strings.Contains(refusal.Reason, "does not apply")
}

// checkAdvice follows the advice of each refusal. It must not lead to another one, unless the wish has a second mistake.
func checkAdvice(t *testing.T, all []wish, in plantest.Input) (tried int) {
	t.Helper()
	for _, w := range all {
		first := w.refusal(in.Info)
		if first == nil {
			continue
		}
		for _, next := range w.followed(first) {
			tried++
			second := next.refusal(in.Info)
			if second == nil {
				continue
			}
			without := w.with(strings.TrimPrefix(first.Field, "options."), "").refusal(in.Info)
			refusedAnyway := without != nil && without.Field == second.Field
			hadWrongValue := second.Field == first.Field && isInapplicable(first) && !isInapplicable(second)
			if !refusedAnyway && !hadWrongValue {
				t.Errorf("%s, %v: got %q, and then for %v: %q, want no second error", in.Name, w, first, next, second)
			}
		}
	}
	return tried
}

func TestAdviceAboutOptionsIsAccepted(t *testing.T) {
	suite.Slow(t)
	options := [][2]string{{"hdr", "keep"}}
	for name, value := range samples() {
		options = append(options, [2]string{name, value})
	}
	for name := range strings.FieldsSeq("crf preset profile tune level fps bitrate input-depth keyint vbv-maxrate mbr film-grain") {
		options = append(options, [2]string{"encoder_params", name + "=1"})
	}
	if tried := checkAdvice(t, wishes(options), plantest.Inputs()[0]); tried < 100 {
		t.Errorf("tried %d suggestions, want at least 100", tried)
	}
}

func TestAdviceAboutFilesIsAccepted(t *testing.T) {
	suite.Slow(t)
	all := wishes([][2]string{{"size_mb", "0.1"}, {"level", "3.0"}, {"audio_codec", "copy"}, {"subtitle", "1"}, {"burn_subtitles", "9"}})
	all = slices.DeleteFunc(all, func(w wish) bool { return w.refusal(media.Info{}) != nil }) // whatever the file is
	tried := 0
	for _, in := range plantest.Inputs() {
		tried += checkAdvice(t, all, in)
	}
	if tried < 100 {
		t.Errorf("tried %d suggestions, want at least 100", tried)
	}
}
