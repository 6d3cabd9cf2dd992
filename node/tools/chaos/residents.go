package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/tools/testmedia"
)

// A resident always uses the same node, also while that is offline. Residents have their own songs,
// so that each change can be counted, and all add them to one playlist, so that edits conflict.
type resident struct {
	node     string // URL
	ledger   *ledger
	known    file   // every home stores it
	playlist string // ID

	mu    sync.Mutex // guards the fields below; held during a session
	rand  *rand.Rand
	songs []*song
}

// A song is a resident's upload that did not have to wait, and what they did with it.
type song struct {
	name      string
	rating    int   // last acknowledged; the song is a favourite if it is odd
	unsure    []int // ratings without an answer, which may take effect at any time
	plays     count
	entries   count // in the common playlist
	playlists count // whose names begin with its name, and it as their only entry
}

// A count is how often a change was acknowledged, and how often its outcome is unknown.
type count struct{ sure, unsure int }

// add counts a change that ended with err, and returns err.
func (c *count) add(err error) error {
	if err == nil {
		c.sure++
	} else if isUnsure(err) {
		c.unsure++
	}
	return err
}

func (c count) allows(n int) bool { return c.sure <= n && n <= c.sure+c.unsure }

func (c count) String() string { return fmt.Sprintf("%d, and %d without an answer", c.sure, c.unsure) }

// isUnsure reports whether a change that failed may have been made anyway.
func isUnsure(err error) bool {
	var p *httpapi.Problem
	return !errors.As(err, &p) || p.Uncertain() || p.Status == http.StatusInternalServerError
}

// addResidents gives each node a resident.
func (l *load) addResidents(ctx context.Context) error {
	c, data := &httpapi.Client{Base: l.mesh.URL(0), Token: l.token}, testmedia.Noise(l.seed-1, 100_000)
	item, err := c.UploadFile(ctx, httpapi.File{Name: "known.wav", Body: bytes.NewReader(data), Size: int64(len(data))})
	if err != nil {
		return fmt.Errorf("upload the first song: %w", err)
	}
	list, err := c.AddPlaylist(ctx, httpapi.NewPlaylist{Name: "All homes"})
	if err != nil {
		return fmt.Errorf("create the common playlist: %w", err)
	}
	for i := range l.mesh.Len() {
		p := &resident{
			node: l.mesh.URL(i), ledger: l.ledger, known: file{id: item.ID, name: item.Name, sha256: hashOf(data)}, playlist: list.ID,
			rand: rand.New(rand.NewPCG(l.seed, uint64(100+i))),
		}
		l.residents = append(l.residents, p)
		l.acts = append(l.acts, func(ctx context.Context, _ *rand.Rand, _ int) {
			if !l.upgraded.Load() {
				return
			}
			if _, err := p.session(ctx); err != nil && ctx.Err() == nil {
				l.ledger.refuse("session", err)
			}
			retry.Sleep(ctx, 2*time.Second)
		})
	}
	return nil
}

// session uses everything that must work offline, up to the first error. It reports whether the
// upload has to wait.
func (p *resident) session(ctx context.Context) (waiting bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := &httpapi.Client{Base: p.node, MayWait: true}
	if _, err := c.Login(ctx, "chaos", secret); err != nil {
		return false, fmt.Errorf("log in: %w", err)
	}
	if _, err := c.Media(ctx, httpapi.MediaQuery{Limit: 20}); err != nil {
		return false, fmt.Errorf("list: %w", err)
	}
	seed, began := p.rand.Uint64(), time.Now()
	name, data := fmt.Sprintf("song-%016x.wav", seed), testmedia.Noise(seed, 50_000)
	item, err := c.UploadFile(ctx, httpapi.File{Name: name, Body: bytes.NewReader(data), Size: int64(len(data))})
	if err != nil {
		return false, fmt.Errorf("upload: %w", err)
	}
	uploaded := file{id: item.ID, name: name, sha256: hashOf(data), size: int64(len(data)), waiting: item.Waiting == api.WaitingUpload}
	p.ledger.addUnique(uploaded, began)
	playable := []file{p.known}
	if !uploaded.waiting {
		p.songs, playable = append(p.songs, &song{name: name}), append(playable, uploaded)
	}
	if _, bad := checkFiles(ctx, c, playable); len(bad) > 0 {
		return false, errors.New(bad[0])
	}
	if len(p.songs) == 0 {
		return true, nil
	}
	newest := p.songs[len(p.songs)-1]
	if seed%8 == 0 { // a user's playlists are limited, and must last for the run
		_, err = c.AddPlaylist(ctx, httpapi.NewPlaylist{Name: fmt.Sprintf("%s %016x", newest.name, seed), Media: []string{newest.name}})
		if err := newest.playlists.add(err); err != nil {
			return false, fmt.Errorf("create a playlist: %w", err)
		}
	}
	for _, s := range []*song{newest, p.songs[p.rand.IntN(len(p.songs))]} {
		if err := p.change(ctx, c, s); err != nil {
			return false, err
		}
	}
	p.ledger.sessions.Add(1)
	if uploaded.waiting {
		p.ledger.offlineSessions.Add(1)
	}
	return uploaded.waiting, nil
}

// change rates a song, plays it and adds it to the common playlist.
func (p *resident) change(ctx context.Context, c *httpapi.Client, s *song) error {
	rating := 1 + p.rand.IntN(100)
	if _, err := c.SetTaste(ctx, s.name, httpapi.TasteChange{Rating: &rating, Favourite: new(rating%2 == 1)}); err != nil {
		if isUnsure(err) {
			s.unsure = append(s.unsure, rating)
		}
		return fmt.Errorf("rate: %w", err)
	}
	s.rating = rating
	// Plays that begin in the same second count once.
	at := time.Date(2020, 1, 1, 0, s.plays.sure+s.plays.unsure, 0, 0, time.UTC)
	_, err := c.AddPlay(ctx, s.name, httpapi.NewPlay{At: at})
	if err := s.plays.add(err); err != nil {
		return fmt.Errorf("play: %w", err)
	}
	_, err = c.ChangePlaylist(ctx, p.playlist, httpapi.PlaylistChange{Add: []string{s.name}})
	if err := s.entries.add(err); err != nil {
		return fmt.Errorf("add to a playlist: %w", err)
	}
	return nil
}

// useOffline returns an error unless everything works on a node whose home is offline.
func (l *load) useOffline(ctx context.Context, node int) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c := &httpapi.Client{Base: l.mesh.URL(node), Token: l.token}
	for { // it may just have restarted
		_, err := c.Me(ctx)
		if err == nil {
			break
		}
		if !retry.Sleep(ctx, 200*time.Millisecond) {
			return err
		}
	}
	waiting, err := l.residents[node].session(ctx)
	if err == nil && !waiting {
		return errors.New("an upload is not marked as waiting")
	}
	return err
}

// check returns which of the resident's changes a node has lost or duplicated.
func (p *resident) check(ctx context.Context, node *httpapi.Client) (wrong []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	common, err := node.Playlist(ctx, p.playlist)
	if err != nil {
		return []string{"the common playlist cannot be read: " + err.Error()}
	}
	lists, err := node.Playlists(ctx)
	if err != nil {
		return []string{"the playlists cannot be listed: " + err.Error()}
	}
	entries, playlists := map[string]int{}, map[string]int{} // name of a song -> how many
	for _, e := range common.Entries {
		entries[e.Item.Name]++
	}
	for _, list := range lists {
		name, _, _ := strings.Cut(list.Name, " ")
		playlists[name] += list.Count
	}
	for _, s := range p.songs {
		item, err := node.Info(ctx, s.name)
		if err != nil {
			wrong = append(wrong, fmt.Sprintf("%s: %v", s.name, err))
			continue
		}
		wrong = append(wrong, s.compare(item, entries[s.name], playlists[s.name])...)
	}
	return wrong
}

// compare returns how what a node has differs from what was acknowledged.
func (s *song) compare(item httpapi.Media, entries, playlists int) (wrong []string) {
	differs := func(what string, has, acknowledged any) {
		wrong = append(wrong, fmt.Sprintf("%s: %s: %v; acknowledged: %v", s.name, what, has, acknowledged))
	}
	if item.Rating != s.rating && !slices.Contains(s.unsure, item.Rating) {
		differs("rating", item.Rating, s.rating)
	}
	if favourite := !item.FavouriteAt.IsZero(); favourite != (item.Rating%2 == 1) {
		differs("favourite", favourite, !favourite)
	}
	if !s.plays.allows(item.Plays) {
		differs("plays", item.Plays, s.plays)
	}
	if !s.entries.allows(entries) {
		differs("entries in the common playlist", entries, s.entries)
	}
	if !s.playlists.allows(playlists) {
		differs("entries in playlists of its own", playlists, s.playlists)
	}
	return wrong
}

// checkSynced checks that every node has each change that may have waited exactly once, and notes
// what is wrong. Then it adds those uploads to the files, with the IDs that they have now.
func (l *load) checkSynced(ctx context.Context, nodes []*httpapi.Client) error {
	l.ledger.mu.Lock()
	uploads := l.ledger.unique
	l.ledger.mu.Unlock()
	for i, node := range nodes {
		for _, p := range l.residents {
			for _, wrong := range p.check(ctx, node) {
				l.ledger.lie(l.mesh.Name(i) + ": " + wrong)
			}
		}
		library, err := node.Tree(ctx, "")
		if err != nil {
			return fmt.Errorf("list the files on %s: %w", l.mesh.Name(i), err)
		}
		ids := map[string][]string{} // SHA-256 -> items
		for _, f := range library {
			ids[f.SHA256] = append(ids[f.SHA256], f.ID)
		}
		for _, f := range uploads {
			if found := ids[f.sha256]; len(found) == 0 && l.ledger.mayBeLost(f) {
				continue
			} else if len(found) != 1 {
				l.ledger.lie(fmt.Sprintf("%s: %s is in the library %d times", l.mesh.Name(i), f.name, len(found)))
			} else if i == 0 {
				f.id = found[0]
				l.ledger.addSynced(f)
			}
		}
	}
	return nil
}
