package encode

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"

	"malla/node/convert/spec"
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
	hasOpus := slices.ContainsFunc(a.tracks.Sounds(), func(sound media.Stream) bool {
		return sound.Codec == spec.Opus.ID && a.tracks.Copies(sound) || a.plan.Audio.For(sound).Codec.ID == spec.Opus.ID
	})
	if rest := nonVideoTarget(a); rest.shift != 0 && hasOpus {
		err = e.fixOpusDelay(ctx, a, rest)
	}
	if err != nil {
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

// fixOpusDelay makes the timestamps of a Matroska file read back correctly. Some FFmpeg releases
// omit the Opus delay when writing but subtract it when reading. Copying the file once shows
// whether this one does.
func (e *Encoder) fixOpusDelay(ctx context.Context, a attempt, rest target) error {
	made, err := e.runner.ListPackets(ctx, a.Output, rest.container)
	if err != nil {
		return err
	}
	again := a.Output + ".again"
	defer os.Remove(again)
	recopy := func(shifts []string) error {
		m := e.invocation(a, recopyArgs(a, rest, again, shifts))
		m.Output, m.Inputs, m.Threads = again, []string{a.Output}, 1
		m.MaxSeconds++
		_, err := e.runner.Produce(ctx, m, nil)
		return err
	}
	if err := recopy(nil); err != nil {
		return err
	}
	copied, err := e.runner.ListPackets(ctx, again, rest.container)
	if err != nil {
		return err
	}
	var shifts []string
	for i := range min(len(made.Streams), len(copied.Streams)) {
		before, after := made.Streams[i], copied.Streams[i]
		if before.Kind != "audio" || len(before.Times) == 0 || len(after.Times) == 0 {
			continue
		}
		if lost := media.Rescale(before.Times[0]-after.Times[0], before.Base, media.Microseconds); lost != 0 {
			shifts = append(shifts, "-bsf:"+strconv.Itoa(i), "setts=ts=TS+("+ffmpeg.TimeText(2*lost)+")/TB")
		}
	}
	if shifts == nil {
		return nil
	}
	if err := recopy(shifts); err != nil {
		return err
	}
	return os.Rename(again, a.Output)
}

// recopyArgs returns the arguments that copy the output of [Encoder.Audio] with the filters in shifts.
func recopyArgs(a attempt, rest target, output string, shifts []string) []string {
	args := append(ffmpeg.GlobalArgs(1), "-threads", "1", "-seek_timestamp", "1")
	args = append(args, ffmpeg.OwnGuardArgs(rest.container, ffmpeg.DemuxerList)...)
	args = append(args, "-i", "file:"+a.Output, "-map", "0", "-c", "copy", "-copyinkf", "-map_metadata", "0", "-map_chapters", "0", "-dn",
		"-t", ffmpeg.Number(a.MaxSeconds+1), "-fs", strconv.FormatInt(a.MaxBytes, 10))
	args = append(args, shifts...)
	return append(args, "-f", rest.muxer, "file:"+output)
}
