package subtitle

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestSubtitlesOfASSHavePlacesAndNoShapes(t *testing.T) {
	const header = "PlayResX: 1000\nPlayResY: 500\n[V4 Styles]\nFormat: Name, Italic, Alignment\nStyle: Old,-1,6\n[Events]\nDialogue: 0,0:00:01.00,0:00:02.00,"
	for _, row := range []struct{ style, text, want string }{
		{"Unknown", `one, two{a comment}\N\Nthree`, "one, two\nthree"},
		{"Old", `a{\i0}b{\r}c`, "<i>a</i>b<i>c</i> line:0"},
		{"", `{\an7\pos(200,100)\bord2}Shop`, "Shop line:20% position:20% align:left"},
		{"", `{\move(500,250,0,0)}Bus`, "Bus line:44% position:50%"},
		{"", `{\p4}m 0 0 l 9 9{\p0\an6}Exit`, "Exit line:47% align:right"},
		{"", `{\an0}{\pbo3}open {`, "open {"},
	} {
		if got := ParseASS(header + row.style + ",,0,0,0,," + row.text); len(got) != 1 || got[0].Text+string(got[0].Place) != row.want {
			t.Errorf("%s: got %+v, want %q", row.text, got, row.want)
		}
	}
}

// captionsOf decodes the bytes that are sent in each second.
func captionsOf(seconds ...string) (text string) {
	var r CaptionReader
	for at, sent := range seconds {
		for ; len(sent) >= 2; sent = sent[2:] {
			r.add(time.Duration(at)*time.Second, 0, []byte(sent[:2]))
		}
	}
	for _, s := range slices.Concat(r.Channels()...) {
		text += fmt.Sprintf("%v-%v %s%s;", s.From, s.To, s.Text, s.Place)
	}
	return text
}

func TestSubtitlesOfClosedCaptions(t *testing.T) {
	const popOn, swap, erase, rollUp, newLine, paintOn, topRow = "\x14\x20", "\x14\x2f", "\x14\x2c", "\x14\x25", "\x14\x2d", "\x14\x29", "\x11\x40"
	for name, row := range map[string][2]string{
		"pop-on with repeated commands": {captionsOf(popOn+popOn+topRow+"HI", swap+swap, erase), "1s-2s HI line:0;"},
		"roll-up":                       {captionsOf(rollUp, "AA", newLine+"BB", newLine+"CC", erase), "1s-2s AA;2s-3s AA\nBB;3s-4s BB\nCC;"},
		"paint-on with special letters": {captionsOf(paintOn + "\x11\x37~u\x12\x25"), "0s-5s ♪ñü;"},
		"two channels are not mixed":    {captionsOf(paintOn+"EN\x1c\x29ES", erase), "0s-1s EN;0s-5s ES;"},
		"only the second channel":       {captionsOf("\x1c\x29ES"), "0s-5s ES;"},
		"only padding":                  {captionsOf("\x80\x80"), ""},
	} {
		if row[0] != row[1] {
			t.Errorf("%s: got %q, want %q", name, row[0], row[1])
		}
	}
}

func FuzzSubtitles(f *testing.F) {
	f.Add("Format: Name\nStyle: a\nDialogue: 0,0:00:01.00,0:00:02.00,a,,0,0,0,,{\\a5\\pos(1,2)}x")
	f.Add("\x14\x27\x11\x40AB\x14\x2d\x13\x3f\x11\x3f\x14\x7f\x17\x23CD\x14\x24\x14\x21")
	f.Add("\x00\x00\x01\xe0\x00\x00\x80\x80\x05\x21\x00\x01\x00\x01" + dvdCaptions + "\x84\xff\x14\x29\xfe\x80\x80\xffHI")
	f.Fuzz(func(t *testing.T, data string) {
		ParseASS(data)
		PlaceOf(data, data)
		captionsOf(data, data)
		r := CaptionReader{frame: []byte(data)}
		r.Write([]byte(data))
		r.Channels()
	})
}
