package encode

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// discFilm makes a film with English 5.1 in AC-3, Spanish stereo in DTS, and plain and forced English subtitles.
func discFilm(t *testing.T, rate string, seconds int) string {
	cue := func(text string) string {
		return mediatest.Write(t, "text.srt", []byte("1\n00:00:00,200 --> 00:00:01,000\n"+text+"\n"))
	}
	return ffmpegtest.Make(t, "disc.mkv", append([]string{"-i", cue("Hello"), "-i", cue("SIGN")}, strings.Fields(fmt.Sprintf(
		"-f lavfi -i testsrc2=s=160x96:r=%s:d=%d,eq=brightness=-0.2 -f lavfi -i sine=r=48000:d=%[2]d -map 2 -map 3 -map 3 -map 0 -map 1 "+
			"-c:v libx264 -preset superfast -crf 12 -g 12 -c:a:0 ac3 -ac:a:0 6 -c:a:1 dca -ac:a:1 2 -strict -2 -c:s srt "+
			"-metadata:s:a:0 language=eng -metadata:s:a:1 language=spa -metadata:s:s language=eng -disposition:s:0 0 -disposition:s:1 forced", rate, seconds))...)...)
}

// entriesOf returns what ffprobe prints for some entries of a file, with a space between rows.
func entriesOf(t *testing.T, path, streams, entries string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), ffmpegtest.Installed(t).FFprobe, "-v", "error", "-select_streams", streams,
		"-show_entries", entries, "-of", "csv=p=0", path).Output()
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.Fields(string(out))
	for i := range rows {
		rows[i] = strings.TrimRight(rows[i], ",")
	}
	return strings.Join(rows, " ")
}

// requested returns the task for options as a user sends them.
func requested(t testing.TB, in, format, options string) Task {
	t.Helper()
	r := ffmpegtest.Runner(t)
	request, err := spec.NewRequest(format, json.RawMessage(options))
	if err != nil {
		t.Fatal(err)
	}
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "whole."+format), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: request}
	planned := plan.New(request, p.Info)
	if err := planned.Check(); err != nil {
		t.Fatal(err)
	}
	return p
}

// wholeAndSplit converts a film in one piece and, unless its video is copied, in two segments.
func wholeAndSplit(t *testing.T, p Task) (paths map[string]string, notes []note.Note) {
	t.Helper()
	r := ffmpegtest.Runner(t)
	report, err := New(r).Convert(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err, ffmpegtest.Details(err))
	}
	paths = map[string]string{"whole": p.Output}
	if !report.Copied.Film {
		x := ffmpegtest.Index(t, r, p.Input, p.Info).ForSegments(p.Info.Container)
		half := len(x.Pictures) / 2
		if paths["split"], err = encodeInPieces(t, r, p, x, []media.Segment{{To: half}, {From: half, To: len(x.Pictures)}}); err != nil {
			t.Fatal(err)
		}
	}
	return paths, report.Notes
}

// longestGOP returns the most frames from one keyframe to the next.
func longestGOP(t *testing.T, path string) (longest int) {
	n := 0
	for _, flags := range strings.Fields(entriesOf(t, path, "v", "frame=key_frame")) {
		if flags[0] == '1' {
			n = 0
		}
		if flags[0] == '0' || flags[0] == '1' {
			n++
		}
		longest = max(longest, n)
	}
	return longest
}

// The recipes are those of users of HandBrake, Av1an, ab-av1 and Tdarr, as docs/recipes.md shows them. Those with a
// target quality are in scenes_test.go, and those for GPUs in hardware_test.go.
func TestRecipesOfOtherTools(t *testing.T) {
	suite.Slow(t)
	const (
		x265Params = "strong-intra-smoothing=0:rect=0:aq-mode=1:rd=4:psy-rd=0.75:psy-rdoq=4.0:rdoq-level=1:rskip=2"
		svtParams  = "enable-variance-boost=1:enable-qm=1:ac-bias=1:tf-strength=1:qp-scale-compress-strength=1:sharpness=1:keyint=1s"
	)
	for _, row := range []struct {
		name, rate, format, options string

		video, audio, subtitles string // from ffprobe
		settings                string // that the encoder has written into the video
		gop                     int
	}{
		{name: "HandBrake Fast 1080p30", rate: "60000/1001", format: "mp4",
			options: `{"crf":22,"preset":"fast","profile":"main","level":4,"max_fps":30,"resolution":"1080p","audio":"1:channels=2,bitrate=160k"}`,
			video:   "h264,Main,yuv420p,40,30000/1001", audio: "aac,48000,2,1", settings: "crf=22.0 vbv_maxrate="},
		{name: "HandBrake HQ 1080p30 Surround", rate: "24", format: "mp4",
			options: `{"crf":20,"preset":"slow","level":"4.0","max_fps":30,"audio":["1:codec=aac,channels=2,bitrate=160k","1:codec=copy"]}`,
			video:   "h264,High,yuv420p,40,24/1", audio: "aac,48000,2,1 ac3,48000,6,0", settings: "crf=20.0"},
		{name: "HandBrake H.265 MKV 1080p30", rate: "50", format: "mkv",
			options: `{"video_codec":"hevc","crf":22,"video_bit_depth":10,"max_fps":30,"level":"4.1","encoder_params":"` + x265Params + `"}`,
			video:   "hevc,Main 10,yuv420p10le,123,25/1", settings: "no-strong-intra-smoothing no-rect aq-mode=1 rd=4 psy-rd=0.75 psy-rdoq=4.00 rdoq-level=1"},
		{name: "HandBrake AV1 MKV 2160p60", rate: "24", format: "mkv",
			options: `{"video_codec":"av1","preset":10,"tune":"psnr","video_bit_depth":10,"max_fps":60,"level":"5.1","audio_codec":"opus","encoder_params":"` + svtParams + `"}`,
			video:   "av1,Main,yuv420p10le,13,24/1", audio: "opus,48000,6,1 opus,48000,2,0", gop: 24},
		{name: "x265 with all audio and subtitles", rate: "24", format: "mkv",
			options: `{"video_codec":"hevc","preset":"ultrafast","tune":"animation","keyframe_interval":0.5}`,
			audio:   "ac3,48000,6,1 dts,48000,2,0", subtitles: "subrip,0,0 subrip,0,1", settings: "psy-rd=0.40", gop: 12},
		{name: "x264 at a fixed rate", rate: "30", format: "mp4",
			options: `{"resolution":"1440p","fps":59.94,"audio_bitrate":"192k","sample_rate":44100,"tune":"film"}`,
			video:   "h264,High,yuv420p,12,60000/1001", audio: "aac,44100,6,1 aac,44100,2,0", settings: "deblock=1:-1:-1"},
		{name: "x264 for a disc player", rate: "24", format: "mkv",
			options: `{"level":4.1,"encoder_params":"vbv-maxrate=20000:vbv-bufsize=25000:psy_rd=1.0,0.15:no-dct-decimate:ref=4","burn_subtitles":"forced"}`,
			video:   "h264,High,yuv420p,41,24/1", subtitles: "subrip,0,0", settings: "psy_rd=1.00:0.15 decimate=0 ref=4 vbv_bufsize="},
		{name: "Av1an with two audio codecs", rate: "24", format: "mkv",
			options: `{"video_codec":"av1","preset":12,"audio":["es:codec=aac,channels=1,bitrate=24k","en:codec=opus,bitrate=128k,default"],"subtitle":"2:default,forced=no;1"}`,
			audio:   "aac,48000,1,0 opus,48000,6,1", subtitles: "subrip,1,0 subrip,0,0"},
		{name: "Tdarr HEVC Generic", rate: "24", format: "mp4", options: `{"video_codec":"hevc","preset":"ultrafast","audio_codec":"copy"}`,
			audio: "ac3,48000,6,1 dts,48000,2,0"},
		{name: "Tdarr CleanAudio", rate: "24", format: "mkv", options: `{"video_codec":"copy","audio_codec":"copy","audio_languages":"es"}`,
			audio: "dts,48000,2,1", subtitles: "subrip,0,0 subrip,0,1", settings: "crf=12.0"},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "Av1an with two audio codecs", "Tdarr CleanAudio")
			t.Parallel()
			paths, _ := wholeAndSplit(t, requested(t, discFilm(t, row.rate, 3), row.format, row.options))
			for how, path := range paths {
				for _, want := range []struct{ streams, entries, text string }{
					{"v", "stream=codec_name,profile,pix_fmt,level,r_frame_rate", row.video},
					{"a", "stream=codec_name,sample_rate,channels:stream_disposition=default", row.audio},
					{"s", "stream=codec_name:stream_disposition=default,forced", row.subtitles},
				} {
					if want.text == "" {
						continue
					}
					if got := entriesOf(t, path, want.streams, want.entries); got != want.text {
						t.Errorf("%s: got %q, want %q", how, got, want.text)
					}
				}
				for setting := range strings.FieldsSeq(row.settings) {
					if !bytes.Contains(mediatest.Read(t, path), []byte(" "+setting)) {
						t.Errorf("%s: the encoder has not used %s", how, setting)
					}
				}
				if row.gop != 0 && longestGOP(t, path) != row.gop {
					t.Errorf("%s: got keyframes every %d frames, want %d", how, longestGOP(t, path), row.gop)
				}
			}
		})
	}
}

func TestRecipeWithFilmGrainIsScoredWithoutIt(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=320x180:r=24:d=1,gblur=sigma=8,noise=c0s=9:c0f=t -f lavfi -i sine=d=1 -crf 8 -g 12")...)
	p := requested(t, in, "mkv", `{"video_codec":"av1","preset":8,"tune":"vq","film_grain":25,"audio_codec":"copy"}`)
	paths, _ := wholeAndSplit(t, p)
	for how, path := range paths {
		out, _ := ffmpegtest.Command(t, "-export_side_data", "film_grain", "-i", path, "-v", "info", "-vf", "showinfo", "-f", "null", "-").CombinedOutput()
		if !bytes.Contains(bytes.ToLower(out), []byte("film grain")) {
			t.Errorf("%s: the frames have no film grain", how)
		}
	}
	p.Score = true
	report, err := New(ffmpegtest.Runner(t)).Convert(t.Context(), p, nil)
	shown := scoreByFFmpeg(t, ffmpeg.SSIM, p.Output, in, 0, 24)
	if err != nil || report.SSIM < shown+0.01 {
		t.Errorf("got the SSIM %v, %v, want clearly more than the %v with grain", report.SSIM, err, shown)
	}
}

func TestAudioCodecsWorkInEveryFormatThatOffersThem(t *testing.T) {
	suite.Slow(t)
	for _, f := range spec.Formats() {
		for _, o := range f.Options {
			for _, codec := range o.Values {
				if o.Name != "audio_codec" || codec == spec.CopyCodec {
					continue
				}
				t.Run(f.Name+" "+codec, func(t *testing.T) {
					suite.LongExcept(t, "mp4_flac", "ogg_opus")
					t.Parallel()
					p := requested(t, discFilm(t, "24", 2), f.Name, `{"audio_codec":"`+codec+`"}`)
					paths := map[string]string{"whole": p.Output}
					if f.Kind == media.Video {
						p = requested(t, p.Input, f.Name, `{"audio_codec":"`+codec+`","resolution":"240p"}`)
						paths, _ = wholeAndSplit(t, p)
					} else {
						convert(t, ffmpegtest.Runner(t), p)
					}
					channels := map[bool]string{true: ",2", false: ",6"}[codec == "mp3"]
					for how, path := range paths {
						want := codec + channels + map[bool]string{true: " " + codec + ",2"}[f.Kind == media.Video]
						if got := entriesOf(t, path, "a", "stream=codec_name,channels"); got != want {
							t.Errorf("%s: got %q, want %q", how, got, want)
						}
						if strings.Contains(entriesOf(t, path, "a", "stream=bits_per_raw_sample"), "32") {
							t.Errorf("%s: got 32 bits, which FFmpeg 5 cannot decode", how)
						}
					}
				})
			}
		}
	}
}

func TestAudioTracksOfOneSourceKeepTheirOwnSettings(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	part := func(channels, begin string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, "part.ts", strings.Fields("-f lavfi -i testsrc2=s=160x96:d=2 -f lavfi -i sine=r=48000:d=2.016 "+
			"-c:v libx264 -preset superfast -g 10 -c:a ac3 -muxdelay 0 -ac "+channels+" -output_ts_offset "+begin)...))
	}
	in := mediatest.Write(t, "broadcast.ts", append(part("2", "1"), part("6", "3.016")...))
	paths, _ := wholeAndSplit(t, requested(t, in, "mkv", `{"crf":30,"loudness":-16,"audio":"1:codec=copy;1:codec=flac,channels=1;1:codec=eac3"}`))
	for how, path := range paths {
		if got := entriesOf(t, path, "a", "stream=codec_name,channels"); !strings.HasPrefix(got, "ac3,") || !strings.HasSuffix(got, " flac,1 eac3,6") {
			t.Errorf("%s: got %q, want a copy, mono and the 5.1 of the second half", how, got)
		}
		for _, track := range []string{"1", "2"} {
			log, _ := ffmpegtest.Command(t, "-i", path, "-v", "info", "-map", "0:a:"+track, "-af", "ebur128=peak=true", "-f", "null", "-").CombinedOutput()
			if m := summary.FindAllSubmatch(log[bytes.LastIndex(log, []byte("Summary")):], -1); m == nil || math.Abs(media.Text(m[0][1]).Number()+16) > 1 {
				t.Errorf("%s: track %s has the loudness %s, want -16", how, track, m)
			}
		}
	}
}

func TestVideoCopyKeepsEveryFrame(t *testing.T) {
	suite.Slow(t)
	const hdr = "-c:v libx265 -preset ultrafast -x265-params log-level=none -pix_fmt yuv420p10le " + ffmpegtest.HDRTags
	for _, row := range []struct{ name, in, encoder, format string }{
		{"HDR", "in.mkv", hdr, "mp4"}, {"HDR to Matroska", "in.mp4", hdr, "mkv"}, {"broadcast", "in.ts", "-c:v libx264 -bf 2", "mkv"},
		{"broadcast to MP4", "in.ts", "-c:v mpeg2video -bf 2", "mp4"},
		{"DVD", "in.vob", "-c:v mpeg2video -bf 2 -b:v 1M -minrate 1M -maxrate 1M -bufsize 100k", "mkv"},
		{"DivX", "in.avi", "-c:v mpeg4 -bf 2", "mkv"}, {"DivX to MP4", "in.avi", "-c:v mpeg4", "mp4"}, {"ProRes", "in.mov", "-c:v prores", "mkv"},
		{"odd size", "in.mkv", "-c:v libvpx-vp9 -s 161x97", "webm"},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "HDR", "DVD")
			t.Parallel()
			in := ffmpegtest.Make(t, row.in, strings.Fields("-f lavfi -i testsrc2=s=160x96:d=2 -f lavfi -i sine=r=48000:d=2 "+row.encoder)...)
			paths, _ := wholeAndSplit(t, requested(t, in, row.format, `{"video_codec":"copy"}`))
			const entries = "stream=codec_name,pix_fmt,color_transfer"
			if got, want := entriesOf(t, paths["whole"], "v", entries), entriesOf(t, in, "v", entries); len(paths) != 1 || !strings.HasPrefix(want, got) {
				t.Errorf("got %q, want %q", got, want)
			}
			pixels := func(path string) []byte {
				return mediatest.Read(t, ffmpegtest.Make(t, "raw", "-i", path, ffmpeg.FPSModeFlag, "passthrough", "-f", "rawvideo"))
			}
			if !bytes.Equal(pixels(paths["whole"]), pixels(in)) {
				t.Error("the pictures differ")
			}
		})
	}
}

// fullestBuffer returns the most bits by which any stretch of a video exceeds a bitrate.
func fullestBuffer(t *testing.T, path string, rate float64) (most float64) {
	owed := 0.0
	for _, size := range strings.Fields(entriesOf(t, path, "v", "packet=size")) {
		bytes, _ := strconv.Atoi(size)
		owed = max(0, owed-rate/24) + 8*float64(bytes)
		most = max(most, owed)
	}
	return most
}

func TestCeilingHoldsAcrossTheJoins(t *testing.T) {
	suite.Long(t)
	for _, codec := range []string{"h264", "hevc", "av1"} {
		t.Run(codec, func(t *testing.T) {
			t.Parallel()
			r := ffmpegtest.Runner(t)
			in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=160x96:r=24:d=42,noise=c0s=30:c0f=t -preset ultrafast -crf 15 -g 24")...)
			p := requested(t, in, "mp4", `{"video_codec":"`+codec+`","crf":15,"preset":"superfast","max_bitrate":"200k"}`)
			planned, x := plan.New(p.Request, p.Info), ffmpegtest.Index(t, r, in, p.Info).ForSegments(p.Info.Container)
			cuts, err := planned.Splitter(100e9/float64(planned.Units()), slices.Repeat([]int{1}, 16)).Split(x)
			if err != nil || len(cuts.Segments) < 4 {
				t.Fatalf("got %+v, %v, want many segments", cuts, err)
			}
			joined, err := encodeInPieces(t, r, p, x, cuts.Segments)
			if err != nil {
				t.Fatal(err)
			}
			convert(t, r, p)
			for how, path := range map[string]string{"whole": p.Output, "split": joined} {
				if got, rate := fullestBuffer(t, path, 200_000), len(mediatest.Read(t, path))*8/42; got > 400_000 || rate < 100_000 {
					t.Errorf("%s: needs a buffer of %.0f bits at a mean of %d bits/s, want at most 400000 with half of the rate used", how, got, rate)
				}
			}
		})
	}
}

func TestCeilingThatCannotBeKeptGetsANote(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=160x96:r=24:d=2,noise=c0s=30:c0f=t -preset ultrafast")...)
	report, err := New(ffmpegtest.Runner(t)).Convert(t.Context(), requested(t, in, "mkv", `{"max_bitrate":"16k","encoder_params":"qpmax=20"}`), nil)
	if !slices.ContainsFunc(report.Notes, func(n note.Note) bool { return n.Code == "bitrate_exceeded" }) {
		t.Errorf("got %q, %v, want a note about the bit rate", note.Texts(report.Notes), err)
	}
}

func TestEncoderParamsAreTriedBeforeAnyWork(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in, e := ffmpegtest.Film(t), New(ffmpegtest.Runner(t))
	p := requested(t, in, "mkv", `{"video_codec":"hevc","encoder_params":"bframes=8:rc-lookahead=4"}`)
	if _, err := e.TrySettings(t.Context(), plan.New(p.Request, p.Info)); err == nil || !strings.Contains(err.Error(), "ookahead") {
		t.Errorf("got %v, want the reason of x265", err)
	}
	p = requested(t, in, "mkv", `{"video_codec":"av1","encoder_params":"enable-qm=1"}`)
	p.Request.Video.Params += ":from-the-future=1"
	notes, err := e.TrySettings(t.Context(), plan.New(p.Request, p.Info))
	if len(notes) != 1 || notes[0].Args["names"] != "from-the-future" {
		t.Errorf("got %q, %v, want a note that names the unknown parameter", note.Texts(notes), err)
	}
}

func TestCeilingExplainsPoorPictures(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=160x96:r=24:d=2,noise=alls=60:allf=t,hue=H=40*t -preset ultrafast -g 24")...)
	wholeAndSplit(t, requested(t, in, "mkv", `{"crf":15,"preset":"superfast","max_bitrate":"16k"}`))

	r, p := ffmpegtest.Runner(t), requested(t, in, "mkv", `{"preset":"superfast","level":"4.1"}`)
	x := ffmpegtest.Index(t, r, in, p.Info).ForSegments(p.Info.Container)
	if _, err := New(r).Segment(t.Context(), p, x, media.Segment{To: 24}, nil); err != nil || New(r).pressesCeiling(t.Context(), newAttempt(p).planned()) {
		t.Errorf("got %v, want a ceiling that excuses nothing", err)
	}
}

func TestAudioCopyWithAGapCanBeJoined(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields(`-f lavfi -i testsrc2=s=160x96:d=5 -f lavfi -i sine=r=48000:d=5,aselect=not(between(t\,1\,3.5)) `+
		"-preset ultrafast -g 10 -c:a ac3 -ac 6 -metadata:s:a title=Surround")...)
	paths, _ := wholeAndSplit(t, requested(t, in, "mkv", `{"crf":30,"audio":"1:channels=2,default=no;1:codec=copy"}`))
	for how, path := range paths {
		if got := entriesOf(t, path, "a", "stream=codec_name:stream_disposition=default:stream_tags=title"); got != "aac,0,Surround (stereo) ac3,1,Surround" {
			t.Errorf("%s: got %q, want a stereo track, and the copy as the default", how, got)
		}
	}
}

func TestCeilingAtTheLowestCRFGivesAV1ThatDecodes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.Make(t, "in.mkv", strings.Fields("-f lavfi -i testsrc2=s=160x96:r=24:d=2,gblur=sigma=2 -preset ultrafast")...)
	p := requested(t, in, "mkv", `{"video_codec":"av1","preset":11,"crf":1,"max_bitrate":"100k"}`)
	convert(t, ffmpegtest.Runner(t), p)
	if said, err := ffmpegtest.Command(t, "-v", "error", "-i", p.Output, "-f", "null", "-").CombinedOutput(); err != nil || len(said) > 0 {
		t.Errorf("got %v: %.300s", err, said)
	}
}
