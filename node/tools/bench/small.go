package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

const (
	smallMemory    = 1 << 30
	smallFilm      = 10 // seconds
	smallRounds    = 3
	smallListLimit = 100.0                  // ms, 99th percentile
	smallPause     = 200 * time.Millisecond // between lists: searches take time from the film
)

// small has a node with little memory and many songs convert a film, while somebody looks
// at lists. A node with all memory and no songs converts it, too, each time just before.
func small(ctx context.Context, s settings, out *report) (err error) {
	path := filepath.Join(s.cache, fmt.Sprintf("scenes-1080p-%ds.mp4", smallFilm))
	err = testmedia.Cached(ctx, path, func(ctx context.Context, path string) error {
		return testmedia.Films["scenes"](ctx, path, 1080, smallFilm)
	})
	if err != nil {
		return err
	}
	film, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	node := &smallNode{lists: make([]listed, len(smallLists))}
	bounded := mesh.Config{Dir: filepath.Join(s.dir, "small"), Memory: smallMemory}
	node.rig, node.ready, err = s.startPopulated(ctx, bounded, allBytes(), func(p *population) { p.sing(appSongs) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	free, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, free.Close()) }()
	var times, freely []float64
	for round := range smallRounds {
		name, film := fmt.Sprintf("film %d.mp4", round), testmedia.Padded(film, round)
		alone, err := free.user.bringAndConvert(ctx, name, film)
		if err != nil {
			return err
		}
		took, err := node.work(ctx, name, film)
		if err != nil {
			used, unknown := node.Memory(0)
			return errors.Join(fmt.Errorf("%w (processes that the kernel killed for want of memory: %d)", err, used.Killed), unknown)
		}
		say("  round %d: %.1f s, without bound and songs %.1f s", round+1, took.Seconds(), alone.Seconds())
		times, freely = append(times, took.Seconds()), append(freely, alone.Seconds())
	}
	used, err := node.Memory(0)
	if err != nil {
		return err
	}
	out.title("One node with %d MiB of memory and %d songs converts %d s of 1080p to MP4, medians of %d", smallMemory>>20, appSongs, smallFilm, smallRounds)
	out.table([][]string{
		{
			"start until ready", "film", "without bound and songs", "ratio", "memory at most",
			"with files that the kernel keeps", "killed for want of it", "limit", "verdict",
		},
		{
			seconds(node.ready.Seconds()), seconds(median(times)), seconds(median(freely)), ratio(median(times) / median(freely)),
			megabytes(float64(node.most)), megabytes(float64(used.Most)), strconv.FormatInt(used.Killed, 10), "0", out.atMost(float64(used.Killed), 0),
		},
	})
	out.title("Lists and searches of the user with the songs meanwhile")
	rows := [][]string{{"GET /media", "times", "p50", "p99", "limit", "verdict", "failed", "limit", "verdict"}}
	for i, l := range node.lists {
		p99 := quantile(l.took, 0.99)
		rows = append(rows, []string{
			smallLists[i].name, strconv.Itoa(len(l.took) + l.failed), ms(quantile(l.took, 0.5)), ms(p99), ms(smallListLimit), out.atMost(p99, smallListLimit),
			strconv.Itoa(l.failed), "0", out.atMost(float64(l.failed), 0),
		})
	}
	out.table(rows)
	return nil
}

// bringAndConvert returns how long the conversion of a film took, without the upload.
func (u *user) bringAndConvert(ctx context.Context, name string, film []byte) (time.Duration, error) {
	if err := u.put(ctx, name, film); err != nil {
		return 0, err
	}
	_, took, err := u.convert(ctx, httpapi.ConvertRequest{InputFile: name, OutputFormat: "mp4", Options: afresh(true)})
	return took, err
}

// A smallNode is one with little memory and many songs, and their owner.
type smallNode struct {
	*rig
	ready time.Duration // after its start
	most  int64         // bytes that it had at once with its children, while it worked
	lists []listed      // as many as [smallLists]
}

// work has the node convert a film, while somebody reads lists.
func (n *smallNode) work(ctx context.Context, name string, film []byte) (time.Duration, error) {
	meanwhile, stop := context.WithCancel(ctx)
	var others sync.WaitGroup
	others.Go(func() { n.readLists(meanwhile) })
	others.Go(func() { n.watchMemory(meanwhile) })
	took, err := n.user.bringAndConvert(ctx, name, film)
	stop()
	others.Wait()
	return took, err
}

// watchMemory looks again and again, since the kernel's own maximum has everything that it
// kept of files.
func (n *smallNode) watchMemory(ctx context.Context) {
	for ctx.Err() == nil {
		used, err := n.Memory(0)
		if err != nil {
			return // it is asked for once more in the end, and then the error counts
		}
		n.most = max(n.most, used.Own)
		retry.Sleep(ctx, 50*time.Millisecond)
	}
}

// smallLists are what somebody looks at meanwhile.
var smallLists = []struct{ name, query string }{
	{"the first page", "?limit=100"},
	{"a page in the middle, by name", "?limit=100&sort=name&offset=50000"},
	{"a search that finds one", "?limit=100&q=" + url.QueryEscape("song 077777")},
}

// listed is how many ms a list took each time, without those that failed.
type listed struct {
	took   []float64
	failed int
}

// readLists asks for one list after the other, as somebody does who looks around.
func (n *smallNode) readLists(ctx context.Context) {
	for i := 0; ctx.Err() == nil; i = (i + 1) % len(n.lists) {
		began := time.Now()
		err := fetch(ctx, n.user.Client, smallLists[i].query)
		switch {
		case err == nil:
			n.lists[i].took = append(n.lists[i].took, took(began))
		case ctx.Err() == nil:
			if n.lists[i].failed++; n.lists[i].failed == 1 {
				say("  %s failed: %v", smallLists[i].name, err)
			}
		}
		retry.Sleep(ctx, smallPause)
	}
}
