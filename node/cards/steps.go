package cards

import (
	"context"
	"errors"
	"math"
	"os"
	"slices"

	"malla/httpapi/api"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media/mp4"
	"malla/node/stream/transcode"
)

// By how many of 255 levels a card's pictures may differ from those of software, as the root of the mean square.
const (
	scaledLevels  = 6  // other methods differ by up to 4, and a wrong range or a shift of two pixels by 10
	clipLevels    = 12 // which also have the losses of encoding
	alikeLevels   = 3
	similarLevels = 14 // other curves differ by 5 to 12, clipping by 16, and none at all by 34
)

// testSteps finds out what the card can do before it encodes.
func (e *exam) testSteps(ctx context.Context) {
	decode := ffmpeg.CardSteps{Decode: true}
	var decoded []recipe
	for _, kind := range ffmpeg.Decodings {
		r := recipe{height: e.height, frames: fewFrames, encoding: e.encodingOf(kind.Codec)}
		if r.encoding == "" || e.hangs || ctx.Err() != nil {
			continue
		}
		if kind.Depth > 8 {
			r.encoding += " -pix_fmt yuv420p10le"
		}
		if e.try(api.CardTest{Step: api.TestDecode, Codec: kind.Codec, BitDepth: kind.Depth}, e.within(ctx, 0, r, decode)) {
			e.Decodes, decoded = append(e.Decodes, kind), append(decoded, r)
		}
	}

	if len(decoded) > 0 && !e.hangs {
		e.Scales = e.try(api.CardTest{Step: api.TestScale}, e.within(ctx, scaledLevels, decoded[0], ffmpeg.CardSteps{Decode: true, Scale: true}))
	}
	if e.Card.MayToneMap() && slices.Contains(e.Decodes, ffmpeg.Decoding{Codec: spec.X265.ID, Depth: 10}) && !e.hangs {
		e.testToneMapping(ctx)
	}
}

func (e *exam) testToneMapping(ctx context.Context) {
	hdr := recipe{height: e.height, frames: fewFrames, filter: hdrFilter + "," + hdrTags, encoding: e.encodingOf(spec.X265.ID) + hdrEncoding}
	e.ToneMaps = e.before.ToneMaps
	e.try(api.CardTest{Step: api.TestToneMap}, func(*api.CardTest) error {
		levels, err := e.difference(ctx, hdr, ffmpeg.CardSteps{Decode: true, ToneMap: true})
		switch {
		case err != nil:
			return err
		case levels <= alikeLevels:
			e.ToneMaps = ffmpeg.Alike
		case levels <= similarLevels:
			e.ToneMaps = ffmpeg.Similar
		}
		return checkLevels(levels, similarLevels)
	})
}

// within returns a test of whether some steps give nearly the pictures that software does.
func (e *exam) within(ctx context.Context, most float64, r recipe, steps ffmpeg.CardSteps) func(*api.CardTest) error {
	return func(*api.CardTest) error {
		levels, err := e.difference(ctx, r, steps)
		if err != nil {
			return err
		}
		return checkLevels(levels, most)
	}
}

func checkLevels(levels, most float64) error {
	if levels > most {
		return unlike("Its pictures differ from those of software by %.1f levels, and %g are allowed.", levels, most)
	}
	return nil
}

// difference returns by how many levels a film differs if the card does some steps instead of software.
func (e *exam) difference(ctx context.Context, r recipe, steps ffmpeg.CardSteps) (float64, error) {
	f, err := e.film(ctx, r)
	if err != nil {
		return 0, err
	}
	short := 0
	if steps.Scale {
		short = e.smallerHeight()
	}
	got, err := e.frames(ctx, f, short, ffmpeg.CardUse{HardwareEncoder: ffmpeg.HardwareEncoder{Card: e.Card}, Steps: steps})
	if err != nil {
		return 0, err
	}
	want, err := e.frames(ctx, f, short, ffmpeg.CardUse{})
	return levelsBetween(got, want), err
}

func (b *Bench) smallerHeight() int { return b.height * 2 / 3 }

// frames returns the pixels that an encoder would get of a film. short is their height, or 0 for that of the film.
func (b *Bench) frames(ctx context.Context, f film, short int, use ffmpeg.CardUse) ([]byte, error) {
	request, err := spec.Resolve("mkv", spec.Options{VideoCodec: spec.X265.Name, Deinterlace: spec.DeinterlaceNever, Copy: spec.CopyNever})
	if err != nil {
		return nil, err
	}
	request.Video.ShortSide = short
	v, p := plan.New(request, f.Info).Video, f.Params
	pixels := v.Source.PixFmt
	p.Output = b.tempPath()
	defer os.Remove(p.Output)

	m := b.ffmpeg.NewInvocation(p.OrDefaults(), nil)
	if v.ToneMaps() {
		m.Dir, pixels = b.tempPath(), v.PixFmt()
		defer os.RemoveAll(m.Dir)
		if err := errors.Join(os.Mkdir(m.Dir, 0o700), tonemap.WriteTable(m.Dir, v.Source.Color)); err != nil {
			return nil, err
		}
	}
	m.Card = use
	m.Args = slices.Concat(ffmpeg.GlobalArgs(p.Threads), use.InputArgs(v.Source), p.GuardArgs(), []string{"-i", p.Source(),
		"-map", ffmpeg.StreamSpec(v.Source), "-filter:v:0", v.Chain(plan.Part{Card: use}), "-pix_fmt", pixels,
		ffmpeg.FPSModeFlag, "passthrough", "-f", "rawvideo", "file:" + p.Output})
	if _, err := b.ffmpeg.Produce(ctx, m, nil); err != nil {
		return nil, err
	}
	return os.ReadFile(p.Output)
}

// levelsBetween returns the root mean square difference of two videos. It is infinite if their sizes differ.
func levelsBetween(a, b []byte) float64 {
	if len(a) != len(b) || len(a) == 0 {
		return math.Inf(1)
	}
	sum := 0
	for i := range a {
		d := int(a[i]) - int(b[i])
		sum += d * d
	}
	return math.Sqrt(float64(sum) / float64(len(a)))
}

// testPlayback makes a clip of a stream with the card's encoder for H.264. Streams cannot wait for a trial, so it must not pad.
func (e *exam) testPlayback(ctx context.Context) {
	i := slices.IndexFunc(e.Encoders, func(h ffmpeg.Proven) bool { return h.Codec == spec.X264.ID })
	if i < 0 || e.hangs || ctx.Err() != nil {
		return
	}
	h := e.Encoders[i]
	passed := e.try(api.CardTest{Step: api.TestPlayback, Encoder: h.Name}, func(*api.CardTest) error {
		f, err := e.film(ctx, recipe{height: e.height, frames: someFrames, encoding: plainEncoding})
		if err != nil {
			return err
		}
		return e.checkClip(ctx, h, f)
	})
	if passed {
		e.Playback = h
	}
}

func (e *exam) checkClip(ctx context.Context, h ffmpeg.Proven, f film) (err error) {
	r, p := e.assuming(h), f.Params
	p.Output = e.tempPath()
	defer os.Remove(p.Output)
	view := transcode.Views(f.Info.Main())[0]
	view.Card, view.InsistsOnCard = r.Hardware().Groups().Playback(), true
	if _, err := transcode.New(r).Clip(ctx, p, f.index, f.all(), view); err != nil {
		return err
	}
	data, err := os.ReadFile(p.Output)
	if err != nil {
		return err
	}
	parsed, _ := mp4.ParseFragmented(data) // it then has no parameter sets
	if _, sets := parsed.ParameterSets(); len(sets) == 0 {
		return &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "Its clips have no codec header."}
	}

	clip := film{Params: f.Params}
	clip.Input = p.Output
	clip.Info, err = e.ffmpeg.Probe(ctx, clip.Input)
	if err != nil {
		return err
	}
	if made, _ := clip.Info.Video(); made.Height != e.height {
		return &ffmpeg.Error{Kind: ffmpeg.Padded, Msg: "Its clips have more rows than they should."}
	}
	got, errGot := e.frames(ctx, clip, 0, ffmpeg.CardUse{})
	want, errWant := e.frames(ctx, f, 0, ffmpeg.CardUse{})
	if err := errors.Join(errGot, errWant); err != nil {
		return err
	}
	return checkLevels(levelsBetween(got, want), clipLevels)
}
