package nodes

import (
	"fmt"
	"net/http"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
)

// backup sends a backup of the replicated state, with all files if ?files=true. If it fails midway,
// the connection is closed.
func (c call) backup() error {
	files := false
	switch text := c.Query("files"); text {
	case "", "false":
	case "true":
		files = true
	default:
		return state.InvalidField("files", "%q: must be true or false", text)
	}
	if c.Backup == nil {
		return state.Errorf(state.NotFound, "this node does not make backups")
	}
	h := c.W().Header()
	h.Set("Content-Type", "application/x-tar")
	h.Set("Content-Disposition",
		endpoint.ContentDisposition("attachment", fmt.Sprintf("malla-%s-%s.tar", c.Env.MeshID, c.Env.Now().UTC().Format("20060102-150405"))))
	h.Set("Cache-Control", "no-store")
	if c.R().Method == http.MethodHead {
		return nil
	}
	who, session := c.Caller().User, c.Caller().Session
	dst := c.PacedWriter(func(view *state.View) bool {
		u, ok := view.User(who.ID)
		return ok && u.Role == state.Admin && !c.Env.Sessions.Ended(view, who, session)
	})
	defer dst.Release()
	complete := false
	defer func() { c.auditBackup(files, complete) }()
	defer c.ReleaseView()()
	began := time.Now()
	log := c.Env.Logger.With("req", c.ID(), "user", who.Name, "files", files)
	log.Info("backup started")
	if err := c.Backup(c.R().Context(), transfer.WriteOnly(dst), files); err != nil {
		log.Warn("backup failed", "bytes", c.Sent(), "err", err)
		h.Del("Content-Disposition")
		return err
	}
	complete = true
	log.Info("backup finished", "bytes", c.Sent(), "took", time.Since(began))
	return nil
}

// The details of a complete backup in the audit log.
const (
	backupWithFiles    = "with files"
	backupWithoutFiles = "without files"
)

// backupInterval is the time after which a backup is overdue.
const backupInterval = 14 * 24 * time.Hour

// backupStatus reports the last complete backup.
func (c call) backupStatus() error {
	var status api.BackupStatus
	for d := range c.View().AuditEntriesOf(state.BackupDownloaded) {
		if d.What == backupWithFiles || d.What == backupWithoutFiles {
			status.LastAt, status.WithFiles = api.WireTime(d.At), d.What == backupWithFiles
		}
	}
	if due := c.Env.Now().Add(-backupInterval); status.LastAt.Before(due) {
		for u := range c.View().Accounts("") {
			status.Overdue = status.Overdue || u.CreatedAt.Before(due)
		}
	}
	return c.SendJSON(status)
}

// auditBackup records that a backup was downloaded, even partly.
func (c call) auditBackup(files, complete bool) {
	what := backupWithoutFiles
	if files {
		what = backupWithFiles
	}
	if !complete {
		what += ", incomplete"
	}
	if c.Sent() > 0 {
		c.Audit(state.BackupDownloaded, what)
	}
}
