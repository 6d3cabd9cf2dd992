package ports

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// reserve binds a TCP port without listening. The bind has no SO_REUSEADDR, so it fails if anybody
// else has the port. Setting that option afterwards admits a server that sets it too, as servers do.
func reserve(port int) (io.Closer, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	if err = unix.Bind(fd, &unix.SockaddrInet4{Port: port}); err == nil {
		err = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
	}
	if err != nil {
		unix.Close(fd)
		return nil, err
	}
	return os.NewFile(uintptr(fd), "reserved port"), nil
}
