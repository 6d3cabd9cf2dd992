package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
)

// serveFolder changes a folder that a node serves, and waits until other nodes have copies.
func (l *load) serveFolder(ctx context.Context, r *rand.Rand, n int) {
	if err := changeFolder(l.served(), r, l.seed+uint64(n)); err != nil {
		l.ledger.refuse("folder", err)
		return
	}
	l.waitServed(ctx, r)
}

func (l *load) served() string { return filepath.Join(l.dir, "served") }

// waitServed waits until the mesh has copies of all files in the folder that it serves.
func (l *load) waitServed(ctx context.Context, r *rand.Rand) bool {
	for retry.Sleep(ctx, 2*time.Second) {
		err := l.copied(ctx, r)
		if err == nil {
			l.keepFolder(l.served())
			return true
		}
		if ctx.Err() == nil && !errors.Is(err, errNotCopied) {
			l.ledger.refuse("folder", err)
		}
	}
	return false
}

// finishFolder waits until the mesh has copies of the folder as it is in the end.
func (l *load) finishFolder(ctx context.Context) error {
	if _, err := os.Stat(l.served()); err != nil {
		return nil // it was not begun
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if !l.waitServed(ctx, rand.New(rand.NewPCG(l.seed, 2))) {
		return fmt.Errorf("the files in %s have no copies after %v", l.served(), patience)
	}
	return nil
}

var errNotCopied = errors.New("some files of the folder are not copied yet")

// copied returns nil if the library has the folder as it is, and other nodes have copies. If
// its node has left the mesh, another one gets the folder.
func (l *load) copied(ctx context.Context, r *rand.Rand) error {
	admin := l.client(r)
	admin.Token, admin.Consistency = l.admin, httpapi.Strong
	sources, err := admin.Sources(ctx)
	if err != nil {
		return err
	}
	serves := false
	for _, s := range sources {
		for i := range l.mesh.Len() {
			serves = serves || s.Node == l.mesh.Name(i)
		}
	}
	if !serves {
		_, err := admin.AddSource(ctx, httpapi.NewSource{Dir: l.served(), Node: l.mesh.Name(r.IntN(l.mesh.Len())), Owner: "chaos", Copies: 2})
		return errors.Join(errNotCopied, err)
	}
	owner := l.client(r)
	owner.Consistency = httpapi.Strong
	there, err := owner.Tree(ctx, "")
	if err != nil {
		return err
	}
	has := map[string]bool{}
	for _, f := range there {
		has[f.SHA256] = true
	}
	files, err := contentsOf(l.served())
	if err != nil {
		return err
	}
	for sha256 := range files {
		if !has[sha256] {
			return errNotCopied
		}
	}
	for _, s := range sources { // files stay with the first node that had the folder
		left, err := admin.Uncopied(ctx, s.ID)
		if err != nil {
			return err
		}
		if left.Files+left.Copying > 0 {
			return errNotCopied
		}
	}
	return nil
}
