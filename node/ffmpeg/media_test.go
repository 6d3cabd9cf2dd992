package ffmpeg

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/node/media"
)

// newRunner fails where ffmpeg is missing: make test installs it.
func newRunner(t testing.TB, limits Limits) *Runner {
	t.Helper()
	tools, err := installed()
	if err != nil {
		t.Fatalf("these tests need ffmpeg: %v", err)
	}
	r, err := New(context.Background(), Config{Tools: &tools, Logger: slog.New(slog.DiscardHandler), Limits: limits})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// installed are this machine's tools, asked once.
var installed = sync.OnceValues(func() (Tools, error) {
	tools, err := Locate(context.Background(), "", "")
	tools.KeepPriority = true // other tests would starve it
	return tools, err
})

// program is a call of ffmpeg with arguments of the test's own.
func program(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	tools, err := installed()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), tools.FFmpeg, tools.dialect.translate(args)...)
	cmd.Env = append(os.Environ(), tools.env...)
	return cmd
}

// made keeps what makeMedia made: arguments -> bytes.
var made sync.Map

// makeMedia runs ffmpeg with arguments of the test's own and returns the path
// of what it made.
func makeMedia(t testing.TB, name string, args ...string) string {
	t.Helper()
	key := filepath.Ext(name) + " " + strings.Join(args, " ")
	if data, ok := made.Load(key); ok {
		return writeFile(t, name, data.([]byte))
	}
	path := filepath.Join(t.TempDir(), name)
	args = append([]string{"-nostdin", "-v", "error", "-y"}, args...)
	if out, err := program(t, append(args, path)...).CombinedOutput(); err != nil {
		t.Fatalf("make %s: %v\n%s", name, err, out)
	}
	made.Store(key, readFile(t, path))
	return path
}

func writeFile(t testing.TB, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func readFile(t testing.TB, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Two small media of two seconds, as arguments for makeMedia.
var (
	toneArgs = []string{"-f", "lavfi", "-i", "sine=frequency=440:sample_rate=44100:duration=2"}
	filmArgs = []string{"-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=2",
		"-f", "lavfi", "-i", "sine=frequency=330:sample_rate=48000:duration=2", "-pix_fmt", "yuv420p", "-threads", "1"}
)

// The example media are made once: many tests read them.
var examples struct {
	once       sync.Once
	song, film []byte
}

func loadExamples(t testing.TB) {
	examples.once.Do(func() {
		r := newRunner(t, Limits{})
		dir := t.TempDir()
		for kind, name := range map[media.MediaKind]string{media.Audio: "song.mp3", media.Video: "film.mp4"} {
			if err := r.Generate(t.Context(), kind, 2*time.Second, filepath.Join(dir, name)); err != nil {
				t.Fatalf("generate %s: %v", name, err)
			}
		}
		examples.song = readFile(t, filepath.Join(dir, "song.mp3"))
		examples.film = readFile(t, filepath.Join(dir, "film.mp4"))
	})
}

func song(t testing.TB) string {
	loadExamples(t)
	return writeFile(t, "song.mp3", examples.song)
}

func film(t testing.TB) string {
	loadExamples(t)
	return writeFile(t, "film.mp4", examples.film)
}

// descriptions keeps the results of [probe], because most of a test's time goes into starting FFmpeg.
var descriptions sync.Map

// probe describes a file, and checks that malla's own readers agree with FFmpeg.
func probe(t testing.TB, r *Runner, path string) media.Info {
	t.Helper()
	key := [...]any{r, path, sha256.Sum256(readFile(t, path))}
	known, ok := descriptions.Load(key)
	if !ok {
		var err error
		if known, err = r.Probe(t.Context(), path); err != nil {
			t.Fatalf("probe %s: %v%s", filepath.Base(path), err, details(err))
		}
		checkSkim(t, r, path)
		descriptions.Store(key, known)
	}
	info := known.(media.Info)
	info.Streams, info.Tags = slices.Clone(info.Streams), maps.Clone(info.Tags)
	return info
}

// details shows what an Error keeps for the log.
func details(err error) string {
	if e, ok := err.(*Error); ok && e.Log != "" {
		return "\n" + e.Log
	}
	return ""
}

// convert converts and probes the result.
func convert(t testing.TB, r *Runner, p Params) media.Info {
	t.Helper()
	if p.Output == "" {
		p.Output = filepath.Join(t.TempDir(), "out."+p.To.format.Name)
	}
	if len(p.Info.Streams) == 0 {
		p.Info = probe(t, r, p.Input)
	}
	report, err := r.Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatalf("convert to %s: %v%s", p.To.format.Name, err, details(err))
	}
	out := *report.made
	if err := p.To.CheckOutput(p.Info, out); err != nil {
		t.Fatalf("check %s: %v (%+v)", p.To.format.Name, err, out)
	}
	return out
}

func near(a, b, within float64) bool { return math.Abs(a-b) <= within }

// to is a conversion that exists.
func to(format string, o Options) Conversion {
	c, err := resolve(format, o)
	if err != nil {
		panic(err)
	}
	return c
}

// parsed are options that were read, and what is wrong with them.
func parsed(format string, raw []byte) (Options, error) {
	c, err := NewConversion(format, raw)
	return c.Options(), err
}
