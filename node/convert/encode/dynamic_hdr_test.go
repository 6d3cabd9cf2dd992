package encode

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/convert/proof"
	"malla/node/convert/visual"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

const keepingHEVC = `"video_codec":"hevc","preset":"superfast","crf":10,"hdr":"keep","copy":"never","audio_codec":"copy"`

// convertDynamic converts a film in one piece, and returns the codes of its notes, except those about copies.
func convertDynamic(t *testing.T, task Task) (codes string) {
	t.Helper()
	report, err := New(ffmpegtest.Runner(t)).Convert(t.Context(), task, nil)
	if err != nil {
		t.Fatal(err, ffmpegtest.Details(err))
	}
	for _, n := range report.Notes {
		if !strings.Contains(n.Code, "copied") {
			codes = strings.TrimSpace(codes + " " + n.Code)
		}
	}
	return codes
}

// splitDynamic converts a film in segments that begin within GOPs, and returns the path of the result.
func splitDynamic(t *testing.T, task Task) string {
	t.Helper()
	r := ffmpegtest.Runner(t)
	x := ffmpegtest.Index(t, r, task.Input, task.Info).ForSegments(task.Info.Container)
	line := newAttempt(task).plan.Timeline(x)
	path, err := encodeInPieces(t, r, task, x, []media.Segment{{From: line.From, To: 33}, {From: 33, To: 50}, {From: 50, To: line.To}})
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func wantDynamic(t *testing.T, path string, want ffmpegtest.DynamicData) {
	t.Helper()
	if got := ffmpegtest.ShownData(t, path); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

func TestDynamicHDRStaysWithItsFrame(t *testing.T) {
	suite.Slow(t)
	const trimmed = `,"from":0.5,"to":2.5,"audio_codec":"aac"`
	for name, row := range map[string]struct {
		in, format, options string
		hlg                 bool
		want                ffmpegtest.DynamicData
	}{
		"MKV":              {"in.mkv", "mkv", "", false, ffmpegtest.NumberedData("8.1", 0, 75)},
		"HLG in MOV":       {"in.mp4", "mov", "", true, ffmpegtest.NumberedData("8.4", 0, 75)},
		"trimmed MP4":      {"in.mkv", "mp4", trimmed, false, ffmpegtest.NumberedData("8.1", 13, 63)},
		"trimmed MKV":      {"in.mp4", "mkv", trimmed, false, ffmpegtest.NumberedData("8.1", 13, 63)},
		"a broadcast":      {"in.ts", "mkv", "", false, ffmpegtest.NumberedData("", 0, 75)},
		"trimmed TS":       {"in.ts", "mp4", trimmed, false, ffmpegtest.NumberedData("", 13, 63)},
		"a CRF each scene": {"in.mkv", "mkv", `,"per_scene":true,"crf":null`, false, ffmpegtest.NumberedData("8.1", 0, 75)},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "MKV", "trimmed MP4")
			t.Parallel()
			task := requested(t, ffmpegtest.DynamicFilm{HLG: row.hlg}.Make(t, row.in), row.format, "{"+keepingHEVC+row.options+"}")
			if row.hlg {
				row.want.Plus = ffmpegtest.ShownData(t, task.Input).Plus
			}
			if notes := convertDynamic(t, task); strings.Contains(notes, "dolby") || strings.Contains(notes, "hdr") {
				t.Errorf("got the notes %s", notes)
			}
			wantDynamic(t, task.Output, row.want)
			wantDynamic(t, splitDynamic(t, task), row.want)
		})
	}
}

func TestDynamicHDRThatBeginsLateInABroadcastSurvivesATrim(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	task := requested(t, ffmpegtest.DynamicFilm{}.Make(t, "in.ts"), "mkv", "{"+keepingHEVC+`,"from":2.5,"audio_codec":"aac"}`)
	for i := range task.Info.Streams {
		task.Info.Streams[i].HDR10Plus, task.Info.Streams[i].DolbyVision = false, false // as if its start had none
	}
	convertDynamic(t, task)
	wantDynamic(t, task.Output, ffmpegtest.NumberedData("", 63, 75))
}

// Phones cut a clip with an edit list, and their last frames may seem to be shown before they are decoded.
func TestDynamicHDROfAPhoneClipIsKept(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := ffmpegtest.DynamicFilm{HLG: true}
	cut := ffmpegtest.Make(t, "cut.mp4", "-ss", "2.4", "-i", film.Make(t, "in.mp4"), "-c", "copy", "-strict", "unofficial")
	for name, row := range map[string]struct {
		in         string
		from, to   int
		difference string
	}{
		"hidden frames": {cut, 60, 75, "its edit list hides 10 frames, which the result lacks"},
		"early frames":  {film.Make(t, "in.mp4", "-an", "-frames:v", "5", "-movflags", "+negative_cts_offsets"), 0, 5, ""},
	} {
		t.Run(name, func(t *testing.T) {
			task, r := requested(t, row.in, "mp4", "{"+keepingHEVC+"}"), ffmpegtest.Runner(t)
			convertDynamic(t, task)
			wantDynamic(t, task.Output, ffmpegtest.NumberedData("8.4", row.from, row.to))
			claim := proof.Claim{Made: ffmpegtest.Probe(t, r, task.Output), Visual: true}
			if got, err := New(r).Prove(t.Context(), task.Params, claim, nil); err != nil || got.Difference != row.difference {
				t.Errorf("got %+v and %v from the proof, want %q", got, err, row.difference)
			}
		})
	}
}

// This FFmpeg may not show the data of AV1, so the result is converted back.
func TestDynamicHDRSurvivesAV1(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	task := requested(t, ffmpegtest.DynamicFilm{}.Make(t, "in.mkv"), "mkv", `{"video_codec":"av1","preset":12,"hdr":"keep"}`)
	av1 := splitDynamic(t, task)
	if got := ffmpegtest.ShownData(t, av1).Record; got != "10.1" {
		t.Errorf("got the profile %s, want 10.1", got)
	}
	back := requested(t, av1, "mp4", "{"+keepingHEVC+"}")
	convertDynamic(t, back)
	wantDynamic(t, back.Output, ffmpegtest.NumberedData("8.1", 0, 75))
}

func TestDynamicHDRThatIsStoredOnlyWhereItChanges(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.DynamicFilm{Units: func(frame int) [2][]byte {
		if frame == 0 || frame == 25 {
			return ffmpegtest.NumberedUnits(frame)
		}
		return [2][]byte{1: mediatest.RPU{Compressed: true}.Unit()}
	}}.Make(t, "in.mkv")
	task := requested(t, in, "mkv", "{"+keepingHEVC+"}")
	r := ffmpegtest.Runner(t)
	x := ffmpegtest.Index(t, r, in, task.Info)
	_, err := New(r).Segment(t.Context(), task, x, media.Segment{From: 60, To: 75}, nil)
	if failure, ok := errors.AsType[*ffmpeg.Error](err); !ok || failure.Kind != ffmpeg.Starved {
		t.Errorf("got %v, want it to ask for a longer lead-in", err)
	}
	task.Findings.LongLeadIn = true
	got := ffmpegtest.ShownData(t, splitDynamic(t, task))
	want := slices.Concat(slices.Repeat([]int{0}, 20), slices.Repeat([]int{25}, 50)) // frames 20 to 24 may be decoded after 25
	if !slices.Equal(slices.Delete(got.Dolby, 20, 25), want) || !slices.Equal(slices.Delete(got.Plus, 20, 25), want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestDynamicHDRIsLeftOutWithItsRecord(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	hasNone := func(values []int) bool { return slices.Max(values) < 0 }
	task := requested(t, ffmpegtest.DynamicFilm{}.Make(t, "in.mkv"), "mkv", "{"+keepingHEVC+`,"fps":10}`)
	notes, got := convertDynamic(t, task), ffmpegtest.ShownData(t, task.Output)
	if got.Record != "" || !hasNone(got.Dolby) || !hasNone(got.Plus) || notes != "dolby_vision_missing hdr10_plus_missing" {
		t.Errorf("another frame rate: got %v and the notes %s", got, notes)
	}

	late := ffmpegtest.DynamicFilm{Units: func(frame int) (units [2][]byte) {
		if units = ffmpegtest.NumberedUnits(frame); frame < 60 {
			units[1] = nil
		}
		return units
	}}.Make(t, "in.mkv")
	task = requested(t, late, "mkv", "{"+keepingHEVC+"}")
	task.Findings.LongLeadIn = true
	got = ffmpegtest.ShownData(t, splitDynamic(t, task))
	if got.Record != "" || !hasNone(got.Dolby) || !slices.Equal(got.Plus, ffmpegtest.NumberedData("", 0, 75).Plus) {
		t.Errorf("some segments without Dolby Vision: got %v, want only HDR10+", got)
	}
}

func TestDynamicHDRHasTheBarsOfTheResult(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.DynamicFilm{Seconds: 1, Units: func(frame int) [2][]byte {
		return [2][]byte{1: mediatest.RPU{Number: frame, Bars: [4]int{2, 0, 4 + frame/20*10, 12}}.Unit()}
	}}.Make(t, "in.mkv")
	task := requested(t, in, "mp4", "{"+keepingHEVC+`,"crop":"8:8:0:0"}`)
	convertDynamic(t, task)
	for _, want := range []mediatest.RPU{{Number: 19, Bars: [4]int{2, 0, 0, 4}}, {Number: 20, Bars: [4]int{2, 0, 6, 4}}} {
		if !bytes.Contains(mediatest.Read(t, task.Output), want.Unit()) {
			t.Errorf("the result lacks %+v", want)
		}
	}
}

func layeredFilm(t *testing.T, layer string) string {
	return ffmpegtest.DynamicFilm{Record: media.DolbyRecord{Profile: 7, Level: 1, Base: 6}, Units: func(frame int) [2][]byte {
		enhancement := mediatest.HEVCUnit(63, bytes.Repeat([]byte("layer"), 100))
		return [2][]byte{mediatest.SEIUnit(mediatest.HDR10Plus(frame)), append(enhancement, mediatest.RPU{Number: frame, Layer: layer}.Unit()...)}
	}}.Make(t, "in.mkv")
}

func TestDynamicHDRLosesItsLayerWithANote(t *testing.T) {
	suite.Slow(t)
	const copied, allowed = `"video_codec":"copy","audio_codec":"copy"`, `,"drop_dolby_layer":true`
	for name, row := range map[string]struct{ layer, format, options, notes, difference string }{
		"minimal":       {"minimal", "mkv", keepingHEVC, "dolby_converted", ""},
		"full":          {"full", "mkv", keepingHEVC, "dolby_layer_missing", "the result lacks its full Dolby Vision enhancement layer"},
		"allowed":       {"full", "mkv", keepingHEVC + allowed, "dolby_layer_dropped", ""},
		"copied":        {"full", "mkv", copied + allowed, "dolby_layer_dropped", ""},
		"copied to MP4": {"minimal", "mp4", copied + allowed, "dolby_converted", ""},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "full", "copied")
			t.Parallel()
			task, r := requested(t, layeredFilm(t, row.layer), row.format, "{"+row.options+"}"), ffmpegtest.Runner(t)
			if notes := convertDynamic(t, task); notes != row.notes {
				t.Errorf("got the notes %s, want %s", notes, row.notes)
			}
			wantDynamic(t, task.Output, ffmpegtest.NumberedData("8.1", 0, 75))
			if data := mediatest.Read(t, task.Output); bytes.Contains(data, []byte("layerlayer")) || !bytes.Contains(data, mediatest.RPU{Number: 74}.Unit()) {
				t.Error("the result still refers to the layer, or has it")
			}
			claim := proof.Claim{Made: ffmpegtest.Probe(t, r, task.Output), Visual: true, Copied: task.Request.MustCopyVideo(),
				DropsLayer: task.Request.Video.DropDolbyLayer}
			if got, err := New(r).Prove(t.Context(), task.Params, claim, nil); err != nil || got.Difference != row.difference {
				t.Errorf("got %+v and %v from the proof, want %q", got, err, row.difference)
			}
		})
	}
}

func TestDynamicHDROfProfile5IsMarkedInACopy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	in := ffmpegtest.DynamicFilm{Seconds: 1, Record: media.DolbyRecord{Profile: 5, Level: 1}}.Make(t, "in.mkv")
	for _, format := range []string{"mp4", "mov"} {
		task := requested(t, in, format, `{"video_codec":"copy"}`)
		convertDynamic(t, task)
		data := mediatest.Read(t, task.Output)
		if !bytes.Contains(data, []byte("dvh1")) || !bytes.Contains(data, []byte("dvcC")) || bytes.Contains(data, []byte("hvc1")) {
			t.Errorf("the copy in %s is not marked dvh1", format)
		}
		wantDynamic(t, task.Output, ffmpegtest.NumberedData("5.0", 0, 25))
	}
}

func TestDynamicHDRKeepsItsRecordInACopyToQuickTime(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	task := requested(t, ffmpegtest.DynamicFilm{Seconds: 1, HLG: true}.Make(t, "in.mp4"), "mov", `{"video_codec":"copy"}`)
	if notes := convertDynamic(t, task); notes != "" {
		t.Errorf("got the notes %s", notes)
	}
	wantDynamic(t, task.Output, ffmpegtest.NumberedData("8.4", 0, 25))
}

func TestDynamicHDRIsProvedInSegments(t *testing.T) {
	suite.Slow(t)
	for name, options := range map[string]string{"HEVC": keepingHEVC, "AV1": `"video_codec":"av1","preset":10,"crf":10,"hdr":"keep"`} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "HEVC")
			t.Parallel()
			got, decoded := proveInPieces(t, requested(t, ffmpegtest.DynamicFilm{}.Make(t, "in.mkv"), "mkv", "{"+options+"}"), 30)
			if got.Score < visual.Limit || decoded >= 75 {
				t.Errorf("got %+v after %d frames, want it to pass without all of them", got, decoded)
			}
		})
	}
}

func TestDynamicHDRThatDiffersInOneFrameFailsTheProof(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r, task := ffmpegtest.Runner(t), requested(t, ffmpegtest.DynamicFilm{}.Make(t, "in.mkv"), "mkv", `{}`)
	wrong := func(kind int) func(int) [2][]byte {
		return func(frame int) (units [2][]byte) {
			if units = ffmpegtest.NumberedUnits(frame); frame == 70 {
				units[kind] = ffmpegtest.NumberedUnits(69)[kind]
			}
			return units
		}
	}
	for want, result := range map[string]ffmpegtest.DynamicFilm{
		"the frame at 2.8 s lacks its HDR10+ data in the result":       {Units: wrong(0)},
		"the frame at 2.8 s lacks its Dolby Vision data in the result": {Units: wrong(1)},
		`the result lacks the metadata "Dolby Vision record"`:          {Record: media.DolbyRecord{Profile: 8, Level: 1, Base: 4}},
	} {
		task.Output = result.Make(t, "out.mkv")
		got, err := New(r).Prove(t.Context(), task.Params, proof.Claim{Made: ffmpegtest.Probe(t, r, task.Output), Visual: true}, nil)
		if err != nil || got.Difference != want {
			t.Errorf("got %+v and %v, want %q", got, err, want)
		}
	}
}

// BenchmarkDynamicHDR reports the time that keeping the data takes, as a share of that of encoding a segment on one thread.
func BenchmarkDynamicHDR(b *testing.B) {
	r, in := ffmpegtest.Runner(b), ffmpegtest.DynamicFilm{Seconds: 10, Size: "1920x1080"}.Make(b, "in.mkv")
	task := requested(b, in, "mkv", `{"video_codec":"hevc","hdr":"keep","copy":"never"}`)
	task.Threads = 1
	e, x := New(r), ffmpegtest.Index(b, r, in, task.Info)
	a, err := e.begin(task)
	if err != nil {
		b.Fatal(err)
	}
	var encoding time.Duration
	encode := e.withDynamicData(func(ctx context.Context, a attempt, x media.Index, s media.Segment, progress func(ffmpeg.Progress)) (Report, error) {
		defer func(began time.Time) { encoding += time.Since(began) }(time.Now())
		return e.encodePart(ctx, a, x, s, progress)
	})
	for b.Loop() {
		if report, err := encode(b.Context(), a, x, media.Segment{To: 250}, nil); err != nil || !report.hasDolby {
			b.Fatalf("got %+v and %v, want Dolby Vision", report, err)
		}
	}
	b.ReportMetric(100*(b.Elapsed()-encoding).Seconds()/encoding.Seconds(), "%-of-encode")
}
