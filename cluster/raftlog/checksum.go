package raftlog

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A checksumLog adds a checksum to each entry and verifies it on read. Bolt has no checksums for
// data, so a corrupted page would be read as different entries. Entries from older versions without
// a checksum are accepted.
type checksumLog struct {
	raft.LogStore
	fail func(error)
}

// entryChecksum returns the CRC32C of an entry's index, term, type and data.
func entryChecksum(l *raft.Log) []byte {
	head := binary.BigEndian.AppendUint64(nil, l.Index)
	head = binary.BigEndian.AppendUint64(head, l.Term)
	head = append(head, byte(l.Type))
	return binary.BigEndian.AppendUint32(nil, crc32.Update(crc32.Checksum(head, castagnoli), castagnoli, l.Data))
}

// verifyChecksum returns an error if the entry read from index is not the one that was written.
func verifyChecksum(index uint64, l *raft.Log) error {
	if l.Index != index || len(l.Extensions) > 0 && !bytes.Equal(l.Extensions, entryChecksum(l)) {
		return fmt.Errorf("entry %d: log entry corrupt: checksum", index)
	}
	return nil
}

// StoreLog implements raft.LogStore.
func (s *checksumLog) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore.
func (s *checksumLog) StoreLogs(logs []*raft.Log) error {
	sealed := make([]*raft.Log, len(logs))
	for i, l := range logs {
		with := *l // copy: Raft reads the original concurrently
		with.Extensions = entryChecksum(l)
		sealed[i] = &with
	}
	return s.LogStore.StoreLogs(sealed)
}

// GetLog implements raft.LogStore. A damaged entry must not reach other nodes, so it is a fatal
// error.
func (s *checksumLog) GetLog(index uint64, l *raft.Log) error {
	if err := s.LogStore.GetLog(index, l); err != nil {
		return err
	}
	err := verifyChecksum(index, l)
	if err != nil {
		s.fail(fmt.Errorf("read the log: %w", err))
	}
	return err
}
