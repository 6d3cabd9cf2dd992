package sparse

import (
	"os"

	"golang.org/x/sys/windows"
)

// allowHoles marks the file as sparse, so that Windows does not fill unwritten parts with zeros. On
// a file system without sparse files, that filling just costs time and space.
func allowHoles(f *os.File) {
	var n uint32
	windows.DeviceIoControl(windows.Handle(f.Fd()), windows.FSCTL_SET_SPARSE, nil, 0, nil, 0, &n, nil)
}
