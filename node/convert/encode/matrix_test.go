package encode

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/node/convert/check"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

var updateMatrix = flag.Bool("update-matrix", false, "write testdata/matrix.golden")

// A matrix is what became of every kind of input in every format.
type matrix struct {
	runner *ffmpeg.Runner
	golden string // as it should be

	mu   sync.Mutex
	rows map[string]string // guarded by mu: input -> its lines of the table
}

// Each kind of input goes to each format the way a node takes it, in pieces
// where it can be cut, copied where it fits. Each output is looked at by
// ffprobe, decoded as a whole and judged by a program that is not FFmpeg.
// testdata/matrix.golden says which way each one goes.
func TestMatrixEveryInputBecomesEveryFormatOrIsRefused(t *testing.T) {
	suite.Slow(t)
	for _, format := range slices.Sorted(maps.Keys(checkers)) {
		suite.Tool(t, checkers[format].program)
	}
	golden := filepath.Join("testdata", "matrix.golden")
	m := &matrix{runner: ffmpegtest.Runner(t), golden: string(mediatest.Read(t, golden)), rows: map[string]string{}}
	inputs := matrixInputs(t)
	t.Run("from", func(t *testing.T) {
		for _, in := range inputs {
			t.Run(strings.ReplaceAll(in.name, " ", "_"), func(t *testing.T) {
				suite.LongExcept(t, "reordered pictures")
				t.Parallel()
				m.row(t, in)
			})
		}
	})
	if *updateMatrix && !t.Failed() {
		table := matrixHead()
		for _, in := range inputs {
			table += m.rows[in.name]
		}
		if err := os.WriteFile(golden, []byte(table), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// matrixInputs are the awkward inputs, each once.
func matrixInputs(t *testing.T) []awkward {
	var inputs []awkward
	for _, in := range awkwards(t) {
		same := func(a awkward) bool {
			return a.file == in.file && slices.Equal(a.make, in.make) && (a.spoil == nil) == (in.spoil == nil)
		}
		if !slices.ContainsFunc(inputs, same) {
			inputs = append(inputs, in)
		}
	}
	return inputs
}

func matrixHead() string {
	line := fmt.Sprintf("%-40s", "")
	for _, f := range spec.Formats() {
		line += fmt.Sprintf(" %-10s", f.Name)
	}
	return strings.TrimRight(line, " ") + "\n"
}

// goldenCell is what the table says of an input in a format, and all that it
// says of the input.
func (m *matrix) goldenCell(input, format string) (ways, row string) {
	head, _, _ := strings.Cut(m.golden, "\n")
	column := slices.Index(strings.Fields(head), format)
	_, row, found := strings.Cut(m.golden, "\n"+fmt.Sprintf("%-40s ", input))
	if !found || column < 0 {
		return "nothing", ""
	}
	lines := strings.SplitAfter(row, "\n")
	reasons := slices.IndexFunc(lines[1:], func(l string) bool { return !strings.HasPrefix(l, "    ") })
	return strings.Fields(lines[0])[column], strings.Join(lines[:1+reasons], "")
}

// row converts one input to every format.
func (m *matrix) row(t *testing.T, row awkward) {
	in := ffmpegtest.Make(t, row.file, row.make...)
	if row.spoil != nil {
		if err := os.WriteFile(in, row.spoil(mediatest.Read(t, in)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	from := &source{path: in, info: ffmpegtest.Probe(t, m.runner, in), damaged: strings.Contains(row.name, "damaged")}
	if _, ok := from.info.Video(); ok {
		from.index = ffmpegtest.Index(t, m.runner, in, from.info)
	}
	lines, reasons := fmt.Sprintf("%-40s", row.name), ""
	for _, f := range spec.Formats() {
		ways, why := m.cell(t, from, f)
		lines += fmt.Sprintf(" %-10s", ways)
		if why != "" && !strings.Contains(reasons, why) {
			reasons += "    " + f.Name + ": " + why + "\n"
		}
		if want, all := m.goldenCell(row.name, f.Name); !*updateMatrix && (ways != want || !strings.Contains(all, why)) {
			t.Errorf("to %s it goes %s (%s), and the table says %s: look whether that is right, then run go test ./node/convert/encode -run EveryInput -update-matrix",
				f.Name, ways, why, want)
		}
	}
	m.decode(t, from.made)
	m.mu.Lock()
	m.rows[row.name] = strings.TrimSpace(lines) + "\n" + reasons
	m.mu.Unlock()
}

// A source is an input, what is known of it and what was made of it.
type source struct {
	path    string
	info    media.Info
	index   media.Index // of a film
	damaged bool
	made    []string // outputs to decode
}

// cell converts a source to a format, encoded and, where that can be, copied.
// It returns which ways that went, and why a film did not go in pieces.
func (m *matrix) cell(t *testing.T, in *source, f spec.Format) (ways, why string) {
	o := spec.Options{Copy: spec.CopyNever}
	if hasPreset(f.Options) {
		o.Preset = "superfast"
	}
	p := Task{Params: ffmpeg.Params{Input: in.path, Info: in.info, Threads: 1}, Request: spectest.To(f.Name, o)}
	cuts, err := plan.New(spectest.To(f.Name, o), in.info).Splitter(rate(in, f), nil).Split(in.index)
	if err != nil {
		m.refused(t, p, err)
		return "refused", ""
	}
	ways = "cut"
	if cuts.Whole != "" {
		ways = "whole"
		m.convert(t, in, p)
	} else if p.Output, err = encodeInPieces(t, m.runner, p, in.index, cuts.Segments); err != nil {
		t.Errorf("%s in pieces: %v", f.Name, err)
	} else {
		m.look(t, in, p)
	}
	o.Copy = ""
	p.Request = spectest.To(f.Name, o)
	if plan.New(p.Request, in.info).Tracks.Copied() != (spec.Copying{}) {
		ways += "+copy"
		m.convert(t, in, p)
	}
	if f.Kind == media.Audio {
		return ways, ""
	}
	return ways, cuts.Whole
}

// rate is a cost of a pixel so high that even a tiny film is worth cutting, but
// only into few pieces.
func rate(in *source, f spec.Format) float64 {
	film, ok := in.info.Video()
	if !ok || f.Kind == media.Audio {
		return 0
	}
	const minSplitCost = 10.0 // CPU seconds, as in package plan
	pictures, total := max(1, len(in.index.Pictures)), minSplitCost+1
	if f.VideoCodecs[0].Name == spec.MPEG4.Name {
		total *= 6
	}
	return total * 1e9 / float64(pictures*film.Width*film.Height)
}

// refused sees to it that what is not planned is not done either, for a reason
// that the user can read.
func (m *matrix) refused(t *testing.T, p Task, planned error) {
	p.Output = filepath.Join(t.TempDir(), "out")
	_, err := New(m.runner).Convert(t.Context(), p, nil)
	if !errors.Is(planned, ffmpeg.ErrUnfit) || !errors.Is(err, ffmpeg.ErrUnfit) ||
		!strings.Contains(err.Error(), "cannot be converted to "+p.Request.Format.Name) {
		t.Errorf("%s: planned %v, converted %v, want %v and %v and %q in it", p.Request.Format.Name,
			planned, err, ffmpeg.ErrUnfit, ffmpeg.ErrUnfit, "cannot be converted to "+p.Request.Format.Name)
	}
	mustBeGone(t, p.Output)
}

func (m *matrix) convert(t *testing.T, in *source, p Task) {
	p.Output = filepath.Join(t.TempDir(), "whole."+p.Request.Format.Name)
	if _, err := New(m.runner).Convert(t.Context(), p, nil); err != nil {
		t.Errorf("%s: %v%s", p.Request.Format.Name, err, ffmpegtest.Details(err))
		return
	}
	m.look(t, in, p)
}

// look judges an output without decoding it.
func (m *matrix) look(t *testing.T, in *source, p Task) {
	in.made = append(in.made, p.Output)
	made := ffmpegtest.Probe(t, m.runner, p.Output)
	err := check.Output(plan.New(p.Request, in.info), made)
	if err != nil && !(in.damaged && errors.Is(err, ffmpeg.ErrShort)) {
		t.Errorf("%s: %v", p.Request.Format.Name, err)
	}
	want := plan.New(p.Request, in.info).Duration()
	if atLeast := want / 2; !mediatest.Near(made.Duration, want, 0.15) && !(in.damaged && made.Duration > atLeast) {
		t.Errorf("%s: %.3f s, want %.3f s", p.Request.Format.Name, made.Duration, want)
	}
	if err := checkers[p.Request.Format.Name].check(t, p.Output, made); err != nil {
		t.Errorf("%s: %v", p.Request.Format.Name, err)
	}
}

// decode decodes all that can be seen and heard, several files at once, since
// starting takes ffmpeg longer than these. Pictures are timed finely, for in
// ticks of a mean rate two of a variable rate would share one.
func (m *matrix) decode(t *testing.T, files []string) {
	args, outputs := []string{"-nostdin", "-v", "error"}, []string{}
	for i, file := range files {
		args = append(args, "-threads", "1", "-i", file)
		outputs = append(outputs, "-map", fmt.Sprintf("%d:v?", i), "-map", fmt.Sprintf("%d:a?", i), "-enc_time_base:v", "1:1000000", "-f", "null", "-")
	}
	if len(files) == 0 {
		return
	}
	out, err := ffmpegtest.Command(t, append(args, outputs...)...).CombinedOutput()
	switch {
	case err == nil && len(out) == 0:
	case len(files) == 1:
		t.Errorf("%s decoded: %v\n%s", filepath.Base(files[0]), err, out)
	default:
		for _, file := range files {
			m.decode(t, []string{file})
		}
		t.Errorf("decoded: %v\n%s", err, out)
	}
}
