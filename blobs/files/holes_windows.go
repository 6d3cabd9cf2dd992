package files

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// PunchHole gives n bytes of a writable file back to the disk, which then read as zeros. Both numbers must be multiples of 64 KiB.
func PunchHole(f *os.File, at, n int64) error {
	handle, span := windows.Handle(f.Fd()), [2]int64{at, at + n} // FILE_ZERO_DATA_INFORMATION
	var returned uint32
	if err := windows.DeviceIoControl(handle, windows.FSCTL_SET_SPARSE, nil, 0, nil, 0, &returned, nil); err != nil {
		return err
	}
	return windows.DeviceIoControl(handle, windows.FSCTL_SET_ZERO_DATA, (*byte)(unsafe.Pointer(&span)), uint32(unsafe.Sizeof(span)), nil, 0, &returned, nil)
}
