package sidecar

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"
)

func TestTrackTextIsTheSameHoweverTheFileWasSaved(t *testing.T) {
	const want = "1\n00:00:01,000 --> 00:00:02,000\n<font color=\"#ff0000\">Señor</font> & <i>co</i>\n\n2\n00:00:09,000 --> 00:00:10,000\n{\\an8}End\n\n"
	clean := strings.Replace(want, "00:00:10", "00:00:12", 1) + "3\n00:00:20,000 --> 00:00:21,000\nAdvert\n"
	wide := "\xff\xfe"
	for _, r := range clean {
		wide += string([]byte{byte(r), 0})
	}
	for name, file := range map[string]string{
		"clean": clean, "Windows": "\ufeff" + strings.ReplaceAll(clean, "\n", "\r\n"), "old Mac": strings.ReplaceAll(clean, "\n", "\r"),
		"Latin-1": strings.ReplaceAll(clean, "ñ", "\xf1"), "UTF-16": wide,
		"by hand": strings.NewReplacer(`"#ff0000"`, "RED", "<i>", "<I>", ",000", ".0", "\n\n", "\n").Replace(clean),
	} {
		if got, codec, err := TrackText([]byte(file), "es", 0, 10*time.Second); got != want || codec != "subrip" || err != nil {
			t.Errorf("%s: got %q, %s, %v, want %q", name, got, codec, err, want)
		}
	}
}

func TestTrackTextSaysWhyAFileIsOfNoUse(t *testing.T) {
	for file, want := range map[string]string{
		"": "no text", "\x00\x00\x01\xba\x44": "no text", "WEBVTT\n": "no text", "1\n01:00:00,000 --> 01:00:01,000\nLate\n": "after the video",
		"[Events]\nDialogue: 0,1:00:00.00,1:00:01.00,Default,,0,0,0,,Late\n": "after the video",
	} {
		if _, _, err := TrackText([]byte(file), "", 0, time.Minute); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q in it", file, err, want)
		}
	}
}

func FuzzTrackText(f *testing.F) {
	f.Add("1\n0:01,0 --> 0:02,0\n<font color=red>a\ufdd1</font>\n")
	f.Add("[Events]\nFormat: Start, End, Text\nDialogue: 0:00:01.00,0:09:00.00,a\n")
	f.Add("WEBVTT\n\n00:01.000 --> 00:02.000 line:0\na\n")
	f.Fuzz(func(t *testing.T, file string) {
		if text, codec, err := TrackText([]byte(file), "", 25, time.Minute); err == nil && (codec == "" || text == "" || !utf8.ValidString(text)) {
			t.Errorf("got %q as %q", text, codec)
		}
	})
}

func TestTrackTextKeepsWordsInAngleBrackets(t *testing.T) {
	for text, want := range map[string]string{
		"<Música> a < b <3":                                   "<Música> a < b <3",
		"<I can't hear> <a lo lejos> <music>":                 "<\u2060I can't hear> <\u2060a lo lejos> <\u2060music>",
		"<U.S.> <Big> <if x = 3 then>":                        "<U.S.> <\u2060Big> <\u2060if x = 3 then>",
		`<B>a</B><h1>b</h1><a href="c">d</a><u class=e>f</u>`: "<b>a</b>bd<u>f</u>",
		"< i >a</ i><br/>\nb<BR>c":                            "<i>a</i>\nb\nc",
	} {
		const timing = "1\n00:00:01,000 --> 00:00:02,000\n"
		if got, _, err := TrackText([]byte(timing+text), "", 0, time.Minute); got != timing+want+"\n\n" {
			t.Errorf("%s: got %q, %v, want %q", text, got, err, want)
		}
	}
}
