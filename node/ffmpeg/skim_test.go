package ffmpeg_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// skimmable are songs and films whose headers tell all, as people have them: file -> how it is made
// of two seconds of sound and two covers.
var skimmable = []struct {
	file string
	args []string
}{
	{"a.mp3", []string{"-map", "0", "-ac", "2"}},
	{"vbr.mp3", []string{"-map", "0", "-map", "1", "-c:v", "copy", "-q:a", "4", "-id3v2_version", "3", "-metadata:s:v", "comment=Cover (front)"}},
	{"without a count.mp3", []string{"-map", "0", "-ar", "22050", "-write_xing", "0", "-write_id3v1", "1"}},
	{"varies without a count.mp3", []string{"-map", "0", "-q:a", "2", "-write_xing", "0"}},
	{"old tag.mp3", []string{"-map", "0", "-id3v2_version", "0", "-write_id3v1", "1"}},
	{"a.flac", []string{"-map", "0", "-map", "2", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic",
		"-metadata:s:v:0", "comment=Cover (back)", "-metadata:s:v:1", "comment=Cover (front)"}},
	{"24 bits.flac", []string{"-map", "0", "-sample_fmt", "s32", "-ar", "96000", "-ac", "2"}},
	{"a.m4a", []string{"-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic", "-metadata:s:a", "language=spa"}},
	{"index in front.m4a", []string{"-map", "0", "-ac", "2", "-movflags", "+faststart"}},
	{"lossless.m4a", []string{"-map", "0", "-c:a", "alac"}},
	{"a.ogg", []string{"-map", "0", "-c:a", "libvorbis", "-ac", "2"}},
	{"a.opus", []string{"-map", "0", "-c:a", "libopus"}},
	{"a.wav", []string{"-map", "0", "-ac", "2"}},
	{"a.aac", []string{"-map", "0", "-ac", "2"}},
	{"a.aiff", []string{"-map", "0", "-ac", "2"}},
	{"tagged.aiff", []string{"-map", "0", "-map", "1", "-c:v", "copy", "-ar", "96000", "-c:a", "pcm_s24be", "-write_id3v2", "1"}},
	{"a.wma", []string{"-map", "0", "-ac", "2", "-metadata", "WM/Year=1999"}},
	{"old.wma", []string{"-map", "0", "-ac", "1", "-ar", "22050", "-c:a", "wmav1", "-b:a", "32k"}},
	{"of a broadcaster.wav", []string{"-map", "0", "-write_bext", "1", "-metadata", "description=News", "-metadata", "comment="}},
	{"film.mp4", []string{"-map", "3", "-map", "0", "-c:v", "libx264", "-pix_fmt", "yuv420p"}},
	{"colours.mp4", []string{"-map", "3", "-map", "0", "-c:v", "libx264", "-pix_fmt", "yuv420p", "-color_range", "tv",
		"-colorspace", "bt709", "-color_trc", "bt709", "-color_primaries", "bt709", "-movflags", "+faststart"}},
	{"silent.mp4", []string{"-map", "3", "-c:v", "libx264", "-profile:v", "baseline", "-pix_fmt", "yuv420p", "-r", "30000/1001", "-s", "192x108"}},
	{"for telephones.mp4", []string{"-map", "3", "-map", "0", "-c:v", "libx264", "-profile:v", "main",
		"-preset", "fast", "-pix_fmt", "yuv420p", "-metadata:s:v", "language=spa"}},
}

// madeSongs makes all of them by one FFmpeg.
func madeSongs(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	args := ffmpegtest.With([]string{"-nostdin", "-v", "error", "-y"}, ffmpegtest.ToneArgs...)
	args = append(args, "-i", ffmpegtest.CoverFile(t, "c.jpg"), "-i", ffmpegtest.CoverFile(t, "c.png"),
		"-f", "lavfi", "-i", "testsrc2=size=160x90:rate=25:duration=2")
	for _, s := range skimmable {
		args = append(args, s.args...)
		args = append(args, "-metadata", "title=Ça va", "-metadata", "artist=Some & one", "-metadata", "album=A",
			"-metadata", "album_artist=B", "-metadata", "genre=Pop", "-metadata", "date=2001-02-03",
			"-metadata", "track=3/12", "-metadata", "disc=1", "-metadata", "comment=Long "+longText, "-metadata", "language=eng", filepath.Join(dir, s.file))
	}
	if out, err := ffmpegtest.Command(t, args...).CombinedOutput(); err != nil {
		t.Fatalf("make songs: %v\n%s", err, out)
	}
	return dir
}

var longText = strings.Repeat("text that is longer than what one byte holds ", 15)

func TestHeadersTellWhatFFmpegSays(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, dir := ffmpegtest.Runner(t), madeSongs(t)
	for _, s := range skimmable {
		if !ffmpegtest.CheckSkim(t, r, filepath.Join(dir, s.file)) {
			t.Errorf("%s: the headers tell nothing", s.file)
		}
	}
}

// id3v23 is a tag of version 2.3 with frames of text.
func id3v23(frames ...string) []byte {
	var body []byte
	for _, f := range frames {
		name, value, _ := strings.Cut(f, " ")
		body = append(binary.BigEndian.AppendUint32(append(body, name...), uint32(len(value))), 0, 0)
		body = append(body, value...)
	}
	body = append(body, make([]byte, 20)...)
	n := len(body)
	return append([]byte{'I', 'D', '3', 3, 0, 0, byte(n >> 21 & 127), byte(n >> 14 & 127), byte(n >> 7 & 127), byte(n & 127)}, body...)
}

func TestTagsOfMP3AreReadAsFFmpegDoes(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	plain := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	for name, tag := range map[string][]byte{
		"a date in parts":           id3v23("TYER \x002001", "TDAT \x000203", "TIME \x001122", "TCON \x00(17)"),
		"a year that is none":       id3v23("TYER \x002001-02", "TCON \x00Rock"),
		"the same frame twice":      id3v23("TIT2 \x00One", "TIT2 \x00Two", "TPE1 \x00A\x00B"),
		"comments of programs":      id3v23("COMM \x00engiTunNORM\x00 000", "COMM \x00eng\x00Hello", "COMM \x00deu\x00Hallo"),
		"names of their own":        id3v23("TXXX \x00BARCODE\x001", "TXXX \x00album_artist\x00X", "TXXX \x00title\x00Y", "TIT2 \x00Z"),
		"UTF-16":                    id3v23("TIT2 \x01\xff\xfe\xc7\x00a\x00", "TPE1 \x01\xfe\xff\x00A", "TALB \x01A\x00"),
		"a genre that begins so":    id3v23("TIT2 \x00x", "TCON \x0080s"),
		"a decade":                  id3v23("TIT2 \x00x", "TCON \x001990s"),
		"nothing but the encoder":   id3v23("TSSE \x00x"),
		"people of an orchestra":    id3v23("TIT2 \x00x", "TPE3 \x00Carla", "TCOM \x00Ana", "TXXX \x00performer\x00Bob"),
		"an empty text, and a link": id3v23("TIT2 \x00", "WOAR http://x", "TALB \x00A"),
	} {
		ffmpegtest.CheckSkim(t, r, mediatest.Write(t, name, append(tag, plain...)))
	}
}

// What is damaged or lies is either read as FFmpeg reads it, or left to FFmpeg.
func TestHeadersThatLie(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r, dir := ffmpegtest.Runner(t), madeSongs(t)
	draw := rand.New(rand.NewPCG(1, 2)) // the same damage each time: who changes a reader tries more
	for range suite.Size(40, 300) {
		file := skimmable[draw.IntN(len(skimmable))].file
		data := mediatest.Read(t, filepath.Join(dir, file))
		what := file
		for range 1 + draw.IntN(3) {
			near := []int{300, 3000, len(data)}[draw.IntN(3)]
			at := draw.IntN(min(len(data), near))
			if index := bytes.Index(data, []byte("moov")); index > 0 && draw.IntN(2) == 0 {
				at = index + draw.IntN(min(len(data)-index, 1000))
			}
			switch draw.IntN(6) {
			case 0:
				data = data[:at+1]
				what += fmt.Sprint(", cut at ", at+1)
			case 1:
				data = slices.Insert(data, at, make([]byte, 1+draw.IntN(9))...)
				what += fmt.Sprint(", more at ", at)
			default:
				data[at] = byte(draw.Uint32())
				what += fmt.Sprintf(", %d at %d", data[at], at)
			}
		}
		if ffmpegtest.CheckSkim(t, r, mediatest.Write(t, "x", data)); t.Failed() {
			t.Fatal(what)
		}
	}
}

func BenchmarkSkim(b *testing.B) {
	r, dir := ffmpegtest.Runner(b), madeSongs(b)
	for _, s := range skimmable {
		data := mediatest.Read(b, filepath.Join(dir, s.file))
		b.Run(s.file, func(b *testing.B) {
			for b.Loop() {
				if _, ok, _ := r.Skim(bytes.NewReader(data), int64(len(data))); !ok {
					b.Fatal("the headers tell nothing")
				}
			}
		})
	}
}
