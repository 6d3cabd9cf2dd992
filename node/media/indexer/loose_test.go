package indexer

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"malla/node/media"
)

func TestLooseIndexEstimatesFrames(t *testing.T) {
	info := media.Info{Container: media.MPEGTS, Kind: media.Video,
		Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 720, Height: 576, FPS: 25, Interlaced: true}}}
	for _, row := range []struct{ name, packets, retimed, want string }{
		{"it starts at a keyframe", "0 3600K 7200", "", "[3600 7200] []"},
		{"two fields are a frame", "0K 1800 3600 N/A 7200K 9000", "", "[0 3600 7200] []"},
		{"missing times are filled in", "0K N/A N/A 10800", "", "[0 3600 7200 10800] []"},
		{"the clock restarts", "9000K 12600 0K 3600", "0 3600 7200 10800", "[9000 12600 16200 19800] [{376 16200}]"},
		{"FFmpeg counts other packets", "9000K 0K", "0", "[] []"},
		{"there is no keyframe", "0 3600", "", "[] []"},
	} {
		var table LooseTable
		for i, p := range strings.Fields(row.packets) {
			_ = table.Take([]string{"packet", "N/A", strings.TrimSuffix(p, "K"), "9", fmt.Sprint(i * 188), p})
		}
		_ = table.Take([]string{"stream", "0x100", "25/1", "1/90000"})
		if got := table.MayJump(); got != (row.retimed != "") {
			t.Errorf("%s: got a jump: %t, want %t", row.name, got, !got)
		}
		for dts := range strings.FieldsSeq(row.retimed) {
			table.Retime(dts)
		}
		x, err := table.Index(media.Index{Size: 9999, Unfit: media.MPEGTS.Uncuttable()}, nil, info)
		if got := fmt.Sprint(x.Pictures, x.MPEG.Jumps); err != nil || got != row.want || x.Unfit == "" || x.LacksTimes() {
			t.Errorf("%s: got %+v, %v, want %s", row.name, x, err, row.want)
		}
		stored, _ := x.MarshalBinary()
		if got, err := media.ReadIndex(bytes.NewReader(stored)); err != nil || !reflect.DeepEqual(got, x) {
			t.Errorf("%s: got %+v, %v after storing, want %+v", row.name, got, err, x)
		}
	}
}
