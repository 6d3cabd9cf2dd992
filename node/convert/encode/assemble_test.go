package encode

import (
	"errors"
	"os"
	"os/exec"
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

// joinOf returns a Join of the segments with these pairs of From and To.
func joinOf(bounds ...int) Join {
	j := Join{Rest: "/job/rest"}
	for s := range slices.Chunk(bounds, 2) {
		j.Segments = append(j.Segments, media.Segment{From: s[0], To: s[1]})
		j.Parts = append(j.Parts, "/job/"+string(rune('a'+len(j.Parts))))
	}
	return j
}

func TestAssembleNeedsConsecutiveSegments(t *testing.T) {
	_, x := plantest.Feature720(1)
	good := joinOf(0, 8, 8, 17, 17, 25)
	if err := good.check(x); err != nil {
		t.Errorf("got %v, want no error", err)
	}
	for name, j := range map[string]Join{
		"there are none":           {},
		"the second leaves a gap":  joinOf(0, 8, 9, 17, 17, 25),
		"the third overlaps":       joinOf(0, 8, 8, 17, 16, 25),
		"the last one is too long": joinOf(0, 8, 8, 26),
		"the first one is empty":   joinOf(0, 0, 0, 25),
		"a file is missing":        {Segments: good.Segments, Parts: good.Parts[:2]},
		"a file is surplus":        {Segments: good.Segments[:2], Parts: good.Parts},
	} {
		if err := j.check(x); !errors.Is(err, ffmpeg.ErrMismatch) {
			t.Errorf("%s: got %v, want a mismatch", name, err)
		}
	}
}

func TestAssembleListsDurationsThatDoNotDrift(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 3}, Pictures: []int64{1, 2, 3, 6, 10}}
	const want = "ffconcat version 1.0\nfile 'file:/job/a'\nduration 0.333333\nfile 'file:/job/b'\nduration 1.333334\n" +
		"file 'file:/job/c'\nduration 1.333333\nfile 'file:/job/d'\n"
	if got, err := joinOf(0, 1, 1, 3, 3, 4, 4, 5).list(x, oldRunner(t)); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestAssembleRestoresWhatSegmentsCannotHold(t *testing.T) {
	plain, x := plantest.Feature720(1)
	plantest.PauseBefore(x, 0, 5000)
	x.FileStart = 4_700_000
	silent, phone := plain, plantest.Film
	silent.Streams, phone.Streams = plain.Streams[:1], slices.Clone(phone.Streams)
	phone.Streams[0].Default, phone.Tags = true, map[string]string{"make": "Acme"}
	mp4, mkv, hevc := spectest.To("mp4", spec.Options{}), spectest.To("mkv", spec.Options{}), spec.Options{VideoCodec: "libx265", HDR: spec.HDRKeep}
	shifted := []string{"-itsoffset 1.300000", "-output_ts_offset -1.000000"}
	for _, row := range []struct {
		name string
		info media.Info
		to   spec.Request
		want []string
	}{
		{"the video starts after the audio", plain, mp4, []string{"-itsoffset 0.300000", "-output_ts_offset 0.000000"}},
		{"the shift of Matroska is undone", plain, mkv, shifted},
		{"the shift of WebM is undone", plain, spectest.To("webm", spec.Options{}), shifted},
		{"all is copied", plain, mp4, []string{"-map 0:v:0 -map 1 -c copy", "!-r ", "!hvc1", "+faststart", "-f mp4 file:/job/out"}},
		{"the audio keeps its start time", plain, mkv, []string{"-i file:/job/list", "-seek_timestamp 1 -protocol_whitelist"}},
		{"the limits apply", plain, mp4, []string{"-t 77 ", "-fs 9999 "}},
		{"a silent video keeps tags and chapters", silent, mkv, []string{"!-map 1", "-f ffmetadata", "-map_metadata 1 -map_chapters 1"}},
		{"AVI gets the frame rate", plain, spectest.To("avi", spec.Options{}), []string{"-r 25/1"}},
		{"H.265 in MP4 plays on Apple devices", plain, spectest.To("mp4", hevc), []string{"-tag:v:0 hvc1"}},
		{"H.265 in Matroska keeps HDR", plantest.RichFilm, spectest.To("mkv", hevc), []string{"!hvc1", "-color_trc:v:0 smpte2084"}},
		{"tone mapped video is not HDR", plantest.RichFilm, mp4, []string{"-color_trc:v:0 bt709"}},
		{"only default subtitles are on", plantest.RichFilm, mkv, []string{"-disposition:s:0 -default", "!-disposition:s:1"}},
		{"the cover follows the fonts", plantest.RichFilm, mkv, []string{"-metadata:s:t:1 mimetype=image/jpeg"}},
		{"the parts leave no traces", plain, mp4, []string{"handler_name= ", "vendor_id= ", "major_brand= ", "-disposition:v:0 0"}},
		{"a phone's video keeps its tags", phone, mp4, []string{"!handler_name=", "+use_metadata_tags", "-disposition:v:0 default"}},
	} {
		p := Task{Params: ffmpeg.Params{Output: "/job/out", Info: row.info, MaxSeconds: 77, MaxBytes: 9999}, Request: row.to}
		args, err := joinArgs(joining(p), x, joinOf(0, 10, 10, 25), "/job/list")
		if err != nil {
			t.Fatal(err)
		}
		plantest.CheckPhrases(t, row.name, args, row.want...)
	}
}

func TestAssembleKeepsOnlyAVerifiedOutput(t *testing.T) {
	suite.Slow(t)
	info, x := plantest.Feature720(1)
	plantest.PauseBefore(x, 0, 200)
	plantest.PauseBefore(x, 2, 40)
	joined := func(frames ...int) string {
		return echoStream(0, "video", frames...) + echoStream(1, "audio", 0, 4) + "echo 'format|0.4'"
	}
	good, rest, killed := joined(20, 24, 32, 36), echoStream(0, "audio", 100, 104), "kill -KILL $$"
	for _, row := range []struct {
		name, format, ffmpeg, out, rest string
		want                            error
	}{
		{"everything fits", "mkv", "", good, rest, nil},
		{"a frame is missing", "mkv", "", joined(20, 24, 32), rest, ffmpeg.ErrMismatch},
		{"audio is missing", "mkv", "", good, echoStream(0, "audio", 100, 104, 108), ffmpeg.ErrMismatch},
		{"the first frame is early", "mkv", "", joined(0, 24, 32, 36), rest, ffmpeg.ErrMismatch},
		{"the first frame of an AVI may be early", "avi", "", joined(0, 24, 32, 36), rest, nil},
		{"the first frame of an AVI is late", "avi", "", joined(23, 24, 32, 36), rest, ffmpeg.ErrMismatch},
		{"an AVI has only one frame", "avi", "", joined(0), rest, ffmpeg.ErrMismatch},
		{"a part is damaged", "mkv", damagedScript, good, rest, ffmpeg.ErrMismatch},
		{"the output is unreadable", "mkv", "", "exit 1", rest, ffmpeg.ErrMismatch},
		{"the output takes too long to read", "mkv", "", "kill -XCPU $$", rest, ffmpeg.ErrMismatch},
		{"the disk is full", "mkv", noSpaceScript, good, rest, ffmpeg.ErrDiskFull},
		{"the node is too busy to read the output", "mkv", "", killed, rest, ffmpeg.ErrBusy},
		{"the node is too busy to read the audio", "mkv", "", good, killed, ffmpeg.ErrBusy},
	} {
		r := withScripts(t, row.ffmpeg, "case $file in */rest) "+row.rest+";; *) "+row.out+";; esac")
		j := joinOf(0, 1, 1, 4)
		j.Parts, j.Rest = []string{mediatest.Write(t, "a", nil), mediatest.Write(t, "b", nil)}, mediatest.Write(t, "rest", nil)
		p := Task{Params: ffmpeg.Params{Output: filepath.Join(t.TempDir(), "out"), Info: info}, Request: spectest.To(row.format, spec.Options{})}
		_, err := New(r).join(t.Context(), joining(p), x, j, nil)
		checkOutcome(t, row.name, p.Output, err, row.want)
	}
}

func TestAssembleSilentVideo(t *testing.T) {
	info, x := plantest.Feature720(1)
	info.Streams = info.Streams[:1]
	r := withScripts(t, "", echoStream(0, "video", 0, 4))
	j := Join{Segments: []media.Segment{{To: 2}}, Parts: []string{mediatest.Write(t, "a", nil)}, Rest: mediatest.Write(t, "rest", nil)}
	p := Task{Params: ffmpeg.Params{Output: filepath.Join(t.TempDir(), "out"), Info: info}, Request: spectest.To("mkv", spec.Options{})}
	_, err := New(r).join(t.Context(), joining(p), x, j, nil)
	checkOutcome(t, "only tags are beside the video", p.Output, err, nil)
}

func TestAssembleReadsPathsWithBackslashesAndQuotes(t *testing.T) {
	suite.Slow(t)
	data, err := os.ReadFile(ffmpegtest.Film(t))
	if err != nil {
		t.Fatal(err)
	}
	_, x := plantest.Feature720(1)
	j := joinOf(0, 25)
	j.Parts[0] = mediatest.Write(t, `C:\Users\O'Brien\new \' part`, data)
	list, err := j.list(x, recentRunner(t))
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("ffprobe", "-v", "error", "-f", "concat", "-safe", "0", mediatest.Write(t, "list", []byte(list))).CombinedOutput(); err != nil {
		t.Errorf("FFmpeg cannot read %q: %s", list, out)
	}
}

func TestOurOwnFilesAreReadWithGuards(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 12800}, Rate: media.Rational{Num: 25, Den: 1}, Pictures: []int64{0, 512, 1024, 1536}}
	p := Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: plantest.Film}, Request: spectest.To("webm", spec.Options{})}
	j := Join{Segments: []media.Segment{{From: 0, To: 2}, {From: 2, To: 4}}, Parts: []string{"/job/a", "/job/b"}, Rest: "/job/rest"}
	joined, err := joinArgs(joining(p), x, j, "/job/list")
	if err != nil {
		t.Fatal(err)
	}
	ffmpegtest.CheckGuards(t, "join", joined)
}

func TestPathsThatCouldMeanSomethingAreNotListed(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 25}, Pictures: []int64{0, 1}}
	j := Join{Segments: []media.Segment{{From: 0, To: 1}, {From: 1, To: 2}}, Parts: []string{"/job/a", "/job/b"}}
	const want = "ffconcat version 1.0\nfile 'file:/job/a'\nduration 0.040000\nfile 'file:/job/b'\n"
	for r, more := range map[*ffmpeg.Runner]string{oldRunner(t): "", recentRunner(t): "option codec_whitelist none\n"} {
		if list, err := j.list(x, r); err != nil || list != want+more {
			t.Errorf("got %v\n%s\nwant %q", err, list, want+more)
		}
	}
	for _, path := range []string{"b", "/job/b\nfile '/etc/passwd'", "/job/../b", "/job/%d"} {
		j.Parts[1] = path
		if list, err := j.list(x, recentRunner(t)); err == nil {
			t.Errorf("%q is listed:\n%s", path, list)
		}
	}
}

// Durations in a list are in microseconds, in which a picture of 30000/1001 a
// second has none: roundings must not add up over a film.
func TestRoundingsDoNotAddUp(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 30000}}
	j := Join{}
	for i := range 100_000 {
		x.Pictures = append(x.Pictures, int64(i)*1001)
		if i%10 == 0 {
			j.Segments = append(j.Segments, media.Segment{From: i, To: i + 10})
		}
	}
	at := int64(0)
	for i, s := range j.Segments[:len(j.Segments)-1] {
		at += frameOffset(x, j, s.To) - frameOffset(x, j, s.From)
		if got, want := media.Rescale(at, media.Microseconds, x.TimeBase), x.Pictures[s.To]; got != want {
			t.Fatalf("segment %d begins at %d instead of %d", i+1, got, want)
		}
	}
}

// A film that was joined has the headers of its pieces before each.
func TestHeadersTellWhatWasJoined(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", ffmpegtest.With(ffmpegtest.ToneArgs, "-f", "lavfi", "-i", "testsrc2=size=160x90:rate=25:duration=2",
		"-c:v", "libx264", "-pix_fmt", "yuv420p", "-g", "25")...)
	if !ffmpegtest.CheckSkim(t, r, inPieces(t, r, in, "mp4")) {
		t.Error("the headers tell nothing")
	}
}

func TestFaultDuringACheckDoesNotEncodeAgain(t *testing.T) {
	path := ffmpegtest.Make(t, "a.mkv", ffmpegtest.FilmArgs...)
	r := ffmpegtest.Runner(t)
	info := ffmpegtest.Probe(t, r, path)
	x := ffmpegtest.Index(t, r, path, info)
	p := Task{Params: ffmpeg.Params{Output: path, Info: info}, Request: spectest.To("mkv", spec.Options{})}
	for script, want := range map[string]error{`kill -KILL $$`: ffmpeg.ErrBusy, `exit 1`: ffmpeg.ErrMismatch, `kill -SEGV $$`: ffmpeg.ErrMismatch} {
		if err := joining(p).assembly(x, Join{Segments: everyKey(x)}).Verify(t.Context(), ffmpegtest.WithProbe(t, script)); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", script, err, want)
		}
	}
}

// joining returns the attempt with which [Encoder.Assemble] begins.
func joining(p Task) attempt {
	a := newAttempt(p)
	a.tracks = a.tracks.AsEncoded("video")
	return a
}

// oldRunner returns a runner that takes its FFmpeg for version 4.4, and can convert nothing.
func oldRunner(t *testing.T) *ffmpeg.Runner {
	t.Helper()
	script := ffmpegtest.Script(t, "ffmpeg", "#!/bin/sh\necho \"Unrecognized option 'fps_mode:v:0'\" >&2\n")
	tools, err := ffmpeg.Locate(t.Context(), script, script)
	if err != nil {
		t.Fatal(err)
	}
	return ffmpegtest.New(t, ffmpeg.Config{Tools: &tools})
}

// recentRunner is like [oldRunner] for version 5.1 and later.
func recentRunner(t *testing.T) *ffmpeg.Runner {
	return ffmpegtest.New(t, ffmpeg.Config{Tools: &ffmpeg.Tools{}})
}
