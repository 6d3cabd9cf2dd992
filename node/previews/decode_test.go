package previews

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"image"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// look looks at a file that lies in one piece.
func look(t *testing.T, r *ffmpeg.Runner, path string) (Decoded, error) {
	t.Helper()
	dir := t.TempDir()
	if err := os.Link(path, filepath.Join(dir, "in")); err != nil {
		t.Fatal(err)
	}
	seen, err := NewDecoder(r).Look(t.Context(), ffmpeg.InputFile{Dir: dir, Files: []string{"in"}, Info: ffmpegtest.Probe(t, r, path)})
	left, _ := os.ReadDir(dir)
	if len(left) != 1 && !slices.ContainsFunc(left, func(e os.DirEntry) bool { return e.Name() == "tone.cube" }) {
		t.Errorf("left behind: %v", left)
	}
	return seen, err
}

// shade is the mean of a picture's luma, blue and red in the middle of it.
func shade(p *image.YCbCr) [3]int {
	mid := p.Rect.Max.Div(2)
	c := p.YCbCrAt(mid.X, mid.Y)
	return [3]int{int(c.Y), int(c.Cb), int(c.Cr)}
}

func isRed(p *image.YCbCr) bool {
	c := shade(p)
	return mediatest.Near(float64(c[0]), 76, 8) && mediatest.Near(float64(c[1]), 85, 8) && mediatest.Near(float64(c[2]), 255, 8)
}

func TestPreviewsOfASong(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, name := range []string{"a.mp3", "a.flac", "a.ogg", "a.m4a", "a.mka"} {
		seen, err := look(t, r, ffmpegtest.Covered(t, name))
		if err != nil {
			t.Errorf("%s: %v%s", name, err, ffmpegtest.Details(err))
			continue
		}
		if seen.Cover == nil || !isRed(seen.Cover) || seen.Cover.Rect.Dx() != 64 || len(seen.Scenes) != 0 {
			t.Errorf("%s: cover %+v, %d scenes", name, seen.Cover != nil, len(seen.Scenes))
		}
		if n := len(seen.Peaks); n < 9 || n > 12 || seen.Peaks[4] < 3000 || seen.Peaks[4] > 5000 { // a sine of an eighth
			t.Errorf("%s: %v", name, seen.Peaks)
		}
	}
}

func TestPreviewsSurviveADamagedCover(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for _, name := range []string{"a.mp3", "a.flac"} {
		song := mediatest.Read(t, ffmpegtest.Covered(t, name))
		front := bytes.LastIndex(song[:bytes.LastIndex(song, []byte{0xff, 0xd9})], []byte{0xff, 0xda}) // the scan of the last picture
		copy(song[front-40:], bytes.Repeat([]byte{0x11}, 80))
		seen, err := look(t, r, mediatest.Write(t, name, song))
		t.Log(name, shade(seen.Cover))
		if err != nil || seen.Cover == nil || isRed(seen.Cover) || len(seen.Peaks) < 9 {
			t.Errorf("%s: %v, cover %t, %d peaks", name, err, seen.Cover != nil, len(seen.Peaks))
		}
	}
}

func TestPreviewsOfAFilm(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	film := []string{"-f", "lavfi", "-i", "color=black:size=320x180:rate=10:duration=2[a];testsrc2=size=320x180:rate=10:duration=4[b];[a][b]concat", "-pix_fmt", "yuv420p", "-threads", "1"}
	for _, row := range []struct {
		name, path string
		w, h       int
	}{
		{"a film that begins black", ffmpegtest.Make(t, "film.mp4", film...), 320, 180},
		{"in Matroska", ffmpegtest.Make(t, "film.mkv", film...), 320, 180},
		{"from a phone that was held upright",
			mediatest.Write(t, "r.mp4", mediatest.Turned(mediatest.Read(t, ffmpegtest.Make(t, "film.mp4", film...)))), 180, 320},
	} {
		seen, err := look(t, r, row.path)
		if err != nil {
			t.Errorf("%s: %v%s", row.name, err, ffmpegtest.Details(err))
			continue
		}
		if len(seen.Scenes) != scenes || len(seen.Thumbs) != 6 || seen.Every != 1 || len(seen.Peaks) != 0 {
			t.Errorf("%s: %d scenes, %d thumbs every %v s, %d peaks", row.name, len(seen.Scenes), len(seen.Thumbs), seen.Every, len(seen.Peaks))
			continue
		}
		if got := seen.Scenes[0].Rect.Size(); got != image.Pt(row.w, row.h) {
			t.Errorf("%s: %v", row.name, got)
		}
		if first := shade(seen.Thumbs[0]); first != [3]int{0, 128, 128} && first != [3]int{0, 127, 127} || // versions round differently
			bytes.Equal(seen.Thumbs[0].Y, seen.Thumbs[4].Y) {
			t.Errorf("%s: begins with %v", row.name, first)
		}
	}
}

func TestPreviewsFromCuesEqualThoseOfAllKeyframes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	path := ffmpegtest.Make(t, "in", strings.Fields("-f lavfi -i testsrc2=s=160x90:r=5:d=100 -f lavfi -i sine=d=100:r=8000 -c:v libx264 -preset ultrafast -g 5 -c:a mp2 -ar 16000 -f matroska")...)
	dir := filepath.Dir(path)
	info, err := r.Probe(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	info.Streams[0].FPS = 5000 // only the keyframes of so many frames are decoded
	v := ffmpeg.InputFile{Dir: dir, Files: []string{"in"}, Info: info, Urgency: ffmpeg.Quick}
	want, err := NewDecoder(r).Look(t.Context(), v)
	if err != nil {
		t.Fatal(err)
	}
	v.Sparing = true
	got, err := NewDecoder(r).Look(t.Context(), v)
	if err != nil || len(got.Peaks) > 0 || len(got.Thumbs) != len(want.Thumbs) || len(got.Scenes) != len(want.Scenes) || len(got.Thumbs) < 20 {
		t.Fatalf("got %d thumbnails, %d scenes, %d peaks and %v, want %d, %d and none", len(got.Thumbs),
			len(got.Scenes), len(got.Peaks), err, len(want.Thumbs), len(want.Scenes))
	}
	if reflect.DeepEqual(got.Thumbs[3], got.Thumbs[4]) {
		t.Error("got the same thumbnail twice")
	}
	if extract, err := os.Stat(filepath.Join(dir, "keyframes")); err != nil || extract.Size() > info.Size/10 {
		t.Errorf("got the extract %v, %v, want under a tenth of %d bytes", extract, err, info.Size)
	}
}

// Taggers leave out of which type a picture is, or write one of their own.
func TestTaggedPictureTypeComesFromItsBytes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	jpeg := mediatest.Read(t, ffmpegtest.CoverFile(t, "c.jpg"))
	song := mediatest.Read(t, ffmpegtest.Make(t, "a.mp3", ffmpegtest.With(ffmpegtest.ToneArgs, "-id3v2_version", "0")...))
	covered := func(name string, args ...string) []byte {
		return mediatest.Read(t, ffmpegtest.Make(t, name, ffmpegtest.With(ffmpegtest.With(ffmpegtest.ToneArgs, "-i", ffmpegtest.CoverFile(t, "d.jpg"),
			"-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic"), args...)...))
	}
	covr := func(b []byte) []byte {
		at := bytes.Index(b, []byte("covr")) + 4 + 8
		return slices.Concat(b[:at], []byte{0, 0, 0, 0}, b[at+4:])
	}
	large := append(slices.Clone(jpeg), make([]byte, 100_000)...)
	for name, data := range map[string][]byte{
		"e.mp3": slices.Concat(song, mediatest.APETag(jpeg)),
		"f.ogg": mediatest.Read(t, ffmpegtest.Make(t, "f.ogg", ffmpegtest.With(ffmpegtest.ToneArgs, "-c:a", "libvorbis",
			"-metadata", "COVERARTMIME=image/jpeg", "-metadata", "COVERART="+base64.StdEncoding.EncodeToString(jpeg))...)),
		"g.wma":  wmaWith(mediatest.Read(t, ffmpegtest.Make(t, "g.wma", ffmpegtest.ToneArgs...)), large),
		"a.mp3":  slices.Concat(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "APIC", 0, slices.Concat([]byte("\x00\x00\x03\x00"), jpeg))), song),
		"b.mp3":  slices.Concat(mediatest.ID3Tag(3, 0, mediatest.ID3Frame(3, "APIC", 0, slices.Concat([]byte("\x00image/x-picture\x00\x03\x00"), jpeg))), song),
		"c.m4a":  covr(covered("c.m4a")),
		"d.flac": bytes.Replace(covered("d.flac"), []byte("image/jpeg"), []byte("image/cool"), 1),
	} {
		path := mediatest.Write(t, "in", data)
		info, err := r.Probe(t.Context(), path)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		seen, err := NewDecoder(r).Look(t.Context(), ffmpeg.InputFile{Dir: filepath.Dir(path), Files: []string{"in"}, Info: info})
		if err != nil || seen.Cover == nil || seen.Cover.Rect.Dx() != 64 || len(seen.Peaks) == 0 {
			t.Errorf("%s has no cover: %+v, %v", name, seen.Cover, err)
		}
	}
}

// wmaWith puts a cover into the header of a song.
func wmaWith(song, picture []byte) []byte {
	object := func(id string, body ...[]byte) []byte {
		all := slices.Concat(body...)
		return slices.Concat([]byte(id), binary.LittleEndian.AppendUint64(nil, uint64(24+len(all))), all)
	}
	wide := func(text string) (b []byte) {
		for _, c := range []byte(text + "\x00") {
			b = append(b, c, 0)
		}
		return b
	}
	value := slices.Concat([]byte{3}, binary.LittleEndian.AppendUint32(nil, uint32(len(picture))), wide("image/jpeg"), wide(""), picture)
	name := wide("WM/Picture")
	list := slices.Concat([]byte{1, 0, 0, 0, 0, 0, byte(len(name)), 0, 1, 0}, binary.LittleEndian.AppendUint32(nil, uint32(len(value))), name, value)
	library := object("\x94\x1c\x23\x44\x98\x94\xd1\x49\xa1\x41\x1d\x13\x4e\x45\x70\x54", list)
	more := object("\xb5\x03\xbf\x5f\x2e\xa9\xcf\x11\x8e\xe3\x00\xc0\x0c\x20\x53\x65",
		[]byte("\x11\xd2\xd3\xab\xba\xa9\xcf\x11\x8e\xe6\x00\xc0\x0c\x20\x53\x65\x06\x00"),
		binary.LittleEndian.AppendUint32(nil, uint32(len(library))), library)
	song = slices.Clone(song)
	end := binary.LittleEndian.Uint64(song[16:])
	binary.LittleEndian.PutUint64(song[16:], end+uint64(len(more)))
	binary.LittleEndian.PutUint32(song[24:], binary.LittleEndian.Uint32(song[24:])+1)
	return slices.Concat(song[:end], more, song[end:])
}

func TestInstallationFaultsAreNotBlamedOnTheFile(t *testing.T) {
	for _, row := range []struct {
		name, script string
		want         ffmpeg.Kind
	}{
		{"a library is missing", `echo "ffmpeg: error while loading shared libraries: libavdevice.so.59: cannot open" >&2; exit 127`, ffmpeg.Busy},
		{"a library is too old", `echo "ffmpeg: libm.so.6: version 'GLIBC_2.38' not found (required by ffmpeg)" >&2; exit 1`, ffmpeg.Busy},
		{"a library is half written", `kill -BUS $$`, ffmpeg.Busy},
		{"the program disappears", `rm "$0"; exit 1`, ffmpeg.Busy},
		{"FFmpeg 5 lacks the decoder", `echo "Decoder (codec hevc) not found for input stream #0:0" >&2; exit 1`, ffmpeg.NoDecoder},
		{"FFmpeg 9 lacks the decoder", `echo "Decoding requested, but no decoder found for: hevc" >&2; exit 234`, ffmpeg.NoDecoder},
		{"OpenH264 cannot decode the profile", `echo "[libopenh264 @ 0x55e2] DecodeFrame failed" >&2; exit 69`, ffmpeg.NoDecoder},
		{"only this file makes it crash", `[ "$2" = -version ] || kill -SEGV $$`, ffmpeg.Unexpected},
	} {
		t.Run(row.name, func(t *testing.T) {
			in := ffmpeg.InputFile{Dir: filepath.Dir(mediatest.Write(t, "in", nil)), Files: []string{"in"}, Info: plantest.Film}
			_, err := NewDecoder(ffmpegtest.WithFFmpeg(t, row.script)).Look(t.Context(), in)
			if told := (*ffmpeg.Error)(nil); !errors.As(err, &told) || told.Kind != row.want || told.Transient() != (row.want != ffmpeg.Unexpected) {
				t.Errorf("got %v, want %s", err, row.want)
			}
		})
	}
}

// These fail only with FFmpeg 7 and later.
func TestPreviewsOfAFilmWithOddColorTags(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	for name, tags := range ffmpegtest.OddColors {
		t.Run(name, func(t *testing.T) {
			if ffmpegtest.IsVersion5() {
				suite.LongExcept(t, "YCgCo")
			}
			if got, err := look(t, r, ffmpegtest.WithColors(t, tags)); err != nil || len(got.Scenes) == 0 || shade(got.Scenes[0])[0] < 100 {
				t.Errorf("got %d scenes and %v%s, want grey ones", len(got.Scenes), err, ffmpegtest.Details(err))
			}
		})
	}
}
