package ffmpeg

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"malla/node/convert/plan/plantest"
	"malla/node/media"
)

var recordAll = flag.String("record-all", "", "write what every request does with every input to this file, to compare two commits")

// TestRecordedConversions keeps the arguments, notes, recipes and cuts from changing by accident. Nodes of different releases
// share jobs and reuse each other's results.
func TestRecordedConversions(t *testing.T) {
	const inputsPerRequest = 2
	var b strings.Builder
	inputs, turn := plantest.Inputs(), 0
	for request := range strings.Lines(string(readFile(t, "testdata/requests.txt"))) {
		format, options, _ := strings.Cut(strings.TrimSpace(request), " ")
		asked, err := NewConversion(format, []byte(options))
		if err != nil {
			t.Fatalf("%s: %v", request, err)
		}
		left := inputsPerRequest
		for range inputs {
			in := inputs[turn%len(inputs)]
			if left == 0 && *recordAll == "" {
				break
			}
			turn++
			fmt.Fprintf(&b, "\n%s to %s", in.Name, request)
			if err := record(recording{&b}, asked, in); err != nil {
				fmt.Fprintln(&b, "  refused:", err)
			} else {
				left--
			}
		}
	}
	path, got := "testdata/conversions.golden", b.String()
	if *recordAll != "" {
		path = *recordAll
	}
	if *update || *recordAll != "" {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(readFile(t, path)) {
		t.Errorf("conversions have changed: run this test with -update, read the diff of %s, and consider recipeVersion", path)
	}
}

type recording struct{ *strings.Builder }

var longFraction = regexp.MustCompile(`(\.\d{6})\d+`)

func (r recording) values(name string, values ...any) {
	r.WriteString("  " + name + ": " + longFraction.ReplaceAllString(fmt.Sprintln(values...), "$1"))
}

var abbreviations = strings.NewReplacer("-nostdin -hide_banner -v error -y -max_alloc 268435456", "QUIET",
	"-nostats -progress pipe:1 -stats_period 0.5", "PROGRESS", "-protocol_whitelist file -format_whitelist "+demuxerList, "DEMUXERS",
	probeList, "PROBEDECODERS", subtitledList, "DECODERS+TEXT", convertList, "DECODERS",
	"-max_pixels 36000000 -max_streams 64 -probesize 10M -analyzeduration 10M", "LIMITS",
	";st(4,ld(4)+(clip(ld(1)-ld(2),0,0.2)-ld(4))/16);st(2,if(ld(5),0,ld(1)));st(0,ld(0)+S+if(ld(5),round(min(ld(1),", " GAPS ")

func (r recording) args(name string, args []string) {
	if args != nil {
		r.WriteString("  " + name + ": " + abbreviations.Replace(strings.Join(args, " ")) + "\n")
	}
}

func record(r recording, s Conversion, in plantest.Input) error {
	info, x := in.Info, in.Index()
	if err := s.Check(info); err != nil {
		return err
	}
	s = s.ForEncoders(info, nil)
	r.values("recipe", s.Recipe(info))
	for _, note := range s.Notes(info) {
		r.values("note", note)
	}
	r.values("needs", s.NeedBits()|s.AudioNeedBits(info), s.leastNeeds(info), s.ScalesBitrate(info), s.MayEncodeSoundtrack(info))
	r.values("cost", s.CostClass(), float32(s.Cost(info, 0)), s.Units(info), s.TaskMemory(info), s.Memory(info, 32), s.MinBytes(info), s.GuessBytes(info))
	var rounds []Measurement
	if s.EncodesVideo(info) {
		rounds = []Measurement{{CRF: 24, SSIM: 0.96, Bytes: 900_000, Frames: 108, Seconds: 9}}
		r.values("colours and bars", s.CorrectsColors(info), s.BarSamples(info))
	}
	e := s.Estimate(info, rounds, Report{Bytes: 1_000_000, Wall: time.Second}, 4)
	r.values("estimate", e.CRF, e.SSIM, e.Bytes/1000, float32(e.Seconds))
	p := Params{Input: "/in", Output: "/out", Info: info, To: s, Threads: 4}
	if s.UsesHardware() {
		p.Hardware = s.video.codec + "_vaapi"
	}
	if err := recordWhole(r, "", p); err != nil {
		return err
	}
	encoding := s
	if s.SharesBits() {
		encoding = s.AtCRF(s.FirstPass(info).CRF())
	}
	cuts, err := encoding.Split(info, x, 0, []int{2, 2})
	if err != nil || cuts.Whole != "" {
		r.values("in one piece", cuts.Whole)
		return err
	}
	part := cuts.Segments[1]
	r.values("segments", len(cuts.Segments), part.From, part.To, float32(cuts.RestCost), float32(cuts.JoinCost),
		encoding.SegmentSpans(info, x, part), encoding.WithLongLeadIn().SegmentSpans(info, x, part), encoding.SegmentUnits(info, part))
	join, err := joinArgs(p.orDefaults(), x, Join{Segments: cuts.Segments, Rest: "/rest"}, "/list")
	if err != nil {
		return err
	}
	r.args("join", join)
	rest := p
	rest.skipVideo = true
	if err := recordWhole(r, "rest ", rest); err != nil {
		return err
	}
	if s.SharesBits() {
		p.To = s.FirstPass(info)
		if err := recordSegment(r, "first pass", p, x, part); err != nil {
			return err
		}
	}
	p.To = encoding
	return recordSegment(r, "segment", p, x, part)
}

func recordWhole(r recording, name string, p Params) error {
	p, s, err := prepare(p)
	if err != nil {
		return err
	}
	c := p.streamMap(s)
	r.args(name+"analysis", analysisArgs(p, s, c))
	if s.twoPass(c) {
		s.pass = 2
	}
	r.args(name+"output", outputArgs(p, s, c))
	r.args(name+"timeline", timelineArgs(p, s, c))
	return nil
}

func recordSegment(r recording, name string, p Params, x media.Index, part media.Segment) error {
	args, err := segmentArgs(p, x, part)
	if err != nil {
		return err
	}
	r.args(name, append(args, leadInArgs(p, x, part)...))
	made := streamTiming{base: x.TimeBase, times: []int64{0, 40, 80}}
	args, err = pictureCheck{p: p, index: x, part: part, made: made}.args([]int{0, 2}, "/source", "/result")
	r.args(name+" check", args)
	return err
}
