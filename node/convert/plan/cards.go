package plan

import (
	"slices"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// Cards decides what a graphics card may do of a conversion. Its methods are pure.
type Cards struct {
	plan     Plan
	replaces bool
}

// Cards returns those decisions. replaces says whether the result may replace its input.
func (p Plan) Cards(replaces bool) Cards { return Cards{p, replaces} }

// On plans the conversion for an encoder, as in [spec.Request.On].
//
// The same CRF means another quality on each card. So if the result may replace its input, samples find the CRF at which it looks
// like the original, with a margin for the rest of the film. A lower CRF than that of the presets widens the margin.
func (c Cards) On(encoder string) Plan {
	const margin = 0.5 // halvings of the distortion
	p := c.plan.With(c.plan.Request.On(encoder))
	if !c.replaces || !p.UsesHardware() || !p.EncodesVideo() || p.Sampler().Check() != nil {
		return p
	}
	r := p.Request
	wider := max(0, r.Video.Codec.SavingCRF()-r.Video.CRF) / p.Video.crfScale().visualHalving
	r.Video.Metric, r.Video.Target = ffmpeg.Visual, visual.ScoreAt(visual.Fidelity(visual.Limit)+margin+wider)
	return p.With(r)
}

// LosesNothing reports whether a card keeps all of the video that software would.
func (c Cards) LosesNothing() bool {
	software := c.On(spec.Software)
	card := software.Request
	card.Video.Encoder = spec.Hardware
	hardware := software.With(card)

	soft, hard := software.Video, hardware.Video
	lossless := soft.Codec.Name == spec.X264.Name && soft.CRF == 0
	keepsCaptions := soft.Source.ClosedCaptions && soft.encodesCaptions()
	keepsCameraData := c.replaces && software.Input.Container == media.MPEGTS
	if lossless || keepsCaptions || keepsCameraData || soft.Source.WrongRate {
		return false
	}
	return hard.Depth() == soft.Depth() && !soft.KeepsFields() && slices.Equal(note.Texts(hardware.Notes()), note.Texts(software.Notes()))
}

// Steps returns what a card may do before it encodes. Its decoder hides damage, so it gets no film that may be replaced.
func (c Cards) Steps() ffmpeg.CardSteps {
	v, film := c.plan.Video, c.plan.Video.Source
	if c.replaces || v.Burned.IsBitmap() {
		return ffmpeg.CardSteps{}
	}

	needsSource := slices.ContainsFunc(v.Filters(), func(name string) bool { return name == "deinterlace" || name == "denoise" || name == "crop" })
	isWhole := afterEven(v, v.decoded()) == v.decoded() && film.Crop == [4]int{}
	shrinks := v.Out.Width < film.Width && !c.plan.Input.Container.IsMPEG() // a broadcast may change its shape
	isHDR10 := film.VideoRange() == "PQ" && !film.Color.Dolby() && film.Mastering != media.Mastering{}
	return ffmpeg.CardSteps{
		Decode:  true,
		Scale:   shrinks && isWhole && !needsSource,
		ToneMap: v.ToneMaps() && isHDR10 && v.Depth() == 8,
	}
}

// Work describes the video for [ffmpeg.Hardware.Use].
func (c Cards) Work(purpose ffmpeg.Purpose, scratch string) ffmpeg.CardWork {
	v := c.plan.Video
	return ffmpeg.CardWork{
		Purpose: purpose, Codec: v.Codec.ID, TenBit: v.Depth() > 8, Encoder: v.Card,
		Source: v.Source, Width: v.Out.Width, Height: v.Out.Height, Seconds: c.plan.Duration(), Steps: c.Steps(), Scratch: scratch,
	}
}

// cardNeeds returns the encoders that a job needs besides any for its codec, once it has got that of a vendor.
func cardNeeds(p Plan) (names []string) {
	if p.Video.Card == "" {
		return nil
	}
	if p.Video.Depth() > 8 {
		names = append(names, ffmpeg.TenBitHardware(p.Video.Codec.ID))
	}
	return append(names, p.Video.Card)
}

// cardFilter has the steps that run on a card. The later filters then find the frames as they would have made them.
func cardFilter(v Video, part Part) string {
	return part.Card.Filter(v.Source, v.Out.Width, v.Out.Height)
}
