//go:build !windows

package sparse

import "os"

// allowHoles does nothing: every file may have holes.
func allowHoles(*os.File) {}
