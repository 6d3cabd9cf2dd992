package ffmpeg

import (
	"errors"
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf8"

	"malla/node/media"
)

func TestLogTextHasNoPathsAndIsBounded(t *testing.T) {
	stderr := strings.Repeat("line\n", 10_000) + "[mov @ 0x55d37c541a40] file:/data/job/in: bad\r\n\x1b[31m/data/job/in and /data/job/out\xff\n"
	log := LogText(stderr, "/data/job/in", "/data/job/out")
	if strings.Contains(log, "/data") || strings.Contains(log, "0x55") || !utf8.ValidString(log) ||
		strings.ContainsAny(log, "\x1b\r") || strings.Count(log, "\n") >= logLines {
		t.Errorf("%q", log)
	}
	if want := "[mov] the file: bad"; !strings.Contains(log, want) {
		t.Errorf("got %q, want %q in it", log, want)
	}
	if got := LogText(strings.Repeat("é", 100_000)); len(got) > logBytes {
		t.Errorf("%d bytes, want at most %v", len(got), logBytes)
	}
}

func TestComplaintsAreErrorsOnly(t *testing.T) {
	text := "[info] title: No space left on device\n[mp3 @ 0x1] [error] Header missing\n[warning] x\n[fatal] end\n[info] a [error] b? no\n[error] c\n"
	if got, want := errorLines(text), "[mp3 @ 0x1] Header missing\nend\n[info] a b? no\nc\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCrashesAreToldApart(t *testing.T) {
	for _, row := range []struct {
		state, stderr string
		kind          Kind
		crash         bool
	}{
		{"signal: segmentation fault", "", Unexpected, true},
		{"signal: aborted", "Error while decoding stream", Unexpected, true},
		{"signal: aborted", "malloc of 99 failed", Memory, true},
		{"signal: illegal instruction", "", Unexpected, true},
		{"signal: killed", "", Memory, true},
		{"signal: file size limit exceeded", "", TooLarge, false},
		{"signal: terminated", "Error while decoding stream", Busy, false},
		{"exit status 1", "in: Permission denied\nInvalid data found", Busy, false},
		{"exit status 255", "", Unexpected, false},
		{"exit status 1", "Invalid data found", Damaged, false},
	} {
		err := failure(outcome{state: row.state, stderr: row.stderr}, "", Progress{}, time.Hour)
		var told *Error
		if !errors.As(err, &told) || told.Kind != row.kind || told.Crash() != row.crash {
			t.Errorf("%s %s: %+v", row.state, row.stderr, err)
		}
	}
}

func TestFaultBlamesAFileThatExhaustsMemory(t *testing.T) {
	killed := outcome{state: "signal: killed"}
	if !killed.nodeAtFault(t.Context(), "/x") {
		t.Error("a small ffprobe that was killed is to blame")
	}
	killed.greedy = true
	if killed.nodeAtFault(t.Context(), "/x") {
		t.Error("a huge ffprobe that was killed twice is not to blame")
	}
	if err := unreadable(media.MOV, "/x", killed); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), "memory") {
		t.Errorf("got %v, want %v and \"memory\" in it", err, ErrRefused)
	}
}

func TestFaultOfTheDiskIsNotTheEndOfTheFile(t *testing.T) {
	if err := readThrough(t.Context(), io.MultiReader(strings.NewReader("film"), iotest.ErrReader(syscall.EIO))); !errors.Is(err, syscall.EIO) {
		t.Errorf("got %v, want %v", err, syscall.EIO)
	}
	if err := readThrough(t.Context(), strings.NewReader("film")); err != nil {
		t.Error(err)
	}
}
