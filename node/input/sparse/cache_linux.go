package sparse

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"malla/node/media"
)

// cached lists the parts of a span that are in the page cache, using mincore(2). A hole in a new
// file only gets there by being read. Some file systems, such as tmpfs, do not cache holes.
func cached(f *os.File, span media.Span) []media.Span {
	const window = 1 << 30 // bytes mapped at a time
	var all []media.Span
	size := int64(os.Getpagesize())
	for from := (span.From + size - 1) / size * size; from < span.To; from += window {
		length := min(span.To-from, window)
		mapped, err := unix.Mmap(int(f.Fd()), from, int(length), unix.PROT_READ, unix.MAP_SHARED)
		if err != nil {
			return nil
		}
		present := make([]byte, (length+size-1)/size)
		_, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&mapped[0])), uintptr(length), uintptr(unsafe.Pointer(&present[0])))
		unix.Munmap(mapped)
		if errno != 0 {
			return nil
		}
		for i, b := range present {
			if b&1 != 0 {
				at := from + int64(i)*size
				all = append(all, media.Span{From: at, To: min(at+size, span.To)})
			}
		}
	}
	return media.JoinSpans(all, span.To)
}

// readahead returns how many bytes the kernel reads ahead on the file's device.
func readahead(f *os.File) int64 {
	const usual = 8 << 20 // typical for devices with a large readahead
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil {
		return usual
	}
	data, err := os.ReadFile(fmt.Sprintf("/sys/class/bdi/%d:%d/read_ahead_kb", unix.Major(st.Dev), unix.Minor(st.Dev)))
	if err != nil {
		return usual
	}
	kb, err := strconv.ParseInt(strings.TrimSpace(string(data)), 10, 64)
	if err != nil {
		return usual
	}
	return kb << 10
}
