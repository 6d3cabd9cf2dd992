package ffmpeg

import (
	"os"
	"path/filepath"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// covered makes a song with a back cover and then a front one, as far as the kind
// of file holds two.
func covered(t *testing.T, name string) string {
	t.Helper()
	back := makeMedia(t, "back.jpg", "-f", "lavfi", "-i", "color=blue:size=48x48", "-frames:v", "1")
	front := makeMedia(t, "front.jpg", "-f", "lavfi", "-i", "color=red:size=64x64", "-frames:v", "1")
	tone := []string{"-f", "lavfi", "-i", "sine=duration=0.5"}
	switch filepath.Ext(name) {
	case ".mka":
		return makeMedia(t, name, with(tone, "-c:a", "flac", "-metadata", "title=Song", "-attach", back, "-metadata:s:t:0", "mimetype=image/jpeg", "-metadata:s:t:0", "filename=small.jpg",
			"-attach", front, "-metadata:s:t:1", "mimetype=image/jpeg", "-metadata:s:t:1", "filename=cover.jpg")...)
	case ".ogg", ".opus":
		tags := writeFile(t, "tags", append([]byte(";FFMETADATA1\ntitle=Song\n"), pictureTag(media.Stream{Codec: "mjpeg", Width: 64, Height: 64}, true, readFile(t, front))[len(";FFMETADATA1\n"):]...))
		return makeMedia(t, name, with(tone, "-i", tags, "-map", "0", "-map_metadata", "1")...)
	case ".m4a":
		return makeMedia(t, name, with(tone, "-i", front, "-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic", "-metadata", "title=Song")...)
	}
	return makeMedia(t, name, with(tone, "-i", back, "-i", front, "-map", "0", "-map", "1", "-map", "2", "-c:v", "copy", "-disposition:v", "attached_pic", "-metadata", "title=Song",
		"-metadata:s:v:0", "comment=Cover (back)", "-metadata:s:v:1", "comment=Cover (front)")...)
}

func TestCoverIsKeptBetweenAllFormats(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for _, from := range []string{"a.mp3", "a.flac", "a.ogg", "a.opus", "a.m4a", "a.mka"} {
		in := covered(t, from)
		info := probe(t, r, in)
		if s, ok := info.Cover(); !ok || s.Width != 64 || info.Tags["comment"] != "" {
			t.Errorf("%s: cover %+v, tags %v", from, s, info.Tags)
		}
		for _, format := range []string{"mp3", "flac", "ogg", "m4a"} {
			t.Run(from+" to "+format, func(t *testing.T) {
				t.Parallel()
				out := convert(t, r, Params{Input: in, Info: info, To: to(format, Options{}), Threads: 1})
				s, ok := out.Cover()
				typed := format != "m4a" // which has no word for what a picture shows
				if !ok || covers(out) != 1 || s.Width != 64 || s.Default != typed || out.Tags["comment"] != "" || out.Tags["title"] != "Song" {
					t.Errorf("%d covers, %+v, tags %v", covers(out), s, out.Tags)
				}
			})
		}
	}
}

// A picture of some hundred kilobytes is a long tag.
func TestCoverThatIsLargeFitsIntoOgg(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	picture := makeMedia(t, "large.png", "-f", "lavfi", "-i", "nullsrc=size=600x600,geq=random(1)*255:128:128", "-frames:v", "1")
	in := makeMedia(t, "a.flac", "-f", "lavfi", "-i", "sine=duration=0.5", "-i", picture, "-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic")
	out := filepath.Join(t.TempDir(), "out.ogg")
	if made := convert(t, r, Params{Input: in, To: to("ogg", Options{}), Output: out, Threads: 1}); covers(made) != 1 {
		t.Errorf("%d covers of %d bytes, want 1 cover", covers(made), len(readFile(t, picture)))
	}
	back := makeMedia(t, "back.png", "-i", out, "-map", "0:v", "-c", "copy", "-f", "image2", "-update", "1")
	if string(readFile(t, back)) != string(readFile(t, picture)) {
		t.Error("the cover is another one")
	}
	if left, err := os.ReadDir(filepath.Dir(out)); err != nil || len(left) != 1 {
		t.Errorf("left behind: %v %v, want length 1", left, err)
	}
}

func TestFontsOfEveryTypeStayInMatroska(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	args := []string{"-f", "lavfi", "-i", "color=size=64x64:rate=10:duration=0.5"}
	for i, kind := range []string{"font/ttf", "font/otf", "application/x-font-ttf", "application/vnd.ms-opentype", "application/pdf"} {
		n := string(rune('0' + i))
		args = append(args, "-attach", writeFile(t, "f"+n+".bin", []byte("a font "+n)), "-metadata:s:t:"+n, "mimetype="+kind)
	}
	in := makeMedia(t, "in.mkv", with(args, "-c:v", "mpeg4")...)
	if out, want := convert(t, r, Params{Input: in, To: to("mkv", Options{}), Threads: 1}), "v:h264 a:ttf a:otf a:ttf a:otf a:bin_data"; tracks(out) != want {
		t.Errorf("got %q, want %q", tracks(out), want)
	}
}
