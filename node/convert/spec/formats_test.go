package spec_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
)

func TestFormatsDescribeThemselves(t *testing.T) {
	data, err := json.Marshal(spec.Formats())
	if err != nil {
		t.Fatal(err)
	}
	for _, words := range []string{`"Name":"mp3","Kind":"audio","Type":"audio/mpeg"`, `"name":"compression","type":"integer","default":"5","min":0,"max":12`,
		`"VideoCodecs":[{"Name":"libvpx-vp9"`, `"Options":[]`} {
		if !strings.Contains(string(data), words) {
			t.Errorf("no %s in %s", words, data)
		}
	}
	table, _, _ := strings.Cut(string(mediatest.Read(t, "../encode/testdata/matrix.golden")), "\n")
	if got, want := spec.FormatNames(""), strings.Join(strings.Fields(table), ", "); got != want {
		t.Errorf("formats %s, want %s", got, want)
	}
	// Every default is a value that the option allows.
	for _, f := range spec.Formats() {
		for _, o := range f.Options {
			raw, _ := json.Marshal(map[string]string{o.Name: o.Default})
			if _, err := spectest.Options(f.Name, raw); err != nil {
				t.Errorf("%s: default of %s: %v", f.Name, o.Name, err)
			}
		}
	}
}

func TestFormatsOfAPoorFFmpeg(t *testing.T) {
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: &ffmpeg.Tools{Encoders: []string{"aac", "libx264", "mpeg4"}}})
	var names []string
	for _, f := range spec.Formats() {
		if r.CheckEncoders(spectest.To(f.Name, spec.Options{}).Encoders()) == nil {
			names = append(names, f.Name)
		}
	}
	if got, want := strings.Join(names, " "), "aac m4a mp4 mkv mov hls"; got != want {
		t.Errorf("formats %s, want %q", got, want)
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{VideoCodec: "libx265"}).Encoders()); !errors.Is(err, ffmpeg.ErrNoEncoder) ||
		!strings.Contains(err.Error(), "libx265") {
		t.Errorf("got %v, want %v and \"libx265\" in it", err, ffmpeg.ErrNoEncoder)
	}
	if err := r.CheckEncoders(spectest.To("mp4", spec.Options{}).Encoders()); err != nil {
		t.Error(err)
	}
	if needs := spectest.To("webm", spec.Options{}).Encoders(); strings.Join(needs, " ") != "libvpx-vp9 libopus" {
		t.Errorf("needs %v", needs)
	}
}

func TestCheckFit(t *testing.T) {
	silent := plantest.Film
	silent.Streams = plantest.Film.Streams[:1]
	for _, f := range spec.Formats() {
		if err := f.Fits(plantest.Film); err != nil {
			t.Errorf("film to %s: %v", f.Name, err)
		}
		if err := f.Fits(plantest.Song); (err == nil) != (f.Kind == media.Audio) || err != nil &&
			(!errors.Is(err, ffmpeg.ErrUnfit) || !strings.Contains(err.Error(), "no video")) {
			t.Errorf("song with cover to %s: %v", f.Name, err)
		}
		if err := f.Fits(silent); (err == nil) != (f.Kind == media.Video) || err != nil &&
			(!errors.Is(err, ffmpeg.ErrUnfit) || !strings.Contains(err.Error(), "no audio")) {
			t.Errorf("silent film to %s: %v", f.Name, err)
		}
	}
	var oe *spec.OptionError
	if _, err := spec.NewRequest("doc", nil); !errors.As(err, &oe) {
		t.Errorf("got %v", err)
	}
}
