package state

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
)

// A Snapshot is the whole state at one log index. Taking one is cheap and blocks nothing, because
// the tables are immutable trees.
type Snapshot struct {
	view *View
}

// Snapshot returns the current state, which can be written out later.
func (s *State) Snapshot() *Snapshot { return s.View().Snapshot() }

// Snapshot returns the state that the view shows.
func (v *View) Snapshot() *Snapshot { return &Snapshot{v} }

// snapshotHeader is the first line of a snapshot. It is followed by one line per record, an empty
// line, and the CRC32C of the preceding lines in hex.
type snapshotHeader struct {
	Format string `json:"format"`
	Index  uint64 `json:"index"`
	Level  int    `json:"level"` // format level of the mesh
}

// snapshotLine is the line of one record. The constants below are the text around its table name
// and record.
type snapshotLine[T any] struct {
	Table  string `json:"t"`
	Record *T     `json:"r"`
}

const beforeTable, beforeRecord, afterRecord = `{"t":"`, `","r":`, "}\n"

// snapshotFormats is the prefix of all format names, including future ones.
const (
	snapshotFormats = "malla state "
	snapshotFormat  = snapshotFormats + "1"
)

// ErrSnapshot means that a snapshot is damaged or has an unknown format. An unsupported format
// level is [ErrTooOld] instead.
var ErrSnapshot = errors.New("snapshot corrupt")

// anyTable is a table with any record type.
type anyTable interface {
	create(r *records)
	write(r *records, enc *json.Encoder) error
	decode(raw []byte) (any, error)
	same(old *records, rec any, raw []byte) bool
	revise(r *records, index uint64) tableDiff
	tableName() string
	size(r *records) int // number of records
}

// tables lists all tables in snapshot order, indexed by the format level that introduced them.
var tables = [][]anyTable{
	1:  {&levelRecords, &nodes, &users, &media, &trash, &removals, &jobs, &tasks, &rates, &shares, requestTable{}, &rotations},
	4:  {&playlists, &positions, &grants},
	5:  {&settings, &tickets, &sessions, &tokens, &uploads, &identities},
	6:  {&certFiles, &certLocks},
	7:  {&losses, &recoveries, &auditLog, &folders, &sidecars, &sources, &ratings, &playQueues, &multipartUploads, &multipartParts},
	8:  {&sourceFiles, &fileLocks, &pairings, &lookups, &lookupLinks, &syncs, &pins},
	9:  {&tempFiles, &works, &keptRatings, &preferences, &presets, &keyedJobs, &conversionRules, &ruleFiles, &webhooks, &deliveries},
	10: {&successions, &helpers, &hostKeys},
	11: {&fileChecks, &elections},
}

func (tb *table[T]) tableName() string { return tb.Name }

func (tb *table[T]) create(r *records) { tb.Create(r) }

func (tb *table[T]) size(r *records) int { return tb.Len(r) }

func (tb *table[T]) write(r *records, enc *json.Encoder) error {
	for rec := range tb.Each(r, "id", "") {
		if err := enc.Encode(snapshotLine[T]{tb.Name, rec}); err != nil {
			return err
		}
	}
	return nil
}

// Write writes the snapshot to w.
func (s *Snapshot) Write(w io.Writer) error {
	buf := bufio.NewWriterSize(w, 1<<16)
	sum := crc32.New(castagnoli)
	enc := json.NewEncoder(io.MultiWriter(buf, sum))
	level := s.view.Level()
	if err := enc.Encode(snapshotHeader{snapshotFormat, s.view.index, level}); err != nil {
		return fmt.Errorf("write snapshot: %w", err)
	}
	for _, tb := range slices.Concat(tables[:min(level+1, len(tables))]...) { // the others are empty
		if err := tb.write(s.view.records, enc); err != nil {
			return fmt.Errorf("write snapshot: table %s: %w", tb.tableName(), err)
		}
	}
	fmt.Fprintf(buf, "\n%08x\n", sum.Sum32())
	return buf.Flush()
}
