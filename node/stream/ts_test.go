package stream

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// A tsPlayer reads a file's renditions in MPEG-TS from one node.
type tsPlayer struct {
	*Streams
	item state.Media
	plan plan
}

func (c syncCase) tsPlayer(t *testing.T) tsPlayer {
	film, _, p := opened(t, c.path)
	m := newMesh(t, 1)
	s := m.nodes["n1"].Streams
	s.maker = &makers{video: film, audio: &audioMaker{Blobs: film.Blobs, FFmpeg: transcode.New(c.runner), Plan: film.Plan, Scratch: film.Scratch}}
	s.plans.last = []planned{{cacheRef(m.item), p}}
	return tsPlayer{s, m.item, p}
}

func (p tsPlayer) get(t *testing.T, name string) []byte {
	t.Helper()
	body, _, err := p.Open(t.Context(), p.item, name, "")
	succeeds(t, err)
	defer body.Close()
	data, err := io.ReadAll(body)
	succeeds(t, err)
	return data
}

// checkSync plays a rendition, and compares its beeps with its flashes.
func (p tsPlayer) checkSync(t *testing.T, rendition string, marks []float64) {
	t.Helper()
	var all []byte
	for _, line := range strings.Fields(string(p.get(t, rendition+".m3u8"))) {
		if !strings.HasPrefix(line, "#") {
			all = append(all, p.get(t, line)...)
		}
	}
	path := filepath.Join(t.TempDir(), rendition+".ts")
	succeeds(t, os.WriteFile(path, all, 0o600))
	seen := flashesIn(t, path)
	keepsPace(t, "flashes of "+rendition, shifted(seen, -1), marks) // the clock of MPEG-TS starts at a second
	start, heard := beepsIn(t, path, 0)
	coincide(t, "beeps of "+rendition, shifted(heard, start), seen)
}

// streamInTS plays each quality in MPEG-TS, with one audio codec after the other.
func (c syncCase) streamInTS(t *testing.T) {
	p := c.tsPlayer(t)
	for i, q := range p.plan.qualities("") {
		p.checkSync(t, "ts-"+q.name+"-"+audioName(p.plan.audioTracks()[0])+[]string{"d", "s", ""}[i%3], c.marks())
	}
}

func TestTSKeepsTheSoundWithCopiedVideo(t *testing.T) {
	suite.Slow(t)
	for _, codec := range [][]string{{"libx264", "-x264-params", "aud=1"}, {"libx265", "-x265-params", "log-level=error:open-gop=0:pools=none"}} {
		t.Run(codec[0], func(t *testing.T) {
			t.Parallel()
			if codec[0] == "libx265" {
				suite.Long(t)
			}
			one := scene{seconds: 3, layout: "5.1", rate: 48000, size: "64x64", fps: 25}
			c := newSyncCase(t, recording{container: "mkv", codec: "ac3", scenes: []scene{one, one}})
			c.path = ffmpegtest.Make(t, "reordered.mkv", append([]string{"-i", c.path, "-c:a", "copy", "-g", "25", "-bf", "3", "-c:v"}, codec...)...)
			p := c.tsPlayer(t)
			p.checkSync(t, "ts-copy-a1d", c.marks())
			for _, name := range []string{"ts-copy-a2.m3u8", "ts-v720-a1.m3u8", "ts-copy-a1/99.ts"} {
				if _, _, err := p.Open(t.Context(), p.item, name, ""); !errors.Is(err, errNoPart) {
					t.Errorf("%s: got %v, want no such part", name, err)
				}
			}
		})
	}
}
