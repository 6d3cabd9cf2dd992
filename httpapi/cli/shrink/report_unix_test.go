//go:build unix

package shrink

import (
	"fmt"
	"os"
	"syscall"
	"testing"
)

func TestFailureNamesTheIDsThatLackPermission(t *testing.T) {
	ids := fmt.Sprintf(" for user %d and group %d", os.Geteuid(), os.Getegid())
	for cause, want := range map[error]string{syscall.EACCES: "write: permission denied" + ids, syscall.EROFS: "write: read-only file system"} {
		if got := failureText(fmt.Errorf("write: %w", cause)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
