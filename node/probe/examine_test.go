package probe

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest/ingesttest"
	"malla/node/nodetest/mediacache"
	"malla/node/nodetest/suite"
)

// A rig is a prober with real FFmpeg.
type rig struct {
	*Prober
	*ingesttest.Mesh
	ff *ffmpeg.Runner
}

func newRig(t *testing.T) *rig {
	t.Helper()
	m, ff := ingesttest.New(t), ffmpegtest.Runner(t)
	p, err := New(Config{State: m, Proposer: m, Blobs: m, Intake: m, FFmpeg: ff, Scratch: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return &rig{p, m, ff}
}

// add examines a blob, and makes it an item.
func (r *rig) add(t *testing.T, blob blobs.Blob) state.Media {
	t.Helper()
	content, _, err := r.Examine(t.Context(), blob, nil)
	if err != nil {
		t.Fatal(err)
	}
	id := blob.Ref.Short()
	if _, err := r.Propose(t.Context(), state.AddMedia{ID: state.MediaID(id), Owner: "u1", Name: id, Content: content.ForLevel(r.View().Level())}); err != nil {
		t.Fatal(err)
	}
	item, _ := r.View().Media(state.MediaID(id))
	return item
}

// ffmpegs runs ffmpeg in a folder.
func ffmpegs(t *testing.T, dir, args string, more ...string) {
	t.Helper()
	words := append(strings.Fields(args), more...)
	last := len(words) - 1
	for i, word := range words {
		if _, err := os.Stat(filepath.Join(dir, word)); err == nil || i == last {
			words[i] = filepath.Join(dir, word)
		}
	}
	if err := mediacache.Write(t.Context(), words[last], words[:last]...); err != nil {
		t.Fatalf("%s: %v", args, err)
	}
}

// noise is a number of bytes that nobody takes for anything.
func noise(n int) []byte {
	b := make([]byte, n)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// picture is a PNG of about n bytes, mostly of a chunk that nobody reads.
func picture(t *testing.T, dir string, n int) {
	t.Helper()
	ffmpegs(t, dir, "-f lavfi -i color=red:s=64x64:r=1:d=1 -frames:v 1 small.png")
	small, err := os.ReadFile(filepath.Join(dir, "small.png"))
	if err != nil {
		t.Fatal(err)
	}
	const header = 8 + 8 + 13 + 4 // the signature and the first chunk
	chunk := append([]byte("prIv"), noise(n)...)
	large := binary.BigEndian.AppendUint32(slices.Clone(small[:header]), uint32(n))
	large = binary.BigEndian.AppendUint32(append(large, chunk...), crc32.ChecksumIEEE(chunk))
	write(t, dir, "large.png", append(large, small[header:]...))
}

func write(t *testing.T, dir, name string, data []byte) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// Headers, covers, fonts and tags of any size are known wherever they stand,
// though most of the file is never copied.
func TestProbeReadsTheContainer(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i color=gray:s=640x480:r=10:d=6,noise=alls=100:allf=t -f lavfi -i sine=d=6 -c:v mjpeg -q:v 1 -c:a pcm_s16le film.mov") // 25 MB
	ffmpegs(t, dir, "-f lavfi -i anoisesrc=d=110:seed=1 -ac 2 -c:a pcm_s16le sound.wav")                                                              // 19 MB
	ffmpegs(t, dir, "-i sound.wav -t 10 -c:a libmp3lame -b:a 320k song.mp3")
	picture(t, dir, 5<<20)
	write(t, dir, "font.ttf", append([]byte("\x00\x01\x00\x00\x00\x0c\x00\x80\x00\x03\x00\x40"), noise(5<<20)...))
	const attached = " -attach font.ttf -metadata:s:t mimetype=application/x-truetype-font -metadata:s:t:0 filename=a.ttf -metadata:s:t:1 filename=b.ttf"
	r := newRig(t)
	for _, row := range []struct {
		name, args string
		whole      bool     // nothing but all of it tells how long it is
		streams    []string // types, in order
		tags       bool     // has a title
	}{
		{"index-first.mov", "-i film.mov -c copy -movflags +faststart -metadata title=T", false, []string{"video", "audio"}, true},
		{"index-last.mov", "-i film.mov -c copy -metadata title=T", false, []string{"video", "audio"}, true},
		{"fragments.mov", "-i film.mov -c copy -movflags empty_moov -frag_duration 500000 -metadata title=T", false, []string{"video", "audio"}, true},
		{"film.mkv", "-i film.mov -c copy -metadata title=T", false, []string{"video", "audio"}, true},
		{"fonts.mkv", "-i film.mov -c copy -attach font.ttf" + attached, false, []string{"video", "audio", "attachment", "attachment"}, false},
		{"recording.mkv", "-i film.mov -c copy -live 1", true, []string{"video", "audio"}, false},
		{"film.avi", "-i film.mov -c copy -metadata title=T", false, []string{"video", "audio"}, true},
		{"film.asf", "-i film.mov -c:v copy -c:a wmav2 -metadata title=T", false, []string{"video", "audio"}, true},
		{"stream.ts", "-i film.mov -c:v mpeg2video -g 1 -q:v 1 -c:a mp2", false, []string{"video", "audio"}, false},
		{"covers.mp3", "-stream_loop 19 -i song.mp3 -i large.png -i large.png -map 0 -map 1 -map 2 -c copy -metadata title=T", false, []string{"audio", "cover", "cover"}, true},
		{"covers.flac", "-i sound.wav -i large.png -i large.png -map 0 -map 1 -map 2 -c:a flac -c:v copy -disposition:v attached_pic -metadata title=T", false, []string{"audio", "cover", "cover"}, true},
		{"camera.h264", "-i film.mov -an -c:v libx264 -preset ultrafast -qp 1 -pix_fmt yuv420p", true, []string{"video"}, false},
		{"sound.aiff", "-i sound.wav -i large.png -map 0 -map 1 -c:a pcm_s16be -c:v copy -write_id3v2 1 -metadata title=T", false, []string{"audio", "cover"}, true},
		{"sound.caf", "-i sound.wav -t 50 -c:a alac -metadata title=T", false, []string{"audio"}, true}, // whose table of packets is at its end
		{"sound.w64", "-i sound.wav -c copy", false, []string{"audio"}, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "fragments.mov", "stream.ts")
			ffmpegs(t, dir, row.args, row.name)
			defer os.Remove(filepath.Join(dir, row.name))
			got, read := r.imported(t, filepath.Join(dir, row.name))
			var streams []string
			for s := range got.Streams.All() {
				streams = append(streams, s.Type)
			}
			if !slices.Equal(streams, row.streams) || got.Tags.Map()["title"] != map[bool]string{true: "T"}[row.tags] {
				t.Errorf("streams %v, tags %v", streams, got.Tags)
			}
			if all := read >= got.Blob.Size; all != row.whole {
				t.Errorf("%d of %d bytes were read", read, got.Blob.Size)
			}
		})
	}
}

// imported imports a file and compares what is known of it with what FFmpeg says
// of the whole. It returns that, and how many bytes were read for it.
func (r *rig) imported(t *testing.T, path string) (state.Content, int64) {
	t.Helper()
	if _, err := r.Propose(t.Context(), state.RaiseLevel{To: state.Level}); err != nil {
		t.Fatal(err)
	}
	r.BytesRead = 0
	blob := r.Blob(path)
	want, err := r.ff.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	item := r.add(t, blob)
	read, content := r.BytesRead, item.Content
	content.Index = state.Content{}.Index
	got, _ := json.Marshal(content)
	if all, _ := json.Marshal(Describe(blob, want)); string(got) != string(all) {
		t.Errorf("got  %s\nwant %s", got, all)
	}
	if left, err := os.ReadDir(r.cfg.Scratch); err != nil || len(left) != 0 {
		t.Errorf("left behind: %v %v, want none", left, err)
	}
	if n := r.Taken.Load(); n != 0 {
		t.Errorf("%d reservations are kept, want 0", n)
	}
	return item.Content, read
}

// A film that is known by its headers alone has the index of the whole film, too, however
// large its first pictures are.
func TestProbeFindsWhereAFilmCanBeCut(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i color=gray:s=1280x720:r=1:d=12,noise=alls=100:allf=t -f lavfi -i sine=d=12 -c:v libx264 -preset ultrafast -qp 1 -g 4 -pix_fmt yuv420p index-last.mp4") // 26 MB
	ffmpegs(t, dir, "-i index-last.mp4 -c copy -movflags +faststart index-first.mp4")
	r := newRig(t)
	for _, name := range []string{"index-last.mp4", "index-first.mp4"} {
		path := filepath.Join(dir, name)
		content, read := r.imported(t, path)
		if content.Index.Ref.IsZero() || read >= content.Blob.Size {
			t.Fatalf("%s: %d of %d bytes were read for index %v", name, read, content.Blob.Size, content.Index.Ref)
		}
		got, err := r.Index(t.Context(), state.Media{Content: content})
		if err != nil {
			t.Fatal(err)
		}
		want, err := r.ff.Index(t.Context(), path, InfoOf(content))
		if err != nil || len(want.Keys) < 3 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v\nthe whole film has %+v, %v", name, got, want, err)
		}
	}
}

// Tags behind the sound are written by most editors of WAV files.
func TestChunksBehindTheSoundAreRead(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i anoisesrc=d=60:seed=1 -ac 2 -c:a pcm_s16le -bitexact sound.wav")
	data, err := os.ReadFile(filepath.Join(dir, "sound.wav"))
	if err != nil {
		t.Fatal(err)
	}
	chunk := func(kind string, body []byte) []byte {
		return append(binary.LittleEndian.AppendUint32([]byte(kind), uint32(len(body))), body...)
	}
	data = slices.Concat(data, chunk("LIST", append([]byte("INFO"), chunk("INAM", []byte("A title\x00"))...)), chunk("junk", noise(5<<20)))
	binary.LittleEndian.PutUint32(data[4:], uint32(len(data)-8))
	write(t, dir, "tagged.wav", data)
	got, read := newRig(t).imported(t, filepath.Join(dir, "tagged.wav"))
	if got.Tags.Map()["title"] != "A title" || read >= int64(len(data)) {
		t.Errorf("tags %v, %d of %d bytes read", got.Tags, read, len(data))
	}
}

// An Ogg comment with a cover spans pages, before the sound's own header ends.
func TestProbeReadsALongOggComment(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	comment := bytes.Repeat([]byte("A long story. "), 400_000) // 5.6 MB
	write(t, dir, "tags.txt", slices.Concat([]byte(";FFMETADATA1\ntitle=T\nstory="), comment, []byte("\n")))
	ffmpegs(t, dir, "-f lavfi -i anoisesrc=d=160:seed=1 -i tags.txt -map 0 -map_metadata 1 -ac 2 -c:a flac -compression_level 0 song.ogg")
	if got, read := newRig(t).imported(t, filepath.Join(dir, "song.ogg")); len(got.Streams) != 1 || got.Tags.Map()["title"] != "T" || read >= got.Blob.Size {
		t.Errorf("%+v, %d of %d bytes read", got.Streams, read, got.Blob.Size)
	}
}

func TestProbeReadsTheChaptersOfALongAudiobook(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	chapters := []byte(";FFMETADATA1\ntitle=A long book\n")
	for i := range 500 {
		chapters = fmt.Appendf(chapters, "[CHAPTER]\nTIMEBASE=1/1\nSTART=%d\nEND=%d\ntitle=Chapter %d\n", i*72, i*72+72, i+1)
	}
	write(t, dir, "chapters.txt", chapters)
	picture(t, dir, 5<<20)
	ffmpegs(t, dir, "-f lavfi -i anullsrc=r=8000:cl=mono:d=600 -c:a aac -b:a 8k part.m4a")
	ffmpegs(t, dir, "-stream_loop 59 -i part.m4a -i chapters.txt -i large.png -map 0:a -map 2 -map_metadata 1 -map_chapters 1 -c copy -disposition:v attached_pic -f ipod book.m4b")
	got, read := newRig(t).imported(t, filepath.Join(dir, "book.m4b"))
	if got.Chapters != 500 || got.Duration < 35_900 || got.Tags.Map()["title"] != "A long book" {
		t.Errorf("%d chapters, %g s, %v", got.Chapters, got.Duration, got.Tags)
	}
	t.Logf("%d of %d bytes read", read, got.Blob.Size)
}

// Rippers of SACDs write tags behind the sound.
func TestTagsOfDSDIFFAreRead(t *testing.T) {
	dir := t.TempDir()
	const rate, seconds = 2_822_400, 20
	chunk := func(kind string, parts ...[]byte) []byte {
		body := slices.Concat(parts...)
		return slices.Concat([]byte(kind), binary.BigEndian.AppendUint64(nil, uint64(len(body))), body, make([]byte, len(body)%2))
	}
	properties := chunk("PROP", []byte("SND "), chunk("FS  ", binary.BigEndian.AppendUint32(nil, rate)), chunk("CHNL", []byte("\x00\x02SLFTSRGT")), chunk("CMPR", []byte("DSD \x0enot compressed\x00")))
	tag := []byte("ID3\x03\x00\x00\x00\x00\x00\x12TIT2\x00\x00\x00\x08\x00\x00\x00A title")
	write(t, dir, "a.dff", chunk("FRM8", []byte("DSD "), chunk("FVER", []byte{1, 5, 0, 0}), properties, chunk("DSD ", bytes.Repeat([]byte{0x69}, 2*seconds*rate/8)), chunk("ID3 ", tag)))
	got, read := newRig(t).imported(t, filepath.Join(dir, "a.dff"))
	if got.Tags.Map()["title"] != "A title" || math.Abs(got.Duration-seconds) > 0.01 || read >= got.Blob.Size {
		t.Errorf("tags %v, %v s, %d of %d bytes read", got.Tags, got.Duration, read, got.Blob.Size)
	}
}
