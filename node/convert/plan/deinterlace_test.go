package plan

import (
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestDeinterlaceIsReported(t *testing.T) {
	film := media.Info{Container: media.MOV, Kind: media.Video, Duration: 1,
		Streams: []media.Stream{{Type: "video", Codec: "h264", PixFmt: "yuv420p", Width: 720, Height: 576, FPS: 25, Interlaced: true}}}
	for _, row := range []struct {
		format string
		o      spec.Options
		want   string
	}{
		{"mp4", spec.Options{}, "stays interlaced, since it was copied"},
		{"mp4", spec.Options{Copy: spec.CopyNever}, "was deinterlaced"},
		{"mp4", spec.Options{Copy: spec.CopyNever, Deinterlace: spec.DeinterlaceNever}, ""},
		{"webm", spec.Options{}, "was deinterlaced"},
		{"webm", spec.Options{Deinterlace: spec.DeinterlaceNever}, "cannot mark it"},
		{"mkv", spec.Options{VideoCodec: spec.FFV1.Name}, ""},
	} {
		got := strings.Join(note.Texts(New(spectest.To(row.format, row.o), film).Notes()), " ")
		if !strings.Contains(got, row.want) || row.want == "" && strings.Contains(got, "interlaced") {
			t.Errorf("%s %+v: %q, want %q", row.format, row.o, got, row.want)
		}
	}
}
