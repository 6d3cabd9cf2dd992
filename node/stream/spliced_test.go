package stream

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// spliced concatenates the outputs of FFmpeg for each list of arguments.
func spliced(t *testing.T, parts ...string) string {
	t.Helper()
	var all []byte
	for _, args := range parts {
		all = append(all, ffmpegOutput(t, args)...)
	}
	path := filepath.Join(t.TempDir(), "spliced")
	if err := os.WriteFile(path, all, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func ffmpegOutput(t *testing.T, args string) []byte {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", strings.Fields("-v error "+args+" -")...).Output()
	if err != nil {
		t.Fatalf("%s: %v", args, err)
	}
	return out
}

func TestSplicedSongPlaysToItsEnd(t *testing.T) {
	suite.Slow(t)
	path := spliced(t, "-f lavfi -i anullsrc=r=22050 -t 6 -f ogg", "-f lavfi -i sine=d=5 -f ogg")
	m, item, p := opened(t, path)
	if end := p.starts[p.clips()]; math.Abs(end-11) > 0.05 {
		t.Errorf("got %.2f s, want 11", end)
	}
	r := ffmpegtest.Runner(t)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	songs := &songMaker{Blobs: m.Blobs, FFmpeg: transcode.New(r), Plan: m.Plan, Scratch: t.TempDir(), Recall: func(state.Content) media.Info { return info }}
	if err := songs.make(t.Context(), item, "m128/1.mp3", func(_ string, data []byte) error { return os.WriteFile(path, data, 0o600) }); err != nil {
		t.Fatal(err)
	}
	if got := float64(len(ffmpegOutput(t, "-i "+path+" -af silenceremove=start_periods=1:start_threshold=0.01 -ac 1 -ar 8000 -f u8"))) / 8000; got < 4.8 {
		t.Errorf("got %.1f s of the second link, want 5", got)
	}
}

func TestSplicedBroadcastKeepsItsSubtitles(t *testing.T) {
	suite.Slow(t)
	text := filepath.Join(t.TempDir(), "text.sup")
	if err := os.WriteFile(text, subtitlePictures(720, 576, 500, 1, 2), 0o600); err != nil {
		t.Fatal(err)
	}
	part := "-f lavfi -i color=c=navy:s=720x576:r=25:d=3 -fix_sub_duration -itsoffset 1 -i " + text + " -map 0 -map 1 -c:s dvbsub -f mpegts"
	m, item, p := opened(t, spliced(t, part, part+" -mpegts_start_pid 512 -tables_version 1"))
	var got []bool
	for _, light := range ffmpegOutput(t, "-i "+written(t, m, item, p, "v360s1")+" -vf fps=1,crop=40:4:200:316,scale=1:1,format=gray -f rawvideo") {
		got = append(got, light > 150)
	}
	if want := "[false true false false true false]"; fmt.Sprint(got) != want {
		t.Errorf("subtitles in each second: got %v, want %s", got, want)
	}
}
