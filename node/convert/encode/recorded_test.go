package encode

import (
	"cmp"
	"flag"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"malla/node/convert/plan"
	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
)

var recordAll = flag.String("record-all", "", "write what every request does with every input to this file, to compare two commits")

// TestRecordedConversions keeps the arguments, notes, recipes and cuts from changing by accident. Nodes of different releases
// share jobs and reuse each other's results.
func TestRecordedConversions(t *testing.T) {
	const inputsPerRequest = 2
	var b strings.Builder
	inputs, turn := plantest.Inputs(), 0
	for request := range strings.Lines(string(mediatest.Read(t, "testdata/requests.txt"))) {
		format, options, _ := strings.Cut(strings.TrimSpace(request), " ")
		asked, err := spec.NewRequest(format, []byte(options))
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
			if err := record(recording{&b, t}, asked, in); err != nil {
				fmt.Fprintln(&b, "  refused:", err)
			} else {
				left--
			}
		}
	}
	golden := ffmpegtest.Golden{Path: cmp.Or(*recordAll, "testdata/conversions.golden"), Update: *update || *recordAll != ""}
	golden.Check(t, b.String())
}

type recording struct {
	*strings.Builder
	t *testing.T
}

var longFraction = regexp.MustCompile(`(\.\d{6})\d+`)

func (r recording) values(name string, values ...any) {
	r.WriteString("  " + name + ": " + longFraction.ReplaceAllString(fmt.Sprintln(values...), "$1"))
}

var abbreviations = strings.NewReplacer("-nostdin -hide_banner -v error -y -max_alloc 268435456", "QUIET",
	"-nostats -progress pipe:1 -stats_period 0.5", "PROGRESS", "-protocol_whitelist file -format_whitelist DEMUXERS", "DEMUXERS",
	"-max_pixels 36000000 -max_streams 64 -probesize 10M -analyzeduration 10M", "LIMITS",
	";st(4,ld(4)+(clip(ld(1)-ld(2),0,0.2)-ld(4))/16);st(2,if(ld(5),0,ld(1)));st(0,ld(0)+S+if(ld(5),round(min(ld(1),", " GAPS ")

func (r recording) args(name string, args []string) {
	if args != nil {
		r.WriteString("  " + name + ": " + abbreviations.Replace(ffmpegtest.Line(args)) + "\n")
	}
}

func record(r recording, s spec.Request, in plantest.Input) error {
	info, x := in.Info, in.Index()
	if err := plan.New(s, info).Check(); err != nil {
		return err
	}
	s = plan.New(s, info).ForEncoders(nil)
	planned := plan.New(s, info)
	r.values("recipe", planned.Recipe())
	for _, n := range planned.Notes() {
		r.values("note", n.Text)
	}
	r.values("needs", planned.Needs().Bits(), planned.Needs().Least, planned.ScalesBitrate(),
		planned.Format.Kind == media.Video && !planned.MustCopyAudio() && len(planned.Tracks.Sounds()) > 0)
	r.values("cost", s.CostClass(), float32(planned.Cost(0)), planned.Units(), planned.TaskMemory(),
		planned.Memory(32), planned.Size().Min(), planned.Size().Guess())
	var rounds []plan.Measurement
	if planned.EncodesVideo() {
		rounds = []plan.Measurement{{CRF: 24, SSIM: 0.96, Bytes: 900_000, Frames: 108, Seconds: 9}}
		r.values("colours and bars", planned.Video.CorrectsColors(), planned.Survey().BarSamples())
	}
	e := planned.Sampler().Estimate(rounds, plan.Measurement{Bytes: 1_000_000, Seconds: 1}, 4)
	r.values("estimate", e.CRF, e.SSIM, e.Bytes/1000, float32(e.Seconds))
	p := Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: info, Threads: 4}, Request: s}
	whole := newAttempt(p)
	if s.UsesHardware() {
		whole.card.HardwareEncoder = ffmpegtest.Hardware(r.t, s.Video.Codec.ID+"_vaapi")
	}
	if err := recordWhole(r, "", whole); err != nil {
		return err
	}
	encoding := s
	if s.SharesBits() {
		encoding = s.AtCRF(planned.FirstPass().CRF())
	}
	split := planned.With(encoding)
	cuts, err := split.Splitter(0, []int{2, 2}).Split(x)
	if err != nil || cuts.Whole != "" {
		r.values("in one piece", cuts.Whole)
		return err
	}
	part := cuts.Segments[1]
	r.values("segments", len(cuts.Segments), part.From, part.To, float32(cuts.RestCost), float32(cuts.JoinCost),
		split.Timeline(x).SegmentSpans(part), plan.Revised(encoding, info, plan.Findings{LongLeadIn: true}).Timeline(x).SegmentSpans(part),
		split.Video.SegmentUnits(part))
	join, err := joinArgs(joining(p), x, Join{Segments: cuts.Segments, Rest: "/rest"}, "/list")
	if err != nil {
		return err
	}
	r.args("join", join)
	if err := recordWhole(r, "rest ", whole.withoutVideo()); err != nil {
		return err
	}
	if s.SharesBits() {
		p.Request = planned.FirstPass()
		if err := recordSegment(r, "first pass", newAttempt(p), x, part); err != nil {
			return err
		}
	}
	p.Request = encoding
	return recordSegment(r, "segment", newAttempt(p), x, part)
}

func recordWhole(r recording, name string, a attempt) error {
	if err := a.validate(); err != nil {
		return err
	}
	r.args(name+"analysis", analysisArgs(a))
	if a.twoPass() {
		a.pass = 2
	}
	r.args(name+"output", outputArgs(a))
	r.args(name+"timeline", timelineArgs(a))
	return nil
}

func recordSegment(r recording, name string, a attempt, x media.Index, part media.Segment) error {
	args, err := segmentArgs(a, x, part)
	if err != nil {
		return err
	}
	r.args(name, append(args, leadInArgs(a, x, part)...))
	made := ffmpeg.StreamTiming{Base: x.TimeBase, Times: []int64{0, 40, 80}}
	args = pictureCheck{attempt: a, index: x, part: part, made: made}.args([]int{0, 2}, "/source", "/result")
	r.args(name+" check", args)
	return nil
}
