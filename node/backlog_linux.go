package node

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// drainBacklog makes a listener ignore new connections, and waits up to a limit until the server has accepted those that the
// kernel has established. Closing the listener would reset them, and a proxy cannot know that their requests may be repeated.
// A client that is ignored tries again after a second, and is refused then.
func drainBacklog(l net.Listener, limit time.Duration) {
	tcp, ok := l.(*net.TCPListener)
	if !ok {
		return
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return
	}
	const flagsOffset, synFlag = 13, 2 // in the TCP header
	dropSYN := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsOffset},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: synFlag, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
		{Code: unix.BPF_RET | unix.BPF_K, K: ^uint32(0)},
	}
	raw.Control(func(fd uintptr) { // it fails only if the listener is closed
		filter := unix.SockFprog{Len: uint16(len(dropSYN)), Filter: &dropSYN[0]}
		if unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &filter) != nil {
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
