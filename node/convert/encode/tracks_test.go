package encode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// pitches returns the tone of a channel in each second, rounded to 100 Hz, or 0 for silence.
func pitches(t *testing.T, path string, track, channel int) (all []int) {
	t.Helper()
	raw, err := ffmpegtest.Command(t, "-v", "error", "-i", path, "-map", fmt.Sprint("0:a:", track),
		"-af", fmt.Sprint("pan=mono|c0=c", channel), "-ar", "8000", "-f", "s16le", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	for ; len(raw) >= 14400; raw = raw[min(len(raw), 16000):] {
		turns, sign := 0.0, 1
		for at := 1600; at < 14400; at += 2 {
			if int(int16(binary.LittleEndian.Uint16(raw[at:])))*sign > 200 {
				turns, sign = turns+1, -sign
			}
		}
		all = append(all, 100*int(math.Round(turns/160)))
	}
	return all
}

func TestTracksThatOutlastTheRecording(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const (
		early   = "1\n00:00:00,500 --> 00:00:01,000\nEarly\n\n"
		late    = early + "2\n00:10:00,000 --> 00:10:02,000\nLate\n"
		long    = early + "2\n00:00:01,500 --> 00:10:02,000\nLong\n"
		whole   = early + "2\n00:00:01,500 --> 00:10:01,500\nLong\n"
		chapter = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=600\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1\nSTART=600\nEND=602\ntitle=Two\n"
	)
	for name, text := range map[string]string{"late.mkv": late, "late.mp4": late, "long.mkv": long, "whole.mkv": whole, "whole.mp4": whole,
		"untagged.mkv": late, "chapter.mkv": chapter, "chapter.mp4": chapter} {
		t.Run(name, func(t *testing.T) {
			r := ffmpegtest.Runner(t)
			if (text == long || text == whole) && ffmpegtest.IsOld(t) {
				t.Skip("this FFmpeg cannot shorten a subtitle")
			}
			path := ffmpegtest.Recorded(t, name, 2, "V:red A:600 -i "+mediatest.Write(t, "text",
				[]byte(text))+" -c:a aac -c:s "+map[string]string{".mkv": "srt", ".mp4": "mov_text"}[filepath.Ext(name)])
			if name == "untagged.mkv" {
				path = mediatest.Write(t, name, bytes.ReplaceAll(mediatest.Read(t, path), []byte("DURATION"), []byte("WHATEVER")))
			}
			if got := ffmpegtest.Probe(t, r, path).Duration; !mediatest.Near(got, 2, 0.2) {
				t.Errorf("got %.1f s, want 2", got)
			}
			for _, format := range []string{"mp4", "mkv", "webm", "m4a"} {
				out := filepath.Join(t.TempDir(), "out")
				convert(t, r, Task{Params: ffmpeg.Params{Input: path, Output: out}, Request: spectest.To(format, spec.Options{})})
				said, _ := ffmpegtest.Command(t, "-i", out, "-f", "srt", "-").CombinedOutput() // fails without subtitles
				if !bytes.Contains(said, []byte("Duration: 00:00:02.")) || text != chapter && format != "m4a" && !bytes.Contains(said, []byte("Early")) {
					t.Errorf("%s: got %s, want 2 s with the early subtitle", format, said[bytes.Index(said, []byte("Duration:")):][:21])
				}
			}
		})
	}
}

func TestTracksThatOutlastATrimmedPart(t *testing.T) {
	suite.Slow(t)
	text := mediatest.Write(t, "text", []byte("1\n00:00:09,000 --> 00:01:59,000\nLong\n"))
	path := ffmpegtest.Recorded(t, "in.mkv", 120, "V:red:r=5 -i "+text+" -c:s srt")
	task := Task{Params: ffmpeg.Params{Input: path}, Request: spectest.To("webm", spec.Options{To: 10})}
	if out := convert(t, ffmpegtest.Runner(t), task); out.Main().Outlasted {
		t.Errorf("got %+v, want no subtitle after the end", out)
	}
}

func TestTracksAreJoinedInReservedSpace(t *testing.T) {
	suite.Slow(t)
	r, path := ffmpegtest.Runner(t), ffmpegtest.InARow(t, "in.ogg", "A:400", "A:800")
	p := Task{Params: ffmpeg.Params{Input: path, Info: ffmpegtest.Probe(t, r, path), Output: filepath.Join(t.TempDir(), "out")},
		Request: spectest.To("mp3", spec.Options{})}
	for room, want := range map[int64]error{0: ffmpeg.ErrDiskFull, 3 * p.Info.Size: ffmpeg.ErrDiskFull, 1 << 20: nil} {
		left := room
		reserve := func(n int64) (func(), error) {
			if n > left {
				return nil, errors.New("full")
			}
			left -= n
			return func() { left += n }, nil
		}
		e := New(ffmpegtest.New(t, ffmpeg.Config{Reserve: reserve}))
		if _, err := e.Convert(t.Context(), p, nil); !errors.Is(err, want) || left != room {
			t.Errorf("with %d bytes: got %v and %d bytes left, want %v", room, err, left, want)
		}
	}
}

func TestTracksKeepTheirSoundAfterADamagedTimestamp(t *testing.T) {
	suite.Slow(t)
	for _, args := range []string{"A:600", "A:600 V:red -map 0 -map 1"} {
		file := mediatest.Read(t, ffmpegtest.Recorded(t, "in.mkv", 4, args+" -c:a mp2"))
		const afterTime = "\x80\xff\xfd" // the block's flags and the start of its frame
		blocks := bytes.Split(file, []byte(afterTime))
		blocks[20][len(blocks[20])-2] += 10 // 2.56 s
		p := Task{Params: ffmpeg.Params{Input: mediatest.Write(t, "in.mkv", bytes.Join(blocks, []byte(afterTime))),
			Output: filepath.Join(t.TempDir(), "out")}, Request: spectest.To("flac", spec.Options{})}
		convert(t, ffmpegtest.Runner(t), p)
		if got := pitches(t, p.Output, 0, 0); !slices.Equal(got, []int{600, 600, 600, 600}) {
			t.Errorf("%s: got the tones %v, want four times 600", args, got)
		}
	}
}

func TestTracksForUnusualSpeakersKeepTheirNumberOfChannels(t *testing.T) {
	suite.Slow(t)
	for layout, want := range map[string]int{"FL": 1, "FC+LFE": 2, "BL+BR": 2} {
		in := ffmpegtest.Make(t, "in.wav", "-f", "lavfi", "-i", "aevalsrc=sin(4000*t)/4:d=1:c="+layout)
		task := Task{Params: ffmpeg.Params{Input: in}, Request: spectest.To("m4a", spec.Options{})}
		if out := convert(t, ffmpegtest.Runner(t), task); out.Main().Channels != want {
			t.Errorf("%s: got %d channels, want %d", layout, out.Main().Channels, want)
		}
	}
}
