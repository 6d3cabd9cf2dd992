package mpeg

import (
	"bytes"
	"slices"
	"testing"

	"malla/node/media"
)

// programStream returns a video and an audio packet for each second in the ranges, but no audio
// in the seconds from mute[0] to mute[1].
func programStream(mute [2]int64, ranges ...[2]int64) (out []byte) {
	for _, r := range ranges {
		for second := r[0]; second < r[1]; second++ {
			for _, id := range []byte{0xe0, 0xc0} {
				packet := append([]byte{0, 0, 1, id, 1, 44, 0x80, 0x80, 5}, make([]byte, 297)...)
				writeStamp(packet[9:14], second*Second)
				if id == 0xe0 || second <= mute[0] || second >= mute[1] {
					out = append(out, packet...)
				}
			}
		}
	}
	return out
}

func adtsFrames(channels byte) []byte {
	return bytes.Repeat([]byte{0xff, 0xf1, 0x4c, channels << 6, 1, 0x1f, 0xfc, 0}, 3)
}

func TestScanTellsPausesFromJumpsOfTheClock(t *testing.T) {
	type seconds = [2]int64
	for name, row := range map[string]struct {
		container media.Container
		data      []byte
		want      Scan
	}{
		"nothing is missing":   {media.MPEGPS, programStream(seconds{}, seconds{0, 30}), Scan{}},
		"the audio pauses":     {media.MPEGPS, programStream(seconds{5, 25}, seconds{0, 30}), Scan{Pause: 20, Skipped: 20}},
		"reception is lost":    {media.MPEGPS, programStream(seconds{}, seconds{0, 5}, seconds{10, 15}), Scan{Pause: 6, Skipped: 6}},
		"adverts were cut out": {media.MPEGPS, programStream(seconds{}, seconds{0, 5}, seconds{300, 305}), Scan{Skipped: 296}},
		"clips were joined":    {media.MPEGPS, programStream(seconds{}, seconds{0, 5}, seconds{0, 5}, seconds{10, 15}), Scan{Skipped: 6}},
		"AAC stays stereo":     {media.AAC, slices.Concat(adtsFrames(1)[:7], []byte("a tag"), adtsFrames(2)), Scan{}},
		"AAC becomes stereo":   {media.AAC, slices.Concat(adtsFrames(1), adtsFrames(2)), Scan{AACChanges: true}},
	} {
		if got, err := ScanPackets(bytes.NewReader(row.data), media.Info{Container: row.container}); got != row.want || err != nil {
			t.Errorf("%s: got %+v, %v, want %+v", name, got, err, row.want)
		}
	}
}

func FuzzScanPackets(f *testing.F) {
	f.Add(programStream([2]int64{}, [2]int64{0, 1}))
	f.Add(adtsFrames(2))
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, c := range []media.Container{media.MPEGTS, media.MPEGPS, media.AAC} {
			if _, err := ScanPackets(bytes.NewReader(data), media.Info{Container: c}); err != nil {
				t.Error(err)
			}
		}
	})
}
