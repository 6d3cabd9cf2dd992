package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"slices"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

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
	return mediatest.ID3Frame(4, "CHAP", 0, append(body, mediatest.ID3Frame(4, "TIT2", 0, []byte("\x00One"))...))
}

// Songs of all ages have tags around them, and what taggers and recorders left there.
func TestSongsAreReadBetweenTheirTags(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0", "-write_xing", "0")...))
	counted := mediatest.Read(t, ffmpegtest.Make(t, "b.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	raw := mediatest.Read(t, ffmpegtest.Make(t, "a.aac", ffmpegtest.With(ffmpegtest.ToneArgs, "-ac", "2")...))
	jpeg := mediatest.Read(t, ffmpegtest.CoverFile(t, "c.jpg"))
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
		{"an APE tag and an old one behind it", slices.Concat(song, mediatest.APETag(jpeg), old)},
		{"zeros in front and behind", slices.Concat(zeros, song, zeros)},
		{"zeros behind the tag, and a frame cut in half",
			slices.Concat(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, title)), zeros, song[:len(song)-100])},
		{"zeros before a count that nobody finds there", slices.Concat(zeros, counted)},
		{"two songs in one file", slices.Concat(song, mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "TIT2", 0, title)), song)},
		{"a tag that old players bear", slices.Concat(mediatest.ID3Tag(3, unsynced,
			mediatest.ID3Frame(3, "TIT2", 0, title), mediatest.ID3Frame(3, "APIC", 0, hidden)), song)},
		{"a picture that old players bear", slices.Concat(mediatest.ID3Tag(4, 0, mediatest.ID3Frame(4, "TIT2", 0, title),
			mediatest.ID3Frame(4, "APIC", 3, slices.Concat(mediatest.Synchsafe(len(picture)), hidden))), song)},
		{"a tag with a longer header", slices.Concat(mediatest.ID3Tag(3, extended,
			[]byte{0, 0, 0, 6, 0, 0, 0, 0, 0, 0}, mediatest.ID3Frame(3, "TIT2", 0, title)), song)},
		{"a podcast with chapters", slices.Concat(mediatest.ID3Tag(4, 0, mediatest.ID3Frame(4, "CTOC", 0, []byte("toc\x00\x03\x02a\x00b\x00")),
			mediatest.ID3Frame(4, "TIT2", 0, title), chapter("a", 0, 1000), chapter("b", 1000, 2000)), song)},
		{"AAC with two tags", slices.Concat(mediatest.ID3Tag(4, 0, mediatest.ID3Frame(4, "TIT2", 0, title),
			mediatest.ID3Frame(4, "APIC", 0, picture)), raw, old)},
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			if !ffmpegtest.CheckSkim(t, r, mediatest.Write(t, "x", row.data)) {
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
	data := append(slices.Clone(sound), mediatest.APETag(append([]byte{0xff, 0xf3, 0x90, 0x64}, make([]byte, 999)...))...)
	if info, ok, err := mediafile.Skim(bytes.NewReader(data), int64(len(data))); !ok || err != nil || !mediatest.Near(info.Duration, 50*1152/44100.0, 1e-6) {
		t.Errorf("%+v, %v, %v", info, ok, err)
	}
}

func TestTagsNameAllArtists(t *testing.T) {
	t.Parallel()
	r := ffmpegtest.Runner(t)
	frame := append([]byte{0xff, 0xfb, 0x90, 0x64}, make([]byte, 413)...)
	sound := bytes.Repeat(frame, 50)
	wide := []byte("\x01\xff\xfeA\x00n\x00n\x00a\x00\x00\x00\xff\xfeB\x00o\x00b\x00")
	for name, frames := range map[string][]byte{
		"UTF-8":                mediatest.ID3Frame(4, "TPE1", 0, []byte("\x03Anna\x00Bob")),
		"UTF-16":               mediatest.ID3Frame(4, "TPE1", 0, wide),
		"UTF-16 with one mark": mediatest.ID3Frame(4, "TPE1", 0, bytes.Replace(wide, []byte("\x00\x00\xff\xfe"), []byte("\x00\x00"), 1)),
		"a frame each": slices.Concat(mediatest.ID3Frame(4, "TPE1", 0, []byte("\x03Anna")),
			mediatest.ID3Frame(4, "TPE1", 0, []byte("\x03Bob"))),
		"one twice, and a zero at the end": mediatest.ID3Frame(4, "TPE1", 0, []byte("\x03Anna\x00Bob\x00Anna\x00")),
	} {
		data := slices.Concat(mediatest.ID3Tag(4, 0, frames, mediatest.ID3Frame(4, "TCON", 0, []byte("\x0317\x00Soul"))), sound)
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
	info, ok, err := mediafile.Skim(file, file.size)
	if !ok || err != nil || info.Duration != seconds {
		t.Errorf("%v s, %v, want info.Duration %v", info.Duration, ok, seconds)
	}
	if args, want := (ffmpeg.Params{Info: info}).GuardArgs(), "-ignore_length"; !slices.Contains(args, want) {
		t.Errorf("FFmpeg goes by the header: %v, want %q in it", args, want)
	}
}

// Rippers write the songs of a CD into the tags of its one file.
func TestCueSheetsInAPEv2AreRead(t *testing.T) {
	t.Parallel()
	const sheet = "FILE \"CD.wav\" WAVE\n  TRACK 01 AUDIO\n"
	data := mediatest.Read(t, ffmpegtest.Make(t, "a.wv", ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "Title=CD", "-metadata", "Cuesheet="+sheet)...))
	for _, c := range []media.Container{media.WavPack, media.MPC7, media.MPC8, media.APE} {
		if words := mediatest.AllTags(data, media.Info{Container: c}); words["cuesheet"] != sheet {
			t.Errorf("%s: %q, want words[\"cuesheet\"] %q", c, words, sheet)
		}
	}
}
