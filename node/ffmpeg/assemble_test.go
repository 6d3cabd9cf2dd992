package ffmpeg

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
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
	_, x := feature720(1)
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
		if err := j.check(x); !errors.Is(err, ErrMismatch) {
			t.Errorf("%s: got %v, want a mismatch", name, err)
		}
	}
}

func TestAssembleListsDurationsThatDoNotDrift(t *testing.T) {
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 3}, Pictures: []int64{1, 2, 3, 6, 10}}
	const want = "ffconcat version 1.0\nfile 'file:/job/a'\nduration 0.333333\nfile 'file:/job/b'\nduration 1.333334\n" +
		"file 'file:/job/c'\nduration 1.333333\nfile 'file:/job/d'\n"
	if got, err := joinOf(0, 1, 1, 3, 3, 4, 4, 5).list(x, dialect{useVsync: true}); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestAssembleRestoresWhatSegmentsCannotHold(t *testing.T) {
	plain, x := feature720(1)
	pauseBefore(x, 0, 5000)
	x.FileStart = 4_700_000
	silent, phone := plain, filmInfo
	silent.Streams, phone.Streams = plain.Streams[:1], slices.Clone(phone.Streams)
	phone.Streams[0].Default, phone.Tags = true, map[string]string{"make": "Acme"}
	mp4, mkv, hevc := to("mp4", Options{}), to("mkv", Options{}), Options{VideoCodec: "libx265", HDR: hdrKeep}
	shifted := []string{"-itsoffset 1.300000", "-output_ts_offset -1.000000"}
	for _, row := range []struct {
		name string
		info media.Info
		to   Conversion
		want []string
	}{
		{"the video starts after the audio", plain, mp4, []string{"-itsoffset 0.300000", "-output_ts_offset 0.000000"}},
		{"the shift of Matroska is undone", plain, mkv, shifted},
		{"the shift of WebM is undone", plain, to("webm", Options{}), shifted},
		{"all is copied", plain, mp4, []string{"-map 0:v:0 -map 1 -c copy", "!-r ", "!hvc1", "+faststart", "-f mp4 file:/job/out"}},
		{"the audio keeps its start time", plain, mkv, []string{"-i file:/job/list", "-seek_timestamp 1 -protocol_whitelist"}},
		{"the limits apply", plain, mp4, []string{"-t 77 ", "-fs 9999 "}},
		{"a silent video keeps tags and chapters", silent, mkv, []string{"!-map 1", "-f ffmetadata", "-map_metadata 1 -map_chapters 1"}},
		{"AVI gets the frame rate", plain, to("avi", Options{}), []string{"-r 25/1"}},
		{"H.265 in MP4 plays on Apple devices", plain, to("mp4", hevc), []string{"-tag:v:0 hvc1"}},
		{"H.265 in Matroska keeps HDR", richInfo, to("mkv", hevc), []string{"!hvc1", "-color_trc:v:0 smpte2084"}},
		{"tone mapped video is not HDR", richInfo, mp4, []string{"-color_trc:v:0 bt709"}},
		{"only default subtitles are on", richInfo, mkv, []string{"-disposition:s:0 -default", "!-disposition:s:1"}},
		{"the cover follows the fonts", richInfo, mkv, []string{"-metadata:s:t:1 mimetype=image/jpeg"}},
		{"the parts leave no traces", plain, mp4, []string{"handler_name= ", "vendor_id= ", "major_brand= ", "-disposition:v:0 0"}},
		{"a phone's video keeps its tags", phone, mp4, []string{"!handler_name=", "+use_metadata_tags", "-disposition:v:0 default"}},
	} {
		p := Params{Output: "/job/out", Info: row.info, To: row.to, MaxSeconds: 77, MaxBytes: 9999}
		args, err := joinArgs(p, x, joinOf(0, 10, 10, 25), "/job/list")
		if err != nil {
			t.Fatal(err)
		}
		checkPhrases(t, row.name, args, row.want...)
	}
}

func TestAssembleKeepsOnlyAVerifiedOutput(t *testing.T) {
	suite.Slow(t)
	info, x := feature720(1)
	pauseBefore(x, 0, 200)
	pauseBefore(x, 2, 40)
	joined := func(frames ...int) string {
		return echoStream(0, "video", frames...) + echoStream(1, "audio", 0, 4) + "echo 'format|0.4'"
	}
	good, rest, killed := joined(20, 24, 32, 36), echoStream(0, "audio", 100, 104), "kill -KILL $$"
	for _, row := range []struct {
		name, format, ffmpeg, out, rest string
		want                            error
	}{
		{"everything fits", "mkv", "", good, rest, nil},
		{"a frame is missing", "mkv", "", joined(20, 24, 32), rest, ErrMismatch},
		{"audio is missing", "mkv", "", good, echoStream(0, "audio", 100, 104, 108), ErrMismatch},
		{"the first frame is early", "mkv", "", joined(0, 24, 32, 36), rest, ErrMismatch},
		{"the first frame of an AVI may be early", "avi", "", joined(0, 24, 32, 36), rest, nil},
		{"the first frame of an AVI is late", "avi", "", joined(23, 24, 32, 36), rest, ErrMismatch},
		{"an AVI has only one frame", "avi", "", joined(0), rest, ErrMismatch},
		{"a part is damaged", "mkv", damagedScript, good, rest, ErrMismatch},
		{"the output is unreadable", "mkv", "", "exit 1", rest, ErrMismatch},
		{"the output takes too long to read", "mkv", "", "kill -XCPU $$", rest, ErrMismatch},
		{"the disk is full", "mkv", noSpaceScript, good, rest, ErrDiskFull},
		{"the node is too busy to read the output", "mkv", "", killed, rest, ErrBusy},
		{"the node is too busy to read the audio", "mkv", "", good, killed, ErrBusy},
	} {
		r := withScripts(t, row.ffmpeg, "case $file in */rest) "+row.rest+";; *) "+row.out+";; esac")
		j := joinOf(0, 1, 1, 4)
		j.Parts, j.Rest = []string{writeFile(t, "a", nil), writeFile(t, "b", nil)}, writeFile(t, "rest", nil)
		p := Params{Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to(row.format, Options{})}
		_, err := r.join(t.Context(), p, x, j, nil)
		checkOutcome(t, row.name, p.Output, err, row.want)
	}
}

func TestAssembleSilentVideo(t *testing.T) {
	info, x := feature720(1)
	info.Streams = info.Streams[:1]
	r := withScripts(t, "", echoStream(0, "video", 0, 4))
	j := Join{Segments: []media.Segment{{To: 2}}, Parts: []string{writeFile(t, "a", nil)}, Rest: writeFile(t, "rest", nil)}
	p := Params{Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to("mkv", Options{})}
	_, err := r.join(t.Context(), p, x, j, nil)
	checkOutcome(t, "only tags are beside the video", p.Output, err, nil)
}

func TestAudioMakesUpForALostOpusDelay(t *testing.T) {
	info, _ := feature720(1)
	for _, row := range []struct {
		name, copied, phrase string
		want                 error
	}{
		{"a copy keeps its times", echoStream(0, "audio", 100), "libopus", nil},
		{"each of two copies loses 10 ms", echoStream(0, "audio", 99), "-bsf:0 setts=ts=TS+(0.020000)/TB", nil},
		{"the copy is unreadable", "exit 1", "", ErrBadOutput},
	} {
		r := withScripts(t, "", "case $file in */out) "+echoStream(0, "audio", 100)+";; *) "+row.copied+";; esac")
		p := Params{Input: writeFile(t, "in", nil), Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to("webm", Options{})}
		_, err := r.Audio(t.Context(), p, nil)
		if checkOutcome(t, row.name, p.Output, err, row.want); err == nil {
			checkPhrases(t, row.name, strings.Fields(string(readFile(t, p.Output))), row.phrase)
		}
	}
}

func TestAssembleReadsPathsWithBackslashesAndQuotes(t *testing.T) {
	suite.Slow(t)
	data, err := os.ReadFile(film(t))
	if err != nil {
		t.Fatal(err)
	}
	_, x := feature720(1)
	j := joinOf(0, 25)
	j.Parts[0] = writeFile(t, `C:\Users\O'Brien\new \' part`, data)
	list, err := j.list(x, dialect{})
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("ffprobe", "-v", "error", "-f", "concat", "-safe", "0", writeFile(t, "list", []byte(list))).CombinedOutput(); err != nil {
		t.Errorf("FFmpeg cannot read %q: %s", list, out)
	}
}
