package matroska

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"malla/node/media"
)

// cuedSample returns a file with two clusters of two frames each.
func cuedSample() []byte {
	el := func(id, body string) string {
		return id + string([]byte{0x40 | byte(len(body)>>8), byte(len(body))}) + body
	}
	tracks := el("\x16\x54\xae\x6b", el("\xae", el("\xd7", "\x01")+el("\x83", "\x01")))
	cluster := func(at string) string {
		return el("\x1f\x43\xb6\x75", el("\xe7", at)+el("\xa3", "\x81\x00\x00\x80key")+el("\xa0", el("\xfb", "\x01")+el("\xa1", "\x81\x00\x28\x00b")))
	}
	cues := func(first int) string {
		point := func(at string, pos int) string {
			return el("\xbb", el("\xb3", at)+el("\xb7", el("\xf7", "\x01")+el("\xf1", string([]byte{byte(pos)}))))
		}
		return el("\x1c\x53\xbb\x6b", point("\x00", first)+point("\x50", first+len(cluster("\x00"))))
	}
	return []byte(el("\x1a\x45\xdf\xa3", "") + el("\x18\x53\x80\x67", tracks+cues(len(tracks)+len(cues(0)))+cluster("\x00")+cluster("\x50")))
}

func FuzzRoughIndexIsValid(f *testing.F) {
	describe := func(data []byte) media.Info {
		return media.Info{Container: media.Matroska, Size: int64(len(data)),
			Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 16, Height: 16, FPS: 25}}}
	}
	file := cuedSample()
	if x, ok, err := RoughIndex(bytes.NewReader(file), describe(file)); !ok || !slices.Equal(x.Pictures, []int64{0, 40, 80, 120}) || len(x.Keys) != 2 {
		f.Fatalf("got %+v, %t, %v, want four frames", x, ok, err)
	}
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]))
		f.Add(file[:i])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		x, ok, err := RoughIndex(bytes.NewReader(data), describe(data))
		if err != nil || ok && !x.Valid() {
			t.Errorf("got %+v, %v, want a valid index or none", x, err)
		}
		if _, err := WriteKeyframes(io.Discard, bytes.NewReader(data), describe(data), 0.05); err != nil {
			t.Error(err)
		}
	})
}
