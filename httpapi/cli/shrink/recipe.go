package shrink

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/convert/replace"
	"malla/node/convert/spec"
	"malla/node/convert/survey"
	"malla/node/originals"
)

// TakesOption reports whether a conversion option is of use for shrinking.
func TakesOption(name string) bool {
	return slices.Contains(strings.Split(replace.TrackOptions+", "+replace.FilmOptions, ", "), name)
}

// A recipe is the request, as this machine understands it.
type recipe struct {
	id        string                  // the same for requests with the same results
	requests  map[string]spec.Request // by format, for those that can hold the codec
	minSaving *int

	numbersTracks bool // it names tracks by their number
	allowsCard    bool
}

func newRecipe(opts Options) (recipe, error) {
	r := recipe{requests: map[string]spec.Request{}, minSaving: opts.Request.Replace.MinSaving}
	own, err := parse(opts, "")
	if err != nil {
		return r, exit.WithCode(exit.BadUsage, err)
	}
	r.numbersTracks = own.DropTracks != "" && own.DropTracks != spec.DropCommentary
	r.allowsCard = own.AllowsCard()
	for _, format := range []string{"mkv", "mp4", "mov"} {
		if request, err := parse(opts, format); err == nil {
			r.requests[format] = request
		}
	}
	r.id = local.ShortHash(own.Canonical(), fmt.Sprint(r.maxPercent(survey.Facts{}), r.maxPercent(survey.Facts{Copies: true})))
	return r, nil
}

func parse(opts Options, format string) (r spec.Request, err error) {
	if p := opts.Preset; p != nil {
		r, err = spec.ParseWithPreset(p.Name, p.Format, p.Options, format, opts.Request.Options)
	} else {
		r, err = spec.ParseRequest(opts.Request.Purpose, format, opts.Request.Options)
	}
	if err != nil {
		return r, withOwnAdvice(err)
	}
	return replace.ForFilms(r)
}

// withOwnAdvice replaces advice that suits a conversion, but that shrinking would refuse too.
func withOwnAdvice(err error) error {
	refusal, ok := errors.AsType[*spec.OptionError](err)
	if !ok {
		return err
	}
	why, option, suggests := strings.Cut(refusal.Reason, "; use options.")
	switch {
	case refusal.Field == "purpose":
		return &spec.OptionError{Field: refusal.Field, Reason: "no such preset; choose save-space or av1"}
	case suggests && !TakesOption(option):
		return &spec.OptionError{Field: refusal.Field, Reason: why + "; omit it"}
	}
	return err
}

// maxPercent returns how large a result may be, in percent of its film, or 0 for any size.
func (r recipe) maxPercent(facts survey.Facts) int64 {
	return int64(replace.MaxPercent(facts.Copies, r.minSaving))
}

// Conditions narrow the films, like those of a rule. Zero fields match everything.
type Conditions struct {
	Codecs, NotCodecs    []string
	MinHeight, MaxHeight int
	MinBitRate           int64 // bits per second
	MinAgeDays           int
}

// IsZero reports whether there are no conditions.
func (c Conditions) IsZero() bool { return !c.needFacts() && c.MinAgeDays == 0 }

// needFacts reports whether the conditions are about the content.
func (c Conditions) needFacts() bool {
	return len(c.Codecs)+len(c.NotCodecs) > 0 || c.MinHeight != 0 || c.MaxHeight != 0 || c.MinBitRate != 0
}

// unmetByAge returns why a file is too young, or "".
func (c Conditions) unmetByAge(written time.Time) string {
	if c.MinAgeDays > 0 && written.AddDate(0, 0, c.MinAgeDays).After(time.Now()) {
		return "it is younger than --min-age"
	}
	return ""
}

// unmet returns which condition a film does not meet, or "".
func (c Conditions) unmet(f survey.Facts) string {
	isCodec := func(name string) bool { return strings.EqualFold(strings.TrimSpace(name), f.Codec) }
	switch {
	case (len(c.Codecs) > 0 && !slices.ContainsFunc(c.Codecs, isCodec)) || slices.ContainsFunc(c.NotCodecs, isCodec):
		return "its codec is " + f.Codec
	case f.Height < c.MinHeight || (c.MaxHeight != 0 && f.Height > c.MaxHeight):
		return fmt.Sprintf("its height counts as %d pixels", f.Height)
	case f.BitRate < c.MinBitRate:
		return fmt.Sprintf("its bit rate is %d kbit/s", f.BitRate/1000)
	}
	return ""
}

// target returns the path and the format of a film's result.
func target(path string) (newPath, format string) {
	name, format := originals.FilmName(filepath.Base(path))
	return filepath.Join(filepath.Dir(path), name), format
}
