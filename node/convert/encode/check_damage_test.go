package encode

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// Twelve seconds with a keyframe in each. Noise makes all seconds equally large.
const (
	damageVideo = "-f lavfi -i testsrc2=s=96x64:r=25:d=12,noise=alls=30:allf=t "
	damageAudio = "-f lavfi -i anoisesrc=r=48000:d=12:seed=1 "
	damageFilm  = damageVideo + damageAudio + "-g 25 -threads 1 "
	damageH264  = "-c:v libx264 -preset veryfast -crf 15 "
	damageLive  = "-c:v libvpx -deadline realtime -b:v 1M -c:a libopus -live 1"
	damageDASH  = "-movflags frag_keyframe+empty_moov+global_sidx+dash"
	damageHEVC  = "-c:v libx265 -preset ultrafast -x265-params log-level=0 -crf 12 "
)

// zeroed returns the change that overwrites a range of a file, in twelfths of its size.
func zeroed(from, to float64) func([]byte) []byte {
	return func(b []byte) []byte {
		clear(b[int(float64(len(b))*from/12):int(float64(len(b))*to/12)])
		return b
	}
}

func cutOff(twelfths float64) func([]byte) []byte {
	return func(b []byte) []byte { return b[:int(float64(len(b))*twelfths/12)] }
}

// zeroedFragments overwrites the last third of a fragmented MP4, from the start of a fragment on.
func zeroedFragments(b []byte) []byte {
	from := len(b) * 15 / 24
	clear(b[from+bytes.Index(b[from:], []byte("moof"))-4:])
	return b
}

// zeroedBoxes returns the change that overwrites a fragmented MP4 from one moof box to another.
func zeroedBoxes(from, to int) func([]byte) []byte {
	return func(b []byte) []byte {
		starts := regexp.MustCompile("moof").FindAllIndex(b, -1)
		clear(b[starts[from][0]-4 : starts[to][0]-4])
		return b
	}
}

// garbled overwrites a few bytes in the middle of a file.
func garbled(b []byte) []byte {
	copy(b[len(b)/2:], bytes.Repeat([]byte{0xff, 0x55, 0x12}, 40))
	return b
}

// flawsWholeAndSplit converts a film in one piece and, if it can be cut, in segments. It returns the flaws of each.
func flawsWholeAndSplit(t *testing.T, in, format string, o spec.Options) map[string][]note.Note {
	t.Helper()
	r := ffmpegtest.Runner(t)
	task := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "whole"), Info: ffmpegtest.Probe(t, r, in), Threads: 1}}
	task.Request = spectest.To(format, o)
	whole, err := New(r).Convert(t.Context(), task, nil)
	if err != nil {
		t.Fatalf("convert: %v%s", err, ffmpegtest.Details(err))
	}

	reports := map[string]Report{"whole": whole}
	if o.Preset != "" && o.From == 0 {
		if split, ok := convertInThirds(t, r, task); ok {
			reports["split"] = split
		}
	}
	flaws := map[string][]note.Note{}
	for way, report := range reports {
		flaws[way] = slices.DeleteFunc(report.Notes, func(n note.Note) bool { return !note.IsFlaw(n.Code) })
	}
	return flaws
}

// convertInThirds does what the workers do. ok is false where they would convert in one piece.
func convertInThirds(t *testing.T, r *ffmpeg.Runner, task Task) (_ Report, ok bool) {
	x, err := r.Index(t.Context(), task.Input, task.Info)
	if x = x.ForSegments(task.Info.Container); err != nil || !x.CanSplit() {
		return Report{}, false
	}

	e, dir, keys := New(r), t.TempDir(), everyKey(x)
	j := Join{Rest: filepath.Join(dir, "rest")}
	var notes []note.Note
	for some := range slices.Chunk(keys, (len(keys)+2)/3) {
		s := some[0]
		s.To, task.Output, task.Findings.LongLeadIn = some[len(some)-1].To, filepath.Join(dir, fmt.Sprint(s.From)), true
		report, err := e.Segment(t.Context(), task, x, s, nil)
		if err != nil {
			return Report{}, false
		}
		j.Segments, j.Parts, j.Damage = append(j.Segments, s), append(j.Parts, task.Output), append(j.Damage, report.Damage...)
	}

	task.Output = j.Rest
	rest, err := e.Audio(t.Context(), task, nil)
	if err != nil {
		t.Fatalf("audio: %v%s", err, ffmpegtest.Details(err))
	}
	task.Output, j.Damage, notes = filepath.Join(dir, "joined"), append(j.Damage, rest.Damage...), rest.Notes
	report, err := e.Assemble(t.Context(), task, x, j, nil)
	report.Notes = note.Add(notes, report.Notes...)
	return report, err == nil
}

// clockJump moves the second half of a film by 30 seconds. With adverts, no frame depends on one from the other half, as
// where a part of a broadcast was cut out.
const (
	clockJump = `-vf setpts=PTS+gte(T\,6)*30/TB -af asetpts=PTS+gte(T\,6)*30/TB ` + ffmpeg.FPSModeFlag + " vfr"
	adverts   = clockJump + " -bf 0"
)

var quickly = spec.Options{Preset: "ultrafast"}

func TestDamageIsAFlawWithItsTimes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const skipped = ` -vf select=not(between(t\,4.99\,7.99)) -af aselect=not(between(t\,4.99\,7.99)) ` + ffmpeg.FPSModeFlag + " vfr"
	hole, twoHoles := zeroed(5, 8), func(b []byte) []byte { return zeroed(8, 10)(zeroed(1, 4)(b)) }
	fromFive, toEleven := spec.Options{Preset: "ultrafast", From: 5}, spec.Options{Preset: "ultrafast", To: 11}
	bitmaps := "-copyts -i " + mediatest.Write(t, "s.sup", whiteBoxPGS(11000, 11500)) + " " // FFmpeg reads ten seconds to open such a film
	for _, row := range []struct {
		name, args  string
		change      func([]byte) []byte
		o           spec.Options
		code        string
		at, missing float64 // seconds, to within a keyframe interval
		splits      bool
	}{
		{"hole.mkv", damageFilm + damageH264 + "-c:a ac3", hole, quickly, "part_missing", 5, 3.5, false},
		{"hole.mp4", damageFilm + damageH264, hole, quickly, "part_missing", 5, 3.5, false},
		{"hole.ts", damageFilm + damageH264 + "-c:a ac3", hole, quickly, "part_missing", 5, 3.5, true},
		{"hole.vob", damageFilm + "-c:v mpeg2video -q:v 2 -c:a ac3", hole, quickly, "part_missing", 5, 3.5, true},
		{"hole.avi", damageFilm + "-c:v mpeg4 -q:v 2 -c:a ac3", hole, quickly, "part_missing", 5, 3, false},
		{"whole frames.avi", damageFilm + "-c:v mjpeg -q:v 2 -c:a pcm_s16le", hole, quickly, "part_missing", 5, 3, false},
		{"end.avi", damageFilm + "-c:v mpeg4 -q:v 2 -c:a ac3", zeroed(9, 11.8), quickly, "part_missing", 9, 3, false},
		{"tracks.mp4", damageFilm + damageH264 + "-map 0 -map 1 -map 1 -map 1 -map 1", zeroed(2, 5), quickly, "part_missing", 2, 3.5, false},
		{"fragments.mp4", damageFilm + damageH264 + "-movflags frag_keyframe+empty_moov", zeroedFragments, quickly, "part_missing", 8, 4, true},
		{"indexed fragments.mp4", damageFilm + damageH264 + damageDASH, hole, quickly, "part_missing", 5, 3.5, false},
		{"skipped fragments.mp4", damageFilm + damageH264 + damageDASH, zeroedBoxes(5, 8), quickly, "part_missing", 5, 3, false},
		{"silent fragments.mp4", damageVideo + damageH264 + "-g 25 " + damageDASH, zeroedBoxes(5, 8), quickly, "part_missing", 5, 3, false},
		{"adverts, then zeros.ts", damageFilm + damageH264 + "-c:a ac3 " + adverts, zeroed(9, 12), toEleven, "part_missing", 9, 3, false},
		{"indexed end.mp4", damageFilm + damageH264 + damageDASH, zeroed(9, 12), quickly, "ends_early", 0, 0, false},
		{"recording.webm", damageFilm + damageLive, zeroed(9, 12), quickly, "part_missing", 9, 3, false},
		{"recording.flv", damageFilm + damageH264 + "-c:a aac -flvflags no_duration_filesize", zeroed(9, 12), quickly, "part_missing", 9, 3, false},
		{"end.flv", damageFilm + damageH264 + "-c:a aac", zeroed(9, 12), spec.Options{}, "ends_early", 0, 0, false},
		{"end.ogv", damageFilm + "-q:v 10", zeroed(9, 12), quickly, "part_missing", 9, 3, false},
		{"between adverts.ts", damageFilm + damageH264 + "-c:a ac3 " + adverts, zeroed(2, 4), quickly, "part_missing", 2, 2.5, false},
		{"after a hole.avi", damageFilm + "-c:v mjpeg -q:v 2 -c:a pcm_s16le", twoHoles, fromFive, "part_missing", 8, 2, false},
		{"copied.mov", damageFilm + "-c:v prores_ks -c:a pcm_s16le -ar 8000", hole, spec.Options{VideoCodec: "copy"}, "part_missing", 5, 3, false},
		{"hole.flv", damageFilm + damageH264 + "-c:a aac", hole, quickly, "part_missing", 5, 3.5, false},
		{"hole.wmv", damageFilm + "-c:v wmv2 -q:v 2", hole, quickly, "part_missing", 5, 3.5, false},
		{"hole.webm", damageFilm + "-c:v libvpx -deadline realtime -b:v 1M", hole, quickly, "part_missing", 5, 3.5, false},
		{"silent.mkv", damageVideo + damageH264 + "-g 25", hole, quickly, "part_missing", 5, 3.5, false},
		{"copied.mkv", damageFilm + damageH264 + "-c:a ac3", hole, spec.Options{}, "part_missing", 5, 3.5, false},
		{"copied.mp4", damageFilm + damageHEVC, hole, spec.Options{VideoCodec: "hevc"}, "part_missing", 5, 3.5, false},
		{"trimmed.mp4", damageFilm + damageH264, hole, spec.Options{Preset: "ultrafast", From: 3, To: 11}, "part_missing", 5, 3.5, false},
		{"start.mkv", damageFilm + damageH264 + "-c:a ac3", zeroed(0.03, 3), quickly, "part_missing", 0, 3.5, false},
		{"start.mp4", damageFilm + damageH264, zeroed(0.002, 3), quickly, "part_missing", 0, 3.5, false},
		{"end.mkv", damageFilm + damageH264 + "-c:a ac3", zeroed(9, 12), quickly, "ends_early", 0, 0, false},
		{"end.mp4", damageFilm + damageH264 + "-movflags +faststart", zeroed(9, 12), quickly, "ends_early", 0, 0, false},
		{"end.ts", damageFilm + damageH264 + "-c:a ac3", zeroed(9, 12), quickly, "part_missing", 9, 3, true},
		{"silent end.vob", damageVideo + "-c:v mpeg2video -q:v 2", zeroed(9, 12), quickly, "part_missing", 9, 3, true},
		{"cut.avi", damageFilm + "-c:v mpeg4 -q:v 2 -c:a ac3", cutOff(8), quickly, "part_missing", 8, 4, false},
		{"cut.wmv", damageFilm + "-c:v wmv2 -q:v 2", cutOff(8), quickly, "part_missing", 8, 4, true},
		{"cut.wav", damageAudio, cutOff(8), spec.Options{}, "part_missing", 8, 4, false},
		{"cut.mp4", damageFilm + damageH264 + "-movflags +faststart", cutOff(9), quickly, "ends_early", 0, 0, false},
		{"early.mkv", bitmaps + damageFilm + damageH264 + "-c:s copy -map 1 -map 2 -map 0", hole, quickly, "part_missing", 5, 3.5, false},
		{"early end.mkv", bitmaps + damageFilm + damageH264 + "-c:s copy -map 1 -map 2 -map 0", cutOff(3), quickly, "ends_early", 0, 0, false},
		{"garbled.mp4", damageVideo + "-c:v mpeg4 -q:v 2 -g 25", garbled, quickly, "decoding_errors", 6, 0, true},
		{"garbled.ts", damageVideo + "-c:v mpeg2video -q:v 2 -g 25", garbled, quickly, "decoding_errors", 6, 0, true},
		{"skipped.mkv", damageFilm + damageH264 + "-c:a ac3" + skipped, nil, quickly, "part_missing", 5, 3, true},
		{"skipped.mp4", damageFilm + damageH264 + skipped, nil, quickly, "part_missing", 5, 3, true},
		{"skipped.ts", damageFilm + damageH264 + skipped, nil, quickly, "part_missing", 5, 3, true},
		{"hole.mp3", damageAudio, hole, spec.Options{}, "part_missing", 5, 3, false},
		{"hole.flac", damageAudio, hole, spec.Options{}, "part_missing", 5, 3, false},
		{"hole.m4a", damageAudio, hole, spec.Options{}, "part_missing", 5, 3, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "hole.mkv", "garbled.mp4")
			t.Parallel()
			in, format := ffmpegtest.Make(t, row.name, strings.Fields(row.args)...), "mkv"
			if row.change != nil {
				in = mediatest.Write(t, row.name, row.change(mediatest.Read(t, in)))
			}
			if row.args == damageAudio {
				format = "wav"
			}

			all := flawsWholeAndSplit(t, in, format, row.o)
			if _, split := all["split"]; row.splits && !split {
				t.Error("the film was not split")
			}
			for way, flaws := range all {
				found := slices.DeleteFunc(slices.Clone(flaws), func(n note.Note) bool { return !strings.Contains(n.Text, "damaged") })
				if len(found) != 1 || found[0].Code != row.code {
					t.Errorf("%s: got %q, want one note about damage, with the code %s", way, note.Texts(flaws), row.code)
					continue
				}
				var at, missing float64
				fmt.Sscanf(found[0].Args["at"], "0:%f", &at)
				fmt.Sscan(found[0].Args["seconds"], &missing)
				if math.Abs(at-row.at) > 1 || math.Abs(missing-row.missing) > 1 {
					t.Errorf("%s: got %q, want about %v s at %v s", way, found[0].Text, row.missing, row.at)
				}
			}
		})
	}
}

func TestDamageAfterAHoleHasTheTimeOfTheOriginal(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	twoHoles := func(b []byte) []byte { return zeroed(9, 10)(zeroed(2, 6)(b)) }
	for name, codecs := range map[string]string{"in.ts": damageH264 + "-c:a ac3", "in.avi": "-c:v mjpeg -q:v 2 -c:a pcm_s16le"} {
		t.Run(name, func(t *testing.T) {
			film := strings.ReplaceAll(damageFilm, "d=12", "d=36") + codecs // the first hole is so long that FFmpeg closes it
			in := mediatest.Write(t, name, twoHoles(mediatest.Read(t, ffmpegtest.Make(t, name, strings.Fields(film)...))))
			for way, flaws := range flawsWholeAndSplit(t, in, "mkv", quickly) {
				var got []int
				for _, flaw := range flaws {
					var at, missing float64
					fmt.Sscanf(flaw.Args["at"], "0:%f", &at)
					fmt.Sscan(flaw.Args["seconds"], &missing)
					got = append(got, int(math.Round(at/3)), int(math.Round(missing/3))) // in twelfths
				}
				if !slices.Equal(got, []int{2, 4, 9, 1}) {
					t.Errorf("%s: got %q, want 12 s at 0:06 and 3 s at 0:27", way, note.Texts(flaws))
				}
			}
		})
	}
}

func TestDamageByAJumpOfTheClockCostsNoFrames(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, row := range map[string]struct{ args, codes string }{"cut": {adverts, ""}, "reordered": {clockJump, "part_missing"}} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "reordered")
			in := ffmpegtest.Make(t, "in.ts", strings.Fields(damageFilm+damageH264+"-c:a ac3 "+row.args)...)
			r, out := ffmpegtest.Runner(t), filepath.Join(t.TempDir(), "out.mkv")
			task := Task{Params: ffmpeg.Params{Input: in, Output: out, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To("mkv", quickly)}
			report, err := New(r).Convert(t.Context(), task, nil)
			if err != nil {
				t.Fatalf("convert: %v%s", err, ffmpegtest.Details(err))
			}

			flaws := slices.DeleteFunc(codesOf(report.Notes), func(code string) bool { return !note.IsFlaw(code) })
			frames := len(ffmpegtest.Index(t, r, out, report.Output).Pictures)
			if got := strings.Join(flaws, " "); frames != 300 || got != row.codes {
				t.Errorf("got %d frames and the flaws %q, want 300 and %q", frames, got, row.codes)
			}
		})
	}
}

func TestDamageDoesNotCostTheAudioItsCodec(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film := mediatest.Read(t, ffmpegtest.Make(t, "in.mkv", strings.Fields(damageFilm+damageH264+"-c:a ac3")...))
	avi := mediatest.Read(t, ffmpegtest.Make(t, "in.avi", strings.Fields(damageFilm+"-c:v mpeg4 -q:v 2 -c:a ac3")...))
	for in, want := range map[string]string{
		mediatest.Write(t, "hole.mkv", zeroed(5, 8)(slices.Clone(film))): "part_missing",
		mediatest.Write(t, "cut.mkv", cutOff(9)(film)):                   "ends_early",
		mediatest.Write(t, "hole.avi", zeroed(5, 8)(avi)):                "part_missing",
	} {
		report, _, codes, err := notesOf(t, ffmpegtest.Runner(t), in, "mkv", spec.Options{Preset: "ultrafast", Preserve: spec.On})
		if err != nil || codes != want || !report.Copied.Sound {
			t.Errorf("got %q and %v, want a copy of the audio, and only the flaw %s", note.Texts(report.Notes), err, want)
		}
	}
}

// withDuration returns the change that gives a Matroska film of 12 seconds another duration in its header and its tags.
func withDuration(seconds int) func([]byte) []byte {
	return func(b []byte) []byte {
		binary.BigEndian.PutUint64(b[bytes.Index(b, []byte{0x44, 0x89, 0x88})+3:], math.Float64bits(float64(1000*seconds)))
		return bytes.ReplaceAll(b, []byte("00:00:12."), fmt.Appendf(nil, "00:00:%02d.", seconds))
	}
}

func TestDamageIsNotSeenInIntactFilms(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const pause = `-vf select=not(between(t\,4\,8)) ` + ffmpeg.FPSModeFlag + " vfr "
	late := "-i " + mediatest.Write(t, "late.srt", []byte("1\n00:00:11,000 --> 00:00:16,000\nThe end\n")) + " "
	padded := func(b []byte) []byte { return append(b, make([]byte, len(b))...) }
	withoutTags := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("DURATION"), []byte("SOME_TAG")) }
	for _, row := range []struct {
		name, args string
		change     func([]byte) []byte
		o          spec.Options
	}{
		{"long header.mkv", damageFilm + damageH264 + "-write_crc32 0", withDuration(20), quickly},
		{"long header, copied.mkv", damageFilm + damageH264 + "-write_crc32 0", withDuration(20), spec.Options{}},
		{"late subtitle.mkv", late + damageFilm + damageH264 + "-write_crc32 0", withoutTags, spec.Options{Preset: "ultrafast", SubtitleLanguages: "none"}},
		{"late subtitle, kept.mkv", late + damageFilm + damageH264 + "-write_crc32 0", withoutTags, quickly},
		{"still picture.mkv", damageFilm + damageH264 + pause, nil, quickly},
		{"silent still picture.mp4", damageVideo + damageH264 + pause + "-g 25", nil, quickly},
		{"slides.mkv", damageFilm + damageH264 + "-r 1 -ar 8000 -c:a flac -frame_size 8192", nil, quickly},
		{"padded.avi", damageFilm + "-c:v mpeg4 -c:a ac3", padded, quickly},
		{"padded.mp4", damageFilm + damageH264 + "-movflags frag_keyframe+empty_moov", padded, quickly},
		{"recording.webm", damageFilm + damageLive, nil, quickly},
		{"stopped without adverts.ts", damageFilm + damageH264 + "-c:a ac3 " + adverts, cutOff(11.53), quickly},
		{"broadcast.ts", damageFilm + damageH264 + "-c:a ac3", func(b []byte) []byte { return b[len(b)/7/188*188 : len(b)*9/10] }, quickly},
		{"broadcast in MPEG-2.ts", damageFilm + "-c:v mpeg2video -bf 2 -q:v 2", func(b []byte) []byte { return b[len(b)/7 : len(b)*9/10] }, quickly},
		{"without adverts.ts", damageFilm + damageH264 + "-c:a ac3 " + adverts, nil, spec.Options{Preset: "ultrafast", Preserve: spec.On}},
		{"joined.ts", damageFilm + damageH264 + "-c:a ac3", func(b []byte) []byte { return slices.Repeat(b, 2) }, quickly},
		{"damage outside the range.mp4", damageFilm + damageH264, zeroed(8, 10), spec.Options{Preset: "ultrafast", From: 1, To: 6}},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "late subtitle.mkv")
			t.Parallel()
			in := ffmpegtest.Make(t, row.name, strings.Fields(row.args)...)
			if row.change != nil {
				in = mediatest.Write(t, row.name, row.change(mediatest.Read(t, in)))
			}
			all := flawsWholeAndSplit(t, in, "mkv", row.o)
			for way, flaws := range all {
				if len(flaws) > 0 {
					t.Errorf("%s: got %q, want no flaws", way, note.Texts(flaws))
				}
			}
		})
	}
}

func TestDamageIsNotSeenInTheLinesOfLibraries(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const chatter = "set_mempolicy: Operation not permitted\nlibva error: /usr/lib/iHD_drv_video.so init failed\nFontconfig error: Invalid cache"
	r := ffmpegtest.WithFFmpeg(t, fmt.Sprintf("echo '%s' >&2; exec %s \"$@\"", chatter, ffmpegtest.Installed(t).FFmpeg))
	film := mediatest.Read(t, ffmpegtest.Make(t, "in.mkv", strings.Fields(damageVideo+damageH264+"-write_crc32 0")...))
	for _, seconds := range []int{6, 20} {
		report, _, codes, err := notesOf(t, r, mediatest.Write(t, "in.mkv", withDuration(seconds)(slices.Clone(film))), "mkv", quickly)
		if err != nil || codes != "" || ffmpeg.VideoErrors(report.Log) != "" {
			t.Errorf("a header with %d s: got %q, %v and the log %q, want no sign of damage", seconds, codes, err, report.Log)
		}
	}
}
