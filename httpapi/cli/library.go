package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/screen"
	"malla/node/library"
)

// LsCmd lists the library.
type LsCmd struct {
	Remote
	Query string `arg:"" optional:"" help:"Search for these words in names and tags. A path lists that file, or that folder if it ends in /."`
	Kind  string `enum:"audio,video," default:"" help:"Show only audio or only video."`
	Whose string `enum:"mine,shared,all" default:"mine" help:"Choose which files to show: mine, shared (shared with you) or all."`
	Names bool   `short:"1" help:"Print one name, path or id per line, for use in other commands."`
}

// Help is shown by --help.
func (LsCmd) Help() string {
	return `Examples:

    malla ls
    malla ls holiday --kind video
    malla ls Films/
    malla ls --whose all
    malla ls --json | jq -r '.[] | select(.size > 1e9) | .id'`
}

// Run prints the list.
func (c LsCmd) Run(env *Env, s *session) error {
	if strings.HasSuffix(c.Query, "/") {
		return c.folder(env, s)
	}
	items, err := c.items(env, s)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(items)
	}
	known := fileref.Set{}
	if c.Query == "" && c.Kind == "" {
		known.AddItems(items) // all namesakes are among them
	} else {
		known = s.namesakes(env.ctx, items...)
	}
	if c.Names {
		for _, m := range items {
			fmt.Fprintln(env.Stdout, sanitize(known.Ref(m.ID)))
		}
		return nil
	}
	rows := [][]string{{"NAME", "KIND", "SIZE", "LENGTH", "ADDED"}}
	var total int64
	for _, m := range items {
		rows = append(rows, []string{known.Label(m.ID, m.Name), m.Kind, size(m.Size), formatDuration(m.Duration), formatTime(m.CreatedAt)})
		total += m.Size
	}
	if len(items) == 0 {
		fmt.Fprintln(env.Stderr, "No files found.")
		return nil
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}
	_, err = fmt.Fprintf(env.Stderr, "%s, %s\n", fileCount(len(items)), size(total))
	return err
}

// items returns the items at the path in the query, or else those that have its words.
func (c LsCmd) items(env *Env, s *session) ([]api.Media, error) {
	q := api.MediaQuery{Kind: c.Kind, Whose: c.Whose}
	if where, isPath := library.RefPath(c.Query); isPath {
		items, err := s.allItems(env.ctx, q, c.Query)
		items = slices.DeleteFunc(items, func(m api.Media) bool { return fileref.PathKey(m.Path) != fileref.PathKey(where) })
		if err != nil || len(items) > 0 {
			return items, err
		}
		if m, err := s.item(env.ctx, nil, c.Query); err == nil && c.Kind == "" && c.Whose != "shared" {
			return []api.Media{m}, nil // lists leave out files such as covers
		}
	}
	q.Query = c.Query
	return s.allItems(env.ctx, q)
}

// RmCmd deletes items.
type RmCmd struct {
	Remote
	Names []string `arg:"" help:"Names, paths or ids of files in your library. A path that ends in / is a folder."`
	Yes   bool     `short:"y" help:"Do not ask for confirmation."`
}

// Help is shown by --help.
func (RmCmd) Help() string {
	return `Moves files from your library to the trash, after confirmation. Links to them stop
working. malla trash restore brings them back until they expire. A mesh without a trash
(malla settings trash-keep=0) deletes them permanently.

    malla rm song.wav
    malla rm --yes *.tmp.mp3`
}

// Run deletes the items, continuing after errors.
func (c RmCmd) Run(env *Env, s *session) error {
	if !c.Yes {
		what := nameOrCount(c.Names)
		if yes, err := confirmDelete(env, false, "Delete "+what+"?"); err != nil || !yes {
			return err
		}
	}
	known, err := s.lookUp(env.ctx, c.Names...)
	if err != nil {
		return err
	}
	gone := []string{}
	var until time.Time // when the last one expires from the trash
	var errs []error
	for _, name := range c.Names {
		if strings.HasSuffix(name, "/") {
			if err := s.RemoveFolder(env.ctx, name); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", sanitize(name), err))
				continue
			}
			gone = append(gone, name)
			if !c.JSON {
				fmt.Fprintf(env.Stdout, "deleted %s\n", sanitize(name))
			}
			continue
		}
		id, err := s.idOf(env.ctx, known, name)
		var was api.Deleted
		if err == nil {
			was, err = s.Delete(env.ctx, id)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(name), err))
			continue
		}
		gone = append(gone, name)
		if strings.HasPrefix(was.ID, name) {
			name = was.Name
		}
		if !c.JSON {
			fmt.Fprintf(env.Stdout, "deleted %s\n", sanitize(name))
		}
		if !was.GoesAt.IsZero() {
			until = was.GoesAt
		}
	}
	if !c.JSON && !until.IsZero() {
		fmt.Fprintf(env.Stderr, "In the trash until %s. To undo, run: malla trash restore NAME\n", formatTime(until))
	}
	if c.JSON {
		errs = append(errs, env.printJSON(map[string][]string{"deleted": gone}))
	}
	return errors.Join(errs...)
}

// ShareCmd creates a public link to one file or folder.
type ShareCmd struct {
	Remote
	Name    string `arg:"" help:"Name, path or id of a file in your library, or a folder."`
	Minutes int    `short:"m" default:"60" help:"Minutes until the link expires, at most 10080 (a week)."`
	Page    bool   `help:"Print the URL of a page that plays the file."`
}

// Help is shown by --help.
func (ShareCmd) Help() string {
	return `Prints a link that lets anyone play and download the file, without an account,
until it expires. Also prints the URL of a page that plays it. A link to a folder has
the audio and video files that are in it and its subfolders now.

    malla share song.mp3
    malla share Tapes/Monday/
    malla share film.mp4 --page --minutes 1440 | xclip`
}

// Run creates the link and prints it.
func (c ShareCmd) Run(env *Env, s *session) error {
	ask, err := s.linkTo(env, c.Name)
	if err != nil {
		return err
	}
	shared, err := c.create(env, s, ask)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(shared)
	}
	link, beside := shared.URL, "\nPlayer page: "+shared.Page
	if c.Page {
		link, beside = shared.Page, ""
	}
	fmt.Fprintln(env.Stdout, link)
	_, err = fmt.Fprintf(env.Stderr, "The link expires in %s, at %s.%s\n", screen.Count(shared.ExpiresIn, "minute"), formatTime(shared.ExpiresAt), beside)
	s.warnIfLoopback(env, link)
	return err
}

// create creates the link. That of a folder has the same limits and result as that of a file.
func (c ShareCmd) create(env *Env, s *session, ask api.NewShare) (api.Shared, error) {
	if len(ask.Media) == 1 {
		return s.Share(env.ctx, ask.Media[0], c.Minutes)
	}
	minutes := min(max(c.Minutes, 1), int(state.MaxShareTime.Minutes()))
	ask.ExpiresAt = new(time.Now().Add(time.Duration(minutes) * time.Minute).Format(time.RFC3339))
	made, err := s.MakeShare(env.ctx, ask)
	return api.Shared{ID: made.ID, URL: made.URL, Page: made.Page, ExpiresIn: minutes, ExpiresAt: made.ExpiresAt, LinkAddresses: made.LinkAddresses}, err
}
