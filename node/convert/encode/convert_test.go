package encode

import (
	"path/filepath"
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestConvertSongAndFilmToEveryFormat(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	inputs := map[media.MediaKind]string{media.Audio: ffmpegtest.Song(t), media.Video: ffmpegtest.Film(t)}
	infos := map[media.MediaKind]media.Info{media.Audio: ffmpegtest.Probe(t, r, inputs[media.Audio]), media.Video: ffmpegtest.Probe(t, r, inputs[media.Video])}
	for _, f := range spec.Formats() {
		for kind, input := range inputs {
			if f.Kind == media.Video && kind == media.Audio || f.IsLadder() { // package ladder tests its result
				continue
			}
			t.Run(string(kind)+" to "+f.Name, func(t *testing.T) {
				t.Parallel()
				in := infos[kind]
				path := filepath.Join(t.TempDir(), "out")
				task := Task{Params: ffmpeg.Params{Input: input, Info: in, Output: path, Threads: 1}, Request: spectest.To(f.Name, spec.Options{})}
				out := convert(t, r, task)
				if told := ffmpegtest.CheckSkim(t, r, path); !told && slices.Contains([]string{"mp3", "aac", "ogg", "flac", "m4a", "mp4"}, f.Name) {
					t.Error("its headers do not tell what it is")
				}
				if !mediatest.Near(out.Duration, in.Duration, 0.1) {
					t.Errorf("duration %.3f, input has %.3f", out.Duration, in.Duration)
				}
				if out.Type != f.Type {
					t.Errorf("type %q, want %q", out.Type, f.Type)
				}
				src, _ := in.Audio()
				got, _ := out.Audio()
				if got.Channels != src.Channels {
					t.Errorf("channels %d, want %d", got.Channels, src.Channels)
				}
				if got.SampleRate != src.SampleRate && spectest.To(f.Name, spec.Options{}).Audio.Codec.ID != spec.Opus.ID {
					t.Errorf("sample rate %d, want %d", got.SampleRate, src.SampleRate)
				}
				if f.Kind == media.Video {
					a, _ := in.Video()
					b, _ := out.Video()
					if !mediatest.Near(a.FPS, b.FPS, 0.01) || a.Width != b.Width || a.Height != b.Height || b.PixFmt != "yuv420p" {
						t.Errorf("picture %+v, input has %+v", b, a)
					}
				}
			})
		}
	}
}

func TestOddSizesLoseOneRow(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "odd.mkv", "-f", "lavfi", "-i", "testsrc2=size=161x121:rate=25:duration=1", "-c:v", "ffv1", "-pix_fmt", "yuv444p")
	for _, format := range []string{"mp4", "avi", "webm"} {
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To(format, spec.Options{})})
		if s, _ := out.Video(); s.Width != 160 || s.Height != 120 || s.SampleAspect != 0 && s.SampleAspect != 1 {
			t.Errorf("%s: %d×%d, pixels %v", format, s.Width, s.Height, s.SampleAspect)
		}
	}
}

func TestRotatedFilmsAreTurned(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := mediatest.Write(t, "r.mp4", mediatest.Turned(mediatest.Read(t, ffmpegtest.Film(t))))
	out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To("mp4", spec.Options{Copy: spec.CopyNever})})
	if s, _ := out.Video(); s.Width != 240 || s.Height != 320 || s.Rotation != 0 {
		t.Errorf("got %+v, want Width 240 and Height 320 and Rotation 0", s)
	}
}

func TestSoundsOfAnyShapeFitEveryFormat(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	lossy := []string{"mp3", "aac", "ogg"}
	rows := []struct {
		name    string
		args    []string
		formats []string
	}{
		{"5.1 side at 48 kHz", []string{"-ar", "48000", "-af", "aformat=channel_layouts=5.1(side)"}, lossy},
		{"7.1 at 44.1 kHz", []string{"-af", "aformat=channel_layouts=7.1"}, []string{"mp3", "aac", "ogg", "flac", "wav", "m4a"}},
		{"2.1", []string{"-af", "aformat=channel_layouts=2.1"}, lossy},
		{"three without names", []string{"-af", "pan=3c|c0=c0|c1=c0|c2=c0"}, lossy},
		{"96 kHz 24 bit", []string{"-ar", "96000", "-c:a", "pcm_s24le"}, []string{"mp3"}},
		{"192 kHz mono", []string{"-ar", "192000"}, append(lossy, "flac")},
		{"384 kHz mono", []string{"-ar", "384000"}, []string{"ogg", "flac"}},
		{"1 kHz mono", []string{"-ar", "1000"}, []string{"flac", "m4a"}},
		{"4 kHz mono", []string{"-ar", "4000"}, append(lossy, "flac")},
	}
	for _, row := range rows {
		in := ffmpegtest.Make(t, "in.wav", ffmpegtest.With(ffmpegtest.ToneArgs, row.args...)...)
		info := ffmpegtest.Probe(t, r, in)
		src, _ := info.Audio()
		for _, format := range row.formats {
			t.Run(row.name+" to "+format, func(t *testing.T) {
				t.Parallel()
				out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})})
				want := src.Channels
				if format == "mp3" || want == 3 {
					want = min(want, 2) // a bass channel of three is left out
				}
				if format == "aac" {
					want = min(want, 6) // its header would put the rear ones in front
				}
				if got, _ := out.Audio(); got.Channels < want {
					t.Errorf("%d channels, want %d", got.Channels, want)
				}
				// At 4 kHz a frame of padding is a quarter of a second.
				if !mediatest.Near(out.Duration, info.Duration, 0.26) {
					t.Errorf("duration %v, want %v", out.Duration, info.Duration)
				}
			})
		}
	}
}

func TestSurroundFilmToOpus(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=10:duration=1", "-f", "lavfi", "-i", "sine=duration=1",
		"-af", "aformat=channel_layouts=5.1(side)", "-c:a", "ac3", "-c:v", "mpeg4")
	out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To("webm", spec.Options{})})
	if s, _ := out.Audio(); s.Codec != "opus" || s.Channels != 6 {
		t.Errorf("got %+v, want Codec \"opus\" and Channels 6", s)
	}
}

func TestCoverAndTagsAreKept(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	for _, cover := range []string{"c.jpg", "c.png"} {
		path := ffmpegtest.SongWithCover(t, "a.mp3", cover)
		for _, format := range map[string][]string{"c.jpg": {"m4a", "flac", "mp3"}, "c.png": {"m4a", "flac"}}[cover] {
			out := convert(t, r, Task{Params: ffmpeg.Params{Input: path, Threads: 1}, Request: spectest.To(format, spec.Options{})})
			if s, ok := out.Cover(); !ok || s.Width != 64 {
				t.Errorf("%s to %s: no cover", cover, format)
			}
			if out.Kind != media.Audio || out.Tags["title"] != "Ça va" || out.Tags["artist"] != "Someone" || out.Tags["track"] != "3" {
				t.Errorf("%s: %s, tags %v", format, out.Kind, out.Tags)
			}
		}
	}
	ogg := ffmpegtest.Make(t, "a.ogg", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libvorbis", "-metadata", "title=Ça va")...)
	for _, format := range []string{"mp3", "flac", "wav", "ogg", "m4a"} {
		task := Task{Params: ffmpeg.Params{Input: ogg, Threads: 1}, Request: spectest.To(format, spec.Options{})}
		if out := convert(t, r, task); out.Tags["title"] != "Ça va" {
			t.Errorf("ogg to %s: tags %v", format, out.Tags)
		}
	}
}

func TestChaptersAreKept(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	meta := mediatest.Write(t, "m.txt", []byte(";FFMETADATA1\ntitle=Two parts\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=1000\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=1000\nEND=2000\ntitle=Two\n"))
	in := ffmpegtest.Make(t, "in.mkv", ffmpegtest.With(ffmpegtest.FilmArgs[:8], "-i", meta, "-map", "0",
		"-map", "1", "-map_metadata", "2", "-map_chapters", "2", "-c:v", "mpeg4")...)
	for _, format := range []string{"mp4", "mkv", "m4a", "mp3"} {
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To(format, spec.Options{})})
		if out.Chapters != 2 || out.Tags["title"] != "Two parts" {
			t.Errorf("%s: %d chapters, tags %v", format, out.Chapters, out.Tags)
		}
	}
}

func TestOptionsReachTheEncoder(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	size := func(format, raw string) int64 {
		t.Helper()
		tune := ffmpegtest.Song(t)
		if format == "flac" { // FFmpeg 9 predicts pure tones of 24 bits worse at higher levels
			tune = ffmpegtest.Make(t, "tone.wav", ffmpegtest.ToneArgs...)
		}
		o, err := spectest.Options(format, []byte(raw))
		if err != nil {
			t.Fatal(err)
		}
		return convert(t, r, Task{Params: ffmpeg.Params{Input: tune, Info: ffmpegtest.Probe(t, r, tune), Threads: 1}, Request: spectest.To(format, o)}).Size
	}
	for format, raws := range map[string][2]string{
		"mp3":  {`{"bitrate": "8k"}`, `{"bitrate": "320k"}`},
		"aac":  {`{"bitrate": "8k"}`, `{"bitrate": "512k"}`},
		"ogg":  {`{"quality": 0}`, `{"quality": 9}`},
		"flac": {`{"compression": 12}`, `{"compression": 0}`},
	} {
		if small, large := size(format, raws[0]), size(format, raws[1]); small >= large {
			t.Errorf("%s: %d bytes with %s, %d with %s", format, small, raws[0], large, raws[1])
		}
	}
}

func TestConvertToEveryVideoCodecOfEveryFormat(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mp4", ffmpegtest.With(ffmpegtest.FilmArgs, "-preset", "ultrafast")...)
	info := ffmpegtest.Probe(t, r, in)
	tried := map[string]bool{}
	for _, f := range spec.Formats() {
		for _, c := range f.VideoCodecs {
			again := tried[c.Name]
			tried[c.Name] = true
			t.Run(f.Name+" "+c.Name, func(t *testing.T) {
				if again {
					suite.Long(t)
				}
				t.Parallel()
				o := spec.Options{VideoCodec: c.Name}
				if hasPreset(c.Options) {
					o.Preset = "ultrafast"
				}
				out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 2}, Request: spectest.To(f.Name, o)})
				if s, _ := out.Video(); !mediatest.Near(out.Duration, 2, 0.1) || !mediatest.Near(s.FPS, 25, 0.1) {
					t.Errorf("duration %v, %v pictures a second", out.Duration, s.FPS)
				}
			})
		}
	}
}
