package media

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
)

func FuzzBlockListerIgnoresHowBytesArrive(f *testing.F) {
	el := func(id, body string) string { return id + string([]byte{0x80 | byte(len(body))}) + body }
	tracks := el("\x16\x54\xae\x6b", el("\xae", el("\xd7", "\x01")+el("\x83", "\x01")))
	blocks := el("\xa3", "\x81\x00\x00\x80a") + el("\xa0", el("\xfb", "\x01")+el("\xa1", "\x81\x00\x28\x00b")) + el("\xa0", el("\xa1", "\x81\x00\x50\x00c"))
	file := []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", tracks+el("\x1f\x43\xb6\x75", el("\xe7", "\x05")+blocks)))
	var seed BlockLister
	want := []packet{{pts: 5, pos: 33, size: 1, key: true}, {pts: 45, pos: 45, size: 1}, {pts: 85, pos: 54, size: 1, key: true}}
	_, err := seed.Write(file)
	if got, _, _ := seed.listed(); err != nil || !slices.Equal(got, want) {
		f.Fatalf("got %v, %v, want %v", got, err, want)
	}
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]), byte(i%5))
	}
	f.Fuzz(func(t *testing.T, data []byte, step byte) {
		var whole, pieces BlockLister
		_, _ = whole.Write(data)
		for piece := range slices.Chunk(bytes.Clone(data), 1+int(step)) {
			_, _ = pieces.Write(piece)
			clear(piece)
		}
		packets, _, _ := whole.listed()
		first := &PacketTable{packets: packets, base: Rational{1, 1000}}
		want, ok := whole.Index(first)
		if got, _ := pieces.Index(first); !reflect.DeepEqual(got, want) || ok && !got.valid() {
			t.Errorf("got %+v, want a valid %+v", got, want)
		}
	})
}
