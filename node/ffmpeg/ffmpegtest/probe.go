package ffmpegtest

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/mediatest"
)

// descriptions keeps the results of [Probe], because most of a test's time goes into starting FFmpeg.
var descriptions sync.Map

// Probe describes a file, and checks that malla's own readers agree with FFmpeg.
func Probe(t testing.TB, r *ffmpeg.Runner, path string) media.Info {
	t.Helper()
	key := [...]any{r, path, sha256.Sum256(mediatest.Read(t, path))}
	known, ok := descriptions.Load(key)
	if !ok {
		var err error
		if known, err = r.Probe(t.Context(), path); err != nil {
			t.Fatalf("probe %s: %v%s", filepath.Base(path), err, Details(err))
		}
		CheckSkim(t, r, path)
		descriptions.Store(key, known)
	}
	info := known.(media.Info)
	info.Streams, info.Tags = slices.Clone(info.Streams), maps.Clone(info.Tags)
	return info
}

// Index makes the index of a file.
func Index(t testing.TB, r *ffmpeg.Runner, path string, info media.Info) media.Index {
	t.Helper()
	x, err := r.Index(t.Context(), path, info)
	if err != nil {
		t.Fatalf("index: %v", err)
	}
	return x
}

// Details shows what an Error keeps for the log.
func Details(err error) string {
	if e, ok := err.(*ffmpeg.Error); ok && e.Log != "" {
		return "\n" + e.Log
	}
	return ""
}

// CheckSkim compares what the headers of a file tell with what FFmpeg says. It returns whether the headers told anything.
func CheckSkim(t testing.TB, r *ffmpeg.Runner, path string) bool {
	t.Helper()
	data := mediatest.Read(t, path)
	got, ok, err := mediafile.Skim(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	if !ok {
		return false
	}
	want, err := r.ProbeWithFFmpeg(t.Context(), path)
	if err != nil {
		t.Errorf("%s: FFmpeg says %v%s\nwe %+v", filepath.Base(path), err, Details(err), got)
		return true
	}
	// newer releases add the ID3 chunk, as malla does
	if got.Container == media.WAV && !IsVersion5() {
		mediafile.AddMissingTags(bytes.NewReader(data), int64(len(data)), &got)
		mediafile.AddMissingTags(bytes.NewReader(data), int64(len(data)), &want)
	}
	if like := likeOld(got, want); !reflect.DeepEqual(got, like) {
		t.Errorf("%s: got  %+v\nFFmpeg says %+v\nwant %+v", filepath.Base(path), got, want, like)
	}
	return true
}

// IsVersion5 reports whether the tests run with FFmpeg 5.
func IsVersion5() bool {
	tools, _ := Tools()
	return strings.HasPrefix(tools.Version, "5.")
}

// likeOld is what FFmpeg 5 says, where newer ones say more or otherwise: what an encoder
// has added to an MP3 does not count from 9 on, and may count in an M4A with a damaged edit list. The layout of a
// WAV is guessed, and its ID3 tags override the others. FFmpeg 7 does not round an MP4's duration to milliseconds.
func likeOld(got, want media.Info) media.Info {
	if IsVersion5() || len(got.Streams) != len(want.Streams) {
		return want
	}
	want.Streams = slices.Clone(want.Streams)
	if got.Container == media.WAV && len(got.Tags) == len(want.Tags) {
		want.Tags = got.Tags
	}
	added := (got.Duration - want.Duration) * float64(want.Streams[0].SampleRate)
	if got.Container == media.MP3 && added > 0 && added < 3*1152 ||
		got.Container == media.MOV && (math.Round(added) == -1024 || math.Abs(got.Duration-want.Duration) < 0.002) {
		want.Duration, want.BitRate = got.Duration, got.BitRate
		for i := range want.Streams {
			want.Streams[i].Duration = got.Streams[i].Duration
		}
	}
	for i, s := range got.Streams {
		if s.Cover {
			want.Streams[i].Color = s.Color
		}
		if s.Layout == "" {
			want.Streams[i].Layout = ""
		}
	}
	return want
}
