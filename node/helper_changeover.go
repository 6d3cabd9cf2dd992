package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/blobs/retry"
	"malla/cluster"
	"malla/cluster/joincode"
	"malla/cluster/transport"
	"malla/node/helper"
	"malla/node/helper/wire"
	"malla/node/joining"
)

// changeOverPatience is how long a convert-only member that was taken out of the log looks for a host.
const changeOverPatience = 30 * time.Second

// errChangedOver is the reason of the [ErrRestart] with which a member becomes a helper.
var errChangedOver = errors.New("this convert-only node no longer needs the log")

// changeOver returns [ErrRestart] instead of an [ErrRemoved] if the mesh has made this member a helper. Only the mesh's word
// for this very member counts, because the next start deletes its data.
func (n *Node) changeOver(ctx context.Context, removed error) error {
	if !errors.Is(removed, ErrRemoved) || n.secrets == nil || !n.cfg.ConvertOnly && !slices.Contains(n.cfg.Given, "convert-only") {
		return removed
	}
	if waiting, changes, err := readLeftovers(n.cfg.Data); len(waiting) > 0 || changes > 0 || err != nil {
		return removed
	}
	peers, err := cluster.ReadPeers(clusterDir(n.cfg.Data))
	addresses := urlsOf(union(n.cfg.Join, peers))
	if err != nil || len(addresses) == 0 {
		return removed
	}
	asking, err := helper.New(helper.Config{
		Key: n.key, Membership: helper.Membership{Addresses: addresses, Code: n.identity.Code}, Secret: new(n.secrets.Current()),
		Version: n.cfg.Version, Sockets: n.cfg.Sockets, Logger: n.log,
	})
	if err != nil {
		return removed
	}
	for began := time.Now(); ; {
		id, m, err := asking.Ask(ctx)
		switch {
		case err == nil && id == n.id:
			m.HasState = true
			return cmp.Or(m.Save(n.cfg.Data), cluster.Restart(errChangedOver))
		case err == nil, errors.Is(err, helper.ErrUnknown), errors.Is(err, wire.ErrNotUpgraded):
			return removed
		case time.Since(began) > changeOverPatience || !retry.Sleep(ctx, time.Second):
			return fmt.Errorf("this convert-only node cannot ask its mesh how to go on: %w", err)
		}
	}
}

// changeOverByCode is for a member that was off while the mesh made it a helper and got a new secret. Only a code can tell it
// then that a host is of its mesh.
func (n *Node) changeOverByCode(code joincode.Code) (*helper.Config, error) {
	dir := n.cfg.Data
	other := InvalidSetting(fmt.Errorf("--join: this code is for a convert-only node, but %s has the accounts and file names of a mesh: "+
		"pass another --data. If that node was removed, delete its directory; if it should only convert, start it with --convert-only", dir))
	identity, err := joining.Load(dir)
	if waiting, changes, unread := readLeftovers(dir); err != nil || unread != nil || !identity.ConvertOnly || len(waiting)+changes > 0 {
		return nil, other
	}
	own, err := os.ReadFile(filepath.Join(dir, "node-id"))
	key, unread := transport.LoadOrCreateKey(filepath.Join(dir, "node-key"))
	if err = cmp.Or(err, unread); err != nil {
		return nil, fmt.Errorf("--data %s: %w", dir, err)
	}
	cfg := joinByCode(helper.Membership{}, code)
	asking, err := helper.New(helper.Config{Key: key, Membership: cfg.Membership, Version: n.cfg.Version, Sockets: n.cfg.Sockets, Logger: n.cfg.Logger})
	if err != nil {
		return nil, err
	}
	id, m, err := asking.Ask(n.life.ctx)
	switch {
	case errors.Is(err, helper.ErrUnknown), err == nil && string(id) != strings.TrimSpace(string(own)):
		return nil, other
	case err != nil:
		return nil, fmt.Errorf("--join: %w", err)
	}
	m.HasState = true
	if err = m.Save(dir); err == nil {
		cfg.Membership, err = dropState(dir, m)
	}
	return cfg, err
}

// adviseChangeOver tells a convert-only member that finds no mesh about [Node.changeOverByCode].
func (n *Node) adviseChangeOver(ctx context.Context) error {
	if n.cfg.ConvertOnly && retry.Sleep(ctx, 20*time.Second) && n.Ready() != nil {
		n.log.Warn("this convert-only node cannot reach its mesh",
			"cure", "if the mesh was upgraded and got a new secret meanwhile, pass --join with a code from malla nodes invite --convert-only")
	}
	return nil
}

// dropState deletes what a helper has kept from its time as a member, except for its key, its name and the secret.
func dropState(dir string, m helper.Membership) (helper.Membership, error) {
	unlock, err := lockData(dir)
	if err == nil {
		err = unlock()
	}
	for _, name := range []string{"raft", "blobs", "cache", "streams", "uploads", "scratch", "folders", "intros", "jellyfin", "offline-changes", "node-id"} {
		if err == nil {
			err = os.RemoveAll(filepath.Join(dir, name))
		}
	}
	if err != nil {
		return m, fmt.Errorf("delete this convert-only node's copy of the state: %w", err)
	}
	m.HasState = false
	return m, m.Save(dir)
}
