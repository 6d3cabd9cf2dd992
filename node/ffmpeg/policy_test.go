package ffmpeg

import (
	"errors"
	"strings"
	"testing"
	"time"

	"malla/node/media"
)

func TestPolicyIsTheSameForImportAndConversion(t *testing.T) {
	info := func(hours float64) media.Info {
		return media.Info{Container: media.MP3, Kind: media.Audio, Duration: hours * 3600,
			Streams: []media.Stream{{Type: "audio", Codec: "mp3", Channels: 1, SampleRate: 22050}}}
	}
	if err := (Policy{}).Check(info(40)); err != nil {
		t.Errorf("an audiobook: %v", err)
	}
	err := Policy{}.Check(info(101))
	if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "max-duration=TIME") {
		t.Errorf("too long: %v, want %v and \"max-duration=TIME\" in it", err, ErrRefused)
	}
	strict := Policy{MaxDuration: time.Hour}
	if err := strict.Check(info(2)); !errors.Is(err, ErrRefused) {
		t.Errorf("longer than the setting: %v, want %v", err, ErrRefused)
	}
	r := &Runner{}
	r.Allow(strict)
	p, err := r.CheckPolicy(Params{Info: info(2)})
	if err != nil || p.MaxSeconds < 7201 {
		t.Errorf("taken in elsewhere: %v, at most %g s, want at least 7201", err, p.MaxSeconds)
	}
	if p, err := r.CheckPolicy(Params{Info: info(1e300)}); err != nil && p.MaxSeconds < 0 {
		t.Errorf("the bound ran over: %g", p.MaxSeconds)
	}
}

func TestTimingOfAnInexactCameraClock(t *testing.T) {
	film := func(fps float64) media.Info {
		return media.Info{Container: media.MOV, Kind: media.Video, Duration: 1,
			Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 64, Height: 48, FPS: fps}}}
	}
	if err := (Policy{}).Check(film(1000.8)); err != nil {
		t.Error(err)
	}
	if err := (Policy{}).Check(film(1250)); !errors.Is(err, ErrRefused) {
		t.Errorf("1250 pictures a second: %v, want %v", err, ErrRefused)
	}
}
