package httpapi

import (
	"log/slog"

	"malla/cluster/state"
	"malla/httpapi/audit"
	"malla/httpapi/auth"
)

// withAudit wraps cmd with its audit entries, so that both are committed together. After the commit,
// tell writes the entries to this node's log.
func (c *call) withAudit(cmd state.Command) (_ state.Command, tell func()) {
	deeds := audit.Entries(c.view, cmd)
	if len(deeds) == 0 {
		return cmd, func() {}
	}
	before := c.view
	for i := range deeds {
		deeds[i] = c.withActor(deeds[i])
	}
	if before.Level() >= state.AuditLevel {
		cmd = state.Recorded{Deeds: deeds, Command: cmd}
	}
	return cmd, func() {
		for _, d := range deeds {
			c.api.notes.Log(before, d, slog.String("req", c.w.id))
		}
	}
}

// withActor adds the actor, time and origin to an audit entry. For a sign-up or a password reset, the
// actor is the account itself.
func (c *call) withActor(d state.AuditEntry) state.AuditEntry {
	d.At, d.From = c.api.cfg.Now().UTC(), c.Network()
	switch {
	case c.caller.Session.Scope == auth.Shell:
		d.From = "shell of a node, " + d.From
	case c.caller.SignedIn():
		d.By = c.UserID()
	case d.Kind == state.AccountCreated || d.Kind == state.PasswordChanged:
		d.By = d.To
	}
	return d
}

// Audit records an action of the caller that is not a command. It is committed a few seconds later.
func (c *call) Audit(kind state.AuditAction, what string) {
	d := c.withActor(state.AuditEntry{Kind: kind, What: what})
	c.api.notes.Log(c.view, d, slog.String("req", c.w.id))
	c.api.notes.Deed(d)
}
