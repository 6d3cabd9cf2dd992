package mediafile

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"

	"malla/node/media"
)

// Each of these files has audio with frames of 0.1 s, a gap of 2 s and an end at 3.4 s, and one
// subtitle from 1 s to 1.5 s.
var timedFiles = map[media.Container]string{media.Matroska: timedMatroska(), media.MOV: timedMP4()}

var timedStreams = []media.Stream{{Type: "audio", Codec: "aac", Profile: "LC", SampleRate: 10240}, {Index: 1, Type: "subtitle"}}

// timedMatroska returns a live recording: its segment and its clusters have no size.
func timedMatroska() string {
	el := func(id, body string) string { return id + string([]byte{0x80 | byte(len(body))}) + body }
	const cluster = "\x1f\x43\xb6\x75\xff"
	return "\x18\x53\x80\x67\xff" + el("\x15\x49\xa9\x66", el("\x2a\xd7\xb1", "\x05\xf5\xe1\x00")) + // ticks of 0.1 s
		el("\x16\x54\xae\x6b", el("\xae", "\xd7\x81\x07\x83\x81\x02")+el("\xae", "\xd7\x81\x02\x83\x81\x11")) +
		cluster + el("\xe7", "\x0a") + el("\xa3", "\x87\x00\x00\x04\x02abc") + el("\xa0", el("\xa1", "\x82\x00\x00\x00Hi")+el("\x9b", "\x05")) +
		cluster + el("\xe7", "\x22") + el("\xa3", "\x87\xff\xff\x00d")
}

func timedMP4() string {
	words := func(all ...int32) string {
		b, _ := binary.Append(nil, binary.BigEndian, all)
		return string(b)
	}
	box := func(kind, body string) string { return words(int32(8+len(body))) + kind + body }
	header := words(0, 0, 0, 10, 34)
	trak := func(handler, edits, tables string) string {
		return box("trak", edits+box("mdia", box("mdhd", header)+box("hdlr", words(0, 0)+handler)+box("minf", box("stbl", tables))))
	}
	return box("moov", box("mvhd", header)+
		trak("soun", box("edts", box("elst", words(0, 2, 11, -1, 0, 23, 1, 0))), box("stts", words(0, 3, 2, 1, 1, 21, 1, 1)))+
		trak("sbtl", "", box("stts", words(0, 2, 1, 10, 2, 5))+box("stsz", words(0, 0, 3, 2, 4, 2))))
}

func TestTimelineFindsEndsGapsAndSubtitles(t *testing.T) {
	for c, file := range timedFiles {
		info := media.Info{Container: c, Streams: timedStreams}
		tracks, err := Timeline(strings.NewReader(file), int64(len(file)), info)
		if err != nil || len(tracks) != 2 {
			t.Fatalf("%s: got %v, %v, want length 2", c, tracks, err)
		}
		const want = "4 3.40 2.00 [{1.00 1.50}]"
		if got := fmt.Sprintf("%d %.2f %.2f %.2f", tracks[0].Packets, tracks[0].End, tracks[0].Drift, tracks[1].Cues); got != want {
			t.Errorf("%s: got %s, want %s", c, got, want)
		}
		if tracks, err := Timeline(strings.NewReader(file), int64(len(file)-1), info); tracks != nil || err != nil {
			t.Errorf("%s, truncated: got %v, %v, want nothing", c, tracks, err)
		}
	}
}

func FuzzTimeline(f *testing.F) {
	for _, file := range timedFiles {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		for c := range timedFiles {
			tracks, err := Timeline(strings.NewReader(file), int64(len(file)), media.Info{Container: c, Streams: timedStreams})
			if err != nil || len(tracks) > media.MaxStreams {
				t.Errorf("%s: %d tracks, %v, want length at most %v", c, len(tracks), err, media.MaxStreams)
			}
		}
	})
}
