package sync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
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

// All downloads the whole library with its playlists and user data.
func (d Downloader) All(ctx context.Context) ([]Download, error) {
	files, err := d.Client.Tree(ctx, "")
	if err != nil {
		return nil, err
	}
	done, err := d.fetchFiles(ctx, files, "")
	all, more := d.takeout(ctx)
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
		err = errors.Join(err, d.write(filepath.Join(listsFolder, name), []byte(text.String())))
	}
	text, wrong := json.MarshalIndent(all, "", " ")
	return done, errors.Join(err, wrong, d.write(takeoutFile, append(text, '\n')))
}

func (d Downloader) write(name string, text []byte) error {
	at := filepath.Join(d.Dir, name)
	return errors.Join(os.MkdirAll(filepath.Dir(at), 0o755), os.WriteFile(at, text, 0o644))
}

// takeout fetches the user data of the library.
func (d Downloader) takeout(ctx context.Context) (takeout, error) {
	all := takeout{Malla: takeoutVersion, Files: []takeoutItem{}, Playlists: []takeoutPlaylist{}, ids: map[string]string{}}
	whole := map[string]bool{} // IDs of the files with cue tracks that were already added
	for q := (api.MediaQuery{Limit: api.MaxPage}); ; {
		part, err := d.Client.Media(ctx, q)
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
			if m, err = d.Client.Info(ctx, m.Within.ID); err != nil {
				return all, err
			}
			all.Files = append(all.Files, takeoutItemOf(m))
		}
		q.Cursor = part.Next
		if q.Cursor == "" {
			break
		}
	}
	slices.SortFunc(all.Files, func(a, b takeoutItem) int { return strings.Compare(a.Path, b.Path) })
	lists, err := d.Client.Playlists(ctx)
	if err != nil {
		return all, err
	}
	for _, p := range lists {
		if p.Owner != "" {
			continue // owned by another user
		}
		if p, err = d.Client.Playlist(ctx, p.ID); err != nil {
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
func (p *uploader) restoreTakeout(ctx context.Context, all *takeout, top string) error {
	files, err := p.newStrongClient().Tree(ctx, top)
	if err != nil {
		return err
	}
	all.ids = map[string]string{}
	for _, f := range files {
		all.ids[strings.TrimPrefix(strings.TrimPrefix(fileref.PathKey(f.Path), top), "/")] = f.ID
	}
	if err := p.findCueTracks(ctx, all, top); err != nil {
		return err
	}
	errs := p.restoreOriginals(ctx, all, files)
	for _, f := range all.Files {
		id := all.ids[fileref.PathKey(f.Path)]
		if id == "" {
			continue
		}
		was := migrate.File{Favourite: f.FavouriteAt, Rating: f.Rating, Plays: f.Plays, Played: f.PlayedAt, Position: f.Position, Seen: f.Seen}
		if len(f.Edited) == 0 && !was.HasUserData() {
			continue
		}
		m, err := p.client.Info(ctx, id)
		if api.IsNotFound(err) {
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
			_, err = p.client.Edit(ctx, id, change)
			errs = append(errs, err)
		}
		_, err = ApplyUserData(ctx, p.client, m, &was)
		errs = append(errs, err)
	}
	return errors.Join(append(errs, p.restorePlaylists(ctx, all))...)
}

const (
	cueTrackTimeout      = 20 * time.Second // how long to wait for the mesh to create cue tracks
	cueTrackPollInterval = 500 * time.Millisecond
)

// findCueTracks looks up the IDs of cue tracks. It waits for those of newly uploaded files, which take
// a moment to appear.
func (p *uploader) findCueTracks(ctx context.Context, all *takeout, top string) error {
	end := time.Now().Add(cueTrackTimeout)
	for all.lacksCueTracks() && time.Now().Before(end) {
		for q := (api.MediaQuery{Limit: api.MaxPage}); ; {
			part, err := p.newStrongClient().Media(ctx, q)
			if err != nil {
				return err
			}
			for _, m := range part.Items {
				if m.Within != nil {
					all.ids[strings.TrimPrefix(strings.TrimPrefix(fileref.PathKey(takeoutPath(m)), top), "/")] = m.ID
				}
			}
			q.Cursor = part.Next
			if q.Cursor == "" {
				break
			}
		}
		if !all.lacksCueTracks() {
			break
		}
		if !retry.Sleep(ctx, cueTrackPollInterval) {
			return ctx.Err()
		}
	}
	return nil
}

// lacksCueTracks reports whether a cue track is missing although its file is in the library.
func (all *takeout) lacksCueTracks() bool {
	return slices.ContainsFunc(all.Files, func(f takeoutItem) bool {
		at := strings.LastIndexByte(f.Path, '#')
		isCueTrack := at > 0 && f.SHA256 == ""
		return isCueTrack && all.ids[fileref.PathKey(f.Path)] == "" && all.ids[fileref.PathKey(f.Path[:at])] != ""
	})
}

// restorePlaylists creates the playlists that do not exist yet.
func (p *uploader) restorePlaylists(ctx context.Context, all *takeout) error {
	there, err := p.client.Playlists(ctx)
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
			if id := all.ids[fileref.PathKey(f)]; id != "" {
				ask.Media = append(ask.Media, id)
			}
		}
		_, err := p.client.AddPlaylist(ctx, ask)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// originalsOf maps the paths of conversions to those of their originals. ids maps the paths of cue tracks to their IDs. Of the
// conversions of a deleted file, the first stands in for it. superseded has those of content that was overwritten.
func originalsOf(files []api.PlacedFile, ids map[string]string) (_ map[string]string, superseded map[string]bool) {
	superseded = map[string]bool{}
	paths, originals := map[string]string{}, map[string]string{}
	for path, id := range ids {
		paths[id] = path
	}
	for _, f := range files {
		paths[f.ID] = f.Path
	}
	for _, f := range files {
		switch {
		case f.OriginalID == "" || f.Path == "":
		case paths[f.SupersededBy] != "":
			originals[f.Path], superseded[f.Path] = paths[f.SupersededBy], true
		case paths[f.OriginalID] == "":
			paths[f.OriginalID] = f.Path
		default:
			originals[f.Path] = paths[f.OriginalID]
		}
	}
	return originals, superseded
}

// restoreOriginals makes the files that were conversions versions again.
func (p *uploader) restoreOriginals(ctx context.Context, all *takeout, files []api.PlacedFile) (errs []error) {
	converted := map[string]bool{}
	for _, f := range files {
		converted[f.ID] = f.OriginalID != ""
	}
	for _, path := range slices.Sorted(maps.Keys(all.Originals)) {
		id, from := all.ids[fileref.PathKey(path)], all.ids[fileref.PathKey(all.Originals[path])]
		if id != "" && from != "" && !converted[id] {
			_, err := p.client.Edit(ctx, id, api.MediaChange{OriginalID: from, Superseded: all.Superseded[path]})
			errs = append(errs, err)
		}
	}
	return errs
}

// ApplyUserData applies the user data of f to an item. It only adds to what the item already has.
func ApplyUserData(ctx context.Context, client *api.Client, m api.Media, f *migrate.File) (changed bool, err error) {
	if taste, wanted := RatingChange(m.Taste, f.Favourite, f.Rating); wanted {
		changed = true
		if _, err := client.SetTaste(ctx, m.ID, taste); err != nil {
			return changed, err
		}
	}
	if f.Plays > m.Plays {
		at := f.Played
		if at.IsZero() {
			at = time.Unix(1, 0) // time unknown: sort it before all other plays
		}
		changed = true
		if _, err := client.AddPlay(ctx, m.ID, api.NewPlay{At: at, Count: f.Plays - m.Plays}); err != nil {
			return changed, err
		}
	}

	hasOwn := m.Position > 0 || m.Seen
	bringsOne := f.Position != 0 || f.Seen
	if hasOwn || !bringsOne {
		return changed, nil
	}
	how := api.Progressed{Seen: &f.Seen}
	if f.Position > 0 && f.Position < m.Duration {
		how.Seconds = &f.Position
	}
	return true, client.SetPosition(ctx, m.ID, how)
}

// RatingChange returns the change that imports a favourite flag and a rating, without overwriting
// existing ones.
func RatingChange(now api.Taste, since time.Time, rating int) (change api.TasteChange, wanted bool) {
	if now.FavouriteAt.IsZero() && !since.IsZero() {
		change.Favourite, change.At, wanted = new(true), since, true
	}
	if now.Rating == 0 && rating > 0 {
		change.Rating, wanted = &rating, true
	}
	return change, wanted
}
