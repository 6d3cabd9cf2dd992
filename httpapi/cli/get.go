package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/sync"
	"malla/node/library"
)

// GetCmd downloads files.
type GetCmd struct {
	Remote
	Names  []string `arg:"" optional:"" help:"Names, paths or ids of files in your library. A path that ends in / is a folder."`
	All    bool     `help:"Download everything, including playlists, playback history and edits."`
	Tags   bool     `help:"Write edited tags into the files."`
	Output string   `short:"o" placeholder:"FILE" help:"Write a single download to this file, or - for standard output."`
	Dir    string   `short:"d" default:"." help:"Folder to write to; created if it does not exist."`
	Force  bool     `short:"f" help:"Replace existing files."`
}

// Help is shown by --help.
func (GetCmd) Help() string {
	return `To resume an interrupted download, run the same command again. The name of the file
ends in .part until it is complete and its SHA-256 is correct.

Folders are downloaded with all their files and subfolders. malla put uploads them again.
After a download with --all, it also restores playlists, edited tags and playback positions.

    malla get song.mp3
    malla get --dir ~/Music song.mp3 other.mp3
    malla get --dir ~/Films "Films/Heat (1995)/"
    malla get --all --dir /mnt/copy
    malla get film.mkv -o - | ffplay -`
}

// Run downloads the files, continuing after errors.
func (c GetCmd) Run(env *Env, s *session) error {
	switch {
	case len(c.Names) == 0 && !c.All:
		return Usage("specify the files to download, or use --all")
	case c.All && (len(c.Names) > 0 || c.Output != ""):
		return Usage("--all does not take file names: use --dir to choose the destination")
	}
	if c.Output != "" && len(c.Names) > 1 {
		return Usage("--output works with one file, but you requested %d: use --dir instead", len(c.Names))
	}
	if c.Output != "" && strings.HasSuffix(c.Names[0], "/") {
		return Usage("--output works with one file, but %s is a folder: use --dir instead", sanitize(c.Names[0]))
	}
	known, err := s.lookUp(env.ctx, c.Names...)
	if err != nil {
		return err
	}

	d := sync.Downloader{
		Client: s.Client, Dir: c.Dir, Tags: c.Tags, Force: c.Force, NoNewFolders: c.Output != "",
		StateDir: s.config.dir, Output: c.output(env),
	}
	if c.Output == "-" {
		m, err := s.item(env.ctx, known, c.Names[0])
		if err != nil {
			return err
		}
		return d.Stream(env.ctx, m)
	}

	done, taken := []sync.Download{}, library.FileNames{}
	var errs []error
	if c.All {
		got, err := d.All(env.ctx)
		done, errs = append(done, got...), append(errs, err)
	}
	for _, name := range c.Names {
		if strings.HasSuffix(name, "/") {
			got, err := d.Folder(env.ctx, name)
			done, errs = append(done, got...), append(errs, err)
			continue
		}
		var f sync.Download
		m, err := s.item(env.ctx, known, name)
		if err == nil {
			file, _ := taken.Take(downloadName(m, name), m.ID)
			f, err = d.Item(env.ctx, m, cmp.Or(c.Output, filepath.Join(c.Dir, file)))
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(name), err))
			if env.ctx.Err() != nil {
				break
			}
			continue
		}
		done = append(done, f)
	}
	if c.JSON {
		errs = append(errs, env.printJSON(done))
	}
	return errors.Join(errs...)
}

// downloadName returns the local name for a file that was requested as ref.
func downloadName(m api.Media, ref string) string {
	name := m.Name
	if where, isPath := library.RefPath(ref); isPath || where == fileref.PathKey(fileref.LastName(m.Path)) {
		name = cmp.Or(fileref.LastName(m.Path), name)
	}
	return library.NameOf(&state.Media{Name: name, Content: state.Content{Kind: m.Kind, Type: m.Type}})
}
