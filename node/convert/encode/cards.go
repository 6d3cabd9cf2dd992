package encode

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/dynamichdr"
)

// onCard calls encode with the attempt on a graphics card, as [ffmpeg.Hardware.Use] does. If the plan needs none, it calls it once.
func (e *Encoder) onCard(ctx context.Context, a attempt, purpose ffmpeg.Purpose, encode func(attempt) error) error {
	if !a.needsCard() {
		return encode(a)
	}
	return e.runner.Hardware().Use(ctx, a.plan.Cards(a.Replaces).Work(purpose, a.Output+".size"), func(use ffmpeg.CardUse) error {
		a.card = use
		return encode(a)
	})
}

// besidesCard returns encoders without those of the card that a job has got. If that is missing, it has failed, and FFmpeg has not.
func besidesCard(p plan.Plan, encoders []string) []string {
	return slices.DeleteFunc(slices.Clone(encoders), func(name string) bool {
		return p.Video.Card != "" && ffmpeg.EncoderBits([]string{name})&ffmpeg.CardBits() != 0
	})
}

func (a attempt) needsCard() bool {
	return a.plan.UsesHardware() && a.tracks.Film() != nil && !a.tracks.Copied().Film
}

// offCard returns the attempt for the runs that check or measure. They must not depend on the card.
func (a attempt) offCard() attempt {
	a.card = ffmpeg.CardUse{}
	return a
}

// encoding is like [Encoder.invocation] for the run that encodes the video.
func (e *Encoder) encoding(a attempt, args []string) ffmpeg.Invocation {
	m := e.invocation(a, args)
	m.Card = a.card
	return m
}

// checkCardDecoding returns [ffmpeg.ErrStarved] if a card has decoded a video with errors. Software hides damage better, and tells where it is.
func (a attempt) checkCardDecoding(run ffmpeg.Result) error {
	if log := ffmpeg.VideoErrors(run.Log); a.card.Steps.Decode && run.Complained && log != "" {
		return &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: "The graphics card has decoded the video with errors.", Log: log}
	}
	return nil
}

// runChecked is [passes.run] for an attempt that may be on a card, whose pictures it then compares. It starts a new report.
func (p *passes) runChecked(ctx context.Context, a attempt) (plan.Tracks, error) {
	*p = passes{encoder: p.encoder, progress: p.asked, asked: p.asked}
	tracks, err := p.run(ctx, a)
	switch {
	case a.card.IsZero():
		return tracks, err
	case err != nil && a.room > 0 && strings.Contains(p.report.Log, roomTooSmall):
		return tracks, ffmpeg.NotByCard(err)
	case err == nil:
		err = a.checkCardDecoding(p.report.Result)
	}
	if err == nil && !a.sample {
		err = p.encoder.checkSpots(ctx, a.offCard())
	}
	return tracks, err
}

// checkCardSegment makes sure that a card has written what was asked for.
func (e *Encoder) checkCardSegment(ctx context.Context, a attempt) error {
	made, err := e.runner.ProbeOutput(ctx, a.Params)
	if err != nil {
		return err
	}
	return check.SegmentStream(a.plan, made)
}

// addLight gives the keyframes from a card the light levels of their source. Most encoders of cards leave them out, and TVs look there.
func (o outputEditor) addLight(c media.Container) error {
	a := o.attempt
	h, codec := a.plan.Video.Header(plan.Encode), a.plan.Video.Codec.ID
	light := dynamichdr.Light{Mastering: h.Mastering, Level: h.Light}
	canRewrite := slices.Contains([]media.Container{media.MOV, media.Matroska, media.WebM}, c)
	needsLight := !a.card.IsZero() && !a.sample && light != (dynamichdr.Light{})
	if !needsLight || !dynamichdr.Supports(codec) || !canRewrite {
		return nil
	}
	return o.rewriteVideo(c, func(packet []byte, _ float64) ([]byte, error) {
		return dynamichdr.Codec(codec).WithLight(packet, light)
	})
}

// CardSettings returns the settings of a card for a video.
func CardSettings(v plan.Video) ffmpeg.HardwareSettings {
	s := ffmpeg.HardwareSettings{CRF: int(v.CRF), Bitrate: v.Bitrate, Speed: v.Speed(), TenBit: v.Depth() > 8, KeyInterval: v.KeyInterval()}
	if c, limited := v.Ceiling(); limited {
		if v.InSegments {
			c = c.ForSegment()
		}
		s.MaxBitrate, s.Buffer = c.Rate, c.Buffer
	}
	s.Lookahead, _ = v.Param("rc-lookahead")
	return s
}

// CardArgs is like [VideoArgs] for a card.
func CardArgs(v plan.Video, filter string, h ffmpeg.HardwareEncoder, s ffmpeg.HardwareSettings) []string {
	args := slices.Concat([]string{"-map", ffmpeg.StreamSpec(v.Source)}, h.Args(filter, s), rangeArgs)
	if n, chosen := v.Param("bframes"); chosen {
		args = append(args, "-bf", strconv.Itoa(n))
	}
	if v.Profile != "" {
		args = append(args, "-profile:v:0", h.Profile(v.Profile))
	}
	if v.Codec.ID == spec.X265.ID && v.Container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	if v.Container == media.AVI {
		args = append(args, "-bf", "0")
	}
	return args
}

// encoderArgs returns the arguments that select the video stream, filter it and encode it.
func (a attempt) encoderArgs() []string {
	v := a.plan.Video
	if a.card.IsZero() {
		return slices.Concat(VideoArgs(v, a.filterChain(), a.Threads, a.pass), a.cameraDataArgs())
	}
	s := CardSettings(v)
	s.VariesCRF = a.Replaces && v.InSegments
	return CardArgs(v, a.filterChain(), a.card.HardwareEncoder, s)
}
