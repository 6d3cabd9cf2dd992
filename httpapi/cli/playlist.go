package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// PlaylistCmd shows and changes playlists.
type PlaylistCmd struct {
	List   PlaylistListCmd   `cmd:"" default:"withargs" help:"List your playlists."`
	Show   PlaylistShowCmd   `cmd:"" help:"List the files in a playlist."`
	Add    PlaylistAddCmd    `cmd:"" help:"Add files to the end of a playlist, creating it if needed."`
	Drop   PlaylistDropCmd   `cmd:"" help:"Remove files from a playlist, by their numbers."`
	Rm     PlaylistRmCmd     `cmd:"" help:"Delete playlists. Their files are kept."`
	Import PlaylistImportCmd `cmd:"" help:"Import a playlist file: M3U, PLS, XSPF, WPL or ASX."`
	Export PlaylistExportCmd `cmd:"" help:"Print a playlist as an M3U file."`
}

// Help is shown by --help.
func (PlaylistCmd) Help() string {
	return `Examples:

    malla playlist
    malla playlist add Summer song.mp3 other.mp3 song.mp3
    malla playlist add Talks Tapes/Monday/
    malla playlist show Summer
    malla playlist drop Summer 3
    malla playlist import ~/old-player/party.m3u
    malla playlist export Summer > summer.m3u8`
}

// PlaylistListCmd lists playlists.
type PlaylistListCmd struct{ Remote }

// Run prints the list.
func (c PlaylistListCmd) Run(env *Env, s *session) error {
	lists, err := s.Playlists(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"NAME", "FILES", "LENGTH", "CHANGED", "OF"}}
	for _, p := range lists {
		count, length := strconv.Itoa(p.Count), formatDuration(p.Duration)
		if p.Rules != nil {
			count, length = "smart playlist", "" // the rules are evaluated when the playlist is opened
		}
		rows = append(rows, []string{p.Name, count, length, formatTime(p.UpdatedAt), p.Owner})
	}
	return c.printList(env, lists, rows, "No playlists.")
}

// playlist signs in and finds a playlist by name or ID.
func (c Remote) playlist(env *Env, ref string) (*session, api.Playlist, error) {
	s, err := c.signedIn(env)
	if err != nil {
		return nil, api.Playlist{}, err
	}
	p, err := s.playlist(env, ref)
	if err == nil && p.ID == "" {
		err = WithCode(exit.NotFound, fmt.Errorf("you have no playlist %q: run malla playlist to list them", sanitize(ref)))
	}
	return s, p, err
}

// playlist returns a playlist with its entries. Its ID is empty if there is no such playlist.
func (s *session) playlist(env *Env, ref string) (found api.Playlist, err error) {
	lists, err := s.Playlists(env.ctx)
	if err != nil {
		return found, err
	}
	name := norm.NFC.String(files.ReadableName(ref))
	for _, p := range lists {
		switch {
		case p.ID == ref:
			return s.Playlist(env.ctx, p.ID)
		case norm.NFC.String(p.Name) != name:
		case found.ID != "":
			return found, Usage("you have several playlists named %q: use the id from malla playlist --json", sanitize(ref))
		default:
			found = p
		}
	}
	if found.ID == "" {
		return found, nil
	}
	return s.Playlist(env.ctx, found.ID)
}

// PlaylistShowCmd lists the entries of a playlist.
type PlaylistShowCmd struct {
	Remote
	Name string `arg:"" help:"Name or id of the playlist."`
}

// Run prints the entries with their numbers.
func (c PlaylistShowCmd) Run(env *Env) error {
	s, p, err := c.playlist(env, c.Name)
	if err != nil {
		return err
	}
	return c.printPlaylist(env, s, p)
}

// printPlaylist prints a playlist.
func (c Remote) printPlaylist(env *Env, s *session, p api.Playlist) error {
	if c.JSON {
		return env.printJSON(p)
	}
	var items []api.Media
	for _, e := range p.Entries {
		items = append(items, e.Item)
	}
	known := s.namesakes(env.ctx, items...)
	rows := [][]string{{"NO", "FILE", "ARTIST", "TITLE", "LENGTH"}}
	for i, e := range p.Entries {
		rows = append(rows, []string{strconv.Itoa(i + 1), known.Label(e.Item.ID, e.Item.Name), e.Item.Artist, e.Item.Title, formatDuration(e.Item.Duration)})
	}
	if len(p.Entries) == 0 {
		fmt.Fprintln(env.Stderr, "The playlist is empty.")
		return nil
	}
	return table(env.Stdout, rows)
}

// PlaylistAddCmd adds files to a playlist.
type PlaylistAddCmd struct {
	Remote
	Name  string   `arg:"" help:"Name or id of the playlist."`
	Files []string `arg:"" help:"Names, paths or ids of files in your library, or folders, in playing order."`
	First bool     `help:"Add the files at the beginning."`
}

// Run adds all of the files, or none.
func (c PlaylistAddCmd) Run(env *Env, s *session) error {
	p, err := s.playlist(env, c.Name)
	if err != nil {
		return err
	}
	all, err := s.expand(env.ctx, c.Files...)
	if err != nil {
		return err
	}
	all.dropGuests(env, "malla playlist add")
	ids, err := s.idsOf(env.ctx, all)
	if err != nil {
		return err
	}
	if p.ID == "" {
		p, err = s.AddPlaylist(env.ctx, api.NewPlaylist{Name: files.ReadableName(c.Name), Media: ids})
	} else {
		change := api.PlaylistChange{Add: ids}
		if c.First {
			change.After = "first"
		}
		p, err = s.ChangePlaylist(env.ctx, p.ID, change)
	}
	if err != nil {
		return err
	}
	return c.printPlaylist(env, s, p)
}

// PlaylistDropCmd removes entries from a playlist.
type PlaylistDropCmd struct {
	Remote
	Name    string `arg:"" help:"Name or id of the playlist."`
	Numbers []int  `arg:"" help:"Numbers of the files, from malla playlist show."`
}

// Run removes the entries.
func (c PlaylistDropCmd) Run(env *Env) error {
	s, p, err := c.playlist(env, c.Name)
	if err != nil {
		return err
	}
	var change api.PlaylistChange
	for _, n := range c.Numbers {
		if n < 1 || n > len(p.Entries) {
			return Usage("there is no number %d in the playlist: it has %s", n, fileCount(len(p.Entries)))
		}
		change.Remove = append(change.Remove, p.Entries[n-1].ID)
	}
	if p, err = s.ChangePlaylist(env.ctx, p.ID, change); err != nil {
		return err
	}
	return c.printPlaylist(env, s, p)
}

// PlaylistRmCmd deletes playlists.
type PlaylistRmCmd struct {
	Remote
	Name string `arg:"" help:"Name or id of the playlist."`
	Yes  bool   `short:"y" help:"Do not ask for confirmation."`
}

// Run deletes the playlist.
func (c PlaylistRmCmd) Run(env *Env) error {
	s, p, err := c.playlist(env, c.Name)
	if err != nil {
		return err
	}
	if !c.Yes {
		if yes, err := confirmDelete(env, false, "Delete the playlist "+sanitize(p.Name)+"? Its files are kept."); err != nil || !yes {
			return err
		}
	}
	if err := s.RemovePlaylist(env.ctx, p.ID); err != nil {
		return err
	}
	return c.print(env, map[string]string{"deleted": p.Name}, "deleted %s\n", sanitize(p.Name))
}

// PlaylistImportCmd creates a playlist from a playlist file.
type PlaylistImportCmd struct {
	Remote
	File string `arg:"" help:"Playlist file, such as an M3U file."`
	Name string `help:"Name of the playlist. Default: the name in the file, or else the file name."`
}

// Run creates the playlist and lists the files that are not in the library.
func (c PlaylistImportCmd) Run(env *Env, s *session) error {
	data, err := os.ReadFile(c.File)
	if err != nil {
		return err
	}
	name := c.Name
	if name == "" && !hasTitle(string(data)) {
		name = files.ReadableName(strings.TrimSuffix(filepath.Base(c.File), filepath.Ext(c.File)))
	}
	p, err := s.ImportPlaylist(env.ctx, name, data)
	if err != nil {
		return err
	}
	for _, missing := range p.Missing {
		fmt.Fprintf(env.Stderr, "malla: %s is not in your library\n", sanitize(missing))
	}
	return c.printPlaylist(env, s, p)
}

// hasTitle reports whether a playlist file has a title before its entries.
func hasTitle(file string) bool {
	file = strings.ToLower(file)
	for _, songs := range []string{"<tracklist", "<body", "<entry"} {
		file, _, _ = strings.Cut(file, songs)
	}
	return strings.Contains(file, "#playlist:") || strings.Contains(file, "<title>")
}

// PlaylistExportCmd writes an M3U file.
type PlaylistExportCmd struct {
	Remote
	Name string `arg:"" help:"Name or id of the playlist."`
}

// Run prints the file.
func (c PlaylistExportCmd) Run(env *Env) error {
	s, p, err := c.playlist(env, c.Name)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(p)
	}
	data, err := s.ExportPlaylist(env.ctx, p.ID)
	if err != nil {
		return err
	}
	_, err = env.Stdout.Write(data)
	return err
}
