package mediacache

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// counting returns a cache whose program writes the number of its call, and fails after that if an argument says so.
func counting(t *testing.T) cache {
	const script = "#!/bin/sh\nfor out; do :; done\necho >>\"$0.calls\"\ngrep -c '' \"$0.calls\" >\"$out\"\ncase $* in *' fail '*) exit 1 ;; esac\n"
	program := file(t, "ffmpeg", script)
	return cache{dir: filepath.Join(t.TempDir(), "media"), program: program, version: "5.1"}
}

func file(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	return path
}

// call returns the number of the call that made the file.
func call(t *testing.T, c cache, name string, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := c.write(t.Context(), path, args); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(data))
}

func TestCacheFindsAFileByVersionArgumentsAndInputs(t *testing.T) {
	c := counting(t)
	newer := c
	newer.version = "7.1"
	in := file(t, "in.srt", "one")
	changed := func() string {
		if err := os.WriteFile(in, []byte("two"), 0o600); err != nil {
			t.Fatal(err)
		}
		return in
	}
	for _, row := range []struct{ name, got, want string }{
		{"the first call", call(t, c, "a.mkv", "-i", in, "-r", "24000/1001"), "1"},
		{"another name", call(t, c, "b.mkv", "-i", in, "-r", "24000/1001"), "1"},
		{"a copy of the input", call(t, c, "a.mkv", "-i", file(t, "in.srt", "one"), "-r", "24000/1001"), "1"},
		{"another format", call(t, c, "a.mp4", "-i", in, "-r", "24000/1001"), "2"},
		{"other arguments", call(t, c, "a.mkv", "-i", in, "-r 24000/1001"), "3"},
		{"another version", call(t, newer, "a.mkv", "-i", in, "-r", "24000/1001"), "4"},
		{"a renamed input", call(t, c, "a.mkv", "-i", file(t, "in.vtt", "one"), "-r", "24000/1001"), "5"},
		{"a changed input", call(t, c, "a.mkv", "-i", changed(), "-r", "24000/1001"), "6"},
	} {
		if row.got != row.want {
			t.Errorf("%s: got the file of call %s, want %s", row.name, row.got, row.want)
		}
	}
}

func TestCacheKeepsNothingThatDependsOnOtherFiles(t *testing.T) {
	c := counting(t)
	for _, args := range [][]string{
		{"-f", "concat", "-i", file(t, "list", "file a.mp4")},
		{"-i", file(t, "list.m3u8", "a.ts")},
		{"-i", "concat:a.ts|b.ts"},
		{"-i", "http://127.0.0.1/film"},
		{"-i", filepath.Join(t.TempDir(), "%d.png")},
		{"-vf", "subtitles=" + file(t, "in.srt", "one")},
		{"-vf", "movie='testdata/logo.png'"},
		{"-vf", "movie=logo.png"},
		{"-i", file(t, "list.txt", "ffconcat version 1.0\nfile a.mp4")},
		{"-pass", "2"},
	} {
		if first, second := call(t, c, "a.mkv", args...), call(t, c, "a.mkv", args...); first == second {
			t.Errorf("%q: got the file of call %s twice, want a new one", args, first)
		}
	}
}

func TestCacheKeepsNoPlaylistWithoutItsSegments(t *testing.T) {
	if c := counting(t); call(t, c, "a.m3u8") != "1" || call(t, c, "a.m3u8") != "2" {
		t.Error("got the first playlist twice, want a new one")
	}
}

func TestCacheKeepsNothingOfAFailedCall(t *testing.T) {
	c := counting(t)
	for range 2 {
		if err := c.write(t.Context(), filepath.Join(t.TempDir(), "a.mkv"), []string{"fail"}); err == nil {
			t.Fatal("got no error, want that of the program")
		}
	}
}

func TestCacheThatCannotBeWrittenStillMakesFiles(t *testing.T) {
	c := counting(t)
	c.dir = filepath.Join(file(t, "in the way", ""), "media")
	if first, second := call(t, c, "a.mkv"), call(t, c, "a.mkv"); first != "1" || second != "2" {
		t.Errorf("got the files of the calls %s and %s, want 1 and 2", first, second)
	}
}
