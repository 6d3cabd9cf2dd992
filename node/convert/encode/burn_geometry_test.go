package encode

import (
	"encoding/binary"
	"errors"
	"image"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// brightBox returns the rectangle around all that is nearly white in the last frame of a film.
func brightBox(t *testing.T, path string) (box image.Rectangle) {
	frames, width := grey(t, ffmpegtest.Runner(t), path)
	for i, v := range frames[len(frames)-1] {
		if v > 200 {
			box = box.Union(image.Rect(i%width, i/width, i%width+1, i/width+1))
		}
	}
	return box
}

func isNear(a, b image.Rectangle, by int) bool { return a.In(b.Inset(-by)) && b.In(a.Inset(-by)) }

// burnedBox burns a subtitle file into a grey film, and returns where it shows.
func burnedBox(t *testing.T, source, subtitles string, o spec.Options) image.Rectangle {
	in := ffmpegtest.Make(t, "in.mkv", "-copyts", "-f", "lavfi", "-i", "color=gray:r=10:d=0.6:s="+source, "-i", subtitles, "-c:v", "mpeg4", "-c:s", "copy")
	o.BurnSubtitles, o.Preset, o.CRF = "1", "ultrafast", new(10)
	return brightBox(t, convertedTo(t, ffmpegtest.Runner(t), in, "mp4", o))
}

func assScript(t *testing.T, frame, event string) string {
	w, h, _ := strings.Cut(frame, "x")
	return mediatest.Write(t, "s.ass", []byte("[Script Info]\nScriptType: v4.00+\nPlayResX: "+w+"\nPlayResY: "+h+"\n\n[V4+ Styles]\n"+
		"Format: Name, Fontname, Fontsize, PrimaryColour, Alignment, MarginV\nStyle: Default,Go,24,&H00FFFFFF,2,10\n\n[Events]\n"+
		"Format: Layer, Start, End, Style, Name, MarginL, MarginR, MarginV, Effect, Text\nDialogue: 0,0:00:00.00,0:00:01.00,Default,,"+event+"\n"))
}

func TestBurnedTextKeepsItsShapeOnWidePixels(t *testing.T) {
	suite.Long(t)
	srt := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,000 --> 00:00:01,000\nOOOOOOOO\n"))
	for name, row := range map[string]struct {
		subtitles string
		stretch   float64
	}{
		"SubRip":                    {srt, 1},
		"ASS for the screen":        {assScript(t, "512x288", "0,0,0,,OOOOOOOO"), 1},
		"ASS for the stored pixels": {assScript(t, "360x288", "0,0,0,,OOOOOOOO"), 512.0 / 360},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			square, wide := burnedBox(t, "512x288", row.subtitles, spec.Options{}), burnedBox(t, "360x288,setsar=64/45", row.subtitles, spec.Options{})
			if shown := float64(wide.Dx()) * 512 / 360; !mediatest.Near(shown, row.stretch*float64(square.Dx()), 5) || wide.Dy() != square.Dy() {
				t.Errorf("got %.0f×%d on the screen, want %v times as wide as %v", shown, wide.Dy(), row.stretch, square.Size())
			}
		})
	}
}

// boxPGS returns Blu-ray subtitles for 320×180 pixels that show a white box of 40×8.
func boxPGS(t *testing.T, x, y uint16) string {
	file := whiteBoxPGS(0, 5000)
	const canvasAt, placeAt = 13, 28
	binary.BigEndian.PutUint32(file[canvasAt:], 320<<16|180)
	binary.BigEndian.PutUint32(file[placeAt:], uint32(x)<<16|uint32(y))
	return mediatest.Write(t, "s.sup", file)
}

func TestBurnedSubtitlesKeepSizeAndPlaceInACrop(t *testing.T) {
	suite.Slow(t)
	const bars, sign = "24:24:0:0", `0,0,0,,{\an7\pos(100,60)\p1}m 0 0 l 40 0 40 8 0 8`
	at := func(x, y int) image.Rectangle { return image.Rect(x, y, x+40, y+8) }
	for _, row := range []struct {
		name, source, subtitles, crop string
		want                          image.Rectangle
	}{
		{"a sign", "320x180", assScript(t, "320x180", sign), "24:24:40:0", at(60, 36)},
		{"a bitmap in the picture", "320x180", boxPGS(t, 100, 140), bars, at(100, 116)},
		{"a bitmap in the lower bar", "320x180", boxPGS(t, 100, 160), bars, at(100, 112)},
		{"a bitmap in the upper bar", "320x180", boxPGS(t, 100, 10), bars, at(100, 10)},
		{"a bitmap between side bars", "320x180", boxPGS(t, 100, 160), "0:0:40:40", at(60, 160)},
		{"a bitmap for bars that are gone", "320x132", boxPGS(t, 100, 160), "", at(100, 112)},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "a_sign", "a_bitmap_in_the_lower_bar")
			t.Parallel()
			if got := burnedBox(t, row.source, row.subtitles, spec.Options{Crop: row.crop}); !isNear(got, row.want, 1) {
				t.Errorf("got %v, want %v", got, row.want)
			}
		})
	}
	for name, row := range map[string]struct {
		event string
		moves bool
	}{"inside": {"0,0,40,,OOO", false}, "in the bar": {"0,0,0,,OOO", true}, "placed in the bar": {`0,0,0,,{\pos(160,176)}OOO`, true}} {
		t.Run("text "+name, func(t *testing.T) {
			suite.LongExcept(t, "text_in_the_bar")
			t.Parallel()
			script := assScript(t, "320x180", row.event)
			want, got := burnedBox(t, "320x180", script, spec.Options{}).Sub(image.Pt(0, 24)), burnedBox(t, "320x180", script, spec.Options{Crop: bars})
			if row.moves {
				want = want.Add(image.Pt(0, got.Min.Y-want.Min.Y))
			}
			if !isNear(got, want, 1) || got.Max.Y < 100 {
				t.Errorf("got %v, want %v near the bottom", got, want)
			}
		})
	}
}

func TestBurnNotesCharactersWithoutAFont(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	r := ffmpegtest.Runner(t)
	srt := mediatest.Write(t, "s.srt", []byte("1\n00:00:00,000 --> 00:00:00,400\nПривет\n\n2\n00:00:01,000 --> 00:00:01,400\n\U00013f00\U00030100\n"))
	in := ffmpegtest.Make(t, "in.mkv", "-f", "lavfi", "-i", "color=r=10:d=2:s=160x120", "-i", srt, "-c:v", "mpeg4", "-g", "10", "-c:s", "copy")
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mp4"), Info: ffmpegtest.Probe(t, r, in), Threads: 1},
		Request: spectest.To("mp4", spec.Options{BurnSubtitles: "1", Preset: "ultrafast"})}
	x, want := ffmpegtest.Index(t, r, in, p.Info), note.Texts([]note.Note{note.FontMissing.With()})
	if report, err := New(r).Convert(t.Context(), p, nil); err != nil || !slices.Equal(note.Texts(report.Notes), want) {
		t.Errorf("got %q, %v, want %q", note.Texts(report.Notes), err, want)
	}
	for i, s := range everyKey(x) {
		if report, err := New(r).Segment(t.Context(), p, x, s, nil); err != nil || !slices.Equal(note.Texts(report.Notes), want[:i]) {
			t.Errorf("segment %d: got %q, %v, want %q", i, note.Texts(report.Notes), err, want[:i])
		}
	}
	p.NeedsFonts = true
	if _, err := New(r).Convert(t.Context(), p, nil); !errors.Is(err, ffmpeg.ErrNoFont) {
		t.Errorf("got %v, want no fallback without the subtitles", err)
	}
}
