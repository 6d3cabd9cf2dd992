package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"

	"malla/node/media"
)

// Audio writes a file with everything but the video: audio, subtitles, fonts, cover, tags and
// chapters, encoded for the target format and ready for [Runner.Assemble]. Progress, blocking and
// errors are as for [Runner.Convert].
func (r *Runner) Audio(ctx context.Context, p Params, progress func(Progress)) (Report, error) {
	s := p.To
	if !r.tools.Has(s.audio.encoder) {
		return Report{}, &Error{Kind: NoEncoder, Msg: fmt.Sprintf("FFmpeg on this node has no encoder %s.", s.audio.encoder)}
	}
	p.skipVideo = true
	report, err := r.encode(ctx, p, progress)
	if err != nil {
		return report, err
	}
	c := p.streamMap(s)
	copiesOpus := slices.ContainsFunc(c.Sounds, func(sound media.Stream) bool { return sound.Codec == opus.codec && c.copies(sound) })
	if rest := nonVideoTarget(s, c); rest.shift != 0 && (copiesOpus || s.audio.codec == opus.codec) {
		err = r.fixOpusDelay(ctx, p.orDefaults(), rest)
	}
	if err != nil {
		r.discard(p.Output)
	}
	return report, err
}

// fixOpusDelay makes the timestamps of a Matroska file read back correctly. Some FFmpeg releases
// omit the Opus delay when writing but subtract it when reading. Copying the file once shows
// whether this one does.
func (r *Runner) fixOpusDelay(ctx context.Context, p Params, rest target) error {
	made, err := r.listPackets(ctx, p.Output, rest.container)
	if err != nil {
		return err
	}
	again := p.Output + ".again"
	defer os.Remove(again)
	recopy := func(shifts []string) error {
		m := r.newInvocation(p, recopyArgs(p, rest, again, shifts))
		m.output, m.inputs, m.threads = again, []string{p.Output}, 1
		m.maxSeconds++
		_, err := r.produce(ctx, m, nil)
		return err
	}
	if err := recopy(nil); err != nil {
		return err
	}
	copied, err := r.listPackets(ctx, again, rest.container)
	if err != nil {
		return err
	}
	var shifts []string
	for i := range min(len(made.streams), len(copied.streams)) {
		before, after := made.streams[i], copied.streams[i]
		if before.kind != "audio" || len(before.times) == 0 || len(after.times) == 0 {
			continue
		}
		if lost := media.Rescale(before.times[0]-after.times[0], before.base, media.Microseconds); lost != 0 {
			shifts = append(shifts, "-bsf:"+strconv.Itoa(i), "setts=ts=TS+("+timeText(2*lost)+")/TB")
		}
	}
	if shifts == nil {
		return nil
	}
	if err := recopy(shifts); err != nil {
		return err
	}
	return os.Rename(again, p.Output)
}

// recopyArgs returns the arguments that copy the output of [Runner.Audio] with the filters in shifts.
func recopyArgs(p Params, rest target, output string, shifts []string) []string {
	args := append(globalArgs(1), "-threads", "1", "-seek_timestamp", "1")
	args = append(args, ownGuardArgs(rest.container, demuxerList)...)
	args = append(args, "-i", "file:"+p.Output, "-map", "0", "-c", "copy", "-copyinkf", "-map_metadata", "0", "-map_chapters", "0", "-dn",
		"-t", number(p.MaxSeconds+1), "-fs", strconv.FormatInt(p.MaxBytes, 10))
	args = append(args, shifts...)
	return append(args, "-f", rest.muxer, "file:"+output)
}
