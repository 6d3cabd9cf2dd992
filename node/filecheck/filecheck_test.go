package filecheck

import (
	"bytes"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// Twelve seconds with a keyframe in each. Noise makes all seconds equally large.
const (
	video = "-f lavfi -i testsrc2=s=96x64:r=25:d=12,noise=alls=30:allf=t "
	audio = "-f lavfi -i anoisesrc=r=48000:d=12:seed=1 "
	film  = video + audio + "-g 25 -threads 1 "
	h264  = "-c:v libx264 -preset veryfast -crf 15 "
	hevc  = "-c:v libx265 -preset ultrafast -x265-params log-level=0 -crf 12 "
	vp9   = "-c:v libvpx-vp9 -deadline realtime -cpu-used 8 -b:v 1M "
	mpeg2 = "-c:v mpeg2video -bf 2 -q:v 2 "
	mpeg4 = "-c:v mpeg4 -q:v 2 "
)

// recipes has FFmpeg's arguments for the intact files.
var recipes = map[string]string{
	"h264.mkv":      film + h264 + "-c:a ac3",
	"h264.mp4":      film + h264 + "-movflags +faststart",
	"h264.ts":       film + h264 + "-c:a ac3",
	"h264.flv":      film + h264 + "-c:a aac",
	"fragments.mp4": film + h264 + "-movflags frag_keyframe+empty_moov",
	"open.mkv":      video + "-g 25 " + h264 + "-x264-params open-gop=1",
	"open.ts":       film + h264 + "-x264-params open-gop=1",
	"hevc.mkv":      film + hevc + "-c:a flac",
	"hevc.ts":       film + hevc,
	"vp9.webm":      video + "-g 25 " + vp9,
	"mpeg2.ts":      film + mpeg2,
	"mpeg2.vob":     film + mpeg2 + "-c:a ac3",
	"mpeg4.avi":     film + mpeg4 + "-c:a ac3",
	"wmv2.wmv":      film + "-c:v wmv2 -q:v 2",
	"tracks.mkv":    film + h264 + "-map 0 -map 1 -map 1 -c:a:0 aac -c:a:1 ac3",
	"song.mp3":      audio,
	"song.flac":     audio,
	"song.m4a":      audio + "-movflags +faststart",
	"song.ogg":      audio,
	"song.wav":      audio,
}

func intact(t *testing.T, name string) string {
	return ffmpegtest.Make(t, name, strings.Fields(recipes[name])...)
}

// A change damages a file. Places are in twelfths of its size, which are about its seconds.
type change func([]byte) []byte

func offset(b []byte, twelfths float64) int { return int(float64(len(b)) * twelfths / 12) }

func zeroed(from, to float64) change {
	return func(b []byte) []byte {
		clear(b[offset(b, from):offset(b, to)])
		return b
	}
}

func cutOff(at float64) change { return func(b []byte) []byte { return b[:offset(b, at)] } }

// cutBeforeSlice cuts an MP4 before a packet of H.264, which begins with its length and the type of a slice.
func cutBeforeSlice(b []byte) []byte {
	for at := offset(b, 9); ; at++ {
		if b[at] == 0 && b[at+1] == 0 && b[at+2] > 0 && b[at+4] == 0x41 {
			return b[:at]
		}
	}
}

func flipped(at float64, count int) change {
	return func(b []byte) []byte {
		for i := range count {
			b[offset(b, at)+i] ^= 0xff
		}
		return b
	}
}

// inAC3 flips a byte of a frame of mono AC-3 in the middle of a file.
func inAC3(b []byte) []byte {
	for at := len(b) / 2; ; at++ {
		if bytes.HasPrefix(b[at:], []byte{0x0b, 0x77}) && b[at+5] == 0x40 { // the sync word and the version
			b[at+200] ^= 0xff
			return b
		}
	}
}

func changed(t *testing.T, name string, c change) string {
	return mediatest.Write(t, name, c(mediatest.Read(t, intact(t, name))))
}

func check(t *testing.T, path string) api.CheckResult {
	t.Helper()
	result, err := Check(t.Context(), ffmpegtest.Runner(t), path, 2, func(float64) {})
	if err != nil {
		t.Fatalf("check: %v%s", err, ffmpegtest.Details(err))
	}
	return result
}

func TestCheckTellsWhereAndHowMuch(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, row := range []struct {
		name, what  string
		change      change
		want        api.CheckStatus
		at, missing float64 // seconds, to within a keyframe interval
	}{
		{"h264.mkv", "hole", zeroed(5, 8), api.FileDamaged, 5, 3.5},
		{"h264.mp4", "hole", zeroed(5, 8), api.FileDamaged, 5, 3.5},
		{"h264.ts", "hole", zeroed(5, 8), api.FileDamaged, 5, 3.5},
		{"mpeg2.vob", "hole", zeroed(5, 8), api.FileDamaged, 5, 3.5},
		{"mpeg4.avi", "hole", zeroed(5, 8), api.FileDamaged, 5, 3},
		{"song.mp3", "hole", zeroed(5, 8), api.FileDamaged, 5, 3},
		{"song.flac", "hole", zeroed(5, 8), api.FileDamaged, 5, 3},
		{"h264.mkv", "start", zeroed(0.03, 3), api.FileDamaged, 0, 3.5},
		{"vp9.webm", "start", zeroed(0.01, 3), api.FileDamaged, 0, 3.5},
		{"h264.mp4", "last second", zeroed(11.3, 11.31), api.FileDamaged, 11.3, 0},
		{"tracks.mkv", "second audio track", inAC3, api.FileDamaged, 6, 0},
		{"h264.mkv", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"h264.mkv", "cut at the end", cutOff(11.9), api.FileTruncated, 12, 0},
		{"h264.mp4", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"h264.mp4", "cut between packets", cutBeforeSlice, api.FileTruncated, 9, 3},
		{"h264.flv", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"mpeg4.avi", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"wmv2.wmv", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"song.flac", "cut", cutOff(9), api.FileTruncated, 9, 3},
		{"song.wav", "cut", cutOff(11), api.FileTruncated, 11, 1},
		{"h264.mp4", "unwritten end", zeroed(9, 12), api.FileTruncated, 9, 3},
		{"h264.ts", "unwritten end", zeroed(9, 12), api.FileTruncated, 9, 3},
	} {
		t.Run(row.name+" "+row.what, func(t *testing.T) {
			suite.LongExcept(t, "h264.mkv_cut", "tracks.mkv_second_audio_track", "h264.ts_hole")
			t.Parallel()
			got := check(t, changed(t, row.name, row.change))
			if got.Status != row.want || len(got.Damage) != 1 {
				t.Fatalf("got %+v, want %s in one place", got, row.want)
			}
			if part := got.Damage[0]; math.Abs(part.From-row.at) > 1.2 || math.Abs(part.Missing-row.missing) > 1 {
				t.Errorf("got %+v, want about %v s missing at %v s", part, row.missing, row.at)
			}
		})
	}
}

// complaints returns the errors that plain FFmpeg prints when it decodes a file.
func complaints(t *testing.T, path string) string {
	said, _ := ffmpegtest.Command(t, "-v", "error", "-i", path, "-map", "0:v?", "-map", "0:a?", "-f", "null", "-").CombinedOutput()
	ofNullMuxer := func(line string) bool {
		return strings.HasPrefix(line, "[null @") || strings.Contains(line, "Last message repeated")
	}
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(string(said))), ofNullMuxer), "")
}

func TestCheckFindsAllThatFFmpegFinds(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name := range recipes {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "mpeg4.avi")
			t.Parallel()
			if got := check(t, intact(t, name)); got.Status != api.FileIntact || got.Unchecked != nil {
				t.Errorf("without damage: got %+v, want all tracks intact", got)
			}

			chance := rand.New(rand.NewPCG(uint64(len(recipes[name])), 1))
			at := func() float64 { return 1.5 + 8*chance.Float64() }
			hole := at()
			changes := map[string]change{"a byte": flipped(at(), 1), "many bytes": flipped(at(), 400), "zeros": zeroed(hole, hole+0.1)}
			if !isRecording(name) {
				changes["cut"] = cutOff(at())
			}
			for what, c := range changes {
				path := changed(t, name, c)
				if got := check(t, path); !got.IsDamaged() {
					if said := complaints(t, path); said != "" {
						t.Errorf("%s: got %+v, want the damage that FFmpeg finds:\n%s", what, got, said)
					}
				}
			}
		})
	}
}

// isRecording reports whether a file may end anywhere.
func isRecording(name string) bool {
	return slices.Contains([]string{".ts", ".vob"}, filepath.Ext(name))
}

func TestCheckRaisesNoAlarmForRecordings(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	broadcast := func(b []byte) []byte { return b[len(b)/7/188*188 : len(b)*9/10] }
	copied := func(name, options string) func(*testing.T) string {
		return func(t *testing.T) string {
			path := filepath.Join(t.TempDir(), name)
			args := slices.Concat([]string{"-v", "error"}, strings.Fields(strings.Replace(options, "FILE", intact(t, name), 1)), []string{"-c", "copy", path})
			if said, err := ffmpegtest.Command(t, args...).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, said)
			}
			return path
		}
	}
	const betweenKeyframes, atKeyframe = "-i FILE -ss 1.2 -copyinkf", "-ss 3.5 -i FILE"
	const jump = `-vf setpts=PTS+gte(T\,6)*30/TB -af asetpts=PTS+gte(T\,6)*30/TB -bf 0 ` + ffmpeg.FPSModeFlag + " vfr"
	for name, file := range map[string]func(*testing.T) string{
		"broadcast in H.264":         func(t *testing.T) string { return changed(t, "h264.ts", broadcast) },
		"broadcast with open GOPs":   func(t *testing.T) string { return changed(t, "open.ts", broadcast) },
		"broadcast in HEVC":          func(t *testing.T) string { return changed(t, "hevc.ts", broadcast) },
		"broadcast in MPEG-2":        func(t *testing.T) string { return changed(t, "mpeg2.ts", broadcast) },
		"between keyframes in H.264": copied("open.mkv", betweenKeyframes),
		"between keyframes in MP4":   copied("h264.mp4", betweenKeyframes),
		"between keyframes in HEVC":  copied("hevc.mkv", betweenKeyframes),
		"between keyframes in VP9":   copied("vp9.webm", betweenKeyframes),
		"between keyframes in AVI":   copied("mpeg4.avi", betweenKeyframes),
		"leading pictures in H.264":  copied("open.mkv", atKeyframe),
		"leading pictures in HEVC":   copied("hevc.mkv", atKeyframe),
		"edit list":                  copied("h264.mp4", atKeyframe),
		"joined broadcasts": func(t *testing.T) string {
			return changed(t, "h264.ts", func(b []byte) []byte { return slices.Repeat(b, 2) })
		},
		"chained songs": func(t *testing.T) string {
			return changed(t, "song.ogg", func(b []byte) []byte { return slices.Repeat(b, 2) })
		},
		"jump of the clock": func(t *testing.T) string { return ffmpegtest.Make(t, "jump.ts", strings.Fields(film+h264+jump)...) },
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "broadcast_in_H.264", "between_keyframes_in_HEVC")
			t.Parallel()
			got := check(t, file(t))
			undecodable := strings.HasSuffix(name, "VP9") && got.Status == api.FileUnsupported // by FFmpeg 5
			if got.Status != api.FileIntact && !undecodable {
				t.Errorf("got %+v, want it intact", got)
			}
		})
	}
}

func TestCheckKnowsNothingIfFFmpegFails(t *testing.T) {
	t.Parallel()
	path := mediatest.Write(t, "song.wav", mediatest.Read(t, intact(t, "song.wav")))
	for name, script := range map[string]string{
		"it is stopped":       "kill -TERM $$",
		"it says nothing":     "exit 1",
		"the share goes away": "echo '[error] file: Stale file handle' >&2; exit 1",
	} {
		if got, err := Check(t.Context(), ffmpegtest.WithFFmpeg(t, script), path, 1, func(float64) {}); err == nil {
			t.Errorf("%s: got %+v, want an error", name, got)
		}
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if got, err := Check(t.Context(), ffmpegtest.Runner(t), path, 1, func(float64) {}); err == nil {
		t.Errorf("without the file: got %+v, want an error", got)
	}
}
