package rules

import (
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/convert"
	"malla/node/convert/damage"
	"malla/node/convert/worker"
)

func presetFor(t *testing.T, ask state.Conversion) state.Preset {
	t.Helper()
	p, err := convert.AsPreset(ask)
	if err != nil {
		t.Fatal(err)
	}
	p.Name = ask.Purpose
	return p
}

func filmIn(container string, streams ...state.Stream) state.Content {
	for i := range streams {
		streams[i].Index = i
	}
	return state.Content{Kind: "video", Container: container, Duration: 60, Detailed: true, Streams: state.StreamsOf(streams...)}
}

func videoIn(codec, pixFmt, transfer string) state.Stream {
	return state.Stream{Type: "video", Codec: codec, PixFmt: pixFmt, Width: 640, Height: 480, FPS: 25, Color: "//" + transfer + "/"}
}

func audioIn(codec string) state.Stream {
	return state.Stream{Type: "audio", Codec: codec, Channels: 2, SampleRate: 48000}
}

func TestReplacingKeepsAllOrSaysWhyNot(t *testing.T) {
	saveSpace, av1 := state.Conversion{Purpose: "save-space"}, state.Conversion{Purpose: "av1"}
	onlyCodec := state.Conversion{Format: "mkv", Options: []byte(`{"video_codec": "hevc"}`)}
	hdr, interlaced := videoIn("hevc", "yuv420p10le", "smpte2084"), videoIn("h264", "yuv420p", "")
	interlaced.Interlaced = true
	for _, row := range []struct {
		name          string
		ask           state.Conversion
		video         state.Stream
		options, kept string
	}{
		{"HDR in HEVC", saveSpace, hdr, `"hdr":"keep","audio_codec":"copy","video_bit_depth":10}`, ""},
		{"HDR in AV1", av1, hdr, `"hdr":"keep","audio_codec":"copy","video_bit_depth":10}`, ""},
		{"interlaced in H.264", saveSpace, interlaced, `"libx264"`, ""},
		{"interlaced in AV1", av1, interlaced, "", "interlac"},
		{"12 bits in AV1", av1, videoIn("hevc", "yuv420p12le", ""), "", "bit"},
		{"10 bits that would be copied", onlyCodec, hdr, "", "has this codec already"},
	} {
		r := state.ConversionRule{Preset: presetFor(t, row.ask), Replace: true}
		if err := convert.CheckRule(&r); err != nil {
			t.Errorf("%s: got %v, want the rule accepted", row.name, err)
		}
		ask, kept, err := Replacing(r.Preset, &state.Media{Content: filmIn("matroska", row.video, audioIn("ac3"))})
		rightReason := (kept == "") == (row.kept == "") && strings.Contains(kept, row.kept)
		if err != nil || !rightReason || !strings.Contains(string(ask.Options), row.options) {
			t.Errorf("%s: got %s, %q, %v, want %s and the reason %q", row.name, ask.Options, kept, err, row.options, row.kept)
		}
	}
}

func TestReplacingEndsEarlyOnlyWithAReason(t *testing.T) {
	job := &state.Job{Input: state.Input{Content: &state.Content{Blob: blobs.Blob{Size: 1000}}}}
	for _, row := range []struct {
		worker.Forecast
		want string
	}{
		{worker.Forecast{}, ""},
		{worker.Forecast{Bytes: 800, Samples: 4, Poor: []float64{40, 50}, Score: 80}, ""},
		{worker.Forecast{Bytes: 1990}, "at least 199 % of its size"},
		{worker.Forecast{Samples: 4, Poor: []float64{40.9, 50, 55}}, "3 of 4 samples look different, with visual scores from 40 "},
		{worker.Forecast{Difference: "it is interlaced"}, "it is interlaced."},
		{worker.Forecast{Score: 79.9, WorstAt: 125}, "at 2:05, with a visual score of 79 "},
		{worker.Forecast{Notes: damage.Notes([]damage.Spot{{From: 3, To: 4}})}, "damaged"},
	} {
		if got := (Judge{}).Foresee(job, row.Forecast); (got == "") != (row.want == "") || !strings.Contains(got, row.want) {
			t.Errorf("got %q for %+v, want %q", got, row.Forecast, row.want)
		}
	}
}
