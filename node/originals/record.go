package originals

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	recordName     = "record.json"
	maxRecordBytes = 16 << 10
)

// A Record describes a replacement. Other releases and other computers read it: do not rename its fields.
type Record struct {
	Original Version   `json:"original"`
	Result   Version   `json:"result"`
	Replaced time.Time `json:"replaced"`
	Until    time.Time `json:"until"` // when the original may be deleted
}

// A Version recognises the content of a file. It has no times, because those differ between computers.
type Version struct {
	Name    Name   `json:"name"`
	Size    int64  `json:"size"`
	Samples string `json:"samples"` // SHA-256 of its start, its end and some parts between them

	Checksum string `json:"checksum,omitempty"` // CRC-32C of all of it; empty for an original that nothing needs
	FileID   uint64 `json:"file_id,omitempty"`  // such as its inode; it tells a renamed file from an equal one
}

// A Name is the name of a file in its folder. One that is not UTF-8 is stored as a slash and hex digits.
type Name string

// MarshalText implements [encoding.TextMarshaler].
func (n Name) MarshalText() ([]byte, error) {
	if utf8.ValidString(string(n)) {
		return []byte(n), nil
	}
	return hex.AppendEncode([]byte("/"), []byte(n)), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (n *Name) UnmarshalText(text []byte) (err error) {
	if digits, isHex := bytes.CutPrefix(text, []byte("/")); isHex {
		text, err = hex.AppendDecode(nil, digits)
	}
	*n = Name(text)
	return err
}

// isPlain reports whether a name stays in its folder. Anybody who can write there can write a record.
func (n Name) isPlain() bool {
	name := string(n)
	reserved := name == "." || name == recordName || name == claimName || name == copyName
	return filepath.IsLocal(name) && filepath.Base(name) == name && !reserved
}

var idPattern = regexp.MustCompile(`^\d{4}-\d\d-\d\d-[a-z2-7]{10}$`)

func newID(now time.Time) string {
	return now.UTC().Format(time.DateOnly) + "-" + strings.ToLower(rand.Text()[:10])
}

func (r Record) text() io.Reader {
	text, _ := json.MarshalIndent(r, "", "  ") // cannot fail: its times are in the range of JSON
	return bytes.NewReader(append(text, '\n'))
}

func (k *Kept) readRecord() error {
	f, err := openRegular(filepath.Join(k.folder(), recordName))
	if err != nil {
		return err
	}
	defer f.Close()
	record, err := parseRecord(f)
	if err == nil {
		k.Record = record
	}
	return err
}

func parseRecord(from io.Reader) (r Record, err error) {
	if err := json.NewDecoder(io.LimitReader(from, maxRecordBytes)).Decode(&r); err != nil {
		return Record{}, err
	}
	if !r.Original.Name.isPlain() || !r.Result.Name.isPlain() || r.Until.IsZero() {
		return Record{}, errors.New("the record is incomplete")
	}
	return r, nil
}

// openRegular opens a file, unless it is a link, or a pipe that would block.
func openRegular(path string) (*os.File, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, ErrNotRegular
	}
	return os.Open(path)
}

// versionOf reads the version of a file.
func versionOf(path string) (Version, error) {
	const samples, length = 8, 128 << 10
	f, err := openRegular(path)
	if err != nil {
		return Version{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return Version{}, err
	}

	sum, buffer := sha256.New(), make([]byte, min(length, info.Size()+1))
	for i := range int64(samples) {
		at := i * max(0, info.Size()-length) / (samples - 1)
		if _, err := io.CopyBuffer(sum, io.NewSectionReader(f, at, length), buffer); err != nil {
			return Version{}, err
		}
	}
	return Version{Name: Name(filepath.Base(path)), Size: info.Size(), Samples: hex.EncodeToString(sum.Sum(nil)), FileID: idOf(path, info)}, nil
}

// checksumOf reads all of a file.
func checksumOf(path string) (string, error) {
	f, err := openRegular(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	_, err = io.CopyBuffer(sum, struct{ io.Reader }{f}, make([]byte, 256<<10)) // the file's own method would take small steps
	return hex.EncodeToString(sum.Sum(nil)), err
}

// IsAt reports whether a file is known to have this version, under any name. It reads a megabyte if the size is the same.
func (v Version) IsAt(path string) bool {
	if info, err := os.Lstat(path); err != nil || info.Size() != v.Size {
		return false
	}
	found, err := versionOf(path)
	return err == nil && v.hasContentOf(found)
}

func (v Version) hasContentOf(other Version) bool {
	return v.Size == other.Size && v.Samples == other.Samples
}

// isIntactAt is like [Version.IsAt], but reads all of the file.
func (v Version) isIntactAt(path string) (bool, error) {
	if !v.IsAt(path) {
		return false, nil
	}
	sum, err := checksumOf(path)
	return err == nil && sum == v.Checksum, err
}

// isSameFile reports whether two records are about one file, unchanged. Two films can have equal results.
func (v Version) isSameFile(other Version) bool {
	return v.hasContentOf(other) && v.Checksum == other.Checksum && (v.Name == other.Name || v.FileID == other.FileID)
}
