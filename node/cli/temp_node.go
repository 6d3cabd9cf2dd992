package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli"
	"malla/node"
	"malla/node/input/localfiles"
)

// StartTempNode starts a node in this process that only this machine can reach. Its data is in the
// user's cache under key, so that the same command finds its finished segments again.
func StartTempNode(ctx context.Context, key string) (cli.TempNode, error) {
	return startTempNode(ctx, key, false, "")
}

// InvitingNodeOf returns a function like [StartTempNode], whose node convert-only nodes on other machines can join. They see its version.
func InvitingNodeOf(version string) func(context.Context, string) (cli.TempNode, error) {
	return func(ctx context.Context, key string) (cli.TempNode, error) {
		return startTempNode(ctx, key, true, version)
	}
}

func startTempNode(ctx context.Context, key string, invites bool, version string) (cli.TempNode, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return cli.TempNode{}, err
	}
	dir := filepath.Join(cache, "malla", "transcode", key)
	removeExpiredNodes(filepath.Dir(dir))
	lock, err := lockTempNode(dir)
	if err != nil {
		return cli.TempNode{}, err
	}
	cfg := tempNodeConfig(filepath.Join(dir, "data"))
	if invites {
		cfg.Version = version
		cfg.Invite, cfg.NoDiscovery = filepath.Join(cache, "malla", "invited.json"), os.Getenv("MALLA_NO_DISCOVERY") != ""
	}
	_, missing := os.Stat(cfg.Data)
	n, err := node.New(cfg)
	if err != nil {
		return cli.TempNode{}, errors.Join(fmt.Errorf("%w; to start over, remove %s", err, dir), lock.Close())
	}
	stop := func(keep bool) error {
		defer lock.Close()
		if keep {
			return n.Close()
		}
		n.Kill()
		return removeTempNode(dir)
	}
	token, err := startAndSignIn(ctx, n, cfg.Data)
	if err != nil {
		return cli.TempNode{}, errors.Join(err, stop(true))
	}
	started := cli.TempNode{URL: n.URL(), Token: token, Resumed: missing == nil, Stop: stop}
	if canLink(dir) {
		started.Files = localFiles{n.LocalFiles()}
	}
	if invites {
		cfg.Version = version
		code, err := n.InvitationCode(ctx)
		if err != nil {
			return cli.TempNode{}, errors.Join(err, stop(true))
		}
		started.Code = code.Text()
	}
	return started, nil
}

// canLink reports whether symbolic links can be made in dir. Windows allows few users that, and without them a node
// cannot read a source in place.
func canLink(dir string) bool {
	link := filepath.Join(dir, "link")
	os.Remove(link) // of a command that was killed
	defer os.Remove(link)
	return os.Symlink(dir, link) == nil
}

// removeTempNode removes all that a stopped node has written.
func removeTempNode(dir string) error {
	localfiles.RemoveResults(tempNodeConfig(filepath.Join(dir, "data")).LocalFiles)
	return os.RemoveAll(dir)
}

// localFiles implements [cli.LocalFiles].
type localFiles struct{ *localfiles.Files }

func (f localFiles) Add(ctx context.Context, source, destination string) (string, bool, error) {
	id, known, err := f.Files.Add(ctx, source, destination)
	return string(id), known, err
}

func (f localFiles) Path(result string) string { return f.Files.Path(state.MediaID(result)) }

func tempNodeConfig(data string) node.Config {
	const anyPort = "127.0.0.1:0"
	cfg := node.Defaults()
	cfg.Data, cfg.HTTP, cfg.Gossip, cfg.Peer, cfg.Advertise, cfg.DLNA = data, anyPort, anyPort, anyPort, "127.0.0.1", node.NoTelevisions
	cfg.Copies, cfg.Reserve, cfg.ScrubEvery, cfg.Signup, cfg.Timing.Network = 1, 256<<20, -1, "closed", "local"
	cfg.Logger, cfg.LocalFiles = slog.New(slog.DiscardHandler), filepath.Join(data, "local")
	if slots, err := strconv.Atoi(os.Getenv("MALLA_CARD_SLOTS")); err == nil {
		cfg.CardSlots = cmp.Or(slots, -1)
	}
	return cfg
}

// startAndSignIn returns a token for the node's only account, whose password follows from its secret.
func startAndSignIn(ctx context.Context, n *node.Node, data string) (string, error) {
	if err := n.Start(); err != nil {
		return "", err
	}
	for tick, late := time.Tick(5*time.Millisecond), time.After(time.Minute); n.Ready() != nil; {
		select {
		case <-tick:
		case <-late:
			return "", fmt.Errorf("it did not become ready: %v", n.Ready())
		case err := <-n.Failed():
			return "", err
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	if n.Self().NoFFmpeg {
		return "", errors.New("FFmpeg is not installed: install it, or log in to a mesh")
	}
	secret, err := os.ReadFile(filepath.Join(data, "secret"))
	if err != nil {
		return "", err
	}
	client, password := &api.Client{Base: n.URL()}, fmt.Sprintf("%x", sha256.Sum256(secret))
	if link, wanted := n.SetupURL(); wanted {
		_, token, _ := strings.Cut(link, "#setup=")
		_, err = client.Setup(ctx, token, "transcode", password)
	} else {
		_, err = client.Login(ctx, "transcode", password)
	}
	if err != nil {
		return "", err
	}
	_ = client.RemoveToken(ctx, "command")                                                                    // of an earlier run, if there was one
	lasting, err := client.AddToken(ctx, api.NewScriptToken{Name: "command", Scopes: []string{"everything"}}) // a session ends after a week
	return lasting.Token, err
}

// lockTempNode creates the folder of a temporary node, and keeps other commands out of it.
func lockTempNode(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := files.OpenFile(filepath.Join(dir, "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if files.Lock(lock) != nil {
		return nil, errors.Join(errors.New("this command is running already"), lock.Close())
	}
	return lock, nil
}

// removeExpiredNodes removes the data of commands that were never resumed.
func removeExpiredNodes(root string) {
	entries, _ := os.ReadDir(root)
	for _, e := range entries {
		dir, recent := filepath.Join(root, e.Name()), false
		filepath.Walk(dir, func(_ string, info os.FileInfo, err error) error {
			if recent = err != nil || time.Since(info.ModTime()) < state.TempFileRetention; recent {
				return filepath.SkipAll
			}
			return nil
		})
		if recent {
			continue
		}
		if lock, err := lockTempNode(dir); err == nil {
			removeTempNode(dir)
			lock.Close()
		}
	}
}
