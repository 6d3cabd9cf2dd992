package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/httpapi/api"
	"malla/httpapi/backup"
	"malla/httpapi/cli/screen"
)

// BackupCmd creates or verifies a backup of the mesh.
type BackupCmd struct {
	Remote
	Out       string `short:"o" placeholder:"FILE" help:"Write to this file, or - for standard output."`
	WithFiles bool   `help:"Include the contents of all files, collected from all nodes."`
	Check     string `placeholder:"FILE" help:"Verify a backup file, or - for standard input. Needs no server."`
}

// Help is shown by --help.
func (BackupCmd) Help() string {
	return `Saves a snapshot of a running mesh: accounts, libraries, trash,
conversions, links. --with-files adds every file that the mesh stores. You need to
be an administrator; any node can write the backup.

The backup is a tar archive that ends with its checksum, so this command and --check
detect a truncated backup. FILE appears when the backup is complete. Only your
account can read it, because it contains password hashes, the names of all files and,
with --with-files, their content. Links and sessions are only included as hashes,
which give no access. The mesh secret is not included: keep a copy of that too.

The backup is neither encrypted nor compressed. If your shell writes the file, set
umask first, or others can read it. malla can verify and restore backups compressed
with zstd or gzip:

    malla backup -o monday.tar
    (umask 077; malla backup --with-files -o - | zstd > monday.tar.zst)
    malla backup --with-files -o - | zstd | age -r age1... > monday.tar.zst.age
    malla backup --check monday.tar.zst

Exit codes: 0 complete; 1 failed, or complete except for chunks that no node had.
To restore a backup, see malla restore --help.`
}

// Run creates or verifies the backup.
func (c BackupCmd) Run(env *Env) error {
	switch {
	case (c.Out == "") == (c.Check == ""):
		return Usage("specify either -o FILE or --check FILE")
	case c.Check != "" && c.WithFiles:
		return Usage("--with-files is for creating a backup, not for --check")
	case c.Check != "":
		return c.check(env)
	}
	if c.Out == "-" && isTerminal(env.Stdout) {
		return Usage("-o -: cannot write a backup to the terminal: redirect it to a file or pipe it to a program")
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	if s.Consistency == "" {
		s.Consistency = api.Strong // include every acknowledged change
	}
	body, err := s.Client.Backup(env.ctx, c.WithFiles)
	if err != nil {
		return err
	}
	defer body.Close()
	if c.Out == "-" {
		return c.read(env, body, env.Stdout)
	}
	return c.save(env, body)
}

// save writes the backup to a temporary file, and renames it once it is complete and synced.
func (c BackupCmd) save(env *Env, body io.Reader) error {
	dir := filepath.Dir(c.Out)
	f, err := os.CreateTemp(dir, "."+filepath.Base(c.Out)+"-*") // created with mode 0600
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // no effect after the rename
	buf := bufio.NewWriterSize(f, 1<<20)
	err = c.read(env, body, buf)
	if lacks := (*missingChunksError)(nil); err != nil && !errors.As(err, &lacks) {
		return errors.Join(err, f.Close())
	}
	if kept := errors.Join(buf.Flush(), f.Sync(), f.Close()); kept != nil {
		return kept
	}
	if kept := os.Rename(f.Name(), c.Out); kept != nil {
		return kept
	}
	return err
}

func (c BackupCmd) check(env *Env) error {
	if c.Check == "-" {
		return c.read(env, env.Stdin, io.Discard)
	}
	f, err := os.Open(c.Check)
	if err != nil {
		return err
	}
	defer f.Close()
	return c.read(env, f, io.Discard)
}

// missingChunksError is the error for a backup without some chunks, because no node has them.
type missingChunksError struct{ missing []blobs.Ref }

func (l *missingChunksError) Error() string {
	return fmt.Sprintf("the backup is complete except for %s that no node has, such as %s", screen.Count(len(l.missing), "chunk"), l.missing[0])
}

// read verifies a backup while copying it to w, and prints a summary.
func (c BackupCmd) read(env *Env, from io.Reader, w io.Writer) error {
	p := NewProgress(env.Stderr)
	var chunks, bytes int64
	h, end, err := backup.Read(io.TeeReader(from, w), backup.Visitor{Chunk: func(_ blobs.Ref, size int64, _ io.Reader) error {
		chunks++
		bytes += size
		p.Chunks(chunks, bytes)
		return nil
	}})
	p.End()
	if err != nil {
		return err
	}
	if c.JSON && c.Out != "-" {
		err = env.printJSON(map[string]any{"header": h, "trailer": end})
	} else {
		what := "no files"
		if h.Files {
			what = fmt.Sprintf("%s (%s)", screen.Count(end.Chunks, "chunk"), size(end.Bytes))
		}
		_, err = fmt.Fprintf(env.Stderr, "mesh %s at %s, state %d, by malla %s: %s; %s\n",
			h.Mesh, h.At.Local().Format(time.DateTime), h.Index, h.Version, what, completeness(end))
	}
	if err == nil && len(end.Missing) > 0 {
		err = &missingChunksError{end.Missing}
	}
	return err
}

// completeness says "verified" only if no file was left out.
func completeness(end backup.Trailer) string {
	switch {
	case len(end.Missing) > 0:
		return "readable, but incomplete"
	case end.External > 0:
		return fmt.Sprintf("readable, but without %s that only external folders have: back those up too", fileCount(end.External))
	}
	return "verified"
}
