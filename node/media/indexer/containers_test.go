package indexer

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/demux"
	"malla/node/media/internal/mediatest"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
)

// FuzzLayout walks through files that nobody made.
func FuzzLayout(f *testing.F) {
	f.Add([]byte("\x00\x00\x00\x18ftypisom\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x08moov"))
	f.Add([]byte("RIFF\x10\x00\x00\x00AVI LIST\x04\x00\x00\x00movi"))
	f.Add([]byte("\x1a\x45\xdf\xa3\x80\x18\x53\x80\x67\x85\x1c\x53\xbb\x6b\x80"))
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		for _, walk := range []func() (demux.Layout, error){
			func() (demux.Layout, error) { return mp4.Layout(r) },
			func() (demux.Layout, error) { return matroska.Layout(r) },
			func() (demux.Layout, error) { return riff.AVILayout(r) },
		} {
			lay, _ := walk()
			for _, s := range media.JoinSpans(lay.Head, int64(len(data))) {
				if s.From < 0 || s.To > int64(len(data)) || s.From >= s.To {
					t.Fatalf("got %v, want From at least 0 and To at most %v and From less than %v", s, int64(len(data)), s.To)
				}
			}
		}
	})
}

func FuzzListSamplesStaysInTheFile(f *testing.F) {
	box := mediatest.Box
	words := func(all ...uint32) (b []byte) {
		for _, n := range all {
			b = binary.BigEndian.AppendUint32(b, n)
		}
		return b
	}
	times := words(0, 0, 0, 1000, 120, 0, 0, 0)
	file := slices.Concat(box("mdat", []byte("aabbbc")), box("moov", box("mvhd", times), box("trak", box("mdia", box("mdhd", times), box("minf", box("stbl",
		box("stsz", words(0, 0, 3, 2, 3, 1)), box("stsc", words(0, 2, 1, 2, 1, 2, 1, 1)), box("stco", words(0, 2, 8, 13)),
		box("stts", words(0, 1, 3, 40)), box("ctts", words(0, 1, 3, 0)), box("stss", words(0, 1, 1))))))))
	first := &PacketTable{base: media.Rational{Num: 1, Den: 1000}, packets: []demux.Packet{{Pos: 8, Size: 2, Key: true}}}
	want := []demux.Packet{first.packets[0], {PTS: 40, Pos: 10, Size: 3}, {PTS: 80, Pos: 13, Size: 1}}
	if got := ListSamples(bytes.NewReader(file), int64(len(file)), 0, first); got == nil || !slices.Equal(got.packets, want) {
		f.Fatalf("got %+v, want %v", got, want)
	}
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got := ListSamples(bytes.NewReader(data), int64(len(data)), 0, first)
		if got != nil && slices.ContainsFunc(got.packets, func(p demux.Packet) bool { return p.Pos < 0 || p.Pos+int64(p.Size) > int64(len(data)) }) {
			t.Errorf("got %v in a file of %d bytes", got.packets, len(data))
		}
	})
}

func FuzzBlockListerIgnoresHowBytesArrive(f *testing.F) {
	el := func(id, body string) string { return id + string([]byte{0x80 | byte(len(body))}) + body }
	tracks := el("\x16\x54\xae\x6b", el("\xae", el("\xd7", "\x01")+el("\x83", "\x01")))
	blocks := el("\xa3", "\x81\x00\x00\x80a") + el("\xa0", el("\xfb", "\x01")+el("\xa1", "\x81\x00\x28\x00b")) + el("\xa0", el("\xa1", "\x81\x00\x50\x00c"))
	file := []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", tracks+el("\x1f\x43\xb6\x75", el("\xe7", "\x05")+blocks)))
	var seed matroska.BlockLister
	want := []demux.Packet{{PTS: 5, Pos: 33, Size: 1, Key: true}, {PTS: 45, Pos: 45, Size: 1}, {PTS: 85, Pos: 54, Size: 1, Key: true}}
	_, err := seed.Write(file)
	if got, _, _ := seed.Listed(); err != nil || !slices.Equal(got, want) {
		f.Fatalf("got %v, %v, want %v", got, err, want)
	}
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]), byte(i%5))
	}
	f.Fuzz(func(t *testing.T, data []byte, step byte) {
		var whole, pieces matroska.BlockLister
		_, _ = whole.Write(data)
		for piece := range slices.Chunk(bytes.Clone(data), 1+int(step)) {
			_, _ = pieces.Write(piece)
			clear(piece)
		}
		packets, _, _ := whole.Listed()
		first := &PacketTable{packets: packets, base: media.Rational{Num: 1, Den: 1000}}
		want, ok := FromBlocks(&whole, first)
		if got, _ := FromBlocks(&pieces, first); !reflect.DeepEqual(got, want) || ok && !got.Valid() {
			t.Errorf("got %+v, want a valid %+v", got, want)
		}
	})
}
