package convert

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"image"
	"log/slog"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/convert/encode"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/ingest/ingesttest"
	"malla/node/nodetest/suite"
	"malla/node/probe"
)

// newSampleRig returns a rig at the newest format level, and its scratch folder.
func newSampleRig(t *testing.T) (*rig, string) {
	t.Helper()
	m, ff, log, scratch := ingesttest.New(t), ffmpegtest.Runner(t), slog.New(slog.DiscardHandler), t.TempDir()
	inputs, err := probe.New(probe.Config{State: m, Proposer: m, Blobs: m, Intake: m, FFmpeg: ff, Scratch: scratch, Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	for _, cmd := range []state.Command{state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RaiseLevel{To: state.Level}} {
		if _, err := m.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	cfg := Config{State: m, Proposer: m, Inputs: inputs, Encoder: encode.New(ff), Threads: 2, Now: time.Now, Logger: log}
	return &rig{New(cfg), m}, scratch
}

func (r *rig) add(t *testing.T, name string, args ...string) state.Media {
	t.Helper()
	item, _, err := r.importer(t).Import(t.Context(), "u1", name, r.Blob(ffmpegtest.Make(t, name, args...)), false)
	if err != nil {
		t.Fatal(err)
	}
	return item
}

// numbered is a film of 25 frames per second whose frames show their number in eight black or white columns.
const numbered = `color=s=8x2:r=25:d=10,format=gray,geq='255*mod(floor(N/pow(2,X)),2)',scale=160:96:flags=neighbor,setsar=1,format=yuv420p`

// numberIn reads the number of a frame of [numbered].
func numberIn(t *testing.T, p api.Picture) (n int) {
	t.Helper()
	picture, _, err := image.Decode(bytes.NewReader(p.Data))
	if err != nil || picture.Bounds().Size() != image.Pt(p.Width, p.Height) {
		t.Fatalf("a picture of %d×%d: %v", p.Width, p.Height, err)
	}
	for bit := range 8 {
		if red, _, _, _ := picture.At((2*bit+1)*p.Width/16, p.Height/2).RGBA(); red > 0x8000 {
			n |= 1 << bit
		}
	}
	return n
}

func TestPreviewShowsTheSameFrameBeforeAndAfter(t *testing.T) {
	suite.Slow(t)
	r, scratch := newSampleRig(t)
	film := func(name string, args ...string) state.Media {
		return r.add(t, name, append([]string{"-f", "lavfi", "-i", numbered, "-g", "40", "-sc_threshold", "0"}, args...)...)
	}
	openGOP := film("open.mkv", "-c:v", "libx264", "-x264-params", "open-gop=1")
	stream := film("tv.ts", "-c:v", "mpeg2video", "-bf", "2", "-aspect", "16:9")
	hdr := film("hdr.mp4", strings.Fields("-c:v libx264 -pix_fmt yuv420p10le "+ffmpegtest.HDRTags)...)
	large := film("large.mkv", "-t", "3", "-vf", "scale=1920:576:flags=neighbor,setsar=1", "-preset", "ultrafast")
	type size [2]int
	for _, row := range []struct {
		name             string
		item             state.Media
		format, options  string
		at               float64
		frame, slack     int
		original, result size
	}{
		{"open GOP", openGOP, "mp4", `{"crf": 30}`, 4.9, 122, 0, size{160, 96}, size{160, 96}},
		{"first frame", openGOP, "mp4", `{"crf": 30}`, 0, 0, 0, size{160, 96}, size{160, 96}},
		{"after the end", openGOP, "mp4", `{"crf": 30}`, 99, 249, 0, size{160, 96}, size{160, 96}},
		{"outside the trim", openGOP, "mp4", `{"from": 6, "to": 8}`, 2.02, 50, 0, size{160, 96}, size{160, 96}},
		{"crop", openGOP, "mkv", `{"crop": "12:24:0:0"}`, 7.02, 175, 0, size{160, 96}, size{160, 60}},
		{"frame rate", openGOP, "mp4", `{"fps": 10}`, 5.02, 125, 2, size{160, 96}, size{160, 96}},
		{"size", openGOP, "webm", `{"size_mb": 0.1, "preset": "ultrafast"}`, 5.02, 125, 0, size{160, 96}, size{160, 96}},
		{"not in segments", openGOP, "mkv", `{"video_codec": "ffv1"}`, 5, 125, 1, size{160, 96}, size{160, 96}},
		{"narrow margins", large, "mp4", `{"preset": "ultrafast"}`, 2.02, 50, 0, size{1920, 576}, size{1920, 576}},
		{"copy", openGOP, "mp4", `{}`, 5.02, 125, 0, size{160, 96}, size{}},
		{"anamorphic stream", stream, "mp4", `{}`, 6.02, 150, 0, size{171, 96}, size{171, 96}},
		{"HDR stays", hdr, "mkv", `{"video_codec": "hevc", "hdr": "keep", "preset": "ultrafast"}`, 3.02, 75, 0, size{160, 96}, size{160, 96}},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "open GOP", "crop", "not in segments", "copy", "HDR stays")
			got, err := r.Preview(t.Context(), row.item, state.Conversion{Format: row.format, Options: []byte(row.options)}, api.PreviewQuery{At: &row.at})
			if err != nil {
				t.Fatal(err)
			}
			if a, b := (size{got.Original.Width, got.Original.Height}), (size{got.Result.Width, got.Result.Height}); a != row.original || b != row.result {
				t.Fatalf("sizes %v and %v, want %v and %v", a, b, row.original, row.result)
			}
			frame := numberIn(t, got.Original)
			if max(frame-row.frame, row.frame-frame) > row.slack || math.Abs(got.At*25-float64(row.frame)) > float64(row.slack)+0.1 {
				t.Errorf("frame %d at %v s, want %d", frame, got.At, row.frame)
			}
			if row.result != (size{}) && numberIn(t, got.Result) != frame {
				t.Errorf("the result shows frame %d, and the original %d", numberIn(t, got.Result), frame)
			}
			if want := [4]float64{0.125, 0.25}; row.name == "crop" && got.Crop != want {
				t.Errorf("crop %v, want %v", got.Crop, want)
			}
		})
	}
	small, err := r.Preview(t.Context(), stream, state.Conversion{}, api.PreviewQuery{At: new(5.0), Thumbnail: true})
	if err != nil || small.Original.Type != "image/jpeg" || small.Result.Data != nil || math.Abs(float64(numberIn(t, small.Original))-25*small.At) > 0.1 {
		t.Errorf("thumbnail: %s at %v s, %v", small.Original.Type, small.At, err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.Preview(ended, openGOP, state.Conversion{Format: "webm"}, api.PreviewQuery{}); !errors.Is(err, context.Canceled) {
		t.Errorf("a canceled preview: %v", err)
	}
	if left, _ := os.ReadDir(scratch); len(left) > 0 || len(r.previewing) > 0 || r.View().CountJobs("u1", state.Queued) > 0 {
		t.Errorf("previews left %v, or a place or a job", left)
	}
}

func TestQuickEstimateComesCloseToTheResult(t *testing.T) {
	suite.Slow(t)
	r, scratch := newSampleRig(t)
	const source = "testsrc2=s=160x96:r=25:d=20"
	item := r.add(t, "film.mkv", "-f", "lavfi", "-i", source, "-f", "lavfi", "-i", "anoisesrc=d=20",
		"-qp", "0", "-g", "50", "-preset", "ultrafast", "-c:a", "flac")
	estimate := func(options string) (got api.QuickEstimate, requests int) {
		t.Helper()
		for ; requests == 0 || got.Next != ""; requests++ {
			var err error
			if got, err = r.QuickEstimate(t.Context(), item, state.Conversion{Format: "mp4", Options: []byte(options)}, got.Next); err != nil {
				t.Fatal(err)
			}
		}
		return got, requests
	}
	real, err := os.Stat(ffmpegtest.Make(t, "real.mp4", "-f", "lavfi", "-i", source, "-f", "lavfi", "-i", "anoisesrc=d=20", "-crf", "20", "-b:a", "64k"))
	if err != nil {
		t.Fatal(err)
	}
	got, requests := estimate(`{"crf": 20, "audio_bitrate": "64k"}`)
	if ratio := float64(got.Expected.Size) / float64(real.Size()); ratio < 0.8 || ratio > 1.25 || requests < 2 || got.Expected.Seconds <= 0 {
		t.Errorf("after %d requests: %+v, but FFmpeg writes %d bytes", requests, got, real.Size())
	}
	if got, _ := estimate(`{"target_ssim": 0.97, "preset": "ultrafast"}`); math.Abs(got.Expected.SSIM-0.97) > 0.005 || got.Expected.CRF == 0 {
		t.Errorf("with a target: %+v", got)
	}
	for _, cursor := range []string{"?", `{"n":99}`, `{"n":-1}`, `{"s":{"Bytes":-5}}`, `{"r":[{}]}`} {
		_, err := r.QuickEstimate(t.Context(), item, state.Conversion{Format: "webm"}, base64.RawURLEncoding.EncodeToString([]byte(cursor)))
		if refusal, ok := errors.AsType[*state.Error](err); !ok || refusal.Field != "cursor" {
			t.Errorf("cursor %s: %v", cursor, err)
		}
	}
	if left, _ := os.ReadDir(scratch); len(left) > 0 {
		t.Errorf("estimates left %v", left)
	}
}

func TestPreviewOfTenGigabytesCopiesLittle(t *testing.T) {
	suite.Slow(t)
	r, _ := newSampleRig(t)
	path := ffmpegtest.Make(t, "film.mp4", "-f", "lavfi", "-i", numbered, "-g", "40", "-c:v", "libx264")
	item, _, err := r.importer(t).Import(t.Context(), "u1", "film.mp4", r.Padded(path, 10e9), false)
	if err != nil {
		t.Fatal(err)
	}
	ask := state.Conversion{Format: "mp4", Options: []byte(`{"crf": 30}`)}
	got, err := r.Preview(t.Context(), item, ask, api.PreviewQuery{At: new(4.0)})
	if err != nil || numberIn(t, got.Original) != 100 || numberIn(t, got.Result) != 100 || r.BytesRead > 200e6 {
		t.Errorf("got the frame at %v s, %v, after copying %d bytes, want frame 100 from under 200 MB", got.At, err, r.BytesRead)
	}
}
