package encode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// merged returns a Matroska file as mkvmerge writes it.
func merged(t *testing.T, name string, args ...string) string {
	path := filepath.Join(t.TempDir(), name)
	if out, err := exec.CommandContext(t.Context(), suite.Tool(t, "mkvmerge"), append([]string{"-q", "-o", path}, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("mkvmerge: %v\n%s", err, out)
	}
	return path
}

// notesOf converts a file, and returns the output and the codes of its notes about losses.
func notesOf(t *testing.T, r *ffmpeg.Runner, in, format string, o spec.Options) (report Report, out, codes string, err error) {
	out = filepath.Join(t.TempDir(), "out."+format)
	p := ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, ffmpegtest.Runner(t), in), Threads: 1}
	report, err = New(r).Convert(t.Context(), Task{Params: p, Request: spectest.To(format, o)}, nil)
	for _, n := range report.Notes {
		if n.Lost {
			codes += n.Code + " "
		}
	}
	return report, out, strings.TrimSpace(codes), err
}

func TestHeadersThatAreWrongOrRareDoNotStopAConversion(t *testing.T) {
	suite.Slow(t)
	const film, song = "-f lavfi -i testsrc2=s=64x48:r=25:d=2 ", "-f lavfi -i sine=d=2 "
	put := func(marker string, after int, value uint32) func([]byte) []byte {
		return func(b []byte) []byte {
			binary.BigEndian.PutUint32(b[bytes.Index(b, []byte(marker))+after:], value)
			return b
		}
	}
	fragments := film + "-c:v libx264 -preset ultrafast -g 25 -movflags frag_keyframe+empty_moov -video_track_timescale "
	for _, row := range []struct {
		name, args string
		change     func([]byte) []byte
		format     string
		notes      string
	}{
		{"unknown length.mp4", fragments + "90000", put("mdhd", 20, 1<<32-1), "mkv", ""},
		{"unknown length of 1193 hours.mp4", fragments + "1000", put("mdhd", 20, 1<<32-1), "mkv", ""},
		{"too short.flac", song, put("fLaC", 22, 44100), "mp3", ""},
		{"too long.flac", song, put("fLaC", 22, 5*44100), "mp3", "ends_before_header"},
		{"far too long.flac", song, put("fLaC", 22, 1<<32-1), "mp3", ""},
		{"clock as rate.ts", film + "-c:v libx264 -preset ultrafast -bsf:v h264_metadata=tick_rate=1200", nil, "avi", ""},
		{"slow motion.mov", "-f lavfi -i testsrc2=s=64x48:r=960:d=2 -c:v mpeg4", nil, "mp4", ""},
		{"bare MPEG-1.mpg", film + "-f mpeg1video", nil, "mp4", ""},
		{"bare MPEG-2.mpg", film + "-bf 2 -f mpeg2video", nil, "mkv", ""},
		{"bare MPEG-4.m4v", film + "-f m4v", nil, "mp4", ""},
		{"much free space.mov", film + "-c:v mpeg4 -moov_size 100000", indexToEnd, "mp4", ""},
		{"a tag between frames.aac", song, func(b []byte) []byte {
			first := int(binary.BigEndian.Uint32(b[2:]) >> 5 & 0x1fff)
			return slices.Concat(b[:first], []byte("ID3\x04\x00\x00\x00\x00\x00\x0a"), make([]byte, 10), b[first:])
		}, "flac", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			in := ffmpegtest.Make(t, row.name, strings.Fields(row.args)...)
			if row.change != nil {
				in = mediatest.Write(t, row.name, row.change(mediatest.Read(t, in)))
			}
			report, _, notes, err := notesOf(t, ffmpegtest.Runner(t), in, row.format, spec.Options{})
			if err != nil || notes != row.notes || !mediatest.Near(report.Output.Duration, 2, 0.1) {
				t.Errorf("got %.2f s, %q, %v, want 2 s and the notes %q", report.Output.Duration, note.Texts(report.Notes), err, row.notes)
			}
			if want := map[bool]float64{false: 25, true: 960}[strings.HasPrefix(row.name, "slow")]; strings.Contains(row.args, "testsrc2") &&
				!mediatest.Near(report.Output.Main().FPS, want, want/20) {
				t.Errorf("got %v frames per second, want %v", report.Output.Main().FPS, want)
			}
		})
	}
}

// indexToEnd makes an old QuickTime film of one whose index has room before the frames.
func indexToEnd(b []byte) []byte {
	index, frames := bytes.Index(b, []byte("moov"))-4, bytes.Index(b, []byte("mdat"))-4
	free := append(binary.BigEndian.AppendUint32(nil, uint32(frames)), "free"...)
	return slices.Concat(free, make([]byte, frames-8), b[frames:], b[index:][:binary.BigEndian.Uint32(b[index:])])
}

func TestHeadersOfWindowsMediaMayStartLate(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.wma", "-f", "lavfi", "-i", "sine=d=2")
	r := ffmpegtest.WithFFmpeg(t, `a=("$@"); for i in "${!a[@]}"; do [ "${a[i]}" = -max_pixels ] && break; done
exec "$real" "${a[@]:0:i}" -itsoffset 1.9 "${a[@]:i}"`) // as the decoder of WMA Lossless, which no FFmpeg can write, stamps its frames
	for _, format := range []string{"opus", "m4a"} {
		if report, _, notes, err := notesOf(t, r, in, format, spec.Options{}); err != nil || notes != "" || !mediatest.Near(report.Output.Duration, 2, 0.1) {
			t.Errorf("%s: got %.2f s, %q, %v, want 2 s", format, report.Output.Duration, notes, err)
		}
	}
}

func TestSilenceIsNotAddedToLacedAudio(t *testing.T) {
	suite.Slow(t)
	song := ffmpegtest.Make(t, "song.m4a", "-f", "lavfi", "-i", "sine=d=12", "-c:a", "alac")
	laced := mediatest.Read(t, merged(t, "laced.mka", song))
	if at := bytes.Index(laced, []byte{0x23, 0xe3, 0x83, 0x84}); at >= 0 {
		copy(laced[at:], "\xec\x86") // older versions of mkvmerge state no duration of a frame
	}
	for name, data := range map[string][]byte{"whole": laced, "with a damaged end": append(slices.Clone(laced), 0)} { // which hides the times of its blocks
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, out, notes, err := notesOf(t, ffmpegtest.Runner(t), mediatest.Write(t, "laced.mka", data), "flac", spec.Options{})
			if err != nil || notes != "" || !bytes.Equal(decodedSound(t, out), decodedSound(t, song)) {
				t.Errorf("got %q, %v, want the same samples", notes, err)
			}
		})
	}
}

func TestSilenceThatTheInputLacksIsNoticed(t *testing.T) {
	suite.Slow(t)
	for name, row := range map[string]struct{ source, fault, want string }{
		"a pause and a gap": {`volume=0:enable='between(t,1,3)',aselect='not(between(t,5,7))'`, "anull", ""},
		"one dropout":       {"anull", `volume=0:enable=between(t\,4\,5)`, "silence_added"},
		"many dropouts":     {"anull", `volume=0:enable=lt(mod(t\,1)\,0.2)`, "fails"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "a_pause_and_a_gap", "many_dropouts")
			t.Parallel()
			in := ffmpegtest.Make(t, "in.mka", "-f", "lavfi", "-i", "sine=r=16000:d=11", "-af", row.source, "-c:a", "pcm_s16le")
			_, _, got, err := notesOf(t, ffmpegtest.WithFault(t, "aresample=async", row.fault+",aresample=async"), in, "mp3", spec.Options{})
			if errors.Is(err, ffmpeg.ErrBadOutput) && strings.Contains(err.Error(), "silence") {
				got, err = "fails", nil
			}
			if err != nil || got != row.want {
				t.Errorf("got %q, %v, want %q", got, err, row.want)
			}
		})
	}
}

// withCleanAperture returns a film that has one track, whose container shows only a part of the frame.
func withCleanAperture(film []byte, width, height, right, down int32) []byte {
	clap, _ := binary.Append([]byte("\x00\x00\x00\x28clap"), binary.BigEndian, [8]int32{width, 1, height, 1, right, 1, down, 1})
	at := bytes.LastIndex(film, []byte("moov"))
	for _, kind := range strings.Fields("moov trak mdia minf stbl stsd avc1") {
		at += bytes.Index(film[at:], []byte(kind))
		binary.BigEndian.PutUint32(film[at-4:], binary.BigEndian.Uint32(film[at-4:])+uint32(len(clap)))
	}
	return slices.Insert(film, at+bytes.Index(film[at:], []byte("avcC"))-4, clap...)
}

func TestCropInTheContainerIsAppliedOnceByEveryFFmpeg(t *testing.T) {
	suite.Slow(t)
	plain := ffmpegtest.Make(t, "in.mov", "-f", "lavfi", "-i", "color=gray:s=160x96:r=10:d=2,drawbox=60:30:40:20:white:fill",
		"-preset", "ultrafast", "-g", "10")
	cropped := func() []byte { return withCleanAperture(mediatest.Read(t, plain), 120, 80, 10, -2) } // 6:10:30:10
	for _, row := range []struct {
		name, in, crop string
		size           image.Point
		want           image.Rectangle
	}{
		{"MOV", mediatest.Write(t, "in.mov", cropped()), "", image.Pt(120, 80), image.Rect(30, 24, 70, 44)},
		{"and by the user", mediatest.Write(t, "in.mov", cropped()), "4:0:10:0", image.Pt(110, 76), image.Rect(20, 20, 60, 40)},
		{"turned", mediatest.Write(t, "in.mov", mediatest.Turned(cropped())), "", image.Pt(80, 120), image.Rect(24, 50, 44, 90)},
		{"MKV", merged(t, "in.mkv", "--cropping", "0:30,6,10,10", plain), "", image.Pt(120, 80), image.Rect(30, 24, 70, 44)},
		{"MKV with its display size", merged(t, "in.mkv", "--cropping", "0:30,6,10,10", "--display-dimensions", "0:120x80", plain), "",
			image.Pt(120, 80), image.Rect(30, 24, 70, 44)},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "MOV", "MKV_with_its_display_size")
			t.Parallel()
			r := ffmpegtest.Runner(t)
			for _, out := range bothWays(t, r, row.in, spectest.To("mp4", spec.Options{Crop: row.crop, Preset: "ultrafast"})) {
				film := ffmpegtest.Probe(t, r, out).Main()
				if got := brightBox(t, out); got != row.want || image.Pt(film.Width, film.Height) != row.size ||
					film.SampleAspect != 1 || film.Crop != [4]int{} {
					t.Errorf("got %v in %s, want %v in %v", got, fmt.Sprint(film.Width, film.Height, film.SampleAspect, film.Crop), row.want, row.size)
				}
			}
		})
	}
}

func TestSubtitlesInWebVTTAreReadFromMatroska(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	vtt := mediatest.Write(t, "s.vtt", []byte("WEBVTT\n\n00:00.500 --> 00:01.500 line:0\n<v Ana>Good &amp; <i>early</i>\nmorning\n"))
	in := merged(t, "in.mkv", ffmpegtest.Make(t, "bare.mkv", "-f", "lavfi", "-i", "color=s=160x120:r=10:d=2", "-c:v", "mpeg4", "-g", "10"),
		"--language", "0:eng", vtt)
	for _, out := range bothWays(t, r, in, spectest.To("webm", spec.Options{VideoCodec: "vp8", Preset: "ultrafast"})) {
		got := string(mediatest.Read(t, ffmpegtest.Make(t, "out.vtt", "-i", out, "-c:s", "copy")))
		if want := "00:00.500 --> 00:01.500 line:0\nGood &amp; <i>early</i>\nmorning"; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	if _, out, notes, err := notesOf(t, r, in, "mkv", spec.Options{Preset: "ultrafast"}); err != nil ||
		!bytes.Contains(mediatest.Read(t, out), []byte("Good & <i>early")) {
		t.Errorf("got %q, %v, want the text in MKV", notes, err)
	}
	if frames, _ := grey(t, r, convertedTo(t, r, in, "mp4", spec.Options{BurnSubtitles: "en"})); slices.Max(frames[10]) < 100 || slices.Max(frames[16]) > 50 {
		t.Error("got no text at 1.0 s, or some at 1.6 s")
	}
}

func TestHeadersOfBareVideoGiveItsRateAndLength(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, muxer := range []string{"h264", "mpeg2video", "m4v", "hevc"} {
		in := ffmpegtest.Make(t, "in", "-f", "lavfi", "-i", "color=s=64x64:r=30000/1001:d=4", "-f", muxer)
		if info := ffmpegtest.Probe(t, ffmpegtest.Runner(t), in); !mediatest.Near(info.Main().FPS, 29.97, 0.01) || !mediatest.Near(info.Duration, 4, 0.05) {
			t.Errorf("%s: got %v frames per second for %v s, want 29.97 for 4", muxer, info.Main().FPS, info.Duration)
		}
	}
}
