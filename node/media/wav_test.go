package media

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
)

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
			info := Info{Container: WAV, Kind: Audio, Tags: probed[kind]}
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
