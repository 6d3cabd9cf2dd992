package probe

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"malla/node/media"
)

// WithPath calls use with a link to a file on this node's disk that is no item. The link is alone in a folder for use to write to.
func (p *Prober) WithPath(path string, use func(link string) error) error {
	dir, err := os.MkdirTemp(p.cfg.Scratch, "input-")
	if err != nil {
		return fmt.Errorf("scratch folder: %w", err)
	}
	defer os.RemoveAll(dir)

	link := filepath.Join(dir, "in")
	if err := os.Symlink(path, link); err != nil {
		return fmt.Errorf("link a file: %w", err)
	}
	return use(link)
}

// InfoAt describes a file on this node's disk that is no item. The error is [os.ErrNotExist] if it is missing.
func (p *Prober) InfoAt(ctx context.Context, path string) (info media.Info, err error) {
	if err := p.CanProbe(); err != nil {
		return info, err
	}
	if _, err := os.Stat(path); err != nil {
		return info, err
	}
	err = p.WithPath(path, func(link string) error {
		info, err = p.cfg.FFmpeg.Probe(ctx, link)
		return err
	})
	return info, err
}
