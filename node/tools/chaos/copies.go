package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/node/tools/mesh"
)

// An inventory is what is on the nodes' disks, whatever the nodes say about it.
type inventory struct {
	nodes map[blobs.Ref][]int    // chunk -> the nodes that have it
	parts map[string][]blobs.Ref // SHA-256 of a file -> its chunks and its manifest
}

func readInventory(m *mesh.Mesh) inventory {
	found := inventory{nodes: map[blobs.Ref][]int{}, parts: map[string][]blobs.Ref{}}
	for i := range m.Len() {
		filepath.WalkDir(filepath.Join(m.Data(i), "blobs", "chunks"), func(path string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				found.add(i, path, d)
			}
			return nil // a chunk may go while we look
		})
	}
	return found
}

func (v inventory) add(node int, path string, entry fs.DirEntry) {
	const maxManifest = 4096 // bytes; enough for a file of a gigabyte
	ref, err := blobs.ParseRef(filepath.Base(filepath.Dir(path)) + entry.Name())
	if err != nil {
		return
	}
	if v.nodes[ref] = append(v.nodes[ref], node); len(v.nodes[ref]) > 1 {
		return
	}
	if info, err := entry.Info(); err != nil || info.Size() > maxManifest {
		return
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return
	}
	if manifest, err := blobs.DecodeManifest(data); err == nil {
		v.parts[manifest.SHA256.String()] = append(manifest.Chunks, ref)
	}
}

// atRisk returns the names of the files that the loss of one disk could destroy.
func (v inventory) atRisk(files []file) (names []string) {
	for _, f := range files {
		parts := v.parts[f.sha256]
		if len(parts) == 0 || slices.ContainsFunc(parts, func(ref blobs.Ref) bool { return len(v.nodes[ref]) < 2 }) {
			names = append(names, f.name)
		}
	}
	return names
}

// checkCopies waits until every acknowledged file is on two disks, which needs repair after a lost
// disk. Reading the files would also succeed with one copy.
func checkCopies(ctx context.Context, m *mesh.Mesh, book *ledger) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	files, _, _ := book.content()
	for {
		names := readInventory(m).atRisk(files)
		if len(names) == 0 {
			return nil
		}
		if !retry.Sleep(ctx, time.Second) {
			return fmt.Errorf("%d acknowledged files are not on two disks, such as %s", len(names), names[0])
		}
	}
}
