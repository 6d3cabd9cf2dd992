package sidecar

import (
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

func TestSubtitlesInOldForms(t *testing.T) {
	const want = "WEBVTT\n\n00:00:01.000 --> 00:00:02.500\nHello\nand welcome\n\n00:00:04.000 --> 00:00:05.000\n<i>Bye</i>\n"
	for name, row := range map[string]struct {
		text string
		rate float64
	}{
		"MicroDVD with its rate":        {"{1}{1}10.000\r\n{10}{25}Hello|and welcome\r\n{40}{50}{y:i}Bye\r\n", 25},
		"MicroDVD, frame 0":             {"{0}{0}10,0 fps\n{10}{25}{c:$00ffff}Hello|and welcome\n{40}{50}{Y:i}Bye", 0},
		"MicroDVD with the film's rate": {"{20}{50}Hello|and welcome\n{80}{100}{Y:i}Bye\n", 20},
		"MPL2":                          {"[10][25]Hello|and welcome\r\n[40][50]/Bye\r\n", 0},
		"SAMI": {"<SAMI><HEAD><STYLE TYPE=\"text/css\"><!-- P { color: white } .KRCC { lang: ko } --></STYLE></HEAD>\n<BODY>\n<SYNC Start=1000><P Class=KRCC>Hello<br>and welcome\n<P Class=ENCC>other\n" +
			"<Sync start=\"2500\"><P Class=KRCC>&nbsp;\n<SYNC Start=4000><P Class=KRCC><i>Bye</i>\n<SYNC Start=4100><P Class=ENCC>other\n<SYNC Start=5000><P Class=KRCC>&nbsp;</BODY></SAMI>", 0},
		"SubViewer": {"[INFORMATION]\n[TITLE]x\n[END INFORMATION]\n[SUBTITLE]\n00:00:01.00,00:00:02.50\nHello[br]and welcome\n\n00:00:04.00,00:00:05.00\n<i>Bye</i>\n", 0},
	} {
		if got := VTT([]byte(row.text), "", row.rate); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	const open = "WEBVTT\n\n00:00:01.000 --> 00:00:03.000\nHello\nyou\n\n00:00:03.000 --> 00:00:08.000\nBye\n"
	for _, text := range []string{"00:00:01:Hello|you\n00:00:03:Bye\n", "{25}{}Hello|you\n{75}{}Bye"} {
		if got := VTT([]byte(text), "", 25); got != open {
			t.Errorf("%q, without ends, is %q, want %q", text, got, open)
		}
	}
}

// What people and programs do to SubRip changes nothing.
func TestSubRipAsItIsSaved(t *testing.T) {
	const clean = "1\n00:00:01,500 --> 00:00:02,500\nOne\n\n2\n00:00:03,000 --> 00:00:04,000\nTwo\nlines\n\n3\n00:00:05,000 --> 00:00:06,000\n42\n"
	want := VTT([]byte(clean), "", 0)
	if strings.Count(want, "-->") != 3 || !strings.Contains(want, "\n42\n") {
		t.Fatalf("the clean one is %q", want)
	}
	for name, text := range map[string]string{
		"line breaks converted twice": strings.ReplaceAll(clean, "\n", "\r\r\n"),
		"an empty line behind each":   strings.ReplaceAll(clean, "\n", "\n\n"),
		"no empty lines":              strings.ReplaceAll(clean, "\n\n", "\n"),
		"an empty line in a text":     strings.Replace(clean, "Two\n", "Two\n\n", 1),
		"points":                      strings.NewReplacer(",500", ".500", ",000", ".000").Replace(clean),
		"no fractions":                strings.ReplaceAll(clean, ",000", ""),
		"short fractions":             strings.ReplaceAll(clean, ",500", ",5"),
		"microseconds":                strings.NewReplacer(",500", ",500000", ",000", ",000000").Replace(clean),
		"no hours":                    strings.ReplaceAll(clean, "00:00:", "00:"),
		"a long dash":                 strings.ReplaceAll(clean, "-->", "–>"),
		"a short arrow":               strings.ReplaceAll(clean, " --> ", "->"),
		"spaces in times":             strings.ReplaceAll(clean, "00:00:", "00: 00: "),
		"spaces at ends":              strings.ReplaceAll(clean, "\n", " \n"),
		"a place on the screen":       strings.ReplaceAll(clean, ",500\n", ",500  X1:100 X2:200 Y1:1 Y2:2\n"),
		"marks between":               "\ufeff" + strings.ReplaceAll(clean, "\n\n", "\n\n\ufeff"),
		"an editor's title above":     "Subtitles by somebody\n\n" + clean,
		"no numbers":                  strings.NewReplacer("1\n00", "00", "2\n00", "00", "3\n00", "00").Replace(clean),
		"wide signs":                  strings.NewReplacer(":", "：", ",", "，").Replace(clean),
	} {
		if got := VTT([]byte(text), "", 0); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestUnreadableSubtitlesSayWhy(t *testing.T) {
	for text, want := range map[string]string{
		"\x00\x00\x01\xba\x44\x00\x04": "are images",
		"Notes about a film":           "no timestamps",
		"":                             "no timestamps",
		"WEBVTT\n":                     "", // of a film in which nobody speaks another language
	} {
		got := VTT([]byte(text), "", 0)
		if !strings.Contains(got, want) || strings.Contains(got, "-->") != (want != "") {
			t.Errorf("%q shows %q, want %q", text, got, want)
		}
	}
}

// Nothing in a text becomes markup, and no file takes long.
func TestHostileSubtitles(t *testing.T) {
	suite.Slow(t)
	for _, text := range []string{"00:01 --> 00:02\n\x03script\x02<script>x</script>\n", "<sync start=1><p>&#3;script&#2;&lt;script&gt;x"} {
		if got := VTT([]byte(text), "", 0); strings.Contains(got, "<") || !strings.Contains(got, "x\n") {
			t.Errorf("%q is %q", text, got)
		}
	}
	for _, line := range []string{"{1}{}x\n", "[1][]x\n", "00:01 --> 00:01\nx\n", "00:00:01:x\n", "<", "{", "{y:i}|", "::", "-", "<sync start=1>", "<sync start=1><p>x"} {
		VTT([]byte("{2}{3}x\n"+strings.Repeat(line, 50_000)), "", 0)
	}
}

func BenchmarkVTT(b *testing.B) {
	data := []byte(strings.Repeat("1\n00:00:01,500 --> 00:00:02,500\nSomebody says: one, two\nand three.\n\n", 1000))
	b.SetBytes(int64(len(data)))
	for b.Loop() {
		VTT(data, "", 0)
	}
}
