package stream

import (
	"bytes"
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

// subtitlePictures is a .sup file with a white bar of 16 lines that is shown from one time
// to another, in seconds, at a height of a picture of that size (the format of presentation
// graphics on discs).
func subtitlePictures(w, h, at int, from, to float64) []byte {
	var b bytes.Buffer
	part := func(at float64, kind byte, fields ...any) {
		var data bytes.Buffer
		for _, f := range fields {
			binary.Write(&data, binary.BigEndian, f)
		}
		b.WriteString("PG")
		binary.Write(&b, binary.BigEndian, []uint32{uint32(at * 90000), 0})
		b.WriteByte(kind)
		binary.Write(&b, binary.BigEndian, uint16(data.Len()))
		b.Write(data.Bytes())
	}
	size := []uint16{uint16(w), uint16(h)}
	bar := []uint16{uint16(w / 4), uint16(at), uint16(w / 2), 16} // x, y, width, height
	var lines bytes.Buffer
	for range bar[3] {
		lines.Write([]byte{0, 0xc0 | byte(bar[2]>>8), byte(bar[2]), 1, 0, 0})
	}
	length := uint32(lines.Len() + 4)
	part(from, 0x16, size, uint8(0x10), uint16(0), uint8(0x80), uint8(0), uint8(0), uint8(1), uint16(0), uint8(0), uint8(0), bar[:2])
	part(from, 0x17, uint8(1), uint8(0), bar)
	part(from, 0x14, uint8(0), uint8(0), []uint8{1, 235, 128, 128, 255})
	part(from, 0x15, uint16(0), uint8(0), uint8(0xc0), []uint8{uint8(length >> 16), uint8(length >> 8), uint8(length)}, bar[2:], lines.Bytes())
	part(from, 0x80)
	part(to, 0x16, size, uint8(0x10), uint16(1), uint8(0), uint8(0), uint8(0), uint8(0))
	part(to, 0x17, uint8(1), uint8(0), bar)
	part(to, 0x80)
	return b.Bytes()
}

// rip returns a film with the subtitles of a .sup file. As on a disc, they are stored before the pictures that they belong to.
func rip(t *testing.T, text string, args ...string) (*videoMaker, state.Media, plan) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "film.mkv")
	merge := exec.CommandContext(t.Context(), suite.Tool(t, "mkvmerge"), "-q", "-o", path, ffmpegtest.Make(t, "video.mkv", args...), text)
	if out, err := merge.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filmAt(t, path)
}

// TestSubtitlesThatArePicturesAreDrawn looks at the lower end of a dark film.
func TestSubtitlesThatArePicturesAreDrawn(t *testing.T) {
	suite.Slow(t)
	text := filepath.Join(t.TempDir(), "text.sup")
	if err := os.WriteFile(text, subtitlePictures(320, 180, 160, 1.5, 7), 0o600); err != nil {
		t.Fatal(err)
	}
	m, item, p := rip(t, text, "-f", "lavfi", "-i", "color=c=navy:size=320x180:rate=24:duration=9", "-c:v", "libx264", "-preset", "veryfast", "-g", "24")
	if q, ok := p.quality("v360s1"); !ok || !q.view.Burned || q.view.Burn != 1 {
		t.Fatalf("got %+v, want view.Burned true and view.Burn 1", q)
	}
	path := written(t, m, item, p, "v360s1")
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-vf", "crop=40:4:140:166,scale=1:1,format=gray", "-f", "rawvideo", "-").Output()
	if err != nil || len(out) != 9*24 {
		t.Fatalf("%d pictures, %v, want length %v", len(out), err, 9*24)
	}
	for i, light := range out {
		at := (float64(i) + 0.5) / 24
		if shown := light > 150; shown != (at > 1.5 && at < 7) && (at < 1.4 || at > 1.6) && (at < 6.9 || at > 7.1) {
			t.Errorf("at %.2f s the subtitle is shown: %v", at, shown)
		}
	}
}

// TestSubtitlesOfAFilmWithoutItsBarsAreWhole: their picture is that of the disc, which is
// higher, or wider, than the film has become.
func TestSubtitlesOfAFilmWithoutItsBarsAreWhole(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, row := range []struct {
		size string
		at   int    // height on the disc
		seen string // where the middle of the subtitle is then
	}{
		{"320x134", 4, "crop=40:4:140:7"}, {"320x134", 160, "crop=40:4:140:123"}, {"240x180", 160, "crop=40:4:100:169"},
	} {
		text := filepath.Join(t.TempDir(), "text.sup")
		if err := os.WriteFile(text, subtitlePictures(320, 180, row.at, 0.5, 1.5), 0o600); err != nil {
			t.Fatal(err)
		}
		m, item, p := rip(t, text, "-f", "lavfi", "-i", "color=c=navy:size="+row.size+":rate=10:duration=2", "-c:v", "libx264", "-preset", "veryfast")
		path := written(t, m, item, p, "v360s1")
		out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-vf", row.seen+",scale=1:1,format=gray", "-f", "rawvideo", "-").Output()
		if err != nil || len(out) != 20 || out[10] < 150 || out[19] > 100 {
			t.Errorf("%s, %d: %v, %v, want length 20 and out[10] at least 150 and out[19] at most 100", row.size, row.at, out, err)
		}
	}
}
