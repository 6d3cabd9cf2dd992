package uploads

import (
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs/upload"
	"malla/cluster/state"
)

func TestMaintainRemovesRecordsAtTheirTime(t *testing.T) {
	const day = 24 * time.Hour
	send := func(nd *node, bytes int) string {
		id := nd.create(100)
		time.Sleep(5 * time.Hour)
		nd.send(id, film, 0, bytes)
		nd.wantHere(id, bytes)
		return id
	}
	for _, row := range []struct {
		name  string
		start func(handler, leader *node) string
		kept  time.Duration
	}{
		{"a reservation stays for a day", func(handler, _ *node) string {
			id := upload.NewID()
			handler.mesh.must(state.BeginUpload{ID: id, Owner: "ana", Size: 100, At: time.Now()})
			return id
		}, day},
		{"an unfinished upload stays for a day, although its record lags", func(handler, _ *node) string {
			id := send(handler, 50)
			time.Sleep(50 * time.Second)
			handler.send(id, film, 50, 99)
			return id
		}, day},
		{"a complete one stays for 30 days", func(handler, _ *node) string { return send(handler, 100) }, 30 * day},
		{"it stays for a day after a long outage", func(handler, leader *node) string {
			id := send(handler, 100)
			time.Sleep(40 * day)
			leader.restart()
			return id
		}, day},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newMesh(t, 3, state.Level)
			handler, leader, follower := m.nodes[0], m.nodes[1], m.nodes[2]
			leader.noFFmpeg, follower.noFFmpeg, follower.cfg.Leads = true, true, func() bool { return false }
			id := row.start(handler, leader)
			handler.die()
			maintain := func(nd *node, when string, want bool) {
				nd.Maintain(t.Context(), 0)
				if _, got := m.state.View().Upload(id); got != want {
					t.Errorf("%s: %s: got a record %t, want %t", row.name, when, got, want)
				}
			}
			time.Sleep(row.kept)
			maintain(leader, "at the limit", true)
			time.Sleep(2 * time.Minute)
			maintain(follower, "on a follower", true)
			maintain(leader, "after the limit", false)
		})
	}
}

func TestForgetOutdatedGoesByTheNewestRecord(t *testing.T) {
	m := newMesh(t, 1, state.Level)
	nd := m.nodes[0]
	before := nd.View()
	id := nd.create(100)
	nd.send(id, film, 0, 50)
	nd.cut.Store(before)
	nd.forgetOutdated(t.Context(), id)
	nd.reconnect()
	nd.forgetOutdated(t.Context(), id)
	nd.wantHere(id, 50)
}
