//go:build !linux && !darwin

package files

import "errors"

// Exchange is not supported on this system.
func Exchange(_, _ string) error { return errors.ErrUnsupported }

func syncFileSystem(string) error { return errors.ErrUnsupported }
