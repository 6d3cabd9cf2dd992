package node

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"malla/cluster/transport"
	"malla/httpapi"
	"malla/node/joining"
)

// ShellToken returns a token that lets anyone who can read the mesh secret on a node's machine
// manage accounts without having one; see [httpapi.ShellToken]. It uses the secret in the data
// directory or, if there is none, the one in c. It changes nothing, and the node may be running.
func ShellToken(c Config) (string, error) {
	if _, err := os.Stat(filepath.Join(c.Data, "node-id")); errors.Is(err, os.ErrPermission) {
		return "", fmt.Errorf("--data %s: run this with sudo, or as the user of the node: %w", c.Data, err)
	} else if err != nil {
		return "", fmt.Errorf("--data %s: not the data directory of a node: %w", c.Data, err)
	}
	secret, err := transport.StoredSecret(c.Data)
	if errors.Is(err, os.ErrNotExist) {
		if c.Secret == "" && c.SecretFile == "" {
			return "", fmt.Errorf("--data %s: the mesh secret is missing: set MALLA_SECRET or MALLA_SECRET_FILE to the same value as for the node", c.Data)
		}
		secret, err = c.givenSecret()
	}
	if err != nil {
		return "", err
	}
	return httpapi.ShellToken(secret.TokenKey(), time.Now()), nil
}

// LocalURL returns the URL at which this machine reaches the node with the given data directory.
func LocalURL(data string) (string, error) {
	id, err := joining.Load(data)
	return origin(false, localAddress(cmp.Or(id.HTTP, Defaults().HTTP))), err
}
