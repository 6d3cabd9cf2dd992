package matroska

import (
	"bytes"
	"maps"
	"testing"

	"malla/node/media/internal/binio"
)

// longElement returns an element with a size of four bytes.
func longElement(id, body string) string {
	return id + string([]byte{0x10, byte(len(body) >> 16), byte(len(body) >> 8), byte(len(body))}) + body
}

// statisticsSample returns a file by mkvmerge with three tracks, whose second and third have statistics by these programs.
func statisticsSample(second, third string) []byte {
	el := longElement
	tag := func(uid, writer, size string) string {
		simple := func(name, value string) string { return el("\x67\xc8", el("\x45\xa3", name)+el("\x44\x87", value)) }
		return el("\x73\x73", el("\x63\xc0", el("\x63\xc5", uid))+simple("NUMBER_OF_BYTES", size)+simple("_STATISTICS_WRITING_APP", writer))
	}
	track := func(uid string) string { return el("\xae", el("\x73\xc5", uid)) }
	parts := el("\x15\x49\xa9\x66", el("\x57\x41", "mkvmerge")) + el("\x16\x54\xae\x6b", track("a")+track("b")+track("c")) +
		el("\x12\x54\xc3\x67", tag("c", third, "30")+tag("b", second, "20"))
	return []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", parts))
}

func trackSizesOf(file []byte) map[int]int64 {
	return TrackSizes(binio.NewReader(bytes.NewReader(file), int64(len(file))))
}

func TestTrackSizesComeOnlyFromTheWriterOfTheFile(t *testing.T) {
	for third, want := range map[string]map[int]int64{"mkvmerge": {1: 20, 2: 30}, "MakeMKV": {1: 20}} {
		if got := trackSizesOf(statisticsSample("mkvmerge", third)); !maps.Equal(got, want) {
			t.Errorf("statistics by %s: got %v, want %v", third, got, want)
		}
	}
}

func FuzzTrackSizesFitTheFile(f *testing.F) {
	file := statisticsSample("mkvmerge", "mkvmerge")
	for i := range file {
		f.Add(file[:i])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for index, size := range trackSizesOf(data) {
			if size <= 0 || size > int64(len(data)) {
				t.Errorf("got %d bytes for track %d of a file of %d", size, index, len(data))
			}
		}
	})
}
