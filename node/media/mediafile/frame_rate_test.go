package mediafile_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
)

func FuzzFrameRateAndCropKeepTheSize(f *testing.F) {
	const film = "-f lavfi -i color=s=32x32:r=60:d=0.2 -c:v libx264 -bf 2 -enc_time_base 1/1000 -video_track_timescale 1000 -fps_mode passthrough"
	for _, name := range []string{"a.mp4", "a.mkv"} {
		f.Add(mediatest.Read(f, ffmpegtest.Make(f, name, strings.Fields(film)...)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, c := range []media.Container{media.MOV, media.Matroska} {
			info := media.Info{Container: c, Size: int64(len(data)), Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 32, Height: 32}}}
			mediafile.AddMissingTags(bytes.NewReader(data), info.Size, &info)
			mediafile.HasUnknownDuration(bytes.NewReader(data), info)
			path := mediatest.Write(t, "a", data)
			file, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				t.Fatal(err)
			}
			defer file.Close()
			if err := mediafile.WriteFrameRate(file, info.Size, c, media.FrameRates(60)); err != nil || len(mediatest.Read(t, path)) != len(data) {
				t.Errorf("got %v, want a file of the same size", err)
			}
		}
		if _, err := matroska.WebVTTCues(bytes.NewReader(data), int64(len(data)), 0, 1<<20); err != nil {
			t.Error(err)
		}
	})
}
