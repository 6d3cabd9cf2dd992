package encode

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// frameLengths returns the distinct times from one frame of a film to the next, in frames per second.
func frameLengths(t *testing.T, path string, c media.Container) (rates []float64) {
	all, err := ffmpegtest.Runner(t).ProbePackets(t.Context(), path, c)
	if err != nil {
		t.Fatal(err)
	}
	film := all.Film()
	for i := 1; i < len(film.Times); i++ {
		rates = append(rates, 1/film.Seconds(film.Times[i]-film.Times[i-1]))
	}
	return slices.Compact(slices.Sorted(slices.Values(rates)))
}

func TestFrameRateThatIsConstantStaysExact(t *testing.T) {
	suite.Slow(t)
	for _, row := range []struct {
		name, rate, filter string
		want               []float64
	}{
		{"60.mkv", "60", "null", []float64{60}},
		{"23.976.mkv", "24000/1001", "null", []float64{24000.0 / 1001}},
		{"59.94.flv", "60000/1001", "null", []float64{60000.0 / 1001}},
		{"dropped frames.mkv", "30", `select=mod(n\,17)`, []float64{15, 30}},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "23.976.mkv")
			t.Parallel()
			r := ffmpegtest.Runner(t)
			in := ffmpegtest.Make(t, row.name, "-f", "lavfi", "-i", "testsrc2=s=96x64:d=2:r="+row.rate, "-f", "lavfi", "-i", "sine=d=2", "-vf", row.filter,
				"-fps_mode", "passthrough", "-c:v", "libx264", "-preset", "veryfast", "-g", "25", "-sc_threshold", "0", "-c:a", "aac")
			encoded := spec.Options{Preset: "veryfast"}
			outputs := []string{convertedTo(t, r, in, "mp4", spec.Options{}), convertedTo(t, r, in, "mov", encoded)}
			if filepath.Ext(in) == ".mkv" {
				outputs = append(outputs, inPieces(t, r, in, "mp4"))
				if got := ffmpegtest.Probe(t, r, inPieces(t, r, in, "mkv")).Main().FPS; got != slices.Max(row.want) {
					t.Errorf("the joined MKV declares %v frames per second, want %v", got, slices.Max(row.want))
				}
			}
			want := pictures(t, in)
			for i, out := range outputs {
				got := frameLengths(t, out, media.MOV)
				if !slices.EqualFunc(got, row.want, func(a, b float64) bool { return mediatest.Near(a, b, 1e-9) }) {
					t.Errorf("output %d: got the rates %v, want %v", i, got, row.want)
				}
				if !slices.EqualFunc(pictures(t, out), want, func(a, b []byte) bool { return unlike(a, b) < 3 }) {
					t.Errorf("output %d has other pictures", i)
				}
			}
		})
	}
}

func TestFrameRateThatVariesStaysSo(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=s=96x64:d=1:r=30", "-vf", `settb=1/1000,setpts=PTS+5*mod(N\,2)`,
		"-fps_mode", "passthrough", "-enc_time_base", "1/1000", "-c:v", "libx264", "-preset", "ultrafast")
	out := convertedTo(t, ffmpegtest.Runner(t), in, "mp4", spec.Options{})
	if got, want := frameLengths(t, out, media.MOV), frameLengths(t, in, media.Matroska); len(want) < 2 || !slices.Equal(got, want) {
		t.Errorf("got the rates %v, want %v", got, want)
	}
}

// x265 saves bits on frames that it takes for short. It records its settings in the video.
func TestFrameRateReachesTheEncoder(t *testing.T) {
	suite.Long(t)
	srt := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,100 --> 00:00:00,300\n.\n"))
	for name, row := range map[string]struct{ args, burn string }{
		"with burned text":      {"-i " + srt, "1"},
		"with a clock declared": {"-bsf:v h264_metadata=tick_rate=1200 -f flv -flvflags no_metadata", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := ffmpegtest.Runner(t)
			in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=96x64:d=2:r=30 "+row.args+" -c:v libx264 -preset ultrafast -g 30")...)
			if row.burn == "" {
				in = ffmpegtest.Make(t, "again.mkv", "-i", in, "-c", "copy")
			}
			for _, out := range bothWays(t, r, in, spectest.To("mkv", spec.Options{VideoCodec: "hevc", Preset: "ultrafast", BurnSubtitles: row.burn})) {
				told := regexp.MustCompile(` fps=\d+/\d+`).FindAll(mediatest.Read(t, out), -1)
				if told == nil || slices.ContainsFunc(told, func(rate []byte) bool { return !bytes.Equal(rate, []byte(" fps=30/1")) }) {
					t.Errorf("got %q, want 30 frames per second", told)
				}
				if film := ffmpegtest.Probe(t, r, out).Main(); film.FPS != 30 || film.WrongRate {
					t.Errorf("the result declares %+v, want 30 frames per second", film)
				}
			}
		})
	}
}
