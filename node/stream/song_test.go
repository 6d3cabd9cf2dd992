package stream

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// aSong is a mesh of a node that has a sine of so many seconds.
func aSong(t *testing.T, seconds int) (*mesh, *testNode) {
	t.Helper()
	path := ffmpegtest.Make(t, "song.flac", "-f", "lavfi", "-i", fmt.Sprintf("sine=sample_rate=44100:duration=%d", seconds))
	runner := ffmpegtest.Runner(t)
	info, err := runner.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	m := newMesh(t, 1)
	n := m.nodes["n1"]
	n.cfg.Recall = func(state.Content) media.Info { return info }
	n.maker = &makers{song: &songMaker{Blobs: servedDisk{disk{path}}, FFmpeg: transcode.New(runner), Recall: n.cfg.Recall, Scratch: t.TempDir()}}
	n.cache.limit = 64 << 20
	return m, n
}

// TestSongsInOpusAndAACAreWhole reads songs over the border of two runs of FFmpeg: beside the
// sine nothing is to be heard there.
func TestSongsInOpusAndAACAreWhole(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m, n := aSong(t, 130)
	for format, reader := range map[string]string{"opus": "ogg", "aac": "aac"} {
		song, err := n.SongAs(t.Context(), m.item, format, 100, 0) // of which 96 are possible
		if err != nil {
			t.Fatal(err)
		}
		defer song.Close()
		whole, err := io.ReadAll(song)
		if err != nil || int64(len(whole)) != song.Size() || math.Abs(float64(len(whole))/12_000-130) > 2 {
			t.Fatalf("%s: %d bytes of %d, %v", format, len(whole), song.Size(), err)
		}
		for _, from := range []int64{0, 1, 100, 70_001, song.Size() - 3} {
			if _, err := song.Seek(from, io.SeekStart); err != nil {
				t.Fatal(err)
			}
			part := make([]byte, min(20_000, song.Size()-from))
			if _, err := io.ReadFull(song, part); err != nil || !bytes.Equal(part, whole[from:from+int64(len(part))]) {
				t.Errorf("%s from byte %d on is something else, %v", format, from, err)
			}
		}
		late, err := n.SongAs(t.Context(), m.item, format, 96, 100)
		if err != nil {
			t.Fatal(err)
		}
		defer late.Close()
		end, err := io.ReadAll(late)
		if err != nil {
			t.Fatal(err)
		}
		for what, row := range map[string]struct {
			data    []byte
			seconds float64
		}{"the whole": {whole, 130}, "the end": {end, 30}} {
			cmd := exec.CommandContext(t.Context(), "ffmpeg", "-hide_banner", "-xerror", "-f", reader, "-i", "pipe:0", "-af",
				fmt.Sprintf("atrim=1:%g,bandreject=frequency=440:width_type=h:width=200,bandreject=frequency=440:width_type=h:width=200,atrim=start=2,astats=measure_perchannel=none", row.seconds-1), "-f", "null", "-")
			cmd.Stdin = bytes.NewReader(row.data)
			out, err := cmd.CombinedOutput()
			peak, samples := 0.0, 0.0
			if found := regexp.MustCompile(`(?s)Peak level dB: (\S+).*Number of samples: (\d+)`).FindSubmatch(out); found != nil {
				peak, _ = strconv.ParseFloat(string(found[1]), 64)
				samples, _ = strconv.ParseFloat(string(found[2]), 64)
			}
			if err != nil || peak > -50 || math.Abs(samples/48_000-row.seconds+3) > 0.1 {
				t.Errorf("%s of %s has %g seconds, and %g dB beside the sine, %v\n%s", what, format, samples/48_000, peak, err, out)
			}
		}
	}
	if _, err := n.SongAs(t.Context(), m.item, "wav", 96, 0); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("as WAV: %v, want %v", err, errors.ErrUnsupported)
	}
}

func TestSongIsSeekableBeforeItIsEncoded(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m, n := aSong(t, 200)
	song := func(kilobits int, from float64) blobs.Reader {
		t.Helper()
		s, err := n.Song(t.Context(), m.item, kilobits, from)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { s.Close() })
		return s
	}

	late := song(150, 0) // MP3 has 128
	const from = 150 * 16000
	if _, err := late.Seek(from, io.SeekStart); err != nil {
		t.Fatal(err)
	}
	end, err := io.ReadAll(late)
	if err != nil || int64(len(end)) != late.Size()-from {
		t.Fatalf("%d bytes of %d behind the middle, %v", len(end), late.Size(), err)
	}
	if begun := n.jobs.inProgress(); begun > 1 {
		t.Errorf("%d runs were begun for the end, want at most 1", begun)
	}
	whole, err := io.ReadAll(song(128, 0))
	if err != nil || int64(len(whole)) != late.Size() || !bytes.Equal(whole[from:], end) {
		t.Errorf("the whole has %d bytes, %v, and its end is that: %v", len(whole), err, bytes.Equal(whole[from:], end))
	}
	if offset, err := io.ReadAll(song(128, 150)); err != nil || !bytes.Equal(offset, end) {
		t.Errorf("from 150 s on there are %d bytes, %v", len(offset), err)
	}

	within := m.item // of which 100 s to 150 s are a song
	within.ID, within.Within = "second", &state.CueTrack{Media: m.item.ID, From: 100 * state.FramesPerSecond, To: 150 * state.FramesPerSecond, File: &m.item.Content}
	second, err := n.Song(t.Context(), within, 128, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer second.Close()
	const frame = 384 // bytes, which last 24 ms
	if got, err := io.ReadAll(second); err != nil || !bytes.Equal(got, whole[100_000/24*frame:150_000/24*frame]) {
		t.Errorf("a song within the file has %d bytes, %v", len(got), err)
	}

	cmd := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-f", "mp3", "-i", "pipe:0", "-af", "silencedetect=noise=0.01:duration=0.01,ametadata=print:file=-", "-f", "null", "-")
	cmd.Stdin = bytes.NewReader(whole)
	if out, err := cmd.CombinedOutput(); err != nil || bytes.Count(out, []byte("silence_start")) > 2 { // at its beginning and its end
		t.Errorf("%v\n%s", err, out)
	}
	if seconds := float64(len(whole)) / 16000; math.Abs(seconds-200) > 0.1 {
		t.Errorf("it lasts %.2f s", seconds)
	}
	for _, part := range []string{"m127/0.mp3", "m128/99.mp3"} {
		if err := n.maker.make(t.Context(), m.item, part, func(string, []byte) error { return nil }); err != errNoPart {
			t.Errorf("%s: %v", part, err)
		}
	}
	if _, _, err := n.Open(context.Background(), m.item, "m128/0.mp3", ""); err != errNoPart {
		t.Errorf("by HLS: %v", err)
	}
}

func TestSongIsEncodedWithAnOlderNode(t *testing.T) {
	const part = "o128/0.opus"
	m := newMesh(t, 3)
	placed := m.placed(part)
	placed[0].will(func(context.Context, string) error { return errNoPart })
	body, err := placed[2].obtain(t.Context(), m.item, part, false)
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	if got, err := io.ReadAll(body); err != nil || string(got) != part+" by "+placed[1].cfg.Node {
		t.Errorf("it is %q, %v", got, err)
	}
}

// makerFunc is a maker of one function.
type makerFunc func(ctx context.Context, item state.Media, part string, keep func(string, []byte) error) error

func (f makerFunc) make(ctx context.Context, item state.Media, part string, keep func(string, []byte) error) error {
	return f(ctx, item, part, keep)
}

func TestSongStartsBeforeItsFirstSecondIsEncoded(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m, n := aSong(t, 8)
	usual, started := n.maker, make(chan struct{})
	n.maker = makerFunc(func(ctx context.Context, item state.Media, name string, keep func(string, []byte) error) error {
		return usual.make(ctx, item, name, func(part string, data []byte) error {
			if len(data) > 16_000 {
				<-started
			}
			return keep(part, data)
		})
	})
	song, err := n.Song(t.Context(), m.item, 128, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer song.Close()
	_, err = io.ReadFull(song, make([]byte, 4096))
	close(started)
	if rest, broken := io.ReadAll(song); err != nil || broken != nil || int64(4096+len(rest)) != song.Size() {
		t.Errorf("%d more bytes of %d: %v, %v", len(rest), song.Size(), err, broken)
	}
}

func TestSongIsWholeIfNoNodeMakesIntros(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	m, n := aSong(t, 8)
	usual := n.maker
	n.maker = makerFunc(func(ctx context.Context, item state.Media, name string, keep func(string, []byte) error) error {
		if p, _ := parse(name); p.isIntro() {
			return errNoPart
		}
		return usual.make(ctx, item, name, keep)
	})
	song, err := n.Song(t.Context(), m.item, 128, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer song.Close()
	if whole, err := io.ReadAll(song); err != nil || int64(len(whole)) != song.Size() {
		t.Errorf("%d bytes of %d, %v", len(whole), song.Size(), err)
	}
}
