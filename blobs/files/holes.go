package files

import "os"

// CanPunchHoles reports whether [PunchHole] works on the disk of dir. FAT and most network shares cannot do it.
func CanPunchHoles(dir string) bool {
	const size = 64 << 10 // several blocks on any disk
	f, err := os.CreateTemp(dir, "holes-*")
	if err != nil {
		return false
	}
	defer os.Remove(f.Name())
	defer f.Close()
	return f.Truncate(size) == nil && PunchHole(f, 0, size) == nil
}
