package stream

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/node/convert/check"
	"malla/node/convert/encode"
	"malla/node/convert/note"
	convertplan "malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/stream/transcode"
)

// maxSkew is how many seconds a beep may be off its flash.
const maxSkew = 0.05

// TestSyncOfABroadcast has a gap at a change to 5.1, and many small gaps at another sample rate.
func TestSyncOfABroadcast(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	c := newSyncCase(t, recording{container: "mkv", codec: "ac3", scenes: []scene{
		{seconds: 1.4, layout: "stereo", rate: 48000, size: "64x48", fps: 25},
		{seconds: 1.6, gap: 0.4, layout: "5.1", rate: 48000, size: "64x48", fps: 25},
		{seconds: 2, dropEvery: 5, layout: "stereo", rate: 32000, size: "64x48", fps: 25},
	}})
	c.convert(t, "wav", `{}`)
	c.song(t, transcode.MP3Frames)
}

// TestSyncOfAVI uses a low frame rate, at which video that is one frame late stands out.
func TestSyncOfAVI(t *testing.T) {
	suite.Slow(t)
	for _, container := range []string{"mkv", "ts"} {
		t.Run(container, func(t *testing.T) {
			suite.LongExcept(t, "mkv")
			t.Parallel()
			s := scene{seconds: 3, layout: "stereo", rate: 48000, size: "64x48", fps: 12}
			c := newSyncCase(t, recording{container: container, codec: "ac3", scenes: []scene{s, s}})
			for _, options := range []string{`{}`, `{"sample_rate":16000}`, `{"audio_codec":"ac3"}`, `{"from":1,"to":5.5}`} {
				c.convert(t, "avi", options)
			}
			c.split(t, "avi")
		})
	}
}

func TestSyncOfAVIWithLittleAudio(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, sound := range []string{"'if(between(t,1,1.2),0.5*sin(6283*t))':s=4000:d=2", "0:s=48000:d=0.02"} {
		c := syncCase{runner: ffmpegtest.Runner(t)}
		c.path = ffmpegtest.Make(t, "clip.mkv", "-f", "lavfi", "-i", "color=size=64x48:d=2", "-f", "lavfi", "-i", "aevalsrc="+sound, "-c:a", "pcm_s16le")
		var err error
		c.info, err = c.runner.Probe(t.Context(), c.path)
		succeeds(t, err)
		p := c.params(t, "avi", `{}`)
		_, err = encode.New(c.runner).Convert(t.Context(), p, nil)
		succeeds(t, err)
		if len(contents(t, ffmpegtest.Make(t, "audio.mp3", "-i", p.Output, "-vn", "-c", "copy", "-write_xing", "0", "-id3v2_version", "0"))) == 0 {
			t.Errorf("%s: got an empty audio track, want some samples", sound)
			continue
		}
		_, want := beepsIn(t, c.path, 0)
		_, got := beepsIn(t, p.Output, 0)
		coincide(t, "beeps of "+sound, got, want)
	}
}

// TestSyncOfRandomRecordings converts and streams recordings with gaps, overlaps, offsets, format
// changes and extra tracks in every way.
func TestSyncOfRandomRecordings(t *testing.T) {
	suite.Slow(t)
	for n := range 24 {
		t.Run(strconv.Itoa(n), func(t *testing.T) {
			suite.LongExcept(t, "1")
			t.Parallel()
			r := suite.Rand(t)
			c := newSyncCase(t, randomRecording(r))
			formats := []string{"mp4", "mkv", "mov", "webm", "avi"}
			if slices.ContainsFunc(c.scenes, func(s scene) bool { return s.fps != c.scenes[0].fps }) {
				formats[4] = "mp4" // AVI has one frame rate, so the flashes move by up to two frames
			}
			video := func() string { return oneOf(r, formats...) }
			audio := func() string { return oneOf(r, "mp3", "flac", "wav", "ogg", "m4a") }
			marks := c.marks()
			part := fmt.Sprintf(`{"from":%.1f,"to":%.1f}`, marks[0]+oneOf(r, -1.8, 0.6, 1.2), marks[len(marks)-2]+oneOf(r, 0.6, 1.2))
			for _, way := range [][3]string{
				{"encoded", video(), `{"copy":"never"` + oneOf(r, "", "", `,"channels":2`, `,"fps":25`, `,"loudness":-16`) + `}`},
				{"copied", oneOf(r, "mp4", "mkv"), `{}`},
				{"trimmed", video(), part},
				{"audio", audio(), `{}`},
				{"trimmed audio", audio(), part},
			} {
				t.Run(way[0], func(t *testing.T) { c.convert(t, way[1], way[2]) })
			}
			format, frames := oneOf(r, "mp4", "mkv", "webm"), oneOf(r, transcode.MP3Frames, transcode.AACFrames)
			t.Run("split", func(t *testing.T) { c.split(t, format) })
			t.Run("stream", c.stream)
			t.Run("MPEG-TS", c.streamInTS)
			t.Run("song", func(t *testing.T) { c.song(t, frames) })
		})
	}
}

// A syncCase is a recording that was written to a file.
type syncCase struct {
	recording
	runner *ffmpeg.Runner
	path   string
	info   media.Info
}

func newSyncCase(t *testing.T, rec recording) syncCase {
	t.Helper()
	t.Logf("%+v", rec)
	c := syncCase{recording: rec, runner: ffmpegtest.Runner(t), path: rec.write(t)}
	var err error
	c.info, err = c.runner.Probe(t.Context(), c.path)
	succeeds(t, err)
	return c
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if told := (*ffmpeg.Error)(nil); errors.As(err, &told) {
		t.Fatalf("%v\n%s", err, told.Log)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (c syncCase) params(t *testing.T, format, options string) encode.Task {
	t.Helper()
	t.Log(format, options)
	to, err := spec.NewRequest(format, []byte(options))
	succeeds(t, err)
	return encode.Task{Params: ffmpeg.Params{Input: c.path, Output: filepath.Join(t.TempDir(), "out."+format), Info: c.info, Threads: 1}, Request: to}
}

func (c syncCase) convert(t *testing.T, format, options string) {
	p := c.params(t, format, options)
	report, err := encode.New(c.runner).Convert(t.Context(), p, nil)
	succeeds(t, err)
	c.checkOutput(t, p, report)
}

// split converts the recording in two segments, if it can be cut.
func (c syncCase) split(t *testing.T, format string) {
	x, err := c.runner.Index(t.Context(), c.path, c.info)
	succeeds(t, err)
	if x.Unfit != "" {
		return
	}
	p := c.params(t, format, `{"copy":"never"}`)
	cut := x.Keys[len(x.Keys)/2].Picture
	join, part := encode.Join{Segments: []media.Segment{{To: cut}, {From: cut, To: len(x.Pictures)}}, Rest: p.Output + ".rest"}, p
	for i, s := range join.Segments {
		part.Output = fmt.Sprint(p.Output, i)
		_, err := encode.New(c.runner).Segment(t.Context(), part, x, s, nil)
		succeeds(t, err)
		join.Parts = append(join.Parts, part.Output)
	}
	part.Output = join.Rest
	_, err = encode.New(c.runner).Audio(t.Context(), part, nil)
	succeeds(t, err)
	report, err := encode.New(c.runner).Assemble(t.Context(), p, x, join, nil)
	succeeds(t, err)
	c.checkOutput(t, p, report)
}

func (c syncCase) checkOutput(t *testing.T, p encode.Task, report encode.Report) {
	made := report.Output
	if err := check.Output(convertplan.New(p.Request, c.info), made); err != nil {
		t.Error(err)
	}
	o := p.Request.Options
	sound, _ := made.Audio()
	surround := slices.ContainsFunc(c.scenes, func(s scene) bool { return s.layout == "5.1" })
	if surround && o.To == 0 && o.Channels == 0 && sound.Codec != "mp3" && sound.Channels != 6 {
		t.Errorf("got %d channels, want 6", sound.Channels)
	}
	if notes := strings.Join(note.Texts(report.Notes), " "); strings.Contains(notes, "layout") || strings.Contains(notes, "ends at") {
		t.Errorf("got the notes %q", notes)
	}
	want := shifted(slices.DeleteFunc(c.marks(), func(at float64) bool { return at < o.From || o.To != 0 && at > o.To }), -o.From)
	if made.Kind == media.Audio {
		if o.To == 0 { // it begins with the first sample
			want = shifted(want, -c.scenes[0].gap)
		}
		_, heard := beepsIn(t, p.Output, 0)
		keepsPace(t, "beeps", heard, want)
		return
	}
	seen := flashesIn(t, p.Output)
	keepsPace(t, "flashes", seen, want)
	for track := range len(c.info.Streams) - 1 {
		start, heard := beepsIn(t, p.Output, track)
		coincide(t, fmt.Sprint("beeps of track ", track), shifted(heard, start), seen)
		if !isCopied(report, track) && start > maxSkew {
			t.Errorf("track %d starts at %.3f s, want silence until then", track, start)
		}
	}
}

// isCopied reports whether an audio track was copied. It then starts as late as in the source.
func isCopied(report encode.Report, track int) bool {
	return report.Copied.Sound || slices.Contains(note.Texts(report.Notes), fmt.Sprintf("Audio track %d was copied without encoding.", track+1))
}

// stream plays each quality and audio track over HLS. The viewer seeks once.
func (c syncCase) stream(t *testing.T) {
	film, item, p := opened(t, c.path)
	sound := &audioMaker{Blobs: film.Blobs, FFmpeg: transcode.New(c.runner), Plan: film.Plan, Scratch: film.Scratch}
	play := func(m maker, track string) string {
		parts := []string{track + "/init.mp4"}
		for n := range p.clips() {
			parts = append(parts, fmt.Sprintf("%s/%d.m4s", track, n))
		}
		return joinedParts(t, m, item, parts)
	}
	var seen []float64
	for _, q := range p.qualities("") {
		flashes := flashesIn(t, play(film, q.name))
		if keepsPace(t, "flashes of "+q.name, flashes, c.marks()); seen != nil {
			coincide(t, "flashes of "+q.name, flashes, seen)
		}
		seen = flashes
	}
	if got, want := len(p.audioTracks()), len(c.info.Streams)-1; got != want {
		t.Errorf("got %d audio tracks, want %d", got, want)
	}
	for _, track := range p.audioTracks() {
		for _, name := range []string{audioName(track), audioName(track) + "s", audioName(track) + "d"} { // also in 5.1
			_, heard := beepsIn(t, play(sound, name), 0)
			coincide(t, "beeps of "+name, heard, seen)
		}
	}
}

// song plays the audio as music apps do.
func (c syncCase) song(t *testing.T, format transcode.FrameFormat) {
	m := &songMaker{Blobs: servedDisk{disk{c.path}}, FFmpeg: transcode.New(c.runner),
		Recall: func(state.Content) media.Info { return c.info }, Scratch: t.TempDir()}
	var parts []string
	for p := (part{track: songTracks[format] + "64", file: string(format)}); p.firstFrame() < framesOf(format, c.info); p.clip++ {
		parts = append(parts, p.String())
	}
	_, heard := beepsIn(t, joinedParts(t, m, state.Media{}, parts), 0)
	keepsPace(t, "beeps", heard, c.marks())
}

// joinedParts makes the parts, beginning in the middle, and returns a file with all of them in order.
func joinedParts(t *testing.T, m maker, item state.Media, parts []string) string {
	t.Helper()
	made := map[string][]byte{}
	for _, name := range slices.Concat(parts[len(parts)/2:], parts) {
		if made[name] != nil {
			continue
		}
		succeeds(t, m.make(t.Context(), item, name, func(name string, data []byte) error {
			if made[name] == nil {
				made[name] = data
			}
			return nil
		}))
	}
	var all []byte
	for _, name := range parts {
		all = append(all, made[name]...)
	}
	path := filepath.Join(t.TempDir(), filepath.Base(parts[0]))
	succeeds(t, os.WriteFile(path, all, 0o600))
	return path
}

func shifted(times []float64, by float64) (out []float64) {
	for _, at := range times {
		out = append(out, at+by)
	}
	return out
}

func coincide(t *testing.T, what string, got, want []float64) {
	t.Helper()
	if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) <= maxSkew }) {
		t.Errorf("%s: got %.3f, want %.3f", what, got, want)
	}
}

// keepsPace is like [coincide], but allows a common offset for the delays of two encoders.
func keepsPace(t *testing.T, what string, got, want []float64) {
	t.Helper()
	if len(got) > 0 {
		want = shifted(want, max(0, min(got[0]-want[0], 0.06)))
	}
	coincide(t, what, got, want)
}

// beepsIn returns the timestamp of a track's first sample, and the seconds from there to each beep.
// Like a player, it counts samples and ignores all other timestamps.
func beepsIn(t *testing.T, path string, track int) (start float64, beeps []float64) {
	t.Helper()
	const rate, loud = 8000, 1000 // a beep reaches only 1400 if both malla and this function mix it down from 5.1
	first, spec := filepath.Join(t.TempDir(), "first"), fmt.Sprint("0:a:", track)
	raw := contents(t, ffmpegtest.Make(t, "samples", "-copyts", "-i", path, "-map", spec, "-ar", "8000",
		"-avoid_negative_ts", "disabled", "-f", "framecrc", first,
		"-map", spec, "-ac", "1", "-ar", "8000", "-f", "s16le"))
	for line := range strings.Lines(string(contents(t, first))) {
		if _, err := fmt.Sscanf(line, "0, %f,", &start); err == nil {
			break
		}
	}
	last := -rate
	for i := range len(raw) / 2 {
		if int16(binary.LittleEndian.Uint16(raw[2*i:])) > loud {
			if i-last > rate/10 {
				beeps = append(beeps, float64(i)/rate)
			}
			last = i
		}
	}
	return start / rate, beeps
}

// flashesIn returns the timestamp of each flash.
func flashesIn(t *testing.T, path string) (flashes []float64) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-copyts", "-i", path, "-an",
		"-vf", "crop=8:8,signalstats,metadata=print:key=lavfi.signalstats.YAVG:value=128:function=greater:file=-", "-f", "null", "-").Output()
	succeeds(t, err)
	last := -1.0
	for line := range strings.Lines(string(out)) {
		if _, text, ok := strings.Cut(line, "pts_time:"); ok {
			at := media.Text(strings.TrimSpace(text)).Number()
			if at-last > 0.1 {
				flashes = append(flashes, at)
			}
			last = at
		}
	}
	return flashes
}

func TestSyncOfMP2ThatChangesItsSampleRate(t *testing.T) {
	suite.Long(t)
	for _, rates := range [][3]int{{48000, 32000, 48000}, {48000, 48000, 32000}, {32000, 48000, 44100}} {
		for _, second := range []string{"stereo", "mono"} {
			t.Run(fmt.Sprint(rates, second), func(t *testing.T) {
				t.Parallel()
				rec := recording{container: "ts", codec: "mp2", clock: map[string]float64{"stereo": 2, "mono": 5000}[second]}
				for i, layout := range []string{"stereo", second, "stereo"} {
					rec.scenes = append(rec.scenes, scene{seconds: 3, layout: layout, rate: rates[i], size: "64x48", fps: 25})
				}
				c := newSyncCase(t, rec)
				c.convert(t, "mkv", `{}`)
				c.convert(t, "wav", `{}`)
				c.convert(t, "mp4", `{"from":0.5,"to":8.6}`)
				c.convert(t, "wav", `{"from":3.5,"to":8.6}`)
				c.song(t, transcode.MP3Frames)
				c.stream(t)
			})
		}
	}
}

// The first frame at 32 kHz seems to lie after the end of the part.
func TestSyncOfTrimmedMP2ThatChangesItsSampleRate(t *testing.T) {
	suite.Slow(t)
	rec := recording{container: "ts", codec: "mp2", clock: 2}
	for _, rate := range []int{48000, 48000, 48000, 48000, 32000, 48000} {
		rec.scenes = append(rec.scenes, scene{seconds: 3, layout: "stereo", rate: rate, size: "64x48", fps: 25})
	}
	c := newSyncCase(t, rec)
	c.convert(t, "wav", `{"to":14.6}`)
	c.convert(t, "mp4", `{"from":9.5,"to":14.6,"copy":"never"}`)
}

func TestSyncOfATrimmedPartWithFewerChannels(t *testing.T) {
	suite.Long(t)
	for _, first := range []string{"stereo", "5.1"} {
		rec := recording{container: "mkv", codec: "ac3"}
		for _, layout := range []string{first, "mono", "mono"} {
			rec.scenes = append(rec.scenes, scene{seconds: 3, layout: layout, rate: 48000, size: "64x48", fps: 25})
		}
		c := newSyncCase(t, rec)
		for _, format := range []string{"ogg", "flac", "mp4"} {
			c.convert(t, format, `{"from":6.5,"to":8.6}`)
		}
	}
}

// Probing reports the last sample rate that it saw, and the decoder times the first frame with that.
func TestSyncOfMP2ThatStartsLateAtAnotherSampleRate(t *testing.T) {
	suite.Long(t)
	for _, rates := range [][2]int{{32000, 48000}, {48000, 32000}} {
		for _, late := range []float64{0.633, 0.3, 0.1} {
			t.Run(fmt.Sprint(rates, late), func(t *testing.T) {
				t.Parallel()
				c := newSyncCase(t, recording{container: "ts", codec: "mp2", clock: 2, extraTrack: true, scenes: []scene{
					{seconds: 3, gap: late, layout: "stereo", rate: rates[0], size: "64x48", fps: 25},
					{seconds: 3, gap: -0.4, layout: "stereo", rate: rates[1], size: "64x48", fps: 25},
				}})
				c.convert(t, "wav", `{}`)
				c.convert(t, "mkv", `{}`)
				c.song(t, transcode.MP3Frames)
			})
		}
	}
}

func TestSyncOfMP2WhoseSampleRateRisesNearTheEnd(t *testing.T) {
	suite.Slow(t)
	for _, layout := range []string{"stereo", "mono"} {
		t.Run(layout, func(t *testing.T) {
			suite.LongExcept(t, "stereo")
			t.Parallel()
			c := newSyncCase(t, recording{container: "mkv", codec: "mp2", scenes: []scene{
				{seconds: 9, layout: layout, rate: 32000, size: "64x48", fps: 25},
				{seconds: 6, gap: 4, layout: "stereo", rate: 48000, size: "64x48", fps: 25},
			}})
			for _, options := range []string{`{"to":14.6}`, `{"from":0.5,"to":14.6}`, `{"from":9.5,"to":14.6}`} {
				p := c.params(t, "wav", options)
				report, err := encode.New(c.runner).Convert(t.Context(), p, nil)
				succeeds(t, err)
				c.checkOutput(t, p, report)
				if sound, _ := report.Output.Audio(); sound.SampleRate != 48000 || sound.Channels != 2 {
					t.Errorf("got %d Hz and %d channels, want 48000 and 2", sound.SampleRate, sound.Channels)
				}
			}
		})
	}
}

func TestSyncOfMP2WithAGapAfterItsFirstFrame(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	frame := func(at, seconds, channels string) string {
		return ffmpegtest.Make(t, "part.ts", "-f", "lavfi", "-i", "aevalsrc='0.5*sin(6283*t)*between(t,1,1.2)':s=48000:d="+seconds, "-ac", channels,
			"-c:a", "mp2", "-output_ts_offset", at, "-muxdelay", "0", "-mpegts_flags", "initial_discontinuity")
	}
	parts := []string{frame("2", "0.01", "1"), frame("2.2", "2", "1"), frame("4.25", "2", "2")}
	c := syncCase{runner: ffmpegtest.Runner(t), path: ffmpegtest.Make(t, "gap.mka", "-i", "concat:"+strings.Join(parts, "|"), "-c", "copy")}
	var err error
	c.info, err = c.runner.Probe(t.Context(), c.path)
	succeeds(t, err)
	p := c.params(t, "wav", `{}`)
	_, err = encode.New(c.runner).Convert(t.Context(), p, nil)
	succeeds(t, err)
	_, heard := beepsIn(t, p.Output, 0)
	coincide(t, "beeps", heard, []float64{1.2, 3.25})
}
