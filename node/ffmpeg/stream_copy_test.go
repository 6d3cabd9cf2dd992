package ffmpeg

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestCopiesOnlyWhatNeedsNoEncoding(t *testing.T) {
	film := func(c media.Container, codec, pix, sound string) media.Info {
		return media.Info{Container: c, Kind: media.Video, Duration: 1, Streams: []media.Stream{
			{Index: 0, Type: "video", Codec: codec, PixFmt: pix, Width: 64, Height: 64, FPS: 25},
			{Index: 1, Type: "audio", Codec: sound, Profile: "LC", Channels: 2, SampleRate: 48000}}}
	}
	song := func(c media.Container, codec string, channels int) media.Info {
		return media.Info{Container: c, Kind: media.Audio, Duration: 1, Streams: []media.Stream{{Type: "audio", Codec: codec, Channels: channels, SampleRate: 44100}}}
	}
	with := func(info media.Info, change func(*media.Info)) media.Info {
		info.Streams = slices.Clone(info.Streams)
		change(&info)
		return info
	}
	good := film(media.Matroska, "h264", "yuv420p", "aac")
	rows := []struct {
		name    string
		info    media.Info
		format  string
		options string
		want    Copying
	}{
		{"the film of a Matroska file into MP4", good, "mp4", ``, Copying{true, true}},
		{"a codec that was asked for and is there", film(media.MOV, "hevc", "yuv420p", "aac"), "mkv", `{"video_codec":"libx265"}`, Copying{true, true}},
		{"a codec that is not the default one", film(media.MOV, "hevc", "yuv420p", "aac"), "mkv", ``, Copying{false, true}},
		{"a sound that MP4 is not made with", film(media.Matroska, "h264", "yuv420p", "opus"), "mp4", ``, Copying{true, false}},
		{"a quality that was asked for", good, "mp4", `{"crf":20}`, Copying{false, true}},
		{"a preset that was asked for", good, "mp4", `{"preset":"fast"}`, Copying{false, true}},
		{"ten bits", film(media.MOV, "h264", "yuv420p10le", "aac"), "mp4", ``, Copying{false, true}},
		{"all colours", film(media.MOV, "h264", "yuv444p", "aac"), "mp4", ``, Copying{false, true}},
		{"the range of a computer's screen", film(media.MOV, "h264", "yuvj420p", "aac"), "mp4", ``, Copying{false, true}},
		{"AVI has no timestamps", film(media.AVI, "h264", "yuv420p", "aac"), "mp4", ``, Copying{}},
		{"transport streams jump", film(media.MPEGTS, "h264", "yuv420p", "aac"), "mp4", ``, Copying{}},
		{"AVI cannot tell the order of pictures", film(media.MOV, "mpeg4", "yuv420p", "mp3"), "avi", ``, Copying{}},
		{"VP9 into WebM", film(media.WebM, "vp9", "yuv420p", "opus"), "webm", ``, Copying{true, true}},
		{"an odd size", with(good, func(i *media.Info) { i.Streams[0].Width = 63 }), "mp4", ``, Copying{false, true}},
		{"turned from MP4 to MOV", with(film(media.MOV, "h264", "yuv420p", "aac"), func(i *media.Info) { i.Streams[0].Rotation = 90 }), "mov", ``, Copying{true, true}},
		{"turned from MP4 to Matroska", with(film(media.MOV, "h264", "yuv420p", "aac"), func(i *media.Info) { i.Streams[0].Rotation = 90 }), "mkv", ``, Copying{false, true}},
		{"an estimated duration", with(good, func(i *media.Info) { i.Estimated = true }), "mp4", ``, Copying{}},
		{"one of two sounds is another", with(good, func(i *media.Info) {
			i.Streams = append(i.Streams, media.Stream{Index: 2, Type: "audio", Codec: "mp3", Channels: 2, SampleRate: 48000})
		}), "mp4", ``, Copying{true, false}},
		{"AAC that not all players know", with(good, func(i *media.Info) { i.Streams[1].Profile = "HE-AAC" }), "mp4", ``, Copying{true, false}},
		{"MP3 to MP3", song(media.MP3, "mp3", 2), "mp3", ``, Copying{false, true}},
		{"MP3 to MP3 of another bitrate", song(media.MP3, "mp3", 2), "mp3", `{"bitrate":"192k"}`, Copying{}},
		{"FLAC to FLAC", song(media.FLAC, "flac", 8), "flac", ``, Copying{false, true}},
		{"FLAC to FLAC of another compression", song(media.FLAC, "flac", 2), "flac", `{"compression":8}`, Copying{}},
		{"Vorbis in Ogg", song(media.Ogg, "vorbis", 2), "ogg", ``, Copying{false, true}},
		{"Opus in Ogg, which becomes Vorbis", song(media.Ogg, "opus", 2), "ogg", ``, Copying{}},
		{"WAV of 24 bits", song(media.WAV, "pcm_s24le", 2), "wav", ``, Copying{false, true}},
		{"FLAC of 24 bits", song(media.FLAC, "flac", 2), "wav", ``, Copying{}},
		{"the sound of a film", film(media.MOV, "h264", "yuv420p", "mp3"), "mp3", ``, Copying{false, true}},
	}
	for _, row := range rows {
		o, err := parsed(row.format, []byte(row.options))
		if err != nil {
			t.Fatalf("%s: %v", row.name, err)
		}
		if got := to(row.format, o).copies(row.info); got != row.want {
			t.Errorf("%s: %+v, want %+v", row.name, got, row.want)
		}
		recipe := to(row.format, o).Recipe(row.info)
		if strings.Contains(recipe, "film=copied") != row.want.Film || strings.Contains(recipe, "sound=copied") != row.want.Sound {
			t.Errorf("%s: recipe %q", row.name, recipe)
		}
		o.Copy = copyNever
		if got := to(row.format, o).copies(row.info); got != (Copying{}) {
			t.Errorf("%s: copied in spite of never", row.name)
		}
	}
}

// packets are the hashes of a stream's packets, in order.
func packets(t *testing.T, path, stream string) string {
	t.Helper()
	sums := makeMedia(t, "sums.txt", "-i", path, "-map", "0:"+stream+":0", "-c", "copy", "-bsf:v", "h264_mp4toannexb", "-f", "framehash", "-hash", "md5")
	var b strings.Builder
	for line := range strings.Lines(string(readFile(t, sums))) {
		if fields := strings.Split(line, ","); len(fields) > 5 {
			b.WriteString(strings.TrimSpace(fields[5]) + "\n")
		}
	}
	return b.String()
}

// h264Film is a film of one second in MP4 with sound in AAC.
func h264Film(t *testing.T) string {
	return makeMedia(t, "film.mp4", "-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=1", "-f", "lavfi", "-i", "sine=duration=1:sample_rate=48000",
		"-c:v", "libx264", "-preset", "ultrafast", "-g", "10", "-pix_fmt", "yuv420p", "-c:a", "aac", "-threads", "1")
}

func TestStreamCopyHasTheSamePackets(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := h264Film(t)
	info := probe(t, r, in)
	for _, format := range []string{"mp4", "mkv", "mov"} {
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to(format, Options{}), Threads: 1}
		report, err := r.Convert(t.Context(), p, nil)
		if err != nil {
			t.Fatalf("%s: %v%s", format, err, details(err))
		}
		if report.Copied != (Copying{true, true}) || !slices.Contains(report.Notes, "The video was copied without encoding.") {
			t.Errorf("%s: %+v", format, report)
		}
		if err := to(format, Options{}).CheckOutput(info, probe(t, r, p.Output)); err != nil {
			t.Errorf("%s: %v", format, err)
		}
		if packets(t, in, "v") != packets(t, p.Output, "v") {
			t.Errorf("%s: other packets", format)
		}
		p.To, p.Output = to(format, Options{Copy: copyNever}), filepath.Join(t.TempDir(), "encoded")
		if report, err = r.Convert(t.Context(), p, nil); err != nil || report.Copied != (Copying{}) || packets(t, in, "v") == packets(t, p.Output, "v") {
			t.Errorf("%s: copied in spite of never: %v", format, err)
		}
	}
}

func TestSongsAreCopied(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	for name, encoder := range map[string]string{"a.mp3": "libmp3lame", "a.flac": "flac", "a.wav": "pcm_s16le", "a.ogg": "libvorbis", "a.m4a": "aac", "a.aac": "aac"} {
		in := makeMedia(t, name, with(toneArgs, "-c:a", encoder, "-metadata", "title=Tone")...)
		format := filepath.Ext(name)[1:]
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to(format, Options{}), Threads: 1}
		report, err := r.Convert(t.Context(), p, nil)
		if err != nil || !report.Copied.Sound {
			t.Errorf("%s: %+v %v, want Copied.Sound true", name, report, err)
			continue
		}
		a := makeMedia(t, "a.raw", "-i", in, "-f", "s16le")
		b := makeMedia(t, "b.raw", "-i", p.Output, "-f", "s16le")
		if string(readFile(t, a)) != string(readFile(t, b)) {
			t.Errorf("%s: the copy sounds otherwise", name)
		}
	}
}

func TestFilmCopiedAndSoundEncoded(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := makeMedia(t, "in.mkv", "-i", h264Film(t), "-c:v", "copy", "-c:a", "libvorbis")
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: probe(t, r, in), To: to("mp4", Options{}), Threads: 1}
	report, err := r.Convert(t.Context(), p, nil)
	if want := (Copying{Film: true}); err != nil || report.Copied != want {
		t.Fatalf("%+v %v, want Copied %+v", report, err, want)
	}
	if sound, _ := probe(t, r, p.Output).Audio(); sound.Codec != "aac" || packets(t, in, "v") != packets(t, p.Output, "v") {
		t.Errorf("sound %+v", sound)
	}
}

// A clip that was cut without encoding hides pictures behind an edit list.
func TestStreamCopyThatWouldShowHiddenFramesIsEncoded(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := newRunner(t, Limits{})
	in := makeMedia(t, "clip.mp4", "-ss", "0.3", "-i", h264Film(t), "-c", "copy")
	info := probe(t, r, in)
	for format, copied := range map[string]bool{"mkv": false, "mov": true} {
		last := 0.0
		p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to(format, Options{}), Threads: 1}
		report, err := r.Convert(t.Context(), p, func(p Progress) {
			if p.Fraction < last {
				t.Errorf("progress falls from %v to %v", last, p.Fraction)
			}
			last = p.Fraction
		})
		if err != nil {
			t.Fatalf("%s: %v%s", format, err, details(err))
		}
		if report.Copied.Film != copied || last != 1 || copied == slices.ContainsFunc(report.Notes, func(n string) bool { return strings.Contains(n, "failed") }) {
			t.Errorf("%s: %+v", format, report)
		}
		frames := strings.Count(string(readFile(t, makeMedia(t, "f.txt", "-i", p.Output, "-map", "0:v", "-f", "framemd5"))), "\n0,")
		want := strings.Count(string(readFile(t, makeMedia(t, "f.txt", "-i", in, "-map", "0:v", "-f", "framemd5"))), "\n0,")
		if frames != want {
			t.Errorf("%s: %d pictures instead of %d", format, frames, want)
		}
	}
}

func TestRotationStaysInACopy(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := writeFile(t, "r.mp4", turned(readFile(t, h264Film(t))))
	info := probe(t, r, in)
	film, _ := info.Video()
	for format, want := range map[string]media.Stream{"mov": {Width: 160, Height: 120, Rotation: film.Rotation}, "mkv": {Width: 120, Height: 160}} {
		out := convert(t, r, Params{Input: in, Info: info, To: to(format, Options{}), Threads: 1})
		if s, _ := out.Video(); s.Width != want.Width || s.Height != want.Height || s.Rotation != want.Rotation {
			t.Errorf("%s: %+v, want Width %v and Height %v and Rotation %v", format, s, want.Width, want.Height, want.Rotation)
		}
	}
}

func TestSubtitlesThatCannotBeKeptAreLeftOut(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := newRunner(t, Limits{})
	in := richFilm(t)
	info := probe(t, r, in)
	for i := range info.Streams { // what a damaged header may say of text
		if info.Streams[i].Codec == "subrip" {
			info.Streams[i].Codec = "mov_text"
			info.Streams[i].Index = 60
		}
	}
	p := Params{Input: in, Output: filepath.Join(t.TempDir(), "out"), Info: info, To: to("mkv", Options{}), Threads: 1}
	report, err := r.Convert(t.Context(), p, nil)
	if err != nil || !strings.Contains(strings.Join(report.Notes, " "), "were left out, because the conversion failed with them") {
		t.Fatalf("%v: %q", err, report.Notes)
	}
	if out := probe(t, r, p.Output); countAudioTracks(out) != 2 || strings.Contains(tracks(out), "s:") {
		t.Error(tracks(out))
	}
}
