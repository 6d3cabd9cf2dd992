package media

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestLooseIndexEstimatesFrames(t *testing.T) {
	info := Info{Container: MPEGTS, Kind: Video, Streams: []Stream{{Type: "video", Codec: "h264", Width: 720, Height: 576, FPS: 25, Interlaced: true}}}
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
		x, err := table.Index(Index{Size: 9999, Unfit: MPEGTS.Uncuttable()}, nil, info)
		if got := fmt.Sprint(x.Pictures, x.MPEG.Jumps); err != nil || got != row.want || x.Unfit == "" || x.LacksTimes() {
			t.Errorf("%s: got %+v, %v, want %s", row.name, x, err, row.want)
		}
		stored, _ := x.MarshalBinary()
		if got, err := ReadIndex(bytes.NewReader(stored)); err != nil || !reflect.DeepEqual(got, x) {
			t.Errorf("%s: got %+v, %v after storing, want %+v", row.name, got, err, x)
		}
	}
}

func FuzzExtractOnlyAddsTables(f *testing.F) {
	const packet = "\x00\x00\x01\xe0\x00\x09\x80\x80\x05\x21\x00\x01\x00\x01a"
	f.Add([]byte(packet + packet[:12]))
	f.Add([]byte("\x47\x41\xe0\x10" + strings.Repeat(packet, 13))[:tsSize])
	f.Fuzz(func(t *testing.T, data []byte) {
		x := Index{Size: int64(len(data)), Pictures: []int64{0}, MPEG: MPEGTrack{ID: 0x1e0}}
		for _, c := range []Container{MPEGTS, MPEGPS} {
			var out bytes.Buffer
			if err := x.Extract(&out, bytes.NewReader(data), Info{Container: c}, Segment{To: 1}); err != nil || out.Len() > len(data)+2*tsSize {
				t.Errorf("%s: got %d bytes, %v, want at most %d and two tables", c, out.Len(), err, len(data))
			}
		}
	})
}
