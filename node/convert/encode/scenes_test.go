package encode

import (
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// scoreByFFmpeg compares a range of frames of two videos at 24 frames per second.
func scoreByFFmpeg(t *testing.T, metric ffmpeg.Metric, made, source string, from, to int64) float64 {
	part := fmt.Sprintf("trim=start_frame=%d:end_frame=%d,settb=1/24,setpts=N,fps=24", from, to)
	order := map[bool]string{true: "[b][a]", false: "[a][b]"}[metric == ffmpeg.XPSNR]
	log, err := ffmpegtest.Command(t, "-i", made, "-i", source, "-v", "info", "-an", "-lavfi", "[0:v]"+part+"[a];[1:v]"+part+"[b];"+order+string(metric),
		"-f", "null", "-").CombinedOutput()
	found := regexp.MustCompile(`(?:All:|minimum: |VMAF score: )([\d.]+)`).FindSubmatch(log)
	if err != nil || found == nil {
		t.Fatalf("%v: %s", err, log)
	}
	return media.Text(found[1]).Number()
}

// threeScenes makes a film whose second scene is much harder than the others. They begin at the frames 0, 41 and 84, and not at its keyframes.
func threeScenes(t *testing.T, name string) string {
	const each = "=s=160x96:r=24,trim=end_frame=%d,%s,format=yuv420p"
	graph := fmt.Sprintf("testsrc"+each+"[a];testsrc2"+each+"[b];mandelbrot"+each+"[c];[a][b][c]concat=n=3",
		41, "gblur=sigma=3", 43, "noise=c0s=12:c0f=t", 48, "gblur=sigma=1")
	return ffmpegtest.Make(t, name, "-f", "lavfi", "-i", graph, "-f", "lavfi", "-i", "sine=r=48000:d=5.5", "-r", "24",
		"-c:v", "libx264", "-preset", "superfast", "-crf", "8", "-g", "30", "-sc_threshold", "0")
}

func TestScenesEachReachTheTarget(t *testing.T) {
	suite.Slow(t)
	for _, row := range []struct{ name, in, format, options string }{
		{"H.264", "in.mkv", "mp4", `"target_ssim":0.97`},
		{"AV1 with Opus", "in.mp4", "mkv", `"target_ssim":0.97,"video_codec":"av1","preset":8,"audio_codec":"opus"`},
		{"HEVC from a broadcast", "in.ts", "mkv", `"target_ssim":0.97,"video_codec":"hevc"`},
		{"a fixed rate", "in.mkv", "mp4", `"target_ssim":0.97,"fps":24,"preset":"veryfast"`},
		{"VP9", "in.mkv", "webm", `"target_ssim":0.97,"preset":"ultrafast"`},
		{"VP8", "in.mkv", "webm", `"target_ssim":0.95,"video_codec":"vp8"`},
		{"XPSNR", "in.mkv", "mkv", `"target_xpsnr":33`},
		{"VMAF", "in.mkv", "mkv", `"target_vmaf":95,"video_codec":"av1","preset":8,"audio_codec":"opus"`},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "HEVC from a broadcast")
			t.Parallel()
			r := ffmpegtest.Runner(t)
			p := requested(t, threeScenes(t, row.in), row.format, `{"per_scene":true,`+row.options+`}`)
			planned, v := plan.New(p.Request, p.Info), p.Request.Video
			first, _ := planned.Sampler().NextCRF(nil)
			p.Request = p.Request.AtCRF(first)
			x, dir := ffmpegtest.Index(t, r, p.Input, p.Info).ForSegments(p.Info.Container), t.TempDir()
			j := Join{Segments: []media.Segment{{To: len(x.Pictures)}}, Parts: []string{filepath.Join(dir, "part")}, Rest: filepath.Join(dir, "rest")}
			part, rest := p, p
			part.Output, rest.Output = j.Parts[0], j.Rest
			report, err := New(r).Segment(t.Context(), part, x, j.Segments[0], nil)
			if r.CheckEncoders(v.Metric.Needs()) != nil {
				if err == nil || !strings.Contains(err.Error(), "cannot measure "+v.Metric.Label()+". Install") {
					t.Errorf("got %v, want to be told what to install", err)
				}
				return
			}
			if err == nil {
				_, err = New(r).Audio(t.Context(), rest, nil)
			}
			if err == nil {
				_, err = New(r).Assemble(t.Context(), p, x, j, nil)
			}
			if err != nil || len(report.Scenes) != 3 {
				t.Fatalf("got %+v, %v%s, want three scenes", report.Scenes, err, ffmpegtest.Details(err))
			}
			keys, from := strings.Fields(entriesOf(t, p.Output, "v", "frame=key_frame")), int64(0)
			keys = slices.DeleteFunc(keys, func(row string) bool { return row[0] != '0' && row[0] != '1' })
			for i, s := range report.Scenes {
				got := scoreByFFmpeg(t, v.Metric, p.Output, p.Input, from, from+s.Frames)
				if from != []int64{0, 41, 84}[i] || keys[from][0] != '1' || got < v.Target || got < s.Score*0.999 || got > s.Score*1.001 {
					t.Errorf("scene %+v from frame %d has the score %v, want its keyframe at the cut, and the target %v", s, from, got, v.Target)
				}
				from += s.Frames
			}
			if easy, hard := report.Scenes[0], report.Scenes[1]; v.Metric == ffmpeg.SSIM && easy.CRF < hard.CRF+4 {
				t.Errorf("got %+v and %+v, want a much higher CRF for the easy scene", easy, hard)
			}
		})
	}
}

func TestScenesHaveTheSameXPSNRAtAnyBitDepth(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, scores := ffmpegtest.Runner(t), map[string]float64{}
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=720x96:d=0.5 -crf 8")...)
	for _, bits := range []string{"8", "10"} {
		p := requested(t, in, "mkv", `{"target_xpsnr":33,"preset":"veryfast","video_bit_depth":`+bits+`}`)
		p.Request = p.Request.AtCRF(28)
		report, err := New(r).Convert(t.Context(), p, nil)
		if scores[bits] = report.Score; (err == nil) != r.Has(string(ffmpeg.XPSNR)) {
			t.Fatalf("got %v", err)
		}
	}
	if math.Abs(scores["8"]-scores["10"]) > 1.5 {
		t.Errorf("got %v, want about the same for both", scores)
	}
}
