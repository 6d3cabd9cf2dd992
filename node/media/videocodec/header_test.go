package videocodec

import (
	"bytes"
	"encoding/hex"
	"slices"
	"testing"
)

func FuzzCodecHeader(f *testing.F) {
	for _, seed := range []string{
		"0164001effe100196764001eacd940a02ff970110000030001000007d00f162d9601000568ebecb22c",
		"0101600000009000000000003ff000fcfdf8f800000f04210001002942010101600000030090000003000003003f" +
			"a00502016965959a4932bc05a70800001f480002ee004022000100074401c172b46240",
		"12000a0b0000000cc4ff673efe6090",
		"02000042b55dfe1b8d5f3008",
	} {
		data, _ := hex.DecodeString(seed)
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		before := slices.Clone(data)
		FramePacking(data, "h264")
		for _, read := range []func([]byte) []byte{AVCHeader, HEVCHeader, AV1Header, WithoutDisplayDelay} {
			if got := read(data); len(got) > len(data) || !bytes.Equal(data, before) {
				t.Fatalf("got %x from %x, want a part of the unchanged input", got, before)
			}
		}
	})
}
