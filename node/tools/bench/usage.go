package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// tick is the unit of CPU time in /proc, which every Linux of today has.
const tick = 0.01 // seconds

// cpuOf is the CPU time in seconds that the processes have used so far.
func cpuOf(pids ...int) (float64, error) { return sumTimes(pids, 2) }

// cpuDuring returns the CPU seconds that the processes, and their children that end, use while work runs.
func cpuDuring(pids []int, work func() error) (float64, error) {
	before, errBefore := sumTimes(pids, 4)
	err := work()
	after, errAfter := sumTimes(pids, 4)
	return after - before, errors.Join(errBefore, err, errAfter)
}

// sumTimes adds up the first n of utime, stime, cutime and cstime; see proc(5).
func sumTimes(pids []int, n int) (sum float64, err error) {
	for _, pid := range pids {
		fields, err := statOf(strconv.Itoa(pid))
		if err != nil {
			return 0, err
		}
		for _, f := range fields[11 : 11+n] {
			ticks, err := strconv.ParseFloat(f, 64)
			if err != nil {
				return 0, err
			}
			sum += ticks * tick
		}
	}
	return sum, nil
}

// exactCPU is like cpuOf for one process, to the nanosecond. It leaves out threads that have ended, which is rare in Go.
func exactCPU(pid int) (sum time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is right
	for _, file := range threads {
		text, _ := os.ReadFile(file)
		first, _, _ := strings.Cut(string(text), " ")
		n, _ := strconv.ParseInt(first, 10, 64)
		sum += time.Duration(n)
	}
	return sum
}

// statOf returns the fields of /proc/PID/stat that stand behind the name.
func statOf(pid string) ([]string, error) {
	text, err := os.ReadFile(filepath.Join("/proc", pid, "stat"))
	if err != nil {
		return nil, fmt.Errorf("CPU time of a process: %w", err)
	}
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < 13 {
		return nil, fmt.Errorf("/proc/%s/stat: %q", pid, text)
	}
	return fields, nil
}

// groupOf returns the processes of the group that this process leads.
func groupOf(leader int) (pids []int) {
	for _, name := range numbers() {
		fields, err := statOf(name)
		if err != nil || fields[2] != strconv.Itoa(leader) {
			continue // another one, or one that has just ended
		}
		pid, _ := strconv.Atoi(name)
		pids = append(pids, pid)
	}
	return pids
}

// peakMemory is the most memory in bytes that the process ever had at once.
func peakMemory(pid int) (int64, error) { return memoryOf(pid, "VmHWM") }

// anonymousMemory returns the bytes that a process has in memory, except those that are backed by files.
func anonymousMemory(pid int) (float64, error) {
	bytes, err := memoryOf(pid, "RssAnon")
	return float64(bytes), err
}

// memoryOf returns a field of /proc/PID/status in bytes.
func memoryOf(pid int, field string) (int64, error) {
	var kB int64
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err == nil {
		_, value, _ := strings.Cut(string(text), "\n"+field+":")
		_, err = fmt.Sscan(value, &kB)
	}
	if err != nil {
		return 0, fmt.Errorf("%s of process %d: %w", field, pid, err)
	}
	return kB << 10, nil
}

func megabytes(n float64) string { return fmt.Sprintf("%.0f MB", n/1e6) }
