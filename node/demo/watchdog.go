package demo

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"malla/node/process"
)

// Watchdog runs in a process of its own, so that it can clean up after a demo that was killed. It
// creates the temporary folder and writes its quoted path to out. Then it reads the id of each
// process that starts, and the negative id of each that ends. At the end of the input, it kills the
// remaining processes and deletes the folder.
func Watchdog(in io.Reader, out io.Writer) error {
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	parent, err := filepath.Abs(os.TempDir())
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(parent, "malla-demo-")
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%q\n", dir)
	alive := map[int]bool{}
	for lines := bufio.NewReader(in); ; {
		var pid int
		if _, err := fmt.Fscanln(lines, &pid); err != nil {
			break
		}
		if delete(alive, -pid); pid > 1 {
			alive[pid] = true
		}
	}
	for pid := range alive {
		process.KillFamily(pid)
	}
	for range 25 { // a dying process may still create a file
		if err = os.RemoveAll(dir); err == nil {
			break
		}
		time.Sleep(tick)
	}
	return err
}

// watchdog is the process that runs [Watchdog].
type watchdog struct {
	dir    string
	cmd    *exec.Cmd
	input  io.WriteCloser
	stderr bytes.Buffer
}

func startWatchdog(program string) (w *watchdog, err error) {
	w = &watchdog{cmd: exec.Command(program, "demo-watchdog")}
	w.cmd.Env, w.cmd.Stderr, w.cmd.SysProcAttr = environment(), &w.stderr, detached()
	if w.input, err = w.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := w.cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := w.cmd.Start(); err != nil {
		return nil, err
	}
	if _, err := fmt.Fscanf(out, "%q\n", &w.dir); err != nil {
		left := w.close()
		why := bytes.TrimSpace(bytes.TrimPrefix(w.stderr.Bytes(), []byte("malla: ")))
		return nil, errors.Join(fmt.Errorf("create a temporary folder: %s; set TMPDIR to a writable folder", why), left)
	}
	return w, nil
}

func (w *watchdog) add(pid int)    { fmt.Fprintln(w.input, pid) }
func (w *watchdog) remove(pid int) { fmt.Fprintln(w.input, -pid) }

// close returns when the folder is deleted.
func (w *watchdog) close() error {
	w.input.Close()
	if w.cmd.Wait() != nil {
		return os.RemoveAll(w.dir)
	}
	return nil
}

// path returns the path of a file in the temporary folder.
func (d *demo) path(name string) string { return filepath.Join(d.watchdog.dir, name) }
