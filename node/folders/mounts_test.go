//go:build linux

package folders

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

// A disk that is mounted in a folder and goes away takes none of its files along.
func TestMountInAFolderGoesAway(t *testing.T) {
	suite.Slow(t)
	r, lib, now := reading(t, 3, state.Source{Follow: true})
	disk := r.at("disk")
	mount := func() {
		t.Helper()
		if err := syscall.Mount("none", disk, "tmpfs", 0, "size=1m"); err != nil {
			t.Skipf("nothing can be mounted here: %v", err)
		}
	}
	if err := os.Mkdir(disk, 0o700); err != nil {
		t.Fatal(err)
	}
	mount()
	t.Cleanup(func() { syscall.Unmount(disk, syscall.MNT_DETACH) })
	lay(t, r.at("disk/a.txt"), "on another disk")
	looks(t, r)
	if got, want := standing(lib, "disk/a.txt"), "there"; got != want {
		t.Fatalf("the file is %s, want %q", got, want)
	}
	if err := syscall.Unmount(disk, 0); err != nil {
		t.Fatal(err)
	}
	days(t, r, now, 40)
	s, _ := lib.View().Source("s1")
	if got := standing(lib, "disk/a.txt"); got != "there" || !strings.Contains(s.Problem, "the disk mounted at disk is disconnected") {
		t.Errorf("without the disk the file is %s, and the folder says %q", got, s.Problem)
	}
	mount()
	days(t, r, now, 1)
	if got, want := standing(lib, "disk/a.txt"), "missing"; got != want {
		t.Errorf("when the disk is back without the file, it is %s, want %q", got, want)
	}
	days(t, r, now, 20)
	if got, want := standing(lib, "disk/a.txt"), "missing"; got != want {
		t.Errorf("20 days after that it is %s, want %q", got, want)
	}
}
