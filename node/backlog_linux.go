package node

import (
	"math"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// drainBacklog makes a listener turn away new connections, and waits up to a limit until the server has accepted those that the
// kernel has established. Closing the listener would reset them, and a proxy cannot know that their requests may be repeated.
func drainBacklog(l net.Listener, limit time.Duration) {
	tcp, ok := l.(*net.TCPListener)
	if !ok {
		return
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return
	}
	raw.Control(func(fd uintptr) { // it fails only if the listener is closed
		if turnAway(int(fd)) != nil {
			return
		}
		for end := time.Now().Add(limit); time.Now().Before(end); {
			time.Sleep(5 * time.Millisecond) // first, for the handshakes that have begun
			info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
			if err != nil || info.Unacked == 0 { // of a listener, that is the length of its queue
				return
			}
		}
	})
}

// turnAway binds a listener to an interface that does not exist, so that new clients are refused. Before Linux 5.7 that needs
// root, and a filter ignores them instead: they try again after a second, and are refused then. In recent kernels, it is the
// filter that needs root.
func turnAway(fd int) error {
	if unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_BINDTOIFINDEX, math.MaxInt32) == nil {
		return nil
	}
	const flagsOffset, synFlag = 13, 2 // in the TCP header
	dropSYN := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsOffset},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: synFlag, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		{Code: unix.BPF_RET | unix.BPF_K, K: ^uint32(0)},
	}
	return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(dropSYN)), Filter: &dropSYN[0]})
}
