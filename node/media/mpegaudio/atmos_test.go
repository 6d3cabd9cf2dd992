package mpegaudio

import (
	"slices"
	"strings"
	"testing"
)

// frameOf returns an E-AC-3 frame of 64 bytes at 48 kHz. kind and fields are binary digits: those before its size, and after its rate.
func frameOf(kind, fields string) []byte {
	frame := make([]byte, 64)
	for i, digit := range []byte(strings.ReplaceAll("0000101101110111"+kind+"000 00000011111 00"+fields, " ", "")) {
		frame[i/8] |= (digit - '0') << (7 - i%8)
	}
	return frame
}

const (
	surround = "11 111 1 10000 11111 " // six blocks of 5.1, with the version and the dialogue level
	sixteen  = " 1 000001 00000001 00010000"
)

func TestAtmosComplexity(t *testing.T) {
	const (
		mixing     = "1 01 100100 100100 1 01010 0 0 11 00000 1111111111111111 1 0 1 11111 0 0 0 0"
		production = " 1 000 1 1 01 1 11111 01 0 1"
	)
	core := slices.Concat([]byte{0x0b, 0x77, 0, 0, 0, 6 << 3}, make([]byte, 122))
	for _, row := range []struct {
		name   string
		packet []byte
		want   int
	}{
		{"plain", frameOf("00", surround+"0 0 0 0"), 0},
		{"marked", frameOf("00", surround+"0 0 0"+sixteen), 16},
		{"other additional information", frameOf("00", surround+"0 0 0 1 000001 00000010 00010000"), 0},
		{"with all metadata", frameOf("00", surround+"1 11111111 "+mixing+production+sixteen), 16},
		{"stereo with one block", frameOf("00", "00 010 0 10000 11111 0 0 1 000 1 1 01 01 0 1 1"+sixteen), 16},
		{"after the core of a Blu-ray", slices.Concat(core, frameOf("01", surround+"0 1 1010000000010000 0 0"+sixteen)), 16},
		{"cut off", frameOf("00", surround+"0 0 0"+sixteen)[:7], 0},
	} {
		if got := AtmosComplexity(row.packet); got != row.want {
			t.Errorf("%s: got %d objects, want %d", row.name, got, row.want)
		}
	}
}

func FuzzAtmosComplexity(f *testing.F) {
	f.Add(frameOf("00", surround+"0 0 0"+sixteen))
	f.Fuzz(func(t *testing.T, packet []byte) {
		if n := AtmosComplexity(packet); n < 0 || n > 255 {
			t.Errorf("got %d objects, want a byte", n)
		}
	})
}
