package sandbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// TestMain is also the program in the jail: it tries what it is told to, and says why
// each thing failed.
func TestMain(m *testing.M) {
	told := os.Getenv("MALLA_JAIL_TEST_TRY")
	if told == "" {
		os.Exit(m.Run())
	}
	var what map[string]string
	if err := json.Unmarshal([]byte(told), &what); err != nil {
		panic(err)
	}
	said := map[string]string{}
	for name, arg := range what {
		if err := try(name, arg); err != nil {
			said[name] = err.Error()
		}
	}
	json.NewEncoder(os.Stdout).Encode(said)
}

// errHidden means that the kernel returned an empty file instead of refusing to open it.
var errHidden = errors.New("it is empty")

func try(name, arg string) error {
	parent := os.Getppid()
	switch strings.Fields(name)[0] {
	case "read":
		_, err := os.ReadFile(arg)
		return err
	case "list":
		_, err := os.ReadDir(arg)
		return err
	case "write":
		return os.WriteFile(arg, []byte("x"), 0o600)
	case "make":
		f, err := os.OpenFile(arg, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err == nil {
			f.Close()
		}
		return err
	case "rename":
		return os.Rename(arg, arg+".new")
	case "chmod":
		return os.Chmod(arg, 0o777)
	case "link":
		return os.Link(arg, arg+".link")
	case "run":
		return exec.Command(arg).Run()
	case "dial":
		conn, err := net.Dial("tcp", arg)
		if err == nil {
			conn.Close()
		}
		return err
	case "listen":
		_, err := net.Listen("unixpacket", arg)
		return err
	case "connect":
		_, err := net.Dial("unix", arg)
		return err
	case "datagrams":
		_, err := unix.Socket(unix.AF_UNIX, unix.SOCK_DGRAM, 0)
		return err
	case "open":
		_, err := os.OpenFile(arg, os.O_WRONLY, 0)
		return err
	case "environment":
		all, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", parent))
		if err == nil && len(all) == 0 {
			err = errHidden
		}
		return err
	case "memory":
		_, err := unix.ProcessVMReadv(parent, []unix.Iovec{{}}, []unix.RemoteIovec{{}}, 0)
		return err
	case "signal":
		return syscall.Kill(parent, syscall.SIGUSR1)
	case "limit":
		return unix.Prlimit(parent, unix.RLIMIT_CORE, nil, &unix.Rlimit{})
	case "namespace":
		return unix.Unshare(unix.CLONE_NEWUSER)
	}
	return errors.New("what is that?")
}

// TestSandboxAllowsOnlyTheGivenFiles: a program gets nothing else of what is this test's own.
func TestSandboxAllowsOnlyTheGivenFiles(t *testing.T) {
	if err := Check(); err != nil {
		t.Skip(err)
	}
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil { // as malla serve does
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := func(name string) string {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(name), 0o600)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	input, output, other, notes := file("in/this"), file("out/this"), file("in/other"), file("own/notes")
	link, changed, aside := filepath.Join(dir, "link"), filepath.Join(dir, "changed"), filepath.Join(dir, "aside")
	if err := errors.Join(os.Symlink(file("media/this"), link), os.Symlink(filepath.Dir(file("private/that")), aside), os.Symlink(filepath.Join(aside, "that"), changed)); err != nil {
		t.Fatal(err)
	}
	chained := filepath.Join(dir, "chained")
	if err := errors.Join(os.Symlink(file("private/last"), chained+"2"), os.Symlink(chained+"2", chained)); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	defer signal.Stop(signals)

	may := map[string]string{
		"read its input": input, "read an input behind a link": link, "read its output": output, "write its output": output, "write nowhere": os.DevNull,
		"make a file of its own": notes + "2", "rename its own": notes, "list its own": filepath.Dir(notes), "run a program": "/bin/true",
	}
	mayNot := map[string]string{
		"read another input": other, "read behind two links": changed, "write its input": input, "list the folder of its input": filepath.Dir(input), "make a file elsewhere": output + "2",
		"read the list of users": "/etc/passwd", "chmod its output": output, "link its own": notes + "2", "dial": listener.Addr().String(),
		"environment of its parent": "", "memory of its parent": "", "signal its parent": "", "limit its parent": "", "namespace": "", "read behind a link to a link": chained,
	}
	all := map[string]string{}
	for _, some := range []map[string]string{may, mayNot} {
		for what, arg := range some {
			all[what] = arg
		}
	}
	said := imprisoned(t, all, func(program string) Cell {
		return Cell{Programs: []string{program}, Read: []string{input, link, changed, chained}, Write: []string{output}, Own: filepath.Dir(notes)}
	})
	for what := range may {
		if said[what] != "" {
			t.Errorf("it may not %s: %s, want none", what, said[what])
		}
	}
	for what := range mayNot {
		if !denied(said[what]) {
			t.Errorf("%s: got the error %q, want it denied", what, said[what])
		}
	}
	select {
	case <-signals:
		t.Error("a signal came out")
	default:
	}
}

// denied reports whether an error is a refusal. A missing file or a wrong argument also fails without a sandbox.
func denied(said string) bool {
	return strings.HasSuffix(said, syscall.EACCES.Error()) || strings.HasSuffix(said, syscall.EPERM.Error()) || said == errHidden.Error()
}

// imprisoned has this program try things in a cell.
func imprisoned(t *testing.T, what map[string]string, cell func(program string) Cell) map[string]string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	told, err := json.Marshal(what)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program)
	cmd.Env = []string{"MALLA_JAIL_TEST_TRY=" + string(told)}
	var out, complaints strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &complaints
	var ran error
	if err := cell(program).Do(func() { ran = cmd.Run() }); err != nil || ran != nil {
		t.Fatalf("%v, %v: %s", err, ran, complaints.String())
	}
	said := map[string]string{}
	if err := json.Unmarshal([]byte(out.String()), &said); err != nil {
		t.Fatalf("%v: %s", err, strconv.Quote(out.String()))
	}
	return said
}
