package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
)

// TrashCmd shows and changes the trash.
type TrashCmd struct {
	List    TrashListCmd    `cmd:"" default:"withargs" help:"List the files in the trash."`
	Restore TrashRestoreCmd `cmd:"" help:"Restore files to your library."`
	Rm      TrashRmCmd      `cmd:"" help:"Delete files in the trash permanently."`
	Empty   TrashEmptyCmd   `cmd:"" help:"Delete everything in the trash permanently."`
}

// Help is shown by --help.
func (TrashCmd) Help() string {
	return `Files that you delete with malla rm stay in the trash for a week, then the mesh deletes
them permanently. malla settings trash-keep=14d changes the time; 0 turns the trash off.

    malla trash
    malla trash restore song.mp3
    malla trash empty`
}

// TrashListCmd lists the trash.
type TrashListCmd struct{ Remote }

// Run prints the list.
func (c TrashListCmd) Run(env *Env) error {
	_, list, err := c.inTrash(env, 0)
	if err != nil {
		return err
	}
	defer printHeld(env, list)
	known := indexTrash(list).known
	rows := [][]string{{"NAME", "SIZE", "DELETED", "EXPIRES", "ID"}}
	for _, m := range list.Items {
		goes := formatTime(m.GoesAt)
		if m.Held {
			goes = "held"
		}
		rows = append(rows, []string{known.Label(m.ID, cmp.Or(m.Path, m.Name)), size(m.Size), formatTime(m.DeletedAt), goes, m.ID})
	}
	return c.printList(env, list.Items, rows, "The trash is empty.")
}

// printHeld asks the user to decide about the held files in the trash, if there are any.
func printHeld(env *Env, list api.TrashList) {
	if list.Held > 0 {
		fmt.Fprintf(env.Stderr, `A rule has replaced %s, and may have made the sound worse. The originals are held in the trash until you decide.
List them with malla trash. Then run malla trash restore NAME to get one back, or malla trash rm NAME to delete it.
`, fileCount(list.Held))
	}
}

// remindOfHeld is like [printHeld] for commands that do not read the trash.
func (s *session) remindOfHeld(env *Env) {
	list, _ := s.Trash(env.ctx, api.TrashQuery{Limit: 1}) // a token may not be allowed to ask
	printHeld(env, list)
}

// inTrash signs in and fetches up to limit items of the trash; 0 means all.
func (c Remote) inTrash(env *Env, limit int) (*session, api.TrashList, error) {
	s, err := c.signedIn(env)
	if err != nil {
		return nil, api.TrashList{}, err
	}
	list, err := s.Trash(env.ctx, api.TrashQuery{Limit: limit})
	return s, list, err
}

// A trashIndex finds the files in the trash.
type trashIndex struct {
	known fileref.Set
	byID  map[string]api.Trashed
}

func indexTrash(list api.TrashList) trashIndex {
	t := trashIndex{fileref.Set{}, map[string]api.Trashed{}}
	for _, m := range list.Items {
		t.known.Add(fileref.Of(m.Media))
		t.byID[m.ID] = m
	}
	return t
}

// find returns the only file with that ID, ID prefix, name or former path.
func (t trashIndex) find(ref string) (api.Trashed, error) {
	found := t.known.Find(ref)
	switch len(found) {
	case 0:
		return api.Trashed{}, WithCode(exit.NotFound, fmt.Errorf("%s: there is no such file in the trash", sanitize(ref)))
	case 1:
		return t.byID[found[0].ID], nil
	}
	var ids []string
	for _, f := range found {
		ids = append(ids, fmt.Sprintf("%s (%s, deleted %s)", f.ID, cmp.Or(f.Path, f.Name), formatTime(t.byID[f.ID].DeletedAt)))
	}
	return api.Trashed{},
		Usage("%s: %s with that name or id are in the trash: use one of these full ids: %s", sanitize(ref), fileCount(len(found)), strings.Join(ids, ", "))
}

// eachTrashed calls do for each named item, continuing after errors.
func eachTrashed(list api.TrashList, names []string, do func(api.Trashed) error) []error {
	var errs []error
	trash := indexTrash(list)
	for _, ref := range names {
		m, err := trash.find(ref)
		if err == nil {
			if err = do(m); err != nil {
				err = fmt.Errorf("%s: %w", sanitize(ref), err)
			}
		}
		if err != nil {
			errs = append(errs, err)
		}
	}
	return errs
}

// TrashRestoreCmd restores items from the trash.
type TrashRestoreCmd struct {
	Remote
	Names []string `arg:"" help:"Names, paths or ids of files in the trash."`
}

// Help is shown by --help.
func (TrashRestoreCmd) Help() string {
	return `Restores files to your library. Links to them work again if they have not expired.
If another file now has the same name, a number is added to the restored file. The command
prints the new name.

    malla trash restore song.mp3`
}

// Run restores the items, continuing after errors.
func (c TrashRestoreCmd) Run(env *Env) error {
	s, list, err := c.inTrash(env, 0)
	if err != nil {
		return err
	}
	back := []api.Media{}
	errs := eachTrashed(list, c.Names, func(m api.Trashed) error {
		done, err := s.Restore(env.ctx, m.ID)
		if err != nil {
			return err
		}
		back = append(back, done.Item)
		if !c.JSON {
			fmt.Fprintf(env.Stdout, "restored %s\n", sanitize(s.namesakes(env.ctx, done.Item).Label(done.ID, done.Name)))
		}
		return nil
	})
	if c.JSON {
		errs = append(errs, env.printJSON(back))
	}
	return errors.Join(errs...)
}

// TrashRmCmd deletes items permanently.
type TrashRmCmd struct {
	Remote
	Names []string `arg:"" help:"Names, paths or ids of files in the trash."`
	Yes   bool     `short:"y" help:"Do not ask for confirmation."`
}

// Run deletes the items, continuing after errors.
func (c TrashRmCmd) Run(env *Env) error {
	s, list, err := c.inTrash(env, 0)
	if err != nil {
		return err
	}
	what := nameOrCount(c.Names)
	if yes, err := confirmDelete(env, c.Yes, "Delete "+what+" permanently?"); err != nil || !yes {
		return err
	}
	gone := []string{}
	errs := eachTrashed(list, c.Names, func(m api.Trashed) error {
		if err := s.Purge(env.ctx, m.ID); err != nil {
			return err
		}
		gone = append(gone, m.Name)
		if !c.JSON {
			fmt.Fprintf(env.Stdout, "deleted %s permanently\n", sanitize(m.Name))
		}
		return nil
	})
	if c.JSON {
		errs = append(errs, env.printJSON(map[string][]string{"deleted": gone}))
	}
	return errors.Join(errs...)
}

// TrashEmptyCmd empties the trash.
type TrashEmptyCmd struct {
	Remote
	Yes bool `short:"y" help:"Do not ask for confirmation."`
}

// Run deletes everything that was in the trash when it asked for confirmation.
func (c TrashEmptyCmd) Run(env *Env) error {
	s, list, err := c.inTrash(env, 1)
	if err != nil {
		return err
	}
	defer printHeld(env, list)
	n := list.Total - list.Held
	if n > 0 {
		if yes, err := confirmDelete(env, c.Yes, fmt.Sprintf("Delete %s in the trash permanently?", fileCount(n))); err != nil || !yes {
			return err
		}
		if n, err = s.EmptyTrash(env.ctx, list.Index); err != nil {
			return err
		}
	}
	return c.print(env, map[string]int{"deleted": n}, "deleted %s permanently\n", fileCount(n))
}

// confirmDelete asks for confirmation of a destructive action, unless yes is set.
func confirmDelete(env *Env, yes bool, question string) (bool, error) {
	if yes {
		return true, nil
	}
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	yes, err := in.confirm(question)
	if err == nil && !yes {
		fmt.Fprintln(env.Stderr, "Nothing was deleted.")
	}
	return yes, err
}
