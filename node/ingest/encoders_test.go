package ingest

import (
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
)

func TestEncodersOfTheMeshDecideAboutAConversion(t *testing.T) {
	bits := func(names string) uint64 { return ffmpeg.EncoderBits(strings.Fields(names)) }
	full, fedora, poor := bits("libx264 h264_software aac"), bits("libopenh264 h264_software aac"), bits("aac")
	item := state.Media{Content: Describe(blobs.Blob{}, media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Streams: []media.Stream{
		{Type: "video", Codec: "h264", Profile: "High", PixFmt: "yuv420p", Width: 160, Height: 120, FPS: 25, Duration: 60},
	}})}
	const encode, refused = `{"copy": "never"}`, "refused"
	for _, row := range []struct {
		name          string
		nodes, absent []uint64
		options, want string
	}{
		{"libx264 is preferred", []uint64{fedora, full}, nil, encode, "libx264 aac"},
		{"OpenH264 replaces it", []uint64{fedora, poor}, nil, encode, "h264_software"},
		{"OpenH264 is not lossless", []uint64{fedora}, nil, `{"crf": 0}`, refused},
		{"copying needs no encoder", []uint64{poor}, nil, `{}`, ""},
		{"no node has the encoder", []uint64{poor}, []uint64{poor}, encode, refused},
		{"an offline node has it", []uint64{poor}, []uint64{full}, encode, "libx264 aac"},
		{"an offline node may have it", []uint64{poor}, []uint64{0}, encode, "libx264 aac"},
	} {
		c, err := newConversion(item, state.Conversion{Format: "mp4", Options: []byte(row.options)})
		if err != nil {
			t.Fatal(err)
		}
		recipe := c.recipe
		l := Importer{cfg: Config{Encoders: func() []uint64 { return row.nodes }, Absent: func() []uint64 { return row.absent }}}
		switch err := l.fitEncoders(c); {
		case row.want == refused:
			if err == nil || !strings.Contains(err.Error(), "libx264. Install") {
				t.Errorf("%s: got %v, want the encoder and how to get it", row.name, err)
			}
		case err != nil || c.needs != bits(row.want):
			t.Errorf("%s: got %b, %v, want %s", row.name, c.needs, err, row.want)
		case (c.recipe != recipe && c.whole != "") != (row.want == "h264_software"):
			t.Errorf("%s: got the recipe %q, unsplit because %q", row.name, c.recipe, c.whole)
		}
	}
}
