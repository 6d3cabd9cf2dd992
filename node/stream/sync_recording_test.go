package stream

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
)

// A recording is a film with a flash and a beep one second before the end of each scene.
type recording struct {
	container, codec string
	clock            float64 // timestamp of its start
	lateVideo        float64 // seconds
	extraTrack       bool    // a second audio track, which has the beeps but no faults
	scenes           []scene
}

type scene struct {
	seconds      float64
	gap          float64 // seconds without audio at its start; negative: an overlap
	dropEvery    int     // one of so many audio packets is missing; 0: none
	layout, size string
	rate, fps    int
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func randomRecording(r *rand.Rand) recording {
	rec := recording{container: oneOf(r, "ts", "mkv", "mp4"), codec: oneOf(r, "aac", "aac", "ac3", "eac3"), extraTrack: r.IntN(3) == 0}
	broadcast := rec.container == "ts"
	if broadcast {
		rec.clock, rec.codec = oneOf(r, 2.0, 5000), oneOf(r, rec.codec, rec.codec, "mp2")
	}
	// Only transport streams repeat the format of AAC, and MP4 has one format for each track.
	audioChanges := r.IntN(3) > 0 && (broadcast || rec.container == "mkv" && rec.codec != "aac")
	videoChanges := r.IntN(2) > 0 && rec.container != "mp4"
	var s scene
	for i := range 3 + r.IntN(2) {
		if i == 0 || audioChanges {
			s.layout, s.rate = oneOf(r, "mono", "stereo", "stereo", "5.1"), oneOf(r, 48000, 48000, 44100, 32000)
			if rec.codec == "mp2" && s.layout == "5.1" {
				s.layout = "stereo"
			}
		}
		if i == 0 || videoChanges {
			s.size, s.fps = oneOf(r, "64x48", "96x54", "48x64"), oneOf(r, 25, 30, 50)
		}
		s.seconds, s.gap, s.dropEvery = 3, oneOf(r, 0, 0, float64(r.IntN(100))/1000, float64(r.IntN(1400))/1000), oneOf(r, 0, 0, 0, 5+r.IntN(10))
		switch n := r.IntN(8); {
		case i == 0:
		case n == 0:
			s.seconds, s.gap = 7, 4.5
		case n == 1:
			s.gap = -0.4
		}
		rec.scenes = append(rec.scenes, s)
	}
	if rec.scenes[0].gap == 0 {
		rec.lateVideo = oneOf(r, 0, 0, 0.6)
	}
	return rec
}

// marks returns the times of the flashes and beeps.
func (rec recording) marks() (all []float64) {
	end := 0.0
	for _, s := range rec.scenes {
		end += s.seconds
		all = append(all, end-1)
	}
	return all
}

// write encodes each scene on its own, joins the scenes with their timestamps, and returns the path.
func (rec recording) write(t *testing.T) string {
	t.Helper()
	const base = 10 // seconds, which keep all timestamps positive
	dir := t.TempDir()
	var args []string
	tracks := map[string][]string{}
	add := func(track, source string, start float64, codec ...string) {
		path := filepath.Join(dir, fmt.Sprint(track, len(tracks[track]), ".ts"))
		tracks[track] = append(tracks[track], path)
		label := fmt.Sprintf("[o%d]", len(args))
		args = append(append(args, "-filter_complex", source+label, "-map", label), codec...)
		args = append(args, "-threads", "1", "-output_ts_offset", fmt.Sprint(base+start), "-mpegts_copyts", "1", "-muxdelay", "0", "-mpegts_flags", "initial_discontinuity", path)
	}
	packet := cmp.Or(map[string]int{"aac": 1024, "mp2": 1152}[rec.codec], 1536)
	start, late, beeps := 0.0, rec.lateVideo, "0"
	for _, s := range rec.scenes {
		add("video", fmt.Sprintf("color=black:size=%s:rate=%d:duration=%g,drawbox=c=white:t=fill:enable='between(t-%g,-0.001,0.19)'", s.size, s.fps, s.seconds-late, s.seconds-1-late),
			start+late, "-c:v", "libx264", "-preset", "ultrafast", "-g", "25")
		mark := s.seconds - 1 - s.gap
		packets := int((s.seconds-s.gap)*float64(s.rate))/packet - 1 // the encoder adds one
		sound := fmt.Sprintf("aevalsrc='if(between(t-%g,0,0.2),0.5*sin(6283*t))':s=%d:n=%d,atrim=end_sample=%d,aformat=channel_layouts=%s", mark, s.rate, packet, packets*packet, s.layout)
		if s.dropEvery > 0 {
			sound += fmt.Sprintf(",aselect='mod(n+1,%d)+gt(t,%g)'", s.dropEvery, mark-0.2)
		}
		add("audio", sound, start+s.gap, "-c:a", rec.codec)
		start, late = start+s.seconds, 0
		beeps += fmt.Sprintf("+between(t-%g,0,0.2)", start-1)
	}
	order := []string{"video", "audio"}
	if rec.extraTrack {
		add("extra", fmt.Sprintf("aevalsrc='if(%s,0.5*sin(6283*t))':s=48000:d=%g", beeps, start), 0, "-c:a", "ac3")
		order = append(order, "extra")
	}
	ffmpegtest.Make(t, "unused.wav", append(args, "-filter_complex", "anullsrc=d=0.01[none]", "-map", "[none]")...)
	inputs, outputs := []string{"-copyts"}, []string{"-c", "copy"}
	for i, track := range order {
		inputs = append(inputs, "-itsoffset", fmt.Sprint(rec.clock-base), "-analyzeduration", "200000", "-i", "concat:"+strings.Join(tracks[track], "|"))
		outputs = append(outputs, "-map", fmt.Sprint(i))
	}
	if rec.container == "ts" {
		outputs = append(outputs, "-pes_payload_size", "0") // a timestamp for each packet that is not tiny
		if slices.ContainsFunc(rec.scenes, func(s scene) bool { return s.gap < 0 }) {
			outputs = append(outputs, "-muxdelay", "0") // and for those too, or the overlap would have none
		}
	}
	path := ffmpegtest.Make(t, "recording."+rec.container, append(inputs, outputs...)...)
	return path
}

func contents(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
