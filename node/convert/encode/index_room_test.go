package encode

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestIndexRoomIsUsedIfItIsLargeEnough(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	film := ffmpegtest.Make(t, "many-frames.mkv", "-f", "lavfi", "-i", "testsrc2=s=32x32:r=200:d=100", "-c:v", "libx264", "-preset", "superfast")
	packets := func(path string) []byte {
		out, err := ffmpegtest.Command(t, "-i", path, "-c", "copy", "-f", "md5", "-").Output()
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	for fps, wantRoom := range map[float64]bool{200: true, 1: false} { // as the header claims
		info := ffmpegtest.Probe(t, r, film)
		info.Size, info.Streams[0].FPS = 1<<30, fps
		out := filepath.Join(t.TempDir(), "out")
		task := Task{Params: ffmpeg.Params{Input: film, Output: out, Info: info}, Request: spectest.To("mp4", spec.Options{})}
		report, err := New(r).Convert(t.Context(), task, nil)
		if err != nil || !report.Copied.Film || !bytes.Equal(packets(out), packets(film)) {
			t.Fatalf("at %v fps: got %+v, %v, want the same packets", fps, report, err)
		}
		made, _ := os.ReadFile(out)
		index, data := bytes.Index(made, []byte("moov")), bytes.Index(made, []byte("mdat"))
		if room := bytes.Contains(made[:data], make([]byte, 50_000)); index > data || room != wantRoom {
			t.Errorf("at %v fps: got the index at %d, the data at %d, and spare room: %t, want the index first, and %t", fps, index, data, room, wantRoom)
		}
	}
}
