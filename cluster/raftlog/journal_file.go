package raftlog

import (
	"bytes"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"malla/blobs/files"
)

// The journal file has two halves. Each write is a record: blocks with the payload, plus a parity
// block (XOR) from which any one lost block can be rebuilt. The records since the last checkpoint
// form a round, which lies in one half. The next round goes into the other half, after the
// checkpoint is complete.
//
// So a write torn by a power cut never touches data that is needed. Whatever is left of it, even
// unreadable blocks, counts as not written. If the disk's physical blocks are larger than ours,
// records are padded so that a torn write cannot damage the previous one.
const (
	blockSize    = 4096
	blockPayload = blockSize - headSize
	headSize     = 4 + 8 + 4*4 // CRC32C of the rest of the block, and a blockHeader
	largestBlock = 64 << 10    // largest physical block; disks that report more do not write in place
	halfSize     = 2 << 20     // of a new journal
)

// A blockHeader is the header of a block.
type blockHeader struct {
	Record uint64 // the record's sequence number
	Round  uint32 // number of records in the round, up to and including this one
	Half   uint32 // size of each half of the file
	Text   uint32 // size of the record's payload
	Place  uint32 // index of the block in the record
}

func journalFile(dir string) string { return filepath.Join(dir, "journal") }

// journalKey is set in the stable store once a node has a journal. From then on, a missing journal
// means data loss.
var journalKey = []byte("malla/journal")

// recordSize returns the size on disk of a record with a payload of the given size.
func recordSize(text int) int { return (max(1, (text+blockPayload-1)/blockPayload) + 1) * blockSize }

// appendRecord appends a record to file. An empty record means that everything has been
// checkpointed.
func appendRecord(file []byte, head blockHeader, text []byte) []byte {
	head.Text = uint32(len(text))
	begin := len(file)
	file = append(file, make([]byte, recordSize(len(text)))...)
	sum := file[len(file)-blockPayload:]
	for at := begin; at < len(file); at += blockSize {
		block := file[at : at+blockSize]
		if at+blockSize < len(file) {
			text = text[copy(block[headSize:], text):]
			subtle.XORBytes(sum, sum, block[headSize:])
		}
		head.Place = uint32((at - begin) / blockSize)
		binary.Encode(block[4:], binary.BigEndian, head) // cannot fail: the block is large enough
		binary.BigEndian.PutUint32(block, crc32.Checksum(block[4:], castagnoli))
	}
	return file
}

// A parsedRecord holds the readable blocks of a record.
type parsedRecord struct {
	blockHeader          // of one of its blocks
	payloads    [][]byte // payload of each block; nil if it is unreadable
}

// payload returns the record's payload, unless more than one block is lost.
func (r *parsedRecord) payload() (text []byte, whole bool) {
	if r == nil {
		return nil, false
	}
	lost, sum := -1, make([]byte, blockPayload)
	for place, text := range r.payloads {
		switch {
		case text != nil:
			subtle.XORBytes(sum, sum, text)
		case lost >= 0:
			return nil, false
		default:
			lost = place
		}
	}
	if lost >= 0 {
		r.payloads[lost] = sum
	}
	return bytes.Join(r.payloads, nil)[:r.Text], true
}

// A parsedJournal is the parsed content of a journal file.
type parsedJournal struct {
	logs   []*raft.Log // entries that may not have been checkpointed
	newest uint64      // highest record number found in any block
	at     int         // offset of that block
	half   int         // size of each half of the file
	old    bool        // the file has the legacy format
}

// readJournal reads a journal file, which must not be open for writing.
func readJournal(path string) (*parsedJournal, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	found := &parsedJournal{half: int(info.Size() / 2), old: info.Size() == sectorsSize}
	switch {
	case found.old:
		found.logs, err = readSectors(f)
	case found.half > halfSize:
		err = fmt.Errorf("%d bytes, not %d", info.Size(), 2*halfSize)
	default:
		err = found.read(f)
	}
	if err != nil {
		return nil, damaged(path, err)
	}
	return found, nil
}

// read finds the newest record, and reads those of its round.
func (f *parsedJournal) read(from io.ReaderAt) error {
	records := map[uint64]*parsedRecord{}
	unread := errors.New("nothing in it can be read")
	file := make([]byte, 2*f.half)
	for at := 0; at+blockSize <= len(file); at += blockSize {
		block := file[at : at+blockSize]
		if _, err := from.ReadAt(block, int64(at)); err != nil {
			unread = err // a disk may return an error for a torn block
			continue
		}
		if binary.BigEndian.Uint32(block) != crc32.Checksum(block[4:], castagnoli) {
			continue
		}
		var head blockHeader
		binary.Decode(block[4:], binary.BigEndian, &head) // it is long enough
		if int(head.Half) != f.half {
			return fmt.Errorf("%d bytes, not %d", len(file), 2*int64(head.Half))
		}
		r := records[head.Record]
		if r == nil && int(head.Text) < f.half {
			r = &parsedRecord{head, make([][]byte, recordSize(int(head.Text))/blockSize)}
			records[head.Record] = r
		}
		if r == nil || int(head.Place) >= len(r.payloads) {
			continue
		}
		r.payloads[head.Place] = block[headSize:]
		if head.Record >= f.newest {
			f.newest, f.at = head.Record, at
		}
	}
	newest := records[f.newest]
	if newest == nil {
		return unread
	}
	for n := f.newest + 1 - min(uint64(newest.Round), f.newest); n <= f.newest; n++ {
		text, whole := records[n].payload()
		if !whole && n == f.newest {
			break // a torn write, which was never acknowledged
		}
		if !whole {
			return fmt.Errorf("record %d cannot be read", n)
		}
		if len(text) == 0 {
			continue
		}
		var logs []*raft.Log
		if err := codec.NewDecoderBytes(text, &codec.MsgpackHandle{}).Decode(&logs); err != nil {
			return fmt.Errorf("record %d: %w", n, err)
		}
		f.logs = append(f.logs, logs...)
	}
	return nil
}

// encodeLogs returns the payload of a record.
func encodeLogs(logs []*raft.Log) (text []byte, err error) {
	if err := codec.NewEncoderBytes(&text, &codec.MsgpackHandle{}).Encode(logs); err != nil {
		return nil, fmt.Errorf("encode entries of the log: %w", err)
	}
	return text, nil
}

// createJournal creates a journal file with the given entries and halves of half bytes.
func createJournal(path string, half int, logs []*raft.Log) error {
	text, err := encodeLogs(logs)
	if err != nil {
		return err
	}
	// Write the whole file instead of preallocating it, or every sync would also have to update the
	// file's metadata.
	file := appendRecord(make([]byte, 0, 2*half), blockHeader{Record: 1, Round: 1, Half: uint32(half)}, text)
	return files.Replace(path, file[:2*half])
}

// journalEntries returns the entries in the journal in dir. The stable store records whether a
// journal must exist.
func journalEntries(dir string, stable raft.StableStore) ([]*raft.Log, error) {
	path := journalFile(dir)
	found, err := readJournal(path)
	if errors.Is(err, os.ErrNotExist) {
		switch _, err := stable.Get(journalKey); {
		case err == nil:
			return nil, damaged(path, "it is missing")
		case !errors.Is(err, raftboltdb.ErrKeyNotFound):
			return nil, err
		}
		return nil, nil // written by a version without a journal
	}
	if err != nil {
		return nil, err
	}
	return found.logs, nil
}
