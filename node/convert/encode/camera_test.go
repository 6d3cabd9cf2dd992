package encode

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest/suite"
)

func TestCameraMetadataIsKeptOrNamed(t *testing.T) {
	t.Parallel()
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	in := ffmpegtest.Make(t, "in.mov", append(ffmpegtest.KeyedArgs, "-movflags", "use_metadata_tags",
		"-metadata", "title=Sea", "-metadata", "com.apple.quicktime.model=iPhone 15",
		"-metadata", "com.apple.quicktime.location.ISO6709=+48.8577+002.2950/", "-metadata", "com.apple.quicktime.creationdate=2024-05-06T09:08:09+0200")...)
	info := ffmpegtest.Probe(t, r, in)
	want := map[string]string{"title": "Sea", "model": "iPhone 15", "location": "+48.8577+002.2950/", "recorded": "2024-05-06T09:08:09+0200"}
	if !maps.Equal(info.Tags, want) {
		t.Fatalf("got %v, want %v", info.Tags, want)
	}
	for format, kept := range map[string]bool{"mp4": true, "mov": true, "mkv": true, "webm": true, "avi": false} {
		o := spec.Options{Preset: "ultrafast"}
		if format == "avi" {
			o = spec.Options{}
		}
		p := Task{Params: ffmpeg.Params{Input: in, Info: info, Threads: 1}, Request: spectest.To(format, o)}
		if got := convert(t, r, p).Tags; maps.Equal(got, want) != kept || got["title"] != "Sea" {
			t.Errorf("%s: %v", format, got)
		}
		notes := note.Texts(plan.New(spectest.To(format, o), info).Notes())
		if named := strings.Contains(strings.Join(notes, " "), "Location, time and camera"); named == kept {
			t.Errorf("%s: notes %q", format, notes)
		}
	}
	p := Task{Params: ffmpeg.Params{Input: in, Output: filepath.Join(t.TempDir(), "out.mp4"), Info: info, Threads: 1},
		Request: spectest.To("mp4", spec.Options{Preset: "ultrafast"})}
	x := ffmpegtest.Index(t, r, in, info)
	joined, err := encodeInPieces(t, r, p, x, everyKey(x))
	if err != nil {
		t.Fatal(err)
	}
	if got := ffmpegtest.Probe(t, r, joined).Tags; !maps.Equal(got, want) {
		t.Errorf("in pieces: %v, want %v", got, want)
	}
}
