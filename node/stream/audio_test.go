package stream

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/Eyevinn/mp4ff/mp4"

	"malla/node/nodetest/suite"
)

// wide is a film whose pictures are large, and cost nothing to make.
var wide = []string{"-f", "lavfi", "-i", "color=size=320x240:rate=10:duration=14", "-f", "lavfi", "-i", "sine=sample_rate=48000:duration=14,volume=3", "-c:v", "rawvideo", "-pix_fmt", "yuv420p"}

func TestSoundIsMadeFromTheClipOnThatSomebodyWaitsFor(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film, item, p := film(t, "wide.mkv", append(wide, "-c:a", "flac")...)
	m := &audioMaker{Blobs: film.Blobs, FFmpeg: film.FFmpeg.(AudioEncoder), Plan: film.Plan, Scratch: film.Scratch}
	made := map[string][]byte{}
	var order []string
	keep := func(part string, data []byte) error {
		order = append(order, part)
		made[part] = data
		return nil
	}
	for _, part := range []string{"a1/init.mp4", "a1/2.m4s", "a1/0.m4s"} {
		if err := m.make(t.Context(), item, part, keep); err != nil {
			t.Fatalf("%s: %v", part, err)
		}
	}
	if got, want := strings.Join(order[:3], " "), "a1/init.mp4 a1/2.m4s a1/3.m4s"; got != want {
		t.Errorf("made %s first, want %q", got, want)
	}
	whole := made["a1/init.mp4"]
	due := uint64(0)
	for n := range p.clips() {
		data := made[fmt.Sprintf("a1/%d.m4s", n)]
		f, err := mp4.DecodeFile(bytes.NewReader(data))
		if err != nil {
			t.Fatalf("clip %d: %v", n, err)
		}
		traf := f.Segments[0].Fragments[0].Moof.Traf
		if at := traf.Tfdt.BaseMediaDecodeTime(); at != due {
			t.Errorf("clip %d begins at sample %d instead of %d", n, at, due)
		}
		due += traf.Trun.Duration(0)
		whole = append(whole, data...)
	}
	path := filepath.Join(t.TempDir(), "whole.mp4")
	if err := os.WriteFile(path, whole, 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-af", "silencedetect=noise=0.1:duration=0.001,ametadata=print:file=-", "-f", "null", "-").CombinedOutput()
	if err != nil || strings.Count(string(out), "silence_start") > 2 { // at its beginning and its end
		t.Errorf("%v\n%s", err, out)
	}
	if list := string(p.audioList(p.audioTracks()[0], part{track: "a1"})); strings.Count(list, "#EXTINF") != p.clips() {
		t.Errorf("%s", list)
	}
	for _, part := range []string{"a0/0.m4s", "a1/99.m4s", "a2/init.mp4"} {
		if err := m.make(t.Context(), item, part, keep); err != errNoPart {
			t.Errorf("%s: %v", part, err)
		}
	}
}
