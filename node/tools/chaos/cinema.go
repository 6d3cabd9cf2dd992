package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A cinema shows one film of numbered pictures at all nodes of a mesh.
type cinema struct {
	mesh      *mesh.Mesh
	dir       string // of the mesh
	user      *httpapi.Client
	film      string // address of its playlists, without a node
	qualities map[string][]scene
	names     []string // of the qualities
}

// A scene is a clip of the film, and which pictures must be in it.
type scene struct {
	address, init string
	from, to      int
}

// shelfRoom is what each node may keep of what it made for players: less than the
// film takes, so that it has to make room all the time.
const shelfRoom = 40_000

// openCinema starts the nodes and gives them a film of that many seconds. dir is to be made.
func openCinema(ctx context.Context, program, dir string, nodes int, seconds float64) (*cinema, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	c := &cinema{dir: dir, qualities: map[string][]scene{}}
	var err error
	if c.mesh, err = mesh.Start(ctx, mesh.Config{
		Program: program,
		Nodes:   nodes,
		Dir:     dir,
		Flags:   []string{"--slots", "1", "--reserve", "64MB", "--stream-cache", fmt.Sprint(shelfRoom, "B"), "--log-level", "debug"},
	}); err != nil {
		return nil, err
	}
	if err := c.show(ctx, seconds); err != nil {
		return nil, errors.Join(err, c.mesh.Stop())
	}
	return c, nil
}

// show uploads the film and reads its playlists.
func (c *cinema) show(ctx context.Context, seconds float64) error {
	name := filepath.Join(c.dir, "film.mkv")
	if err := testmedia.Numbered(ctx, name, seconds, "-c:v", "libx264", "-preset", "veryfast", "-g", "50"); err != nil {
		return err
	}
	user := &httpapi.Client{Base: c.mesh.URL(0)}
	if _, err := user.Signup(ctx, "chaos", "a password for an hour"); err != nil {
		return fmt.Errorf("sign up: %w", err)
	}
	c.user = user
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	item, err := user.UploadFile(ctx, httpapi.File{Name: "film.mkv", Body: f, Size: info.Size()})
	if err != nil {
		return err
	}
	c.film = "/media/" + item.ID + "/hls/"
	master, err := user.Look(ctx, c.film+"master.m3u8")
	if err != nil {
		return err
	}
	for _, quality := range playlists.FindAllString(string(master), -1) {
		list, err := user.Look(ctx, c.film+quality)
		if err != nil {
			return err
		}
		if c.qualities[quality], err = c.scenes(string(list)); err != nil {
			return fmt.Errorf("%s: %w", quality, err)
		}
		c.names = append(c.names, quality)
	}
	if len(c.names) == 0 {
		return fmt.Errorf("there is nothing to see: %s", master)
	}
	return nil
}

var (
	playlists = regexp.MustCompile(`(?m)^[^#\s]\S*`)
	firstPart = regexp.MustCompile(`#EXT-X-MAP:URI="([^"]+)"`)
	clipLines = regexp.MustCompile(`#EXTINF:([0-9.]+),\n(\S+)`)
)

// scenes reads the playlist of a quality.
func (c *cinema) scenes(list string) ([]scene, error) {
	init := firstPart.FindStringSubmatch(list)
	clips := clipLines.FindAllStringSubmatch(list, -1)
	if init == nil || len(clips) == 0 {
		return nil, fmt.Errorf("no clips in %s", list)
	}
	var all []scene
	at := 0.0
	for _, clip := range clips {
		lasts, err := strconv.ParseFloat(clip[1], 64)
		if err != nil {
			return nil, err
		}
		s := scene{address: c.film + clip[2], init: c.film + init[1], from: int(math.Round(at * testmedia.NumberedFPS))}
		at += lasts
		s.to = int(math.Round(at * testmedia.NumberedFPS))
		all = append(all, s)
	}
	return all, nil
}

// player begins at a random node and knows the others. Each finds there what the uploader
// has seen: a node that is behind waits until it has the film.
func (c *cinema) player(r *rand.Rand) *httpapi.Client {
	order := r.Perm(c.mesh.Len())
	player := c.user.At(c.mesh.URL(order[0]))
	for _, i := range order[1:] {
		player.Others = append(player.Others, c.mesh.URL(i))
	}
	return player
}

// sitsFor is how long somebody waits for a picture while nodes come and go.
const sitsFor = 30 * time.Second

// seek looks at a random place of the film and returns how long it took until the clip was
// there. A clip with other pictures than its own is an error.
func (c *cinema) seek(ctx context.Context, r *rand.Rand) (time.Duration, error) {
	player := c.player(r)
	quality := c.names[r.IntN(len(c.names))]
	scenes := c.qualities[quality]
	if r.IntN(3) == 0 { // who drags on goes away before the picture is there
		passing, leave := context.WithTimeout(ctx, time.Duration(r.IntN(200))*time.Millisecond)
		player.Look(passing, scenes[r.IntN(len(scenes))].address)
		leave()
	}
	s := scenes[r.IntN(len(scenes))]
	began := time.Now()
	film, err := c.wait(ctx, player, s.init)
	if err != nil {
		return 0, err
	}
	clip, err := c.wait(ctx, player, s.address)
	if err != nil {
		return 0, err
	}
	took := time.Since(began)
	return took, s.examine(ctx, append(film, clip...))
}

// wait gets a part of the film as players do: they ask again.
func (c *cinema) wait(ctx context.Context, player *httpapi.Client, address string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, sitsFor)
	defer cancel()
	for {
		data, err := player.Look(ctx, address)
		if err == nil {
			return data, nil
		}
		refused := (*httpapi.Problem)(nil)
		if errors.As(err, &refused) && !httpapi.Transient(err) || !retry.Sleep(ctx, 200*time.Millisecond) {
			return nil, fmt.Errorf("%s: %w", address, err)
		}
	}
}

// examine returns what is wrong with the pictures of a clip.
func (s scene) examine(ctx context.Context, film []byte) error {
	f, err := os.CreateTemp("", "malla-clip-*.mp4")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(film)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	numbers, err := testmedia.Numbers(ctx, f.Name())
	if err != nil {
		return fmt.Errorf("%s: %w", s.address, err)
	}
	if len(numbers) != s.to-s.from {
		return fmt.Errorf("%s shows %d pictures instead of %d to %d: %v", s.address, len(numbers), s.from, s.to-1, numbers)
	}
	for i, n := range numbers {
		if n != s.from+i {
			return fmt.Errorf("%s shows picture %d where %d belongs", s.address, n, s.from+i)
		}
	}
	return nil
}

// kept is how much the fullest node keeps of what was made for players.
func (c *cinema) kept() (most int64) {
	for i := range c.mesh.Len() {
		all, _ := filepath.Glob(filepath.Join(c.dir, c.mesh.Name(i), "streams", "*", "*")) // the pattern is right
		sum := int64(0)
		for _, name := range all {
			if info, err := os.Stat(name); err == nil && !strings.HasPrefix(path.Base(name), "new-") {
				sum += info.Size()
			}
		}
		most = max(most, sum)
	}
	return most
}

// emptied waits until no ffmpeg works for players any more and each node keeps no more than it may.
func (c *cinema) emptied(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, sitsFor)
	defer cancel()
	quiet := 0 // looks in a row: between two runs there is a moment without any
	for {
		running, kept := c.working(), c.kept()
		if quiet++; len(running) > 0 || kept > shelfRoom {
			quiet = 0
		}
		switch {
		case quiet == 10:
			return nil
		case retry.Sleep(ctx, 100*time.Millisecond):
		case len(running) > 0:
			return fmt.Errorf("nobody watches, and still there is %q", running)
		case kept > shelfRoom:
			return fmt.Errorf("a node keeps %d bytes for players, and may %d", kept, shelfRoom)
		default:
			return fmt.Errorf("nobody watches, and still there is something to do: %w", ctx.Err())
		}
	}
}

// working lists the processes that make something for players. It is empty where there is no /proc.
func (c *cinema) working() (all []string) {
	running, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is right
	for _, process := range running {
		said, err := os.ReadFile(process)
		if err != nil || !strings.HasPrefix(path.Base(strings.Split(string(said), "\x00")[0]), "ff") {
			continue
		}
		if strings.Contains(string(said), c.dir) {
			all = append(all, strings.ReplaceAll(string(said), "\x00", " "))
		}
	}
	return all
}
