package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// ErrNone means that this system does not support sandboxing.
var ErrNone = errors.New("this system has no Landlock")

// Sets of Landlock access rights.
const (
	read   = unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_READ_DIR
	run    = read | unix.LANDLOCK_ACCESS_FS_EXECUTE
	write  = read | unix.LANDLOCK_ACCESS_FS_WRITE_FILE | unix.LANDLOCK_ACCESS_FS_TRUNCATE
	own    = write | unix.LANDLOCK_ACCESS_FS_MAKE_REG | unix.LANDLOCK_ACCESS_FS_REMOVE_FILE
	device = write | unix.LANDLOCK_ACCESS_FS_IOCTL_DEV

	ofFolders = unix.LANDLOCK_ACCESS_FS_READ_DIR | unix.LANDLOCK_ACCESS_FS_MAKE_REG | unix.LANDLOCK_ACCESS_FS_REMOVE_FILE
)

// supportedRights returns all access rights that a version of Landlock can restrict.
func supportedRights(version uintptr) uint64 {
	all := uint64(unix.LANDLOCK_ACCESS_FS_MAKE_SYM<<1 - 1)
	if version >= 2 {
		all |= unix.LANDLOCK_ACCESS_FS_REFER
	}
	if version >= 3 {
		all |= unix.LANDLOCK_ACCESS_FS_TRUNCATE
	}
	if version >= 5 {
		all |= unix.LANDLOCK_ACCESS_FS_IOCTL_DEV
	}
	return all
}

// Paths that all programs may use. Glibc reads the transparent_hugepage folder when it is
// configured to use huge pages.
var (
	programs = []string{"/usr", "/lib", "/lib64", "/bin"}
	readable = []string{"/etc/ld.so.cache", "/proc", "/sys/devices/system", "/sys/kernel/mm/transparent_hugepage", "/dev/urandom"}
)

// Paths that GPU drivers use.
var (
	gpuDevices = []string{"/dev/dri", "/dev/dxg"}
	config     = []string{"/etc", "/sys", "/run/opengl-driver"}
)

// Do calls f on a sandboxed thread. Programs that f starts inherit the sandbox. If Do returns an
// error, f was not called. The error is [ErrNone] if sandboxing is not supported.
func (c Cell) Do(f func()) error {
	done := make(chan error, 1)
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() == unix.Getpid() {
			// Avoid the main thread: it never exits, and it represents the process to others.
			defer runtime.UnlockOSThread()
			done <- c.Do(f)
			return
		}
		var held descriptors
		err := c.enter(&held)
		if err == nil {
			f()
		}
		held.close()
		done <- err // the thread exits with this goroutine, because it stays locked
	}()
	return <-done
}

// descriptors keeps the paths of rules open. On 9p, which WSL 2 uses for the drives of Windows, a rule ends when its file is closed.
type descriptors []int

func (d descriptors) close() {
	for _, fd := range d {
		unix.Close(fd)
	}
}

// enter sandboxes the calling thread permanently.
func (c Cell) enter(held *descriptors) error {
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return fmt.Errorf("%w: %w", ErrNone, errno)
	}
	// Signals are left to the seccomp filter. On some kernels, Landlock's signal scope separates
	// the threads of one process, and the Go runtime sends signals to its threads.
	attr := unix.LandlockRulesetAttr{Handled_access_fs: supportedRights(version)}
	rules, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, uintptr(unsafe.Pointer(&attr)), unsafe.Sizeof(attr.Handled_access_fs), 0)
	if errno != 0 {
		return fmt.Errorf("create the sandbox rules: %w", errno)
	}
	defer unix.Close(int(rules))
	for access, paths := range c.grants() {
		for _, path := range paths {
			if err := held.allow(int(rules), access&attr.Handled_access_fs, path, open); err != nil {
				return fmt.Errorf("let a program use %s: %w", path, err)
			}
		}
	}
	for _, path := range c.Read {
		if err := held.allow(int(rules), read&attr.Handled_access_fs, path, openInput); err != nil {
			return fmt.Errorf("let a program read %s: %w", path, err)
		}
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("set no_new_privs: %w", err)
	}
	if os.Geteuid() == 0 {
		dropCapabilities()
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, rules, 0, 0); errno != 0 {
		return fmt.Errorf("enter the sandbox: %w", errno)
	}
	return c.filterCalls()
}

// dropCapabilities drops root's capabilities for the programs that this thread starts, except those for
// opening other users' files. Otherwise they could inspect this process.
func dropCapabilities() {
	for capability := range uintptr(unix.CAP_LAST_CAP + 1) {
		if capability != unix.CAP_DAC_OVERRIDE && capability != unix.CAP_DAC_READ_SEARCH {
			_ = unix.Prctl(unix.PR_CAPBSET_DROP, capability, 0, 0, 0) // fails if root itself has few capabilities
		}
	}
}

// grants maps access rights to the paths that get them.
func (c Cell) grants() map[uint64][]string {
	all := map[uint64][]string{
		run:   append(slices.Clone(programs), c.Programs...),
		read:  slices.Clone(readable),
		write: append([]string{os.DevNull}, c.Write...),
	}
	if c.Own != "" {
		all[own] = []string{c.Own}
	}
	if c.Cards {
		nvidia, _ := filepath.Glob("/dev/nvidia*")
		all[device] = slices.Concat(gpuDevices, nvidia)
		all[read] = append(all[read], config...)
	}
	if c.CUDA && !controlsKernel() {
		// From version 570, the driver fails unless it can write to /proc/self/task/*/comm. No rule
		// can name that folder before the program runs. Landlock still protects the memory of
		// other processes.
		all[write] = append(all[write], "/proc")
	}
	return all
}

func open(path string) (fd int, err error) {
	return unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
}

// openInput follows a link, but no links in its target path: a file in a served folder may have
// been replaced by a link to any other file since it was checked.
func openInput(path string) (fd int, err error) {
	to, err := os.Readlink(path)
	if err != nil || !filepath.IsAbs(to) {
		return open(path)
	}
	return openWithoutLinks(to)
}

// openWithoutLinks opens an absolute path, and fails if any part of it is a link. It cannot use
// openat2, which systemd blocks in a service with RestrictSUIDSGID.
func openWithoutLinks(path string) (fd int, err error) {
	if fd, err = open("/"); err != nil {
		return -1, err
	}
	for name := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '/' }) {
		parent := fd
		fd, err = unix.Openat(parent, name, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
		unix.Close(parent)
		if err != nil {
			return -1, err
		}
		var st unix.Stat_t
		if err = unix.Fstat(fd, &st); err == nil && st.Mode&unix.S_IFMT == unix.S_IFLNK {
			err = unix.ELOOP
		}
		if err != nil {
			unix.Close(fd)
			return -1, err
		}
	}
	return fd, nil
}

// allow adds a rule for a path. A path that cannot be opened is skipped; the program will get its
// own error.
func (d *descriptors) allow(rules int, access uint64, path string, open func(path string) (fd int, err error)) error {
	fd, err := open(path)
	if err != nil {
		return nil
	}
	*d = append(*d, fd)
	var st unix.Stat_t
	if err := unix.Fstat(fd, &st); err != nil {
		return fmt.Errorf("stat: %w", err)
	}
	if st.Mode&unix.S_IFMT != unix.S_IFDIR {
		access &^= ofFolders
	}
	rule := unix.LandlockPathBeneathAttr{Allowed_access: access, Parent_fd: int32(fd)}
	_, _, errno := unix.Syscall6(unix.SYS_LANDLOCK_ADD_RULE, uintptr(rules), unix.LANDLOCK_RULE_PATH_BENEATH, uintptr(unsafe.Pointer(&rule)), 0, 0, 0)
	if errno != 0 {
		return errno
	}
	return nil
}

// Check returns the reason why this system does not support sandboxing, or nil.
func Check() error { return Cell{}.Do(func() {}) }
