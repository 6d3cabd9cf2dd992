package mediafile

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/mediatest"
	"malla/node/media/matroska"
)

func ebml(id string, children ...string) string {
	body := strings.Join(children, "")
	return id + string([]byte{0x40 | byte(len(body)>>8), byte(len(body))}) + body
}

// matroskaFilm returns a file as FFmpeg 5 lays it out, with Opus, an attachment and these further parts.
func matroskaFilm(audio string, parts ...string) []byte {
	void := func(n int) string { return ebml("\xec", strings.Repeat("\x00", n)) }
	track := func(number, kind string, more ...string) string {
		return ebml("\xae", ebml("\xd7", number), ebml("\x73\xc5", number), ebml("\x83", kind), strings.Join(more, ""))
	}
	tracks := ebml("\x16\x54\xae\x6b", track("\x01", "\x01"), track("\x02", "\x02", ebml("\x86", "A_OPUS"), ebml("\x56\xaa", "\x63\x2e\xa0"), audio))
	attachments := ebml("\x19\x41\xa4\x69", ebml("\x61\xa7", ebml("\x46\x6e", "font.ttf"), ebml("\x46\x5c", "the font")))
	cluster := ebml("\x1f\x43\xb6\x75", ebml("\xe7", "\x00"), ebml("\xa3", "\x81\x00\x07\x80picture"), ebml("\xa3", "\x82\x00\x00\x80sound"))
	return []byte(ebml("\x1a\x45\xdf\xa3", ebml("\x42\x82", "matroska")) + ebml("\x18\x53\x80\x67", ebml("\x11\x4d\x9b\x74"), void(120),
		ebml("\x15\x49\xa9\x66", ebml("\x4d\x80", "Lavf59.27.100")), tracks, strings.Join(parts, ""), attachments, void(400), cluster))
}

func chapterAtom(start string, more ...string) string {
	return ebml("\xb6", ebml("\x91", start), ebml("\x80", ebml("\x85", "Name")), strings.Join(more, ""))
}

func richMatroska() []byte {
	const second = "\x3b\x9a\xca\x00"
	chapters := ebml("\x10\x43\xa7\x70", ebml("\x45\xb9", chapterAtom("\x00", chapterAtom(second))), ebml("\x45\xb9", chapterAtom(second)))
	tag := func(targets string) string {
		return ebml("\x73\x73", ebml("\x63\xc0", targets), ebml("\x67\xc8", ebml("\x45\xa3", "ACTOR"), ebml("\x44\x87", "Ana")))
	}
	return matroskaFilm(ebml("\x22\xb5\x9d", "es-419")+ebml("\x55\xaf", "\x01"), chapters, ebml("\x12\x54\xc3\x67", tag(""), tag(ebml("\x63\xc5", "\x02"))))
}

// mp4Film returns a file with a sample after its index, and these boxes between them.
func mp4Film(between ...[]byte) []byte {
	box := mediatest.Box
	track := func(handler string, entry []byte) []byte {
		table := box("stbl", box("stsd", make([]byte, 8), entry), box("stco", []byte{7: 1, 10: 2, 11: 0}))
		return box("trak", box("tkhd", []byte{3: 3, 83: 0}), box("mdia", box("hdlr", make([]byte, 8), []byte(handler)), box("minf", table)))
	}
	sound := track("soun", box("ec-3", make([]byte, 28), box("dec3", make([]byte, 5))))
	index := box("moov", sound, sound, track("sbtl", box("tx3g", []byte{8: 0xc0, 11: 0})))
	return slices.Concat(index, slices.Concat(between...), box("mdat", []byte("sample")))
}

func rewritten(t *testing.T, data []byte, h media.Header, c media.Container) (memoryFile, media.Header) {
	file := memoryFile(slices.Clone(data))
	if err := WriteHeader(h, &file, int64(len(data)), c); err != nil {
		t.Fatal(err)
	}
	return file, ReadHeader(&file, int64(len(file)), c)
}

func TestHeaderOfMatroskaGrowsIntoThePadding(t *testing.T) {
	source, plain := richMatroska(), matroskaFilm("")
	want := ReadHeader(bytes.NewReader(source), int64(len(source)), media.Matroska)
	file, got := rewritten(t, plain, want, media.Matroska)

	if sound := got.Tracks[1]; sound.Language != "es-419" || sound.Flags != media.CommentaryTrack || !bytes.Contains(sound.Tags, []byte("Ana")) {
		t.Errorf("got the audio %+v, want that of the source", sound)
	}
	if e := matroska.DefaultEdition(got.Matroska.Chapters, 2); e.Others != 1 || !e.Unlisted || len(got.Matroska.Files) != 1 {
		t.Errorf("got %+v and the files %v, want two editions, a nested chapter and the font", e, got.Matroska.Files)
	}
	if bytes.Index(file, []byte("\x82\x00\x07\x80sound")) != bytes.Index(plain, []byte("\x82\x00\x00\x80sound")) {
		t.Error("got the Opus block at another place or time, want it 7 ms later")
	}
}

func TestHeaderOfMatroskaLeavesPaddingOnlyInALargeFile(t *testing.T) {
	const segment = "\x18\x53\x80\x67"
	start, rest, _ := strings.Cut(string(matroskaFilm("")), segment)
	for frames, cut := range map[int]int{100: 403, 1 << 20: 0} {
		data := start + longEBML(segment, rest[2:], longEBML("\x1f\x43\xb6\x75", strings.Repeat("x", frames)))
		file := memoryFile(data)
		size, err := TrimPadding(&file, int64(len(data)), media.Matroska)
		if err != nil || int(size) != len(data)-cut || !strings.HasSuffix(data, string(file[size-120:size])) {
			t.Errorf("got %d of %d bytes and %v, want %d fewer and the same end", size, len(data), err, cut)
		}
	}
}

func TestHeaderOfMatroskaStaysIfItDoesNotFit(t *testing.T) {
	h := media.Header{Tracks: []media.TrackHeader{{Type: "audio", Name: new(strings.Repeat("long", 200))}}}
	if _, got := rewritten(t, matroskaFilm(""), h, media.Matroska); len(got.Tracks) != 2 || *got.Tracks[1].Name != "" {
		t.Errorf("got %+v, want the old header", got)
	}
}

func TestHeaderOfMatroskaThatDoesNotFitHasLosses(t *testing.T) {
	source := richMatroska()
	for name, want := range map[string]matroska.Losses{"short": {}, strings.Repeat("long", 200): {Chapters: true, Tags: true}} {
		h := ReadHeader(bytes.NewReader(source), int64(len(source)), media.Matroska)
		h.Tracks[1].Name = &name
		_, written := rewritten(t, matroskaFilm(""), h, media.Matroska)
		if got := matroska.HeaderLosses(*h.Matroska, *written.Matroska); got != want {
			t.Errorf("with a name of %d bytes: got %+v, want %+v", len(name), got, want)
		}
	}
}

func TestHeaderOfMatroskaHasChaptersOrTagsIfTheOthersAreTooLarge(t *testing.T) {
	const chapters, tags = "\x10\x43\xa7\x70", "\x12\x54\xc3\x67"
	for _, large := range []string{chapters, tags} {
		bodies := map[string]string{chapters: ebml("\x45\xb9", chapterAtom("\x00")), tags: ebml("\x73\x73", ebml("\x67\xc8"))}
		bodies[large] += longEBML("\xec", strings.Repeat("\x00", 4<<20))
		data := ebml("\x1a\x45\xdf\xa3") + longEBML("\x18\x53\x80\x67", longEBML(chapters, bodies[chapters]), longEBML(tags, bodies[tags]))

		m := ReadHeader(strings.NewReader(data), int64(len(data)), media.Matroska).Matroska
		got := [3]bool{m.ChaptersUnread, len(m.Chapters) > 0, len(m.Tags) > 0}
		if want := [3]bool{large == chapters, large == tags, large == chapters}; got != want {
			t.Errorf("with large %x: got unread chapters, chapters and tags %v, want %v", large, got, want)
		}
	}
}

func TestHeaderOfMatroskaGrowsBesideManyChapters(t *testing.T) {
	chapters := ebml("\x10\x43\xa7\x70", ebml("\x45\xb9", strings.Repeat(chapterAtom("\x00"), 100)))
	h := media.Header{Tracks: []media.TrackHeader{{Type: "audio", Language: "es-419"}}}
	if _, got := rewritten(t, matroskaFilm("", chapters), h, media.Matroska); got.Tracks[1].Language != "es-419" {
		t.Errorf("got %+v, want the language", got.Tracks[1])
	}
}

func TestHeaderOfMP4UsesTheRoomAfterTheIndex(t *testing.T) {
	sound := media.TrackHeader{Type: "audio", Language: "es-419", Flags: media.DefaultTrack | media.CommentaryTrack}
	for room, moves := range map[int]bool{0: true, 400: false} {
		plain := mp4Film(mediatest.Box("free", make([]byte, room)))
		file, got := rewritten(t, plain, media.Header{Tracks: []media.TrackHeader{sound, sound}}, media.MOV)
		if got.Tracks[0].Flags != sound.Flags || got.Tracks[1].Flags != media.CommentaryTrack || got.Tracks[1].Language != sound.Language {
			t.Errorf("room of %d: got %+v, want two commentaries in es-419, and the first enabled", room, got.Tracks)
		}
		if moved := len(file) != len(plain); moved != moves || !bytes.HasSuffix(file, []byte("mdatsample")) {
			t.Errorf("room of %d: got %d bytes from %d, want the sample to move: %v", room, len(file), len(plain), moves)
		}
	}
}

func TestHeaderOfMP4HasApplesForcedSubtitles(t *testing.T) {
	data := mp4Film()
	info := media.Info{Container: media.MOV, Streams: []media.Stream{{Type: "audio"}, {Index: 1, Type: "audio"}, {Index: 2, Type: "subtitle"}}}
	if AddMissingTags(bytes.NewReader(data), int64(len(data)), &info); !info.Streams[2].Forced {
		t.Error("got ordinary subtitles, want forced ones")
	}
}

// FuzzHeader writes the header of any file into itself and into others.
func FuzzHeader(f *testing.F) {
	f.Add(richMatroska(), 0.0)
	f.Add(richMatroska(), 0.7)
	f.Add(mp4Film(), 0.0)
	f.Fuzz(func(t *testing.T, data []byte, from float64) {
		for c, plain := range map[media.Container][]byte{media.MOV: mp4Film(), media.Matroska: matroskaFilm("")} {
			h := ReadHeader(bytes.NewReader(data), int64(len(data)), c)
			h.VideoStart = new(0.0)
			if h.Matroska != nil {
				h.Matroska.Shift, h.Matroska.Trimmed = -from, from != 0
				matroska.DefaultEdition(h.Matroska.Chapters, from)
				matroska.HeaderLosses(*h.Matroska, *h.Matroska)
			}
			own, _ := rewritten(t, data, h, c)
			if size, err := TrimPadding(&own, int64(len(own)), c); err != nil || size > int64(len(own)) {
				t.Errorf("got %d of %d bytes without the padding, and %v", size, len(own), err)
			}
			_, got := rewritten(t, plain, h, c)
			unread := c == media.Matroska && (got.Matroska.Tags == nil || got.Matroska.ChaptersUnread)
			if len(got.Tracks) < 2 || unread {
				t.Errorf("got %+v, want a file that can still be read", got)
			}
		}
	})
}
