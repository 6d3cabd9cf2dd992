//go:build !linux && !darwin && !windows

package files

import (
	"errors"
	"os"
)

// PunchHole is not supported on this system.
func PunchHole(*os.File, int64, int64) error { return errors.ErrUnsupported }
