package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

const listRequests = 40 // of each list, of which the median counts

// A musicServer is running, and has not read its folder yet.
type musicServer struct {
	musicApp
	scan       func() error // begins the first scan; nil: startScan does
	transcodes bool         // without further settings
}

// contestants are the servers for music apps.
func (m musicFolder) contestants(s settings) []contestant {
	with := func(name string, serve func(ctx context.Context, program, dir string, music musicFolder, use func(musicServer) error) error) contestant {
		return contestant{name, func(ctx context.Context, program, dir string) (map[task]float64, error) {
			music, times := musicFolder(filepath.Join(dir, "music")), map[task]float64{}
			if err := m.copyTo(music); err != nil {
				return nil, err
			}
			flushDisks()
			return times, serve(ctx, program, dir, music, func(server musicServer) error { return server.measure(ctx, music, times) })
		}}
	}
	return []contestant{with("malla", s.serveMusic), with("gonic", serveGonic), with("navidrome", serveNavidrome)}
}

func login(base, user, password string) musicApp {
	return musicApp{base, url.Values{"u": {user}, "p": {password}, "v": {"1.16.1"}, "c": {"bench"}}}
}

func (s settings) serveMusic(ctx context.Context, _, _ string, music musicFolder, use func(musicServer) error) (err error) {
	node, err := startRig(ctx, s, mesh.Config{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	admin, err := node.administrator(ctx)
	if err != nil {
		return err
	}
	app, err := appOf(ctx, admin)
	if err != nil {
		return err
	}
	return use(musicServer{login(node.URL(0), app.Username, app.Password), func() error {
		_, err := admin.AddSource(ctx, httpapi.NewSource{Dir: string(music)})
		return err
	}, true})
}

func serveGonic(ctx context.Context, program, dir string, music musicFolder, use func(musicServer) error) error {
	args := []string{"-music-path", string(music), "-db-path", filepath.Join(dir, "gonic.db"), "-http-log=false"}
	for _, name := range []string{"cache", "podcast", "playlists"} {
		args = append(args, "-"+name+"-path", filepath.Join(dir, name))
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			return err
		}
	}
	return withServer(ctx, func(addr string) *exec.Cmd {
		cmd := exec.Command(program, append(args, "-listen-addr", addr)...)
		cmd.Stderr = io.Discard
		return cmd
	}, func(url string) error { return use(musicServer{musicApp: login(url, "admin", "admin")}) })
}

func serveNavidrome(ctx context.Context, program, dir string, music musicFolder, use func(musicServer) error) error {
	return withServer(ctx, func(addr string) *exec.Cmd {
		host, port, _ := net.SplitHostPort(addr)
		cmd := exec.Command(program, "--nobanner", "--musicfolder", string(music), "--datafolder",
			filepath.Join(dir, "data"), "--address", host, "--port", port, "--loglevel", "fatal")
		cmd.Env = append(os.Environ(), "ND_DEVAUTOCREATEADMINPASSWORD="+peerSecret, "ND_SCANNER_SCANONSTARTUP=false",
			"ND_ENABLEINSIGHTSCOLLECTOR=false", "ND_ENABLEEXTERNALSERVICES=false", "ND_DEFAULTDOWNSAMPLINGFORMAT=mp3")
		cmd.Stderr = io.Discard
		return cmd
	}, func(url string) error {
		return use(musicServer{musicApp: login(url, "admin", peerSecret), transcodes: true})
	})
}

// An appAnswer has the parts of all answers that the comparison checks.
type appAnswer struct {
	Status     string
	ScanStatus struct {
		Scanning bool
		Count    int
	}
	Artists       struct{ Index []struct{ Artist []struct{} } }
	AlbumList2    struct{ Album []struct{} }
	SearchResult3 struct{ Song []struct{ ID string } }
}

func (a appAnswer) entries() int {
	n := len(a.AlbumList2.Album) + len(a.SearchResult3.Song)
	for _, letter := range a.Artists.Index {
		n += len(letter.Artist)
	}
	return n
}

func (m *musicServer) call(ctx context.Context, call, query string) (answer appAnswer, seconds float64, err error) {
	args, _ := url.ParseQuery(query)
	began := time.Now()
	text, err := m.ask(ctx, call, 0, args)
	if seconds = time.Since(began).Seconds(); err != nil {
		return answer, 0, err
	}
	var all map[string]appAnswer
	err = json.Unmarshal(text, &all)
	if answer = all["subsonic-response"]; err != nil || answer.Status != "ok" {
		return answer, 0, fmt.Errorf("%s: %.300s", call, text)
	}
	return answer, seconds, nil
}

func (m *musicServer) startScan(ctx context.Context) error {
	_, _, err := m.call(ctx, "startScan", "")
	return err
}

func (m *musicServer) scanned(ctx context.Context) error {
	return await(ctx, "the scan has ended", func() (bool, error) {
		a, _, err := m.call(ctx, "getScanStatus", "")
		return !a.ScanStatus.Scanning && a.ScanStatus.Count >= librarySongs, err
	})
}

// measure does all tasks once.
func (m *musicServer) measure(ctx context.Context, music musicFolder, times map[task]float64) error {
	if m.scan == nil {
		m.scan = func() error { return m.startScan(ctx) }
	}
	took, err := timed(func() error { return errors.Join(m.scan(), m.scanned(ctx)) })
	if times[firstScan] = took.Seconds(); err != nil {
		return err
	}
	if err := m.lists(ctx, times); err != nil {
		return err
	}
	if err := music.retitle("Other"); err != nil {
		return err
	}
	took, err = timed(func() error {
		return errors.Join(m.startScan(ctx), await(ctx, "the new titles are there", func() (bool, error) {
			a, _, err := m.call(ctx, "search3", "query=Other&albumCount=0&artistCount=0&songCount=100")
			return a.entries() == changedTitles, err
		}))
	})
	if times[changedFiles] = took.Seconds(); err != nil || !m.transcodes {
		return err
	}
	return errors.Join(m.scanned(ctx), m.play(ctx, times))
}

func (m *musicServer) lists(ctx context.Context, times map[task]float64) error {
	for _, list := range []struct {
		task        task
		call, query string
		entries     int
	}{
		{allArtists, "getArtists", "", peerAlbums/artistAlbums + 1},
		{wordSearch, "search3", "query=" + titleWords[3], 20},
		{newestAlbums, "getAlbumList2", "type=newest&size=50", 50},
		{allAlbums, "getAlbumList2", "type=alphabeticalByName&size=" + strconv.Itoa(peerAlbums), peerAlbums},
	} {
		var all []float64
		for range listRequests {
			a, seconds, err := m.call(ctx, list.call, list.query)
			if err == nil && a.entries() != list.entries {
				err = fmt.Errorf("%s has %d entries instead of %d", list.task.name, a.entries(), list.entries)
			}
			if err != nil {
				return err
			}
			all = append(all, seconds)
		}
		times[list.task] = median(all)
	}
	return nil
}

// play starts songs at a lower bit rate: some one after the other, then the others at once.
func (m *musicServer) play(ctx context.Context, times map[task]float64) error {
	a, _, err := m.call(ctx, "search3", "query=Lengthy&songCount=100")
	songs := a.SearchResult3.Song
	if err != nil || len(songs) != longSongs {
		return errors.Join(fmt.Errorf("found %d of %d long songs", len(songs), longSongs), err)
	}
	ask := func(song int) (io.ReadCloser, error) {
		body, err := m.open(ctx, "stream", url.Values{"id": {songs[song].ID}, "maxBitRate": {"128"}, "format": {"mp3"}})
		if err == nil {
			_, err = io.ReadFull(body, make([]byte, 1))
		}
		return body, err
	}
	finish := func(body io.ReadCloser) error {
		defer body.Close()
		n, err := io.Copy(io.Discard, body)
		if want := int64(longSongTime * 128_000 / 8); err == nil && (n < want*9/10 || n > want*11/10) {
			err = fmt.Errorf("a song of %d s at 128 kb/s has %d bytes", longSongTime, n)
		}
		return err
	}
	var single []float64
	for song := peerClients; song < longSongs; song++ {
		began := time.Now()
		body, err := ask(song)
		if single = append(single, time.Since(began).Seconds()); err == nil {
			err = finish(body)
		}
		if err != nil {
			return err
		}
	}
	times[oneSong] = median(single)
	bodies := make([]io.ReadCloser, peerClients)
	times[manySongs], err = together(peerClients, func(song int) (err error) {
		bodies[song], err = ask(song)
		return err
	})
	for _, body := range bodies {
		if body != nil {
			body.Close()
		}
	}
	return err
}
