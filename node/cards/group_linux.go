package cards

import (
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// groupOf describes the group of a file.
func groupOf(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return "another group"
	}
	id := strconv.FormatUint(uint64(info.Sys().(*syscall.Stat_t).Gid), 10)
	if group, err := user.LookupGroupId(id); err == nil {
		return "the group " + group.Name + " (" + id + ")"
	}
	return "the group " + id
}
