package ffprobe

import (
	"math"
	"strings"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/mediatest"
)

const goodProbe = `{"programs": [], "streams": [
 {"index": 0, "codec_name": "h264", "profile": "High", "codec_type": "video", "width": 1920, "height": 1080, "sample_aspect_ratio": "1:1",
  "pix_fmt": "yuv420p", "field_order": "tt", "avg_frame_rate": "30000/1001", "start_time": "0.000000", "duration": "12.5", "bit_rate": "116920",
  "disposition": {"default": 1, "attached_pic": 0}, "tags": {"language": "und"}, "side_data_list": [{"rotation": -90}, {}]},
 {"index": 1, "codec_name": "aac", "codec_type": "audio", "sample_rate": "44100", "channels": 2, "channel_layout": "stereo", "avg_frame_rate": "0/0",
  "bit_rate": "N/A", "disposition": {"default": 0}, "tags": {"LANGUAGE": "spa", "title": "Commentary", "DURATION": "00:00:12.480000000"}}],
 "chapters": [{}, {"id": 7}],
 "format": {"duration": "12.500000", "bit_rate": "245335", "tags": {"major_brand": "isom", "TITLE": "A\u0000 b\nc", "date": "1999", "YEAR": "2001",
  "REPLAYGAIN_TRACK_GAIN": "-7.50 dB", "unknown_tag": "x"}}}`

func TestParseProbeReadsWhatFFprobeWrites(t *testing.T) {
	info, err := parseProbe([]byte(goodProbe), media.MOV)
	if err != nil {
		t.Fatal(err)
	}
	v, _ := info.Video()
	a, _ := info.Audio()
	switch {
	case info.Type != "video/mp4" || info.Kind != media.Video || info.Duration != 12.5 || info.BitRate != 245335 || info.Chapters != 2:
		t.Errorf("file %+v", info)
	case info.Tags["title"] != "A b c" || info.Tags["date"] != "1999" || info.Tags["replaygain_track_gain"] != "-7.50 dB" || len(info.Tags) != 3:
		t.Errorf("tags %q", info.Tags)
	case v.Width != 1920 || v.Rotation != 90 || math.Abs(v.FPS-29.97) > 0.01 || !v.Interlaced || !v.Default || v.Language != "" || v.SampleAspect != 1:
		t.Errorf("video %+v", v)
	case a.Channels != 2 || a.SampleRate != 44100 || a.BitRate != 0 || a.Language != "spa" || a.Title != "Commentary" || a.Duration != 12.48 || a.FPS != 0:
		t.Errorf("audio %+v", a)
	}
}

func TestParseProbeRefusesWhatIsNoAnswer(t *testing.T) {
	for _, bad := range []string{
		``, `{`, `[]`, `"x"`, `{"streams": {}}`, `{"streams": [{}]}`, `{"streams": [{"index": -1}]}`, `{"streams": [{"index": 0}, {"index": 0}]}`,
		`{"streams": [{"index": 1e3}]}`, `{"streams": [{"index": "0"}]}`, `{"streams": [` + strings.Repeat(`{"index": 1},`, 70) + `{"index": 2}]}`,
	} {
		if info, err := parseProbe([]byte(bad), media.MOV); err == nil {
			t.Errorf("%.60s: accepted as %+v", bad, info)
		}
	}
}

func TestParseProbeBearsOddValues(t *testing.T) {
	for _, odd := range []string{`"N/A"`, `"nan"`, `"inf"`, `"-1"`, `-5`, `1e400`, `"1e400"`, `null`,
		`{}`, `[]`, `true`, `""`, `"99999999999999999999999"`, `"0x10"`} {
		data := `{"streams": [{"index": 0, "codec_type": "audio", "channels": ODD, "sample_rate": ODD, "bit_rate": ODD, "duration": ODD, "start_time": ODD,
		 "avg_frame_rate": ODD, "sample_aspect_ratio": "1:0", "tags": {"language": ODD}, "side_data_list": [{"rotation": ODD}]}],
		 "format": {"duration": ODD, "bit_rate": ODD, "tags": {"title": ODD}}}`
		info, err := parseProbe([]byte(strings.ReplaceAll(data, "ODD", odd)), media.WAV)
		if err != nil {
			t.Errorf("%s: %v", odd, err)
			continue
		}
		mediatest.CheckInfo(t, info)
	}
}

// An AVI of ten pictures a second may have 600 places for them.
func TestPlacesAreNoPictures(t *testing.T) {
	for rates, want := range map[string]float64{`"600/1", "r_frame_rate": "10/1"`: 10, `"25/1", "r_frame_rate": "50/1"`: 25,
		`"25/1", "r_frame_rate": "0/0"`: 25} {
		info, err := parseProbe([]byte(`{"streams": [{"index": 0, "codec_type": "video", "codec_name": "mjpeg", "width": 64, "height": 48, "avg_frame_rate": `+rates+`}]}`), media.AVI)
		if err != nil || info.Streams[0].FPS != want {
			t.Errorf("%s: %+v, %v, want Streams[0].FPS %v", rates, info, err, want)
		}
	}
}

func FuzzProbeJSON(f *testing.F) {
	f.Add([]byte(goodProbe))
	f.Add([]byte(`{"format": {"duration": "nan", "tags": {"title": "\ud800"}}}`))
	f.Add([]byte("{\"format\": {\"tags\": {\"title\": \"\xff\xfe\"}}}"))
	f.Add([]byte(`{"format": {"tags": {"title": "` + strings.Repeat("é", 100_000) + `"}}}`))
	f.Add([]byte(`{"streams": [{"index": 0, "side_data_list": [{"rotation": 1e300}]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		info, err := parseProbe(data, media.Matroska)
		if err != nil {
			return
		}
		mediatest.CheckInfo(t, info)
	})
}
