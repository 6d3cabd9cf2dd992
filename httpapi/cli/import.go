package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/screen"
	filesync "malla/httpapi/cli/sync"
	"malla/httpapi/migrate"
)

// ImportCmd imports favourites, ratings, plays and playlists from another program.
type ImportCmd struct {
	Remote
	From          string `arg:"" help:"URL of the other server, as you open it in the browser, or a folder with .nfo files."`
	User          string `short:"u" help:"Your username on the other server."`
	PasswordStdin bool   `help:"Read your password for the other server from standard input instead of asking."`
}

// Help is shown by --help.
func (ImportCmd) Help() string {
	return `Imports favourites, ratings, play counts, playback positions and playlists from a server
with the Subsonic API (Navidrome, gonic, Airsonic, Ampache, Nextcloud Music and others)
or the Jellyfin API, or from the .nfo files that Kodi and others save next to films.

It does not copy media files: upload them first with malla put. It lists the files it
cannot find in your library. Your changes in malla are kept, so you can run it again.

    malla import https://music.example.org -u alice
    malla import ~/Films`
}

// importResult is the result of an import.
type importResult struct {
	Program     string         `json:"program"`
	Files       int            `json:"files"` // number of files in the other program
	Found       map[string]int `json:"found"` // number of matches per method
	Changed     int            `json:"changed"`
	Playlists   int            `json:"playlists"`
	Missing     []string       `json:"missing"` // unmatched entries that have user data or are in a playlist
	finder      *migrate.Matcher
	own         map[string]api.Media // by item ID
	counterpart map[string]string    // ID in the other program -> item ID
}

// importers is the number of concurrent requests to the mesh.
const importers = 8

// Run reads the user data, matches it to the library and applies it.
func (c ImportCmd) Run(env *Env, s *session) error {
	bag, err := c.read(env)
	if err != nil {
		return err
	}
	done, err := s.newImport(env.ctx)
	if err != nil {
		return err
	}
	done.Program, done.Files = bag.Program, len(bag.Files)
	err = errors.Join(s.importFiles(env.ctx, bag, done), s.importAlbums(env.ctx, bag, done), s.importPlaylists(env.ctx, bag, done))
	if c.JSON {
		return errors.Join(err, env.printJSON(done))
	}
	done.printSummary(env)
	return err
}

func (c ImportCmd) read(env *Env) (*migrate.UserData, error) {
	if info, err := os.Stat(c.From); err == nil && info.IsDir() {
		return migrate.ReadFolder(env.ctx, c.From)
	}
	if c.User == "" {
		return nil, Usage("your username on the other server is missing: add --user")
	}
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	password, err := in.password(c.PasswordStdin, false)
	if err != nil {
		return nil, err
	}
	const patience = time.Minute // per request
	client := &http.Client{Timeout: patience}
	if env.HTTP != nil {
		client.Transport = env.HTTP.Transport
	}
	return migrate.Read(env.ctx, migrate.Server{URL: c.From, User: c.User, Password: password, Client: client})
}

func (d *importResult) printSummary(env *Env) {
	found := 0
	for _, n := range d.Found {
		found += n
	}
	fmt.Fprintf(env.Stdout, "%s has %s. In your library: %d. Updated: %s, %s.\n",
		sanitize(d.Program), fileCount(d.Files), found, screen.Count(d.Changed, "item"), screen.Count(d.Playlists, "playlist"))
	if len(d.Missing) == 0 {
		return
	}
	fmt.Fprintf(env.Stderr, "These files have data to import, but are not in your library:\n")
	for _, name := range d.Missing {
		fmt.Fprintf(env.Stderr, "  %s\n", sanitize(name))
	}
}

// newImport loads all items that the user can play, for matching.
func (s *session) newImport(ctx context.Context) (*importResult, error) {
	d := &importResult{own: map[string]api.Media{}, counterpart: map[string]string{}, Missing: []string{}}
	var all []migrate.LibraryFile
	for q := (api.MediaQuery{Limit: 1000, Whose: "all"}); ; {
		part, err := s.Media(ctx, q)
		if err != nil {
			return nil, err
		}
		for _, m := range part.Items {
			d.own[m.ID] = m
			o := migrate.LibraryFile{
				ID:      m.ID,
				Path:    cmp.Or(m.Path, m.Name),
				Size:    m.Size,
				Title:   m.Title,
				Artist:  m.Artist,
				Album:   m.Album,
				Disc:    m.Disc,
				Track:   m.Track,
				Length:  m.Duration,
				Series:  m.Series,
				Episode: m.Episode,
			}
			if m.Season != nil {
				o.Season = *m.Season
			}
			all = append(all, o)
		}
		if q.Cursor = part.Next; q.Cursor == "" {
			break
		}
	}
	d.finder = migrate.NewMatcher(all)
	d.Found = d.finder.Found
	return d, nil
}

// importFiles imports the user data of songs and films.
func (s *session) importFiles(ctx context.Context, bag *migrate.UserData, d *importResult) error {
	listed := map[string]bool{}
	for _, p := range bag.Playlists {
		for _, id := range p.Files {
			listed[id] = true
		}
	}
	type pair struct {
		m api.Media
		f *migrate.File
	}
	var all []pair
	for i := range bag.Files {
		f := &bag.Files[i]
		own := d.finder.Find(f)
		switch {
		case own != nil:
			d.counterpart[f.ID] = own.ID
			if f.HasUserData() {
				all = append(all, pair{d.own[own.ID], f})
			}
		case f.HasUserData() || listed[f.ID]:
			d.Missing = append(d.Missing, cmp.Or(f.Path, strings.Trim(f.Artist+" - "+f.Title, " -")))
		}
	}
	var mu sync.Mutex
	return inParallel(all, func(p pair) error {
		changed, err := filesync.ApplyUserData(ctx, s.Client, p.m, p.f)
		mu.Lock()
		defer mu.Unlock()
		if changed {
			d.Changed++
		}
		return err
	})
}

// inParallel calls do for the elements of all concurrently, and returns the errors. Each worker stops
// at its first error.
func inParallel[T any](all []T, do func(T) error) error {
	var wait sync.WaitGroup
	errs := make([]error, importers)
	for worker := range importers {
		wait.Go(func() {
			for i := worker; i < len(all) && errs[worker] == nil; i += importers {
				errs[worker] = do(all[i])
			}
		})
	}
	wait.Wait()
	return errors.Join(errs...)
}

// importAlbums imports the favourite albums and artists, with their ratings.
func (s *session) importAlbums(ctx context.Context, bag *migrate.UserData, d *importResult) error {
	for _, a := range bag.Albums {
		list, err := s.Albums(ctx, url.Values{"q": {a.Title}, "whose": {"all"}, "limit": {strconv.Itoa(maxCandidates)}})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list.Albums, func(own api.Album) bool {
			return sameName(own.Title, a.Title) && (a.Artist == "" || sameName(own.Artist, a.Artist))
		})
		if i < 0 {
			d.Missing = append(d.Missing, strings.Trim(a.Artist+" - "+a.Title, " -"))
			continue
		}
		if change, wanted := filesync.RatingChange(list.Albums[i].Taste, a.Favourite, a.Rating); wanted {
			d.Changed++
			if _, err := s.SetAlbumTaste(ctx, list.Albums[i].ID, change); err != nil {
				return err
			}
		}
	}
	for _, a := range bag.Artists {
		list, err := s.Artists(ctx, url.Values{"q": {a.Artist}, "whose": {"all"}, "limit": {strconv.Itoa(maxCandidates)}})
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list.Artists, func(own api.Artist) bool { return sameName(own.Name, a.Artist) })
		if i < 0 {
			d.Missing = append(d.Missing, a.Artist)
			continue
		}
		if change, wanted := filesync.RatingChange(list.Artists[i].Taste, a.Favourite, a.Rating); wanted {
			d.Changed++
			if _, err := s.SetArtistTaste(ctx, list.Artists[i].ID, change); err != nil {
				return err
			}
		}
	}
	return nil
}

// maxCandidates limits the search results examined for each album or artist.
const maxCandidates = 200

func sameName(a, b string) bool { return migrate.Folded(a) == migrate.Folded(b) }

// importPlaylists creates the playlists, or adds missing entries to existing ones of the same name.
func (s *session) importPlaylists(ctx context.Context, bag *migrate.UserData, d *importResult) error {
	there, err := s.Playlists(ctx)
	if err != nil {
		return err
	}
	for _, p := range bag.Playlists {
		var wanted []string
		for _, id := range p.Files {
			if own := d.counterpart[id]; own != "" {
				wanted = append(wanted, own)
			}
		}
		i := slices.IndexFunc(there, func(own api.Playlist) bool { return own.Owner == "" && own.Name == p.Name })
		if i < 0 {
			if len(wanted) > 0 || len(p.Files) == 0 {
				d.Playlists++
				if _, err := s.AddPlaylist(ctx, api.NewPlaylist{Name: p.Name, Media: wanted}); err != nil {
					return fmt.Errorf("playlist %q: %w", p.Name, err)
				}
			}
			continue
		}
		own, err := s.Playlist(ctx, there[i].ID)
		if err != nil {
			return err
		}
		for _, e := range own.Entries {
			wanted = slices.DeleteFunc(wanted, func(id string) bool { return id == e.Item.ID })
		}
		if len(wanted) > 0 {
			d.Playlists++
			if _, err := s.ChangePlaylist(ctx, own.ID, api.PlaylistChange{Add: wanted}); err != nil {
				return fmt.Errorf("playlist %q: %w", p.Name, err)
			}
		}
	}
	return nil
}
