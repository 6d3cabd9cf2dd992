package playback_test

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/nodetest/suite"
)

const twoLines = "1\n00:00:01,000 --> 00:00:02,500\n<i>\xbfQu\xe9?</i>\n\n2\n00:01:00,000 --> 00:01:02,000\nNada\n" // in Windows-1252

// TestSubtitlesBesideAFilm: they are tracks of its stream, and an address of the stream
// opens them too.
func TestSubtitlesBesideAFilm(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	film := r.PutAt("ana", "Films/Heat/Heat.mp4", "film")
	r.PutAt("ana", "Films/Heat/Heat.es.forced.srt", twoLines, "beside", "true")
	r.PutAt("ana", "Films/Heat/Subs/2_English.srt", twoLines, "beside", "true")
	r.PutAt("ana", "Films/Heat/Casino.en.srt", twoLines, "beside", "true")
	r.PutAt("ana", "Films/Heat/poster.jpg", "picture", "beside", "true")
	signed := apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: "/media/" + film.ID + "/url", As: "ana"}).Want(200)).URL
	_, query, _ := strings.Cut(signed, "?")
	address := "/media/" + film.ID + "/hls/" + endpoint.MasterPart + "?" + query
	master := string(r.Do(apitest.Request{Method: "GET", Path: address}).Want(200).Body)
	if strings.Count(master, "TYPE=SUBTITLES") != 2 || !strings.Contains(master, `LANGUAGE="es",DEFAULT=NO,AUTOSELECT=YES,FORCED=YES`) ||
		!strings.Contains(master, `SUBTITLES="text"`) {
		t.Fatalf("the master playlist is\n%s", master)
	}
	for _, list := range apitest.PlaylistURLs(t, address, []byte(master)) {
		if !strings.Contains(list, "/"+library.SidecarPart) {
			continue
		}
		text := apitest.PlaylistURLs(t, list, r.Do(apitest.Request{Method: "GET", Path: list}).Want(200).Body)
		if got := string(r.Do(apitest.Request{Method: "GET", Path: text[0]}).Want(200).Body); !strings.HasPrefix(got, "WEBVTT") ||
			!strings.Contains(got, "00:00:01.000 --> 00:00:02.500\n<i>¿Qué?</i>") {
			t.Errorf("%s has\n%s", text[0], got)
		}
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + film.ID + "/hls/x-none.m3u8", As: "ana"}).Want(404)
}

// TestOldSubtitlesBesideAFilm: text is shown in whatever charset and form it is. Of pictures the
// film and the folder say why they are not.
func TestOldSubtitlesBesideAFilm(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	old := r.PutAt("ana", "Films/Old/Old.mp4", "film")
	r.PutAt("ana", "Films/Old/Old.sub", "{1}{1}10.000\r\n{10}{25}\xcf\xf0\xe8\xe2\xe5\xf2|\xe2\xf1\xe5\xec\r\n", "beside", "true")
	disc := r.PutAt("ana", "Films/Disc/Disc.mp4", "film of a disc")
	if disc.Problem != "" {
		t.Errorf("a film without subtitles has a problem: %s, want none", disc.Problem)
	}
	r.PutAt("ana", "Films/Disc/Disc.idx", "# VobSub index file, v7\n", "beside", "true")
	r.PutAt("ana", "Films/Disc/Disc.sub", "\x00\x00\x01\xba", "beside", "true")

	address := "/media/" + old.ID + "/hls/" + endpoint.MasterPart
	list := apitest.PlaylistURLs(t, address, r.Do(apitest.Request{Method: "GET", Path: address, As: "ana"}).Want(200).Body)
	list = slices.DeleteFunc(list, func(at string) bool { return !strings.Contains(at, "/"+library.SidecarPart) })
	if len(list) != 1 {
		t.Fatalf("the film has the subtitles %q, want length 1", list)
	}
	text := strings.Replace(strings.Split(list[0], "?")[0], ".m3u8", "/captions.vtt", 1)
	if got, want := string(r.Do(apitest.Request{Method: "GET", Path: text, As: "ana"}).Want(200).Body),
		"00:00:01.000 --> 00:00:02.500\nПривет\nвсем"; !strings.Contains(got,
		want) {
		t.Errorf("its text is\n%s\nwant %q in it", got, want)
	}

	if master := string(r.Do(apitest.Request{Method: "GET", Path: "/media/" + disc.ID + "/hls/" + endpoint.MasterPart, As: "ana"}).
		Want(200).Body); strings.Contains(master, "TYPE=SUBTITLES") {
		t.Errorf("pictures are offered as text:\n%s", master)
	}
	in := apitest.Read[api.FolderList](r.Do(apitest.Request{Method: "GET", Path: "/folders/Films/Disc", As: "ana"}).Want(200))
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
	r := apitest.New(t)
	r.Upgrade()
	song := r.PutAt("ana", "Music/One.mp3", "song")
	listed := func() string {
		return apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Want(200)).Items[0].Words
	}
	if at := listed(); at != "" {
		t.Errorf("a song without words has them at %s, want none", at)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/media/" + song.ID + "/words", As: "ana"}).Want(404)
	r.PutAt("ana", "Music/One.lrc", "[ar:Somebody]\n[00:01.50]La\n[00:03]la la\n", "beside", "true")
	words := apitest.Read[api.Words](r.Do(apitest.Request{Method: "GET", Path: listed(), As: "ana"}).Want(200))
	if !words.Timed || len(words.Lines) != 2 || words.Lines[0].At != 1.5 || words.Lines[1].Text != "la la" {
		t.Errorf("the words are %+v", words)
	}
	song = r.PutAt("ana", "Music/Two.mp3", "another song")
	r.PutAt("ana", "Music/Two.txt", "Notes", "beside", "true")
	r.PutAt("ana", "Music/Two.zh-TW.lrc", "[00:01.50]\xa9P\xaaN\xad\xdb\n", "beside", "true") // in Big5
	if words = apitest.Read[api.Words](r.Do(apitest.Request{Method: "GET", Path: "/media/" + song.ID + "/words", As: "ana"}).
		Want(200)); len(words.Lines) != 1 ||
		words.Lines[0].Text != "周杰倫" {
		t.Errorf("the words in Chinese are %+v, want 1 Lines and Lines[0].Text \"周杰倫\"", words)
	}
}

// TestEmbeddedLyrics: apps and the page get the lyrics in a song's tags, unless a file lies
// beside the song.
func TestEmbeddedLyrics(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	const frame = "USLT\x00\x00\x00\x28\x00\x00\x00eng\x00[00:12.30]First\n[00:15.00]Second <3"
	song := r.PutAt("ana", "Music/One.mp3", "ID3\x03\x00\x00\x00\x00\x00\x32"+frame+strings.Repeat("\xff\xfb\x90\x64"+strings.Repeat("\x00", 413), 5))
	words := func() api.Words {
		return apitest.Read[api.Words](r.Do(apitest.Request{Method: "GET", Path: "/media/" + song.ID + "/words", As: "ana"}).Want(200))
	}
	if w := words(); !w.Timed || len(w.Lines) != 2 || w.Lines[0] != (api.Line{At: 12.3, Text: "First"}) || w.Lines[1] != (api.Line{At: 15, Text: "Second <3"}) {
		t.Errorf("the page gets %+v", w)
	}
	ana := r.AppPassword("ana")
	if got := string(r.SubsonicRaw(ana, "getLyricsBySongId", "json", url.Values{"id": {song.ID}})); !strings.Contains(got, `"synced":true`) ||
		!strings.Contains(got, `{"start":12300,"value":"First"}`) {
		t.Errorf("apps get %s", got)
	}
	if got, want := string(r.SubsonicRaw(ana, "getLyrics", "json", url.Values{"title": {"One"}})), `"value":"First\nSecond`; !strings.Contains(got, want) {
		t.Errorf("old apps get %s, want %q in it", got, want)
	}
	r.PutAt("ana", "Music/One.txt", "Mine", "beside", "true")
	if w := words(); w.Timed || len(w.Lines) != 1 || w.Lines[0].Text != "Mine" {
		t.Errorf("with a file beside it there are %+v, want Timed false and 1 Lines and Lines[0].Text \"Mine\"", w)
	}
}

// TestSidecarsInAFolderOfThousands: a film far behind finds its subtitles and its poster, too.
func TestSidecarsInAFolderOfThousands(t *testing.T) {
	suite.Slow(t)
	r := apitest.New(t)
	r.Upgrade()
	for i := range 250 {
		r.PutAt("ana", fmt.Sprintf("Films/A%03d.nfo", i), "notes", "beside", "true")
	}
	film := r.PutAt("ana", "Films/Zorro.mp4", "film")
	r.PutAt("ana", "Films/Zorro.en.srt", twoLines, "beside", "true")
	r.PutAt("ana", "Films/Zorro-poster.jpg", "picture", "beside", "true")
	if master, want := string(r.Do(apitest.Request{Method: "GET", Path: "/media/" + film.ID + "/hls/" + endpoint.MasterPart, As: "ana"}).
		Want(200).Body), "TYPE=SUBTITLES"; !strings.Contains(master, want) {
		t.Errorf("the master playlist is\n%s\nwant %q in it", master, want)
	}
}
