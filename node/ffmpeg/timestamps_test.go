package ffmpeg

import (
	"io"
	"reflect"
	"testing"

	"malla/node/media"
)

func TestTimestampsAreReadFromFFprobe(t *testing.T) {
	const listed = `packet|1|80|-40|30
packet|0|N/A|-7|20
packet|1|40|0|25
packet|0|N/A|N/A|20
packet|0|2000000000000000000|0|20
packet|0|-2000000000000000000|0|20
packet|0|1|1
stream|0|opus|audio|0/0
stream|1|vp9|video|1/1000
stream|2|vp9|video
format|1.25
format
other|1|2|3|4
`
	var table timesTable
	if _, err := io.WriteString(&RowWriter{Take: table.take}, listed); err != nil {
		t.Fatal(err)
	}
	want := Timing{Length: 1.25, Streams: []StreamTiming{
		{Kind: "audio", Codec: "opus", Base: media.Microseconds, Times: []int64{-7}, End: 13, Timeless: 3},
		{Kind: "video", Codec: "vp9", Base: media.Rational{Num: 1, Den: 1000}, Times: []int64{40, 80}, End: 110},
	}}
	if got := table.done(); !reflect.DeepEqual(got, want) || got.Film().Codec != "vp9" {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
