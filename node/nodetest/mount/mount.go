// Package mount gives tests their own file systems, to simulate a full disk or a power loss.
package mount

import (
	"bytes"
	"fmt"
	"os/exec"
	"testing"

	"malla/node/nodetest/suite"
)

// Run runs a program. If it fails, the error includes its output.
func Run(args ...string) error {
	if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%v: %w: %s", args, err, bytes.TrimSpace(out))
	}
	return nil
}

// Temp runs mount with args on a new directory, and unmounts it when the test ends. It skips the
// test if mounting is not allowed, and in the quick set, which is the same for every user.
func Temp(t *testing.T, args ...string) (dir string) {
	t.Helper()
	suite.Slow(t)
	dir = t.TempDir()
	if err := Run(append(append([]string{"mount"}, args...), dir)...); err != nil {
		t.Skip("needs to mount file systems, as root: ", err)
	}
	t.Cleanup(func() { Run("umount", "-l", dir) })
	return dir
}
