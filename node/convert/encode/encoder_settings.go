package encode

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// chosenParams returns the user's settings as parameters of x264, x265 or SVT-AV1, each after a colon.
func chosenParams(v plan.Video) (params string) {
	add := func(name string, value any) { params += fmt.Sprintf(":%s=%v", name, value) }
	svt := v.Codec.Name == spec.SVTAV1.Name
	if svt && v.Tune != "" {
		add("tune", slices.Index(spec.SVTTunes, v.Tune))
	}
	if _, chosen := v.Param("film-grain-denoise"); v.FilmGrain != 0 {
		if add("film-grain", v.FilmGrain); !chosen {
			add("film-grain-denoise", 0) // releases differ in their default
		}
	}
	switch {
	case v.Level == "" || v.Codec.Name == spec.X264.Name: // FFmpeg's own option also limits the reference frames
	case svt:
		add("level", strings.ReplaceAll(v.Level, ".", ""))
	default:
		add("level-idc", v.Level)
		add("high-tier", 0)
	}
	c, limited := v.Ceiling()
	if v.InSegments {
		c = c.ForSegment()
	}
	switch {
	case limited && svt:
		add("mbr", c.Rate/1000)
		add("mbr-overshoot-pct", 0)
		add("min-qp", 1) // below it, newer releases write frames that cannot be decoded
	case limited:
		add("vbv-maxrate", c.Rate/1000)
		add("vbv-bufsize", c.Buffer/1000)
		add("vbv-init", note.Decimal(float64(c.Start)/float64(c.Buffer), 3))
	}
	if v.Params != "" {
		params += ":" + v.Params
	}
	return params + gridParams(v)
}

// chosenArgs returns the user's settings that are options of FFmpeg.
func chosenArgs(v plan.Video) (args []string) {
	if v.Tune != "" && v.Codec.Name != spec.SVTAV1.Name {
		args = append(args, "-tune", v.Tune)
	}
	if v.Level != "" && v.Codec.Name == spec.X264.Name {
		args = append(args, levelFlag, v.Level)
	}
	if n := v.ChosenKeyInterval(); n != 0 && v.Codec.ID != spec.AnyAV1 { // see [av1Args]
		args = append(args, "-g:v:0", strconv.Itoa(n))
	}
	if v.IsLadder() {
		args = append(args, "-keyint_min:v:0", strconv.Itoa(v.KeyFrames))
	}
	return args
}

const levelFlag = "-level:v:0"

var (
	unknownParam = regexp.MustCompile(`(?:Error parsing option|Unknown option:) '?([a-z0-9-]{1,32})`)
	complaint    = regexp.MustCompile(`(?m)^(?:x265 \[error\]: |Svt\[error\]: (?:Instance \d: )?|\[libx264 @ \w+\] \[error\] )(.{1,200})`)
)

// TrySettings encodes a small frame with the user's parameters, if this node has the encoder. It returns a note if this release of
// the encoder ignores some, and an [*spec.OptionError] if it refuses them together.
func (e *Encoder) TrySettings(ctx context.Context, p plan.Plan) ([]note.Note, error) {
	v := p.Video
	if v.Params == "" || !p.EncodesVideo() || p.UsesHardware() || !e.runner.Has(v.Codec.Name) {
		return nil, nil
	}
	v.Source.Index, v.InSegments = 0, false
	args := slices.Concat(ffmpeg.GlobalArgsAt(ffmpeg.VerboseLevel, 1), ffmpeg.LavfiGuardArgs, []string{"-f", "lavfi", "-i", "color=size=128x128:duration=0.04"},
		VideoArgs(v, "null", 1, 0), []string{"-threads", "1", "-f", "null", "-"})
	key := strings.Join(args, " ")
	if tried := e.tried.Load(); tried != nil && tried.args == key {
		return tried.notes, nil
	}
	m := e.runner.NewInvocation(ffmpeg.Params{Threads: 1, Urgency: ffmpeg.Watched}.OrDefaults(), args)
	m.Inputs, m.Reserved = nil, v.ReservedMemory(1)
	_, stderr, err := e.runner.Run(ctx, m, nil)
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok && causedByCutting[told.Kind] {
		why := "they do not work together"
		if said := complaint.FindStringSubmatch(stderr); said != nil {
			why = strings.TrimSuffix(ffmpeg.LogText(said[1]), ".")
		}
		return nil, &spec.OptionError{Field: "options.encoder_params", Reason: v.Codec.Name + " refuses these parameters: " + why + "; change them"}
	} else if err != nil {
		return nil, err
	}
	var names []string
	var notes []note.Note
	for _, found := range unknownParam.FindAllStringSubmatch(stderr, -1) {
		if strings.Contains(":"+v.Params, ":"+found[1]+"=") {
			names = append(names, found[1])
		}
	}
	if names != nil {
		notes = append(notes, note.ParamsIgnored.With(v.Codec.Name, strings.Join(names, ", ")))
	}
	e.tried.Store(&triedSettings{key, notes})
	return notes, nil
}

// triedSettings is the last success of [Encoder.TrySettings]. The segments of a film follow each other.
type triedSettings struct {
	args  string
	notes []note.Note
}
