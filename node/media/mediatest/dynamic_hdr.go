package mediatest

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"strings"
)

// A bitText has bits as the digits 0 and 1.
type bitText struct{ strings.Builder }

// put writes each value with n bits.
func (b *bitText) put(n int, values ...int) {
	for _, v := range values {
		fmt.Fprintf(b, "%0*b", n, v&(1<<n-1))
	}
}

func (b *bitText) golomb(values ...int) {
	for _, v := range values {
		b.put(2*bits.Len(uint(v+1))-1, v+1)
	}
}

func (b *bitText) align() { b.WriteString("0000000"[:-b.Len()&7]) }

func (b *bitText) bytes() []byte {
	b.align()
	data := make([]byte, b.Len()/8)
	for i, digit := range []byte(b.String()) {
		data[i/8] = data[i/8]<<1 | digit&1
	}
	return data
}

// An RPU describes the Dolby Vision data of a frame.
type RPU struct {
	Number     int    // below 4096; it becomes the brightness of the source
	Bars       [4]int // left, right, top and bottom
	Layer      string // "", "minimal" or "full"
	Bent       bool   // its curves are not straight
	Compressed bool   // it takes its curves, colours and light levels from an earlier one
}

// Encode returns the RPU without its prefix.
func (r RPU) Encode() []byte { return WithChecksum(r.Content()) }

// Content returns it without its checksum too.
func (r RPU) Content() []byte {
	flag := map[bool]int{true: 1}
	hasLayer := flag[r.Layer != ""]
	var b bitText
	b.put(6, 2)
	b.put(11, 18)
	b.put(4, 1, 0)
	b.put(4, 0b1000)
	b.golomb(23)
	b.put(3, 0b010)
	b.golomb(2, 2, 4)
	b.put(4, flag[r.Compressed])
	b.put(1, hasLayer, 1-hasLayer, 1, flag[r.Compressed])
	if b.golomb(0); !r.Compressed {
		r.putMapping(&b)
	}
	r.putDisplay(&b)
	return b.bytes()
}

// WithChecksum completes the content of an RPU.
func WithChecksum(content []byte) []byte {
	sum := ^uint32(0)
	for i := range 8 * len(content) {
		sum = sum<<1 ^ (sum>>31^uint32(content[i/8]>>(7-i%8)&1))*0x04c11db7
	}
	return append(binary.BigEndian.AppendUint32(slices.Clip(content), sum), 0x80)
}

func (r RPU) putMapping(b *bitText) {
	number := func(whole, fraction int) {
		b.golomb(whole)
		b.put(23, fraction)
	}
	b.golomb(0, 0)
	for range 3 {
		b.golomb(0)
		b.put(10, 0, 1023)
	}
	if r.Layer != "" {
		b.put(3, 0)
		b.put(10, 0, 1023)
	}
	b.golomb(0, 0)
	for range 3 {
		if r.Bent {
			b.golomb(0, 1)
			number(0, 77)
		} else {
			b.put(3, 0b110)
		}
		number(0, 0)
		number(1, 0)
	}
	for i := 0; i < 3 && r.Layer != ""; i++ {
		b.put(10, map[string]int{"full": 512}[r.Layer])
		number(1, 0)
		number(0, 0)
		number(0, 0)
	}
}

func (r RPU) putDisplay(b *bitText) {
	b.golomb(0, 0, 0)
	if r.Compressed {
		b.golomb(1)
	} else {
		b.put(16, 9574, 0, 13802, 9574, -1540, -5348, 9574, 17610, 0)
		b.put(32, 1<<24, 1<<27, 1<<27)
		b.put(16, 7222, 8771, 390, 2654, 12430, 1300, 0, 422, 15962, 65535, 0, 0, 0, 0)
		b.put(5, 12)
		b.put(2, 0, 0, 1)
		b.put(12, 7, r.Number)
		b.put(10, 42)
		b.golomb(2)
	}
	b.align()
	b.golomb(7)
	b.put(8, 5)
	b.put(13, r.Bars[:]...)
	b.put(4, 0)
	if !r.Compressed {
		b.golomb(8)
		b.put(8, 6)
		b.put(16, 1000, 1, 900, 300)
	}
}

// Unit returns the RPU as it is in a sample of HEVC.
func (r RPU) Unit() []byte { return RPUUnit(r.Content()) }

// RPUUnit is like [RPU.Unit] for any content.
func RPUUnit(content []byte) []byte {
	return HEVCUnit(62, append([]byte{0x19}, WithChecksum(content)...))
}

// HDR10Plus returns a T.35 message whose mean brightness is a number.
func HDR10Plus(number int) []byte {
	var b bitText
	b.put(8, 0xb5, 0, 0x3c, 0, 1, 4, 1)
	b.put(2, 1)
	b.put(27, 400)
	b.put(1, 0)
	b.put(17, 9000, 9000, 9000, number)
	b.put(4, 0)
	b.put(10, 0)
	b.put(3, 0)
	return b.bytes()
}

// SEIUnit returns T.35 messages of less than 255 bytes as one unit in a sample of HEVC.
func SEIUnit(messages ...[]byte) []byte {
	var content []byte
	for _, m := range messages {
		content = slices.Concat(content, []byte{4, byte(len(m))}, m)
	}
	return HEVCUnit(39, append(content, 0x80))
}

// HEVCUnit returns a NAL unit after its length.
func HEVCUnit(kind byte, content []byte) []byte {
	unit := []byte{kind << 1, 1}
	for _, c := range content {
		if n := len(unit); c <= 3 && unit[n-1] == 0 && unit[n-2] == 0 {
			unit = append(unit, 3)
		}
		unit = append(unit, c)
	}
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(unit))), unit...)
}
