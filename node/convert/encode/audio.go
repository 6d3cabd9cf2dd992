package encode

import (
	"context"
	"fmt"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// Audio writes a file with everything but the video: audio, subtitles, fonts, cover, tags and
// chapters, encoded for the target format and ready for [Encoder.Assemble]. Progress, blocking and
// errors are as for [Encoder.Convert].
func (e *Encoder) Audio(ctx context.Context, t Task, progress func(ffmpeg.Progress)) (Report, error) {
	a, err := e.begin(t)
	if err != nil {
		return Report{}, err
	}
	if err := e.checkAudioEncoders(a); err != nil {
		return Report{}, err
	}
	a = a.withoutVideo()
	report, err := e.encode(ctx, a, progress)
	if err != nil {
		return report, err
	}
	if err = passHeaderOn(a, &report); err != nil {
		e.runner.Discard(a.Output)
	}
	return report, err
}

// checkAudioEncoders returns [ffmpeg.ErrNoEncoder] if this node cannot encode an audio track. Even a copy may need mending.
func (e *Encoder) checkAudioEncoders(a attempt) error {
	for _, sound := range append(a.tracks.Sounds(), media.Stream{}) {
		if encoder := a.plan.Audio.For(sound).Codec.Encoder; !e.runner.Has(encoder) {
			return &ffmpeg.Error{Kind: ffmpeg.NoEncoder, Msg: fmt.Sprintf("FFmpeg on this node has no encoder %s.", encoder)}
		}
	}
	return nil
}
