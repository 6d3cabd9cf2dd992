package library

import (
	"strings"
	"testing"
	"unicode"
)

func TestFilesLeaveTheMeshUnderSafeNames(t *testing.T) {
	const mp3, mp4, none = "audio/mpeg", "video/mp4", ""
	for _, c := range []struct{ name, kind, want string }{
		{"song.mp3", mp3, "song.mp3"},
		{"Film.MP4", mp4, "Film.MP4"},
		{"Film.m4v", mp4, "Film.m4v"},
		{"día ñ 日本　語.mp4", mp4, "día ñ 日本 語.mp4"},
		{"Vol. 2 - Intro", mp3, "Vol. 2 - Intro.mp3"},
		{"invoice.html", mp3, "invoice.html.mp3"},
		{"x.exe", mp3, "x.exe.mp3"},
		{"song.wav", mp3, "song.mp3"},
		{"annexe\u202e3pm.exe", mp3, "annexe3pm.exe.mp3"},
		{"song.mp3\u200f", mp3, "song.mp3"},
		{"song.mp3. .", mp3, "song.mp3"},
		{"می\u200cخواهم.mp3", mp3, "می\u200cخواهم.mp3"},
		{"../../etc/passwd", mp3, "__.._etc_passwd.mp3"},
		{".bashrc", mp3, "_bashrc.mp3"},
		{"...And Justice.mp3", mp3, "_And Justice.mp3"},
		{"", mp3, "_.mp3"}, {"..", mp3, "_.mp3"}, {".mp3", mp3, "_.mp3"},
		{"a\x1b[2Jb\n.mp3", mp3, "a_[2Jb_.mp3"},
		{`c:\con?.wav`, "audio/wav", "c__con_.wav"},
		{"con.mp3", mp3, "_con.mp3"}, {"Nul .x.mp3", mp3, "_Nul .x.mp3"}, {"LPT1", mp3, "_LPT1.mp3"}, {"Concert.mp3", mp3, "Concert.mp3"}, {"com10.mp3", mp3, "com10.mp3"},
		{strings.Repeat("é", 150) + ".mp3", mp3, strings.Repeat("é", 98) + ".mp3"},
		{"song.mp3", none, "song.mp3"}, {"page.html", none, "page.html.bin"}, {"picture.svg", "image/svg+xml", "picture.svg.bin"},
	} {
		if got := FileName(c.name, c.kind); got != c.want {
			t.Errorf("%q of %s is saved as %q, want %q", c.name, c.kind, got, c.want)
		}
	}
}

func FuzzSavedNames(f *testing.F) {
	for _, name := range []string{"a.mp3", "con", "\u202e.exe", ". .", "\xff"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		got := FileName(name, "audio/mpeg")
		if !strings.HasSuffix(strings.ToLower(got), ".mp3") && !strings.HasSuffix(strings.ToLower(got), ".mp2") && !strings.HasSuffix(strings.ToLower(got), ".mp1") && !strings.HasSuffix(strings.ToLower(got), ".mpa") && !strings.HasSuffix(strings.ToLower(got), ".mpga") {
			t.Errorf("%q ends in another way: %q", name, got)
		}
		if len(got) > maxFileName || got[0] == '.' || strings.ContainsFunc(got, unicode.IsControl) || strings.ContainsFunc(got, isBidiControl) || strings.ContainsAny(got, `/\:`) {
			t.Errorf("%q is no name for every system: %q", name, got)
		}
	})
}

func TestFileNameClosesDirectionMarks(t *testing.T) {
	for text, want := range map[string]string{
		"plain שלום": "plain שלום", "a\u202eb": "\u2068a\u202eb\u2069", "a\u2069b": "\u2068ab\u2069", "a\u2067b": "\u2068a\u2067b\u2069\u2069",
	} {
		if got := Isolated(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
