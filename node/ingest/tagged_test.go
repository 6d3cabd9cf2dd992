package ingest

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// soundOf is what a file sounds like, as a checksum.
func soundOf(t *testing.T, path string) string {
	t.Helper()
	sum, err := exec.CommandContext(t.Context(), "ffmpeg", "-v", "error", "-i", path, "-map", "0:a", "-c", "copy", "-f", "md5", "-").Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(sum)
}

func TestTaggedDownloadHasTheEditedTags(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	r := newRig(t)
	r.tagged.keep = 0
	ffmpegs(t, dir, "-f lavfi -i color=red:s=64x64:r=1:d=1 -frames:v 1 large.png")
	for _, row := range []struct {
		name, args string
		anew       bool // it can be written without encoding
	}{
		{"song.mp3", "-f lavfi -i sine=d=2 -i large.png -map 0 -map 1 -c:a libmp3lame -c:v copy -metadata TIT1=group -metadata title=Old -metadata artist=Ana", true},
		{"song.flac", "-f lavfi -i sine=d=2 -metadata title=Old -metadata artist=Ana", true},
		{"film.mp4", "-f lavfi -i testsrc2=s=64x64:d=2 -f lavfi -i sine=d=2 -c:a aac -pix_fmt yuv420p -metadata title=Old -metadata artist=Ana", true},
		{"song.ogg", "-f lavfi -i sine=d=2 -c:a libvorbis -metadata title=Old -metadata artist=Ana", true},
		{"song.m4a", "-f lavfi -i sine=d=2 -c:a aac -metadata title=Old -metadata artist=Ana", true},
		{"film.mkv", "-f lavfi -i testsrc2=s=64x64:d=2 -f lavfi -i sine=d=2 -c:a aac -c:v libx264 -pix_fmt yuv420p -metadata title=Old -metadata artist=Ana", true},
		{"song.ac3", "-f lavfi -i sine=d=2", false},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "song.mp3")
			path := filepath.Join(dir, row.name)
			ffmpegs(t, dir, row.args, row.name)
			item, _, err := r.Import(t.Context(), "u1", row.name, r.Blob(path), false)
			if err != nil {
				t.Fatal(err)
			}
			if file, err := r.Tagged(t.Context(), item); file != nil || err != nil {
				t.Fatalf("written anew though nothing was edited: %v", err)
			}
			item.Edited = state.TagsOf(map[string]string{"title": "New", "artist": ""})
			ctx, done := context.WithCancel(t.Context())
			defer done()
			file, err := r.Tagged(ctx, item)
			if err != nil || (file != nil) != row.anew {
				t.Fatalf("written anew: %v, %v", file != nil, err)
			}
			if file == nil {
				return
			}
			if r.Taken.Load() == 0 {
				t.Error("its room is given back before it is read")
			}
			defer file.Close()
			other, err := r.Tagged(ctx, item)
			if err != nil {
				t.Fatal(err)
			}
			defer other.Close()
			one, _ := file.Stat()
			if same, err := other.Stat(); err != nil || !os.SameFile(one, same) {
				t.Errorf("the next one who saves it has another file, %v", err)
			}
			saved := filepath.Join(dir, "saved-"+row.name)
			var data bytes.Buffer
			if _, err := data.ReadFrom(file); err != nil {
				t.Fatal(err)
			}
			write(t, dir, "saved-"+row.name, data.Bytes())
			info, err := r.ff.Probe(t.Context(), saved)
			if err != nil || info.Tags["title"] != "New" || info.Tags["artist"] != "" || len(info.Streams) != len(item.Content.Streams) {
				t.Errorf("tags %v, %d streams, %v", info.Tags, len(info.Streams), err)
			}
			if soundOf(t, path) != soundOf(t, saved) {
				t.Error("it sounds different")
			}
			done()
			for r.Taken.Load() != 0 { // given back as soon as somebody finds the time
				runtime.Gosched()
			}
		})
	}
}

func write(t *testing.T, dir, name string, data []byte) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
		t.Fatal(err)
	}
}
