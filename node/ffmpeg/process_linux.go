package ffmpeg

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"os"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// ownGroup puts the child into a process group of its own, so that a signal
// reaches all of it, and has the kernel kill it when the node dies.
func ownGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// killGroup kills at once: ffmpeg may ignore a polite signal for minutes.
func killGroup(p *os.Process) error {
	// The pid of a process that was waited for may have been reused.
	if err := p.Signal(syscall.Signal(0)); err != nil {
		return err
	}
	return syscall.Kill(-p.Pid, syscall.SIGKILL)
}

// confine sets the child's limits right after it starts, while it is still loading its libraries. A
// child that has already exited needs none.
func confine(pid int, c child) {
	l := c.limits
	if !c.keepPriority {
		_ = unix.Setpriority(unix.PRIO_PGRP, pid, c.priority().niceness())
	}
	limit := func(resource int, soft, hard uint64) {
		_ = unix.Prlimit(pid, resource, &unix.Rlimit{Cur: soft, Max: hard}, nil)
	}
	limit(unix.RLIMIT_CORE, 0, 0)
	files := cmp.Or(l.OpenFiles, MaxOpenFiles)
	if c.usesGPU {
		files += driverFiles
	}
	limit(unix.RLIMIT_NOFILE, files, files)
	if l.memory > 0 {
		limit(unix.RLIMIT_AS, l.memory, l.memory)
	}
	if l.CPU > 0 {
		s := uint64(math.Ceil(l.CPU.Seconds()))
		limit(unix.RLIMIT_CPU, s, s+cpuGrace)
	}
	if l.FileBytes > 0 {
		limit(unix.RLIMIT_FSIZE, l.FileBytes, l.FileBytes)
	}
	// When memory runs out, the kernel kills the largest process, which is often the node. Make it
	// pick the child: the mesh can retry a conversion.
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", pid), []byte("1000"), 0)
}

// driverFiles is how many more files a child may open for the driver of a graphics card.
const driverFiles = 512

// cpuGrace is the time in seconds between the soft CPU limit, whose signal ffmpeg can handle, and
// the hard limit.
const cpuGrace = 2

// bytesMoved returns how many bytes the process has read and written through system calls, or 0 if
// it is gone.
func bytesMoved(pid int) int64 {
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	if err != nil {
		return 0
	}
	var sum int64
	for line := range bytes.Lines(data) {
		key, value, _ := bytes.Cut(line, []byte(": "))
		if k := string(key); k == "rchar" || k == "wchar" {
			n, _ := strconv.ParseInt(string(bytes.TrimSpace(value)), 10, 64)
			sum += n
		}
	}
	return sum
}

// greedy reports whether a child's peak memory exceeds what probing a normal file takes. Linux
// counts this node's memory at the time of the fork as the child's, so only a higher peak is
// meaningful.
func greedy(peak int64) bool {
	var own syscall.Rusage
	return syscall.Getrusage(syscall.RUSAGE_SELF, &own) == nil && peak > max(MaxAlloc, own.Maxrss<<10)
}

// peakMemory returns the peak resident memory of the process, in bytes.
func peakMemory(s *os.ProcessState) int64 {
	if usage, ok := s.SysUsage().(*syscall.Rusage); ok {
		return usage.Maxrss << 10
	}
	return 0
}
