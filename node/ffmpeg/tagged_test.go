package ffmpeg

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// id3Tagged is a tag with those frames; flags are those of its header.
func id3Tagged(version, flags byte, frames ...[]byte) []byte {
	body := append(slices.Concat(frames...), make([]byte, 30)...)
	return append(append([]byte{'I', 'D', '3', version, 0, flags}, synchsafe(len(body))...), body...)
}

func synchsafe(n int) []byte {
	return []byte{byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}
}

func id3Frame(version byte, name string, flags byte, body []byte) []byte {
	size := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	if version == 4 {
		size = synchsafe(len(body))
	}
	return slices.Concat([]byte(name), size, []byte{0, flags}, body)
}

// unsynchronised puts the zeros in that keep old players from seeing frames of sound.
func unsynchronised(b []byte) (out []byte) {
	for i, c := range b {
		if i > 0 && b[i-1] == 0xff && (c == 0 || c >= 0xe0) {
			out = append(out, 0)
		}
		out = append(out, c)
	}
	return out
}

// chapter is one between two times, in milliseconds.
func chapter(id string, from, to uint32) []byte {
	body := append([]byte(id), 0)
	for _, n := range []uint32{from, to, 1<<32 - 1, 1<<32 - 1} {
		body = binary.BigEndian.AppendUint32(body, n)
	}
	return id3Frame(4, "CHAP", 0, append(body, id3Frame(4, "TIT2", 0, []byte("\x00One"))...))
}

// apeTag is one with a text and a picture.
func apeTag(picture []byte) []byte {
	var items []byte
	for name, value := range map[string][]byte{"Title": []byte("Hello"), "Cover Art (Front)": append([]byte("c.jpg\x00"), picture...)} {
		items = binary.LittleEndian.AppendUint32(items, uint32(len(value)))
		items = append(append(append(items, 0, 0, 0, 0), name+"\x00"...), value...)
	}
	mark := func(flags uint32) []byte {
		b := binary.LittleEndian.AppendUint32([]byte("APETAGEX"), 2000)
		for _, n := range []uint32{uint32(len(items) + 32), 2, flags, 0, 0} {
			b = binary.LittleEndian.AppendUint32(b, n)
		}
		return b
	}
	return slices.Concat(mark(0xa0000000), items, mark(0x80000000))
}

// Songs of all ages have tags around them, and what taggers and recorders left there.
func TestSongsAreReadBetweenTheirTags(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0", "-write_xing", "0")...))
	counted := readFile(t, makeMedia(t, "b.mp3", with(toneArgs, "-id3v2_version", "0")...))
	raw := readFile(t, makeMedia(t, "a.aac", with(toneArgs, "-ac", "2")...))
	jpeg := readFile(t, coverFile(t, "c.jpg"))
	old := append([]byte("TAGOld title"), make([]byte, 128-12)...)
	title := []byte("\x00Hello")
	picture := append([]byte("\x00image/jpeg\x00\x03\x00"), jpeg...)
	hidden := unsynchronised(picture)
	zeros := make([]byte, 3000)
	const unsynced, extended = 0x80, 0x40 // flags of a tag; 3 are those of a frame that is unsynced and tells its length
	rows := []struct {
		name string
		data []byte
	}{
		{"an APE tag and an old one behind it", slices.Concat(song, apeTag(jpeg), old)},
		{"zeros in front and behind", slices.Concat(zeros, song, zeros)},
		{"zeros behind the tag, and a frame cut in half", slices.Concat(id3Tagged(3, 0, id3Frame(3, "TIT2", 0, title)), zeros, song[:len(song)-100])},
		{"zeros before a count that nobody finds there", slices.Concat(zeros, counted)},
		{"two songs in one file", slices.Concat(song, id3Tagged(3, 0, id3Frame(3, "TIT2", 0, title)), song)},
		{"a tag that old players bear", slices.Concat(id3Tagged(3, unsynced, id3Frame(3, "TIT2", 0, title), id3Frame(3, "APIC", 0, hidden)), song)},
		{"a picture that old players bear", slices.Concat(id3Tagged(4, 0, id3Frame(4, "TIT2", 0, title), id3Frame(4, "APIC", 3, slices.Concat(synchsafe(len(picture)), hidden))), song)},
		{"a tag with a longer header", slices.Concat(id3Tagged(3, extended, []byte{0, 0, 0, 6, 0, 0, 0, 0, 0, 0}, id3Frame(3, "TIT2", 0, title)), song)},
		{"a podcast with chapters", slices.Concat(id3Tagged(4, 0, id3Frame(4, "CTOC", 0, []byte("toc\x00\x03\x02a\x00b\x00")), id3Frame(4, "TIT2", 0, title), chapter("a", 0, 1000), chapter("b", 1000, 2000)), song)},
		{"AAC with two tags", slices.Concat(id3Tagged(4, 0, id3Frame(4, "TIT2", 0, title), id3Frame(4, "APIC", 0, picture)), raw, old)},
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			if !checkSkim(t, r, writeFile(t, "x", row.data)) {
				t.Error("the headers tell nothing")
			}
		})
	}
}

// A picture in an APE tag has bytes that look like frames, which FFmpeg takes for some.
func TestTaggedTrailerIsNotPartOfTheSong(t *testing.T) {
	t.Parallel()
	frame := append([]byte{0xff, 0xfb, 0x90, 0x64}, make([]byte, 413)...)
	sound := bytes.Repeat(frame, 50)
	data := append(slices.Clone(sound), apeTag(append([]byte{0xff, 0xf3, 0x90, 0x64}, make([]byte, 999)...))...)
	if info, ok, err := media.Skim(bytes.NewReader(data), int64(len(data))); !ok || err != nil || !near(info.Duration, 50*1152/44100.0, 1e-6) {
		t.Errorf("%+v, %v, %v", info, ok, err)
	}
}

// Taggers leave out of which type a picture is, or write one of their own.
func TestTaggedPictureTypeComesFromItsBytes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	jpeg := readFile(t, coverFile(t, "c.jpg"))
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	covered := func(name string, args ...string) []byte {
		return readFile(t, makeMedia(t, name, with(with(toneArgs, "-i", coverFile(t, "d.jpg"), "-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic"), args...)...))
	}
	covr := func(b []byte) []byte {
		at := bytes.Index(b, []byte("covr")) + 4 + 8
		return slices.Concat(b[:at], []byte{0, 0, 0, 0}, b[at+4:])
	}
	large := append(slices.Clone(jpeg), make([]byte, 100_000)...)
	for name, data := range map[string][]byte{
		"e.mp3":  slices.Concat(song, apeTag(jpeg)),
		"f.ogg":  readFile(t, makeMedia(t, "f.ogg", with(toneArgs, "-c:a", "libvorbis", "-metadata", "COVERARTMIME=image/jpeg", "-metadata", "COVERART="+base64.StdEncoding.EncodeToString(jpeg))...)),
		"g.wma":  wmaWith(readFile(t, makeMedia(t, "g.wma", toneArgs...)), large),
		"a.mp3":  slices.Concat(id3Tagged(3, 0, id3Frame(3, "APIC", 0, slices.Concat([]byte("\x00\x00\x03\x00"), jpeg))), song),
		"b.mp3":  slices.Concat(id3Tagged(3, 0, id3Frame(3, "APIC", 0, slices.Concat([]byte("\x00image/x-picture\x00\x03\x00"), jpeg))), song),
		"c.m4a":  covr(covered("c.m4a")),
		"d.flac": bytes.Replace(covered("d.flac"), []byte("image/jpeg"), []byte("image/cool"), 1),
	} {
		path := writeFile(t, "in", data)
		info, err := r.Probe(t.Context(), path)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		seen, err := r.Look(t.Context(), InputFile{Dir: filepath.Dir(path), Files: []string{"in"}, Info: info})
		if err != nil || seen.Cover == nil || seen.Cover.Rect.Dx() != 64 || len(seen.Peaks) == 0 {
			t.Errorf("%s has no cover: %+v, %v", name, seen.Cover, err)
		}
	}
}

// wmaWith puts a cover into the header of a song.
func wmaWith(song, picture []byte) []byte {
	object := func(id string, body ...[]byte) []byte {
		all := slices.Concat(body...)
		return slices.Concat([]byte(id), binary.LittleEndian.AppendUint64(nil, uint64(24+len(all))), all)
	}
	wide := func(text string) (b []byte) {
		for _, c := range []byte(text + "\x00") {
			b = append(b, c, 0)
		}
		return b
	}
	value := slices.Concat([]byte{3}, binary.LittleEndian.AppendUint32(nil, uint32(len(picture))), wide("image/jpeg"), wide(""), picture)
	name := wide("WM/Picture")
	list := slices.Concat([]byte{1, 0, 0, 0, 0, 0, byte(len(name)), 0, 1, 0}, binary.LittleEndian.AppendUint32(nil, uint32(len(value))), name, value)
	library := object("\x94\x1c\x23\x44\x98\x94\xd1\x49\xa1\x41\x1d\x13\x4e\x45\x70\x54", list)
	more := object("\xb5\x03\xbf\x5f\x2e\xa9\xcf\x11\x8e\xe3\x00\xc0\x0c\x20\x53\x65", []byte("\x11\xd2\xd3\xab\xba\xa9\xcf\x11\x8e\xe6\x00\xc0\x0c\x20\x53\x65\x06\x00"), binary.LittleEndian.AppendUint32(nil, uint32(len(library))), library)
	song = slices.Clone(song)
	end := binary.LittleEndian.Uint64(song[16:])
	binary.LittleEndian.PutUint64(song[16:], end+uint64(len(more)))
	binary.LittleEndian.PutUint32(song[24:], binary.LittleEndian.Uint32(song[24:])+1)
	return slices.Concat(song[:end], more, song[end:])
}

func TestTagsNameAllArtists(t *testing.T) {
	t.Parallel()
	r := newRunner(t, Limits{})
	frame := append([]byte{0xff, 0xfb, 0x90, 0x64}, make([]byte, 413)...)
	sound := bytes.Repeat(frame, 50)
	wide := []byte("\x01\xff\xfeA\x00n\x00n\x00a\x00\x00\x00\xff\xfeB\x00o\x00b\x00")
	for name, frames := range map[string][]byte{
		"UTF-8":                            id3Frame(4, "TPE1", 0, []byte("\x03Anna\x00Bob")),
		"UTF-16":                           id3Frame(4, "TPE1", 0, wide),
		"UTF-16 with one mark":             id3Frame(4, "TPE1", 0, bytes.Replace(wide, []byte("\x00\x00\xff\xfe"), []byte("\x00\x00"), 1)),
		"a frame each":                     slices.Concat(id3Frame(4, "TPE1", 0, []byte("\x03Anna")), id3Frame(4, "TPE1", 0, []byte("\x03Bob"))),
		"one twice, and a zero at the end": id3Frame(4, "TPE1", 0, []byte("\x03Anna\x00Bob\x00Anna\x00")),
	} {
		data := slices.Concat(id3Tagged(4, 0, frames, id3Frame(4, "TCON", 0, []byte("\x0317\x00Soul"))), sound)
		info, ok, err := r.Skim(bytes.NewReader(data), int64(len(data)))
		if !ok || err != nil || info.Tags["artist"] != "Anna;Bob" || info.Tags["genre"] != "Rock;Soul" {
			t.Errorf("%s: %v, %v, %v", name, info.Tags, ok, err)
		}
	}
}

// zerosBehind is a file that has nothing but zeros behind its head.
type zerosBehind struct {
	head []byte
	size int64
}

func (z zerosBehind) ReadAt(b []byte, at int64) (int, error) {
	n := int(max(0, min(int64(len(b)), z.size-at)))
	clear(b[:n])
	if at < int64(len(z.head)) {
		copy(b[:n], z.head[at:])
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

func TestRecordingsOfOver4GiBAreWhole(t *testing.T) {
	t.Parallel()
	const seconds, second = 15600, 48000 * 6
	head := []byte("RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x02\x00")
	for _, n := range []uint32{48000, second} {
		head = binary.LittleEndian.AppendUint32(head, n)
	}
	head = append(head, "\x06\x00\x18\x00data"...)
	head = binary.LittleEndian.AppendUint32(head, seconds*second&0xffffffff)
	file := zerosBehind{head, 44 + seconds*second}
	info, ok, err := media.Skim(file, file.size)
	if !ok || err != nil || info.Duration != seconds {
		t.Errorf("%v s, %v, want info.Duration %v", info.Duration, ok, seconds)
	}
	if args, want := (Params{Info: info}).guardArgs(), "-ignore_length"; !slices.Contains(args, want) {
		t.Errorf("FFmpeg goes by the header: %v, want %q in it", args, want)
	}
}

// Rippers write the songs of a CD into the tags of its one file.
func TestCueSheetsInAPEv2AreRead(t *testing.T) {
	t.Parallel()
	const sheet = "FILE \"CD.wav\" WAVE\n  TRACK 01 AUDIO\n"
	data := readFile(t, makeMedia(t, "a.wv", with(toneArgs, "-metadata", "Title=CD", "-metadata", "Cuesheet="+sheet)...))
	for _, c := range []media.Container{media.WavPack, media.MPC7, media.MPC8, media.APE} {
		if words := allTags(data, media.Info{Container: c}); words["cuesheet"] != sheet {
			t.Errorf("%s: %q, want words[\"cuesheet\"] %q", c, words, sheet)
		}
	}
}

// What FFmpeg has no place for in an M4A is there all the same.
func TestWordsAreKept(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	tags := []string{"-metadata", "title=Words", "-metadata", "LYRICS=First line\nSecond line", "-metadata", "REPLAYGAIN_TRACK_GAIN=+9.50 dB", "-metadata", "MUSICBRAINZ_TRACKID=0a0a0a0a-1111", "-metadata", "ISRC=XX1112233"}
	flac := makeMedia(t, "a.flac", with(toneArgs, tags...)...)
	song := readFile(t, makeMedia(t, "a.mp3", with(toneArgs, "-id3v2_version", "0")...))
	mp3 := writeFile(t, "b.mp3", slices.Concat(id3Tagged(3, 0, id3Frame(3, "TIT2", 0, []byte("\x00Words")), id3Frame(3, "USLT", 0, []byte("\x00eng\x00First line\nSecond line")),
		id3Frame(3, "TXXX", 0, []byte("\x00replaygain_track_gain\x00+9.50 dB")), id3Frame(3, "UFID", 0, []byte("http://musicbrainz.org\x000a0a0a0a-1111")), id3Frame(3, "TSRC", 0, []byte("\x00XX1112233"))), song))
	all := map[string]string{"lyrics": "First line\nSecond line", "replaygain_track_gain": "+9.50 dB", "title": "Words", "musicbrainz_trackid": "0a0a0a0a-1111", "isrc": "XX1112233"}
	without := maps.Clone(all)
	delete(without, "replaygain_track_gain")
	for _, in := range []string{flac, mp3} {
		for _, louder := range []Options{{}, {Loudness: -16}} {
			want := all
			if louder.Loudness != 0 {
				want = without
			}
			out := filepath.Join(t.TempDir(), "out")
			report, err := r.Convert(t.Context(), Params{Input: in, Output: out, Info: probe(t, r, in), To: to("m4a", louder)}, nil)
			if err != nil {
				t.Fatal(err, details(err))
			}
			data := readFile(t, out)
			got := allTags(data, media.Info{Container: media.MOV})
			if !maps.Equal(got, want) || !bytes.Contains(data, []byte("MusicBrainz Track Id")) || report.Bytes != int64(len(data)) {
				t.Errorf("%s at %v LUFS: got %q, %d bytes", filepath.Base(in), louder.Loudness, got, report.Bytes)
			}
			if info := probe(t, r, out); info.Tags["title"] != "Words" || !near(info.Duration, 2, 0.1) {
				t.Errorf("%s became %+v", filepath.Base(in), info)
			}
			if said, err := program(t, "-v", "error", "-i", out, "-f", "null", "-").CombinedOutput(); err != nil || len(said) > 0 {
				t.Errorf("%s cannot be played: %v %s, want none", filepath.Base(in), err, said)
			}
		}
	}
	for _, format := range []string{"mp3", "flac"} {
		out := filepath.Join(t.TempDir(), "out")
		convert(t, r, Params{Input: mp3, Output: out, Info: probe(t, r, mp3), To: to(format, Options{Copy: copyNever})})
		if data := readFile(t, out); !bytes.Contains(data, []byte(map[string]string{"mp3": "USLT", "flac": "lyrics=First"}[format])) || bytes.Contains(data, []byte("lyrics-")) {
			t.Errorf("players do not find the words in %s", format)
		}
	}
	out := filepath.Join(t.TempDir(), "out")
	convert(t, r, Params{Input: flac, Output: out, Info: probe(t, r, flac), To: to("ogg", Options{Loudness: -16})})
	if bytes.Contains(bytes.ToLower(readFile(t, out)), []byte("replaygain")) {
		t.Error("players correct the loudness once more")
	}
}
