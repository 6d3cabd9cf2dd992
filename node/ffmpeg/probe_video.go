package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/mediafile"
)

// probeVideo adds the traits of the video that are in its packets and not in the container. It
// returns only errors of this node or of ctx.
func (r *Runner) probeVideo(ctx context.Context, path string, info *media.Info) error {
	film, ok := info.Video()
	if !ok {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("probe: %w", err)
	}
	defer f.Close()
	defer r.RecoverParser()
	mediafile.AddPacketTraits(f, info)
	if !film.MayHideLightLevels() {
		return nil
	}
	out, limits := &CappedBuffer{Limit: maxProbeOutput}, r.probeLimits(info.Size)
	_, err = examine(ctx, path, limits, func() (outcome, error) {
		out.Reset()
		return runChild(ctx, child{
			path:   r.tools.FFprobe,
			launch: r.tools.launch(),
			args:   keyframeArgs(path, info.Container, film),
			stdout: out,
			limits: limits,
		})
	})
	if err != nil && !errors.Is(err, errWall) && !errors.Is(err, errTooMuchOutput) {
		return err
	}
	ffprobe.AddFrameSideData(info, out.Bytes())
	return nil
}

// keyframeArgs returns the arguments for an ffprobe that prints the side data of the first keyframe.
func keyframeArgs(path string, c media.Container, film media.Stream) []string {
	packets := "%+#1"
	if c.IsMPEG() { // a broadcast starts anywhere
		packets = "%+#120"
	}
	args := []string{"-hide_banner", "-v", "error", "-max_alloc", strconv.Itoa(MaxAlloc), "-threads", "1", "-skip_frame", "nokey", "-skip_loop_filter", "all",
		"-select_streams", strconv.Itoa(film.Index), "-read_intervals", packets, "-print_format", "json=compact=1", "-show_frames"}
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}
