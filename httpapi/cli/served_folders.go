package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
)

// FoldersCmd manages the folders that nodes serve from their own machines. It is for
// administrators.
type FoldersCmd struct {
	List   FoldersListCmd   `cmd:"" default:"withargs" help:"List served folders."`
	Add    FoldersAddCmd    `cmd:"" help:"Serve an existing folder on a node."`
	Scan   FoldersScanCmd   `cmd:"" help:"Scan folders for changes now."`
	Change FoldersChangeCmd `cmd:"" help:"Change the settings of a served folder."`
	Rm     FoldersRmCmd     `cmd:"" help:"Stop serving a folder. Its files are not deleted from the disk."`
}

// Help is shown by --help.
func (FoldersCmd) Help() string {
	return `A node can serve an existing folder without copying its files. It scans the folder every
hour, and sooner if the operating system reports changes. malla writes nothing to the
folder, unless you allow rules to replace its files.

    malla folders add /mnt/nas/music
    malla folders add /mnt/nas/films --as Films --copies 1
    malla folders
    malla folders scan
    malla folders change /mnt/nas/films --copies 2
    malla folders rm /mnt/nas/music

Before a folder with copies is removed, other nodes get all its files. If files have
no other copy, the command lists them and removes nothing, unless you add --force.`
}

// FoldersListCmd lists the served folders.
type FoldersListCmd struct{ AtNode }

// Run prints the list.
func (c FoldersListCmd) Run(env *Env, s *session) error {
	all, err := s.Sources(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(all)
	}
	if len(all) == 0 {
		fmt.Fprintln(env.Stderr, "No served folders. To add one, run: malla folders add DIR")
		return nil
	}
	rows := [][]string{{"FOLDER", "NODE", "LIBRARY", "FILES", "COPIES", "LAST SCAN", "STATE"}}
	for _, f := range all {
		rows = append(rows, []string{f.Dir, f.Node, f.Owner + "/" + f.As, strconv.Itoa(f.Files), strconv.Itoa(f.Copies), formatTime(f.LookedAt), stateOf(f)})
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}
	for _, f := range all {
		if len(f.Skipped) > 1 { // a single one is already shown in the state
			fmt.Fprintf(env.Stdout, "\nSkipped in %s:\n", sanitize(f.Dir))
			for _, x := range f.Skipped {
				fmt.Fprintf(env.Stdout, "  %s: %s\n", sanitize(x.Path), sanitize(x.Reason))
			}
		}
	}
	return nil
}

// stateOf describes the state of a served folder.
func stateOf(f api.Source) string {
	switch {
	case !f.AwayAt.IsZero():
		return strings.TrimSuffix("disconnected since "+formatTime(f.AwayAt)+": "+f.Problem, ": ")
	case f.ToRead > 0:
		return fmt.Sprintf("scanning: %d of %s read", f.Read, fileCount(f.ToRead))
	case f.Scanning, f.LookedAt.IsZero():
		return "scanning"
	}
	var all []string
	if f.Problem != "" {
		all = append(all, f.Problem)
	}
	if f.Unhashed > 0 {
		doing := map[bool]string{false: "hashing", true: "hashing is paused"}[f.HashingPaused]
		all = append(all, fmt.Sprintf("%s: %s left (%s)", doing, fileCount(f.Unhashed), size(f.UnhashedBytes)))
	}
	if f.Missing > 0 {
		all = append(all, fileCount(f.Missing)+" missing")
	}
	if f.AllowReplace {
		all = append(all, "rules may replace files")
	}
	if f.Follow && !f.AsksAt.IsZero() {
		all = append(all, "many files disappeared at once: if they were deleted, confirm with malla folders change --gone "+f.Dir)
	}
	if f.Trashed > 0 {
		all = append(all, fmt.Sprintf("%s moved to the trash on %s, 30 days after deletion from the folder", fileCount(f.Trashed), formatTime(f.TrashedAt)))
	}
	return cmp.Or(strings.Join(all, "; "), "ok")
}

// FoldersAddCmd adds a served folder.
type FoldersAddCmd struct {
	AtNode
	Dir    string `arg:"" help:"Path of the folder. Without --node, it is on this machine."`
	Node   string `placeholder:"NAME" help:"Node that has the folder. Default: the node you are connected to."`
	As     string `placeholder:"PATH" help:"Name of the folder in the library. Use / to put its contents at the top level."`
	Owner  string `placeholder:"USER" help:"Add the files to this user's library. Default: yours."`
	Copies int    `default:"0" help:"Number of extra copies on other nodes. With 0, the files exist only in the folder."`
	Follow bool   `help:"Move files to the trash when they have been missing for 30 days."`
}

// Run adds the folder. It fails if the node cannot read it, but the folder stays in the list: its
// disk may be connected later.
func (c FoldersAddCmd) Run(env *Env, s *session) error {
	ask := api.NewSource{Dir: c.Dir, Node: c.Node, Owner: c.Owner, Copies: c.Copies, Follow: c.Follow}
	if c.Node == "" {
		_, err := s.Sources(env.ctx)
		if err != nil {
			return err
		}
		if s.Answered() != s.server { // on another node, the path means another folder
			return WithCode(exit.Unavailable, fmt.Errorf("no answer from %s: start it, or name the node that has the folder with --node", s.server))
		}
		s.Client = s.At(s.server)
		if ask.Dir, err = filepath.Abs(c.Dir); err != nil {
			return err
		}
	}
	if c.As != "" {
		ask.As = &c.As
	}
	made, err := s.AddSource(env.ctx, ask)
	if err != nil {
		return err
	}
	made = s.awaitFirstScan(env.ctx, made)
	dir, node := sanitize(made.Dir), sanitize(made.Node)
	if !made.AwayAt.IsZero() {
		return fmt.Errorf("%s cannot read %s: %s\nThe folder is scanned as soon as it is available. If the path is wrong, run: malla folders rm %s",
			node, dir, sanitize(made.Problem), dir)
	}
	return c.print(env, made, "%s serves %s. Its files appear in %s's library as %s/\n", node, dir, sanitize(made.Owner), sanitize(made.As))
}

// firstScanWait is how long "folders add" waits for the node to open a new folder.
const firstScanWait = 5 * time.Second

// awaitFirstScan waits until the node reports progress, a result or an error for a new folder. It
// returns the latest state of the folder, also if the node stays silent.
func (s *session) awaitFirstScan(ctx context.Context, folder api.Source) api.Source {
	ctx, cancel := context.WithTimeout(ctx, firstScanWait)
	defer cancel()
	for folder.Scanning && folder.ToRead == 0 && retry.Sleep(ctx, 50*time.Millisecond) {
		all, _ := s.Sources(ctx) // the folder is added, so a failed request is only repeated
		if i := slices.IndexFunc(all, func(f api.Source) bool { return f.ID == folder.ID }); i >= 0 {
			folder = all[i]
		}
	}
	return folder
}

// FoldersScanCmd starts scans.
type FoldersScanCmd struct {
	AtNode
	Dir  string `arg:"" optional:"" help:"Folder, as malla folders lists it. Default: all."`
	Node string `placeholder:"NAME" help:"Scan only folders on this node."`
}

// Run starts the scans without waiting for them.
func (c FoldersScanCmd) Run(env *Env, s *session) error {
	all, err := s.sources(env, c.Dir, c.Node)
	if err != nil {
		return err
	}
	for i, f := range all {
		if all[i], err = s.ChangeSource(env.ctx, f.ID, api.SourceChange{Scan: true}); err != nil {
			return err
		}
	}
	return c.print(env, all, "The scan has started: run malla folders to see its progress\n")
}

// FoldersChangeCmd changes the settings of a served folder.
type FoldersChangeCmd struct {
	AtNode
	Dir      string `arg:"" help:"Folder, as malla folders lists it."`
	Node     string `placeholder:"NAME" help:"Node that has the folder, if several have one with this path."`
	Copies   *int   `help:"Number of extra copies on other nodes. With 0, the files exist only in the folder."`
	Follow   bool   `xor:"follow" help:"Move files to the trash when they have been missing for 30 days."`
	NoFollow bool   `xor:"follow" help:"Keep missing files in the library, marked as missing."`
	Gone     bool   `help:"Confirm that all missing files were deleted on purpose."`

	AllowReplace   bool `xor:"replace" help:"Let the owner's rules with --replace, also existing ones, replace files in the folder."`
	NoAllowReplace bool `xor:"replace" help:"Write nothing to the folder. This is the default."`
}

// Run applies the changes.
func (c FoldersChangeCmd) Run(env *Env, s *session) error {
	ask := api.SourceChange{Copies: c.Copies, Gone: c.Gone}
	if c.Follow || c.NoFollow {
		ask.Follow = &c.Follow
	}
	if c.AllowReplace || c.NoAllowReplace {
		ask.AllowReplace = &c.AllowReplace
	}
	if ask == (api.SourceChange{}) {
		return Usage("specify what to change: --copies, --follow, --no-follow, --allow-replace, --no-allow-replace or --gone")
	}
	f, err := s.source(env, c.Dir, c.Node)
	if err != nil {
		return err
	}
	changed, err := s.ChangeSource(env.ctx, f.ID, ask)
	if err != nil {
		return err
	}
	replacing := ""
	if changed.AllowReplace {
		replacing = ", " + sanitize(changed.Owner) + "'s rules may replace files"
	} else if c.NoAllowReplace {
		replacing = ", no files are replaced"
	}
	return c.print(env, changed, "%s: %s, %s%s\n", sanitize(changed.Dir), copies(changed.Copies),
		map[bool]string{true: "deleted files move to the trash after 30 days", false: "deleted files stay listed as missing"}[changed.Follow], replacing)
}

// copies formats a number of copies.
func copies(n int) string {
	switch n {
	case 0:
		return "no copies"
	case 1:
		return "one copy"
	}
	return fmt.Sprintf("%d copies", n)
}

// sources returns the served folders that match a path or ID and a node, or an error if there are
// none. An empty string matches all.
func (s *session) sources(env *Env, dir, node string) ([]api.Source, error) {
	all, err := s.Sources(env.ctx)
	all = slices.DeleteFunc(all, func(f api.Source) bool {
		return dir != "" && f.Dir != dir && f.ID != dir || node != "" && f.Node != node
	})
	switch {
	case err != nil || len(all) > 0:
		return all, err
	case dir == "":
		return nil, errors.New("there is no such folder: run malla folders to list them")
	}
	return nil, fmt.Errorf("%s: no node serves this folder: run malla folders to list them", sanitize(dir))
}

// source returns the only served folder that matches dir. node may be empty.
func (s *session) source(env *Env, dir, node string) (api.Source, error) {
	if dir == "" {
		return api.Source{}, Usage("no folder specified: run malla folders to list them")
	}
	found, err := s.sources(env, dir, node)
	if err != nil {
		return api.Source{}, err
	}
	if len(found) == 1 {
		return found[0], nil
	}
	var nodes []string
	for _, f := range found {
		nodes = append(nodes, f.Node)
	}
	return api.Source{}, Usage("%s: several nodes have this folder (%s): choose one with --node", sanitize(dir), sanitize(strings.Join(nodes, ", ")))
}

// FoldersRmCmd stops serving folders.
type FoldersRmCmd struct {
	AtNode
	Dirs  []string `arg:"" name:"dir" help:"Folders, as malla folders lists them."`
	Node  string   `placeholder:"NAME" help:"Node that has the folder, if several have one with this path."`
	Force bool     `help:"Remove the folder immediately, even if files have no other copy. They are removed from the library, with their tags, playlists and links."`
}

// Run removes the folders, continuing after errors.
func (c FoldersRmCmd) Run(env *Env, s *session) error {
	var errs []error
	for _, dir := range c.Dirs {
		text, err := c.remove(env, s, dir)
		if err != nil {
			errs = append(errs, err)
		} else if !c.JSON {
			fmt.Fprintln(env.Stdout, text)
		}
	}
	return errors.Join(errs...)
}

func (c FoldersRmCmd) remove(env *Env, s *session, dir string) (done string, err error) {
	f, err := s.source(env, dir, c.Node)
	if err != nil {
		return "", err
	}
	done = sanitize(f.Dir) + " is removed: you can disconnect its disk"
	if c.Force {
		if left, err := s.Uncopied(env.ctx, f.ID); err == nil && left.Copying > 0 {
			done = fmt.Sprintf("%s is removed. Keep its disk connected until other nodes have copied %s", sanitize(f.Dir), fileCount(left.Copying))
		}
		return done, s.RemoveSource(env.ctx, f.ID)
	}
	left, err := s.waitCopied(env, f, c.JSON)
	if err != nil {
		return "", err
	}
	if left.Files > 0 {
		return "", fmt.Errorf("%s\nnothing was removed: use --force to remove the folder anyway", lossOf(f, left))
	}
	return done, s.RemoveCopiedSource(env.ctx, f.ID)
}

// waitCopied waits until other nodes have copied the files of a folder, showing progress. It
// returns the files that will not be copied.
func (s *session) waitCopied(env *Env, f api.Source, quiet bool) (api.Uncopied, error) {
	bar := console.Output{Stderr: env.Stderr, JSON: quiet}.PercentBar(f.Dir)
	defer bar.Clear()
	most := int64(1)
	return s.WaitCopied(env.ctx, f.ID, func(left api.Uncopied) {
		if left.Copying > 0 {
			most = max(most, left.CopyingBytes)
			bar.Describe(sanitize(fmt.Sprintf("%s: other nodes are copying %s, %s left", f.Dir, fileCount(left.Copying), size(left.CopyingBytes))))
			bar.Set(int(100 - 100*left.CopyingBytes/most))
		}
	})
}

// lossOf lists the files that would be lost by removing a folder.
func lossOf(f api.Source, left api.Uncopied) string {
	text := fmt.Sprintf("%s in %s on %s would be lost, since no other node has a copy:", fileCount(left.Files), sanitize(f.Dir), sanitize(f.Node))
	for _, path := range left.Paths {
		text += "\n    " + sanitize(path)
	}
	if more := left.Files - len(left.Paths); more > 0 {
		text += fmt.Sprintf("\n    and %d more", more)
	}
	if left.Why != "" {
		return text + "\nother nodes cannot copy them now: " + sanitize(left.Why)
	}
	text += "\nthey would be removed from the library, with their tags, playlists and links; the files on the disk are not deleted"
	if f.Copies > 0 {
		return text + "\nto keep them, first make them readable again: malla folders shows what is wrong"
	}
	return text + "\nto keep them, first run: malla folders change " + sanitize(f.Dir) + " --copies 1"
}
