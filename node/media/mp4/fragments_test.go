package mp4

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"malla/node/media/internal/binio"
)

// fragmentedSample returns an init segment and a fragment with two samples.
func fragmentedSample() []byte {
	words := func(all ...int32) []byte { return binio.Pack(all) }
	config := encodeBox("avcC", []byte("\x01\x64\x00\x1e\xff\xe1\x00\x03sps\x01\x00\x03pps"))
	table := encodeBox("stbl", encodeBox("stsd", words(0, 1), encodeBox("avc1", make([]byte, videoEntrySize), config)))
	trak := encodeBox("trak", encodeBox("tkhd", words(0, 16<<16, 9<<16)), encodeBox("mdia", encodeBox("minf", table)))
	moof := func(offset int) []byte {
		run := encodeBox("trun", words(0xa05, 2, int32(offset), 5, 2, 80, 3, -40))
		return encodeBox("moof", encodeBox("traf", encodeBox("tfhd", words(0x20, 1, 7)), encodeBox("tfdt", words(0, 100)), run))
	}
	moov := encodeBox("moov", trak, encodeBox("mvex", encodeBox("trex", words(0, 1, 1, 40, 0, 0))))
	return slices.Concat(moov, moof(len(moof(0))+8), encodeBox("mdat", []byte("aabbb")))
}

func TestFragmentsTakeDefaultsFromTheirHeaders(t *testing.T) {
	file := fragmentedSample()
	f, err := ParseFragmented(file)
	codec, units := f.ParameterSets()
	const want = "16x9 h264 [sps pps] [{100 40 80 5 [97 97]} {140 40 -40 7 [98 98 98]}]"
	if got := fmt.Sprintf("%dx%d %s %s %v", f.Width>>16, f.Height>>16, codec, units, f.Samples); got != want || err != nil {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
	if _, err := ParseFragmented(file[:len(file)-1]); err == nil {
		t.Error("got no error for a truncated file, want one")
	}
}

func FuzzFragments(f *testing.F) {
	file := fragmentedSample()
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 0x82}, file[i+1:]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got, _ := ParseFragmented(data)
		if len(got.Samples) > len(data) {
			t.Errorf("got %d samples, want at most %d", len(got.Samples), len(data))
		}
		got.ParameterSets()
		new(AACStream).Take(data, nil, func(int64, []byte) {})
		CodecHeader(bytes.NewReader(data), int64(len(data)))
		ReadPacketTimes(bytes.NewReader(data), int64(len(data)))
	})
}
