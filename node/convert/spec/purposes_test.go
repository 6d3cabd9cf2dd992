package spec_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"malla/node/convert/spec"
)

func TestPurposesAreAsks(t *testing.T) {
	rows := []struct{ name, raw, format, recipe string }{
		{"phone", ``, "mp4", "v8 mp4 libx264 crf=23 preset=medium aac bitrate=128k profile=main resolution=720p channels=2"},
		{"Web", `{}`, "mp4", "v8 mp4 libx264 crf=23 preset=medium aac bitrate=160k resolution=1080p channels=2"},
		{"web-open", ``, "webm", "v8 webm libvpx-vp9 crf=31 preset=veryfast libopus bitrate=128k resolution=1080p channels=2"},
		{"small", ``, "mp4", "v8 mp4 libx264 crf=28 preset=medium aac bitrate=64k resolution=480p channels=2"},
		{"lossless", ``, "mkv", "v8 mkv ffv1 flac"},
		{"podcast", ``, "mp3", "v8 mp3 libmp3lame bitrate=96k channels=2 loudness=-16"},
		{"music-archive", ``, "flac", "v8 flac flac compression=8"},
		// What the user chose counts.
		{"web", `{"crf": 20, "resolution": "720p", "from": 5}`, "mp4",
			"v8 mp4 libx264 crf=20 preset=medium aac bitrate=160k resolution=720p channels=2 from=5"},
		{"web", `{"size_mb": 25}`, "mp4", "v8 mp4 libx264 preset=medium aac bitrate=160k size_mb=25 resolution=1080p channels=2"},
		{"web", `{"video_bitrate": "2M"}`, "mp4", "v8 mp4 libx264 preset=medium aac bitrate=160k video_bitrate=2000k resolution=1080p channels=2"},
		{"phone", `{"video_codec": "mpeg4"}`, "mp4", "v8 mp4 mpeg4 aac bitrate=128k resolution=720p channels=2"},
		{"phone", `{"crf": 0}`, "mp4", "v8 mp4 libx264 crf=0 preset=medium aac bitrate=128k resolution=720p channels=2"},
		{"podcast", `{"size_mb": 20, "channels": 1}`, "mp3", "v8 mp3 libmp3lame size_mb=20 channels=1 loudness=-16"},
		{"lossless", `{"video_codec": "libx264"}`, "mkv", "v8 mkv libx264 crf=23 preset=medium aac"},
	}
	for _, row := range rows {
		made, err := spec.ParseRequest(row.name, "", json.RawMessage(row.raw))
		if err != nil || made.Format.Name != row.format {
			t.Errorf("%s %s: %q, %v, want made.format.Name %q", row.name, row.raw, made.Format.Name, err, row.format)
			continue
		}
		if recipe := made.Canonical(); recipe != row.recipe {
			t.Errorf("%s %s: recipe %q, want %q", row.name, row.raw, recipe, row.recipe)
		}
	}
	for _, row := range []struct{ name, raw, want string }{
		{"tv", ``, "purpose: choose one of phone, web, web-open, small, save-space, av1, lossless, podcast, music-archive"},
		{"phone", `{"crf": 99}`, "options.crf: 99 is not in 0..51"},
		{"podcast", `{"crf": 20}`, "options.crf: does not apply to mp3"},
		{"lossless", `{"crf": 20}`, "options.crf: does not apply to the codec ffv1; omit it or choose a video_codec from libx264"},
	} {
		_, err := spec.ParseRequest(row.name, "", json.RawMessage(row.raw))
		var oe *spec.OptionError
		if !errors.As(err, &oe) || !strings.HasPrefix(err.Error(), row.want) {
			t.Errorf("%s %s: got %v", row.name, row.raw, err)
		}
	}
}

func TestWishes(t *testing.T) {
	for _, row := range []struct{ purpose, format, raw, recipe, problem string }{
		{"", "MP4", ``, "v8 mp4 libx264 crf=23 preset=medium aac bitrate=128k", ""},
		{"", "mp3", `{"bitrate": "96k"}`, "v8 mp3 libmp3lame bitrate=96k", ""},
		{"phone", "mkv", ``, "v8 mkv libx264 crf=23 preset=medium aac bitrate=128k profile=main resolution=720p channels=2", ""},
		{"phone", "webm", `{"crf": 40}`, "v8 webm libvpx-vp9 crf=40 preset=medium libopus bitrate=128k resolution=720p channels=2", ""},
		{"music-archive", "wav", ``, "v8 wav pcm_s16le", ""},
		{"", "", ``, "", "output_format: choose one of"},
		{"", "txt", ``, "", "output_format: choose one of"},
		{"lossless", "mp4", ``, "", "output_format: cannot be mp4 for the purpose lossless; choose mkv"},
		{"podcast", "mp4", ``, "", "output_format: cannot be mp4"},
		{"podcast", "txt", ``, "", "output_format: choose one of"},
		{"tv", "mp4", ``, "", "purpose: choose one of phone,"},
		{"", "mp4", `{"crf": 99}`, "", "options.crf: 99"},
	} {
		made, err := spec.ParseRequest(row.purpose, row.format, json.RawMessage(row.raw))
		var oe *spec.OptionError
		if row.problem != "" {
			if !errors.As(err, &oe) || !strings.HasPrefix(err.Error(), row.problem) {
				t.Errorf("%s %s %s: %v", row.purpose, row.format, row.raw, err)
			}
			continue
		}
		if recipe := made.Canonical(); err != nil || recipe != row.recipe {
			t.Errorf("%s %s %s: %q, %v, want recipe %q", row.purpose, row.format, row.raw, recipe, err, row.recipe)
		}
	}
}
