package encode

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

const subRip = "1\n00:00:00,100 --> 00:00:00,900\nGood <i>day</i>\n"

// richFilm has two sounds of which the second is heard, two subtitles,
// chapters, a cover, a font and a title, in Matroska.
func richFilm(t *testing.T, more ...string) string {
	t.Helper()
	srt := mediatest.Write(t, "s.srt", []byte(subRip))
	meta := mediatest.Write(t, "m.txt", []byte(";FFMETADATA1\ntitle=Rich\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=500\ntitle=One\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=500\nEND=1000\ntitle=Two\n"))
	cover := ffmpegtest.Make(t, "c.jpg", "-f", "lavfi", "-i", "color=red:size=64x64", "-frames:v", "1")
	return ffmpegtest.Make(t, "rich.mkv", ffmpegtest.With([]string{"-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=1",
		"-f", "lavfi", "-i", "sine=duration=1",
		"-f", "lavfi", "-i", "sine=frequency=880:duration=1", "-i", srt, "-i", srt, "-i", meta, "-map", "0", "-map", "1", "-map", "2", "-map", "3", "-map", "4",
		"-map_metadata", "5", "-map_chapters", "5", "-c:v", "libx264", "-preset", "ultrafast",
		"-pix_fmt", "yuv420p", "-c:a", "aac", "-c:s:0", "srt", "-c:s:1", "ass",
		"-attach", cover, "-metadata:s:5", "mimetype=image/jpeg", "-metadata:s:5", "filename=cover.jpg",
		"-attach", mediatest.Write(t, "font.ttf", []byte("a font")), "-metadata:s:6", "mimetype=application/x-truetype-font",
		"-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=spa", "-metadata:s:s:0", "language=fre",
		"-disposition:a:0", "0", "-disposition:a:1", "default", "-disposition:s:0", "0", "-disposition:s:1", "0"}, more...)...)
}

// tracks describes all streams but data in short.
func tracks(info media.Info) string {
	var words []string
	for _, s := range info.Streams {
		word := s.Type[:1] + ":" + s.Codec
		if s.Language != "" {
			word += ":" + s.Language
		}
		if s.Default && s.Type != "video" {
			word += "*"
		}
		if s.Cover {
			word += "(cover)"
		}
		if s.Type != "data" {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}

func TestStreamsAreAllCarried(t *testing.T) {
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	in := richFilm(t)
	info := ffmpegtest.Probe(t, r, in)
	if info.Chapters != 2 || tracks(info) != "v:h264 a:aac:eng a:aac:spa* s:subrip:fre s:ass v:mjpeg(cover) a:ttf" {
		t.Fatalf("the input is %s, %d chapters", tracks(info), info.Chapters)
	}
	rows := []struct{ format, tracks string }{
		{"mkv", "v:h264 a:aac:eng a:aac:spa* s:subrip:fre s:ass a:ttf v:mjpeg(cover)"},
		{"mp4", "v:h264 a:aac:eng a:aac:spa* s:mov_text:fre s:mov_text v:mjpeg(cover)"},
		{"mov", "v:h264 a:aac:eng a:aac:spa* s:mov_text:fra s:mov_text"}, // QuickTime has numbers for languages
		{"webm", "v:vp9 a:opus:eng a:opus:spa* s:webvtt:fre s:webvtt"},
		{"avi", "v:mpeg4 a:mp3 a:mp3"},
		{"m4a", "a:aac:spa* v:mjpeg(cover)"},
	}
	for _, row := range rows {
		t.Run(row.format, func(t *testing.T) {
			t.Parallel()
			out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(row.format, spec.Options{Copy: "never"})})
			if tracks(out) != row.tracks {
				t.Errorf("got %s\nwant %s", tracks(out), row.tracks)
			}
			f, _ := spec.Lookup(row.format)
			if want := map[bool]int{true: 2}[f.Caps.Chapters]; out.Chapters != want || out.Tags["title"] != "Rich" {
				t.Errorf("%d chapters, tags %v", out.Chapters, out.Tags)
			}
		})
	}
}

func TestSubtitlesBecomeTheTargetsKind(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	srt := mediatest.Write(t, "s.srt", []byte(subRip))
	rows := []struct{ name, encoder, mkv string }{
		{"in.mp4", "mov_text", "subrip"}, {"in.webm", "webvtt", "subrip"}, {"in.mkv", "ass", "ass"}, {"text.mkv", "text", "subrip"},
	}
	for _, row := range rows {
		codec := map[string]string{"in.webm": "libvpx"}[row.name]
		if codec == "" {
			codec = "mpeg4"
		}
		in := ffmpegtest.Make(t, row.name, "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=10:duration=1",
			"-i", srt, "-map", "0", "-map", "1", "-c:v", codec, "-c:s", row.encoder)
		for format, want := range map[string]string{"mp4": "mov_text", "mkv": row.mkv, "webm": "webvtt"} {
			out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Threads: 1}, Request: spectest.To(format, spec.Options{})})
			if !strings.Contains(tracks(out), "s:"+want) {
				t.Errorf("%s in %s to %s: %s, want %q in it", row.encoder, row.name, format, tracks(out), "s:"+want)
			}
		}
	}
}

func TestPicturesOfSubtitlesStayInMatroska(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	// FFmpeg makes no pictures of text, but a subtitle of DVD that is never
	// shown is one, too: the packets of another one, named as such.
	srt := mediatest.Write(t, "s.srt", []byte(subRip))
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=10:duration=1",
		"-i", srt, "-map", "0", "-map", "1", "-c:v", "mpeg4", "-c:s", "srt")
	data := mediatest.Read(t, in)
	named := []byte(strings.ReplaceAll(string(data), "S_TEXT/UTF8", "S_HDMV/PGS\x00"))
	in = mediatest.Write(t, "pgs.mkv", named)
	info := ffmpegtest.Probe(t, r, in)
	if want := "s:hdmv_pgs_subtitle"; !strings.Contains(tracks(info), want) {
		t.Fatalf("got %q, want %q in it", tracks(info), want)
	}
	if out, want := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To("mkv", spec.Options{})}),
		"s:hdmv_pgs_subtitle"; !strings.Contains(tracks(out), want) {
		t.Errorf("got %q, want %q in it", tracks(out), want)
	}
	task := Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To("mp4", spec.Options{})}
	if out := convert(t, r, task); strings.Contains(tracks(out), "s:") {
		t.Error(tracks(out))
	}
}

func TestColorTagsArrive(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "hdr.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=10:duration=0.5", "-c:v", "ffv1", "-pix_fmt", "yuv420p10le",
		"-vf", "setparams=color_primaries=bt2020:color_trc=smpte2084", // newer versions go by the frames
		"-color_primaries", "bt2020", "-color_trc", "smpte2084", "-colorspace", "bt2020nc", "-color_range", "tv")
	info := ffmpegtest.Probe(t, r, in)
	want := media.Color{Range: "tv", Matrix: "bt2020nc", Transfer: "smpte2084", Primaries: "bt2020"}
	if film, _ := info.Video(); film.Color != want {
		t.Fatalf("input has %+v, want %+v", film.Color, want)
	}
	for _, format := range []string{"mp4", "mov", "mkv", "webm"} {
		out := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{HDR: spec.HDRKeep})})
		if film, _ := out.Video(); film.Color != want {
			t.Errorf("%s: %+v, want %+v", format, film.Color, want)
		}
	}
}

func TestStreamsRestIsEverythingButTheVideo(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := richFilm(t)
	info := ffmpegtest.Probe(t, r, in)
	for format, want := range map[string]string{
		"mp4":  "a:aac:eng a:aac:spa* s:mov_text:fre* s:mov_text v:mjpeg(cover)",
		"mkv":  "a:aac:eng a:aac:spa* s:subrip:fre s:ass a:ttf a:bin_data", // the last one is the cover
		"webm": "a:opus:eng a:opus:spa* s:webvtt:fre s:webvtt",
	} {
		path := filepath.Join(t.TempDir(), "rest")
		task := Task{Params: ffmpeg.Params{Input: in, Output: path, Info: info, Threads: 1}, Request: spectest.To(format, spec.Options{})}
		a := newAttempt(task).withoutVideo()
		if err := New(r).extractCover(t.Context(), a); err != nil {
			t.Fatal(err)
		}
		args, err := lastPassArgs(a)
		if err != nil {
			t.Fatal(err)
		}
		if out, err := ffmpegtest.Command(t, args...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v %s", format, err, out)
		}
		if got := ffmpegtest.Probe(t, r, path); tracks(got) != want || got.Chapters != 2 {
			t.Errorf("%s: %s, %d chapters, want %q and 2", format, tracks(got), got.Chapters, want)
		}
	}
	silent := media.Info{Container: media.MOV, Duration: 1, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 64, Height: 64}}}
	args, err := audioFileArgs(Task{Params: ffmpeg.Params{Input: "/in", Output: "/out", Info: silent}, Request: spectest.To("mp4", spec.Options{})})
	if err != nil || !slices.Contains(args, "ffmetadata") || slices.Contains(args, "-map") {
		t.Errorf("of a silent film tags and chapters stay: %v, %v", args, err)
	}
}

// Some films have their audio description as the first track, and call that the default one.
func TestAudioDescriptionsAreNotTheFilmsSound(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	sounds := []string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=5:duration=1",
		"-f", "lavfi", "-i", "sine=duration=1", "-f", "lavfi", "-i", "sine=frequency=880:duration=1",
		"-map", "0", "-map", "1", "-map", "2", "-disposition:a:0", "default+visual_impaired", "-disposition:a:1", "0",
		"-metadata:s:a:0", "language=eng", "-metadata:s:a:1", "language=spa"}
	for file, want := range map[string]string{"a.mkv": "a:vorbis:eng a:vorbis:spa*", "a.ts": "a:aac:eng a:aac:spa*"} {
		in := ffmpegtest.Make(t, file, sounds...)
		info := ffmpegtest.Probe(t, r, in)
		heard, _ := info.Audio()
		if heard.Language != "spa" || info.Streams[1].Title != "Audio description" {
			t.Errorf("%s: %+v is heard, of %+v", file, heard, info.Streams)
		}
		out := filepath.Join(t.TempDir(), "out")
		made := convert(t, r, Task{Params: ffmpeg.Params{Input: in, Output: out, Info: info}, Request: spectest.To("mkv", spec.Options{Preset: "ultrafast"})})
		if heard, _ := made.Audio(); heard.Language != "spa" || !strings.Contains(tracks(made), want) {
			t.Errorf("%s: the output is %s", file, tracks(made))
		}
		if said, err := ffmpegtest.Command(t, "-i", out, "-f", "null", "-").CombinedOutput(); err != nil || !strings.Contains(string(said), "#0:2 -> #0:1") {
			t.Errorf("%s: other players do not take the second sound: %v %s, want \"#0:2 -> #0:1\" in it", file, err, said)
		}
	}
}
