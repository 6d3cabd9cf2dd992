package encode

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestPreserveKeepsHDRDepthAndAudio(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	const hdr = ffmpegtest.HDRTags
	const untagged = "prores_metadata=color_primaries=unknown:color_trc=unknown:colorspace=unknown"
	const untaggedH264 = "h264_metadata=colour_primaries=2:transfer_characteristics=2:matrix_coefficients=2"
	p3 := strings.NewReplacer("=bt2020:", "=smpte432:", " bt2020 ", " smpte432 ").Replace(hdr)
	const gap = `-af asetpts=PTS+gt(T\,1)*0.3/TB `
	trimmed := "eac3"
	if strings.HasPrefix(ffmpegtest.Installed(t).Version, "9.") { // it would store the hidden part as the codec's delay
		trimmed = "aac"
	}
	for _, row := range []struct{ file, purpose, args, want string }{
		{"hdr.mp4", "save-space", hdr + "-pix_fmt yuv420p10le -c:a:0 ac3 -c:a:1 alac", "hevc yuv420p10le smpte2084 ac3 alac"},
		{"hdr.mkv", "av1", hdr + "-pix_fmt yuv420p10le -c:a:0 eac3 -c:a:1 flac", "av1 yuv420p10le smpte2084 eac3 flac"},
		{"ten.mov", "save-space", "-pix_fmt yuv420p10le -c:a:0 pcm_s24le -c:a:1 aac", "hevc yuv420p10le pcm_s24le aac"},
		{"prores.mov", "save-space", hdr + "-t 0.2 -c:v prores_ks -bsf:v " + untagged, "hevc yuv420p10le smpte2084 aac aac"},
		{"prores.mkv", "save-space", hdr + "-t 0.2 -c:v prores_ks -c:a aac -bsf:v " + untagged, "hevc yuv420p10le smpte2084 aac aac"},
		{"p3.mov", "save-space", p3 + "-t 0.2 -c:v prores_ks -bsf:v " + untagged, "hevc yuv420p10le smpte2084 aac aac"},
		{"tagged.mkv", "save-space", hdr + "-pix_fmt yuv420p10le -c:a aac -bsf:v " + untaggedH264, "hevc yuv420p10le smpte2084 aac aac"},
		{"tagged.mp4", "save-space", hdr + "-pix_fmt yuv420p10le -bsf:v " + untaggedH264, "hevc yuv420p10le smpte2084 aac aac"},
		{"trimmed.mp4", "save-space", "-c:a:0 eac3 -c:a:1 aac -output_ts_offset -0.7", "hevc yuv420p " + trimmed + " aac"},
		{"ebu.mp4", "save-space", "-c:a ac3 -bsf:v h264_metadata=colour_primaries=22", "hevc yuv420p ac3 ac3"},
		{"twelve.mkv", "save-space", "-c:v ffv1 -pix_fmt yuv420p12le -c:a ac3", "hevc yuv420p12le ac3 ac3"},
		{"gaps.mkv", "save-space", gap + "-c:a:0 ac3 -c:a:1 mp2", "hevc yuv420p ac3 mp2"},
		{"disc.m2ts", "save-space", "-c:a:0 ac3 -c:a:1 pcm_bluray -ac 2", "hevc yuv420p ac3 flac"},
		{"dvd.vob", "save-space", "-c:v mpeg2video -c:a:0 ac3 -c:a:1 mp2", "hevc yuv420p ac3 mp2"},
		{"old.avi", "save-space", "-c:v mpeg4 -c:a:0 ac3 -c:a:1 libmp3lame", "hevc yuv420p ac3 mp3"},
	} {
		t.Run(row.file, func(t *testing.T) {
			suite.LongExcept(t, "hdr.mp4", "disc.m2ts")
			args := strings.Fields("-map 0 -map 1 -map 1 -c:v libx264 -preset ultrafast -r 25 " + row.args)
			in := ffmpegtest.Make(t, row.file, ffmpegtest.With(ffmpegtest.KeyedArgs, args...)...)
			request, err := spec.ParseRequest(row.purpose, "", []byte(`{"preset": "ultrafast"}`))
			if err != nil {
				t.Fatal(err)
			}
			if err := r.CheckEncoders(request.Encoders()); err != nil {
				t.Skip(err)
			}

			task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mkv"), Info: ffmpegtest.Probe(t, r, in), Threads: 1}}
			task.Request = request
			convert(t, r, task)
			x := ffmpegtest.Index(t, r, in, task.Info).ForSegments(task.Info.Container)
			joined, err := encodeInPieces(t, r, task, x, everyKey(x))
			if err != nil {
				t.Fatal(err)
			}

			for _, out := range []string{task.Output, joined} {
				var got []string
				for _, s := range ffmpegtest.Probe(t, r, out).Streams {
					got = append(got, s.Codec, s.PixFmt)
					if s.Color.HDR() {
						got = append(got, s.Color.Transfer)
					}
				}
				if want := strings.Fields(row.want); !slices.Equal(strings.Fields(strings.Join(got, " ")), want) {
					t.Errorf("%s: got %v, want %v", filepath.Base(out), got, want)
				}
			}
		})
	}
}
