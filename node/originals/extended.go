//go:build linux || darwin

package originals

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// copyExtended gives a file the extended attributes of another, as far as that is allowed.
func copyExtended(f *os.File, from string) {
	const most = 64 << 10 // bytes that Linux allows for the names, and for each value
	fd, buffer := int(f.Fd()), make([]byte, most)
	n, err := unix.Llistxattr(from, buffer)
	if err != nil {
		return
	}
	_ = unix.Fremovexattr(fd, "system.posix_acl_access") // inherited from the folder; the original may be more private

	for name := range strings.SplitSeq(string(buffer[:n]), "\x00") {
		if name == "" || name == "com.apple.decmpfs" || name == "security.ima" || name == "security.evm" { // these describe its bytes
			continue
		}
		if size, err := unix.Lgetxattr(from, name, buffer); err == nil {
			_ = unix.Fsetxattr(fd, name, buffer[:size], 0)
		}
	}
}
