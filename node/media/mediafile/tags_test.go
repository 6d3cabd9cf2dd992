package mediafile

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/mediatest"
	"malla/node/media/mp4"
	"malla/node/media/tagmap"
)

// Whoever reads tags must bear any file.
func FuzzTags(f *testing.F) {
	const ape = "\x05\x00\x00\x00\x00\x00\x00\x00Title\x00Hello" + "APETAGEX\xd0\x07\x00\x00\x33\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	tags := tagmap.Tags{{Name: "track", Value: "1/2"}, {Name: "comment", Value: "ñ"}, {Name: "url", Value: "a"}, {Name: "date", Value: "2001-02-03"}}
	moov := mp4.WriteTags(binio.NewReader(bytes.NewReader(mediatest.Box("moov")), 8), tags, media.Gapless{})[0].Data
	for _, seed := range []string{
		"\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska\x18\x53\x80\x67\x95\x12\x54\xc3\x67\x90\x73\x73\x8d\x67\xc8\x8a\x45\xa3\x82ab\x44\x87\x82cd",
		"ID3\x03\x00\x00\x00\x00\x00\x10TIT2\x00\x00\x00\x02\x00\x00\x00a", ape, ape + "TAG" + string(make([]byte, 125)),
		"RIFF\x00\x00\x00\x00WAVEid3 \x1b\x00\x00\x00ID3\x03\x00\x00\x00\x00\x00\x10TIT2\x00\x00\x00\x02\x00\x00\x00a",
		"fLaC\x84\x00\x00\x0f\x00\x00\x00\x00\x01\x00\x00\x00\x03\x00\x00\x00a=b",
		"\xff\xd8\xff\xe1\x00\x1eExif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00",
		string(id3.Encode(tags)), string(moov),
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		size := int64(len(data))
		artwork.OrientationOf(data)
		for _, c := range media.Containers() {
			info := media.Info{Container: c, Type: "audio/mpeg"}
			AddMissingTags(bytes.NewReader(data), size, &info)
			mediatest.CheckInfo(t, info)
			info.Kind = media.Audio
			tags, _ := ReadTags(bytes.NewReader(data), size, info)
			if _, err := WriteTags(bytes.NewReader(data), size, c, tags, ReadGapless(bytes.NewReader(data), size, info)); err != nil {
				t.Error(err)
			}
			picture, _ := FindCover(bytes.NewReader(data), size, c)
			artwork.OrientationOf(picture)
		}
		if _, err := Lyrics(bytes.NewReader(data), size); err != nil {
			t.Error(err)
		}
	})
}

// FuzzCrowd counts the tags of files that nobody made.
func FuzzCrowd(f *testing.F) {
	for _, head := range []string{"ID3\x03\x00\x00\x00\x00\x00\x10TXXX\x00\x00\x00\x01", "ID3\x02\x00\x00\x00\x00\x00\x10TXX\x00\x00\x01",
		"fLaC\x84\x00\x00\x10\x00\x00\x00\x00\xff\xff\xff\xff", "OggS\x00OpusTags\xff\xff\xff\xff"} {
		f.Add([]byte(head))
	}
	f.Fuzz(func(_ *testing.T, data []byte) { HasTooManyTags(bytes.NewReader(data), int64(len(data))) })
}

func riffChunk(kind, body string) string {
	return kind + string(binary.LittleEndian.AppendUint32(nil, uint32(len(body)))) + body + "\x00"[:len(body)%2]
}

func TestWAVTagCharsets(t *testing.T) {
	names, ids, frames := []string{"title", "artist", "album"}, []string{"INAM", "IART", "IPRD"}, []string{"TIT2", "TPE1", "TALB"}
	for _, row := range []struct {
		charset encoding.Encoding
		texts   string
	}{
		{simplifiedchinese.GBK, "我们的歌|王小明|新的一天"},
		{simplifiedchinese.GBK, "晴朗|周晓伦|七里桥"},
		{simplifiedchinese.GBK, "青瓷|林婷婷|Live 2004"},
		{simplifiedchinese.GBK, "谢谢|陈雪|红豆"}, // the title is also valid UTF-8
		{simplifiedchinese.GBK, "月亮"},
		{simplifiedchinese.GBK, "测试标题|艺术家|专辑"},
		{simplifiedchinese.GBK, "海阔天空（现场版）|Band"},
		{traditionalchinese.Big5, "我們的歌|王小明|新的一天"},
		{japanese.ShiftJIS, "夜のうた|さくら|はるの日"},
		{korean.EUCKR, "사랑해요|김하나|우리의 노래"},
		{charmap.Windows1251, "Поворот|Машина|Лучшие песни"},
		{charmap.Windows1251, "КИНО|ЛЕТО"},
		{charmap.Windows1253, "Θάλασσα|Μαρία"},
		{charmap.Windows1252, "Coração|João|Ações"},
		{charmap.Windows1252, "Größe|Björn|ÇÃO ÀÉ"},
		{charmap.Windows1252, "Año"},
		{unicode.UTF8, "晴朗|Björn"},
	} {
		want := strings.Split(row.texts, "|")
		list, id3 := "INFO", ""
		probed := map[string]map[string]string{"LIST": {}, "id3 ": {}} // as ffprobe reports them
		for i, text := range want {
			raw, err := row.charset.NewEncoder().String(text)
			if err != nil {
				t.Fatal(err)
			}
			list += riffChunk(ids[i], raw+"\x00")
			id3 += frames[i] + string([]byte{0, 0, 0, byte(len(raw) + 1), 0, 0, 0}) + raw
			probed["LIST"][names[i]] = strings.ToValidUTF8(raw, "\uFFFD")
			probed["id3 "][names[i]], _ = charmap.ISO8859_1.NewDecoder().String(raw)
		}
		bodies := map[string]string{"LIST": list}
		if row.charset == simplifiedchinese.GBK || row.charset == charmap.Windows1252 {
			bodies["id3 "] = "ID3\x03\x00\x00\x00\x00\x00" + string([]byte{byte(len(id3))}) + id3
		}
		for kind, body := range bodies {
			file := []byte(riffChunk("RIFF", "WAVE"+riffChunk("data", "....")+riffChunk(kind, body)))
			info := media.Info{Container: media.WAV, Kind: media.Audio, Tags: probed[kind]}
			AddMissingTags(bytes.NewReader(file), int64(len(file)), &info)
			listed, _ := ReadTags(bytes.NewReader(file), int64(len(file)), info)
			for i, text := range want {
				if got := info.Tags[names[i]]; got != text {
					t.Errorf("%s in %s: got %q, want %q", names[i], kind, got, text)
				}
				if got := listed.Get(names[i]); got != text {
					t.Errorf("%s in %s, for a conversion: got %q, want %q", names[i], kind, got, text)
				}
			}
		}
	}
}
