package awake

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// fakeInhibitor puts a systemd-inhibit first on the PATH that refuses one kind of lock. The pipe gets the kind that it grants, and
// ends with the lock.
func fakeInhibitor(t *testing.T, refused string) (open func() *bufio.Reader) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "lock")
	script := "#!/bin/sh\n[ \"$1\" != --what=" + refused + " ] || exit 1\nexec 3>'" + pipe + "'\necho \"$1\" >&3\nshift 3\n\"$@\"\n"
	for _, err := range []error{syscall.Mkfifo(pipe, 0o600), os.WriteFile(filepath.Join(dir, "systemd-inhibit"), []byte(script), 0o700)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return func() *bufio.Reader {
		f, err := os.Open(pipe)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { f.Close() })
		return bufio.NewReader(f)
	}
}

func wantLockUntil(t *testing.T, lock *bufio.Reader, want string, end func()) {
	t.Helper()
	if got, err := lock.ReadString('\n'); got != "--what="+want+"\n" {
		t.Errorf("got the lock %q, %v, want %s", got, err, want)
	}
	end()
	if rest, err := io.ReadAll(lock); len(rest) > 0 || err != nil {
		t.Errorf("got %q, %v, want the end of the lock", rest, err)
	}
}

func TestInhibitorIsTheBestThatLogindAllows(t *testing.T) {
	for refused, want := range map[string]string{"nothing": "sleep", "sleep": "idle"} {
		open := fakeInhibitor(t, refused)
		release := prevent()
		wantLockUntil(t, open(), want, release)
	}
}

func TestInhibitorEndsWithAKilledProcess(t *testing.T) {
	if os.Getenv("MALLA_TEST_INHIBIT") != "" {
		While(t.Context(), func() bool { return true })
	}
	open := fakeInhibitor(t, "nothing")
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), "MALLA_TEST_INHIBIT=1")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	wantLockUntil(t, open(), "sleep", func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
}
