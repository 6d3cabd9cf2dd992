package sandbox

import (
	"slices"

	"golang.org/x/sys/unix"
)

// controlsKernel reports whether this process may change the kernel through /proc, as root may
// outside a container. A program that could write there could leave the sandbox.
func controlsKernel() bool {
	return slices.ContainsFunc([]string{"/proc/sys/kernel/core_pattern", "/proc/sys/kernel/hostname", "/proc/sysrq-trigger"}, func(path string) bool {
		return unix.Faccessat(unix.AT_FDCWD, path, unix.W_OK, unix.AT_EACCESS) == nil
	})
}

// cudaCalls returns the filter steps for NVIDIA's driver, which listens on a local socket when it
// starts, and looks for an optional daemon. The socket never gets a connection. Datagram sockets
// stay forbidden, because they send without one.
func cudaCalls() []unix.SockFilter {
	const typeBits = 0xf // the others are flags
	return []unix.SockFilter{
		skipUnless(unix.SYS_SOCKET, 8),
		load(argsAt), skipUnless(unix.AF_UNIX, 4),
		load(argsAt + 8), {Code: unix.BPF_ALU | unix.BPF_AND | unix.BPF_K, K: typeBits},
		skipIf(unix.BPF_JEQ, unix.SOCK_SEQPACKET, 2), skipIf(unix.BPF_JEQ, unix.SOCK_STREAM, 1),
		ret(deny), ret(pass),

		skipUnless(unix.SYS_BIND, 1), ret(pass),
		skipUnless(unix.SYS_LISTEN, 1), ret(pass),
		skipUnless(unix.SYS_CONNECT, 1), ret(absent),
		skipUnless(unix.SYS_ACCEPT, 1), ret(deny),
		skipUnless(unix.SYS_ACCEPT4, 1), ret(deny),
	}
}
