//go:build !linux && !darwin

package originals

import (
	"errors"
	"os"
)

func renameExclusive(_, _ string) error { return errors.ErrUnsupported }
func isOpenForWriting(string) bool      { return false }
func copyExtended(*os.File, string)     {}
