package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"malla/httpapi/api"
)

// AuditCmd shows the audit log. It is for administrators.
type AuditCmd struct {
	AtNode
	User  string `arg:"" optional:"" help:"Show only entries by or about this user."`
	Kind  string `placeholder:"KIND" help:"Show only this kind of event, such as role_changed or sign_in_failed (the EVENT column, with _ for spaces)."`
	Since string `default:"7d" help:"Show entries since this time: 7d, 12h, or a date such as 2027-01-31."`
	Limit int    `default:"100" help:"Maximum number of entries."`
}

// Help is shown by --help.
func (AuditCmd) Help() string {
	return `Lists security events, newest first: failed logins, locked
accounts, changed roles and passwords, password links, invitations, tokens, items
shared with others, deleted accounts, settings, removed nodes, backups. The mesh
keeps them for 90 days.

    malla audit
    malla audit bob --since 30d
    malla audit --kind sign_in_failed
    malla audit --json --since 90d --limit 1000`
}

// Run prints the matching audit entries.
func (c AuditCmd) Run(env *Env) error {
	since, err := parseSince(c.Since, time.Now())
	if err != nil {
		return err
	}
	if c.Limit < 1 {
		return Usage("--limit %d: must be 1 or more", c.Limit)
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	deeds, err := s.Audit(env.ctx, api.AuditQuery{User: c.User, Kind: strings.ReplaceAll(c.Kind, " ", "_"), Since: since, Limit: c.Limit})
	if err != nil {
		return err
	}
	rows := [][]string{{"TIME", "EVENT", "USER", "TARGET", "ADDRESS", "DETAILS"}}
	for _, d := range deeds {
		details := d.What
		if d.Count > 1 {
			details = strings.TrimSuffix(fmt.Sprintf("%d times, %s", d.Count, d.What), ", ")
		}
		rows = append(rows, []string{d.At.Local().Format("2006-01-02 15:04"), strings.ReplaceAll(d.Kind, "_", " "), d.User, d.To, d.From, details})
	}
	return c.printList(env, deeds, rows, "Nothing.")
}

// parseSince parses a date, or a duration before now.
func parseSince(text string, now time.Time) (time.Time, error) {
	if day, err := time.ParseInLocation(time.DateOnly, text, time.Local); err == nil {
		return day, nil
	}
	ago, err := ParseDuration(cmp.Or(text, "90d"))
	if err != nil || ago < 0 {
		return time.Time{}, Usage("--since %s: expected a duration such as 7d or 12h, or a date such as 2027-01-31", text)
	}
	return now.Add(-ago), nil
}
