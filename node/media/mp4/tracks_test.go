package mp4

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"

	"malla/node/media/internal/binio"
)

func descriptionsOf(entry, kind string, config ...byte) []byte {
	return encodeBox("stsd", binio.Pack([]uint32{0, 1}), encodeBox(entry, make([]byte, videoEntrySize), encodeBox(kind, config)))
}

// reorderedSample returns a video of three frames of four bytes, which carries the file "more".
func reorderedSample() []byte {
	words := func(kind string, all ...uint32) []byte { return encodeBox(kind, binio.Pack(all)) }
	table := encodeBox("stbl", descriptionsOf("avc1", "avcC", 1, 0x64, 0, 0x1f),
		words("stts", 0, 1, 3, 40), words("ctts", 0, 3, 1, 40, 1, 80, 1, 0), words("stss", 0, 1, 1),
		words("stsc", 0, 1, 1, 3, 1), words("stsz", 0, 4, 3), words("stco", 0, 1, 8))
	trak := encodeBox("trak", words("tkhd", 0, 64<<16, 48<<16), encodeBox("edts", words("elst", 0, 1, 120, 40, 1<<16)),
		encodeBox("mdia", words("mdhd", 0, 0, 0, 1000, 120, 0), encodeBox("hdlr", make([]byte, 8), []byte("vide")), encodeBox("minf", table)))
	moov := encodeBox("moov", words("mvhd", 0, 0, 0, 1000, 120, 0, 0, 0), trak)
	return slices.Concat(encodeBox("mdat", []byte("IIIIPPPPBBBB")), moov, Padding([]byte("other padding")), AttachmentHeader(4), []byte("more"))
}

func TestTracksListPacketsAtTheTimesOfAPlayer(t *testing.T) {
	file := bytes.NewReader(reorderedSample())
	tracks, err := ReadTracks(file, file.Size())
	if err != nil || len(tracks) != 1 {
		t.Fatalf("got %v and %v, want one track", tracks, err)
	}
	if got, want := fmt.Sprint(tracks[0].Packets), "[{0 8 4 true false} {80 12 4 false false} {40 16 4 false false}]"; got != want {
		t.Errorf("got the packets %s, want %s", got, want)
	}

	attached, err := Attachments(file, file.Size())
	if err != nil || len(attached) != 1 {
		t.Fatalf("got %d attachments and %v, want one", len(attached), err)
	}
	if got, _ := io.ReadAll(attached[0]); string(got) != "more" {
		t.Errorf("got the attachment %q, want %q", got, "more")
	}
}

func TestTracksNameTheirCodecsExactly(t *testing.T) {
	for want, descriptions := range map[string][]byte{
		"avc1.64001f":      descriptionsOf("avc1", "avcC", 1, 0x64, 0, 0x1f),
		"hvc1.2.4.H153.B0": descriptionsOf("hvc1", "hvcC", 1, 0x22, 0x20, 0, 0, 0, 0xb0, 0, 0, 0, 0, 0, 153),
		"av01.0.08M.10":    descriptionsOf("av01", "av1C", 0x81, 8, 0x4c, 0),
		"vp09.02.41.10":    descriptionsOf("vp09", "vpcC", 1, 0, 0, 0, 2, 41, 0xa2),
		"":                 descriptionsOf("avc1", "avcC", 1),
	} {
		if got := (Fragmented{Descriptions: descriptions}).CodecString(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzTracks(f *testing.F) {
	file := reorderedSample()
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 0x82}, file[i+1:]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		size := int64(len(data))
		Attachments(bytes.NewReader(data), size)
		tracks, _ := ReadTracks(bytes.NewReader(data), size)
		for _, track := range tracks {
			track.Header.CodecString()
			for _, p := range track.Packets {
				if p.Pos < 0 || p.Size < 0 || p.Pos+int64(p.Size) > size {
					t.Fatalf("got the packet %+v in %d bytes", p, size)
				}
			}
		}
	})
}
