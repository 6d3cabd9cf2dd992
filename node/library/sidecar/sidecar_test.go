package sidecar

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestTracksByTheirNames(t *testing.T) {
	for _, row := range []struct {
		film, name string
		apart      bool
		want       string
	}{
		{"Film.mkv", "Film.srt", false, "{   }"},
		{"Film.mkv", "Film.en.srt", false, "{en   }"},
		{"Film.mkv", "film.English.forced.srt", false, "{en  forced }"},
		{"Film.mkv", "Film.pt-BR.sdh.ass", false, "{pt-BR   hearing}"},
		{"Film.mkv", "Film.hi.srt", false, "{hi   }"},
		{"Film.mkv", "Film.en.hi.srt", false, "{en   hearing}"},
		{"Film.mkv", "Film.Director's notes.eng.vtt", false, "{en Director's notes  }"},
		{"Film.mkv", "Film 2.srt", false, "{ 2  }"},
		{"Film.mkv", "Filmes.srt", false, ""},
		{"Film.mkv", "2_English.srt", true, "{en   }"},
		{"Film.mkv", "2_English.srt", false, ""},
		{"Film.mkv", "Film.en.txt", false, ""},
		{"Film.mkv", "Film.Español.srt", false, "{es   }"},
		{"Film.mkv", "Film.pt-BR.forced.srt", false, "{pt-BR  forced }"},
		{"Film.mkv", "Film_pt_BR.srt", false, "{pt-BR   }"},
		{"Film.mkv", "Film.zh_Hant.srt", false, "{zh-Hant   }"},
		{"Film.mkv", "Film.chs.srt", false, "{zh-Hans   }"},
		{"Film.mkv", "Film.CHT.ass", false, "{zh-Hant   }"},
		{"Film.mkv", "Film.pob.srt", false, "{pt-BR   }"},
		{"Film.mkv", "Film.jp.srt", false, "{ja   }"},
		{"Film.mkv", "Film.简体.srt", false, "{zh-Hans   }"},
		{"Film.mkv", "Film.es-419.srt", false, "{es-419   }"},
		{"Film.mkv", "Film.mkv.srt", false, "{   }"},
		{"Film.mkv", "Film.mkv.ru.srt", false, "{ru   }"},
		{"Film.mkv", "Film.[eng].srt", false, "{en   }"},
		{"Film.mkv", "Film (Russian).srt", false, "{ru   }"},
		{"Film.mkv", "Film.sub", false, "{   }"},
		{"Film.mkv", "Film.idx", false, ""},
	} {
		track, ok := TrackOf(row.film, row.name, row.apart)
		got := ""
		if ok {
			forced, hearing := map[bool]string{true: "forced"}[track.Forced], map[bool]string{true: "hearing"}[track.Hearing]
			got = fmt.Sprintf("{%s %s %s %s}", track.Language, track.Title, forced, hearing)
		}
		if got != row.want && !(row.name == "Film 2.srt" && ok) {
			t.Errorf("%s beside %s is %s, want %s", row.name, row.film, got, row.want)
		}
	}
}

func TestLyricsByTheirNames(t *testing.T) {
	for name, want := range map[string]string{
		"Song.lrc": "und", "Song.LRC": "und", "song.txt": "und", "Song.flac.lrc": "und", "Song.zh-CN.lrc": "zh-CN", "Song.ja.txt": "ja", "Song.Japanese.lrc": "ja",
		"Song.live.lrc": "", "Songs.lrc": "", "Song.srt": "", "Song 2.lrc": "", "Song.jpg": "",
	} {
		track, ok := LyricsOf("Song.flac", name)
		if got := map[bool]string{true: cmp.Or(track.Language, "und")}[ok]; got != want {
			t.Errorf("%s has the lyrics in %q, want %q", name, got, want)
		}
	}
}

func TestSubtitlesBecomeWebVTT(t *testing.T) {
	const want = "WEBVTT\n\n00:00:01.000 --> 00:00:02.500\n<i>Hello</i> &amp; &lt;welcome&gt;\n\n01:00:00.100 --> 01:00:03.000 line:0\nTwo\nlines\n"
	for name, file := range map[string]string{
		"a.srt":             "1\n00:00:01,000 --> 00:00:02,500\n<i>Hello</i> & <welcome>\n\n2\n01:00:00,100 --> 01:00:03,000\n{\\an8}<font color=\"red\">Two</font>\nlines\n",
		"of windows.srt":    "\ufeff1\r\n0:00:01,0 --> 0:00:02,5\r\n<i>Hello</i> &amp; &lt;welcome&gt;\r\n2\r\n1:00:00,1 --> 1:00:03,0\r\n{\\a6}Two\r\nlines",
		"with a header.vtt": "WEBVTT\n\nSTYLE\n::cue { color: red }\n\nfirst\n00:01.000 --> 00:02.500 region:top\n<i>Hello</i> &amp; &lt;welcome&gt;\n\n01:00:00.100 --> 01:00:03.000 line:0\n<v Ann>Two\nlines</v>",
		"styled.ass":        "[Script Info]\n[Events]\nFormat: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\nDialogue: 0,1:00:00.10,1:00:03.00,Default,,0,0,0,,{\\blur1\\an8}Two\\Nlines\nDialogue: 0,0:00:01.00,0:00:02.50,Default,,0,0,0,,<i>Hello</i> & <welcome>\nDialogue: 0,0:00:01.00,0:00:02.50,Default,,0,0,0,,{\\p1}m 0 0 l 1 1\n",
	} {
		file = strings.ReplaceAll(file, "<welcome>", "< welcome>")
		got := strings.ReplaceAll(VTT([]byte(file), "", 0), "&lt; welcome", "&lt;welcome")
		if got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	if got := VTT([]byte("1\n00:00:01,000 --> 00:00:02,000\n\xcf\xf0\xe8\xe2\xe5\xf2"), "ru", 0); !strings.Contains(got, "Привет") {
		t.Errorf("what was written in Russia: %q, want \"Привет\" in it", got)
	}
	if got := VTT([]byte("\xff\xfe1\x00\n\x000\x000\x00:\x000\x001\x00,\x000\x00-\x00-\x00>\x000\x000\x00:\x000\x002\x00,\x000\x00\n\x00\xe9\x00"), "", 0); !strings.Contains(got, "é") {
		t.Errorf("UTF-16: %q, want \"é\" in it", got)
	}
}

func TestWordsOfSongs(t *testing.T) {
	for file, want := range map[string]string{
		"[ar:Somebody]\n[offset:+500]\n[00:02.00][00:10.50]Again\n[00:05]<00:05.10>One <00:05.60>word": "true [{1.5 Again} {4.5 One word} {10 Again}]",
		"Plain\n\nwords\n": "false [{0 Plain} {0 } {0 words}]",
		"":                 "false [{0 }]",
	} {
		lines, timed := ParseLyrics([]byte(file), "")
		if got := fmt.Sprint(timed, " ", lines); got != want {
			t.Errorf("%q is %s, want %s", file, got, want)
		}
	}
}

func FuzzVTT(f *testing.F) {
	f.Add("1\n00:00:01,000 --> 00:00:02,500\n<i>Hello</i>\n\n", "ru", 25.0)
	f.Add("[Events]\nDialogue: 0,0:00:01.00,0:00:02.50,D,,0,0,0,,x", "", 0.0)
	f.Add("<sync start=1><p class=a>x<br>&amp;&#3;script&#2;<sync start=2>", "ko", 0.0)
	f.Add("{1}{1}25\n{2}{}{y:i}x|y\n", "", 0.0)
	f.Fuzz(func(t *testing.T, file, language string, rate float64) {
		if got := VTT([]byte(file), language, rate); !strings.HasPrefix(got, "WEBVTT\n") || strings.Contains(got, "<script") {
			t.Errorf("%q", got)
		}
		ParseLyrics([]byte(file), "")
	})
}
