package raftlog

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"malla/blobs/files"
)

// asidePrefix is the name prefix of directories with logs that were moved aside. A timestamp
// follows.
const asidePrefix = "raft.damaged-"

// asideTime is the format of that timestamp.
const asideTime = "20060102-150405.000"

// MoveAside moves the log into a new directory and returns its path, or "" if there was no log. The
// log must not be open. The named files of dir are copied along, so that the new directory can be
// read like a node's.
func MoveAside(dir string, beside ...string) (to string, err error) {
	from := raftDir(dir)
	if there, err := exists(from); err != nil || !there {
		return "", err
	}
	release, err := Lock(dir)
	if err != nil {
		return "", err
	}
	defer release()
	to = filepath.Join(dir, asidePrefix+time.Now().UTC().Format(asideTime))
	if err := os.Mkdir(to, 0o700); err != nil {
		return "", fmt.Errorf("move the log aside: %w", err)
	}
	for _, name := range beside {
		content, err := os.ReadFile(filepath.Join(dir, name))
		if err == nil {
			err = files.Replace(filepath.Join(to, name), content)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("move the log aside: %w", err)
		}
	}
	if runtime.GOOS == "windows" {
		release() // Windows cannot rename a directory with an open file
	}
	if err := os.Rename(from, raftDir(to)); err != nil {
		return "", fmt.Errorf("move the log aside: %w", err)
	}
	return to, errors.Join(files.SyncDir(to), files.SyncDir(dir))
}

// Lock locks the log in dir until release is called, so that no other process can open or move
// it. It does nothing if there is no log.
func Lock(dir string) (release func() error, err error) {
	log, err := os.Open(File(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return func() error { return nil }, nil
	}
	if err != nil {
		return nil, fmt.Errorf("check whether another node uses the log: %w", err)
	}
	if err := files.Lock(log); err != nil {
		return nil, errors.Join(inUse(dir), log.Close())
	}
	return func() error { return errors.Join(files.Unlock(log), log.Close()) }, nil
}

// ListAside returns the directories of the logs that were moved aside in dir. It converts those of
// older versions, which lack the raft subdirectory.
func ListAside(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list logs that were moved aside: %w", err)
	}
	var all []string
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), asidePrefix) {
			continue
		}
		aside := filepath.Join(dir, e.Name())
		bare, err := exists(filepath.Join(aside, filepath.Base(File(dir))))
		if err == nil && bare {
			err = upgradeAside(aside)
		}
		if err != nil {
			return nil, fmt.Errorf("inspect a log that was moved aside: %w", err)
		}
		if there, err := Exists(aside); err == nil && there {
			all = append(all, aside)
		}
	}
	return all, nil
}

// LastEntry returns the term and index of the last entry of the log in dir. The log must have passed
// [Check] and must not be open.
func LastEntry(dir string) (term, index uint64, err error) {
	options, unlock := reading()
	bolt, err := raftboltdb.New(raftboltdb.Options{Path: File(dir), BoltOptions: &options})
	if err != nil {
		return 0, 0, fmt.Errorf("read the log: %w", err)
	}
	defer bolt.Close()
	defer unlock()
	last := raft.Log{}
	if index, err = bolt.LastIndex(); err == nil && index > 0 {
		err = bolt.GetLog(index, &last)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("read the log: %w", err)
	}
	held, err := journalEntries(raftDir(dir), bolt)
	if err != nil {
		return 0, 0, err
	}
	term, index = last.Term, last.Index
	if len(held) > 0 && held[len(held)-1].Index > index {
		term, index = held[len(held)-1].Term, held[len(held)-1].Index
	}
	names, err := snapshotNames(filepath.Join(raftDir(dir), "snapshots"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, 0, err
	}
	if len(names) > 0 && names[0].index > index {
		term, index = names[0].term, names[0].index
	}
	return term, index, nil
}

// upgradeAside moves the log files in aside into a subdirectory. If it is interrupted, the log is
// found under the temporary name.
func upgradeAside(aside string) error {
	other := aside + "-old"
	if err := os.Rename(aside, other); err != nil {
		return err
	}
	if err := os.Mkdir(aside, 0o700); err != nil {
		return err
	}
	return os.Rename(other, raftDir(aside))
}

// MoveBack moves a log from aside back into dir, which must have no log. The files that were copied
// along with it are deleted.
func MoveBack(dir, aside string) error {
	if err := os.Rename(raftDir(aside), raftDir(dir)); err != nil {
		return fmt.Errorf("restore the log that was moved aside: %w", err)
	}
	return errors.Join(files.SyncDir(dir), os.RemoveAll(aside))
}
