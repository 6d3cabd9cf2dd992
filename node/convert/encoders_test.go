package convert

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/probe"
)

func TestEncodersOfTheMeshDecideAboutAConversion(t *testing.T) {
	bits := func(names string) uint64 { return ffmpeg.EncoderBits(strings.Fields(names)) }
	full, fedora, poor := bits("libx264 h264_software aac"), bits("libopenh264 h264_software aac"), bits("aac")
	item := state.Media{Content: probe.Describe(blobs.Blob{}, media.Info{Container: media.Matroska, Kind: media.Video, Duration: 60, Streams: []media.Stream{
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
		c, err := newDraft(item, state.Conversion{Format: "mp4", Options: []byte(row.options)})
		if err != nil {
			t.Fatal(err)
		}
		recipe := c.recipe
		p := Planner{cfg: Config{Encoders: func() []uint64 { return row.nodes }, Absent: func() []uint64 { return row.absent }}}
		switch err := p.fitEncoders(c); {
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

func TestHardwareThatNobodyHasIsRefused(t *testing.T) {
	software, refused := ffmpeg.EncoderBits([]string{"libx264", "aac"}), state.ErrInvalid
	chip := software | ffmpeg.EncoderBits([]string{"h264_hardware"})
	item := state.Media{ID: "m1", Owner: "u1",
		Content: probe.Describe(blobs.Blob{}, media.Info{Container: media.MOV, Kind: media.Video, Duration: 60, Streams: []media.Stream{
			{Type: "video", Codec: "mpeg4", PixFmt: "yuv420p", Width: 160, Height: 120, FPS: 25, Duration: 60},
		}})}
	for _, row := range []struct {
		nodes   []uint64
		options string
		want    error
	}{
		{[]uint64{software, software}, `{"encoder": "hardware"}`, refused},
		{[]uint64{software, chip}, `{"encoder": "hardware"}`, errAsked},
		{[]uint64{software, 0}, `{"encoder": "hardware"}`, errAsked}, // of another version: it may
		{nil, `{"encoder": "hardware"}`, refused},
		{nil, `{}`, errAsked}, // a node with FFmpeg may come
	} {
		mesh, log := state.New(), slog.New(slog.DiscardHandler)
		inputs, err := probe.New(probe.Config{State: mesh, Proposer: asking{}, Scratch: t.TempDir(), Logger: log})
		if err != nil {
			t.Fatal(err)
		}
		p := New(Config{State: mesh, Proposer: asking{}, Inputs: inputs, Encoders: func() []uint64 { return row.nodes }, Now: time.Now, Logger: log})
		if _, _, err := p.Convert(t.Context(), item, state.Conversion{Format: "mp4", Options: []byte(row.options)}); !errors.Is(err, row.want) {
			t.Errorf("%x %s: %v, want %v", row.nodes, row.options, err, row.want)
		}
	}
}

// asking is a mesh that answers every proposal with errAsked.
type asking struct{}

var errAsked = errors.New("asked")

func (asking) Propose(context.Context, state.Command) (state.Result, error) {
	return state.Result{}, errAsked
}
