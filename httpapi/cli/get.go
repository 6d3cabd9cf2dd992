package cli

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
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

// fetched describes a downloaded file in --json output.
type fetched struct {
	Name   string `json:"name"`
	Path   string `json:"path"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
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
		return Usage("--output works with one file, but you requested %d: use --dir", len(c.Names))
	}
	known, err := s.lookUp(env.ctx, c.Names...)
	if err != nil {
		return err
	}
	if c.Output == "-" {
		return c.stream(env, s, known)
	}
	done, taken := []fetched{}, library.FileNames{}
	var errs []error
	if c.All {
		got, err := c.fetchAll(env, s)
		done, errs = append(done, got...), append(errs, err)
	}
	for _, name := range c.Names {
		if strings.HasSuffix(name, "/") {
			got, err := c.fetchFolder(env, s, name)
			done, errs = append(done, got...), append(errs, err)
			continue
		}
		var f fetched
		m, err := s.item(env.ctx, known, name)
		if err == nil {
			file, _ := taken.Take(downloadName(m, name), m.ID)
			f, err = c.fetchTo(env, s, m, cmp.Or(c.Output, filepath.Join(c.Dir, file)))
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

// stream writes one item to the standard output.
func (c GetCmd) stream(env *Env, s *session, known fileSet) error {
	m, err := s.item(env.ctx, known, c.Names[0])
	if err != nil {
		return err
	}
	h := sha256.New()
	if _, err := s.Download(env.ctx, m.ID, io.MultiWriter(env.Stdout, h), 0, nil); err != nil {
		return err
	}
	return verify(m, h)
}

// downloadName returns the local name for a file that was requested as ref.
func downloadName(m api.Media, ref string) string {
	name := m.Name
	if where, isPath := library.RefPath(ref); isPath || where == pathKey(lastName(m.Path)) {
		name = cmp.Or(lastName(m.Path), name)
	}
	return library.NameOf(&state.Media{Name: name, Content: state.Content{Kind: m.Kind, Type: m.Type}})
}

// fetchTo downloads an item to dst, unless it is already there.
func (c GetCmd) fetchTo(env *Env, s *session, m api.Media, dst string) (fetched, error) {
	f := fetched{Name: m.Name, Path: dst, Size: m.Size, SHA256: m.SHA256}
	if c.Tags && len(m.Edited) > 0 {
		return f, c.save(env, s, m, dst)
	}
	if m.Within != nil { // a cue track has no known hash until it is extracted
		if _, err := os.Lstat(dst); !c.Force && !errors.Is(err, fs.ErrNotExist) {
			return f, fmt.Errorf("%s exists: add --force to replace it", dst)
		}
		return f, c.save(env, s, m, dst)
	}
	if _, err := os.Lstat(dst); !c.Force && !errors.Is(err, fs.ErrNotExist) {
		if f.SHA256 == "" { // a served file that is not hashed yet
			h := sha256.New()
			if _, err := s.Download(env.ctx, m.ID, h, 0, func(int64, int64) {}); err != nil {
				return f, err
			}
			f.SHA256 = hex.EncodeToString(h.Sum(nil))
		}
		if sum, err := hashFile(env.ctx, dst); err != nil || sum != f.SHA256 {
			return f, fmt.Errorf("%s exists with different content: add --force to replace it", dst)
		}
		c.say(env, "already downloaded: %s\n", dst)
		return f, nil
	}
	if err := c.download(env, s, m, dst); err != nil {
		return f, err
	}
	if !m.WrittenAt.IsZero() {
		if err := os.Chtimes(dst, time.Time{}, m.WrittenAt); err != nil {
			return f, err
		}
	}
	c.say(env, "%s\n", dst)
	return f, nil
}

func (c GetCmd) say(env *Env, format, path string) {
	if !c.JSON {
		fmt.Fprintf(env.Stdout, format, sanitize(path))
	}
}

// download writes the item to a .part file next to dst, resuming an earlier download if there is
// one. It renames the file once it is complete and verified.
func (c GetCmd) download(env *Env, s *session, m api.Media, dst string) error {
	part := partFile(dst, m.SHA256)
	if c.Output == "" {
		if err := os.MkdirAll(filepath.Dir(dst), 0o755); err != nil {
			return err
		}
	}
	flags := os.O_RDWR | os.O_CREATE
	if m.SHA256 == "" { // nothing tells whether an earlier download had the same version
		flags |= os.O_TRUNC
	}
	f, err := os.OpenFile(part, flags, 0o644)
	if err != nil {
		return err
	}
	err = c.fill(env, s, m, f)
	err = errors.Join(err, f.Close())
	switch {
	case errors.Is(err, api.ErrChanged), errors.Is(err, errDamaged):
		return errors.Join(err, os.Remove(part))
	case err != nil:
		return err // keep the partial file for the next run
	}
	return os.Rename(part, dst)
}

// partFile returns the name of an incomplete download. The hash in it prevents resuming with a
// different version of the file.
func partFile(dst, sum string) string {
	dir, name := filepath.Split(dst)
	const most = 200 // bytes; file systems allow at most 255
	return filepath.Join(dir, fmt.Sprintf("%s.%.8s.part", strings.ToValidUTF8(name[:min(len(name), most)], ""), sum))
}

// fill downloads the rest of the file and verifies all of it.
func (c GetCmd) fill(env *Env, s *session, m api.Media, f *os.File) error {
	h := sha256.New()
	from, err := io.Copy(h, readerUntil(env.ctx, f))
	if err != nil {
		return err
	}
	if from >= m.Size {
		return verify(m, h)
	}
	bar := env.bytesBar(m.Size, m.Name, c.JSON)
	defer bar.Clear()
	if _, err := s.Download(env.ctx, m.ID, io.MultiWriter(f, h), from, func(at, _ int64) { bar.Set64(at) }); err != nil {
		return err
	}
	return verify(m, h)
}

var errDamaged = errors.New("the download is damaged (SHA-256 mismatch): try again")

// verify compares the hash of the download with that of the item.
func verify(m api.Media, h hash.Hash) error {
	if m.SHA256 != "" && hex.EncodeToString(h.Sum(nil)) != m.SHA256 {
		return errDamaged
	}
	return nil
}
