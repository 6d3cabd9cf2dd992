package encode

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// generate encodes two voices over noise, and for a film a test picture, with the default arguments of the
// format that the path's extension names.
func generate(t *testing.T, kind media.MediaKind, length time.Duration, path string) error {
	args, err := generateArgs(kind, length, path)
	if err != nil {
		return err
	}
	if out, err := ffmpegtest.Command(t, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// generateArgs read no file: lavfi is the only input that they allow.
func generateArgs(kind media.MediaKind, length time.Duration, path string) ([]string, error) {
	s, err := spec.Resolve(strings.TrimPrefix(filepath.Ext(path), "."), spec.Options{})
	if err != nil {
		return nil, err
	}
	if err := ffmpeg.CheckPath(path); err != nil {
		return nil, err
	}
	if s.Format.Kind != kind {
		return nil, fmt.Errorf("ffmpeg: %s is no format for %s", s.Format.Name, kind)
	}
	secs := ffmpeg.Number(length.Seconds())
	args := []string{"-nostdin", "-hide_banner", "-v", "error", "-y", "-protocol_whitelist", "file", "-format_whitelist", "lavfi", "-f", "lavfi"}
	if kind == media.Video {
		args = append(args, "-i", "testsrc2=size=320x240:rate=25:duration="+secs,
			"-protocol_whitelist", "file", "-format_whitelist", "lavfi", "-f", "lavfi")
	}
	args = append(args, "-i", "aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.02*random(0):sample_rate=44100:duration="+secs)
	a := newAttempt(Task{Params: ffmpeg.Params{Info: exampleInfo(kind)}, Request: s.WithoutCopying()})
	if kind == media.Video {
		args = append(args, "-map", "0:v")
		args = append(args, VideoArgs(a.plan.Video, a.filterChain(), a.Threads, 0)[2:]...)
	}
	args = append(args, "-map", map[media.MediaKind]string{media.Audio: "0:a", media.Video: "1:a"}[kind], "-ac", "2")
	args = append(args, audioArgs(a)...)
	args = append(args, "-metadata", "title=Malla example", "-metadata", "artist=Malla", "-metadata", "album=Examples")
	args = append(args, s.Format.MuxArgs...)
	return append(args, "-f", s.Format.Muxer, "file:"+path), nil
}

// exampleInfo describes what lavfi makes, for the arguments of the encoders.
func exampleInfo(kind media.MediaKind) media.Info {
	info := media.Info{Kind: kind, Streams: []media.Stream{{Index: 0, Type: "audio",
		Codec: "pcm_f64le", Samples: media.Samples16, Channels: 2, SampleRate: 44100}}}
	if kind == media.Video {
		info.Streams = append(info.Streams, media.Stream{Index: 1, Type: "video", Codec: "mpeg4", Width: 320, Height: 240, FPS: 25})
	}
	return info
}

func TestGenerateEveryFormat(t *testing.T) {
	t.Parallel()
	suite.Long(t)
	r := ffmpegtest.Runner(t)
	dir := t.TempDir()
	for _, f := range spec.Formats() {
		if f.Name == "webm" || f.Name == "mkv" || f.Name == "mov" || f.IsLadder() {
			continue // slow, and built like mp4
		}
		path := filepath.Join(dir, "example."+f.Name)
		if err := generate(t, f.Kind, time.Second, path); err != nil {
			t.Errorf("%s: %v%s", f.Name, err, ffmpegtest.Details(err))
			continue
		}
		info := ffmpegtest.Probe(t, r, path)
		if info.Type != f.Type || !mediatest.Near(info.Duration, 1, 0.1) || info.Tags["title"] != "Malla example" && f.Name != "aac" {
			t.Errorf("%s: %+v", f.Name, info)
		}
	}
	if err := generate(t, media.Video, time.Second, filepath.Join(dir, "x.mp3")); err == nil {
		t.Error("a film as mp3")
	}
	if err := generate(t, media.Video, time.Second, filepath.Join(dir, "x.txt")); err == nil {
		t.Error("a film as text")
	}
}
