//go:build !windows

package filefilter

import (
	"math/bits"
	"os"
	"syscall"

	"github.com/djherbis/times"
)

// FolderID returns a number that a folder keeps when it is renamed, or 0 if it does not exist. Some disks make up new ones when
// they are connected. On those without creation times, a later folder may get the number of a deleted one.
func FolderID(dir string) uint64 {
	info, err := os.Stat(dir)
	if err != nil {
		return 0
	}
	id := info.Sys().(*syscall.Stat_t).Ino
	if t, err := times.Stat(dir); err == nil && t.HasBirthTime() {
		id ^= bits.Reverse64(uint64(t.BirthTime().UnixNano()))
	}
	return id
}
