//go:build unix

package inplace

import (
	"io/fs"
	"syscall"
)

func linksOf(info fs.FileInfo) uint32 {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return uint32(st.Nlink)
	}
	return 0
}
