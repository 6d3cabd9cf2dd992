package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/httpapi"
	"malla/node/process"
	"malla/node/tools/mesh"
)

// A servedKind is a kind of file that people have in their folders.
type servedKind struct {
	name  string
	paths []string
	video bool
}

var servedKinds = []servedKind{
	{"MKV", []string{"Film (2001).mkv"}, true},
	{"episodes", []string{"Show/Season 1/Show S01E01.mkv", "Show/Season 1/Show S01E02.mkv"}, true},
	{"MP4", []string{"Film (2001).mp4"}, true},
	{"TS", []string{"Film (2001).ts"}, true},
	{"MP3", []string{"Artist/Album/01 One.mp3", "Artist/Album/02 Two.mp3"}, false},
}

// write writes the files into dir, and returns their total size. Films have 8 Mbit/s and last that many seconds.
// Songs have 8 MB.
func (k servedKind) write(ctx context.Context, dir string, seconds int) (size int64, err error) {
	const clipSeconds = 4
	clip := filepath.Join(filepath.Dir(dir), "clip.mkv")
	args := strings.Fields("-f lavfi -i anoisesrc=d=4:r=44100 -c:a libmp3lame -b:a 320k")
	if k.video {
		args = strings.Fields("-f lavfi -i testsrc2=s=640x360:r=24:d=4,noise=alls=30:allf=t -f lavfi -i sine=d=4:r=48000 " +
			"-c:v libx264 -preset ultrafast -g 48 -b:v 8M -maxrate 8M -bufsize 8M -c:a ac3 -shortest")
	} else {
		seconds = 200
	}
	if err := ffmpeg(ctx, append(args, clip)...); err != nil {
		return 0, err
	}
	for i, path := range k.paths {
		path = filepath.Join(dir, filepath.FromSlash(path))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return 0, err
		}
		if err := ffmpeg(ctx, "-stream_loop", strconv.Itoa(seconds/clipSeconds-1+i), "-i", clip, "-c", "copy", path); err != nil {
			return 0, err
		}
		info, err := os.Stat(path)
		if err = errors.Join(err, settle(path)); err != nil {
			return 0, err
		}
		size += info.Size()
	}
	return size, nil
}

// settle makes a file look as if nobody had changed it for an hour.
func settle(path string) error { return os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)) }

// traffic is what a node and its ended children have read and written, in bytes: files, pipes and sockets.
type traffic struct{ read, written int64 }

func trafficOf(pid int) (t traffic, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	if err == nil {
		_, err = fmt.Sscanf(string(text), "rchar: %d\nwchar: %d", &t.read, &t.written)
	}
	return t, err
}

// readCounts is the traffic of each step, for files of that total size.
type readCounts struct {
	size                  int64
	listing, playing, all traffic // all lacks that of playing
}

// countReads has an empty node serve files of a kind. idle is how long the node must read nothing for its work to
// count as done.
func (s settings) countReads(ctx context.Context, k servedKind, seconds int, idle time.Duration) (c readCounts, err error) {
	work, err := os.MkdirTemp(s.dir, "served-")
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	dir := filepath.Join(work, "nas")
	if c.size, err = k.write(ctx, dir, seconds); err != nil {
		return c, err
	}
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return c, err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	admin, err := node.administrator(ctx)
	if err != nil {
		return c, err
	}
	step := func(into *traffic, do func() error) {
		before, failed := trafficOf(node.PID(0))
		if err = errors.Join(err, failed); err == nil {
			err = do()
		}
		after, _ := trafficOf(node.PID(0))
		into.read, into.written = into.read+after.read-before.read, into.written+after.written-before.written
	}
	pause := func(paused bool) error {
		_, err := admin.ChangeSettings(ctx, map[string]any{"pause_analysis": paused})
		return err
	}
	step(&c.listing, func() error {
		failed := pause(true)
		_, err := admin.AddSource(ctx, httpapi.NewSource{Dir: dir})
		return errors.Join(failed, err, waitServed(ctx, admin, len(k.paths)))
	})
	if k.video {
		step(&c.playing, func() error { return admin.firstSegment(ctx, filepath.Base(k.paths[0])) })
		step(&traffic{}, func() error { return awaitIdle(ctx, node.PID(0), idle) }) // it prepares the next segments
	}
	c.all = c.listing
	step(&c.all, func() error {
		if err := pause(false); err != nil {
			return err
		}
		return errors.Join(await(ctx, "all files have hashes and previews", func() (bool, error) {
			list, err := admin.Media(ctx, httpapi.MediaQuery{})
			return !slices.ContainsFunc(list.Items, func(m httpapi.Media) bool { return m.SHA256 == "" || m.Thumbs+m.Waveform == "" }), err
		}), awaitIdle(ctx, node.PID(0), idle))
	})
	return c, err
}

var firstEntry = regexp.MustCompile(`(?m)^[^#\s].*`)

// firstSegment fetches the first video segment of an item, as a player does.
func (u *user) firstSegment(ctx context.Context, name string) error {
	item, err := u.Info(ctx, name)
	part := "master.m3u8"
	for range 3 {
		var data []byte
		if err == nil {
			data, err = u.Look(ctx, "/media/"+item.ID+"/hls/"+part)
		}
		part = string(firstEntry.Find(data))
	}
	return err
}

// awaitIdle waits until a node has read less than a megabyte in that time, and has no children.
func awaitIdle(ctx context.Context, pid int, idle time.Duration) error {
	var last traffic
	since := time.Now()
	return await(ctx, "the node is idle", func() (bool, error) {
		now, err := trafficOf(pid)
		if now.read > last.read+1<<20 || len(process.Family(pid)) > 1 {
			last, since = now, time.Now()
		}
		return time.Since(since) >= idle, err
	})
}

// Limits of [readCounts].
const (
	songHeaderLimit = 1 << 20 // bytes
	filmHeaderLimit = 16 << 20
	allReadsLimit   = 1.1 // times the size
	playLimit       = 0.05
)

func (k servedKind) headerLimit() int64 {
	if k.video {
		return filmHeaderLimit
	}
	return songHeaderLimit
}

// reads reports how much a node reads and writes for the files in a served folder.
func reads(ctx context.Context, s settings, out *report) error {
	const filmSeconds = 1320
	out.title("Bytes that a node and FFmpeg read and write for a served file, by /proc/PID/io; films of %d minutes at 8 Mbit/s", filmSeconds/60)
	rows := [][]string{{"", "size", "read until listed", "verdict", "read in all", "verdict", "read until it plays", "written", "verdict"}}
	for _, k := range servedKinds {
		c, err := s.countReads(ctx, k, filmSeconds, 5*time.Second)
		if err != nil {
			return fmt.Errorf("%s: %w", k.name, err)
		}
		size, files := float64(c.size), float64(len(k.paths))
		listing, all := float64(c.listing.read)/files, float64(c.all.read)/size
		row := []string{k.name, fmt.Sprintf("%.0f MB", size/files/1e6), fmt.Sprintf("%.2f MB", listing/1e6), out.atMost(listing, float64(k.headerLimit())),
			ratio(all), out.atMost(all, allReadsLimit), "", "", ""}
		if read, written := float64(c.playing.read)*files/size, float64(c.playing.written)*files/size; k.video {
			row = append(row[:6], fmt.Sprintf("%.3f", read), fmt.Sprintf("%.3f", written), out.atMost(max(read, written), playLimit))
		}
		rows = append(rows, row)
	}
	out.table(rows)
	return nil
}
