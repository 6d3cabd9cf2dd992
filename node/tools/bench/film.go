package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"malla/node/tools/testmedia"
)

// A filmBench measures malla transcode with a large film, from the command to the finished file.
type filmBench struct {
	settings
	out   *report
	goals [][]string
}

// filmPart runs the chosen cases, and prints their goals at the end, also after an error.
func filmPart(ctx context.Context, s settings, out *report) error {
	if runtime.GOOS != "linux" {
		return fmt.Errorf("this part needs Linux, not %s", runtime.GOOS)
	}
	b := &filmBench{settings: s, out: out}
	defer b.printGoals()
	for _, measure := range []func(context.Context) error{b.alone, b.fromDisk, b.realMeshes, b.simulatedMeshes, b.tenfold} {
		if err := measure(ctx); err != nil {
			return err
		}
	}
	return nil
}

// goal adds a figure that must not exceed its limit.
func (b *filmBench) goal(name, basis string, got, limit float64) {
	b.goals = append(b.goals, []string{name, basis, ratio(got), fmt.Sprint(limit), b.out.atMost(got, limit)})
}

// note adds a figure that has no goal.
func (b *filmBench) note(name, basis string, got float64) {
	b.goals = append(b.goals, []string{name, basis, ratio(got), "", ""})
}

func (b *filmBench) printGoals() {
	if len(b.goals) > 0 {
		b.out.title("A large film: the goals")
		b.out.table(append([][]string{{"case", "measured", "result", "goal", "verdict"}}, b.goals...))
	}
}

// A filmFile is a source, with what a result must have too.
type filmFile struct {
	path    string
	bytes   float64
	seconds float64
	contents
}

// contents are the video frames and the audio tracks of a file.
type contents struct{ frames, tracks int }

// shaped returns a film from the cache.
func (s settings) shaped(ctx context.Context, shape testmedia.Shape, seconds float64) (filmFile, error) {
	path := filepath.Join(s.cache, fmt.Sprintf("%s-%dp-%gs%s", shape.Name, shape.Height, seconds, shape.Extension))
	err := testmedia.Cached(ctx, path, func(ctx context.Context, path string) error { return shape.Write(ctx, path, seconds) })
	if err != nil {
		return filmFile{}, err
	}
	return describeFilm(ctx, path, seconds)
}

// describeFilm reads the whole file, which also brings it into the page cache.
func describeFilm(ctx context.Context, path string, seconds float64) (filmFile, error) {
	info, err := os.Stat(path)
	if err != nil {
		return filmFile{}, err
	}
	listed, err := exec.CommandContext(ctx, "ffprobe", "-v", "error", "-count_packets", "-show_entries", "stream=codec_type,nb_read_packets",
		"-of", "csv=p=0", path).Output()
	if err != nil {
		return filmFile{}, fmt.Errorf("ffprobe %s: %w", path, err)
	}
	return filmFile{path, float64(info.Size()), seconds, contentsOf(string(listed))}, nil
}

// contentsOf reads ffprobe's lines of stream type and number of packets.
func contentsOf(listed string) (c contents) {
	for line := range strings.FieldsSeq(listed) {
		fields := append(strings.Split(line, ","), "")
		switch packets, _ := strconv.Atoi(fields[1]); {
		case fields[0] == "video":
			c.frames += packets
		case fields[0] == "audio" && packets > 0:
			c.tracks++
		}
	}
	return c
}

// checkResult returns the size of a result, or an error if it lacks frames or audio tracks of the film.
func (f filmFile) checkResult(ctx context.Context, path string) (float64, error) {
	result, err := describeFilm(ctx, path, f.seconds)
	if err == nil && result.contents != f.contents {
		err = fmt.Errorf("the result of %s has %d frames and %d audio tracks, want %d and %d",
			filepath.Base(f.path), result.frames, result.tracks, f.frames, f.tracks)
	}
	return result.bytes, err
}

// cleanEnvironment returns our environment without settings of malla, and with its files in home.
func cleanEnvironment(home string) []string {
	env := slices.DeleteFunc(os.Environ(), func(e string) bool { return strings.HasPrefix(e, "MALLA_") })
	env = append(env, "MALLA_ALLOW_SLEEP=true")
	return append(env, "HOME="+home, "XDG_CACHE_HOME="+filepath.Join(home, "cache"), "MALLA_CONFIG_DIR="+filepath.Join(home, "config"))
}
