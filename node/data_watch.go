package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs/retry"
)

const dataWatchEvery = 2 * time.Second

// watchData fails the node if its data directory turns into that of another node, as when a disk is
// mounted late. It would write its chunks there, under an ID that the mesh may have removed.
func (n *Node) watchData(ctx context.Context) error {
	for range retry.Ticks(ctx, dataWatchEvery) {
		if err := n.checkData(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (n *Node) checkData() error {
	text, _ := os.ReadFile(filepath.Join(n.cfg.Data, "node-id")) // the chunk store reports a failing disk
	if id := strings.TrimSpace(string(text)); len(id) == len(n.id) && id != string(n.id) {
		return fmt.Errorf("%s now holds the data of another node, probably because a disk was mounted there: start again to use that disk. "+
			"What this node has stored is hidden under the mount point: keep both until malla status finds nothing", n.cfg.Data)
	}
	return nil
}
