package sandbox

import (
	"encoding/binary"
	"testing"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"
)

// TestCallsThatReachBeyondAProgramAreRefused runs the filter as the kernel would, also
// for processors that this machine does not have.
func TestCallsThatReachBeyondAProgramAreRefused(t *testing.T) {
	const arch = unix.AUDIT_ARCH_AARCH64
	var steps []bpf.Instruction
	for _, s := range (Cell{}).callFilter(arch) {
		steps = append(steps, bpf.RawInstruction{Op: s.Code, Jt: s.Jt, Jf: s.Jf, K: s.K}.Disassemble())
	}
	filter, err := bpf.NewVM(steps)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name string
		arch uint32
		call uint32
		args [3]uint32
		want uint32
	}{
		{"read", arch, unix.SYS_READ, [3]uint32{}, pass},
		{"a socket", arch, unix.SYS_SOCKET, [3]uint32{}, deny},
		{"the last of the list", arch, deniedCalls[len(deniedCalls)-1], [3]uint32{}, deny},
		{"a thread", arch, unix.SYS_CLONE, [3]uint32{unix.CLONE_VM | unix.CLONE_THREAD}, pass},
		{"a namespace", arch, unix.SYS_CLONE, [3]uint32{unix.CLONE_NEWUSER}, deny},
		{"a thread in the new way", arch, unix.SYS_CLONE3, [3]uint32{}, unknown},
		{"whether a process is there", arch, unix.SYS_KILL, [3]uint32{1, 0}, pass},
		{"a signal to a process", arch, unix.SYS_KILL, [3]uint32{1, 9}, deny},
		{"a signal to a thread", arch, unix.SYS_TGKILL, [3]uint32{1, 1, 9}, deny},
		{"a signal of Go's runtime", arch, unix.SYS_TGKILL, [3]uint32{1, 1, uint32(unix.SIGURG)}, pass},
		{"real-time priority", arch, unix.SYS_SCHED_SETSCHEDULER, [3]uint32{0, unix.SCHED_FIFO}, deny},
		{"normal priority", arch, unix.SYS_SCHED_SETSCHEDULER, [3]uint32{0, unix.SCHED_NORMAL}, pass},
		{"its own limits", arch, unix.SYS_PRLIMIT64, [3]uint32{}, pass},
		{"limits of another process", arch, unix.SYS_PRLIMIT64, [3]uint32{1}, deny},
		{"a call of another processor", unix.AUDIT_ARCH_I386, unix.SYS_READ, [3]uint32{}, deny},
	} {
		data := make([]byte, argsAt+6*8) // the kernel's numbers are in the machine's order, this one's big-endian
		binary.BigEndian.PutUint32(data[callAt:], c.call)
		binary.BigEndian.PutUint32(data[archAt:], c.arch)
		for i, arg := range c.args {
			binary.BigEndian.PutUint32(data[argsAt+8*i:], arg)
		}
		if got, err := filter.Run(data); err != nil || uint32(got) != c.want {
			t.Errorf("%s: %#x %v, want %#x", c.name, got, err, c.want)
		}
	}
}
