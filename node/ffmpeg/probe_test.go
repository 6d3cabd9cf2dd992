package ffmpeg_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestProbeTellsWhatAFileIs(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	rows := []struct {
		file  string
		args  []string
		typ   string
		kind  media.MediaKind
		codec string // of the film, else of the sound
	}{
		{"a.mp4", ffmpegtest.FilmArgs, "video/mp4", media.Video, "h264"},
		{"a.mov", ffmpegtest.FilmArgs, "video/quicktime", media.Video, "h264"},
		{"a.m4a", ffmpegtest.ToneArgs, "audio/mp4", media.Audio, "aac"},
		{"sound only.mp4", ffmpegtest.ToneArgs, "audio/mp4", media.Audio, "aac"},
		{"a.mkv", ffmpegtest.FilmArgs, "video/x-matroska", media.Video, "h264"},
		{"a.mka", ffmpegtest.ToneArgs, "audio/x-matroska", media.Audio, "vorbis"},
		{"a.webm", ffmpegtest.With(ffmpegtest.FilmArgs, "-c:v", "libvpx", "-c:a", "libopus", "-cpu-used", "8"), "video/webm", media.Video, "vp8"},
		{"sound.webm", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libopus"), "audio/webm", media.Audio, "opus"},
		{"live.webm", ffmpegtest.With(ffmpegtest.FilmArgs, "-c:v", "libvpx", "-c:a", "libopus", "-cpu-used", "8", "-live", "1"),
			"video/webm", media.Video, "vp8"},
		{"a.avi", ffmpegtest.FilmArgs, "video/x-msvideo", media.Video, "mpeg4"},
		{"a.flv", ffmpegtest.With(ffmpegtest.FilmArgs, "-ar", "44100"), "video/x-flv", media.Video, "flv1"},
		{"a.ts", ffmpegtest.FilmArgs, "video/mp2t", media.Video, "mpeg2video"},
		{"a.mpg", ffmpegtest.FilmArgs, "video/mpeg", media.Video, "mpeg1video"},
		{"a.wmv", ffmpegtest.FilmArgs, "video/x-ms-wmv", media.Video, "msmpeg4v3"},
		{"a.wma", ffmpegtest.ToneArgs, "audio/x-ms-wma", media.Audio, "wmav2"},
		{"a.ogg", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libvorbis"), "audio/ogg", media.Audio, "vorbis"},
		{"a.ogv", ffmpegtest.With(ffmpegtest.FilmArgs, "-c:v", "libtheora", "-c:a", "libvorbis"), "video/ogg", media.Video, "theora"},
		{"a.mp3", ffmpegtest.ToneArgs, "audio/mpeg", media.Audio, "mp3"},
		{"vbr without header.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-q:a", "2", "-write_xing", "0"), "audio/mpeg", media.Audio, "mp3"},
		{"a.wav", ffmpegtest.ToneArgs, "audio/wav", media.Audio, "pcm_s16le"},
		{"24.wav", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "pcm_s24le"), "audio/wav", media.Audio, "pcm_s24le"},
		{"a.flac", ffmpegtest.ToneArgs, "audio/flac", media.Audio, "flac"},
		{"a.aac", ffmpegtest.ToneArgs, "audio/aac", media.Audio, "aac"},
		{"a.aiff", ffmpegtest.ToneArgs, "audio/aiff", media.Audio, "pcm_s16be"},
	}
	for _, row := range rows {
		t.Run(row.file, func(t *testing.T) {
			t.Parallel()
			suite.LongExcept(t, "24.wav", "a.ogv")
			ffmpegtest.NeedEncoders(t, row.args)
			info := ffmpegtest.Probe(t, r, ffmpegtest.Make(t, row.file, row.args...))
			s, ok := info.Video()
			if !ok {
				s, ok = info.Audio()
			}
			if !ok || s.Codec != row.codec || info.Type != row.typ || info.Kind != row.kind {
				t.Errorf("got %s %s %s, want %s %s %s", info.Type, info.Kind, s.Codec, row.typ, row.kind, row.codec)
			}
			if !mediatest.Near(info.Duration, 2, 0.12) || info.BitRate <= 0 || info.Size <= 0 {
				t.Errorf("duration %v, bit rate %d, size %d", info.Duration, info.BitRate, info.Size)
			}
			if info.Kind == media.Video && !mediatest.Near(s.FPS, 25, 0.6) {
				t.Errorf("%v pictures a second", s.FPS)
			}
		})
	}
}

func TestProbeKeepsTagsAndTellsCoversFromFilms(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, name := range []string{"a.mp3", "a.flac", "a.m4a"} {
		for _, cover := range []string{"c.jpg", "c.png"} {
			info := ffmpegtest.Probe(t, r, ffmpegtest.SongWithCover(t, name, cover))
			if info.Kind != media.Audio {
				t.Errorf("%s with %s is %s, want %q", name, cover, info.Kind, media.Audio)
			}
			if s, ok := info.Cover(); !ok || s.Width != 64 || s.Height != 48 {
				t.Errorf("%s with %s: cover %+v, want Width 64 and Height 48", name, cover, s)
			}
			if info.Tags["title"] != "Ça va" || info.Tags["artist"] != "Someone" || info.Tags["track"] != "3" {
				t.Errorf("%s: tags %v", name, info.Tags)
			}
		}
	}
	for _, name := range []string{"a.ogg", "a.mka", "a.wma", "a.wav"} {
		info := ffmpegtest.Probe(t, r, ffmpegtest.Make(t, name, ffmpegtest.With(ffmpegtest.ToneArgs, "-metadata", "title=Ça va", "-metadata",
			"artist=Someone")...))
		if info.Tags["title"] != "Ça va" || info.Tags["artist"] != "Someone" {
			t.Errorf("%s: tags %v", name, info.Tags)
		}
	}
	bmp := ffmpegtest.SongWithCover(t, "a.flac", "c.bmp")
	if info := ffmpegtest.Probe(t, r, bmp); info.Kind != media.Audio {
		t.Errorf("a cover of a kind that is not copied makes it %s, want %q", info.Kind, media.Audio)
	}
}

func TestProbeRefusesByPolicy(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	r.Allow(ffmpeg.Policy{MaxDuration: 6 * time.Hour})
	slowWAV := mediatest.Read(t, ffmpegtest.Make(t, "a.wav", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "pcm_u8", "-ar", "8000")...))
	slowWAV[24], slowWAV[25] = 1, 0 // one sample a second
	slowWAV[28], slowWAV[29] = 1, 0
	rows := []struct {
		path string
		want string
	}{
		{ffmpegtest.Make(t, "magic.avi", ffmpegtest.With(ffmpegtest.FilmArgs, "-c:v", "magicyuv", "-an")...), "codec magicyuv"},
		{ffmpegtest.Make(t, "wide.mkv", "-f", "lavfi", "-i", "color=size=2000x20:rate=5:duration=1", "-c:v", "ffv1"), "20 times"},
		{ffmpegtest.Make(t, "fast.mov", "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=2000:duration=0.2"), "frames per second"},
		{ffmpegtest.Make(t, "sar.mp4", "-f", "lavfi", "-i", "color=size=64x64:rate=5:duration=1,setsar=20/1"), "stretch"},
		{mediatest.Write(t, "slow.wav", slowWAV), ""},
		{ffmpegtest.Make(t, "gap.mkv", "-f", "lavfi", "-i", "testsrc2=size=64x64:rate=1:duration=2,setpts=PTS*100000"), "hours"},
	}
	for _, row := range rows {
		_, err := r.Probe(t.Context(), row.path)
		if !errors.Is(err, ffmpeg.ErrRefused) && row.want != "" || err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: got %v, want %q%s", filepath.Base(row.path), err, row.want, ffmpegtest.Details(err))
		}
	}
}

func TestProbeOfWhatIsNoFile(t *testing.T) {
	r := ffmpegtest.Runner(t)
	song := ffmpegtest.Make(t, "song.wav", ffmpegtest.ToneArgs...)
	dir := filepath.Dir(song)
	t.Chdir(dir)
	if _, err := r.Probe(t.Context(), song); err != nil {
		t.Fatalf("got %v for a plain path, want no error", err)
	}
	for _, path := range []string{dir, filepath.Join(dir, "nothing"), "song.wav", dir + "/../" + filepath.Base(dir) + "/song.wav",
		ffmpegtest.Make(t, "a%03d.wav", ffmpegtest.ToneArgs...), song + "\x00b", "concat:" + song} {
		var e *ffmpeg.Error
		if _, err := r.Probe(t.Context(), path); err == nil || errors.As(err, &e) {
			t.Errorf("%q: got %v, want an error of the system", path, err)
		}
	}
}

func TestProbeThatIsSlowIsStopped(t *testing.T) {
	suite.Slow(t)
	r, err := ffmpeg.New(t.Context(), ffmpeg.Config{Logger: slog.New(slog.DiscardHandler), Limits: ffmpeg.Limits{Probe: time.Nanosecond}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Probe(t.Context(), ffmpegtest.Make(t, "a.mkv", ffmpegtest.ToneArgs...)); !errors.Is(err, ffmpeg.ErrRefused) ||
		!strings.Contains(err.Error(), "too long") {
		t.Errorf("got %v, want %v and \"too long\" in it", err, ffmpeg.ErrRefused)
	}
}

// Shops say in the place of the codec that a song or a book is encrypted.
func TestCopyProtectedFilesAreRefused(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.m4a", "-f", "lavfi", "-i", "sine=duration=0.2"))
	for _, mark := range []string{"drms", "aavd"} {
		_, err := r.Probe(t.Context(), mediatest.Write(t, mark+".m4a", bytes.Replace(song, []byte("mp4a"), []byte(mark), 1)))
		if !errors.Is(err, ffmpeg.ErrRefused) || !strings.Contains(err.Error(), "copy-protected") {
			t.Errorf("%s: %v, want %v and \"copy-protected\" in it", mark, err, ffmpeg.ErrRefused)
		}
	}
}

func TestProbeTellsRotationChaptersLanguageAndSubtitles(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	rotated := mediatest.Write(t, "r.mp4", mediatest.Turned(mediatest.Read(t, ffmpegtest.Film(t))))
	info := ffmpegtest.Probe(t, r, rotated)
	s, _ := info.Video()
	if w, h := s.Size(); s.Rotation != 270 || w != 240 || h != 320 {
		t.Errorf("rotation %d, seen as %d×%d, want s.Rotation 270 and w 240 and h 320", s.Rotation, w, h)
	}
	srt := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,000 --> 00:00:01,000\nHello\n"))
	meta := mediatest.Write(t, "m.txt", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=0\nEND=1000\n[CHAPTER]\nTIMEBASE=1/1000\nSTART=1000\nEND=2000\n"))
	rich := ffmpegtest.Make(t, "rich.mkv", ffmpegtest.With(ffmpegtest.FilmArgs[:8], "-i", srt,
		"-i", meta, "-map", "0", "-map", "1", "-map", "2", "-map_chapters", "3",
		"-metadata:s:a:0", "language=spa", "-attach", ffmpegtest.Song(t), "-metadata:s:t", "mimetype=application/octet-stream")...)
	info = ffmpegtest.Probe(t, r, rich)
	a, _ := info.Audio()
	if info.Chapters != 2 || a.Language != "spa" || info.Kind != media.Video || len(info.Streams) != 4 {
		t.Errorf("chapters %d, language %q, streams %+v", info.Chapters, a.Language, info.Streams)
	}
}

func TestProbeRefusesWhatIsNotMedia(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	secret := ffmpegtest.Film(t)
	dir := filepath.Dir(secret)
	bad := mediatest.NotMedia(t)
	for name, data := range map[string]string{
		"playlist naming a sibling": "#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXTINF:10,\nfilm.mp4\n#EXT-X-ENDLIST\n",
		"playlist naming itself":    "#EXTM3U\n#EXT-X-TARGETDURATION:10\n#EXTINF:10,\nx.mp4\n#EXT-X-ENDLIST\n",
		"concat of a sibling":       "ffconcat version 1.0\nfile film.mp4\n",
		"an MP3 header and noise":   "ID3\x04\x00\x00\x00\x00\x00\x01\x00" + strings.Repeat("nothing here ", 1000),
		"an Ogg page and noise":     "OggS\x00" + strings.Repeat("nothing here ", 1000),
		"a RIFF header alone":       "RIFF\x00\x00\x00\x00WAVE",
		"an MP4 header alone":       "\x00\x00\x00\x18ftypisom\x00\x00\x02\x00isommp41",
		"a Matroska header alone":   "\x1a\x45\xdf\xa3\x8b\x42\x82\x88matroska",
		"a FLAC header alone":       "fLaC\x00\x00\x00\x22" + strings.Repeat("\x00", 34),
		"an endless box":            "\x00\x00\x00\x18ftypisom\x00\x00\x02\x00isommp41\x00\x00\x00\x01moov\x7f\xff\xff\xff\xff\xff\xff\xff",
	} {
		bad[name] = []byte(data)
	}
	for name, data := range bad {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(dir, "x.mp4")
			if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
			info, err := r.Probe(t.Context(), path)
			var e *ffmpeg.Error
			if !errors.As(err, &e) || !errors.Is(err, ffmpeg.ErrNotMedia) || !e.Permanent() {
				t.Fatalf("got %+v, %v", info, err)
			}
			if strings.Contains(e.Msg+e.Log, dir) || e.Msg == "" {
				t.Errorf("texts %q and %q", e.Msg, e.Log)
			}
		})
	}
}

func TestProbeOfCutAndBrokenFiles(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	plain := mediatest.Read(t, ffmpegtest.Make(t, "a.mp4", ffmpegtest.FilmArgs...)) // its index stands at the end
	fast := mediatest.Read(t, ffmpegtest.Film(t))
	mkv := mediatest.Read(t, ffmpegtest.Make(t, "a.mkv", ffmpegtest.FilmArgs...))
	avi := mediatest.Read(t, ffmpegtest.Make(t, "a.avi", ffmpegtest.FilmArgs...))
	mp3 := mediatest.Read(t, ffmpegtest.Song(t))
	flip := func(data []byte) []byte {
		data = slices.Clone(data)
		for i := len(data) / 3; i < len(data); i += 997 {
			data[i] ^= 0x55
		}
		return data
	}
	rows := []struct {
		name string
		data []byte
		want string // words of the error; empty: accepted
	}{
		{"an MP4 without its end", plain[:len(plain)/2], "incomplete"},
		{"an MP4 with its index in front", fast[:len(fast)/2], ""},
		{"half a Matroska file", mkv[:len(mkv)/2], ""},
		{"half an AVI file", avi[:len(avi)/2], ""},
		{"half an MP3", mp3[:len(mp3)/2], ""},
		{"an MP3 with flipped bits", flip(mp3), ""},
		{"a Matroska file with flipped bits", flip(mkv), ""},
		{"a hundred bytes of an MP4", fast[:100], "damaged or incomplete"},
	}
	for _, row := range rows {
		info, err := r.Probe(t.Context(), mediatest.Write(t, "x", row.data))
		switch {
		case row.want == "" && err != nil:
			t.Errorf("%s: %v%s", row.name, err, ffmpegtest.Details(err))
		case row.want == "" && info.Duration <= 0:
			t.Errorf("%s: no duration", row.name)
		case row.want != "" && (!errors.Is(err, ffmpeg.ErrNotMedia) && !errors.Is(err, ffmpeg.ErrRefused) || !strings.Contains(err.Error(), row.want)):
			t.Errorf("%s: got %v, want %q", row.name, err, row.want)
		}
	}
}
