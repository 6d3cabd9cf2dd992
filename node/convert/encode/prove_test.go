package encode

import (
	"bytes"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/proof"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestProofOfSegmentsSparesDecodingTheFilm(t *testing.T) {
	suite.Slow(t)
	const (
		film = "-f lavfi -i testsrc2=s=160x96:r=24:d=5,gblur=1 -f lavfi -i sine=r=48000:d=5 -c:a ac3 "
		h264 = "-c:v libx264 -preset superfast -crf 8 -g 30 -sc_threshold 0 "
		hevc = `"video_codec":"hevc","preset":"superfast","crf":10`
		hdr  = "-vf format=yuv420p10le,setparams=color_trc=smpte2084:color_primaries=bt2020:colorspace=bt2020nc -c:v libx265 -preset ultrafast -crf 8 " +
			"-x265-params log-level=error:keyint=30:master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,1):max-cll=1000,400"
	)
	for name, row := range map[string]struct{ in, args, format, options string }{
		"HEVC":             {"in.mkv", h264, "mkv", hevc},
		"open GOPs":        {"in.mkv", h264 + "-x264-params open-gop=1", "mkv", hevc},
		"full range":       {"in.mp4", h264 + "-pix_fmt yuvj420p", "mp4", hevc},
		"HDR":              {"in.mkv", hdr, "mkv", hevc + `,"hdr":"keep"`},
		"a broadcast":      {"in.ts", h264 + "-metadata service_name= -metadata service_provider=", "mkv", `"crf":10`},
		"AV1":              {"in.mp4", h264, "mkv", `"video_codec":"av1","preset":10,"crf":10`},
		"a CRF each scene": {"in.mkv", h264, "mkv", `"per_scene":true`},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "open GOPs")
			t.Parallel()
			in := ffmpegtest.Make(t, row.in, strings.Fields(film+row.args)...)
			got, decoded := proveInPieces(t, requested(t, in, row.format, `{"copy":"never","audio_codec":"copy",`+row.options+`}`), 30, 50, 75)
			if got.Score < visual.Limit || decoded >= 120 {
				t.Errorf("got %+v after %d frames, want it to pass without all of them", got, decoded)
			}
		})
	}
}

// proveInPieces encodes and compares the segments between some cuts, joins them, and compares the result. decoded is the number of frames
// that this last step has decoded.
func proveInPieces(t *testing.T, whole Task, cuts ...int) (_ proof.Evidence, decoded int64) {
	r, dir, ctx := ffmpegtest.Runner(t), t.TempDir(), t.Context()
	e, x := New(r), ffmpegtest.Index(t, r, whole.Input, whole.Info).ForSegments(whole.Info.Container)
	j, claim, part, from := Join{Rest: filepath.Join(dir, "rest")}, proof.Claim{Visual: true}, whole, 0
	for _, to := range append(cuts, len(x.Pictures)) {
		s := media.Segment{From: from, To: to}
		part.Output, from = filepath.Join(dir, fmt.Sprint("part", to)), to
		if _, err := e.Segment(ctx, part, x, s, nil); err != nil {
			t.Fatal(err, ffmpegtest.Details(err))
		}
		found, _, err := e.ProveSegment(ctx, part, x, s, nil)
		if err != nil || found.Score < visual.Limit || found.Seal.Frames != s.To-s.From {
			t.Fatalf("got %+v and %v for %+v, want a seal", found, err, s)
		}
		j.Segments, j.Parts, claim.Segments = append(j.Segments, s), append(j.Parts, part.Output), append(claim.Segments, found)
	}
	part.Output = j.Rest
	if _, err := e.Audio(ctx, part, nil); err != nil {
		t.Fatal(err)
	}
	joined, err := e.Assemble(ctx, whole, x, j, nil)
	if err != nil {
		t.Fatal(err)
	}

	claim.Made = joined.Output
	found, err := e.Prove(ctx, whole.Params, claim, func(now ffmpeg.Progress) { decoded = now.Frame })
	if err != nil {
		t.Fatal(err)
	}
	return found, decoded
}

// Frame 80 is marked as a place to start, but later frames refer to frame 79. The next true keyframe hides that again.
func TestProofOfSegmentsNoticesAFalseKeyframe(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	stream := mediatest.Read(t, ffmpegtest.Make(t, "a.h264", "-f", "lavfi", "-i", "testsrc2=s=160x96:r=25:d=6,negate=enable='eq(n,80)'",
		"-force_key_frames", "expr:eq(n,0)+eq(n,50)+eq(n,110)", "-forced-idr", "1", "-c:v", "libx264", "-preset", "veryfast", "-crf", "10",
		"-x264-params", "ref=3:bframes=0:keyint=4000:min-keyint=2000:scenecut=330:weightp=0"))
	const intraSlice, recoveryPoint = "\x00\x00\x00\x01\x41\x88", "\x00\x00\x00\x01\x06\x06\x01\x84\x80"
	marked := mediatest.Write(t, "b.h264", bytes.ReplaceAll(stream, []byte(intraSlice), []byte(recoveryPoint+intraSlice)))
	in := ffmpegtest.Make(t, "in.mp4", "-r", "25", "-i", marked, "-c", "copy")

	got, decoded := proveInPieces(t, requested(t, in, "mkv", `{"crf":10,"preset":"superfast"}`), 50, 80)
	if got.Score == 0 || got.Score >= visual.Limit || decoded != 150 {
		t.Errorf("got %+v after %d frames, want a low score from all of them", got, decoded)
	}
}

func TestProofOfASegmentFindsLostInterlacing(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=160x96:r=25:d=1,setfield=tff -flags +ildct -c:v libx264 -preset superfast")...)
	task := requested(t, in, "mkv", `{"crf":10}`)
	task.Output = ffmpegtest.Make(t, "part.mp4", strings.Fields("-i "+in+" -vf setfield=prog -c:v libx264 -preset superfast -crf 10")...)
	found, _, err := New(r).ProveSegment(t.Context(), task, ffmpegtest.Index(t, r, in, task.Info), media.Segment{To: 25}, nil)
	if err != nil || !strings.Contains(found.Difference, "interlaced") || found.Seal != (proof.Seal{}) {
		t.Errorf("got %+v and %v, want the difference and no seal", found, err)
	}
}

// The second part has another codec header, of which only its first keyframe has the part that differs. The frames at the first cut are black.
func TestProofOfSegmentsNoticesAHeaderThatASeekSkips(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	part := func(picture string, offset int) []byte {
		const x264 = " -pix_fmt yuv420p -c:v libx264 -preset veryfast -qp 20 -g 25 -bf 0 -sc_threshold 0 -x264-params psy=0:chroma_qp_offset="
		return mediatest.Read(t, ffmpegtest.Make(t, "a.h264", strings.Fields("-f lavfi -i "+picture+x264+fmt.Sprint(offset))...))
	}
	stream, headers := part("color=black:s=160x96:r=25:d=1", 0), 0
	for unit := range bytes.SplitSeq(part("testsrc2=s=160x96:r=25:d=5,drawbox=c=black:t=fill:enable='lt(t,3)'", 10), []byte("\x00\x00\x01")) {
		isHeader := len(unit) > 0 && unit[0] == 0x68 // a picture parameter set
		if isHeader {
			headers++
		}
		if len(unit) > 1 && (!isHeader || headers == 1) {
			stream = append(append(stream, "\x00\x00\x00\x01"...), bytes.TrimRight(unit, "\x00")...)
		}
	}
	in := ffmpegtest.Make(t, "in.mp4", "-r", "25", "-i", mediatest.Write(t, "b.h264", stream), "-c", "copy")

	got, decoded := proveInPieces(t, requested(t, in, "mkv", `{"crf":10,"preset":"superfast"}`), 50, 100)
	if got.Score == 0 || got.Score >= visual.Limit || decoded != 150 {
		t.Errorf("got %+v after %d frames, want a low score from all of them", got, decoded)
	}
}

func TestProofCountsTheLastFrameWhileTheAudioContinues(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const slide = "-f lavfi -i color=gray:s=160x96:r=25:d=1,noise=c0s=12:enable='eq(n,24)' -c:a flac -c:v libx264 -preset ultrafast -qp 2"
	r := ffmpegtest.Runner(t)
	for seconds, same := range map[int]bool{2: true, 6: false} {
		in := ffmpegtest.Make(t, "in.mkv", strings.Fields(fmt.Sprintf("-f lavfi -i sine=d=%d %s", seconds, slide))...)
		out := ffmpegtest.Make(t, "out.mkv", "-i", in, "-map", "0", "-c:a", "copy", "-vf", "gblur=8", "-c:v", "libx264", "-preset", "ultrafast", "-qp", "2")
		files := ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in)}
		got, err := New(r).Prove(t.Context(), files, proof.Claim{Made: ffmpegtest.Probe(t, r, out), Visual: true}, nil)
		if err != nil || got.Difference != "" || (got.Score >= visual.Limit) != same {
			t.Errorf("got %+v and %v with %d s of audio, want it to look the same: %v", got, err, seconds, same)
		}
	}
}

func TestProofCountsTheTimeOfAHeldFrame(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	const held = "-f lavfi -i color=gray:s=160x96:r=25:d=4,noise=c0s=12:enable='eq(n,24)',select='not(between(n,25,74))' -fps_mode passthrough "
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", strings.Fields(held+"-c:v libx264 -preset ultrafast -qp 2")...)
	task, x := requested(t, in, "mp4", `{"per_scene":true}`), ffmpegtest.Index(t, r, in, ffmpegtest.Probe(t, r, in))
	task.Request, task.Trial = task.Request.AtCRF(34), true
	for _, to := range []int{25, 50} { // with the frame at its end, and in its middle
		report, err := New(r).Segment(t.Context(), task, x, media.Segment{To: to}, nil)
		found, _, errProof := New(r).ProveSegment(t.Context(), task, x, media.Segment{To: to}, nil)
		if err != nil || errProof != nil || report.Score >= visual.Limit || found.Score >= visual.Limit || math.Abs(found.WorstAt-0.96) > 0.01 {
			t.Errorf("got the score %v, %+v, %v and %v for %d frames, want low ones at the held frame", report.Score, found, err, errProof, to)
		}
	}
	got, err := New(r).Prove(t.Context(), task.Params, proof.Claim{Made: ffmpegtest.Probe(t, r, task.Output), Visual: true}, nil)
	if err != nil || got.Difference != "" || got.Score >= visual.Limit {
		t.Errorf("got %+v and %v for the whole, want a low score", got, err)
	}
}
