package e2e

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
)

// Tone is a tone of that many seconds in a file with tags, each as name=value.
func Tone(t *testing.T, name string, seconds int, tags ...string) []byte {
	t.Helper()
	args := []string{"-f", "lavfi", "-i", fmt.Sprint("sine=duration=", seconds)}
	for _, tag := range tags {
		args = append(args, "-metadata", tag)
	}
	return Encode(t, name, args...)
}

// OldFilm is a film of a kind that browsers do not know, of that many seconds, with two
// sound tracks and subtitles. The Spanish one is a commentary.
func OldFilm(t *testing.T, length int) []byte { return OldFilmWith(t, length, "Commentary") }

// OldFilmWith is like [OldFilm], with a title for the Spanish sound track.
func OldFilmWith(t *testing.T, length int, title string) []byte {
	t.Helper()
	const text = "data:text/plain,1\n00:00:00,000 --> 00:00:09,000\nBuenos días\n"
	return Encode(t, "old.mkv", "-f", "lavfi", "-i", fmt.Sprint("testsrc2=size=160x120:rate=10:duration=", length),
		"-f", "lavfi", "-i", fmt.Sprint("sine=duration=", length), "-f", "srt", "-i", text,
		"-map", "0", "-map", "1", "-map", "1", "-map", "2", "-g", "20", "-c:v", "mpeg4", "-c:a", "aac", "-metadata:s:a:0", "language=eng",
		"-metadata:s:a:1", "language=spa", "-metadata:s:a:1", "title="+title, "-metadata:s:s:0", "language=spa")
}

// Sound is a WAV file of so many seconds, 96 kB each.
func Sound(seconds int) []byte {
	data := make([]byte, 44+seconds*96_000)
	copy(data, "RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x80\xbb\x00\x00\x00\x77\x01\x00\x02\x00\x10\x00data")
	binary.LittleEndian.PutUint32(data[4:], uint32(len(data)-8))
	binary.LittleEndian.PutUint32(data[40:], uint32(len(data)-44))
	for i := 44; i < len(data); i += 2 {
		binary.LittleEndian.PutUint16(data[i:], uint16(int16(8000*math.Sin(float64(i)/35))))
	}
	return data
}

// Encode runs FFmpeg and returns the file that it writes.
func Encode(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(ffmpegtest.Make(t, name, args...))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// WriteOld writes a file that nobody has changed for an hour.
func WriteOld(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600), os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))); err != nil {
		t.Fatal(err)
	}
}

// SongNumber is a song that no other number has.
func SongNumber(i int) []byte { return Wave(20_000+int64(i)*4, byte(i)) }

// Generated returns the bytes of song.mp3, film.mp4 or long.mp4. They are the same in every call.
func Generated(t *testing.T, name string) []byte {
	t.Helper()
	length := map[string]string{"song.mp3": "3", "film.mp4": "2", "long.mp4": "10"}[name]
	const voices = "aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.02*random(0):sample_rate=44100:duration="
	args := []string{"-f", "lavfi", "-i", voices + length}
	if filepath.Ext(name) == ".mp4" {
		args = append(args, "-f", "lavfi", "-i", "testsrc2=size=320x240:rate=25:duration="+length, "-pix_fmt", "yuv420p", "-movflags", "+faststart")
	}
	return Encode(t, name, append(args, "-ac", "2", "-metadata", "title=Malla example", "-metadata", "artist=Malla")...)
}

const ChunkSize = 8 << 20 // of stored bytes

// Wave is a WAV file of that many bytes of sound.
func Wave(size int64, seed byte) []byte {
	data, _ := io.ReadAll(nodetest.Wave(seed, size)) // never fails
	return data
}
