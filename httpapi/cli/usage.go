package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
)

// UsageCmd shows the user's usage and limits.
type UsageCmd struct {
	Remote
	DeleteTemporary bool `help:"First delete your temporary files: those of malla transcode, and those dropped on the Convert page."`
}

// Help is shown by --help.
func (UsageCmd) Help() string {
	return `Shows your usage, your limits and what is left. Storage includes the trash and
unfinished uploads.`
}

// Run prints the usage.
func (c UsageCmd) Run(env *Env, s *session) error {
	temporary, err := c.temporaryBytes(env, s)
	if err != nil && c.DeleteTemporary { // older nodes have no temporary files
		return err
	}
	u, err := s.Usage(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(u)
	}
	number := func(n int64) string { return strconv.FormatInt(n, 10) }
	rows := [][]string{{"RESOURCE", "USED", "LIMIT", "LEFT"}}
	for _, row := range []struct {
		what string
		held api.Held
		text func(int64) string
	}{{"storage", u.Bytes, console.Size}, {"unfinished uploads", u.Uploads, number}, {"conversions", u.Jobs, number}, {"public links", u.Shares, number}} {
		cells := []string{row.what, row.text(row.held.Used), unlimited, ""}
		if row.held.Limit != nil {
			cells[2], cells[3] = row.text(*row.held.Limit), row.text(*row.held.Left)
		}
		rows = append(rows, cells)
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}
	if u.Trash > 0 {
		fmt.Fprintf(env.Stdout, "\nThis includes %s in the trash. To free it, run: malla trash empty\n", size(u.Trash))
	}
	if temporary > 0 {
		fmt.Fprintf(env.Stdout, "\nThis includes %s of temporary files. To free it, run: malla usage --delete-temporary\n", size(temporary))
	}
	return nil
}

// temporaryBytes returns the size of the user's temporary files, or deletes them if asked to.
func (c UsageCmd) temporaryBytes(env *Env, s *session) (sum int64, err error) {
	all, err := s.TempFiles(env.ctx)
	for _, f := range all {
		if !c.DeleteTemporary {
			sum += f.Size
		} else if err := s.DeleteTempFile(env.ctx, f.ID); err != nil && api.StatusOf(err) != http.StatusNotFound {
			return 0, err
		}
	}
	return sum, err
}

// UsersLimitCmd changes the limits of one user.
type UsersLimitCmd struct {
	AtNode
	Name   string   `arg:"" help:"Name of the user."`
	Limits []string `arg:"" placeholder:"WHAT=VALUE" help:"Limits to set. WHAT is bytes, uploads, jobs, shares or requests. VALUE is a number, a size, none (unlimited) or usual (the default)."`
}

// Help is shown by --help.
func (UsersLimitCmd) Help() string {
	return `Overrides the default limits from malla settings for one user:

    malla users limit bob bytes=200GB jobs=none
    malla users limit bob bytes=usual`
}

// Run changes the limits.
func (c UsersLimitCmd) Run(env *Env) error {
	limits := map[string]any{}
	for _, one := range c.Limits {
		what, value, _ := strings.Cut(one, "=")
		limit, known := findSetting("limit-" + what)
		if !known {
			return Usage("%q: expected bytes=, uploads=, jobs=, shares= or requests=", one)
		}
		switch value {
		case "usual":
			limits[what] = nil
		case unlimited:
			limits[what] = -1
		default:
			read, err := limit.parse(value)
			if err != nil {
				return err
			}
			limits[what] = read
		}
	}
	text, err := json.Marshal(limits)
	if err != nil {
		return err
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	who, err := s.ChangeUser(env.ctx, c.Name, api.AccountChange{Limits: text})
	if err != nil {
		return err
	}
	return c.print(env, who, "%s has new limits\n", sanitize(who.Username))
}

// UsersFreeCmd empties a user's trash.
type UsersFreeCmd struct {
	AtNode
	Name string `arg:"" help:"Name of the user."`
}

// Run empties the trash.
func (c UsersFreeCmd) Run(env *Env, s *session) error {
	gone, err := s.FreeTrash(env.ctx, c.Name)
	if err != nil {
		return err
	}
	return c.print(env, gone, "deleted %s permanently\n", fileCount(gone.Deleted))
}
