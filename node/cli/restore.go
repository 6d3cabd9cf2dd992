package cli

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"golang.org/x/term"

	"malla/httpapi/cli"
	"malla/node"
)

// restoreCmd makes a new mesh from a backup.
type restoreCmd struct {
	File string `arg:"" help:"Backup file from malla backup, or - for standard input."`
	Keep string `name:"keep-unnamed" default:"7d" placeholder:"TIME" help:"How long returning nodes keep files that are not listed in the backup: 7d, 12h; 0 to not keep them."`
	Data string `required:"" env:"MALLA_DATA" placeholder:"DIR" help:"Data directory for the new mesh's first node. It must be empty or not exist."`
}

// Help is shown by malla restore --help.
func (restoreCmd) Help() string {
	return `Creates a new single-node mesh from a backup. Start that node; others join it with empty
data directories as usual. You cannot restore into a running mesh: stop it, or restore
as a separate mesh with a different secret. To get back a single file, use the trash, or
download it from a mesh that you restored elsewhere.

Accounts, libraries, trash, links and conversions are as they were; running conversions
start again. The nodes of the old mesh are not members of the new one.

A backup cannot record what was revoked later, so all sessions, tokens, app passwords,
invitations and password reset links are revoked: everyone has to log in again, and scripts
and apps need new tokens and passwords. Public links work as at backup time. The command
shows how many there are. Passwords, roles and locked accounts are restored from the backup.

The backup does not contain the mesh's secret.

 - To test a backup, use a new secret: without --secret-file or MALLA_SECRET the new mesh
   creates one in DIR/secret when it starts, which joining nodes need.
 - With the old secret, signed links continue to work, but the old mesh must be gone: if
   it has a leader, the new mesh stops when the two connect.
 - To replace a running mesh, run malla recover --yes --force on the new node.

A backup without --with-files lists the files but has no content. You can read them when
nodes with their chunks return: start those once with malla serve --rejoin --join ADDRESS
and the old secret. If no node has a file, upload it again: identical content repairs the
listed file.

    malla restore monday.tar --data /var/lib/malla
    malla restore monday.tar.zst --data /var/lib/malla          # compressed with zstd or gzip
    age -d monday.tar.zst.age | malla restore - --data /var/lib/malla`
}

// Run restores the backup and prints a summary.
func (c restoreCmd) Run(ctx context.Context) error {
	from := os.Stdin
	if c.File != "-" {
		f, err := os.Open(c.File)
		if err != nil {
			return err
		}
		defer f.Close()
		from = f
	} else if term.IsTerminal(int(from.Fd())) {
		return cli.Usage("-: pipe or redirect a backup to standard input")
	}
	keep, err := parseKeep(c.Keep)
	if err != nil {
		return err
	}
	p := cli.NewProgress(os.Stderr)
	done, err := node.Restore{
		From: bufio.NewReaderSize(from, 1<<20), Data: c.Data, Keep: keep, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
		Progress: p.Chunks,
	}.Run(ctx)
	p.End()
	if err != nil {
		return err
	}
	fmt.Printf("%s: single-node mesh restored from mesh %s as of %s; users: %s; files: %s, of which %s are complete on this node\n", c.Data, done.Header.Mesh,
		done.Header.At.Local().Format(time.DateTime), humanize.Comma(int64(done.Users)), humanize.Comma(int64(done.Blobs)), humanize.Comma(int64(done.Whole)))
	fmt.Println("Everyone has to log in again. Scripts need new tokens, and apps need new passwords.")
	if done.Links > 0 {
		fmt.Printf("Public links that work again, even if they were revoked after the backup: %s. Users can list theirs with malla links and revoke them with malla links end ID.\n",
			humanize.Comma(int64(done.Links)))
	}
	if done.Whole < done.Blobs {
		fmt.Println("The other files become available when nodes with their chunks return, or after you upload them again: see malla restore --help")
	}
	return nil
}
