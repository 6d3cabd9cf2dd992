package local

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/djherbis/times"
)

// A Digest is the hash of a file, with its size and times when it was read.
type Digest struct {
	Size    int64  `json:"size"`
	Written int64  `json:"written"` // mtime in Unix nanoseconds
	Changed int64  `json:"changed"` // ctime in Unix nanoseconds; unlike mtime, programs cannot set it
	SHA256  string `json:"sha256"`
	Put     string `json:"put,omitempty"`  // SHA-256 of the library's file at this path after the last upload; empty if never uploaded
	Seen    string `json:"seen,omitempty"` // Put of the previous version of the file
	Sent    string `json:"sent,omitempty"` // SHA-256 of the last version that became a waiting upload
	Item    string `json:"item,omitempty"` // ID of the file in the library
	Gone    bool   `json:"gone,omitempty"` // the last run did not see the file

	Samples string `json:"samples,omitempty"` // instead of SHA256; see [Digest.WithSum]

	// A folder has only these.
	Folder uint64 `json:"folder,omitempty"` // its ID on the disk
	As     string `json:"as,omitempty"`     // its library path
}

// Stat returns the current size and times of a file, without its hash. sure is false if they cannot
// be trusted to reveal changes: some memory cards and network drives keep only the time that
// cameras and programs set.
func Stat(path string) (now Digest, sure bool) {
	info, err := os.Stat(path)
	if err != nil {
		return now, false
	}
	now = Digest{Size: info.Size(), Written: info.ModTime().UnixNano()}
	if t := times.Get(info); t.HasChangeTime() {
		now.Changed = t.ChangeTime().UnixNano()
	}
	const step = int64(10 * time.Millisecond) // the finest time resolution of such drives
	return now, now.Changed != 0 && (now.Changed != now.Written || now.Changed%step != 0)
}

// Key returns the absolute path, in a form that can be stored in JSON.
func Key(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		path = whole
	}
	if !utf8.ValidString(path) {
		return strconv.Quote(path) // JSON would corrupt it
	}
	return path
}

// HashFile returns the SHA-256 of a file in hex.
func HashFile(ctx context.Context, path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, ReaderUntil(ctx, f)); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// ReaderUntil returns a reader that fails once ctx is done.
func ReaderUntil(ctx context.Context, r io.Reader) io.Reader { return readerUntil{ctx, r} }

type readerUntil struct {
	ctx  context.Context
	from io.Reader
}

func (r readerUntil) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.from.Read(b)
}

// Describes reports whether a file still has the content of d. It reads the file only if its times
// have changed.
func (d Digest) Describes(ctx context.Context, path string) bool {
	same, _ := d.Compare(ctx, path)
	return same
}

// Compare is like [Digest.Describes], but returns an error if it has to read the file and cannot.
func (d Digest) Compare(ctx context.Context, path string) (same bool, err error) {
	now, _ := Stat(path)
	if (d.SHA256 == "" && d.Samples == "") || now.Size != d.Size {
		return false, nil
	}
	if now.Written == d.Written && (d.Changed == 0 || now.Changed == d.Changed) {
		return true, nil
	}
	if d.SHA256 == "" { // samples can only tell a new owner, name or mount from an edit of the tags
		sum, err := sampleFile(path, d.Size)
		return err == nil && sum == d.Samples && now.Written == d.Written, err
	}
	sum, err := HashFile(ctx, path)
	return err == nil && sum == d.SHA256, err
}

// mostHashed is the size in bytes above which a file is not read only for its record.
const mostHashed = 128 << 20

// WithSum returns d with the hash of the file, or with that of some samples if it is large.
func (d Digest) WithSum(ctx context.Context, path string) (_ Digest, err error) {
	if d.Size > mostHashed {
		d.Samples, err = sampleFile(path, d.Size)
	} else {
		d.SHA256, err = HashFile(ctx, path)
	}
	return d, err
}

// sampleFile hashes the start and the end of a large file, and evenly spaced parts between them.
func sampleFile(path string, size int64) (string, error) {
	const samples, length = 16, 128 << 10
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	for i := range int64(samples) {
		if _, err := io.Copy(sum, io.NewSectionReader(f, i*(size-length)/(samples-1), length)); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// ShortHash returns a short hash of the texts.
func ShortHash(texts ...string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(strings.Join(texts, "\x00"))))
}

// ErrDamaged means that a download has the wrong hash.
var ErrDamaged = errors.New("the download is corrupt (SHA-256 mismatch): try again")

// Verify returns [ErrDamaged] unless h, the hash of a download, is the wanted one in hex. An empty one fits any.
func Verify(h hash.Hash, want string) error {
	if want != "" && hex.EncodeToString(h.Sum(nil)) != want {
		return ErrDamaged
	}
	return nil
}
