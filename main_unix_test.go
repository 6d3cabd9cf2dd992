//go:build unix

package main

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	client "malla/httpapi/cli"
	"malla/node/nodetest/suite"
)

// The test binary plays the program where it is told to.
func TestMain(m *testing.M) {
	if os.Getenv("MALLA_TEST_MAIN") != "" {
		if os.Getenv("MALLA_ALLOW_SLEEP") == "" {
			os.Setenv("MALLA_ALLOW_SLEEP", "true") // tests leave the machine's power management alone
		}
		main()
	}
	os.Exit(m.Run())
}

// A process is a node that this test started.
type process struct {
	*exec.Cmd
	addr string // host:port of its API
	log  string // file of what it logged
}

// serve starts a node by itself and waits until it is ready.
func serve(t *testing.T, flags ...string) process {
	t.Helper()
	return serveWith(t, exec.Command(os.Args[0]), flags...)
}

// serveWith is like serve, with cmd as the command that starts the program.
func serveWith(t *testing.T, cmd *exec.Cmd, flags ...string) process {
	t.Helper()
	dir := t.TempDir()
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	cmd.Args = append(cmd.Args, append([]string{"serve", "--data", filepath.Join(dir, "data"), "--advertise", "127.0.0.1",
		"--http", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--reserve", "64MB"}, flags...)...)
	cmd.Env = append(os.Environ(), "MALLA_TEST_MAIN=1")
	cmd.Stderr = log
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill() })
	kill := time.AfterFunc(time.Minute, func() { cmd.Process.Kill() })
	defer kill.Stop()
	ready := regexp.MustCompile(`malla is ready: +http://(\S+)`)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if found := ready.FindStringSubmatch(lines.Text()); found != nil {
			go func() {
				for lines.Scan() { // it must not wait for somebody to read
				}
			}()
			return process{cmd, found[1], log.Name()}
		}
	}
	text, _ := os.ReadFile(log.Name())
	t.Fatalf("it did not become ready: %s", text)
	return process{}
}

// end waits for the end of the process, sending the signal again and again
// where it is to be sent.
func (p process) end(t *testing.T, again syscall.Signal) syscall.WaitStatus {
	t.Helper()
	ended := make(chan struct{})
	go func() { p.Wait(); close(ended) }()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for timeout := time.After(time.Minute); ; {
		select {
		case <-ended:
			return p.ProcessState.Sys().(syscall.WaitStatus)
		case <-tick.C:
			if again != 0 && p.said("stopping") {
				p.Process.Signal(again)
			}
		case <-timeout:
			t.Fatal("it does not end")
		}
	}
}

func (p process) said(words string) bool {
	text, err := os.ReadFile(p.log)
	return err == nil && bytes.Contains(text, []byte(words))
}

// hold begins a request that does not end by itself, so that stopping takes a
// while.
func (p process) hold(t *testing.T) {
	t.Helper()
	_, port, _ := strings.Cut(p.addr, ":")
	conn, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	fmt.Fprintf(conn, "POST /auth/signup HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 100\r\nExpect: 100-continue\r\n\r\n")
	answer := make([]byte, 16)
	if _, err := conn.Read(answer); err != nil || !bytes.Contains(answer, []byte("100")) {
		t.Fatalf("the request is not under way: %q, %v", answer, err)
	}
}

// TestSignalStopsAtOnceTheSecondTime: the first one lets requests come to their end,
// the second one waits for nothing.
func TestSignalStopsAtOnceTheSecondTime(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	p := serve(t)
	p.hold(t)
	p.Process.Signal(syscall.SIGINT)
	if s := p.end(t, syscall.SIGINT); !s.Signaled() || s.Signal() != syscall.SIGINT {
		t.Errorf("it ended in order, with code %d", s.ExitStatus())
	}
}

// A shell script starts its background jobs with SIGINT ignored.
func TestSignalRepeatedEndsABackgroundNodeAtOnce(t *testing.T) {
	suite.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("only on Linux does a node reset an ignored SIGINT")
	}
	t.Parallel()
	p := serveWith(t, exec.Command("sh", "-c", `trap '' INT; exec "$0" "$@"`, os.Args[0]))
	p.hold(t)
	p.Process.Signal(syscall.SIGINT)
	if s := p.end(t, syscall.SIGINT); s.Signal() != syscall.SIGINT {
		t.Errorf("%v, want the second SIGINT to end it", p.ProcessState)
	}
}

func TestSignalStopsInOrder(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	p := serve(t)
	p.Process.Signal(syscall.SIGTERM)
	if s := p.end(t, 0); s.ExitStatus() != 0 {
		text, _ := os.ReadFile(p.log)
		t.Errorf("exit code %d: %s", s.ExitStatus(), text)
	}
}

// TestLeaveRefusesTheLastNode: with --leave-on-stop it says why it stays a
// member.
func TestLeaveRefusesTheLastNode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	p := serve(t, "--leave-on-stop")
	p.Process.Signal(syscall.SIGTERM)
	if s := p.end(t, 0); s.ExitStatus() != 1 || !p.said("stays a member") {
		text, _ := os.ReadFile(p.log)
		t.Errorf("exit code %d: %s", s.ExitStatus(), text)
	}
}

// TestLeaveHasItsOwnExitCode, so that a supervisor need not try again.
func TestLeaveHasItsOwnExitCode(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	if err := os.Mkdir(filepath.Join(data, "raft"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(data, "raft", "mesh"), []byte("left\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "serve", "--data", data, "--http", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--peer", "127.0.0.1:0")
	cmd.Env = append(os.Environ(), "MALLA_TEST_MAIN=1")
	said, err := cmd.CombinedOutput()
	if code := cmd.ProcessState.ExitCode(); code != client.ExitRemoved || !bytes.Contains(said, []byte("empty data directory")) {
		t.Errorf("exit code %d, %v: %s", code, err, said)
	}
}

// TestSlack asks the kernel how late it may wake a node, which is settled before
// the node begins.
func TestSlack(t *testing.T) {
	suite.Slow(t)
	node := serve(t)
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/timerslack_ns", node.Process.Pid))
	if err != nil {
		t.Skip("nobody tells:", err)
	}
	if got := strings.TrimSpace(string(text)); got != "2000000" {
		t.Errorf("%s ns, want 2000000", got)
	}
}

// TestSystemdIsTold when a node takes changes, and when it stops.
func TestSystemdIsTold(t *testing.T) {
	suite.Slow(t)
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(t.TempDir(), "notify"), Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	socket.SetReadDeadline(time.Now().Add(time.Minute))
	told := func(want string) {
		t.Helper()
		text := make([]byte, 1000)
		if n, err := socket.Read(text); err != nil || !strings.HasPrefix(string(text[:n]), want) {
			t.Errorf("%q, %v, want %q", text[:n], err, want)
		}
	}
	t.Setenv("NOTIFY_SOCKET", socket.LocalAddr().String())
	p := serve(t)
	told("READY=1\nSTATUS=Serves http://")
	p.Process.Signal(syscall.SIGTERM)
	told("STOPPING=1\n")
	p.end(t, 0)
}

// TestCompletion: bash completes what is typed by the script that malla prints.
func TestCompletion(t *testing.T) {
	t.Parallel()
	suite.Tool(t, "bash")
	cmd := exec.Command("bash", "-c", `source <("$0" completion bash); COMP_WORDS=("$0" serve --log-format j) COMP_CWORD=3; _malla "$0"; echo "${COMPREPLY[@]}"`, os.Args[0])
	cmd.Env = append(os.Environ(), "MALLA_TEST_MAIN=1")
	if said, err := cmd.CombinedOutput(); string(said) != "json\n" {
		t.Errorf("%q, %v, want json", said, err)
	}
}

func TestSignalEndsANodeAtAnyPointOfItsStart(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	for after := 5 * time.Millisecond; after < time.Second; after += after / 8 {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "serve", "--data", t.TempDir(), "--advertise", "127.0.0.1",
			"--http", "127.0.0.1:0", "--gossip", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--reserve", "64MB")
		cmd.Env = append(os.Environ(), "MALLA_TEST_MAIN=1")
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(after, func() { cmd.Process.Signal(syscall.SIGTERM) })
		if status := (process{Cmd: cmd}).end(t, 0); status != 0 && status.Signal() != syscall.SIGTERM {
			t.Errorf("SIGTERM after %s: %v", after, cmd.ProcessState)
		}
	}
}
