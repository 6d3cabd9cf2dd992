package encode

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/matroska"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// Sounds of four seconds.
const (
	tones  = "aevalsrc=0.3*sin(2*PI*440*t)+0.1*sin(2*PI*(900+300*t)*t):s=48000:d=4"
	noise  = "anoisesrc=c=pink:r=48000:a=0.3:d=4:seed=1"
	clicks = "aevalsrc='0.6*sin(2*PI*3000*t)*exp(-300*mod(t,0.07))+0.05*sin(2*PI*200*t)':s=48000:d=4"

	asSurround = ",pan=5.1(side)|c0=c0|c1=0.8*c0|c2=0.6*c0|c3=0*c0|c4=0.4*c0|c5=0.2*c0"
)

// soundCuts are the frames at which tracks are cut: within the warm-up, and after it.
var soundCuts = []int{0, 30, 97, 150, 0}

// filmWithSound returns a Matroska film with a tiny picture.
func filmWithSound(t *testing.T, sound, args string) string {
	t.Helper()
	return ffmpegtest.Make(t, "in.mkv", slices.Concat(strings.Fields("-f lavfi -i color=s=32x32:r=5:d=4 -f lavfi -i"), []string{sound},
		strings.Fields("-c:v libx264 -preset ultrafast -strict -2 "+args))...)
}

func audioTask(t *testing.T, r *ffmpeg.Runner, in, format string, o spec.Options) Task {
	t.Helper()
	return Task{Params: ffmpeg.Params{Input: in, Info: ffmpegtest.Probe(t, r, in), Threads: 1}, Request: spectest.To(format, o)}
}

// withExtract returns the task with an extract as its input.
func withExtract(t *testing.T, task Task) Task {
	t.Helper()
	var extract bytes.Buffer
	file := mediatest.Read(t, task.Input)
	if err := matroska.WriteExtract(&extract, bytes.NewReader(file), int64(len(file))); err != nil {
		t.Fatal(err)
	}
	if p := plan.New(task.Request, task.Info); !p.ReadsExtract() || p.Size().Extract() < int64(extract.Len()) {
		t.Fatalf("got %t and %d bytes, want a plan that reads an extract of %d", p.ReadsExtract(), p.Size().Extract(), extract.Len())
	}
	task.Input = mediatest.Write(t, "extract", extract.Bytes())
	return task
}

// withPieces returns the task with pieces of all encoded tracks.
func withPieces(t *testing.T, r *ffmpeg.Runner, task Task, cuts []int) Task {
	t.Helper()
	return withPiecesFrom(t, r, task, cuts, func() io.ReadCloser { return nil })
}

// withStreamedPieces is like withPieces, but FFmpeg gets the input through a pipe.
func withStreamedPieces(t *testing.T, r *ffmpeg.Runner, task Task, cuts []int) Task {
	t.Helper()
	return withPiecesFrom(t, r, task, cuts, func() io.ReadCloser { return io.NopCloser(bytes.NewReader(mediatest.Read(t, task.Input))) })
}

func withPiecesFrom(t *testing.T, r *ffmpeg.Runner, task Task, cuts []int, stream func() io.ReadCloser) Task {
	t.Helper()
	for _, sound := range plan.New(task.Request, task.Info).Tracks.EncodedSounds() {
		for i := range len(cuts) - 1 {
			piece := plan.SoundPiece{Track: sound.Index, From: cuts[i], To: cuts[i+1]}
			task.Output = filepath.Join(t.TempDir(), "piece")
			one := task
			one.Stream = stream()
			if report, err := New(r).Sound(t.Context(), one, piece, nil); err != nil || report.Bytes == 0 {
				t.Fatalf("piece %+v: got %d bytes, %v%s", piece, report.Bytes, err, ffmpegtest.Details(err))
			}
			wantOnlyOutput(t, task.Output)
			task.Sounds = append(task.Sounds, SoundFile{piece, task.Output})
		}
	}
	return task
}

func wantOnlyOutput(t *testing.T, output string) {
	t.Helper()
	if left, _ := os.ReadDir(filepath.Dir(output)); len(left) != 1 {
		t.Errorf("got the files %v, want only the output", left)
	}
}

// audioOf runs [Encoder.Audio], and returns its output.
func audioOf(t *testing.T, r *ffmpeg.Runner, task Task) (string, Report) {
	t.Helper()
	task.Output = filepath.Join(t.TempDir(), "rest")
	report, err := New(r).Audio(t.Context(), task, nil)
	if err != nil {
		t.Fatalf("%v%s", err, ffmpegtest.Details(err))
	}
	wantOnlyOutput(t, task.Output)
	return task.Output, report
}

var sizeFields = regexp.MustCompile(`\|(max_bit_rate|bit_rate|size|filename)=[^|\n]*`)

// listing returns what ffprobe says about a file and its packets, by stream, except for sizes.
func listing(t *testing.T, path, packetFields string) []string {
	t.Helper()
	out, err := exec.Command(ffmpegtest.Installed(t).FFprobe, "-v", "error", "-of", "compact", "-show_data_hash", "crc32", "-show_streams",
		"-show_format", "-show_chapters", "-show_entries", "packet=stream_index,pts,dts,duration,flags"+packetFields, path).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	lines := strings.Split(sizeFields.ReplaceAllString(string(out), ""), "\n")
	slices.Sort(lines)
	return lines
}

// wantSameAudio compares the results of two tasks, and returns their paths.
func wantSameAudio(t *testing.T, r *ffmpeg.Runner, plain, other Task, joined int) (string, string) {
	t.Helper()
	want, wantReport := audioOf(t, r, plain)
	got, report := audioOf(t, r, other)
	if report.JoinedSounds != joined {
		t.Errorf("got %d joined tracks, want %d", report.JoinedSounds, joined)
	}
	if a, b := note.Texts(report.Notes), note.Texts(wantReport.Notes); !slices.Equal(a, b) || report.Copied != wantReport.Copied {
		t.Errorf("got the notes %q, want %q", a, b)
	}
	if (report.Log == "") != (wantReport.Log == "") {
		t.Errorf("got the log %q, want %q", report.Log, wantReport.Log)
	}
	fields := ",data_hash"
	if joined > 0 {
		fields = ""
	}
	a, b := listing(t, got, fields), listing(t, want, fields)
	only := func(these, others []string) string {
		these = slices.DeleteFunc(slices.Clone(these), func(line string) bool { return slices.Contains(others, line) })
		return strings.Join(these[:min(8, len(these))], "\n")
	}
	if !slices.Equal(a, b) {
		t.Fatalf("got\n%s\nwant\n%s", only(a, b), only(b, a))
	}
	return want, got
}

// frameErrors returns the root mean square of the difference between two sounds, for each AAC frame.
func frameErrors(a, b [][]float64) (all []float64) {
	for at := 0; at+aacFrame <= min(len(a[0]), len(b[0])); at += aacFrame {
		sum := 0.0
		for c := range a {
			for i := at; i < at+aacFrame; i++ {
				sum += (a[c][i] - b[c][i]) * (a[c][i] - b[c][i])
			}
		}
		all = append(all, math.Sqrt(sum/float64(aacFrame*len(a))))
	}
	return all
}

// delay returns by how many samples an output follows its source. Containers differ in what they hide of the encoder's delay.
func delay(source, output []float64) (best int) {
	const from, length = 100_000, 8192
	least := math.Inf(1)
	for lag := -aacFrame; lag <= 2*aacFrame; lag++ {
		sum := 0.0
		for i := from; i < from+length; i++ {
			sum += math.Abs(source[i] - output[i+lag])
		}
		if sum < least {
			best, least = lag, sum
		}
	}
	return best
}

// wantCleanJoins compares both outputs with what the encoder was given.
func wantCleanJoins(t *testing.T, r *ffmpeg.Runner, task Task, whole, joined string) {
	t.Helper()
	a := newAttempt(task).withoutVideo()
	sound := a.tracks.Sounds()[0]
	channels := a.plan.Audio.ChannelsOf(sound)
	samples := func(path, filter string) [][]float64 { // asetrate keeps them from being resampled
		return ffmpegtest.ChannelsIn(t, ffmpegtest.Make(t, "a.wav", "-i", path, "-vn", "-af", filter+"asetrate=48000", "-c:a", "pcm_f32le"), channels)
	}
	source := samples(task.Input, audioFilter(a, sound)+"aformat=sample_rates="+strconv.Itoa(a.plan.Audio.SampleRateOf(sound))+",")
	one, many := samples(whole, ""), samples(joined, "")
	if len(one[0]) != len(many[0]) {
		t.Fatalf("got %d samples, want %d", len(many[0]), len(one[0]))
	}
	const inaudible = 3e-4 // -70 dB
	lag := delay(source[0], one[0])
	for c := range source {
		source[c], one[c], many[c] = source[c][max(0, -lag):], one[c][max(0, lag):], many[c][max(0, lag):]
	}
	usual, got := frameErrors(source, one), frameErrors(source, many)
	for _, cut := range soundCuts[1 : len(soundCuts)-1] {
		near, around := slices.Max(got[cut-3:cut+2]), slices.Max(usual[cut-12:cut+12])
		if near > 1.3*around+inaudible {
			t.Errorf("frame %d: got an error of %.5f, want about %.5f at most", cut, near, around)
		}
	}
	if a, b := slices.Max(got), slices.Max(usual); a > 1.3*b || b > 0.1 {
		t.Errorf("got an error of up to %.5f, and %.5f in one piece, want both alike and small", a, b)
	}
}

func TestSoundPiecesJoinToTheSample(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, row := range []struct {
		name, sound, args, format string
		o                         spec.Options
	}{
		{name: "tones in AC-3", sound: tones + asSurround, args: "-c:a ac3", format: "mp4"},
		{name: "clicks in DTS", sound: clicks + asSurround, args: "-c:a dca", format: "mkv"},
		{name: "tones in TrueHD", sound: tones + asSurround, args: "-c:a truehd", format: "mov"},
		{name: "noise in FLAC", sound: noise, args: "-c:a flac", format: "mp4"},
		{name: "clicks at 44.1 kHz", sound: clicks, args: "-c:a flac -ar 44100", format: "mkv"},
		{name: "a gap", sound: tones, args: `-af aselect=not(between(t\,1\,1.5)) -c:a ac3`, format: "mp4"},
		{name: "a late start", sound: tones, args: "-af asetpts=PTS+0.7/TB -c:a ac3", format: "mp4"},
		{name: "a slightly late start", sound: tones, args: "-af asetpts=PTS+0.013/TB -c:a flac", format: "mp4"},
		{name: "resampling", sound: tones, args: "-c:a ac3", format: "mp4", o: spec.Options{SampleRate: 44100}},
		{name: "a downmix", sound: clicks + asSurround, args: "-c:a eac3", format: "mp4", o: spec.Options{Channels: 2}},
		{name: "Opus", sound: tones, args: "-c:a libopus", format: "mp4"},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "tones_in_AC-3", "clicks_at_44.1_kHz")
			t.Parallel()
			row.o.Copy = spec.CopyNever
			task := audioTask(t, r, filmWithSound(t, row.sound, row.args), row.format, row.o)
			pieces := withPieces(t, r, withExtract(t, task), soundCuts)
			whole, joined := wantSameAudio(t, r, task, pieces, 1)
			wantCleanJoins(t, r, task, whole, joined)
			for i, streamed := range withStreamedPieces(t, r, withExtract(t, task), soundCuts[2:]).Sounds {
				if got, want := framesOf(t, streamed), framesOf(t, pieces.Sounds[2+i]); !bytes.Equal(got, want) {
					t.Errorf("%+v: got %d other bytes from a stream, want the %d from a file", streamed.SoundPiece, len(got), len(want))
				}
			}
		})
	}
}

// framesOf returns a piece without its headers, which have random numbers.
func framesOf(t *testing.T, piece SoundFile) []byte {
	t.Helper()
	var h soundHeader
	data := mediatest.Read(t, piece.Path)
	n, err := binary.Decode(data, binary.BigEndian, &h)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Append(data[int64(n)+h.HeadSize:], h.First, h.End, h.Config, h.Settings)
}

func TestSoundPieceFailsWithItsStream(t *testing.T) {
	suite.Slow(t)
	r, stopped := ffmpegtest.Runner(t), errors.New("the upload has stopped")
	task := audioTask(t, r, filmWithSound(t, tones, "-c:a ac3"), "mp4", spec.Options{Copy: spec.CopyNever})
	film := mediatest.Read(t, task.Input)
	task.Output = filepath.Join(t.TempDir(), "piece")
	task.Stream = io.NopCloser(io.MultiReader(bytes.NewReader(film[:len(film)/2]), iotest.ErrReader(stopped)))
	_, err := New(r).Sound(t.Context(), task, plan.SoundPiece{Track: 1}, nil)
	if left, _ := os.ReadDir(filepath.Dir(task.Output)); !errors.Is(err, stopped) || len(left) > 0 {
		t.Errorf("got %v and the files %v, want the error of the stream, and no piece", err, left)
	}
}

func TestSoundPiecesFromAStreamAreIgnoredIfLaterTimesMatter(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	late := ffmpegtest.Make(t, "late.mkv", slices.Concat(strings.Fields("-f lavfi -i color=s=32x32:r=5:d=19 -itsoffset 15 -f lavfi -i"), []string{tones},
		strings.Fields("-c:v libx264 -preset ultrafast -c:a ac3 -max_interleave_delta 0"))...)
	task := audioTask(t, r, late, "mp4", spec.Options{Copy: spec.CopyNever})
	wantSameAudio(t, r, task, withStreamedPieces(t, r, task, []int{0, 60, 0}), 0)
}

// largeFilm returns a film that is larger than what FFmpeg probes, with tracks of all kinds.
func largeFilm(t *testing.T) string {
	t.Helper()
	cues := mediatest.Write(t, "a.srt", []byte("1\n00:00:00,500 --> 00:00:01,000\nOne\n\n2\n00:00:03,000 --> 00:00:03,500\n"+
		strings.Repeat("Two ", 30)+"<font color=\"#ff0000\">red</font>\n"))
	chapters := mediatest.Write(t, "a.txt", []byte(";FFMETADATA1\ntitle=Film\ndirector=Nobody\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=2\ntitle=First\n"))
	return ffmpegtest.Make(t, "rich.mkv", slices.Concat(
		[]string{"-f", "lavfi", "-i", "color=s=640x480:r=16:d=4", "-f", "lavfi", "-i", tones, "-i", cues, "-i", chapters},
		[]string{"-attach", mediatest.Write(t, "a.ttf", []byte("font")), "-attach", ffmpegtest.CoverFile(t, "cover.jpg")},
		strings.Fields(`-map 0 -map 1 -map 1 -map 1 -map 2 -map 2 -map_metadata 3 -map_chapters 3
			-c:v rawvideo
			-c:a:0 ac3 -c:a:1 aac -c:a:2 flac -c:s:0 srt -c:s:1 ass
			-metadata:s:t:0 mimetype=font/ttf -metadata:s:t:1 mimetype=image/jpeg
			-metadata:s:a:0 language=ger -metadata:s:a:0 title=Deutsch -metadata:s:a:0 source=Disc -metadata:s:a:2 comment-eng=Talk
			-metadata:s:s:0 language=spa -disposition:a:0 dub+comment -disposition:a:2 default+original+visual_impaired -disposition:s:1 forced`))...)
}

// remuxed returns a file as mkvmerge writes it, with laced audio and with tags at its end.
func remuxed(t *testing.T, in string) string {
	t.Helper()
	out := filepath.Join(t.TempDir(), "remuxed.mkv")
	if said, err := exec.Command(suite.Tool(t, "mkvmerge"), "-q", "-o", out, in).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return out
}

func TestSoundPiecesAndExtractKeepAllTracks(t *testing.T) {
	suite.Slow(t)
	r, rich := ffmpegtest.Runner(t), largeFilm(t)
	for _, name := range strings.Fields("ffmpeg.mp4 ffmpeg.mkv ffmpeg.webm mkvmerge.mp4 mkvmerge.mkv") {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "ffmpeg.mkv")
			t.Parallel()
			writer, format, _ := strings.Cut(name, ".")
			in := rich
			if writer == "mkvmerge" {
				in = remuxed(t, rich)
			}
			var o spec.Options
			if format == "mp4" { // FFmpeg rounds the times of a copied track to milliseconds only if it encodes another
				o.Copy = spec.CopyNever
			}
			task := audioTask(t, r, in, format, o)
			thin := withExtract(t, task)
			if got := int64(len(mediatest.Read(t, thin.Input))); got > task.Info.Size/2 {
				t.Errorf("got an extract of %d bytes, want less than half of %d", got, task.Info.Size)
			}
			wantSameAudio(t, r, task, thin, 0)
			if p := plan.New(task.Request, task.Info); p.AllowsSoundPieces() {
				wantSameAudio(t, r, task, withPieces(t, r, thin, []int{0, 90, 0}), len(p.Tracks.EncodedSounds()))
			} else if format != "webm" {
				t.Error("got a plan without pieces")
			}
		})
	}
}

func TestSoundPiecesThatDoNotFitAreIgnored(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	task := audioTask(t, r, filmWithSound(t, tones, "-c:a ac3"), "mp4", spec.Options{Copy: spec.CopyNever})
	good := withPieces(t, r, task, []int{0, 60, 120, 0}).Sounds
	second := func(path string) []SoundFile { return []SoundFile{good[0], {good[1].SoundPiece, path}, good[2]} }
	stereo := task
	stereo.Request = spectest.To("mp4", spec.Options{Copy: spec.CopyNever, Channels: 2})
	data, first := mediatest.Read(t, good[1].Path), mediatest.Read(t, good[0].Path)
	clear(first[100:])
	for name, sounds := range map[string][]SoundFile{
		"the first is missing":  good[1:],
		"the second is missing": {good[0], good[2]},
		"the last is missing":   good[:2],
		"a file is gone":        second(filepath.Join(t.TempDir(), "gone")),
		"a file is short":       second(mediatest.Write(t, "short", data[:len(data)-1])),
		"a file is another":     second(good[2].Path),
		"a file is unreadable":  {{good[0].SoundPiece, mediatest.Write(t, "zeros", first)}, good[1], good[2]},
		"the headers differ":    second(withPieces(t, r, stereo, []int{60, 120}).Sounds[0].Path),
		"the track is shorter":  withPieces(t, r, task, []int{0, 400, 0}).Sounds,
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "the_second_is_missing", "a_file_is_unreadable")
			other := task
			other.Sounds = sounds
			wantSameAudio(t, r, task, other, 0)
		})
	}
}

func TestSoundPiecesLeaveDamageAndChangesToOneTask(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	ac3 := func(name, sound string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, name, "-f", "lavfi", "-i", sound, "-t", "2"))
	}
	mono := ac3("mono.ac3", tones)
	damaged := slices.Concat(mono, mono)
	for i := len(mono) + 10; i < len(mono)+4000; i++ {
		if i%384 > 20 {
			damaged[i] = byte(i * 7919 >> 3)
		}
	}
	for name, row := range map[string]struct {
		sound  []byte
		joined int
	}{"damage": {damaged, 1}, "more channels": {slices.Concat(mono, ac3("surround.ac3", tones+asSurround)), 0}} {
		t.Run(name, func(t *testing.T) {
			in := filmWithSound(t, tones, "-c:a flac")
			in = ffmpegtest.Make(t, "both.mkv", "-i", in, "-i", mediatest.Write(t, "a.ac3", row.sound), "-map", "0", "-map", "1", "-c", "copy")
			task := audioTask(t, r, in, "mp4", spec.Options{Copy: spec.CopyNever})
			wantSameAudio(t, r, task, withPieces(t, r, task, []int{0, 60, 0}), row.joined)
		})
	}
}
