package httpapi

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
)

const twoLines = "1\n00:00:01,000 --> 00:00:02,500\n<i>\xbfQu\xe9?</i>\n\n2\n00:01:00,000 --> 00:01:02,000\nNada\n" // in Windows-1252

// TestSubtitlesBesideAFilm: they are tracks of its stream, and an address of the stream
// opens them too.
func TestSubtitlesBesideAFilm(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	film := r.putAt("ana", "Films/Heat/Heat.mp4", "film")
	r.putAt("ana", "Films/Heat/Heat.es.forced.srt", twoLines, "beside", "true")
	r.putAt("ana", "Films/Heat/Subs/2_English.srt", twoLines, "beside", "true")
	r.putAt("ana", "Films/Heat/Casino.en.srt", twoLines, "beside", "true")
	r.putAt("ana", "Films/Heat/poster.jpg", "picture", "beside", "true")
	signed := read[api.SignedURL](r.do(req{method: "POST", path: "/media/" + film.ID + "/url", as: "ana"}).want(200)).URL
	_, query, _ := strings.Cut(signed, "?")
	address := "/media/" + film.ID + "/hls/" + masterPart + "?" + query
	master := string(r.do(req{method: "GET", path: address}).want(200).body)
	if strings.Count(master, "TYPE=SUBTITLES") != 2 || !strings.Contains(master, `LANGUAGE="es",DEFAULT=NO,AUTOSELECT=YES,FORCED=YES`) || !strings.Contains(master, `SUBTITLES="text"`) {
		t.Fatalf("the master playlist is\n%s", master)
	}
	for _, list := range addressesIn(t, address, []byte(master)) {
		if !strings.Contains(list, "/"+sidecarPart) {
			continue
		}
		text := addressesIn(t, list, r.do(req{method: "GET", path: list}).want(200).body)
		if got := string(r.do(req{method: "GET", path: text[0]}).want(200).body); !strings.HasPrefix(got, "WEBVTT") || !strings.Contains(got, "00:00:01.000 --> 00:00:02.500\n<i>¿Qué?</i>") {
			t.Errorf("%s has\n%s", text[0], got)
		}
	}
	r.do(req{method: "GET", path: "/media/" + film.ID + "/hls/x-none.m3u8", as: "ana"}).want(404)
}

// TestOldSubtitlesBesideAFilm: text is shown in whatever charset and form it is. Of pictures the
// film and the folder say why they are not.
func TestOldSubtitlesBesideAFilm(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	old := r.putAt("ana", "Films/Old/Old.mp4", "film")
	r.putAt("ana", "Films/Old/Old.sub", "{1}{1}10.000\r\n{10}{25}\xcf\xf0\xe8\xe2\xe5\xf2|\xe2\xf1\xe5\xec\r\n", "beside", "true")
	disc := r.putAt("ana", "Films/Disc/Disc.mp4", "film of a disc")
	if disc.Problem != "" {
		t.Errorf("a film without subtitles has a problem: %s", disc.Problem)
	}
	r.putAt("ana", "Films/Disc/Disc.idx", "# VobSub index file, v7\n", "beside", "true")
	r.putAt("ana", "Films/Disc/Disc.sub", "\x00\x00\x01\xba", "beside", "true")

	address := "/media/" + old.ID + "/hls/" + masterPart
	list := addressesIn(t, address, r.do(req{method: "GET", path: address, as: "ana"}).want(200).body)
	list = slices.DeleteFunc(list, func(at string) bool { return !strings.Contains(at, "/"+sidecarPart) })
	if len(list) != 1 {
		t.Fatalf("the film has the subtitles %q", list)
	}
	text := strings.Replace(strings.Split(list[0], "?")[0], ".m3u8", "/captions.vtt", 1)
	if got := string(r.do(req{method: "GET", path: text, as: "ana"}).want(200).body); !strings.Contains(got, "00:00:01.000 --> 00:00:02.500\nПривет\nвсем") {
		t.Errorf("its text is\n%s", got)
	}

	if master := string(r.do(req{method: "GET", path: "/media/" + disc.ID + "/hls/" + masterPart, as: "ana"}).want(200).body); strings.Contains(master, "TYPE=SUBTITLES") {
		t.Errorf("pictures are offered as text:\n%s", master)
	}
	in := read[api.FolderList](r.do(req{method: "GET", path: "/folders/Films/Disc", as: "ana"}).want(200))
	problems := []string{in.Items[0].Problem}
	for _, f := range in.Files {
		problems = append(problems, f.Problem)
	}
	if len(problems) != 3 || slices.ContainsFunc(problems, func(p string) bool { return !strings.Contains(p, "VobSub") }) {
		t.Errorf("the film and its files say %q", problems)
	}
}

// TestWordsOfASong: they are told as soon as they lie beside it, also where the song was in
// a list before.
func TestWordsOfASong(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	song := r.putAt("ana", "Music/One.mp3", "song")
	listed := func() string {
		return read[api.MediaList](r.do(req{method: "GET", path: "/media", as: "ana"}).want(200)).Items[0].Words
	}
	if at := listed(); at != "" {
		t.Errorf("a song without words has them at %s", at)
	}
	r.do(req{method: "GET", path: "/media/" + song.ID + "/words", as: "ana"}).want(404)
	r.putAt("ana", "Music/One.lrc", "[ar:Somebody]\n[00:01.50]La\n[00:03]la la\n", "beside", "true")
	words := read[api.Words](r.do(req{method: "GET", path: listed(), as: "ana"}).want(200))
	if !words.Timed || len(words.Lines) != 2 || words.Lines[0].At != 1.5 || words.Lines[1].Text != "la la" {
		t.Errorf("the words are %+v", words)
	}
	song = r.putAt("ana", "Music/Two.mp3", "another song")
	r.putAt("ana", "Music/Two.txt", "Notes", "beside", "true")
	r.putAt("ana", "Music/Two.zh-TW.lrc", "[00:01.50]\xa9P\xaaN\xad\xdb\n", "beside", "true") // in Big5
	if words = read[api.Words](r.do(req{method: "GET", path: "/media/" + song.ID + "/words", as: "ana"}).want(200)); len(words.Lines) != 1 || words.Lines[0].Text != "周杰倫" {
		t.Errorf("the words in Chinese are %+v", words)
	}
}

// TestEmbeddedLyrics: apps and the page get the lyrics in a song's tags, unless a file lies
// beside the song.
func TestEmbeddedLyrics(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	const frame = "USLT\x00\x00\x00\x28\x00\x00\x00eng\x00[00:12.30]First\n[00:15.00]Second <3"
	song := r.putAt("ana", "Music/One.mp3", "ID3\x03\x00\x00\x00\x00\x00\x32"+frame+strings.Repeat("\xff\xfb\x90\x64"+strings.Repeat("\x00", 413), 5))
	words := func() api.Words {
		return read[api.Words](r.do(req{method: "GET", path: "/media/" + song.ID + "/words", as: "ana"}).want(200))
	}
	if w := words(); !w.Timed || len(w.Lines) != 2 || w.Lines[0] != (api.Line{At: 12.3, Text: "First"}) || w.Lines[1] != (api.Line{At: 15, Text: "Second <3"}) {
		t.Errorf("the page gets %+v", w)
	}
	ana := r.appPassword("ana")
	if got := string(r.asApp(ana, "getLyricsBySongId", "json", url.Values{"id": {song.ID}})); !strings.Contains(got, `"synced":true`) || !strings.Contains(got, `{"start":12300,"value":"First"}`) {
		t.Errorf("apps get %s", got)
	}
	if got := string(r.asApp(ana, "getLyrics", "json", url.Values{"title": {"One"}})); !strings.Contains(got, `"value":"First\nSecond`) {
		t.Errorf("old apps get %s", got)
	}
	r.putAt("ana", "Music/One.txt", "Mine", "beside", "true")
	if w := words(); w.Timed || len(w.Lines) != 1 || w.Lines[0].Text != "Mine" {
		t.Errorf("with a file beside it there are %+v", w)
	}
}

// TestSidecarsInAFolderOfThousands: a film far behind finds its subtitles and its poster, too.
func TestSidecarsInAFolderOfThousands(t *testing.T) {
	r := newRig(t)
	r.upgraded()
	for i := range 250 {
		r.putAt("ana", fmt.Sprintf("Films/A%03d.nfo", i), "notes", "beside", "true")
	}
	film := r.putAt("ana", "Films/Zorro.mp4", "film")
	r.putAt("ana", "Films/Zorro.en.srt", twoLines, "beside", "true")
	r.putAt("ana", "Films/Zorro-poster.jpg", "picture", "beside", "true")
	if master := string(r.do(req{method: "GET", path: "/media/" + film.ID + "/hls/" + masterPart, as: "ana"}).want(200).body); !strings.Contains(master, "TYPE=SUBTITLES") {
		t.Errorf("the master playlist is\n%s", master)
	}
}
