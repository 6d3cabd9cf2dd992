package encode

import (
	"encoding/json"
	"errors"
	"flag"
	"math"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/ffprobe"
)

var update = flag.Bool("update", false, "write args.golden and conversions.golden in testdata")

func TestConvertArgsRefuseOddPaths(t *testing.T) {
	_, err := convertArgs(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: spectest.To("mp4", spec.Options{})})
	if _, exampleErr := generateArgs(media.Video, 1, "/out.mp4"); err != nil || exampleErr != nil {
		t.Fatalf("got %v and %v for plain paths, want no errors", err, exampleErr)
	}
	for _, path := range []string{"", "in", "-i", "./in", "/a/../in", "/a/in%03d", "/a\nb", "/a\x00b", "concat:/a|/b", "pipe:0", "http://x/", "/a//b", "/a/"} {
		task := Task{Params: ffmpeg.Params{Input: path, Output: "/out", Info: plantest.Film}, Request: spectest.To("mp4", spec.Options{})}
		if _, err := convertArgs(task); err == nil {
			t.Errorf("input %q is accepted", path)
		}
		if _, err := convertArgs(Task{Params: ffmpeg.Params{Input: "/in", Output: path, Info: plantest.Film},
			Request: spectest.To("mp4", spec.Options{})}); err == nil {
			t.Errorf("output %q is accepted", path)
		}
		if _, err := generateArgs(media.Video, 1, path+".mp4"); err == nil && path != "" && !strings.HasSuffix(path, "/") {
			t.Errorf("example %q is accepted", path)
		}
	}
}

var tsInfo = media.Info{Container: media.MPEGTS, Kind: media.Video, Duration: 10, Streams: plantest.Film.Streams}

// asks are requests with options that change arguments, the heard loudness
// among them.
var asks = []struct {
	name, format, raw string
	info              media.Info
	heard             loudness
}{
	{"film to mp4, smaller and slower", "mp4", `{"resolution": "240p", "fps": 23.976, "profile": "main", "channels": 2, "audio_bitrate": "96k"}`,
		plantest.Film, loudness{}},
	{"tall film to mkv", "mkv", `{"resolution": "240p", "fps": 12.5}`, media.Info{Container: media.MOV, Kind: media.Video, Duration: 10,
		Streams: []media.Stream{{Index: 0, Type: "video", Codec: "h264", Width: 640, Height: 360, Rotation: 90}}}, loudness{}},
	{"film to mp4, part", "mp4", `{"from": "0:01.5", "to": 4}`, plantest.Film, loudness{}},
	{"transport stream to mp4, part", "mp4", `{"from": 1.5, "to": 4}`, tsInfo, loudness{}},
	{"transport stream to mp3, end, louder", "mp3", `{"from": 1.5, "loudness": -16}`, tsInfo, loudness{integrated: -30.1, truePeak: -20}},
	{"film to mp4 by bitrate", "mp4", `{"video_bitrate": "2M"}`, plantest.Film, loudness{}},
	{"film to mp4 by bitrate, hevc", "mp4", `{"video_bitrate": "2M", "video_codec": "libx265"}`, plantest.Film, loudness{}},
	{"film to webm by size, softer", "webm", `{"size_mb": 3, "loudness": -23}`, plantest.Film, loudness{integrated: -20, truePeak: -3}},
	{"film to avi by size", "avi", `{"size_mb": 5}`, plantest.Film, loudness{}},
	{"film to mkv by size, vp8", "mkv", `{"size_mb": 5, "video_codec": "libvpx", "channels": 1}`, plantest.Film, loudness{}},
	{"song to mp3 louder", "mp3", `{"loudness": -16, "channels": 1}`, plantest.Song, loudness{integrated: -30.1, truePeak: -11}},
	{"song to flac, silent", "flac", `{"loudness": -16}`, plantest.Song, loudness{}},
	{"song to m4a by size", "m4a", `{"size_mb": 0.2}`, plantest.Song, loudness{}},
	{"rich film to mkv, part, louder", "mkv", `{"from": 1.5, "to": 4, "loudness": -16}`, plantest.RichFilm, loudness{integrated: -20, truePeak: -3}},
	{"rich film to mp4 by size", "mp4", `{"size_mb": 5}`, plantest.RichFilm, loudness{}},
	{"film to mkv in other words", "mkv", `{"resolution": "240p", "from": 1, "loudness": -16, "video_codec": "ffv1"}`, plantest.RichFilm, loudness{}},
	{"film to mkv, sound copied", "mkv", `{"resolution": "240p"}`, media.Info{Container: media.MOV, Kind: media.Video, Duration: 10,
		Streams: []media.Stream{plantest.Film.Streams[0], {Index: 1, Type: "audio", Codec: "aac", Profile: "LC", Channels: 2, SampleRate: 44100}}}, loudness{}},
	{"low song to ogg by size", "ogg", `{"size_mb": 0.1}`, plantest.Ogg, loudness{}},
}

// askedCalls are the argument lists that the asks make.
func askedCalls(t *testing.T, calls map[string][]string) {
	t.Helper()
	for _, ask := range asks {
		o, err := spectest.Options(ask.format, json.RawMessage(ask.raw))
		if err != nil {
			t.Fatal(err)
		}
		a := newAttempt(Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: ask.info, Threads: 2}, Request: spectest.To(ask.format, o)})
		if err := a.validate(); err != nil {
			t.Fatalf("%s: %v", ask.name, err)
		}
		if look := analysisArgs(a); look != nil {
			calls[ask.name+": 1"] = look
			if a.twoPass() {
				a.pass = 2
			}
		}
		if ask.heard != (loudness{}) {
			a.measured = map[int]loudness{}
			for _, sound := range a.tracks.Sounds() {
				a.measured[sound.Index] = ask.heard
			}
		}
		calls[ask.name+": 2"] = outputArgs(a)
	}
}

// everyCall is each argument list that the package can build, by name.
func everyCall(t *testing.T) map[string][]string {
	t.Helper()
	calls := map[string][]string{}
	askedCalls(t, calls)
	for input, info := range plantest.Files() {
		pieceCalls(t, calls, input, info)
		for _, f := range spec.Formats() {
			if f.Fits(info) != nil {
				continue
			}
			codecs := []spec.VideoCodec{{}}
			if f.Kind == media.Video {
				codecs = f.VideoCodecs
			}
			for _, c := range codecs {
				task := Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: info, Threads: 2},
					Request: spectest.To(f.Name, spec.Options{VideoCodec: c.Name})}
				args, err := convertArgs(task)
				if err != nil {
					t.Fatal(err)
				}
				calls[strings.TrimSpace(input+" to "+f.Name+" "+c.Name)] = args
			}
			args, err := audioFileArgs(Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: info, Threads: 2},
				Request: spectest.To(f.Name, spec.Options{})})
			if f.Kind == media.Video && err == nil {
				calls["rest of "+input+" to "+f.Name] = args
			}
		}
	}
	for _, name := range ffmpegtest.HardwareNames {
		h := ffmpegtest.Hardware(t, name)
		format, codec := "mp4", map[string]string{"h264": spec.X264.Name, "hevc": spec.X265.Name, "av1": spec.AnyAV1}[h.Codec]
		if codec == "" {
			format, codec = "webm", spec.VP9.Name
		}
		args, err := hardwareCall(Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: plantest.Film, Threads: 2},
			Request: spectest.To(format, spec.Options{VideoCodec: codec, Encoder: spec.Hardware})}, h)
		if err != nil {
			t.Fatal(err)
		}
		calls["film to "+format+" by "+h.Name] = args
		o := spec.Options{VideoCodec: codec, Encoder: spec.Hardware, VideoBitrate: 2_000_000, Resolution: "240p", FPS: 10, From: 1}
		if codec == spec.X264.Name {
			o.Profile = "baseline"
		}
		if args, err = hardwareCall(Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: plantest.Film, Threads: 2},
			Request: spectest.To(format, o)}, h); err != nil {
			t.Fatal(err)
		}
		calls["film to "+format+" by "+h.Name+", as asked"] = args
	}
	return calls
}

// pieceCalls adds the calls that read a user's file to make pieces of it.
func pieceCalls(t *testing.T, calls map[string][]string, input string, info media.Info) {
	t.Helper()
	if _, ok := info.Video(); !ok {
		return
	}
	x := media.Index{TimeBase: media.Rational{Num: 1, Den: 12800}, Rate: media.Rational{Num: 25, Den: 1}, Pictures: []int64{0, 512, 1024, 1536},
		Keys: []media.Key{{Picture: 0, Pos: 5, Gap: 1024}, {Picture: 2, Pos: 50, Gap: 0}}}
	for format, codecs := range map[string][]string{"mp4": {"libx264", "libx265"}, "webm": {"libvpx", "libvpx-vp9"}, "avi": {"mpeg4"}} {
		for _, codec := range codecs {
			p := Task{Params: ffmpeg.Params{Input: "/job/in", Output: "/job/out", Info: info, Threads: 2},
				Request: spectest.To(format, spec.Options{VideoCodec: codec})}
			args, err := segmentArgs(newAttempt(p), x, media.Segment{From: 2, To: 4})
			if err != nil {
				t.Fatal(err)
			}
			calls["segment of "+input+" for "+format+" "+codec] = args
			if args, err = audioFileArgs(p); err != nil {
				t.Fatal(err)
			}
			calls["sound of "+input+" for "+format] = args
		}
	}
}

func TestArgumentsAreTheGoldenOnes(t *testing.T) {
	ffmpegtest.Golden{Path: "testdata/args.golden", Update: *update}.Check(t, ffmpegtest.Listing(everyCall(t)))
}

func TestArgsOfEveryCallAreHardened(t *testing.T) { ffmpegtest.CheckHardened(t, everyCall(t)) }

func TestResolveTrustsNoOptions(t *testing.T) {
	n, q := 99, 11.0
	for _, row := range []struct {
		format string
		o      spec.Options
	}{
		{"mp4", spec.Options{CRF: &n}}, {"mp4", spec.Options{Preset: "x"}}, {"mp4", spec.Options{VideoCodec: "-y"}}, {"mp4", spec.Options{Bitrate: 192000}},
		{"mp3", spec.Options{Bitrate: 1}}, {"ogg", spec.Options{Quality: &q}}, {"flac", spec.Options{Compression: &n}},
		{"wav", spec.Options{CRF: &n}}, {"none", spec.Options{}},
		{"mp4", spec.Options{Resolution: "-1p"}}, {"mp4", spec.Options{FPS: -1}}, {"mp4", spec.Options{FPS: math.NaN()}},
		{"mp4", spec.Options{Profile: "-y"}}, {"mp4", spec.Options{Encoder: "-y"}},
		{"mp4", spec.Options{Copy: "-y"}}, {"mp4", spec.Options{Channels: 5}}, {"mp3", spec.Options{Channels: 6}},
		{"mp4", spec.Options{Loudness: 1}}, {"mp4", spec.Options{From: -1}},
		{"mp4", spec.Options{From: 2, To: 1}}, {"mp4", spec.Options{From: math.Inf(1)}},
		{"mp4", spec.Options{VideoBitrate: 1}}, {"mp4", spec.Options{AudioBitrate: -5}},
		{"mp4", spec.Options{SizeMB: 1e9}}, {"mp4", spec.Options{SizeMB: 5, VideoBitrate: 500_000}}, {"mp4", spec.Options{From: 11}},
	} {
		var oe *spec.OptionError
		c, err := spec.Resolve(row.format, row.o)
		if err == nil { // only the film tells that it ends before that
			_, err = convertArgs(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: plantest.Film}, Request: c})
		}
		if !errors.As(err, &oe) {
			t.Errorf("%+v: got %v", row, err)
		}
	}
}

// FuzzProbed converts files of which ffprobe says anything.
func FuzzProbed(f *testing.F) {
	f.Add([]byte(`{"format": {"duration": "12.5"}, "streams": [{"index": 0, "codec_name": "h264", "codec_type": "video", "width": 1920, "height": 1080,
		"avg_frame_rate": "30000/1001", "side_data_list": [{"rotation": -90}]},
		{"index": 1, "codec_name": "aac", "codec_type": "audio", "sample_rate": "44100", "channels": 2}]}`))
	f.Add([]byte(`{"streams": [{"index": 0, "side_data_list": [{"rotation": 1e300}]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		info, err := ffprobe.Parse(data, media.Matroska, 0)
		if err != nil {
			return
		}
		_ = ffmpeg.Policy{}.Check(info) // must not panic
		for _, format := range spec.Formats() {
			if format.Fits(info) != nil {
				continue
			}
			task := Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: info}, Request: spectest.To(format.Name, spec.Options{})}
			if _, err := convertArgs(task); err != nil {
				t.Errorf("%s: %v", format.Name, err)
			}
		}
	})
}

// lastPassArgs returns the arguments of the ffmpeg that writes the output, without what an earlier pass measures.
func lastPassArgs(a attempt) ([]string, error) {
	if err := a.validate(); err != nil {
		return nil, err
	}
	if a.twoPass() {
		a.pass = 2
	}
	return outputArgs(a), nil
}

// hardwareCall is [convertArgs] on a node with a hardware encoder.
func hardwareCall(p Task, h ffmpeg.HardwareEncoder) ([]string, error) {
	a := newAttempt(p)
	a.card.HardwareEncoder = h
	return lastPassArgs(a)
}

// convertArgs returns the [lastPassArgs] of [Encoder.Convert].
func convertArgs(p Task) ([]string, error) { return lastPassArgs(newAttempt(p)) }

// audioFileArgs returns the [lastPassArgs] of [Encoder.Audio].
func audioFileArgs(p Task) ([]string, error) { return lastPassArgs(newAttempt(p).withoutVideo()) }
