package transcode

import (
	"bytes"
	"errors"
	"strings"
	"testing"
)

func TestPacketsFindTheirPlaces(t *testing.T) {
	const begin = copyOffset * 48000
	sound := audioJob{AudioSegment: AudioSegment{From: 2, To: 12}, rate: 48000, channels: 2}
	packets := func(times ...int64) (all []timedPacket) {
		for _, at := range times {
			all = append(all, timedPacket{begin + at, []byte{byte(at / 1000)}})
		}
		return all
	}
	for name, row := range map[string]struct {
		times []int64
		want  string // the first bytes; . is silence
	}{
		"in milliseconds":       {[]int64{1008, 2064, 3072, 4080, 5136}, "2345......"},
		"with a pause":          {[]int64{2048, 3072, 10240, 11264}, "23......:;"},
		"without sound":         {nil, ".........."},
		"beside their places":   {[]int64{2248, 3272}, ""},
		"with a gap of one":     {[]int64{2048, 4096}, ""},
		"twice at one time":     {[]int64{2048, 2060}, ""},
		"counted from a packet": {[]int64{-begin, 1024 - begin}, ""},
	} {
		got, err := sound.place(packets(row.times...))
		var text strings.Builder
		for _, data := range got {
			if bytes.Equal(data, silentPacket[2]) {
				text.WriteByte('.')
			} else {
				text.WriteByte('0' + data[0])
			}
		}
		if text.String() != row.want || (row.want == "") != errors.Is(err, errUnaligned) {
			t.Errorf("%s: %s %v", name, text.String(), err)
		}
	}
}
