package sandbox

import (
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestCUDAGetsWhatItsDriverNeeds(t *testing.T) {
	if err := Check(); err != nil {
		t.Skip(err)
	}
	listen := func(network, addr string) string {
		l, err := net.Listen(network, addr)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		return l.Addr().String()
	}
	tries := map[string]string{
		"write a thread's name": "/proc/thread-self/comm", "listen": "@" + rand.Text(),
		"connect": listen("unix", "@"+rand.Text()), "dial": listen("tcp", "127.0.0.1:0"), "datagrams": "",
		"open its parent's memory": fmt.Sprintf("/proc/%d/mem", os.Getpid()),
	}
	for _, cuda := range []bool{false, true} {
		may := map[string]bool{"write a thread's name": cuda && !controlsKernel(), "listen": cuda}
		said := imprisoned(t, tries, func(program string) Cell { return Cell{Programs: []string{program}, Cards: true, CUDA: cuda} })
		for what := range tries {
			if got := said[what] == ""; got != may[what] {
				t.Errorf("CUDA %t, %s: got allowed %t, want %t: %s", cuda, what, got, may[what], said[what])
			}
			absent := cuda && what == "connect" && strings.HasSuffix(said[what], syscall.ENOENT.Error()) // the driver's daemon seems to be missing
			if said[what] != "" && !denied(said[what]) && !absent {
				t.Errorf("CUDA %t, %s: got the error %q, want it denied", cuda, what, said[what])
			}
		}
	}
	if os.Geteuid() == 0 {
		repeatAsUser(t)
	}
}

// repeatAsUser runs the test again without root's privileges.
func repeatAsUser(t *testing.T) {
	program, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join("/tmp", "malla-"+rand.Text()) // the test's own folders are private
	if err := os.WriteFile(path, program, 0o755); err != nil {
		t.Fatal(err)
	}
	defer os.Remove(path)
	const nobody = 65534
	cmd := exec.Command(path, "-test.run=^"+t.Name()+"$")
	cmd.Dir, cmd.Env, cmd.SysProcAttr = "/", []string{}, &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	if out, err := cmd.CombinedOutput(); cmd.ProcessState == nil {
		t.Skipf("cannot run as another user: %v", err)
	} else if err != nil {
		t.Errorf("as another user: %v: %s", err, out)
	}
}
