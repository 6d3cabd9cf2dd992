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
func (p probing) probeVideo(ctx context.Context) error {
	film, ok := p.info.Video()
	if !ok {
		return nil
	}
	f, err := os.Open(p.path)
	if err != nil {
		return fmt.Errorf("probe: %w", err)
	}
	defer f.Close()
	defer p.runner.RecoverParser()
	mediafile.AddPacketTraits(f, p.info)
	if !film.MayHideLightLevels() {
		return nil
	}
	out, _, err := p.runner.probeHeaders(ctx, p.path, p.info.Size, keyframeArgs(p.path, p.info.Container, film))
	if err != nil && !errors.Is(err, errWall) && !errors.Is(err, errTooMuchOutput) {
		return err
	}
	ffprobe.AddFrameSideData(p.info, out)
	return nil
}

// keyframeArgs returns the arguments for an ffprobe that prints the side data of the first keyframe.
func keyframeArgs(path string, c media.Container, film media.Stream) []string {
	packets := "%+#1"
	if c.IsMPEG() { // a broadcast starts anywhere
		packets = "%+#120"
	}
	args := ffprobeArgs("error", "-skip_frame", "nokey", "-skip_loop_filter", "all",
		"-select_streams", strconv.Itoa(film.Index), "-read_intervals", packets, "-print_format", "json=compact=1", "-show_frames")
	args = append(args, guardArgs(c, probeList)...)
	return append(args, "-i", "file:"+path)
}
