package encode

import (
	"os"

	"malla/node/media"
)

// applyPatch changes a file of the given size in place, so that a large one needs no second copy.
func applyPatch(f *os.File, size int64, p media.Patch) error {
	if by := p.Growth(); by != 0 {
		buf := make([]byte, min(size-p.To, 256<<10))
		for left := size - p.To; left > 0; left -= int64(len(buf)) {
			buf = buf[:min(left, int64(len(buf)))]
			at := size - left
			if by > 0 { // from the end, or the data would overwrite itself
				at = p.To + left - int64(len(buf))
			}
			if _, err := f.ReadAt(buf, at); err != nil {
				return err
			}
			if _, err := f.WriteAt(buf, at+by); err != nil {
				return err
			}
		}
		if err := f.Truncate(size + by); err != nil {
			return err
		}
	}
	_, err := f.WriteAt(p.Data, p.From)
	return err
}
