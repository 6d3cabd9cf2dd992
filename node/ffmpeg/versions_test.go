package ffmpeg

import (
	"os"
	"slices"
	"strings"
	"testing"

	"malla/node/media/mediatest"
)

func TestVersionsGetTheirOwnArguments(t *testing.T) {
	args := []string{"-map_chapters", "-1", FPSModeFlag, "vfr", TimeBaseFlag, InputTimeBase, "-t", "1"}
	for said, want := range map[string]string{
		"":                                   "-map_chapters -1 -fps_mode:v:0 vfr -enc_time_base:v:0 demux -t 1",
		"Invalid time base: demux":           "-map_chapters -1 -fps_mode:v:0 vfr -enc_time_base:v:0 -1 -t 1",
		"Unrecognized option 'fps_mode:v:0'": "-map_chapters -1 -vsync vfr -enc_time_base:v:0 -1 -t 1",
	} {
		program := mediatest.Write(t, "ffmpeg", []byte("#!/bin/sh\necho \""+said+"\" >&2\n"))
		if err := os.Chmod(program, 0o700); err != nil {
			t.Fatal(err)
		}
		d, err := dialectOf(t.Context(), Tools{FFmpeg: program})
		if got := strings.Join(d.translate(args), " "); err != nil || got != want {
			t.Errorf("%q: %s, %v, want %s", said, got, err, want)
		}
	}
	if !slices.Contains(args, InputTimeBase) || !slices.Contains(args, FPSModeFlag) {
		t.Error("the arguments were changed in place")
	}
}

func TestVersionsThatCrashWithReaderThreadsGetNone(t *testing.T) {
	const several = "-i file:a -f nut -i pipe:0 -i concat:file:b|file:c file:d"
	for _, c := range []struct {
		dialect    dialect
		args, want string
	}{
		{dialect{}, several, "-thread_queue_size 0 -i file:a -f nut -i pipe:0 -thread_queue_size 0 -i concat:file:b|file:c file:d"},
		{dialect{useVsync: true}, "-i file:a -i file:b file:c", "-thread_queue_size 0 -i file:a -thread_queue_size 0 -i file:b file:c"},
		{dialect{}, "-i file:a file:b", "-i file:a file:b"},
		{dialect{useDemux: true}, several, several},
	} {
		if got := strings.Join(c.dialect.translate(strings.Fields(c.args)), " "); got != c.want {
			t.Errorf("%+v: got %s, want %s", c.dialect, got, c.want)
		}
	}
}

func TestVersions(t *testing.T) {
	for version, old := range map[string]bool{"5.1.9-0+deb12u1": false, "4.4": false, "4.3.8": true, "3.4.13-0ubuntu": true,
		"n7.0": false, "n4.2": true, "N-118000-gabcdef": false, "git-2024": false, "unknown": false, "8.0": false, "4.4.2-0ubuntu": false} {
		if tooOld(version) != old {
			t.Errorf("%s: too old is %v", version, !old)
		}
	}
}

func TestVersionsDropUnknownOptionsFromEveryOutput(t *testing.T) {
	args := []string{MovieScaleFlag, "25", "top", MovieScaleFlag, "25", "rung"}
	if got, want := (dialect{useVsync: true}).translate(args), []string{"top", "rung"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
