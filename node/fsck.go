package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/blobs/disk"
	"malla/blobs/files"
	"malla/blobs/upload"
	"malla/cluster/raftlog"
)

// Fsck configures an offline check of a data directory.
type Fsck struct {
	Data     string
	Repair   bool                              // quarantine damaged chunks and remove incomplete files; nothing else is changed
	Progress func(done, of int64, bytes int64) // called with the chunks checked so far and their total; may be nil
}

// A FsckReport is the result of checking a data directory.
type FsckReport struct {
	Data      string          `json:"data"`
	Chunks    int64           `json:"chunks"`    // intact chunks
	Bytes     int64           `json:"bytes"`     // size of the intact chunks
	Manifests int64           `json:"manifests"` // intact chunks that are manifests
	Complete  int64           `json:"complete"`  // blobs with all their chunks on this disk
	Uploads   int64           `json:"uploads"`   // uploads with a readable record
	Damaged   int64           `json:"damaged"`   // findings of damage
	Findings  []blobs.Finding `json:"findings"`  // paths are relative to the data directory
}

// Run checks the directory, which must not be in use by a node. An error means that the check could
// not be completed; damage is listed in the report.
func (f Fsck) Run(ctx context.Context) (*FsckReport, error) {
	report := &FsckReport{Data: f.Data, Findings: []blobs.Finding{}}
	if _, err := os.Stat(filepath.Join(f.Data, "blobs")); err != nil {
		return nil, fmt.Errorf("--data %s: not the data directory of a node: %w", f.Data, err)
	}
	if err := checkFormat(f.Data, dataFormat); err != nil {
		return nil, err
	}
	unlock, err := lockData(f.Data)
	if err != nil {
		return nil, err
	}
	defer unlock()
	chunks, err := disk.Check(ctx, disk.CheckConfig{Dir: filepath.Join(f.Data, "blobs"), Repair: f.Repair, Progress: f.Progress})
	if err != nil {
		return nil, err
	}
	report.Chunks, report.Bytes, report.Manifests, report.Complete = chunks.Chunks, chunks.Bytes, chunks.Manifests, chunks.Complete
	report.add("blobs", chunks.Findings)
	uploads, err := upload.Check(filepath.Join(f.Data, "uploads"), f.Repair)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the node never finished starting
	case err != nil:
		return nil, err
	default:
		report.Uploads = uploads.Uploads
		report.add("uploads", uploads.Findings)
	}
	return report, nil
}

func (r *FsckReport) add(dir string, findings []blobs.Finding) {
	for _, f := range findings {
		f.File = filepath.Join(dir, f.File)
		r.Findings = append(r.Findings, f)
		if f.Kind == blobs.FoundDamaged {
			r.Damaged++
		}
	}
}

// lockData takes the lock that keeps a second node out of a data directory: the lock on the Raft
// log file. If that file does not exist, no node is running there.
func lockData(dir string) (unlock func() error, err error) {
	log, err := os.Open(raftlog.File(clusterDir(dir)))
	if errors.Is(err, fs.ErrNotExist) {
		return func() error { return nil }, nil
	}
	if err != nil {
		return nil, fmt.Errorf("--data %s: %w", dir, err)
	}
	if err := files.Lock(log); err != nil {
		err = errors.Join(err, log.Close())
		return nil, fmt.Errorf("--data %s: a node is using it: stop that node first: %w", dir, err)
	}
	return func() error { return errors.Join(files.Unlock(log), log.Close()) }, nil
}
