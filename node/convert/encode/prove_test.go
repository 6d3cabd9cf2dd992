package encode

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/proof"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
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
			r, dir, ctx := ffmpegtest.Runner(t), t.TempDir(), t.Context()
			in := ffmpegtest.Make(t, row.in, strings.Fields(film+row.args)...)
			e, whole := New(r), requested(t, in, row.format, `{"copy":"never","audio_codec":"copy",`+row.options+`}`)
			x := ffmpegtest.Index(t, r, in, whole.Info).ForSegments(whole.Info.Container)
			j := Join{Segments: []media.Segment{{To: 30}, {From: 30, To: 75}, {From: 75, To: len(x.Pictures)}}, Rest: filepath.Join(dir, "rest")}
			claim, part := proof.Claim{Visual: true}, whole
			for i, s := range j.Segments {
				part.Output = filepath.Join(dir, fmt.Sprint("part", i))
				if _, err := e.Segment(ctx, part, x, s, nil); err != nil {
					t.Fatal(err, ffmpegtest.Details(err))
				}
				found, _, err := e.ProveSegment(ctx, part, x, s, nil)
				if err != nil || found.Score < visual.Limit || found.Seal.Frames != s.To-s.From {
					t.Fatalf("got %+v and %v for %+v, want a seal", found, err, s)
				}
				j.Parts, claim.Segments = append(j.Parts, part.Output), append(claim.Segments, found)
			}
			part.Output = j.Rest
			if _, err := e.Audio(ctx, part, nil); err != nil {
				t.Fatal(err)
			}
			joined, err := e.Assemble(ctx, whole, x, j, nil)
			if err != nil {
				t.Fatal(err)
			}

			var decoded int64
			claim.Made = joined.Output
			got, err := e.Prove(ctx, whole.Params, claim, func(now ffmpeg.Progress) { decoded = now.Frame })
			if err != nil || got.Score < visual.Limit || decoded >= int64(len(x.Pictures)) {
				t.Errorf("got %+v and %v after %d frames from %+v, want it to pass without all of them", got, err, decoded, claim.Segments)
			}
		})
	}
}
