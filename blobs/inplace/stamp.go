package inplace

import (
	"io/fs"
	"time"

	"github.com/djherbis/times"
)

// Stamp distinguishes versions of a file without reading it.
type Stamp struct {
	Size    int64     `json:"size"`
	Written time.Time `json:"written"`          // mtime; some tag editors preserve it
	Changed time.Time `json:"changed,omitzero"` // ctime, which programs cannot set; zero if not available
	Links   uint32    `json:"links,omitempty"`  // hard links; zero if not available
}

// StampOf returns the stamp of a file.
func StampOf(info fs.FileInfo) Stamp {
	s := Stamp{Size: info.Size(), Written: info.ModTime(), Links: linksOf(info)}
	if t := times.Get(info); t.HasChangeTime() {
		s.Changed = t.ChangeTime()
	}
	return s
}

// Same reports whether the size, modification time and change time are all equal.
func (s Stamp) Same(as Stamp) bool { return s.sameIgnoringCtime(as) && s.Changed.Equal(as.Changed) }

// sameIgnoringCtime is like [Stamp.Same] but ignores the change time, so it tolerates renames and permission
// changes.
func (s Stamp) sameIgnoringCtime(as Stamp) bool {
	return s.Size == as.Size && s.Written.Equal(as.Written)
}
