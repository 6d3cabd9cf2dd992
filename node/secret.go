package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"malla/cluster/transport"
)

// givenSecret returns the secret from c.Secret or c.SecretFile, or the zero value.
func (c Config) givenSecret() (s transport.Secret, err error) {
	switch {
	case c.Secret != "":
		if s, err = transport.ParseSecret(c.Secret); err != nil {
			return s, InvalidSetting(fmt.Errorf("MALLA_SECRET: %w", err))
		}
	case c.SecretFile != "":
		if s, err = transport.LoadSecretFile(c.SecretFile); err != nil {
			return s, InvalidSetting(fmt.Errorf("--secret-file: %w", err))
		}
	}
	return s, nil
}

// findSecret returns the secret from the join code, the configuration or the data directory. Only a
// node that starts a new mesh creates one.
func (n *Node) findSecret() (transport.Secret, error) {
	s, err := n.cfg.givenSecret()
	if err != nil {
		return s, err
	}
	if code, ok := n.cfg.joinCode(); ok {
		return n.redeem(code, s)
	}
	if s != (transport.Secret{}) {
		return s, nil
	}
	stored := filepath.Join(n.cfg.Data, transport.SecretFile)
	if s, err = transport.LoadSecretFile(stored); errors.Is(err, os.ErrNotExist) {
		s, err = transport.StoredSecret(n.cfg.Data)
	}
	switch {
	case !errors.Is(err, os.ErrNotExist):
		return s, InvalidSetting(err)
	case n.past.Member && (n.past.HasPeers || n.remembered):
		return s, InvalidSetting(fmt.Errorf(
			"this node belongs to a mesh, but its secret is not in %s: set MALLA_SECRET or --secret-file as before, or pass --join with a code from malla nodes invite. "+
				"If no node has the secret any more, give all of them a new one from malla secret new", n.cfg.Data))
	case len(n.cfg.Join) > 0:
		return s, InvalidSetting(errors.New(
			"joining a mesh needs its secret: pass --join with a code from malla nodes invite instead of an address, or set MALLA_SECRET or --secret-file"))
	}
	return transport.LoadOrCreateSecret(stored)
}

// storeSecret brings the data directory up to date once the secret has proved to be the mesh's. A
// wrong one from the configuration must not replace the right one.
func (n *Node) storeSecret() error {
	if n.cfg.NoStoreSecret {
		return n.secrets.Unstore(n.cfg.SecretFile)
	}
	return n.secrets.Store()
}
