package sandbox

import (
	"fmt"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// deniedCalls lists system calls that our programs do not need and that reach the network, other
// processes or deep into the kernel.
var deniedCalls = append([]uint32{
	unix.SYS_SOCKET, unix.SYS_SOCKETPAIR, unix.SYS_CONNECT, unix.SYS_BIND, unix.SYS_LISTEN,
	unix.SYS_PTRACE, unix.SYS_PROCESS_VM_READV, unix.SYS_PROCESS_VM_WRITEV, unix.SYS_PROCESS_MADVISE, unix.SYS_PIDFD_GETFD, unix.SYS_KCMP,
	unix.SYS_SETPRIORITY, unix.SYS_MIGRATE_PAGES, unix.SYS_MOVE_PAGES,
	unix.SYS_IO_URING_SETUP, unix.SYS_IO_URING_ENTER, unix.SYS_IO_URING_REGISTER,
	unix.SYS_BPF, unix.SYS_PERF_EVENT_OPEN, unix.SYS_USERFAULTFD, unix.SYS_KEYCTL, unix.SYS_ADD_KEY, unix.SYS_REQUEST_KEY,
	unix.SYS_MOUNT, unix.SYS_UMOUNT2, unix.SYS_MOVE_MOUNT, unix.SYS_OPEN_TREE, unix.SYS_FSOPEN, unix.SYS_FSCONFIG, unix.SYS_FSMOUNT,
	unix.SYS_FSPICK, unix.SYS_MOUNT_SETATTR, unix.SYS_PIVOT_ROOT, unix.SYS_CHROOT, unix.SYS_UNSHARE, unix.SYS_SETNS,
	unix.SYS_OPEN_BY_HANDLE_AT, unix.SYS_FCHMOD, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWN, unix.SYS_FCHOWNAT,
	unix.SYS_LINKAT, unix.SYS_SYMLINKAT, unix.SYS_MKNODAT, unix.SYS_SETXATTR, unix.SYS_LSETXATTR, unix.SYS_FSETXATTR,
	unix.SYS_INIT_MODULE, unix.SYS_FINIT_MODULE, unix.SYS_DELETE_MODULE, unix.SYS_KEXEC_LOAD, unix.SYS_REBOOT, unix.SYS_SWAPON, unix.SYS_SWAPOFF,
}, legacyCalls...)

// signals maps each system call that sends a signal to the index of its signal argument.
var signals = map[uint32]int{
	unix.SYS_KILL: 1, unix.SYS_TKILL: 1, unix.SYS_TGKILL: 2, unix.SYS_RT_SIGQUEUEINFO: 1, unix.SYS_RT_TGSIGQUEUEINFO: 2, unix.SYS_PIDFD_SEND_SIGNAL: 1,
}

const newNamespaces = unix.CLONE_NEWNS | unix.CLONE_NEWCGROUP | unix.CLONE_NEWUTS |
	unix.CLONE_NEWIPC | unix.CLONE_NEWUSER | unix.CLONE_NEWPID | unix.CLONE_NEWNET

// Offsets in struct seccomp_data.
const (
	callAt = 0
	archAt = 4
	argsAt = 16 // eight bytes each; the low half comes first on the supported architectures
)

const (
	pass    = unix.SECCOMP_RET_ALLOW
	deny    = unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)
	absent  = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOENT)
	unknown = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)
)

func load(at uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
}

func ret(verdict uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: verdict}
}

// skipIf skips the given number of instructions if the comparison with the loaded value is true.
func skipIf(compare uint16, value uint32, steps uint8) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_K | compare, K: value, Jt: steps}
}

// skipUnless skips the given number of instructions unless the loaded value equals value.
func skipUnless(value uint32, steps uint8) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_K | unix.BPF_JEQ, K: value, Jf: steps}
}

// callFilter returns the seccomp program. It denies system calls of other ABIs, which the kernel
// also accepts, because their numbers differ.
func (c Cell) callFilter(arch uint32) []unix.SockFilter {
	steps := []unix.SockFilter{load(archAt), skipIf(unix.BPF_JEQ, arch, 1), ret(deny), load(callAt)}
	if arch == unix.AUDIT_ARCH_X86_64 {
		const x32 = 0x40000000
		steps = append(steps, unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_K | unix.BPF_JGE, K: x32, Jf: 1}, ret(deny))
	}
	if c.CUDA {
		steps = append(steps, cudaCalls()...)
	}
	for _, call := range deniedCalls {
		steps = append(steps, skipUnless(call, 1), ret(deny))
	}
	// A filter cannot inspect the arguments of clone3, which are in memory. On ENOSYS, C libraries
	// fall back to clone.
	steps = append(steps, skipUnless(unix.SYS_CLONE3, 1), ret(unknown))
	steps = append(steps, skipUnless(unix.SYS_CLONE, 4), load(argsAt),
		unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_K | unix.BPF_JSET, K: newNamespaces, Jf: 1}, ret(deny), ret(pass))
	// The Go runtime sends this signal to its own threads, and tolerates it from anyone.
	const harmless = uint32(unix.SIGURG)
	for call, arg := range signals {
		steps = append(steps, skipUnless(call, 5), load(argsAt+8*uint32(arg)), skipIf(unix.BPF_JEQ, 0, 2),
			skipIf(unix.BPF_JEQ, harmless, 1), ret(deny), ret(pass))
	}
	// As root, SVT-AV1 would give itself real-time priority and starve the node.
	steps = append(steps, skipUnless(unix.SYS_SCHED_SETSCHEDULER, 5), load(argsAt+8),
		skipIf(unix.BPF_JEQ, unix.SCHED_FIFO, 1), skipUnless(unix.SCHED_RR, 1), ret(deny), ret(pass))
	// Deny access to the limits of other processes.
	steps = append(steps, skipUnless(unix.SYS_PRLIMIT64, 4), load(argsAt), skipIf(unix.BPF_JEQ, 0, 1), ret(deny), ret(pass))
	return append(steps, ret(pass))
}

// filterCalls installs the seccomp filter on the calling thread, which must have no_new_privs set.
func (c Cell) filterCalls() error {
	arch, known := map[string]uint32{"amd64": unix.AUDIT_ARCH_X86_64, "arm64": unix.AUDIT_ARCH_AARCH64}[runtime.GOARCH]
	if !known {
		return nil // the Landlock rules still apply
	}
	steps := c.callFilter(arch)
	program := unix.SockFprog{Len: uint16(len(steps)), Filter: &steps[0]}
	_, _, errno := unix.RawSyscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program)))
	runtime.KeepAlive(steps)
	if errno != 0 {
		return fmt.Errorf("filter system calls: %w", errno)
	}
	return nil
}
