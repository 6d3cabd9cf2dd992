//go:build !windows

package originals

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

func linksOf(_ string, info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Nlink) }

func idOf(_ string, info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

func deviceOf(_ string, info fs.FileInfo) string { return fmt.Sprint(info.Sys().(*syscall.Stat_t).Dev) }

func ownerOf(info fs.FileInfo) (uid, gid int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}

// copyOwner gives a file the owner and the group of another, or only the group, or neither.
func copyOwner(f *os.File, of fs.FileInfo) {
	if uid, gid := ownerOf(of); f.Chown(uid, gid) != nil {
		_ = f.Chown(-1, gid)
	}
}

func openFolder(dir string) (*os.File, error) {
	return os.OpenFile(dir, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
}
