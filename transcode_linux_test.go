package main

import (
	"bytes"
	"errors"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/mount"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// An aloneRig runs malla transcode without a mesh on a film with the bit rate of a Blu-ray.
type aloneRig struct {
	t                       *testing.T
	home, cache, film, into string
	size                    int64
}

func newAloneRig(t *testing.T) *aloneRig {
	suite.Slow(t)
	t.Parallel()
	r := &aloneRig{t: t, home: t.TempDir(), cache: t.TempDir(), film: filepath.Join(t.TempDir(), "a.mkv"), into: t.TempDir()}
	if err := testmedia.BluRay.Scaled(480).Write(t.Context(), r.film, 48); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(r.film)
	if err != nil {
		t.Fatal(err)
	}
	r.size = info.Size()
	return r
}

// splitAlone makes a new node split the film, even if it has few processors.
var splitAlone = []string{"--preset", "veryslow", "--audio-languages", "es"}

// command returns the command. A line of bash runs before each segment. At the end, a shell prints what all
// its processes have read and written.
func (r *aloneRig) command(result, beforeSegment string, flags ...string) *exec.Cmd {
	tools, bin := ffmpegtest.FastSegments(r.t, "ultrafast", beforeSegment), r.t.TempDir()
	if err := os.Symlink(tools.FFmpeg, filepath.Join(bin, "ffmpeg")); err != nil {
		r.t.Fatal(err)
	}
	args := slices.Concat([]string{"-c", `"$@" && cat /proc/$$/io`, "sh", os.Args[0], "transcode", r.film, filepath.Join(r.into, result), "--json"}, flags)
	cmd := exec.CommandContext(r.t.Context(), "sh", args...)
	cmd.Env = []string{"MALLA_TEST_MAIN=1", "HOME=" + r.home, "XDG_CACHE_HOME=" + r.cache, "PATH=" + bin + ":" + os.Getenv("PATH")}
	return cmd
}

func number(text []byte, after string) float64 {
	found := regexp.MustCompile(after + `: ?(\d+)`).FindSubmatch(text)
	if found == nil {
		return 0
	}
	n, _ := strconv.ParseFloat(string(found[1]), 64)
	return n
}

// wantOnly wants these results, and nothing else that the command has written.
func (r *aloneRig) wantOnly(results ...string) {
	r.t.Helper()
	entries, _ := os.ReadDir(r.into)
	if !slices.EqualFunc(entries, results, func(e os.DirEntry, name string) bool { return e.Name() == name }) {
		r.t.Errorf("got %v, want %v", entries, results)
	}
	if left, _ := os.ReadDir(filepath.Join(r.cache, "malla/transcode")); len(left) > 0 {
		r.t.Errorf("left in the cache: %v, want nothing", left)
	}
	for _, name := range results {
		if facts, err := testmedia.Probe(r.t.Context(), filepath.Join(r.into, name)); err != nil || facts.Video != "h264" || math.Abs(facts.Seconds-48) > 0.1 {
			r.t.Errorf("%s: got %+v, %v, want the whole film", name, facts, err)
		}
	}
}

func TestTranscodeAloneDoesNotCopyTheFilm(t *testing.T) {
	r := newAloneRig(t)
	said, err := r.command("b.mkv", "", splitAlone...).CombinedOutput()
	if err != nil || number(said, `"segments"`) < 2 {
		t.Fatalf("got %v: %s, want segments", err, said)
	}
	if written := number(said, "wchar") / float64(r.size); written > 0.2+3*number(said, `"output_size_bytes"`)/float64(r.size) {
		t.Errorf("got %.2f times the film written, want little more than the result: %s", written, said)
	}
	said, err = r.command("c.mkv", "").CombinedOutput()
	if read, written := number(said, "rchar")/float64(r.size), number(said, "wchar")/float64(r.size); err != nil || read > 2.2 || written > 1.2 {
		t.Errorf("a copy: got %.2f times the film read and %.2f times written, %v: %s", read, written, err, said)
	}
	if said, err = r.command("c.mkv", "").CombinedOutput(); err != nil || !bytes.Contains(said, []byte(`"status":"skipped"`)) {
		t.Errorf("got %v: %s, want the finished file recognised", err, said)
	}
	r.wantOnly("b.mkv", "c.mkv")
}

// parts returns the finished parts in the cache.
func (r *aloneRig) parts() []string {
	found, _ := filepath.Glob(filepath.Join(r.cache, "malla/transcode/*/data/local/*/"+strings.Repeat("?", 64)))
	return found
}

// lastSegmentsWait holds up the segments from the 40th second on.
const lastSegmentsWait = `[[ $* != *"-ss 4"[0-9].* ]] || exec tail -f /dev/null`

// startUntilHeldUp starts a command that cannot finish, and waits until it has some parts.
func (r *aloneRig) startUntilHeldUp() (*exec.Cmd, *bytes.Buffer) {
	cmd, said := r.command("b.mkv", lastSegmentsWait, splitAlone...), &bytes.Buffer{}
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = said, said, &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	nodetest.Eventually(r.t, "some parts are finished", func() error {
		if len(r.parts()) < 3 {
			return os.ErrNotExist
		}
		return nil
	})
	return cmd, said
}

func TestTranscodeAloneResumesAfterACrash(t *testing.T) {
	suite.Long(t)
	r := newAloneRig(t)
	cmd, _ := r.startUntilHeldUp()
	if err := syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL); err != nil || cmd.Wait() == nil {
		t.Fatalf("got %v, want it killed", err)
	}
	first := `[[ $* == *"-ss "* ]] || exit 1` // the first segment must not be encoded again
	if said, err := r.command("b.mkv", first, splitAlone...).CombinedOutput(); err != nil || bytes.Contains(said, []byte("redone")) {
		t.Fatalf("got %v: %s, want it resumed", err, said)
	}
	r.wantOnly("b.mkv")
}

func TestTranscodeAloneFailsIfTheSourceChanges(t *testing.T) {
	suite.Long(t)
	r := newAloneRig(t)
	cmd, said := r.startUntilHeldUp()
	f, err := os.OpenFile(r.film, os.O_WRONLY, 0)
	if err == nil {
		_, err = f.WriteAt([]byte("changed"), r.size/3)
	}
	if f.Close(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err == nil || !strings.Contains(said.String(), "changed during the conversion") {
		t.Errorf("got %v: %s, want the change noticed", err, said)
	}
	r.wantOnly()
}

func TestTranscodeAloneNeedsLittleSpace(t *testing.T) {
	suite.Long(t)
	r := newAloneRig(t)
	r.cache, r.into = mount.Temp(t, "-t", "tmpfs", "-o", "size=400m", "tmpfs"), mount.Temp(t, "-t", "tmpfs", "-o", "size=100m", "tmpfs")
	if said, err := r.command("b.mkv", "").CombinedOutput(); err == nil || !bytes.Contains(said, []byte("the result needs at least 1")) {
		t.Errorf("a copy: got %v: %s, want the space that it needs", err, said)
	}
	roomy := r.cache
	r.cache = mount.Temp(t, "-t", "tmpfs", "-o", "size=300m", "tmpfs")
	if said, err := r.command("b.mkv", "", splitAlone...).CombinedOutput(); err == nil || !bytes.Contains(said, []byte("in your cache directory, which has")) {
		t.Errorf("a cache with little more than the reserve: got %v: %s, want a refusal", err, said)
	}
	r.cache = roomy
	if said, err := r.command("b.mkv", "", splitAlone...).CombinedOutput(); err != nil {
		t.Errorf("got %v: %s, want it to work without space for the source", err, said)
	}
	r.wantOnly("b.mkv")
}

// runAlone runs malla transcode without a mesh in a folder, by way of a shell that has entered it.
func runAlone(t *testing.T, home, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{"transcode"}, args...)...)
	cmd.Dir, cmd.Env = dir, []string{"MALLA_TEST_MAIN=1", "HOME=" + home, "PWD=" + dir, "PATH=" + os.Getenv("PATH")}
	said, err := cmd.CombinedOutput()
	return string(said), err
}

func TestTranscodeAloneWritesIntoAnyFolder(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	home, link := t.TempDir(), filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.Mkdir(home+"/below", 0o700), os.Symlink(home+"/below", link), nodetest.Song(t.Context(), home+"/a.wav", 1)); err != nil {
		t.Fatal(err)
	}
	said, err := runAlone(t, home, link, "../a.wav", "../100% Hits/a.flac")
	made, _ := os.ReadDir(home + "/100% Hits")
	if stray, _ := os.ReadDir(filepath.Dir(link)); err != nil || len(made) != 1 || len(stray) != 1 {
		t.Errorf("got %v, %v and %v: %s, want only the result", err, made, stray, said)
	}
}

func TestTranscodeAloneStopsIfTheEndOfAResultDoesNotFit(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	home, disk := t.TempDir(), mount.Temp(t, "-t", "tmpfs", "-o", "size=200k", "tmpfs")
	song := ffmpegtest.Make(t, "noise.wav", "-f", "lavfi", "-i", "anoisesrc=d=1")
	if err := os.WriteFile(disk+"/filler", make([]byte, 150<<10), 0o600); err != nil {
		t.Fatal(err)
	}
	said, err := runAlone(t, home, disk, song, "a.flac")
	if left, _ := os.ReadDir(disk); err == nil || !strings.Contains(said, "no free space left at the destination") || len(left) != 1 {
		t.Errorf("got %v and %v: %s, want the full disk named, and no result", err, left, said)
	}
	if said, err = runAlone(t, home, disk, song, "a.flac"); os.Remove(disk+"/filler") != nil || err == nil {
		t.Errorf("got %s, want the same failure", said)
	}
	if said, err = runAlone(t, home, disk, song, "a.flac"); err != nil || !strings.Contains(said, "Converted 1") {
		t.Errorf("with space: got %v: %s, want it converted", err, said)
	}
}

func TestTranscodeAloneAllowsANewHardLinkButNoEditBehindIt(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for edit, fails := range map[string]bool{"": false, "printf X | dd of=a.wav bs=1 seek=1000 conv=notrunc; touch -r times a.wav": true} {
		home := t.TempDir()
		if err := nodetest.Song(t.Context(), home+"/a.wav", 1); err != nil {
			t.Fatal(err)
		}
		// FFmpeg may not write there, so it waits until this test has.
		script := `[[ $* != *"-f flac"* ]] || until [[ $(stat -L -c %h ` + home + `/a.wav) == 2 ]]; do sleep 0.05; done; exec "$real" "$@"`
		bin := t.TempDir()
		if err := os.Symlink(ffmpegtest.Scripted(t, script, "").FFmpeg, bin+"/ffmpeg"); err != nil {
			t.Fatal(err)
		}
		cmd, said := exec.CommandContext(t.Context(), os.Args[0], "transcode", "a.wav", "a.flac"), &bytes.Buffer{}
		cmd.Dir, cmd.Env, cmd.Stderr = home, []string{"MALLA_TEST_MAIN=1", "HOME=" + home, "PATH=" + bin + ":" + os.Getenv("PATH")}, said
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "the conversion has begun", func() error {
			if found, _ := filepath.Glob(home + "/.malla-*.work/task-*"); len(found) == 0 {
				return os.ErrNotExist
			}
			return nil
		})
		if out, err := exec.Command("sh", "-c", "cd "+home+"; touch -r a.wav times\n"+edit+"\nln a.wav link.wav").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if err := cmd.Wait(); (err != nil) != fails || fails != strings.Contains(said.String(), "changed during") {
			t.Errorf("after %q: got %v: %s, want a failure: %t", edit, err, said, fails)
		}
	}
}

func TestTranscodeKeepsTheMachineAwakeUnlessToldOtherwise(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	home := t.TempDir()
	song, asked := filepath.Join(home, "a.wav"), filepath.Join(home, "asked")
	inhibitor := "#!/bin/sh\necho \"$1\" >>'" + asked + "'\nexec cat\n"
	for _, err := range []error{nodetest.Song(t.Context(), song, 1), os.WriteFile(filepath.Join(home, "systemd-inhibit"), []byte(inhibitor), 0o700)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, flag := range []string{"--overwrite", "--allow-sleep"} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "transcode", song, filepath.Join(home, flag+".flac"), flag)
		cmd.Env = []string{"MALLA_TEST_MAIN=1", "MALLA_ALLOW_SLEEP=false", "HOME=" + home, "PATH=" + home + ":" + os.Getenv("PATH")}
		if said, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}
		if got, _ := os.ReadFile(asked); string(got) != "--what=sleep\n" {
			t.Errorf("after %s: got the locks %q, want only that of the first command", flag, got)
		}
	}
}
