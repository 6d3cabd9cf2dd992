//go:build !linux

package ports

import (
	"io"
	"net"
	"strconv"
)

// reserve only checks that a TCP port is free, because a bound socket would keep the server out too.
func reserve(port int) (io.Closer, error) {
	l, err := net.Listen("tcp", ":"+strconv.Itoa(port))
	if err != nil {
		return nil, err
	}
	return io.NopCloser(nil), l.Close()
}
