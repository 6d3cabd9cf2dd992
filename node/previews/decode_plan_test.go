package previews

import (
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/media"
)

func TestGlanceArguments(t *testing.T) {
	film := media.Stream{Index: 0, Type: "video", Codec: "h264", Width: 1920, Height: 1080, FPS: 25}
	sound := media.Stream{Index: 1, Type: "audio", Codec: "aac", Channels: 2, SampleRate: 48000}
	cover := media.Stream{Index: 2, Type: "video", Codec: "png", Width: 1000, Height: 1000, Cover: true}
	for _, row := range []struct {
		name  string
		info  media.Info
		files []string
		want  []string
		not   []string
	}{
		{"a long film is decoded at its key pictures alone",
			media.Info{Container: media.MOV, Duration: 7200, Streams: []media.Stream{film, sound}}, []string{"in"},
			[]string{"-skip_frame:0 nokey", "-discard:0 nokey", "fps=1/24:start_time=0,scale=160:90",
				"fps=1/300:start_time=0,scale=640:360", "-map 0:1 -ac 1", "-i file:in "}, nil},
		{"a short one whole", media.Info{Container: media.MOV, Duration: 5, Streams: []media.Stream{film}},
			[]string{"in"}, []string{"fps=1/1:start_time=0"}, []string{"nokey", "pipe:1"}},
		{"a song has one picture", media.Info{Container: media.MOV, Duration: 200, Streams: []media.Stream{sound, cover}},
			[]string{"in"}, []string{"-map 0:2 -vf scale=640:640", "-map 0:1 -ac 1"}, []string{"fps"}},
		{"files in a row", media.Info{Container: media.MP3, Duration: 200, Streams: []media.Stream{sound}}, []string{"in", "in.1"},
			[]string{"-protocol_whitelist file,concat", "-i concat:file:in|file:in.1"}, nil},
	} {
		got := strings.Join(planPreviews(row.info, coversOf(row.info)).args(ffmpeg.InputFile{Dir: "/d", Files: row.files, Info: row.info}), " ")
		for _, want := range row.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: no %q in %s", row.name, want, got)
			}
		}
		for _, not := range row.not {
			if strings.Contains(got, not) {
				t.Errorf("%s: %q in %s", row.name, not, got)
			}
		}
	}
}

func TestPicturesFit(t *testing.T) {
	for _, row := range []struct {
		name string
		s    media.Stream
		w, h int
	}{
		{"a wide one", media.Stream{Width: 1920, Height: 800}, 640, 266},
		{"a turned one", media.Stream{Width: 1920, Height: 1080, Rotation: 90}, 360, 640},
		{"one that is small enough", media.Stream{Width: 101, Height: 50}, 102, 50},
		{"one with long pixels", media.Stream{Width: 720, Height: 576, SampleAspect: 64.0 / 45}, 640, 360},
		{"a line", media.Stream{Width: 4000, Height: 2}, 640, 2},
	} {
		if w, h := fit(row.s, ScenePixels); w != row.w || h != row.h {
			t.Errorf("%s is %d×%d, want w %v and h %v", row.name, w, h, row.w, row.h)
		}
	}
}

func TestOpenH264MayDecode(t *testing.T) {
	if !slices.Contains(strings.Split(previewDecoders, ","), ffmpeg.OpenH264) {
		t.Errorf("%s is not in %s", ffmpeg.OpenH264, previewDecoders)
	}
}
