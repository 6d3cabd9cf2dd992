package media

import (
	"bytes"
	"testing"
)

// Whoever reads tags must bear any file.
func FuzzTags(f *testing.F) {
	const ape = "\x05\x00\x00\x00\x00\x00\x00\x00Title\x00Hello" + "APETAGEX\xd0\x07\x00\x00\x33\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	tags := Tags{{Name: "track", Value: "1/2"}, {Name: "comment", Value: "ñ"}, {Name: "url", Value: "a"}, {Name: "date", Value: "2001-02-03"}}
	moov := plainReader(bytes.NewReader(testBox("moov")), 8).patchMoov(tags, Gapless{})[0].Data
	for _, seed := range []string{
		"\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska\x18\x53\x80\x67\x95\x12\x54\xc3\x67\x90\x73\x73\x8d\x67\xc8\x8a\x45\xa3\x82ab\x44\x87\x82cd",
		"ID3\x03\x00\x00\x00\x00\x00\x10TIT2\x00\x00\x00\x02\x00\x00\x00a", ape, ape + "TAG" + string(make([]byte, 125)),
		"RIFF\x00\x00\x00\x00WAVEid3 \x1b\x00\x00\x00ID3\x03\x00\x00\x00\x00\x00\x10TIT2\x00\x00\x00\x02\x00\x00\x00a",
		"fLaC\x84\x00\x00\x0f\x00\x00\x00\x00\x01\x00\x00\x00\x03\x00\x00\x00a=b",
		"\xff\xd8\xff\xe1\x00\x1eExif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00",
		string(encodeID3(tags)), string(moov),
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		size := int64(len(data))
		OrientationOf(data)
		for _, c := range Containers() {
			info := Info{Container: c, Type: "audio/mpeg"}
			AddMissingTags(bytes.NewReader(data), size, &info)
			checkSane(t, info)
			info.Kind = Audio
			tags, _ := ReadTags(bytes.NewReader(data), size, info)
			if _, err := WriteTags(bytes.NewReader(data), size, c, tags, ReadGapless(bytes.NewReader(data), size, info)); err != nil {
				t.Error(err)
			}
			picture, _ := FindCover(bytes.NewReader(data), size, c)
			OrientationOf(picture)
		}
		if _, err := Lyrics(bytes.NewReader(data), size); err != nil {
			t.Error(err)
		}
	})
}
