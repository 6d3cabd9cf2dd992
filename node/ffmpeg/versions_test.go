package ffmpeg

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestVersionsGetTheirOwnArguments(t *testing.T) {
	args := []string{"-map_chapters", "-1", fpsModeFlag, "vfr", timeBaseFlag, inputTimeBase, queueSizeFlag, noQueue, "-t", "1"}
	for said, want := range map[string]string{
		"":                                   "-map_chapters -1 -fps_mode:v:0 vfr -enc_time_base:v:0 demux -thread_queue_size 8 -t 1",
		"Invalid time base: demux":           "-map_chapters -1 -fps_mode:v:0 vfr -enc_time_base:v:0 -1 -thread_queue_size 0 -t 1",
		"Unrecognized option 'fps_mode:v:0'": "-map_chapters -1 -vsync vfr -enc_time_base:v:0 -1 -thread_queue_size 0 -t 1",
	} {
		program := writeFile(t, "ffmpeg", []byte("#!/bin/sh\necho \""+said+"\" >&2\n"))
		if err := os.Chmod(program, 0o700); err != nil {
			t.Fatal(err)
		}
		d, err := dialectOf(t.Context(), Tools{FFmpeg: program})
		if got := strings.Join(d.translate(args), " "); err != nil || got != want {
			t.Errorf("%q: %s, %v, want %s", said, got, err, want)
		}
	}
	if !slices.Contains(args, inputTimeBase) || !slices.Contains(args, fpsModeFlag) {
		t.Error("the arguments were changed in place")
	}
}
