package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/blobs/files"
	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/migrate"
	"malla/node/library"
)

// A takeout is an export of the user data of a library. malla get --all writes it next to the
// files, and malla put restores it.
type takeout struct {
	Malla      int               `json:"malla"` // format version
	Files      []takeoutItem     `json:"files"`
	Playlists  []takeoutPlaylist `json:"playlists"`
	Originals  map[string]string `json:"originals,omitempty"`  // path of a conversion -> path of its original
	Superseded map[string]bool   `json:"superseded,omitempty"` // paths of those that were made before it was overwritten
	ids        map[string]string // path -> item ID
}

type takeoutItem struct {
	Path      string            `json:"path"`
	Size      int64             `json:"size"`
	SHA256    string            `json:"sha256"`
	WrittenAt time.Time         `json:"written_at,omitzero"`
	Edited    map[string]string `json:"edited,omitempty"`   // edited tags, which override those in the file
	Position  float64           `json:"position,omitempty"` // seconds
	Seen      bool              `json:"seen,omitempty"`
	api.Taste
}

type takeoutPlaylist struct {
	Name  string   `json:"name"`
	Files []string `json:"files"` // paths
	lines []string // lines of the M3U file
}

const (
	takeoutFile       = "malla.json"
	takeoutVersion    = 1
	listsFolder       = "Playlists"
	parallelDownloads = 4
)

// fetchFolder downloads a folder into a local folder of the same name.
func (c GetCmd) fetchFolder(env *Env, s *session, name string) ([]fetched, error) {
	files, err := s.Tree(env.ctx, name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", sanitize(name), err)
	}
	above := path.Dir(pathKey(name))
	if above == "." {
		above = ""
	}
	return c.fetchFiles(env, s, files, above)
}

// fetchFiles downloads files concurrently to their paths below Dir. It skips local files with the
// same size, time and hash.
func (c GetCmd) fetchFiles(env *Env, s *session, files []api.PlacedFile, above string) (done []fetched, err error) {
	var mu sync.Mutex // guards the results
	shared := *env
	shared.Stdout, shared.Stderr = &syncWriter{to: env.Stdout}, &syncWriter{to: env.Stderr}
	hashes := openDigests(filepath.Join(s.config.dir, "digests.json"))
	defer hashes.close(nil, nil, nil)
	var workers sync.WaitGroup
	next := make(chan api.PlacedFile)
	for range parallelDownloads {
		workers.Go(func() {
			for f := range next {
				got, one := c.fetchPlaced(&shared, s, f, above, hashes)
				mu.Lock()
				if one != nil {
					err = errors.Join(err, fmt.Errorf("%s: %w", sanitize(f.Path), one))
				} else {
					done = append(done, got)
					hashes.noteItem(result{Path: got.Path, ID: f.ID})
				}
				mu.Unlock()
			}
		})
	}
	for _, f := range files {
		if env.ctx.Err() != nil {
			break
		}
		next <- f
	}
	close(next)
	workers.Wait()
	slices.SortFunc(done, func(a, b fetched) int { return strings.Compare(a.Path, b.Path) })
	return done, errors.Join(err, env.ctx.Err())
}

// syncWriter is a writer that is safe for concurrent use.
type syncWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (w *syncWriter) Write(text []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(text)
}

func (c GetCmd) fetchPlaced(env *Env, s *session, f api.PlacedFile, above string, hashes *digestCache) (fetched, error) {
	where := filepath.FromSlash(strings.TrimPrefix(strings.TrimPrefix(f.Path, above), "/"))
	if where == "" {
		where = files.ReadableName(f.Name) // just uploaded, and has no path yet
	}
	if !filepath.IsLocal(where) {
		return fetched{}, errors.New("this path is outside the folder or is not valid on this system")
	}
	dst := filepath.Join(c.Dir, where)
	if info, err := os.Lstat(dst); err == nil && info.Size() == f.Size && sameTime(localFile{modTime: info.ModTime()}, f) && !c.Tags {
		now, err := hashes.of(env.ctx, dst)
		if err != nil || now.SHA256 == f.SHA256 {
			return fetched{Name: f.Name, Path: dst, Size: f.Size, SHA256: f.SHA256}, err
		}
	}
	m := api.Media{ID: f.ID, Name: f.Name, Size: f.Size, SHA256: f.SHA256, WrittenAt: f.WrittenAt}
	if c.Tags && f.Kind == "audio" {
		var err error
		if m, err = s.Info(env.ctx, f.ID); err != nil {
			return fetched{}, err
		}
	}
	return c.fetchTo(env, s, m, dst)
}

// save downloads an item with its edited tags written into the file.
func (c GetCmd) save(env *Env, s *session, m api.Media, dst string) error {
	if err := os.MkdirAll(filepath.Dir(dst), 0o755); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(dst), filepath.Base(dst)+".*.part")
	if err != nil {
		return err
	}
	err = errors.Join(s.Save(env.ctx, m.ID, f), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), dst)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	c.say(env, "%s\n", dst)
	return nil
}

// fetchAll downloads the whole library with its playlists and user data.
func (c GetCmd) fetchAll(env *Env, s *session) ([]fetched, error) {
	files, err := s.Tree(env.ctx, "")
	if err != nil {
		return nil, err
	}
	done, err := c.fetchFiles(env, s, files, "")
	all, more := s.takeout(env.ctx)
	if more != nil {
		return done, errors.Join(err, more)
	}
	all.Originals, all.Superseded = originalsOf(files, all.ids)
	names := library.FileNames{}
	for i, list := range all.Playlists {
		var text strings.Builder
		text.WriteString("#EXTM3U\n#PLAYLIST:" + strings.ReplaceAll(list.Name, "\n", " ") + "\n")
		for _, line := range list.lines {
			text.WriteString(line + "\n")
		}
		name, _ := names.Take(library.FileNamed(list.Name, "m3u8"), strconv.Itoa(i))
		err = errors.Join(err, c.write(filepath.Join(listsFolder, name), []byte(text.String())))
	}
	text, wrong := json.MarshalIndent(all, "", " ")
	return done, errors.Join(err, wrong, c.write(takeoutFile, append(text, '\n')))
}

func (c GetCmd) write(name string, text []byte) error {
	at := filepath.Join(c.Dir, name)
	return errors.Join(os.MkdirAll(filepath.Dir(at), 0o755), os.WriteFile(at, text, 0o644))
}

// takeout fetches the user data of the library.
func (s *session) takeout(ctx context.Context) (takeout, error) {
	all := takeout{Malla: takeoutVersion, Files: []takeoutItem{}, Playlists: []takeoutPlaylist{}, ids: map[string]string{}}
	whole := map[string]bool{} // IDs of the files with cue tracks that were already added
	for q := (api.MediaQuery{Limit: 1000}); ; {
		part, err := s.Media(ctx, q)
		if err != nil {
			return all, err
		}
		for _, m := range part.Items {
			all.ids[takeoutPath(m)] = m.ID
			all.Files = append(all.Files, takeoutItemOf(m))
			if m.Within == nil || whole[m.Within.ID] {
				continue
			}
			whole[m.Within.ID] = true
			if m, err = s.Info(ctx, m.Within.ID); err != nil {
				return all, err
			}
			all.Files = append(all.Files, takeoutItemOf(m))
		}
		if q.Cursor = part.Next; q.Cursor == "" {
			break
		}
	}
	slices.SortFunc(all.Files, func(a, b takeoutItem) int { return strings.Compare(a.Path, b.Path) })
	lists, err := s.Playlists(ctx)
	if err != nil {
		return all, err
	}
	for _, p := range lists {
		if p.Owner != "" {
			continue // owned by another user
		}
		if p, err = s.Playlist(ctx, p.ID); err != nil {
			return all, err
		}
		list := takeoutPlaylist{Name: p.Name, Files: []string{}}
		for _, e := range p.Entries {
			if e.Item.Path != "" {
				list.Files = append(list.Files, takeoutPath(e.Item))
				list.lines = append(list.lines, m3uLines(e.Item)...)
			}
		}
		all.Playlists = append(all.Playlists, list)
	}
	return all, nil
}

func takeoutItemOf(m api.Media) takeoutItem {
	return takeoutItem{takeoutPath(m), m.Size, m.SHA256, m.WrittenAt, m.Edited, m.Position, m.Seen, m.Taste}
}

// takeoutPath returns the path of an item. For a cue track it appends the track number: Live.flac#3.
func takeoutPath(m api.Media) string {
	if m.Within == nil {
		return m.Path
	}
	return fmt.Sprint(m.Path, "#", m.Within.Number)
}

// m3uLines returns the M3U lines for an item, relative to the playlists folder. For a cue track they
// make VLC and Kodi play only that part of the file.
func m3uLines(m api.Media) (lines []string) {
	if m.Within != nil {
		lines = append(lines, fmt.Sprintf("#EXTVLCOPT:start-time=%.3f", m.Within.From))
		if m.Within.To > 0 {
			lines = append(lines, fmt.Sprintf("#EXTVLCOPT:stop-time=%.3f", m.Within.To))
		}
	}
	return append(lines, "../"+m.Path)
}

// readTakeout reads a takeout file. It returns nil if the file is missing or invalid.
func readTakeout(file string) *takeout {
	text, err := os.ReadFile(file)
	var all takeout
	if err != nil || json.Unmarshal(text, &all) != nil || all.Malla != takeoutVersion {
		return nil
	}
	return &all
}

// restoreTakeout restores a takeout for the files that are in the library folder top. Data that is already
// there is left alone.
func (p *uploader) restoreTakeout(all *takeout, top string) error {
	ctx, s := p.env.ctx, p.session
	files, err := s.strongClient().Tree(ctx, top)
	if err != nil {
		return err
	}
	all.ids = map[string]string{}
	for _, f := range files {
		all.ids[strings.TrimPrefix(strings.TrimPrefix(pathKey(f.Path), top), "/")] = f.ID
	}
	if err := p.findCueTracks(all, top); err != nil {
		return err
	}
	errs := p.restoreOriginals(all, files)
	for _, f := range all.Files {
		id := all.ids[pathKey(f.Path)]
		if id == "" {
			continue
		}
		was := migrate.File{Favourite: f.FavouriteAt, Rating: f.Rating, Plays: f.Plays, Played: f.PlayedAt, Position: f.Position, Seen: f.Seen}
		if len(f.Edited) == 0 && !was.HasUserData() {
			continue
		}
		m, err := s.Info(ctx, id)
		if gone := (*api.Problem)(nil); errors.As(err, &gone) && gone.Status == http.StatusNotFound {
			continue // deleted in the meantime
		}
		if err != nil {
			return errors.Join(append(errs, err)...)
		}
		if len(f.Edited) > 0 && !maps.Equal(m.Edited, f.Edited) {
			change := api.MediaChange{Tags: map[string]*string{}}
			for name, value := range f.Edited {
				change.Tags[name] = &value
			}
			_, err = s.Edit(ctx, id, change)
			errs = append(errs, err)
		}
		_, err = s.applyUserData(ctx, m, &was)
		errs = append(errs, err)
	}
	return errors.Join(append(errs, p.restorePlaylists(all))...)
}

const (
	cueTrackTimeout      = 20 * time.Second // how long to wait for the mesh to create cue tracks
	cueTrackPollInterval = 500 * time.Millisecond
)

// findCueTracks looks up the IDs of cue tracks. It waits for those of newly uploaded files, which take
// a moment to appear.
func (p *uploader) findCueTracks(all *takeout, top string) error {
	end := time.Now().Add(cueTrackTimeout)
	for all.lacksCueTracks() && time.Now().Before(end) {
		for q := (api.MediaQuery{Limit: 1000}); ; {
			part, err := p.session.strongClient().Media(p.env.ctx, q)
			if err != nil {
				return err
			}
			for _, m := range part.Items {
				if m.Within != nil {
					all.ids[strings.TrimPrefix(strings.TrimPrefix(pathKey(takeoutPath(m)), top), "/")] = m.ID
				}
			}
			if q.Cursor = part.Next; q.Cursor == "" {
				break
			}
		}
		if !all.lacksCueTracks() {
			break
		}
		if !retry.Sleep(p.env.ctx, cueTrackPollInterval) {
			return p.env.ctx.Err()
		}
	}
	return nil
}

// lacksCueTracks reports whether a cue track is missing although its file is in the library.
func (all *takeout) lacksCueTracks() bool {
	return slices.ContainsFunc(all.Files, func(f takeoutItem) bool {
		at := strings.LastIndexByte(f.Path, '#')
		return at > 0 && f.SHA256 == "" && all.ids[pathKey(f.Path)] == "" && all.ids[pathKey(f.Path[:at])] != ""
	})
}

// restorePlaylists creates the playlists that do not exist yet.
func (p *uploader) restorePlaylists(all *takeout) error {
	there, err := p.session.Playlists(p.env.ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, list := range all.Playlists {
		if slices.ContainsFunc(there, func(p api.Playlist) bool { return p.Owner == "" && p.Name == list.Name }) {
			continue
		}
		ask := api.NewPlaylist{Name: list.Name}
		for _, f := range list.Files {
			if id := all.ids[pathKey(f)]; id != "" {
				ask.Media = append(ask.Media, id)
			}
		}
		_, err := p.session.AddPlaylist(p.env.ctx, ask)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
