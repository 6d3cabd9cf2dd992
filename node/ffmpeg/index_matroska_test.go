package ffmpeg_test

import (
	"reflect"
	"slices"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/matroska"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestIndexOfBlocksEqualsThatOfFFprobe(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, args := range map[string]string{
		"late.mkv":    "-map 1 -map 0 -c:a mp2 -preset veryfast -g 20 -output_ts_offset 5",
		"open.mkv":    "-c:a mp2 -preset veryfast -g 20 -x264-params open-gop=1 -reserve_index_space 2000",
		"hevc.mkv":    "-an -c:v libx265 -preset ultrafast -x265-params keyint=20:log-level=error",
		"groups.webm": "-c:v libvpx -pix_fmt yuva420p -auto-alt-ref 0 -deadline realtime -g 20",
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "late.mkv")
			data := ffmpegtest.Blinking(t, name, args)
			in := mediatest.Write(t, name, data)
			info := ffmpegtest.Probe(t, r, in)
			want := ffmpegtest.Index(t, r, in, info)
			for _, size := range []int{len(data), len(data) - 1} {
				var blocks matroska.BlockLister
				for piece := range slices.Chunk(data[:size], 7) {
					if _, err := blocks.Write(piece); err != nil {
						t.Fatal(err)
					}
				}
				info.Size = int64(size)
				if got, ok := r.IndexBlocks(t.Context(), in, info, &blocks); ok != (size == len(data)) || ok && !reflect.DeepEqual(got, want) {
					t.Errorf("%d of %d bytes: got %+v, %t, want %+v", size, len(data), got, ok, want)
				}
			}
		})
	}
}
