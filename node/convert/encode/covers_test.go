package encode

import (
	"os"
	"path/filepath"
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

func TestCoverIsKeptBetweenAllFormats(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, from := range []string{"a.mp3", "a.flac", "a.ogg", "a.opus", "a.m4a", "a.mka"} {
		in := ffmpegtest.Covered(t, from)
		info := ffmpegtest.Probe(t, r, in)
		if s, ok := info.Cover(); !ok || s.Width != 64 || info.Tags["comment"] != "" {
			t.Errorf("%s: cover %+v, tags %v", from, s, info.Tags)
		}
		for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
			t.Run(from+" to "+format, func(t *testing.T) {
				if from != "a.flac" && format != "mp3" {
					suite.Long(t)
				}
				t.Parallel()
				out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})})
				s, ok := out.Cover()
				typed := format != "m4a" // which has no word for what a picture shows
				if !ok || countStreams(out, "cover") != 1 || s.Width != 64 || s.Default != typed || out.Tags["comment"] != "" || out.Tags["title"] != "Song" {
					t.Errorf("%d covers, %+v, tags %v", countStreams(out, "cover"), s, out.Tags)
				}
			})
		}
	}
}

// A picture of some hundred kilobytes is a long tag.
func TestCoverThatIsLargeFitsIntoOgg(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	picture := ffmpegtest.Make(t, "large.png", "-f", "lavfi", "-i", "nullsrc=size=600x600,geq=random(1)*255:128:128", "-frames:v", "1")
	in := ffmpegtest.Make(t, "a.flac", "-f", "lavfi", "-i", "sine=duration=0.5", "-i", picture,
		"-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic")
	out := filepath.Join(t.TempDir(), "out.ogg")
	task := Task{Params: ffmpeg.Params{Input: in, Output: out, Threads: 1}, Request: spectest.To("ogg", spec.Options{})}
	if made := convert(t, r, task); countStreams(made, "cover") != 1 {
		t.Errorf("%d covers of %d bytes, want 1 cover", countStreams(made, "cover"), len(mediatest.Read(t, picture)))
	}
	back := ffmpegtest.Make(t, "back.png", "-i", out, "-map", "0:v", "-c", "copy", "-f", "image2", "-update", "1")
	if string(mediatest.Read(t, back)) != string(mediatest.Read(t, picture)) {
		t.Error("the cover is another one")
	}
	if left, err := os.ReadDir(filepath.Dir(out)); err != nil || len(left) != 1 {
		t.Errorf("left behind: %v %v, want length 1", left, err)
	}
}

func TestFontsOfEveryTypeStayInMatroska(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	args := []string{"-f", "lavfi", "-i", "color=size=64x64:rate=10:duration=0.5"}
	for i, kind := range []string{"font/ttf", "font/otf", "application/x-font-ttf", "application/vnd.ms-opentype", "application/pdf"} {
		n := string(rune('0' + i))
		args = append(args, "-attach", mediatest.Write(t, "f"+n+".bin", []byte("a font "+n)), "-metadata:s:t:"+n, "mimetype="+kind)
	}
	in := ffmpegtest.Make(t, "in.mkv", ffmpegtest.With(args, "-c:v", "mpeg4")...)
	task := Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To("mkv", spec.Options{})}
	if out, want := convert(t, r, task), "v:h264 a:ttf a:otf a:ttf a:otf a:bin_data"; tracks(out) != want {
		t.Errorf("got %q, want %q", tracks(out), want)
	}
}

func TestCoversGiveWayToTheRequestedSize(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	ffmpegtest.NeedEncoders(t, []string{"libwebp"})
	r, mp3 := ffmpegtest.Runner(t), mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	cover := mediatest.Read(t, ffmpegtest.Make(t, "a.webp", "-f", "lavfi", "-i", "color=gray:size=640x640,noise=alls=100", "-frames:v", "1"))
	in := mediatest.Write(t, "in", append(mediatest.ID3Tag(3, 0,
		mediatest.ID3Frame(3, "APIC", 0, append([]byte("\x00image/webp\x00\x03\x00"), cover...))), mp3...))
	for _, format := range []string{"mp3", "m4a"} {
		task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: ffmpegtest.Probe(t, r, in)},
			Request: spectest.To(format, spec.Options{SizeMB: 0.2})}
		report, err := New(r).Convert(t.Context(), task, nil)
		if err != nil || strings.Count(strings.Join(note.Texts(report.Notes), " "), "cover art") != 1 {
			t.Errorf("%s: got the notes %q, %v", format, note.Texts(report.Notes), err)
		}
	}
}
