package faultinject

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/suite"
)

// program does to files what nodes do, once it is asked to, and says what came of it.
const program = `package main

import (
	"bufio"
	"fmt"
	"os"
	"time"
)

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch lines.Text() {
		case "clock":
			fmt.Println(time.Now().Unix())
		case "keep":
			fmt.Println(put("kept", "safe", true))
		case "replace":
			fmt.Println(put("new", "not safe", true), os.Rename("new", "kept"))
		case "add":
			fmt.Println(put("long", "begin", true), put("long", " and end", false))
		}
	}
}

func put(name, text string, sync bool) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.WriteString(text); err != nil || !sync {
		return err
	}
	return f.Sync()
}
`

// TestFaultsReachAProgram builds a small program with the hooks and has its machine fail.
func TestFaultsReachAProgram(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the hooks are in files for Linux")
	}
	suite.Long(t)
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module small\n\ngo 1.24\n", "main.go": program} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := Build(t.Context(), dir, filepath.Join(dir, "small")); err != nil {
		t.Fatal(err)
	}
	p := begin(t, dir)
	if got := p.ask("clock"); abs(p.number(got)-time.Now().Unix()) > 5 {
		t.Errorf("a sound clock says %s", got)
	}
	p.ails(Ailment{Clock: -time.Hour}, "clock", func(said string) bool { return abs(p.number(said)-time.Now().Unix()+3600) < 5 })
	p.ails(Ailment{Disk: Full}, "keep", func(said string) bool { return strings.Contains(said, "no space left") })
	p.ails(Ailment{}, "keep", func(said string) bool { return said == "<nil>" })
	p.ails(Ailment{Disk: FailsOnce}, "keep", func(said string) bool { return strings.Contains(said, "input/output error") })
	if said, want := p.ask("keep"), "<nil>"; said != want {
		t.Errorf("a second write fails, too: %s, want %q", said, want)
	}
	safe, err := os.ReadFile(filepath.Join(dir, "kept"))
	if err != nil {
		t.Fatal(err)
	}
	if said, want := p.ask("replace")+p.ask("add"), "<nil> <nil><nil> <nil>"; said != want {
		t.Fatalf("got %q, want %q", said, want)
	}
	if err := (Ailment{Disk: LosesAll}).Write(p.file); err != nil {
		t.Fatal(err)
	}
	p.cmd.Wait() // it was killed
	for name, want := range map[string]string{"kept": string(safe), "new": "not safe", "long": "begin"} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != want {
			t.Errorf("after the power cut %s has %q, want %q (%v)", name, got, want, err)
		}
	}
}

func abs(n int64) int64 { return max(n, -n) }

// process is the small program while it runs.
type process struct {
	t    *testing.T
	cmd  *exec.Cmd
	file string // its ailment
	ask  func(what string) string
}

func begin(t *testing.T, dir string) *process {
	t.Helper()
	p := &process{t: t, cmd: exec.Command(filepath.Join(dir, "small")), file: filepath.Join(dir, "ailment")}
	p.cmd.Dir, p.cmd.Env = dir, append(os.Environ(), Variable+"="+p.file)
	in, err := p.cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.cmd.Process.Kill() })
	p.ask = func(what string) string {
		fmt.Fprintln(in, what)
		said := make([]byte, 1000)
		n, err := out.Read(said)
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		return strings.TrimSpace(string(said[:n]))
	}
	return p
}

// ails waits until the program answers as one with that ailment.
func (p *process) ails(a Ailment, what string, holds func(said string) bool) {
	p.t.Helper()
	if err := a.Write(p.file); err != nil {
		p.t.Fatal(err)
	}
	said := ""
	for end := time.Now().Add(20 * time.Second); time.Now().Before(end); {
		if said = p.ask(what); holds(said) {
			return
		}
	}
	p.t.Errorf("with %+v %s says %s", a, what, said)
}

func (p *process) number(text string) (n int64) {
	if _, err := fmt.Sscan(text, &n); err != nil {
		p.t.Errorf("%q is no number", text)
	}
	return n
}
