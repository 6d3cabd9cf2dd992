package transcode

import (
	"context"
	"fmt"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
)

// clipOnCard makes a clip on a graphics card.
func (t *Transcoder) clipOnCard(ctx context.Context, c clip) (report ffmpeg.Result, err error) {
	work := c.plan.Cards(false).Work(ffmpeg.PlaybackClip, "")
	work.Group = c.view.Card
	if c.view.Burned {
		work.Steps = ffmpeg.CardSteps{}
	}
	err = t.runner.Hardware().Use(ctx, work, func(use ffmpeg.CardUse) error {
		c.card = use
		if report, err = t.makeClip(ctx, c); err != nil {
			return err
		}
		return c.checkCard(report)
	})
	return report, err
}

// cardArgs is [clip.encoderArgs] for a card. All of them can keep a bit rate, but their qualities differ.
func (c clip) cardArgs(video plan.Video, filter string) []string {
	s := encode.CardSettings(video)
	s.Bitrate, s.KeyInterval = c.view.Rate*2/3, clipKeyInterval
	if !c.card.HangsWithCeiling() {
		s.MaxBitrate, s.Buffer = c.view.Rate, 2*c.view.Rate
	}
	return append(encode.CardArgs(video, filter, c.card.HardwareEncoder, s), "-bf", "0")
}

// checkCard returns an error unless a card has made a complete clip within its size. Software deals with the others.
func (c clip) checkCard(made ffmpeg.Result) error {
	const buffered = 2 // seconds
	frames := int64(c.frames.To - c.frames.From)
	most := int64(float64(c.view.Rate) * (plan.SecondsOf(c.index, c.frames) + buffered) / 8)
	damaged := c.card.Steps.Decode && made.Complained
	switch {
	case made.Frames != frames || damaged:
		return &ffmpeg.Error{Kind: ffmpeg.Starved, Msg: fmt.Sprintf("The clip has %d of %d frames, or errors.", made.Frames, frames), Log: made.Log}
	case made.Bytes > most:
		return &ffmpeg.Error{Kind: ffmpeg.TooLarge, Msg: fmt.Sprintf("The clip has %d bytes, and may have %d.", made.Bytes, most)}
	}
	return nil
}
