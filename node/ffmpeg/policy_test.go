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
		return media.Info{Container: media.MP3, Kind: media.Audio, Duration: hours * 3600, Streams: []media.Stream{{Type: "audio", Codec: "mp3", Channels: 1, SampleRate: 22050}}}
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
	p, err := r.checkPolicy(Params{Info: info(2)})
	if err != nil || p.MaxSeconds < 7201 {
		t.Errorf("taken in elsewhere: %v, at most %g s, want at least 7201", err, p.MaxSeconds)
	}
	if p, err := r.checkPolicy(Params{Info: info(1e300)}); err != nil && p.MaxSeconds < 0 {
		t.Errorf("the bound ran over: %g", p.MaxSeconds)
	}
}

// FuzzProbed converts files of which ffprobe says anything.
func FuzzProbed(f *testing.F) {
	f.Add([]byte(`{"format": {"duration": "12.5"}, "streams": [{"index": 0, "codec_name": "h264", "codec_type": "video", "width": 1920, "height": 1080, "avg_frame_rate": "30000/1001", "side_data_list": [{"rotation": -90}]},
		{"index": 1, "codec_name": "aac", "codec_type": "audio", "sample_rate": "44100", "channels": 2}]}`))
	f.Add([]byte(`{"streams": [{"index": 0, "side_data_list": [{"rotation": 1e300}]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		info, err := media.ParseProbe(data, media.Matroska, 0)
		if err != nil {
			return
		}
		_ = Policy{}.Check(info) // must not panic
		for _, format := range Formats() {
			if format.fits(info) != nil {
				continue
			}
			if _, err := convertArgs(Params{Input: "/in", Output: "/out", Info: info, To: to(format.Name, Options{})}); err != nil {
				t.Errorf("%s: %v", format.Name, err)
			}
		}
	})
}
