package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
)

// folder prints the contents of a folder.
func (c LsCmd) folder(env *Env, s *session) error {
	if c.Whose == "shared" {
		return Usage("--whose shared: a path means a folder in your own library: search for words instead")
	}
	in, err := s.Folder(env.ctx, c.Query)
	if err != nil {
		return err
	}
	if c.Kind != "" {
		in.Folders, in.Files = nil, nil
		in.Items = slices.DeleteFunc(in.Items, func(m api.Media) bool { return m.Kind != c.Kind })
	}
	if c.JSON {
		return env.printJSON(in)
	}
	rows := [][]string{{"NAME", "KIND", "SIZE", "LENGTH", "ADDED"}}
	for _, f := range in.Folders {
		rows = append(rows, []string{fileref.PathArgument(f.Path + "/"), "folder", "", "", ""})
	}
	name := func(id, path string) string {
		ref := fileref.File{ID: id, Path: path}.Exact()
		if c.Names {
			return ref
		}
		return fileref.Label(ref, id, path)
	}
	for _, m := range in.Items {
		rows = append(rows, []string{name(m.ID, m.Path), m.Kind, size(m.Size), formatDuration(m.Duration), formatTime(m.CreatedAt)})
	}
	for _, f := range in.Files {
		rows = append(rows, []string{name(f.ID, f.Path), f.Kind, size(f.Size), "", ""})
	}
	if len(rows) == 1 {
		fmt.Fprintln(env.Stderr, "No files found.")
		return nil
	}
	for _, f := range in.Files {
		if f.Problem != "" {
			fmt.Fprintf(env.Stderr, "%s: %s\n", sanitize(fileref.LastName(f.Path)), sanitize(f.Problem))
		}
	}
	if !c.Names {
		return table(env.Stdout, rows)
	}
	for _, row := range rows[1:] {
		line := row[0] // a folder has no ID, so scripts need its exact path
		if isTerminal(env.Stdout) || strings.ContainsFunc(line, unicode.IsControl) {
			line = sanitize(line)
		}
		fmt.Fprintln(env.Stdout, line)
	}
	return nil
}

// MvCmd moves files and folders.
type MvCmd struct {
	Remote
	Paths []string `arg:"" name:"path" help:"Files (by name, path or id) and folders (ending in /), then the new path. If the new path ends in /, it is the destination folder."`
}

// Help is shown by --help.
func (MvCmd) Help() string {
	return `Playlists, links and playback positions stay with the files.

    malla mv heat.mkv "Films/Heat (1995)/"
    malla mv Films/Old/ Films/Older
    malla mv a.mp3 b.mp3 Music/`
}

// Run moves the files and folders, continuing after errors.
func (c MvCmd) Run(env *Env, s *session) error {
	last := len(c.Paths) - 1
	if last == 0 {
		return Usage("the destination for %s is missing: add the new path", c.Paths[0])
	}
	if last > 1 && !strings.HasSuffix(c.Paths[last], "/") {
		return Usage("to move several files, the destination must be a folder: end its path with /")
	}
	known, err := s.lookUp(env.ctx, c.Paths[:last]...)
	if err != nil {
		return err
	}
	moved := map[string]string{}
	var errs []error
	for _, from := range c.Paths[:last] {
		to, err := s.move(env.ctx, known, from, c.Paths[last])
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(from), err))
			continue
		}
		if moved[from] = to; !c.JSON {
			fmt.Fprintf(env.Stdout, "%s moved to %s\n", sanitize(from), sanitize(to))
		}
	}
	if c.JSON {
		errs = append(errs, env.printJSON(moved))
	}
	return errors.Join(errs...)
}

// move moves one file or folder and returns its new path.
func (s *session) move(ctx context.Context, known fileref.Set, from, destination string) (string, error) {
	to, into := strings.Trim(destination, "/"), strings.HasSuffix(destination, "/")
	if strings.HasSuffix(from, "/") {
		if into {
			to = strings.TrimPrefix(to+"/"+fileref.LastName(strings.Trim(from, "/")), "/")
		}
		return to, s.MoveFolder(ctx, from, to)
	}
	m, err := s.item(ctx, known, from)
	if err != nil {
		return "", err
	}
	if into {
		to = strings.TrimPrefix(to+"/"+fileref.LastName(cmp.Or(m.Path, m.Name)), "/")
	}
	m, err = s.Edit(ctx, m.ID, api.MediaChange{Path: to})
	return m.Path, err
}
