package offline

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/blobs/files"
	"malla/cluster/state"
)

// An entry is a line of the journal.
type entry struct {
	Queue  string              `json:"queue"` // see [state.SyncChanges]
	Change state.OfflineChange `json:"change"`
	Sender string              `json:"sender,omitempty"` // see [Config]
	Chunks []blobs.Ref         `json:"chunks,omitempty"` // of an upload; see level8.go

	size int // of the encoded change, in bytes
}

// A journal is the file of waiting changes. Each line is the CRC32 of an entry in hex, a space, and
// that entry as JSON. It is not safe for concurrent use.
type journal struct {
	path string
	id   string
	last uint64 // number of the last change
	size int64  // of the complete lines
}

// maxJournal limits the file, and so the memory and the time for a draft. It is enough for about
// 200,000 changes.
const maxJournal = 64 << 20

// openJournal reads the entries of a journal, which may not exist.
func openJournal(path string, log *slog.Logger) (*journal, []entry, error) {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, nil, fmt.Errorf("read the offline changes: %w", err)
	}
	j := &journal{path: path, id: rand.Text()}
	var all []entry
	for line := range bytes.Lines(text) {
		line, whole := bytes.CutSuffix(line, []byte("\n"))
		if !whole {
			break // torn by a power cut, so it was never acknowledged
		}
		j.size += int64(len(line)) + 1
		sum, body, _ := bytes.Cut(line, []byte(" "))
		if string(sum) != checksum(body) {
			log.Error("an offline change is corrupt and was skipped", "file", path, "after", j.last)
			j.last++ // it may have been synced, so its number stays used
			continue
		}
		var e entry
		if err := json.Unmarshal(body, &e); err != nil {
			return nil, nil, fmt.Errorf("read the offline changes in %s: %w: start the version of malla that wrote them", path, err)
		}
		change, _ := json.Marshal(e.Change)
		e.size, j.id, j.last = len(change), e.Queue, e.Change.N
		all = append(all, e)
	}
	return j, all, nil
}

func checksum(body []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(body)) }

// append numbers an entry and writes it durably.
func (j *journal) append(e *entry) error {
	e.Queue, e.Change.N = j.id, j.last+1
	change, err := json.Marshal(e.Change)
	if err != nil {
		return err
	}
	body, err := json.Marshal(e)
	switch e.size = len(change) + 1; {
	case err != nil:
		return err
	case e.size > maxBatchBytes:
		return state.Errorf(state.NoLeader, "this change is too large to make offline: split it, or try again when the other nodes are back")
	case j.size+int64(len(body)) > maxJournal:
		return state.Errorf(state.NoLeader, "too many changes are waiting to sync: try again when the other nodes are back")
	}
	line := appendLine(nil, body)
	if err := j.write(line); err != nil {
		return fmt.Errorf("save an offline change: %w", blobs.DiskError(err))
	}
	j.last, j.size = e.Change.N, j.size+int64(len(line))
	return nil
}

func appendLine(text, body []byte) []byte { return fmt.Appendf(text, "%s %s\n", checksum(body), body) }

// rewrite atomically replaces the file with entries, of which there is at least one.
func (j *journal) rewrite(entries []entry) error {
	var text []byte
	for _, e := range entries {
		body, err := json.Marshal(e)
		if err != nil {
			return err
		}
		text = appendLine(text, body)
	}
	next := journal{path: j.path + ".new"}
	if err := next.write(text); err != nil {
		return err
	}
	if err := files.Rename(next.path, j.path); err != nil {
		return err
	}
	j.last, j.size = max(j.last, entries[len(entries)-1].Change.N), int64(len(text))
	return files.SyncDir(filepath.Dir(j.path))
}

// write puts a line after the complete ones, over whatever a failed write left there.
func (j *journal) write(line []byte) error {
	f, err := os.OpenFile(j.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(line, j.size)
	if err = errors.Join(err, f.Truncate(j.size+int64(len(line))), f.Sync()); err != nil {
		err = errors.Join(err, f.Truncate(j.size))
	}
	if err = errors.Join(err, f.Close()); err != nil || j.size > 0 {
		return err
	}
	return files.SyncDir(filepath.Dir(j.path))
}

// remove deletes the file. Later changes belong to a new queue.
func (j *journal) remove() error {
	if err := os.Remove(j.path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	// If the old file came back after a power cut, the state would no longer know its changes.
	if err := files.SyncDir(filepath.Dir(j.path)); err != nil {
		return err
	}
	*j = journal{path: j.path, id: rand.Text()}
	return nil
}
