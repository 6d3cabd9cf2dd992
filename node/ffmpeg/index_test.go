package ffmpeg_test

import (
	"errors"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
)

func TestIndexSaysWhyAVideoCannotBeCut(t *testing.T) {
	const listed = "echo 'packet|0|10|5|K_'; echo 'stream|25/1|1/1000'; "
	info, _ := plantest.Feature720(1)
	info.Size, info.Streams[0].Index = 77, 3
	in := mediatest.Write(t, "in", nil)
	for _, row := range []struct {
		name, ffprobe string
		container     media.Container
		want, ofCopy  string
		err           error
	}{
		{"the main video is listed", `case "$*" in *"-select_streams 3 "*) ` + listed + "esac", media.Matroska, "", "", nil},
		{"ffprobe complains", listed + "echo 'File ended prematurely' >&2", media.Matroska, "damaged", "", nil},
		{"ffprobe fails halfway", listed + "exit 1", media.Matroska, "cannot be read", "cannot be read", nil},
		{"ffprobe runs out of time", listed + "kill -XCPU $$", media.Matroska, "too long", "too long", nil},
		{"the container has no index", listed, media.FLV, "Flash", "Flash", nil},
		{"the first ffprobe is killed", listed + "if $once; then kill -KILL $$; fi", media.Matroska, "", "", nil},
		{"the node is busy", "kill -KILL $$", media.Matroska, "", "", ffmpeg.ErrBusy},
	} {
		r := ffmpegtest.WithProbe(t, row.ffprobe)
		info.Container = row.container
		x, err := r.Index(t.Context(), in, info)
		if !errors.Is(err, row.err) || !plantest.IsReason(x.Unfit, row.want) ||
			err == nil && (x.Size != 77 || x.Unfit == "" && len(x.Pictures) != 1) {
			t.Errorf("%s: got %+v, %v, want 77 bytes with one frame or %q, %v", row.name, x, err, row.want, row.err)
		}
		if x, err := r.IndexCopy(t.Context(), in, info); !errors.Is(err, row.err) || !plantest.IsReason(x.Unfit, row.ofCopy) {
			t.Errorf("%s, in a copy: got %q, %v, want %q, %v", row.name, x.Unfit, err, row.ofCopy, row.err)
		}
	}
}
