package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/httpapi/backup"
)

// backup writes the current state to w. If files is set, it also writes all referenced chunks, from
// whichever nodes have them. Chunks that no node can provide are listed in the backup as missing.
func (n *Node) backup(ctx context.Context, w io.Writer, files bool) error {
	if files {
		n.awaitHashes(ctx)
		defer n.replica.Hold(ctx)()
	}
	view := n.state.View() // after the hold, so that nothing it references is deleted
	b, err := backup.NewWriter(w, backup.Header{
		Version: n.cfg.Version, Mesh: n.secrets.MeshID(), Node: n.name, Index: view.Index(), At: time.Now().UTC().Truncate(time.Second), Files: files,
	})
	if err != nil {
		return err
	}
	if err := b.State(view.Backup().Write); err != nil {
		return err
	}
	if files {
		c := backupCopier{n: n, to: b, done: map[blobs.Ref]struct{}{}, waitLeft: 2 * time.Minute}
		for _, m := range unhashedWithCopies(view) {
			n.log.Error("a served file is missing from a backup, because it has not been hashed yet", "media", m.ID)
			b.Missing(m.Content.Blob.Ref)
		}
		for s := range view.Sources() {
			for m := range view.FilesFrom(s.ID) {
				if view.InPlace(m.Content.Blob.Ref) && !m.Displaced {
					b.External()
				}
			}
		}
		optional := view.OptionalBlobs()
		for blob := range view.LastingBlobs() {
			if optional[blob.Ref] && n.replica.CheckReadable(ctx, blob) != nil && ctx.Err() == nil {
				continue
			}
			if err := c.copyBlob(ctx, blob.Ref); err != nil {
				return err
			}
		}
	}
	return b.Close()
}

// A backupCopier copies blobs into a backup.
type backupCopier struct {
	n        *Node
	to       *backup.Writer
	done     map[blobs.Ref]struct{} // about 60 bytes per chunk: half a gigabyte for 64 TB
	waitLeft time.Duration          // remaining time to wait for unreachable nodes
}

// copyBlob copies a manifest and then its chunks.
func (c *backupCopier) copyBlob(ctx context.Context, ref blobs.Ref) error {
	var text bytes.Buffer
	if new, err := c.copyChunk(ctx, ref, &text); err != nil || !new {
		return err
	}
	if text.Len() == 0 {
		return nil // the manifest is missing, so its chunks are unknown
	}
	m, err := blobs.DecodeManifest(text.Bytes())
	if err != nil {
		return fmt.Errorf("manifest %s: %w", ref, err)
	}
	for _, chunk := range m.Chunks {
		if _, err := c.copyChunk(ctx, chunk, io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// copyChunk copies a chunk into the backup and to w, unless it was already copied.
func (c *backupCopier) copyChunk(ctx context.Context, ref blobs.Ref, w io.Writer) (new bool, err error) {
	if _, done := c.done[ref]; done {
		return false, nil
	}
	c.done[ref] = struct{}{}
	chunk, err := c.open(ctx, ref)
	if err != nil {
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		c.n.log.Error("a chunk is missing from a backup", "ref", ref.String(), "err", err)
		c.to.Missing(ref)
		return true, nil
	}
	defer chunk.Close()
	return true, c.to.Chunk(ref, chunk.Size(), io.TeeReader(chunk, w))
}

// open opens a chunk. It waits briefly for unreachable nodes, which may be restarting.
func (c *backupCopier) open(ctx context.Context, ref blobs.Ref) (blobs.Chunk, error) {
	const pause = 2 * time.Second
	for {
		chunk, err := c.n.replica.OpenChunk(ctx, ref)
		if !errors.Is(err, blobs.ErrUnavailable) || c.waitLeft <= 0 {
			return chunk, err
		}
		c.waitLeft -= pause
		if !retry.Sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}
