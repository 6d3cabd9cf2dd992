package matroska

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
)

func cuedInfo(data []byte) media.Info {
	return media.Info{Container: media.Matroska, Size: int64(len(data)),
		Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 16, Height: 16, FPS: 25}}}
}

func TestRefineTakesExactTimesOrGivesUp(t *testing.T) {
	rough, ok, err := CueIndex(bytes.NewReader(cuedSample()), cuedInfo(cuedSample()))
	if !ok {
		t.Fatalf("got no index: %v", err)
	}
	for at, want := range map[string][]int64{"\x28": {0, 40, 80, 120}, "\x29": {0, 41, 80, 120}, "\x2c": nil, "\x01": nil} {
		file := bytes.Replace(cuedSample(), []byte("\x81\x00\x28"), []byte("\x81\x00"+at), 1)
		x, ok, err := Refine(bytes.NewReader(file), cuedInfo(file), rough, media.Segment{To: 2})
		if ok != (want != nil) || ok && !slices.Equal(x.Pictures, want) {
			t.Errorf("a frame at %d ms: got %v, %t, %v, want %v", at[0], x.Pictures, ok, err, want)
		}
	}
}

func TestRefinePassesTheManyBlocksOfTrueHD(t *testing.T) {
	el := longElement
	audio := strings.Repeat("\xa3\x85\x82\x00\x00\x80a", 110_000) // a minute and a half
	cluster := func(at string) string {
		return el("\x1f\x43\xb6\x75", el("\xe7", at)+el("\xa3", "\x81\x00\x00\x80key")+audio+el("\xa3", "\x81\x00\x28\x00b"))
	}
	tracks := el("\x16\x54\xae\x6b", el("\xae", el("\xd7", "\x01")+el("\x83", "\x01")))
	cues := func(first int) string {
		point := func(at string, pos int) string {
			return el("\xbb", el("\xb3", at)+el("\xb7", el("\xf7", "\x01")+el("\xf1", string([]byte{byte(pos >> 16), byte(pos >> 8), byte(pos)}))))
		}
		return el("\x1c\x53\xbb\x6b", point("\x00", first)+point("\x50", first+len(cluster("\x00"))))
	}
	file := []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", tracks+cues(len(tracks)+len(cues(0)))+cluster("\x00")+cluster("\x50")))

	rough, ok, err := CueIndex(bytes.NewReader(file), cuedInfo(file))
	if !ok {
		t.Fatalf("got no index: %v", err)
	}
	if _, ok, err := Refine(bytes.NewReader(file), cuedInfo(file), rough, media.Segment{To: 4}); !ok {
		t.Errorf("got no times: %v", err)
	}
}

func FuzzRefinedIndexIsValid(f *testing.F) {
	file := cuedSample()
	for i := 0; i < len(file); i += 3 {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		rough, ok, _ := CueIndex(bytes.NewReader(data), cuedInfo(data))
		if !ok {
			return
		}
		x, ok, err := Refine(bytes.NewReader(data), cuedInfo(data), rough, media.Segment{From: len(rough.Pictures) / 2, To: len(rough.Pictures)})
		if err != nil || ok && !rough.Approximates(x) {
			t.Errorf("got %+v, %v, want none, or one like %+v", x, err, rough)
		}
	})
}

func TestBlockListerSkipsLargeBlocksOfAFile(t *testing.T) {
	el := func(id, body string) string {
		return id + string([]byte{0x10, byte(len(body) >> 16), byte(len(body) >> 8), byte(len(body))}) + body
	}
	blocks := ""
	for i := range 40 {
		blocks += el("\xa3", "\x81\x00"+string(rune(i))+"\x80"+string(make([]byte, 1+i*i*100)))
	}
	tracks := el("\x16\x54\xae\x6b", el("\xae", el("\xd7", "\x01")+el("\x83", "\x01")))
	file := []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", tracks+el("\x1f\x43\xb6\x75", el("\xe7", "\x05")+blocks)))
	for _, size := range []int{len(file), len(file) - 5000} {
		var want, got BlockLister
		_, _ = want.Write(file[:size])
		counted := &countedFile{Reader: bytes.NewReader(file[:size])}
		err := got.ListFile(counted, int64(size))
		if got.pending, want.pending = nil, nil; err != nil || !reflect.DeepEqual(got, want) || counted.read > size/10 {
			t.Errorf("got %d packets from %d bytes, %v, want %d from few of %d", len(got.packets), counted.read, err, len(want.packets), size)
		}
	}
}

type countedFile struct {
	*bytes.Reader
	read int
}

func (f *countedFile) ReadAt(p []byte, at int64) (int, error) {
	f.read += len(p)
	return f.Reader.ReadAt(p, at)
}
