package ffmpeg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

// recorded makes a file from arguments in one string. V:x stands for a video input of the colour x, and
// A:x for a tone of x hertz.
func recorded(t *testing.T, name string, seconds int, args string) string {
	t.Helper()
	inputs := strings.NewReplacer("V:", fmt.Sprintf("-f lavfi -i color=d=%d:s=64x48:r=25:c=", seconds), "A:", fmt.Sprintf("-f lavfi -i sine=d=%d:r=48000:f=", seconds))
	return makeMedia(t, name, strings.Fields(inputs.Replace(args))...)
}

// inARow concatenates files of two seconds.
func inARow(t *testing.T, name string, parts ...string) string {
	t.Helper()
	var all []byte
	for _, args := range parts {
		all = append(all, readFile(t, recorded(t, name, 2, args))...)
	}
	return writeFile(t, name, all)
}

// pitches returns the tone of a channel in each second, rounded to 100 Hz, or 0 for silence.
func pitches(t *testing.T, path string, track, channel int) (all []int) {
	t.Helper()
	raw, err := program(t, "-v", "error", "-i", path, "-map", fmt.Sprint("0:a:", track), "-af", fmt.Sprint("pan=mono|c0=c", channel), "-ar", "8000", "-f", "s16le", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	for ; len(raw) >= 14400; raw = raw[min(len(raw), 16000):] {
		turns, sign := 0.0, 1
		for at := 1600; at < 14400; at += 2 {
			if int(int16(binary.LittleEndian.Uint16(raw[at:])))*sign > 200 {
				turns, sign = turns+1, -sign
			}
		}
		all = append(all, 100*int(math.Round(turns/160)))
	}
	return all
}

// hues returns r, g or b for the colour of a video in each second.
func hues(t *testing.T, path string) (all string) {
	t.Helper()
	raw, err := program(t, "-v", "error", "-i", path, "-map", "0:V:0", "-vf", "fps=1,scale=2:2,format=rgb24", "-f", "rawvideo", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	for frame := range slices.Chunk(raw, 12) {
		all += string("rgb"[slices.Index(frame, slices.Max(frame[:3]))])
	}
	return all
}

// A wholeRecording is what every conversion, stream and preview of a file must have.
type wholeRecording struct {
	hues           string
	pitches        []int
	track, channel int // of the pitches; the track is the last one
}

func (want wholeRecording) check(t *testing.T, path string) media.Info {
	t.Helper()
	r := newRunner(t, Limits{})
	info, seconds := probe(t, r, path), float64(len(want.pitches))
	if !near(info.Duration, seconds, 0.2) {
		t.Errorf("got %.2f s, want %.0f: %+v", info.Duration, seconds, info)
	}
	compare := func(out string) {
		t.Helper()
		if got := pitches(t, out, want.track, want.channel); !slices.Equal(got, want.pitches) {
			t.Errorf("%s: got the tones %v, want %v", filepath.Base(out), got, want.pitches)
		}
		if want.hues != "" && hues(t, out) != want.hues {
			t.Errorf("%s: got the colours %s, want %s", filepath.Base(out), hues(t, out), want.hues)
		}
		if got := countAudioTracks(probe(t, r, out)); got != want.track+1 {
			t.Errorf("%s: got %d audio tracks, want %d", filepath.Base(out), got, want.track+1)
		}
	}
	p := Params{Input: path, Info: info, To: to("mp4", Options{}), Output: filepath.Join(t.TempDir(), "converted")}
	if want.hues == "" {
		p.To = to("flac", Options{})
	}
	convert(t, r, p)
	compare(p.Output)
	if want.hues != "" || info.IsSpliced() {
		p.Output = filepath.Join(t.TempDir(), "remuxed")
		if _, err := r.Remux(t.Context(), p); err != nil {
			t.Fatal(err, details(err))
		}
		compare(p.Output)
	}
	seen, err := r.Look(t.Context(), InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info})
	if err != nil || !near(float64(len(seen.Peaks))/20, seconds, 0.3) || len(seen.Thumbs) < len(want.hues) {
		t.Errorf("previews: got %d peaks, %d thumbnails and the error %v, want %.0f s", len(seen.Peaks), len(seen.Thumbs), err, seconds)
	}
	if p.To, err = p.To.ForRange(1, 2); err != nil {
		t.Fatal(err)
	}
	convert(t, r, p)
	if got := pitches(t, p.Output, want.track, want.channel); !slices.Equal(got, want.pitches[1:2]) {
		t.Errorf("trimmed: got the tones %v, want %v", got, want.pitches[1:2])
	}
	return info
}

func TestTracksOfATransportStream(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const (
		first    = "V:red A:600"
		moved    = "V:blue A:1200 -mpegts_start_pid 512 -tables_version 1"
		later    = " -output_ts_offset 2"
		stations = "A:300 V:red A:600 V:blue A:1200 -map 0 -map 1 -map 2 -map 3 -map 4 -program st=0 -program st=1:st=2 -program st=3:st=4"
	)
	both := wholeRecording{hues: "rrbb", pitches: []int{600, 600, 1200, 1200}}
	for name, row := range map[string]struct {
		parts []string
		want  wholeRecording
	}{
		"several stations": {[]string{stations}, wholeRecording{hues: "rr", pitches: []int{600, 600}}},
		"stations with own clocks": {[]string{"A:300 -itsoffset 500 V:red -itsoffset 500 A:600 -map 0 -map 1 -map 2 " + fpsModeFlag + " passthrough -program st=0 -program st=1:st=2"},
			wholeRecording{hues: "rr", pitches: []int{600, 600}}},
		"several stations move":  {[]string{stations, stations + " -mpegts_start_pid 512 -tables_version 1" + later}, wholeRecording{hues: "rrrr", pitches: []int{600, 600, 600, 600}}},
		"new packet ids":         {[]string{first, moved + later}, both},
		"and a new clock":        {[]string{first, moved}, both},
		"and a clock that wraps": {[]string{first + " -output_ts_offset 95441", moved + " -output_ts_offset 95443"}, both},
		"and a new programme":    {[]string{first, moved + " -mpegts_service_id 7 -mpegts_pmt_start_pid 99 -output_ts_offset 900"}, both},
		"and new codecs":         {[]string{first, moved + later + " -c:v libx264 -s 128x72 -c:a ac3 -ac 2"}, both},
		"on a disc":              {[]string{first + " -c:v libx264 -c:a ac3 -mpegts_m2ts_mode 1", moved + later + " -c:v libx264 -c:a ac3 -mpegts_m2ts_mode 1 -streamid 0:600 -streamid 1:601"}, both},
		"H.264 and AAC":          {[]string{first + " -c:v libx264 -c:a aac", moved + later + " -c:v libx264 -c:a aac -ar 44100"}, both},
		"swapped packet ids":     {[]string{first, "V:blue A:1200 -map 1 -map 0 -tables_version 1" + later}, both},
		"there and back":         {[]string{first, moved + later, first + " -output_ts_offset 4"}, wholeRecording{hues: "rrbbrr", pitches: []int{600, 600, 1200, 1200, 600, 600}}},
		"radio":                  {[]string{"A:600", "A:1200 -mpegts_start_pid 512" + later}, wholeRecording{pitches: both.pitches}},
		"audio is added":         {[]string{"V:red", "V:blue A:1200 -tables_version 1" + later}, wholeRecording{hues: "rrbb", pitches: []int{0, 0, 1200, 1200}}},
		"a track is added":       {[]string{first, "V:blue A:600 A:900 -map 0 -map 1 -map 2 -tables_version 1" + later}, wholeRecording{hues: "rrbb", pitches: []int{0, 0, 900, 900}, track: 1}},
		"after the probed bytes": {[]string{first + " -muxrate 60M", moved + later}, both},
		"declared audio is late": {[]string{"V:red:d=16 -itsoffset 14 A:600"}, wholeRecording{hues: strings.Repeat("r", 16), pitches: append(make([]int, 14), 600, 600)}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "and_new_codecs")
			row.want.check(t, inARow(t, "in.ts", row.parts...))
		})
	}
}

func TestTracksOfAChainedOgg(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, links := range map[string][2]string{
		"Vorbis":            {"", ""},
		"Opus":              {"-c:a libopus", "-c:a libopus -ac 2"},
		"FLAC":              {"-c:a flac", "-c:a flac -sample_fmt s32"},
		"another format":    {"-ar 22050", "-ar 44100 -ac 2"},
		"another codec":     {"", "-c:a libopus"},
		"tuned in late":     {"-output_ts_offset 100", ""},
		"one serial number": {"-fflags bitexact", "-fflags bitexact"},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "another_format")
			path := inARow(t, "in.ogg", "A:400 -metadata title=First "+links[0], "A:800 -metadata title=Second "+links[1])
			info := wholeRecording{pitches: []int{400, 400, 800, 800}}.check(t, path)
			out := convert(t, newRunner(t, Limits{}), Params{Input: path, To: to("ogg", Options{})})
			if info.Tags["title"] != "First" || out.Tags["title"] != "First" || out.Main().Channels != 1+strings.Count(links[1], "-ac 2") {
				t.Errorf("got %+v from %+v, want the first title and the most channels", out, info)
			}
		})
	}
	t.Run("a first link without sound", func(t *testing.T) {
		suite.Long(t)
		link := readFile(t, recorded(t, "in.opus", 2, "A:400"))
		headers := bytes.Join(bytes.Split(link, []byte("OggS"))[:3], []byte("OggS"))
		wholeRecording{pitches: []int{400, 400}}.check(t, writeFile(t, "in.opus", append(headers, link...)))
	})
	t.Run("video", func(t *testing.T) {
		suite.Long(t)
		const codecs = " -c:v libvpx -c:a libvorbis"
		wholeRecording{hues: "rrbb", pitches: []int{400, 400, 800, 800}}.check(t, inARow(t, "in.ogv", "V:red A:400"+codecs, "V:blue A:800"+codecs))
	})
}

func TestTracksOfSplicedFilesAreJoined(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	link := readFile(t, recorded(t, "in.ogg", 20, "A:400 -c:a flac"))
	if _, unsure, err := r.Peek(t.Context(), writeFile(t, "in.ogg", bytes.Repeat(link, 2))); !unsure {
		t.Errorf("a large link twice: got a description and the error %v, want to read it all", err)
	}
	path := inARow(t, "in.ts", "A:600", "A:1200 -mpegts_start_pid 512")
	if info := probe(t, r, path); !info.IsSpliced() || len(info.Streams) != 1 || !near(info.Duration, 4, 0.1) {
		t.Errorf("got %+v, want one spliced track of 4 s", info)
	}
}

func TestTracksThatAreNotTheRecording(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const (
		cover = "V:blue:d=0.04 V:red A:600 -map 0 -map 1 -map 2 -c:v:0 "
		empty = "V:red A:300 A:600 -map 0 -map 1 -map 2 -c:a ac3 -bsf:a:0 noise=dropamount=1"
		song  = "V:blue:d=0.04 A:600 -c:v mjpeg -c:a aac"
	)
	for name, args := range map[string]string{
		"cover.mkv": cover + "mjpeg", "cover.mp4": cover + "png", "still.mp4": cover + "libx264", "still.mkv": cover + "libx264",
		"live.mkv":      cover + "mjpeg -live 1",
		"slides.mp4":    "V:blue:r=1 V:red A:600 -map 0 -map 1 -map 2",
		"miniature.mkv": "V:blue V:red:s=320x240 A:600 -map 0 -map 1 -map 2",
		"empty.mkv":     empty, "empty.ts": empty,
		"fragments.mp4": empty + " -c:a aac -movflags empty_moov", "unfinished.mkv": empty + " -live 1",
		"unsent.ts": "V:blue V:red A:600 -map 0 -map 1 -map 2 -bsf:v:0 noise=dropamount=1 -program st=0 -program st=1:st=2",
		"song.mkv":  song, "song.mp4": song,
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "cover.mp4", "empty.mkv")
			want := wholeRecording{hues: "rr", pitches: []int{600, 600}}
			if args == song {
				want.hues = ""
			}
			info := want.check(t, recorded(t, name, 2, args))
			if _, ok := info.Cover(); args == song && (!ok || info.Kind != media.Audio) {
				t.Errorf("got %+v, want a song with a cover", info)
			}
		})
	}
}

func TestTracksThatAreChannels(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for name, row := range map[string]struct {
		tracks               int
		args                 string
		track, channel, tone int
	}{
		"stereo.mxf":    {2, "", 0, 1, 400},
		"pairs.mxf":     {4, "", 1, 0, 600},
		"surround.mxf":  {6, "", 0, 5, 1200},
		"camera.mov":    {2, "-timecode 01:00:00:00", 0, 1, 400},
		"labelled.mov":  {2, "-filter:a:0 channelmap=0:FL -filter:a:1 channelmap=0:FR", 0, 1, 400},
		"languages.mov": {2, "-timecode 01:00:00:00 -metadata:s:a:0 language=eng -metadata:s:a:1 language=spa", 1, 0, 400},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "stereo.mxf")
			inputs, maps := "V:red", " -c:a pcm_s16le -map 0 "
			for n := 1; n <= row.tracks; n++ {
				inputs, maps = inputs+fmt.Sprint(" A:", 200*n), maps+fmt.Sprint("-map ", n, " ")
			}
			path := recorded(t, name, 2, inputs+maps+row.args)
			info := wholeRecording{"rr", []int{row.tone, row.tone}, row.track, row.channel}.check(t, path)
			if row.channel != 1 {
				return
			}
			var song []byte
			r, in := newRunner(t, Limits{}), InputFile{Dir: filepath.Dir(path), Files: []string{name}, Info: info}
			err := r.EncodeFrames(t.Context(), in, Frames{Format: MP3Frames, Track: 1, Rate: 128, From: 30, To: 75}, func(frame []byte) error {
				song = append(song, frame...)
				return nil
			})
			if err != nil {
				t.Fatal(err, details(err))
			}
			if got := pitches(t, writeFile(t, "song.mp3", song), 0, 1); !slices.Equal(got, []int{row.tone}) {
				t.Errorf("streamed: got %v on the right, want %d", got, row.tone)
			}
			podcast, err := ParseRequest("podcast", "", nil)
			if err != nil {
				t.Fatal(err)
			}
			convert(t, r, Params{Input: path, To: podcast})
		})
	}
}

func TestTracksThatOutlastTheRecording(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	const (
		early   = "1\n00:00:00,500 --> 00:00:01,000\nEarly\n\n"
		late    = early + "2\n00:10:00,000 --> 00:10:02,000\nLate\n"
		long    = early + "2\n00:00:01,500 --> 00:10:02,000\nLong\n"
		whole   = early + "2\n00:00:01,500 --> 00:10:01,500\nLong\n"
		chapter = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=600\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1\nSTART=600\nEND=602\ntitle=Two\n"
	)
	for name, text := range map[string]string{"late.mkv": late, "late.mp4": late, "long.mkv": long, "whole.mkv": whole, "whole.mp4": whole,
		"untagged.mkv": late, "chapter.mkv": chapter, "chapter.mp4": chapter} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "long.mkv")
			r := newRunner(t, Limits{})
			if (text == long || text == whole) && r.tools.dialect.useVsync {
				t.Skip("this FFmpeg cannot shorten a subtitle")
			}
			path := recorded(t, name, 2, "V:red A:600 -i "+writeFile(t, "text", []byte(text))+" -c:a aac -c:s "+map[string]string{".mkv": "srt", ".mp4": "mov_text"}[filepath.Ext(name)])
			if name == "untagged.mkv" {
				path = writeFile(t, name, bytes.ReplaceAll(readFile(t, path), []byte("DURATION"), []byte("WHATEVER")))
			}
			if got := probe(t, r, path).Duration; !near(got, 2, 0.2) {
				t.Errorf("got %.1f s, want 2", got)
			}
			for _, format := range []string{"mp4", "mkv", "webm", "m4a"} {
				out := filepath.Join(t.TempDir(), "out")
				convert(t, r, Params{Input: path, Output: out, To: to(format, Options{})})
				said, _ := program(t, "-i", out, "-f", "srt", "-").CombinedOutput() // fails without subtitles
				if !bytes.Contains(said, []byte("Duration: 00:00:02.")) || text != chapter && format != "m4a" && !bytes.Contains(said, []byte("Early")) {
					t.Errorf("%s: got %s, want 2 s with the early subtitle", format, said[bytes.Index(said, []byte("Duration:")):][:21])
				}
			}
		})
	}
}

func TestTracksThatOutlastATrimmedPart(t *testing.T) {
	suite.Slow(t)
	text := writeFile(t, "text", []byte("1\n00:00:09,000 --> 00:01:59,000\nLong\n"))
	path := recorded(t, "in.mkv", 120, "V:red:r=5 -i "+text+" -c:s srt")
	if out := convert(t, newRunner(t, Limits{}), Params{Input: path, To: to("webm", Options{To: 10})}); out.Main().Outlasted {
		t.Errorf("got %+v, want no subtitle after the end", out)
	}
}

func TestTracksThatBeginInALaterFragmentAreKept(t *testing.T) {
	suite.Slow(t)
	path := recorded(t, "in.mp4", 2, "V:red:d=20 -itsoffset 18 A:600 -g 25 -movflags frag_keyframe+empty_moov")
	if info := probe(t, newRunner(t, Limits{}), path); countAudioTracks(info) != 1 {
		t.Errorf("got %+v, want an audio track", info)
	}
}

func TestTracksAreJoinedInReservedSpace(t *testing.T) {
	suite.Slow(t)
	r, path := newRunner(t, Limits{}), inARow(t, "in.ogg", "A:400", "A:800")
	p := Params{Input: path, Info: probe(t, r, path), To: to("mp3", Options{}), Output: filepath.Join(t.TempDir(), "out")}
	for room, want := range map[int64]error{0: ErrDiskFull, 3 * p.Info.Size: ErrDiskFull, 1 << 20: nil} {
		left := room
		r.reserve = func(n int64) (func(), error) {
			if n > left {
				return nil, errors.New("full")
			}
			left -= n
			return func() { left += n }, nil
		}
		if _, err := r.Convert(t.Context(), p, nil); !errors.Is(err, want) || left != room {
			t.Errorf("with %d bytes: got %v and %d bytes left, want %v", room, err, left, want)
		}
	}
}

func TestTracksKeepTheirSoundAfterADamagedTimestamp(t *testing.T) {
	suite.Slow(t)
	for _, args := range []string{"A:600", "A:600 V:red -map 0 -map 1"} {
		file := readFile(t, recorded(t, "in.mkv", 4, args+" -c:a mp2"))
		const afterTime = "\x80\xff\xfd" // the block's flags and the start of its frame
		blocks := bytes.Split(file, []byte(afterTime))
		blocks[20][len(blocks[20])-2] += 10 // 2.56 s
		p := Params{Input: writeFile(t, "in.mkv", bytes.Join(blocks, []byte(afterTime))), Output: filepath.Join(t.TempDir(), "out"), To: to("flac", Options{})}
		convert(t, newRunner(t, Limits{}), p)
		if got := pitches(t, p.Output, 0, 0); !slices.Equal(got, []int{600, 600, 600, 600}) {
			t.Errorf("%s: got the tones %v, want four times 600", args, got)
		}
	}
}

func TestTracksForUnusualSpeakersKeepTheirNumberOfChannels(t *testing.T) {
	suite.Slow(t)
	for layout, want := range map[string]int{"FL": 1, "FC+LFE": 2, "BL+BR": 2} {
		in := makeMedia(t, "in.wav", "-f", "lavfi", "-i", "aevalsrc=sin(4000*t)/4:d=1:c="+layout)
		if out := convert(t, newRunner(t, Limits{}), Params{Input: in, To: to("m4a", Options{})}); out.Main().Channels != want {
			t.Errorf("%s: got %d channels, want %d", layout, out.Main().Channels, want)
		}
	}
}

func TestTracksOfDataAreNotTakenForLateAudio(t *testing.T) {
	suite.Slow(t)
	path := recorded(t, "in.ts", 2, "V:red A:600 -f data -i "+writeFile(t, "data", []byte("position"))+
		" -map 0 -map 1 -map 1 -map 2 -c:d copy -bsf:d setts=ts=0 -bsf:a:1 noise=dropamount=1")
	if info := probe(t, newRunner(t, Limits{}), path); info.IsSpliced() {
		t.Errorf("got %+v, want an ordinary file", info)
	}
}
