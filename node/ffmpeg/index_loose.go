package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/indexer"
)

// loose builds the loose index of a video whose exact index is unfit.
func (in indexing) loose(ctx context.Context, exact media.Index) (media.Index, error) {
	var table *indexer.LooseTable
	args := packetArgs(in.path, in.info.Container, in.info.Main().Index)
	args[slices.Index(args, packetEntries)] = "packet=pts,dts,size,pos,flags:stream=id,r_frame_rate,time_base:format=start_time"
	unfit, _, err := in.runner.listRows(ctx, in.path, in.info.Size, child{path: in.runner.tools.FFprobe, args: args}, func() *RowWriter {
		table = &indexer.LooseTable{}
		return &RowWriter{Take: table.Take}
	})
	p := Params{Input: in.path, Info: in.info}
	if err == nil && unfit == "" && in.info.Container.IsMPEG() {
		if err = in.runner.ScanInput(ctx, &p); err == nil && table.MayJump() {
			unfit, err = in.followClock(ctx, p, table)
		}
	}
	if err != nil || unfit != "" {
		return media.Index{Size: in.info.Size, Unfit: unfit}, err
	}
	f, err := os.Open(in.path)
	if err != nil {
		return media.Index{}, fmt.Errorf("index: %w", err)
	}
	defer f.Close()
	x, err := table.Index(media.Index{Size: in.info.Size, Unfit: exact.Unfit}, f, in.info)
	x.MPEG.FalseJumps = x.Loose && p.Scan.FalseJumps
	return x, err
}

// followClock asks FFmpeg how it bridges the jumps of an MPEG stream's clock. That depends on the
// audio, so it decodes the same tracks as a conversion.
func (in indexing) followClock(ctx context.Context, p Params, table *indexer.LooseTable) (unfit string, err error) {
	args := slices.Concat(QuietArgs("error", 1), p.DiscontinuityArgs(), p.GuardArgs(), []string{"-i", p.Source(), "-map", StreamSpec(p.Info.Main())})
	for _, s := range p.Info.Streams {
		if s.IsAudio() {
			args = append(args, "-map", StreamSpec(s))
		}
	}
	args = append(args, "-c:v", "copy", "-copyinkf", "-c:a", "pcm_s16le", "-f", "framecrc", "pipe:1")
	var times []string
	unfit, _, err = in.runner.listRows(ctx, p.Input, p.Info.Size, child{path: in.runner.tools.FFmpeg, args: args}, func() *RowWriter {
		times = nil
		return &RowWriter{Take: func(row []string) error {
			if f := strings.SplitN(row[0], ",", 3); len(f) == 3 && f[0] == "0" {
				times = append(times, strings.Clone(f[1]))
			}
			return nil
		}}
	})
	for _, dts := range times {
		table.Retime(dts)
	}
	return unfit, err
}

// onlyOfDecoder reports whether all errors in a log are about frames, and none about the container.
func onlyOfDecoder(log string, film media.Stream) bool {
	for line := range strings.Lines(log) {
		if !strings.HasPrefix(line, "["+film.Codec+" @") && !strings.HasPrefix(line, "[NULL @") { // its parser has no name
			return false
		}
	}
	return true
}
