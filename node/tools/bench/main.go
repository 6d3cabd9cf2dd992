// Command bench compares malla with baselines: the same work done by this machine's ffmpeg, disk,
// hash function and nginx, and by the same mesh with fewer nodes. It starts nodes as local
// processes and prints Markdown tables that show whether each target was met. It deletes everything
// afterwards except the films and songs that it generated.
//
//	bench [flags] [part...]
//
// The parts are listed in [parts]; slow ones run only when named. The exit code is 0 unless the run
// fails or, with -strict, a target is missed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"malla/node/tools/testmedia"
)

// settings are the flags.
type settings struct {
	program string
	cache   string
	dir     string // for what is removed in the end
	formats []string
	kinds   []string
	runs    int
	seconds float64
	count   int
	songs   int
	films   int
	cores   float64
	film    string
	strict  bool
	size    int // MB
	ranges  int
	items   int
	rounds  int
	timing  string

	library     int // songs
	baseline    string
	peers       []string
	songSeconds int
	cases       []string

	filmSeconds float64
	stretch     float64
	plot        string

	ladderSeconds float64
}

// allCases are those of the parts transcode, speedup, scenes, quality, shrink, collection, film, ladder, lending and unequal.
var allCases = strings.Fields("h264 hevc vp9 av1 mp3 bluray uhd rip dvd phone screen folder busy mkv ts size short reads terabytes " +
	"alone disk 3 8 32 simulated simulated-8 tenfold speed idle scenes handbrake clips films mixed slow pinned")

func (s settings) wants(name string) bool { return slices.Contains(s.cases, name) }

// part is one measurement.
type part struct {
	name  string
	what  string
	named bool          // is run only when it is named
	limit time.Duration // of a run that does not get on
	run   func(context.Context, settings, *report) error
}

var parts = []part{
	{"single", "one job on one node beside the ffmpeg command that a user would type", false, 2 * time.Hour, single},
	{"results", "the check of a result beside the CPU time of its conversion", false, 30 * time.Minute, checkCost},
	{"dispatch", "from POST /convert to ffmpeg running, on three idle nodes", false, 10 * time.Minute, dispatch},
	{"queue", "a thousand short songs at once beside a shell loop of ffmpeg", false, 20 * time.Minute, queue},
	{"folders", "a folder that malla put brings, and again when nothing has changed, beside rsync", false, 30 * time.Minute, folders},
	{"webdav", "a folder of 1,000 files that a file manager writes and lists, beside rclone serve webdav", false, 10 * time.Minute, webdav},
	{
		"collection",
		"thousands of songs that come by malla put, beside ffprobe, or lie in a folder that a node serves; the bytes read for served files; 10 TB (needs Linux and 4 GB of disk)",
		false, 2 * time.Hour, collection,
	},
	{"apps", "a music app that reads a library of 100,000 songs, and begins one", false, 10 * time.Minute, apps},
	{
		"catalog",
		"lists and searches of 100,000 songs and 20,000 videos, beside a tenth of that and an older malla (needs Linux)", false,
		2 * time.Hour, catalogPart,
	},
	{"rules", "ten rules for 100,000 songs: idle CPU time, and the time until a new file is converted (needs Linux)", false, 30 * time.Minute, rulesPart},
	{"fairness", "one user's songs, uploads and posters beside another user's films", false, 20 * time.Minute, fairness},
	{"blobs", "uploads beside dd and SHA-256, downloads beside nginx (needs four times -size of disk)", false, 20 * time.Minute, blobsPart},
	{"peers", "music apps beside gonic and navidrome, small files beside rclone and minio (those that are on the PATH)", true, 2 * time.Hour, peers},
	{
		"play",
		"a large HEVC film, from the press until picture and sound are there, on an idle and on a busy mesh of three (its first run makes the film)",
		true, 40 * time.Minute, play,
	},
	{"space", "the view Save space with 20,000 videos, which page measures too (needs Linux and Chromium)", true, 10 * time.Minute, spacePart},
	{"page", "the Convert view, Save space, and a library of 10,000 songs during uploads, in a browser (needs Linux, Chromium and opencv-doc)", true, 20 * time.Minute, pagePart},
	{
		"state",
		"a million items and finished jobs: start, lists, searches, and writes while a snapshot is written (some minutes, 10 GB of memory)",
		true, 2 * time.Hour, statePart,
	},
	{
		"small",
		"a node with 1 GB of memory and 100,000 songs that converts a film and shows lists meanwhile (needs Linux and the right to make cgroups)",
		true, 40 * time.Minute, small,
	},
	{"proposals", "writes a second through a follower of three nodes, beside three members of etcd (needs etcd)", true, 20 * time.Minute, proposals},
	{"failover", "kill -9 of the leader of three nodes until a write through each survivor (some minutes)", true, time.Hour, failover},
	{"transcode", "malla transcode on one node beside ffmpeg: five codecs, a folder, and a song beside ten films", true, 3 * time.Hour, transcodePart},
	{"speedup", "malla transcode on one and four slow nodes, on unequal ones, and while one is killed (a quarter of an hour)", true, time.Hour, speedup},
	{"scenes", "a CRF for each scene beside one for the film, and one node beside HandBrakeCLI (needs the package opencv-doc)", true, time.Hour, scenesPart},
	{"quality", "replacing rules and a CRF for each scene, on footage with and without grain (needs Linux and the package opencv-doc)", true, time.Hour, qualityPart},
	{"check", "malla check beside ffmpeg -f null, and a second run over 10,000 files (needs Linux and the package opencv-doc)", true, 20 * time.Minute, checkPart},
	{
		"shrink",
		"malla shrink beside a loop of ffmpeg and its dry run, on three slow nodes, and a second run over 10,000 files (needs Linux and the package opencv-doc)",
		true, time.Hour, shrinkPart,
	},
	{
		"ladder",
		"malla transcode --format hls beside one ffmpeg command (case alone), on four slow nodes (speed), and beside Apple's example ladder " +
			"(size; needs the package opencv-doc)",
		true, 2 * time.Hour, ladderPart,
	},
	{"unequal", "malla transcode on unequal nodes, with a slow machine added, and on two real cores (ten minutes; needs Linux)", true, time.Hour, unequal},
	{"lending", "convert-only nodes beside storing nodes, and what 200 idle ones cost their host (five minutes; needs Linux)", true, time.Hour, lending},
	{
		"film",
		"malla transcode of a large film: without a mesh beside ffmpeg, and on 1 to 32 nodes beside the limit of line and processors " +
			"(over an hour; needs Linux, 15 GB of disk, and root and tc for the cases 3, 8, 32 and simulated)",
		true, 3 * time.Hour, filmPart,
	},
}

func main() {
	var s settings
	var formats, kinds, compared, cases string
	flag.StringVar(&s.program, "program", "bin/malla", "the malla binary to run")
	flag.StringVar(&s.cache, "cache", ".cache/bench", "folder in which films and songs stay for the next run")
	flag.StringVar(&formats, "formats", strings.Join(everyFormat(), ","), "single: which formats")
	flag.StringVar(&kinds, "kinds", strings.Join(testmedia.FilmNames, ","), "single: which films: of one scene, of many, a recorded screen")
	flag.StringVar(&cases, "cases", strings.Join(allCases, ","), "transcode, speedup, scenes, quality, shrink, collection, film, ladder, lending, unequal: which cases")
	flag.IntVar(&s.runs, "runs", 5, "single, transcode, scenes, blobs, proposals, peers, film, unequal: runs of each, of which the median counts")
	flag.Float64Var(&s.seconds, "seconds", 60, "single, transcode, film: length of the 720p film; the song, and the film of speedup, are five times as long")
	flag.IntVar(&s.count, "count", 1000, "queue: how many songs")
	flag.IntVar(&s.songs, "songs", 3000, "collection: how many songs")
	flag.IntVar(&s.films, "films", 6, "fairness: how many films")
	flag.Float64Var(&s.cores, "cores", 0.4, "speedup, shrink, ladder, lending, unequal: of each node")
	flag.StringVar(&s.film, "film", "light", "speedup: light, for a film of little work a segment, or full")
	flag.Float64Var(&s.filmSeconds, "film-seconds", 120, "film: scales the large films, which have 4 MB a second; that of the meshes is twice as long")
	flag.Float64Var(&s.ladderSeconds, "ladder-seconds", 120, "ladder: length of the film; that of the case speed is 2.5 times as long, that of size at most 42")
	flag.Float64Var(&s.stretch, "stretch", 1, "film: makes lines and processors so many times slower, for a machine that cannot keep up")
	flag.StringVar(&s.plot, "plot", "", "film: write an SVG of the case simulated to this file")
	flag.IntVar(&s.size, "size", 2000, "blobs: MB of the file")
	flag.IntVar(&s.ranges, "ranges", 1000, "blobs: how many random ranges of 1 MB")
	flag.IntVar(&s.items, "items", 1_000_000, "state: how many items, and as many finished jobs")
	flag.IntVar(&s.library, "library", 100_000, "catalog, rules: how many songs, and a fifth as many videos")
	flag.StringVar(&s.baseline, "baseline", "", "catalog: absolute path of an older malla binary to compare with")
	flag.IntVar(&s.rounds, "rounds", 50, "failover: how many leaders are killed")
	flag.StringVar(&s.timing, "timing", "auto", "failover: --raft-timing of the nodes")
	flag.StringVar(&compared, "peers", "music,files", "peers: which kinds of servers")
	flag.IntVar(&s.songSeconds, "song-seconds", 5, "peers, transcode: length of the songs of a folder (5,000 of 5 s need 0.5 GB)")
	flag.BoolVar(&s.strict, "strict", false, "end with 1 where a limit is missed")
	flag.Usage = usage
	flag.Parse()
	s.formats, s.kinds, s.peers = strings.Split(formats, ","), strings.Split(kinds, ","), strings.Split(compared, ",")
	s.cases = strings.Split(cases, ",")
	chosen, err := choose(flag.Args())
	if err != nil || usageOf(s) != nil {
		fmt.Fprintln(os.Stderr, "bench:", errors.Join(err, usageOf(s)))
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	out := &report{to: os.Stdout}
	if err := run(ctx, s, chosen, out); err != nil {
		fmt.Fprintf(os.Stderr, "bench: %v\n", err)
		stop()
		os.Exit(1)
	}
	if out.missed > 0 && s.strict {
		fmt.Fprintf(os.Stderr, "bench: %d limits missed\n", out.missed)
		stop()
		os.Exit(1)
	}
}

func usage() {
	w := flag.CommandLine.Output()
	fmt.Fprintln(w, "bench [flags] [part...]\n\nParts:")
	for _, p := range parts {
		when := ""
		if p.named {
			when = "; only when named"
		}
		fmt.Fprintf(w, "  %-10s %s%s\n", p.name, p.what, when)
	}
	fmt.Fprintln(w, "\nFlags:")
	flag.PrintDefaults()
}

func usageOf(s settings) error {
	for _, kind := range s.kinds {
		if testmedia.Films[kind] == nil {
			return fmt.Errorf("-kinds: %q is none: they are %s", kind, strings.Join(testmedia.FilmNames, ", "))
		}
	}
	for _, name := range s.cases {
		if !slices.Contains(allCases, name) {
			return fmt.Errorf("-cases: %q is unknown: choose from %s", name, strings.Join(allCases, ", "))
		}
	}
	if s.runs < 1 {
		return errors.New("-runs must be at least 1")
	}
	if s.filmSeconds < 8 || s.stretch <= 0 {
		return errors.New("-film-seconds must be at least 8, and -stretch above 0")
	}
	if s.ladderSeconds < 2 {
		return errors.New("-ladder-seconds must be at least 2")
	}
	if s.rounds < 1 {
		return errors.New("-rounds must be at least 1")
	}
	if s.size < 16 || s.size > 4000 || s.ranges < 1 {
		return errors.New("-size must be 16 to 4000, what a WAV file holds, and -ranges at least 1")
	}
	if s.library < 50_000 {
		return errors.New("-library must be at least 50000")
	}
	if s.items < 1000 {
		return errors.New("-items must be at least 1000")
	}
	return nil
}

// choose returns the parts of those names, or those that need no naming.
func choose(names []string) ([]part, error) {
	var chosen []part
	for _, p := range parts {
		if slices.Contains(names, p.name) || len(names) == 0 && !p.named {
			chosen = append(chosen, p)
		}
	}
	for _, name := range names {
		if !slices.ContainsFunc(parts, func(p part) bool { return p.name == name }) {
			return nil, fmt.Errorf("there is no part %q: see -help", name)
		}
	}
	return chosen, nil
}

// run measures the parts one after another.
func run(ctx context.Context, s settings, chosen []part, out *report) (err error) {
	if s.program, err = filepath.Abs(s.program); err != nil {
		return err
	}
	if s.cache, err = filepath.Abs(s.cache); err != nil {
		return err
	}
	if err := os.MkdirAll(s.cache, 0o755); err != nil {
		return err
	}
	if s.dir, err = os.MkdirTemp("", "malla-bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.dir)) }()
	out.machine()
	for _, p := range chosen {
		began := time.Now()
		say("%s: %s", p.name, p.what)
		limited, cancel := context.WithTimeout(ctx, p.limit)
		err := p.run(limited, s, out)
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		say("%s took %.0f s", p.name, time.Since(began).Seconds())
	}
	return nil
}

// say tells how far it is; results go to standard output.
func say(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
