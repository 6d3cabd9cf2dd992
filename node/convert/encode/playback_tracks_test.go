package encode_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/encode"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
	"malla/node/previews"
	"malla/node/stream/transcode"
)

// hues returns r, g or b for the colour of a video in each second.
func hues(t *testing.T, path string) (all string) {
	t.Helper()
	raw, err := ffmpegtest.Command(t, "-v", "error", "-i", path, "-map", "0:V:0", "-vf", "fps=1,scale=2:2,format=rgb24", "-f", "rawvideo", "-").Output()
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
	r := ffmpegtest.Runner(t)
	info, seconds := ffmpegtest.Probe(t, r, path), float64(len(want.pitches))
	if !mediatest.Near(info.Duration, seconds, 0.2) {
		t.Errorf("got %.2f s, want %.0f: %+v", info.Duration, seconds, info)
	}
	compare := func(out string) {
		t.Helper()
		if got := encode.Pitches(t, out, want.track, want.channel); !slices.Equal(got, want.pitches) {
			t.Errorf("%s: got the tones %v, want %v", filepath.Base(out), got, want.pitches)
		}
		if want.hues != "" && hues(t, out) != want.hues {
			t.Errorf("%s: got the colours %s, want %s", filepath.Base(out), hues(t, out), want.hues)
		}
		if got := plan.CountAudioTracks(ffmpegtest.Probe(t, r, out)); got != want.track+1 {
			t.Errorf("%s: got %d audio tracks, want %d", filepath.Base(out), got, want.track+1)
		}
	}
	p := encode.Task{Params: ffmpeg.Params{Input: path, Info: info, Output: filepath.Join(t.TempDir(), "converted")},
		Request: spectest.To("mp4", spec.Options{})}
	if want.hues == "" {
		p.Request = spectest.To("flac", spec.Options{})
	}
	encode.Converted(t, r, p)
	compare(p.Output)
	if want.hues != "" || info.IsSpliced() {
		p.Output = filepath.Join(t.TempDir(), "remuxed")
		if _, err := transcode.New(r).Remux(t.Context(), p.Params); err != nil {
			t.Fatal(err, ffmpegtest.Details(err))
		}
		compare(p.Output)
	}
	seen, err := previews.NewDecoder(r).Look(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{filepath.Base(path)}, Info: info})
	if err != nil || !mediatest.Near(float64(len(seen.Peaks))/20, seconds, 0.3) || len(seen.Thumbs) < len(want.hues) {
		t.Errorf("previews: got %d peaks, %d thumbnails and the error %v, want %.0f s", len(seen.Peaks), len(seen.Thumbs), err, seconds)
	}
	if p.Request, err = p.Request.ForRange(1, 2); err != nil {
		t.Fatal(err)
	}
	encode.Converted(t, r, p)
	if got := encode.Pitches(t, p.Output, want.track, want.channel); !slices.Equal(got, want.pitches[1:2]) {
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
		"stations with own clocks": {[]string{"A:300 -itsoffset 500 V:red -itsoffset 500 A:600 -map 0 -map 1 -map 2 " +
			ffmpeg.FPSModeFlag + " passthrough -program st=0 -program st=1:st=2"},
			wholeRecording{hues: "rr", pitches: []int{600, 600}}},
		"several stations move": {[]string{stations, stations + " -mpegts_start_pid 512 -tables_version 1" + later},
			wholeRecording{hues: "rrrr", pitches: []int{600, 600, 600, 600}}},
		"new packet ids":         {[]string{first, moved + later}, both},
		"and a new clock":        {[]string{first, moved}, both},
		"and a clock that wraps": {[]string{first + " -output_ts_offset 95441", moved + " -output_ts_offset 95443"}, both},
		"and a new programme":    {[]string{first, moved + " -mpegts_service_id 7 -mpegts_pmt_start_pid 99 -output_ts_offset 900"}, both},
		"and new codecs":         {[]string{first, moved + later + " -c:v libx264 -s 128x72 -c:a ac3 -ac 2"}, both},
		"on a disc": {[]string{first + " -c:v libx264 -c:a ac3 -mpegts_m2ts_mode 1",
			moved + later + " -c:v libx264 -c:a ac3 -mpegts_m2ts_mode 1 -streamid 0:600 -streamid 1:601"}, both},
		"H.264 and AAC":      {[]string{first + " -c:v libx264 -c:a aac", moved + later + " -c:v libx264 -c:a aac -ar 44100"}, both},
		"swapped packet ids": {[]string{first, "V:blue A:1200 -map 1 -map 0 -tables_version 1" + later}, both},
		"there and back": {[]string{first, moved + later, first + " -output_ts_offset 4"},
			wholeRecording{hues: "rrbbrr", pitches: []int{600, 600, 1200, 1200, 600, 600}}},
		"radio": {[]string{"A:600", "A:1200 -mpegts_start_pid 512" + later}, wholeRecording{pitches: both.pitches}},
		"audio is added": {[]string{"V:red", "V:blue A:1200 -tables_version 1" + later},
			wholeRecording{hues: "rrbb", pitches: []int{0, 0, 1200, 1200}}},
		"a track is added": {[]string{first, "V:blue A:600 A:900 -map 0 -map 1 -map 2 -tables_version 1" + later},
			wholeRecording{hues: "rrbb", pitches: []int{0, 0, 900, 900}, track: 1}},
		"after the probed bytes": {[]string{first + " -muxrate 60M", moved + later}, both},
		"declared audio is late": {[]string{"V:red:d=16 -itsoffset 14 A:600"},
			wholeRecording{hues: strings.Repeat("r", 16), pitches: append(make([]int, 14), 600, 600)}},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "and_new_codecs")
			row.want.check(t, ffmpegtest.InARow(t, "in.ts", row.parts...))
		})
	}
}

func TestTracksOfAChainedOgg(t *testing.T) {
	suite.Long(t)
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
			path := ffmpegtest.InARow(t, "in.ogg", "A:400 -metadata title=First "+links[0], "A:800 -metadata title=Second "+links[1])
			info := wholeRecording{pitches: []int{400, 400, 800, 800}}.check(t, path)
			out := encode.Converted(t, ffmpegtest.Runner(t), encode.Task{Params: ffmpeg.Params{Input: path}, Request: spectest.To("ogg", spec.Options{})})
			if info.Tags["title"] != "First" || out.Tags["title"] != "First" || out.Main().Channels != 1+strings.Count(links[1], "-ac 2") {
				t.Errorf("got %+v from %+v, want the first title and the most channels", out, info)
			}
		})
	}
	t.Run("a first link without sound", func(t *testing.T) {
		suite.Long(t)
		link := mediatest.Read(t, ffmpegtest.Recorded(t, "in.opus", 2, "A:400"))
		headers := bytes.Join(bytes.Split(link, []byte("OggS"))[:3], []byte("OggS"))
		wholeRecording{pitches: []int{400, 400}}.check(t, mediatest.Write(t, "in.opus", append(headers, link...)))
	})
	t.Run("video", func(t *testing.T) {
		suite.Long(t)
		const codecs = " -c:v libvpx -c:a libvorbis"
		wholeRecording{hues: "rrbb", pitches: []int{400, 400, 800, 800}}.check(t, ffmpegtest.InARow(t, "in.ogv", "V:red A:400"+codecs, "V:blue A:800"+codecs))
	})
}

func TestTracksThatAreNotTheRecording(t *testing.T) {
	suite.Long(t)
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
			want := wholeRecording{hues: "rr", pitches: []int{600, 600}}
			if args == song {
				want.hues = ""
			}
			info := want.check(t, ffmpegtest.Recorded(t, name, 2, args))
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
			path := ffmpegtest.Recorded(t, name, 2, inputs+maps+row.args)
			info := wholeRecording{"rr", []int{row.tone, row.tone}, row.track, row.channel}.check(t, path)
			if row.channel != 1 {
				return
			}
			var song []byte
			r, in := ffmpegtest.Runner(t), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{name}, Info: info}
			err := transcode.New(r).EncodeFrames(t.Context(), in,
				transcode.Frames{Format: transcode.MP3Frames, Track: 1, Rate: 128, From: 30, To: 75}, func(frame []byte) error {
					song = append(song, frame...)
					return nil
				})
			if err != nil {
				t.Fatal(err, ffmpegtest.Details(err))
			}
			if got := encode.Pitches(t, mediatest.Write(t, "song.mp3", song), 0, 1); !slices.Equal(got, []int{row.tone}) {
				t.Errorf("streamed: got %v on the right, want %d", got, row.tone)
			}
			podcast, err := spec.ParseRequest("podcast", "", nil)
			if err != nil {
				t.Fatal(err)
			}
			encode.Converted(t, r, encode.Task{Params: ffmpeg.Params{Input: path}, Request: podcast})
		})
	}
}
