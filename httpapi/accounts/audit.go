package accounts

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

const defaultAuditLimit = 100 // if the request has no limit

// listAudit returns the audit log, filtered by ?user=, ?kind= and ?since=.
func (c call) listAudit() error {
	limit, err := c.Limit()
	if err != nil {
		return err
	}
	after, err := library.SortKeyOf(c.Query("cursor"))
	if err != nil {
		return err
	}
	fits, err := c.auditFilter()
	if err != nil {
		return err
	}
	list, last := api.DeedList{Deeds: []api.Deed{}}, ""
	for x := range c.View().AuditLog(after) {
		if !fits(x.Thing) {
			continue
		}
		if len(list.Deeds) == cmp.Or(limit, defaultAuditLimit) {
			list.Next = library.CursorAt(last)
			break
		}
		d := x.Thing
		list.Deeds = append(list.Deeds, api.Deed{
			Kind:  string(d.Kind),
			At:    api.WireTime(d.At),
			User:  d.ByName,
			From:  d.From,
			To:    d.ToName,
			What:  d.What,
			Count: d.Count,
		})
		last = x.At
	}
	return c.SendJSON(list)
}

// auditFilter returns the filter for audit entries that the query describes.
func (c call) auditFilter() (func(*state.AuditEntry) bool, error) {
	kind, name := state.AuditAction(c.Query("kind")), c.Query("user")
	if kind != "" && !slices.Contains(state.AuditActions, kind) {
		return nil, state.InvalidField("kind", "%q: must be one of %s", state.Shorten(string(kind)), strings.Join(auditActions(), ", "))
	}
	var since time.Time
	if text := c.Query("since"); text != "" {
		var err error
		if since, err = time.Parse(time.RFC3339, text); err != nil {
			return nil, state.InvalidField("since", "must be a time such as 2027-01-31T18:00:00Z")
		}
	}
	id := state.UserID(name)
	if u, there := c.View().UserByName(name); there {
		id = u.ID
	}
	return func(d *state.AuditEntry) bool {
		return (kind == "" || d.Kind == kind) && !d.At.Before(since) &&
			(name == "" || d.By == id || d.To == id || strings.EqualFold(d.ByName, name) || strings.EqualFold(d.ToName, name))
	}, nil
}

func auditActions() []string {
	var names []string
	for _, k := range state.AuditActions {
		names = append(names, string(k))
	}
	return names
}
