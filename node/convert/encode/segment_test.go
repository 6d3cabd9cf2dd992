package encode

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestSegmentSeeksAndTrimsToItsFrames(t *testing.T) {
	for _, row := range []struct { // the video starts at 5 s, and has a keyframe every 50 frames or 2 s
		name       string
		interlaced bool
		from, to   int
		want       []string
	}{
		{"the first segment does not seek", false, 0, 30, []string{"!-ss ", "-itsoffset -5.000000", " trim=start_pts=0:end_pts=1200,"}},
		{"nor does one before the second keyframe", false, 49, 60, []string{"!-ss ", "-itsoffset -6.960000", "-frames:v 12 "}},
		{"it begins at a keyframe", false, 100, 130, []string{"-ss 9.135435 -itsoffset 0.135435", ":end_pts=1200,", "!settb"}},
		{"it begins after a keyframe", false, 110, 199, []string{"-ss 9.135435 -itsoffset -0.264565", ":end_pts=3560,"}},
		{"the last segment has no end", false, 150, 200, []string{" trim=start_pts=0,", "-frames:v 51 "}},
		{"the deinterlacer needs the previous keyframe", true, 111, 130, []string{"-ss 7.135435 -itsoffset -2.304565", "-frames:v 20 "}},
		{"the deinterlacer has its 12 frames", true, 112, 130, []string{"-ss 9.135435 -itsoffset -0.344565"}},
		{"frames are trimmed after deinterlacing", true, 50, 80,
			[]string{"idet=prog_thres=1.05,bwdif=mode=send_frame:deint=interlaced,settb=1/1000,trim=start_pts=0:end_pts=1200,"}},
	} {
		info, x := plantest.Feature720(8)
		plantest.PauseBefore(x, 0, 5000)
		x.FileStart, info.Streams[0].Interlaced = 4_900_000, row.interlaced
		p := Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: info}, Request: spectest.To("mp4", spec.Options{})}
		args, err := segmentArgs(newAttempt(p), x, media.Segment{From: row.from, To: row.to})
		if err != nil {
			t.Fatal(err)
		}
		plantest.CheckPhrases(t, row.name, args, row.want...)
	}
}

func TestSegmentSeparatesEqualTimesSinceItsKeyframe(t *testing.T) {
	for _, row := range []struct {
		moved int   // the frame that is one tick after the previous one
		tick  int64 // milliseconds
		want  bool
	}{{50, 1, false}, {51, 1, true}, {79, 1, true}, {81, 1, false}, {70, 2, true}, {70, 3, false}} {
		_, x := plantest.Feature720(4)
		x.TimeBase.Num, x.Pictures[row.moved] = row.tick, x.Pictures[row.moved-1]+1
		want := "trim=start_pts=0:end_pts=800,"
		if row.want {
			want = `setpts=if(isnan(PREV_OUTPTS)\,PTS\,max(PTS\,PREV_OUTPTS+1)),` + want
		}
		if got := SegmentTrimFilter(x, media.Segment{From: 60, To: 80}); got != want {
			t.Errorf("%+v: got %s, want %s", row, got, want)
		}
	}
}

func TestSegmentMustBeInTheIndex(t *testing.T) {
	info, x := plantest.Feature720(1)
	p := Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: info}, Request: spectest.To("mp4", spec.Options{})}
	for _, row := range []struct {
		from, to int
		unfit    string
		want     error
	}{
		{0, 25, "", nil}, {24, 25, "", nil},
		{-1, 5, "", ffmpeg.ErrStarved}, {5, 5, "", ffmpeg.ErrStarved}, {5, 26, "", ffmpeg.ErrStarved}, {0, 25, "It is damaged.", ffmpeg.ErrStarved},
	} {
		x.Unfit = row.unfit
		if _, err := segmentArgs(newAttempt(p), x, media.Segment{From: row.from, To: row.to}); !errors.Is(err, row.want) {
			t.Errorf("%+v: got %v, want %v", row, err, row.want)
		}
	}
}

// echoStream returns a script that lists a stream like ffprobe for [ffmpeg.Runner.ProbePackets]. A tick is 10 ms.
func echoStream(index int, kind string, ticks ...int) (script string) {
	for _, at := range ticks {
		script += fmt.Sprintf("echo 'packet|%d|%d|N/A|4'\n", index, at)
	}
	return script + fmt.Sprintf("echo 'stream|%d|some|%s|1/100'\n", index, kind)
}

// Scripts of an ffmpeg that fails.
const (
	damagedScript = "echo 'Invalid data found when processing input' >&2; exit 1"
	noSpaceScript = "echo 'No space left on device' >&2; exit 1"
	crashScript   = "kill -SEGV $$"
)

// checkOutcome checks the error of a run, and that only a successful one leaves a file: its output.
func checkOutcome(t *testing.T, name, output string, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("%s: got %v, want %v%s", name, got, want, ffmpegtest.Details(got))
	}
	var kept []string
	if want == nil {
		kept = []string{output}
	}
	if files, _ := filepath.Glob(filepath.Join(filepath.Dir(output), "*")); !slices.Equal(files, kept) {
		t.Errorf("%s: got files %v, want %v", name, files, kept)
	}
}

func TestSegmentIsKeptOnlyIfEveryFrameIsExact(t *testing.T) {
	suite.Slow(t)
	info, x := plantest.Feature720(1)
	plantest.PauseBefore(x, 12, 10)
	good := echoStream(0, "video", 0, 9, 4)
	for _, row := range []struct {
		name, ffmpeg, ffprobe string
		want                  error
	}{
		{"all frames are there", "", good, nil},
		{"a frame is missing", "", echoStream(0, "video", 0, 4), ffmpeg.ErrStarved},
		{"a frame is surplus", "", echoStream(0, "video", 0, 4, 9, 13), ffmpeg.ErrStarved},
		{"the first frame is a tick late", "", echoStream(0, "video", 1, 4, 9), ffmpeg.ErrMismatch},
		{"the last frame is a tick early", "", echoStream(0, "video", 0, 4, 8), ffmpeg.ErrMismatch},
		{"the decoder hid an error", "echo 'error while decoding MB 1 2' >&2", good, ffmpeg.ErrStarved},
		{"the decoder mentions frames before its start", "echo '[h264 @ 0x1] mmco: unref short failure' >&2", good, nil},
		{"another track is damaged", "echo '[truehd @ 0x1] Invalid nonrestart_substr.' >&2", good, nil},
		{"a library warns", "echo 'ffmpeg: libtinfo.so.6: no version information available' >&2", good, nil},
		{"lines end with CR LF", `printf "[pgssub @ 0x1] Codec (pgssub) not on whitelist 'h264'\r\n" >&2`,
			"{\n" + good + `} | while read -r line; do printf '%s\r\n' "$line"; done`, nil},
		{"a hole looks like damage", damagedScript, good, ffmpeg.ErrStarved},
		{"FFmpeg crashes", crashScript, good, ffmpeg.ErrStarved},
		{"the output is unreadable", "", "exit 1", ffmpeg.ErrStarved},
		{"the disk is full", noSpaceScript, good, ffmpeg.ErrDiskFull},
		{"the node is too busy for the check", "", "kill -KILL $$", ffmpeg.ErrBusy},
	} {
		p := Task{Params: ffmpeg.Params{Input: mediatest.Write(t, "in", nil), Output: filepath.Join(t.TempDir(), "out"), Info: info},
			Request: spectest.To("mp4", spec.Options{}), Trial: true}
		_, err := New(withScripts(t, row.ffmpeg, row.ffprobe)).Segment(t.Context(), p, x, media.Segment{From: 10, To: 13}, nil)
		checkOutcome(t, row.name, p.Output, err, row.want)
		if e := (*ffmpeg.Error)(nil); errors.As(err, &e) && e.Crash() != (row.ffmpeg == crashScript) {
			t.Errorf("%s: got crash %t, want %t", row.name, e.Crash(), !e.Crash())
		}
	}
}

func TestSegmentOfHDRVideoHasItsColourTable(t *testing.T) {
	info, x := plantest.Feature720(1)
	info.Streams[0].Color.Transfer = "smpte2084"
	p := Task{Params: ffmpeg.Params{Input: mediatest.Write(t, "in", nil), Output: filepath.Join(t.TempDir(), "out"), Info: info},
		Request: spectest.To("mp4", spec.Options{}), Trial: true}
	_, err := New(withScripts(t, "test -s tone.cube", echoStream(0, "video", 0, 4))).Segment(t.Context(), p, x, media.Segment{To: 2}, nil)
	checkOutcome(t, "tone mapping", p.Output, err, nil)
}

func TestPicturesWithATickEachAreMadeSo(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 1000}, Pictures: []int64{0, 40, 41, 42, 120}, Keys: []media.Key{{Picture: 0}}}
	if uniqueTimesFilter(x, media.Segment{From: 0, To: 5}) == "" {
		t.Error("they are not")
	}
	if x.Pictures = []int64{0, 40, 80, 120}; uniqueTimesFilter(x, media.Segment{From: 0, To: 4}) != "" {
		t.Error("others are, too")
	}
}

// withScripts returns a runner of two scripts, in which $file is the last argument. Its ffmpeg first writes its arguments there.
func withScripts(t *testing.T, forFFmpeg, forFFprobe string) *ffmpeg.Runner {

	const last = "for file; do :; done\n"
	return ffmpegtest.New(t, ffmpeg.Config{Tools: ffmpegtest.Scripted(t, last+"echo \"$@\" >\"${file#file:}\"\n"+forFFmpeg, last+forFFprobe)})
}
