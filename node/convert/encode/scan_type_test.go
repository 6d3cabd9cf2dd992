package encode

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

const numberedWidth, numberedHeight = 160, 96

// numberedFrames returns grey frames whose two fields show the pictures with these numbers. A picture has its number at
// the top, in ten bits, and a bar that moves. They are a Gray code, because a bit that changes with each field looks like still lines.
func numberedFrames(count int, fields func(frame int) (top, bottom int)) (raw []byte) {
	for frame := range count {
		top, bottom := fields(frame)
		for y := range numberedHeight {
			n := []int{top, bottom}[y%2]
			for x := range numberedWidth {
				lit := (x+1000*numberedWidth-5*n)%numberedWidth < 40
				if y < 32 {
					lit = (n^n>>1)>>(x/16)&1 == 1
				}
				raw = append(raw, map[bool]byte{false: 40, true: 220}[lit])
			}
		}
	}
	return raw
}

// numbersIn reads the numbers of a film's frames. One whose fields differ has the number -1.
func numbersIn(t *testing.T, path string) (numbers []int) {
	frames, _ := grey(t, ffmpegtest.Runner(t), path)
	for _, frame := range frames {
		var n [2]int
		for bit := range 10 {
			for field := range n {
				if frame[(16+field)*numberedWidth+16*bit+8] > 130 {
					n[field] |= 1 << bit
				}
			}
		}
		for field := range n {
			for shift := 1; shift < 16; shift *= 2 {
				n[field] ^= n[field] >> shift
			}
		}
		numbers = append(numbers, map[bool]int{true: n[0], false: -1}[n[0] == n[1]])
	}
	return numbers
}

// withPulldown sets the flags with which a DVD shows the frames of an MPEG-2 film for three and two fields in turn.
func withPulldown(stream []byte) []byte {
	picture := 0
	for rest := stream; bytes.Contains(rest, []byte{0, 0, 1}); {
		_, rest, _ = bytes.Cut(rest, []byte{0, 0, 1})
		switch {
		case rest[0] == 0xb3:
			rest[4] = rest[4]&0xf0 | 4 // 29.97 frames per second
		case rest[0] == 0xb5 && rest[1]>>4 == 1:
			rest[2] &^= 8 // not a progressive sequence
		case rest[0] == 0xb5 && rest[1]>>4 == 8:
			rest[4] = rest[4]&^0x82 | []byte{0x82, 0, 0x02, 0x80}[picture%4]
			picture++
		}
	}
	return stream
}

// numberedFilm makes five seconds of a film with sound. phase is the frame of a telecine cycle with which it begins.
func numberedFilm(t *testing.T, kind, name string, phase int) string {
	rate, flags := "25", ""
	fields := func(n int) (int, int) { return n, n }
	switch kind {
	case "tff":
		fields, flags = func(n int) (int, int) { return 2 * n, 2*n + 1 }, "tff"
	case "bff", "unmarked bff":
		fields, flags = func(n int) (int, int) { return 2*n + 1, 2 * n }, map[string]string{"bff": "bff"}[kind]
	case "hard telecine":
		rate, flags = "30000/1001", "tff"
		fields = func(n int) (int, int) {
			n += phase
			return n/5*4 + []int{0, 1, 1, 2, 3}[n%5], n/5*4 + []int{0, 1, 2, 3, 3}[n%5]
		}
	case "soft telecine":
		rate = "24000/1001"
	}
	video := strings.Fields(fmt.Sprintf("-f rawvideo -pix_fmt gray -s %dx%d -r %s -i", numberedWidth, numberedHeight, rate))
	video = append(video, mediatest.Write(t, "frames", numberedFrames(130, fields)))
	encoder := "-pix_fmt yuv420p -g 15 -sc_threshold 1000000000 -c:v mpeg2video -q:v 2 -bf 2"
	if filepath.Ext(name) == ".mkv" && flags != "" {
		encoder = "-pix_fmt yuv420p -g 15 -sc_threshold 0 -c:v libx264 -preset superfast -crf 12"
	}
	if filepath.Ext(name) == ".vob" { // as on a disc, each frame fills several sectors; FFmpeg mixes up the times of smaller ones
		encoder += " -b:v 1M -minrate 1M -maxrate 1M -bufsize 100k"
	}
	if flags != "" {
		encoder += " -flags +ildct+ilme -vf setfield=" + flags
	}
	if kind == "soft telecine" {
		bare := mediatest.Read(t, ffmpegtest.Make(t, "bare.m2v", append(video, strings.Fields(encoder+" -bf 0")...)...))
		video, encoder = []string{"-fflags", "+genpts", "-i", mediatest.Write(t, "soft.m2v", withPulldown(bare))}, "-c:v copy -r 30000/1001"
	}
	return ffmpegtest.Make(t, name, append(video, strings.Fields("-f lavfi -i sine=r=48000:d=4 -c:a ac3 "+encoder)...)...)
}

// scanned returns the task for a film, with its scan type as a mesh finds it.
func scanned(t *testing.T, in, format string, o spec.Options) Task {
	r := ffmpegtest.Runner(t)
	o.Preset = "ultrafast"
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out."+format), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To(format, o)}
	if !plan.New(p.Request, p.Info).Survey().NeedsScanType() {
		t.Fatalf("%+v is not sampled", p.Info.Main())
	}
	found, notes, err := New(r).FindScanType(t.Context(), p, ffmpegtest.Index(t, r, in, p.Info).ForSegments(p.Info.Container))
	if p.Request = found; err != nil || notes != nil {
		t.Fatalf("got %v, %q, want neither an error nor notes", err, note.Texts(notes))
	}
	return p
}

func TestScanTypesShowEachPictureOnceWholeAndInSegments(t *testing.T) {
	suite.Slow(t)
	kinds := []struct {
		name, scan string
		fps        []float64
	}{
		{"hard telecine", spec.Telecine, []float64{0, 23.976}},
		{"tff", spec.TopFieldFirst, []float64{50, 50, 0}},
		{"soft telecine", spec.Telecine, []float64{0, 23.976}},
		{"unmarked bff", spec.BottomFieldFirst, []float64{50}},
		{"bff", spec.BottomFieldFirst, []float64{50, 0}},
		{"progressive", "", []float64{0, 25}},
	}
	for i := range 36 {
		kind := kinds[i%len(kinds)]
		t.Run(fmt.Sprint(i, " ", kind.name), func(t *testing.T) {
			suite.LongExcept(t, "0_hard_telecine", "1_tff", "2_soft_telecine")
			t.Parallel()
			random := suite.Rand(t)
			o := spec.Options{FPS: pick(random, kind.fps...)}
			if random.IntN(2) == 0 {
				const length = 3                             // seconds; less of a VOB may be too little to split, since its segments need two GOPs each
				o.From = float64(random.IntN(1000)|1) / 1000 // never midway between two frames, where both roundings are right
				o.To = pick(random, 0, o.From+length+float64(random.IntN(300))/1000)
			}
			in, format := numberedFilm(t, kind.name, pick(random, "in.ts", "in.mkv", "in.vob"), random.IntN(5)), pick(random, "mp4", "mkv")
			t.Logf("%s to %s at %v frames per second, from %v to %v", filepath.Base(in), format, o.FPS, o.From, o.To)
			p := scanned(t, in, format, o)
			if got := p.Request.Options.ScanType; got != kind.scan {
				t.Fatalf("got the scan type %q, want %q", got, kind.scan)
			}
			step := 1
			if strings.HasSuffix(kind.name, "ff") && o.FPS == 0 {
				step = 2
			}
			checkNumbers(t, p, step, 1+random.IntN(3))
		})
	}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// checkNumbers converts a numbered film in both ways. The numbers must rise by step, except in the first and the last cycle of telecine.
func checkNumbers(t *testing.T, p Task, step, nodes int) {
	r, planned := ffmpegtest.Runner(t), plan.New(p.Request, p.Info)
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err, ffmpegtest.Details(err))
	}
	if told := slices.ContainsFunc(report.Notes, func(n note.Note) bool { return n.Code == "motion_reduced" }); told != (step == 2) {
		t.Errorf("got the notes %q, want one about the motion only if half of it is lost", note.Texts(report.Notes))
	}
	whole := numbersIn(t, p.Output)
	if want := planned.Trimmed(p.Info.Main().Duration) * planned.Video.Out.FPS; float64(len(whole)) < want-3 {
		t.Fatalf("got %d frames, want %.0f", len(whole), want)
	}
	for i := 5; i < len(whole)-4; i++ {
		if whole[i] != whole[i-1]+step {
			t.Fatalf("got the pictures %v, want steps of %d", whole, step)
		}
	}
	x := ffmpegtest.Index(t, r, p.Input, p.Info).ForSegments(p.Info.Container)
	cuts, err := planned.Splitter(100e9/float64(planned.Units()), slices.Repeat([]int{1}, 1+nodes)).Split(x)
	if err != nil || len(cuts.Segments) < 2 {
		t.Fatalf("got %+v, %v, want segments", cuts, err)
	}
	joined, err := encodeInPieces(t, r, p, x, cuts.Segments)
	if err != nil {
		t.Fatalf("%v: %v", cuts.Segments, err)
	}
	if got := numbersIn(t, joined); !slices.Equal(got, whole) {
		t.Errorf("got the pictures\n%v in the segments %v, want\n%v", got, cuts.Segments, whole)
	}
	sameTimes(t, r, p.Request.Format.Container, p.Output, joined)
}

func TestScanTypeIsJudgedFromTheWholeFilm(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := mediatest.Write(t, "in.ts", append(mediatest.Read(t, numberedFilm(t, "progressive", "a.ts", 0)),
		mediatest.Read(t, numberedFilm(t, "tff", "b.ts", 0))...))
	p := scanned(t, in, "mkv", spec.Options{})
	if p.Info.Main().Interlaced || p.Request.Options.ScanType != spec.Mixed {
		t.Fatalf("got %q for %+v, want mixed for a film that begins progressive", p.Request.Options.ScanType, p.Info.Main())
	}
	if convert(t, r, p); stripes(t, r, p.Output) > stripes(t, r, in)/3 {
		t.Errorf("got %.1f of %.1f stripes, want a third at most", stripes(t, r, p.Output), stripes(t, r, in))
	}
}

func TestScanTypeSeesThroughGrain(t *testing.T) {
	suite.Slow(t)
	const picture = "testsrc2=s=320x240:d=2:r=%s,scroll=h=0.005,gblur=sigma=1,noise=c0s=14:c0f=t%s"
	for name, row := range map[string]struct{ rate, filter, want string }{
		"patterned":   {"30000/1001", `,geq=lum='if(lt(X\,48)*lt(Y\,48)\,40+180*mod(Y\,2)\,p(X\,Y))':cb=128:cr=128,setfield=tff`, ""},
		"progressive": {"30000/1001", "", ""},
		"interlaced":  {"60000/1001", ",interlace=lowpass=0", spec.TopFieldFirst},
		"flickering":  {"60000/1001", `,geq=lum='40+180*mod(N\,2)':cb=128:cr=128,interlace=lowpass=0`, spec.Interlaced},
		"telecined":   {"24000/1001", ",telecine", spec.Telecine},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "progressive")
			t.Parallel()
			in := ffmpegtest.Make(t, "in.ts", "-f", "lavfi", "-i", fmt.Sprintf(picture, row.rate, row.filter),
				"-r", "30000/1001", "-q:v", "2", "-flags", "+ildct")
			if got := scanned(t, in, "mkv", spec.Options{}).Request.Options.ScanType; got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestScanTypeOfBareSoftTelecineKeepsItsLength(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	bare := ffmpegtest.Make(t, "bare.m2v", "-f", "lavfi", "-i", "testsrc2=s=160x96:r=24000/1001:d=10")
	p := scanned(t, mediatest.Write(t, "soft.m2v", withPulldown(mediatest.Read(t, bare))), "mp4", spec.Options{})
	if out := convert(t, ffmpegtest.Runner(t), p); !mediatest.Near(out.Duration, 10, 0.1) || p.Request.Options.ScanType != spec.Telecine {
		t.Errorf("got %v s of the type %q, want 10 s of telecine", out.Duration, p.Request.Options.ScanType)
	}
}

func TestScanTypeLeavesGrainThatIsMarkedAsInterlaced(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.ts", "-f", "lavfi", "-i", "testsrc2=s=160x96:d=1,gblur=sigma=2,noise=c0s=14:c0f=t,setfield=tff",
		"-flags", "+ildct+ilme", "-q:v", "2")
	p, r := scanned(t, in, "mkv", spec.Options{CRF: new(1)}), ffmpegtest.Runner(t)
	if convert(t, r, p); stripes(t, r, p.Output) < 0.95*stripes(t, r, in) {
		t.Errorf("got %.1f of %.1f for the detail between lines, want all of it", stripes(t, r, p.Output), stripes(t, r, in))
	}
}

func TestScanNoticesABroadcastThatChangesItsAspectRatio(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	part := func(aspect, begin string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, "part.ts", "-f", "lavfi", "-i", "testsrc2=s=160x128:d=3", "-aspect", aspect,
			"-muxdelay", "0", "-output_ts_offset", begin))
	}
	r, in := ffmpegtest.Runner(t), mediatest.Write(t, "in.ts", append(part("4:3", "1"), part("16:9", "4")...))
	p := Task{Params: ffmpeg.Params{Input: in, Output: in + ".scan", Info: ffmpegtest.Probe(t, r, in)}, Request: spectest.To("mp4", spec.Options{})}
	_, notes, err := New(r).FindScanType(t.Context(), p, ffmpegtest.Index(t, r, in, p.Info).ForSegments(p.Info.Container))
	if len(notes) != 1 || notes[0].Code != "aspect_varies" {
		t.Errorf("got %q, %v, want a note about the aspect ratio", note.Texts(notes), err)
	}
}

func TestScanTypeBelievesStillStripesIfTheRateHasRoomForFields(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const counter = `color=s=320x240:r=50:d=2,geq=lum='40+180*mod(floor(N/pow(2\,floor(X/40)))\,2)':cb=128:cr=128,interlace=lowpass=0`
	in := ffmpegtest.Make(t, "in.ts", "-f", "lavfi", "-i", counter, "-q:v", "2", "-flags", "+ildct")
	if got := scanned(t, in, "mkv", spec.Options{FPS: 50}).Request.Options.ScanType; got != spec.Interlaced {
		t.Errorf("got %q, want %q", got, spec.Interlaced)
	}
}
