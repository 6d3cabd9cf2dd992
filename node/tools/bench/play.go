package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const (
	playStarts   = 7 // of a film, each at another place
	playSeeks    = 7
	playCrowd    = 50 // who watch at once
	playPiece    = 20 // seconds of film that are encoded; the rest is the same again
	startLimit   = 1500.0
	busyLimit    = 3000.0
	seekLimit    = 1000.0
	watchedClips = 10 // of each quality, for what an hour costs
)

// play starts a large HEVC film at many places, as a player does that knows nothing of it
// yet: on an idle mesh, and on one whose slots are all taken by conversions.
func play(ctx context.Context, s settings, out *report) (err error) {
	film, err := s.largeFilm(ctx)
	if err != nil {
		return err
	}
	rig, err := startRig(ctx, s, mesh.Config{Nodes: 3})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rig.Close()) }()
	item, err := rig.user.sendLarge(ctx, film)
	if err != nil {
		return err
	}
	w := &watcher{rig: rig, item: item, rng: rand.New(rand.NewPCG(1, 1))}
	if err := w.open(ctx); err != nil {
		return err
	}
	rows := [][]string{{"", "median", "longest", "limit", "verdict", "bare ffmpeg, the same clip"}}
	measure := func(name string, limit float64, rounds int, rest func(context.Context) error, do func(context.Context, float64) error) error {
		var all, bare []float64
		for range rounds {
			at := w.somewhere()
			if err := rest(ctx); err != nil {
				return err
			}
			began := time.Now()
			if err := do(ctx, at); err != nil {
				return fmt.Errorf("%s at %.0f s: %w", name, at, err)
			}
			all = append(all, took(began))
			if len(bare) < 5 {
				began = time.Now()
				if err := bareClip(ctx, film, at); err != nil {
					return err
				}
				bare = append(bare, took(began))
			}
		}
		say("  %s: %s", name, ms(quantile(all, 0.5)))
		rows = append(rows, []string{
			name, ms(quantile(all, 0.5)), ms(quantile(all, 1)), ms(limit), out.atMost(quantile(all, 0.5), limit),
			ms(quantile(bare, 0.5)),
		})
		return nil
	}
	if err := measure("press until picture and sound are there", startLimit, playStarts, w.idle, w.start); err != nil {
		return err
	}
	if err := measure("seek", seekLimit, playSeeks, w.idle, w.seek); err != nil {
		return err
	}
	cost, err := w.costs(ctx)
	if err != nil {
		return err
	}
	runs, err := w.crowd(ctx)
	if err != nil {
		return err
	}
	busy, err := s.footage(ctx, "scene")
	if err != nil {
		return err
	}
	if err := rig.user.crowd(ctx, busy, 6); err != nil {
		return err
	}
	if err := measure("press, while all slots convert films", busyLimit, playStarts, w.calm, w.start); err != nil {
		return err
	}
	out.title("A film of %d MB in HEVC, three nodes", s.size)
	out.table(rows)
	out.title("%d start it at one place at once", playCrowd)
	out.table([][]string{{"runs of FFmpeg, for the clip and the two behind it", "limit", "verdict"}, {fmt.Sprint(runs), "3", out.atMost(runs, 3)}})
	out.title("Processor time of an hour that is watched")
	out.table(cost)
	return nil
}

// largeFilm is a film of -size MB, in HEVC, 1080p, with as many bits a second as people keep.
func (s settings) largeFilm(ctx context.Context) (string, error) {
	path := filepath.Join(s.cache, fmt.Sprintf("hevc-%dMB.mkv", s.size))
	return path, testmedia.Cached(ctx, path, func(ctx context.Context, path string) error {
		piece := filepath.Join(s.dir, "piece.mkv")
		defer os.Remove(piece)
		source := filepath.Join(s.dir, "source.mp4")
		defer os.Remove(source)
		if err := testmedia.Films["scenes"](ctx, source, 1080, playPiece); err != nil {
			return err
		}
		if err := ffmpeg(ctx, "-i", source, "-c:v", "libx265", "-preset", "ultrafast", "-b:v", "6M",
			"-maxrate", "12M", "-bufsize", "12M", "-x265-params", "log-level=error:keyint=50:open-gop=0", "-c:a", "ac3", piece); err != nil {
			return err
		}
		info, err := os.Stat(piece)
		if err != nil {
			return err
		}
		again := max(0, int64(s.size)*1e6/info.Size()-1)
		return ffmpeg(ctx, "-stream_loop", fmt.Sprint(again), "-i", piece, "-c", "copy", path)
	})
}

// bareClip is what somebody types who wants to see three seconds of the film.
func bareClip(ctx context.Context, film string, at float64) error {
	return ffmpeg(ctx, "-ss", fmt.Sprint(at), "-i", film, "-t", "3", "-an", "-vf", "scale=-2:720",
		"-c:v", "libx264", "-preset", "veryfast", "-crf", "23", "-f", "mp4", "-movflags", "frag_keyframe+empty_moov", "pipe:1")
}

func (u *user) sendLarge(ctx context.Context, path string) (httpapi.Media, error) {
	f, err := os.Open(path)
	if err != nil {
		return httpapi.Media{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return httpapi.Media{}, err
	}
	return u.UploadFile(ctx, httpapi.File{Name: filepath.Base(path), Body: f, Size: info.Size()})
}

// A watcher reads a stream over the three nodes in turn.
type watcher struct {
	rig   *rig
	item  httpapi.Media
	rng   *rand.Rand
	query string
	asked int
}

// A list is a playlist that was read.
type list struct {
	init  string
	clips []string
	ends  []float64
}

func (w *watcher) open(ctx context.Context) error {
	signed, err := w.rig.user.SignURL(ctx, w.item.ID, 0)
	if err != nil {
		return err
	}
	_, w.query, _ = strings.Cut(signed.URL, "?")
	return nil
}

// untouched is how many seconds at the film's end are left for [watcher.costs].
const untouched = 60

// somewhere is a place that most likely nobody has watched.
func (w *watcher) somewhere() float64 { return w.rng.Float64() * (w.item.Duration - untouched - 10) }

// get reads a part from the next node.
func (w *watcher) get(ctx context.Context, node int, part string) (string, error) {
	if _, query, _ := strings.Cut(part, "?"); query == "" {
		part += "?" + w.query
	}
	data, err := request{url: w.rig.URL(node%w.rig.Len()) + "/media/" + url.PathEscape(w.item.ID) + "/hls/" + part}.answer(ctx)
	return string(data), err
}

// start reads what a player reads until it shows a picture at that second, with sound.
func (w *watcher) start(ctx context.Context, at float64) error {
	w.asked++
	node := w.asked
	if _, err := w.get(ctx, node, "master.m3u8"); err != nil {
		return err
	}
	return w.tracks(ctx, node, at, true)
}

// seek reads what it reads where it knows the playlists.
func (w *watcher) seek(ctx context.Context, at float64) error {
	w.asked++
	node := w.asked
	return w.tracks(ctx, node, at, false)
}

// sound is the name of the film's first sound track.
func (w *watcher) sound() string { return "a1" }

// tracks reads the video and the audio at once.
func (w *watcher) tracks(ctx context.Context, node int, at float64, fresh bool) error {
	names := []string{"v720", w.sound()}
	return atOnce(len(names), func(i int) error { return w.track(ctx, node, names[i], at, fresh) })
}

func (w *watcher) track(ctx context.Context, node int, name string, at float64, fresh bool) error {
	text, err := w.get(ctx, node, name+".m3u8")
	if err != nil {
		return err
	}
	l, err := readList(text)
	if err != nil {
		return err
	}
	n := 0
	for n < len(l.ends)-1 && l.ends[n] <= at {
		n++
	}
	if fresh {
		if _, err := w.get(ctx, node, l.init); err != nil {
			return err
		}
	}
	_, err = w.get(ctx, node, l.clips[n])
	return err
}

var mapped = regexp.MustCompile(`#EXT-X-MAP:URI="([^"]+)"`)

func readList(text string) (l list, err error) {
	end := 0.0
	for lines := bufio.NewScanner(strings.NewReader(text)); lines.Scan(); {
		line := lines.Text()
		if m := mapped.FindStringSubmatch(line); m != nil {
			l.init = m[1]
		}
		if length, is := strings.CutPrefix(line, "#EXTINF:"); is {
			seconds, err := strconv.ParseFloat(strings.TrimSuffix(length, ","), 64)
			if err != nil {
				return l, err
			}
			end += seconds
			l.ends = append(l.ends, end)
		}
		if line != "" && line[0] != '#' {
			l.clips = append(l.clips, line)
		}
	}
	if len(l.clips) == 0 || len(l.clips) != len(l.ends) {
		return l, fmt.Errorf("no playlist: %.200s", text)
	}
	return l, nil
}

// crowd has many read one clip, and tells how many runs of FFmpeg that took: the clips
// behind it are made as well.
func (w *watcher) crowd(ctx context.Context) (float64, error) {
	if err := w.calm(ctx); err != nil {
		return 0, err
	}
	before, err := w.runs(ctx)
	if err != nil {
		return 0, err
	}
	at := w.somewhere()
	err = atOnce(playCrowd, func(n int) error { return w.track(ctx, n, "v480", at, false) })
	if err := errors.Join(err, w.calm(ctx)); err != nil {
		return 0, err
	}
	after, err := w.runs(ctx)
	return after - before, err
}

// idle waits until the nodes have nothing to do.
func (w *watcher) idle(ctx context.Context) error {
	const little = 250 * time.Millisecond // of processor time a second
	for {
		before := w.rig.Spent()
		if !retry.Sleep(ctx, time.Second) || w.rig.Spent()-before < little {
			return ctx.Err()
		}
	}
}

// calm waits until nothing is made for players any more.
func (w *watcher) calm(ctx context.Context) error {
	for last := -1.0; ; {
		runs, err := w.runs(ctx)
		if err != nil || runs == last {
			return err
		}
		last = runs
		if !retry.Sleep(ctx, 5*time.Second) {
			return ctx.Err()
		}
	}
}

var made = regexp.MustCompile(`(?m)^malla_stream_making_seconds_count (\S+)$`)

// runs is how often the nodes have run FFmpeg for players.
func (w *watcher) runs(ctx context.Context) (sum float64, err error) {
	for i := range w.rig.Len() {
		text, err := request{url: w.rig.URL(i) + "/metrics"}.answer(ctx)
		if err != nil {
			return 0, err
		}
		if m := made.FindSubmatch(text); m != nil {
			n, err := strconv.ParseFloat(string(m[1]), 64)
			if err != nil {
				return 0, err
			}
			sum += n
		}
	}
	return sum, nil
}

// costs tells the processor time of each quality, and of the sound.
func (w *watcher) costs(ctx context.Context) ([][]string, error) {
	rows := [][]string{{"", "minutes of one processor"}}
	for _, name := range []string{"v1080", "v720", "v480", "v360", w.sound()} {
		if err := w.calm(ctx); err != nil {
			return nil, err
		}
		text, err := w.get(ctx, 0, name+".m3u8")
		if err != nil {
			return nil, err
		}
		l, err := readList(text)
		if err != nil {
			return nil, err
		}
		first := sort.SearchFloat64s(l.ends, w.item.Duration-untouched) + 1
		before := w.rig.Spent()
		for n := range watchedClips {
			if _, err := w.get(ctx, 0, l.clips[first+n]); err != nil {
				return nil, err
			}
		}
		if err := w.calm(ctx); err != nil {
			return nil, err
		}
		behind := min(first+watchedClips+1, len(l.ends)-1) // made ahead
		if name == w.sound() {
			behind = min(first/20*20+19, len(l.ends)-1) // those of one run
		}
		seconds := l.ends[behind] - l.ends[first]
		rows = append(rows, []string{name, fmt.Sprintf("%.0f", (w.rig.Spent()-before).Minutes()*3600/seconds)})
	}
	return rows, nil
}
