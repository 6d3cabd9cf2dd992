package demo

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

// A session is a running malla demo.
type session struct {
	t      *testing.T
	cmd    *exec.Cmd
	dir    string   // its home and its temporary directory
	ours   *os.File // our end of its pipe or terminal
	output []byte
	seen   int // how much of output expect has consumed
}

// newSession prepares a demo that starts with SIGINT ignored, as a script's background job does.
func newSession(t *testing.T, program string, args ...string) *session {
	s := &session{t: t, dir: t.TempDir()}
	s.cmd = exec.CommandContext(t.Context(), "/bin/sh", append([]string{"-c", `trap '' INT; exec "$@"`, "sh", program, "demo"}, args...)...)
	s.cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + s.dir, "HOME=" + s.dir,
		"MALLA_LOG_FILE=" + filepath.Join(s.dir, "log"), "MALLA_SECRET=wrong", "MALLA_TOKEN=wrong", "MALLA_VOTERS=1"}
	return s
}

func (s *session) startWithPipe() *session {
	r, w, err := os.Pipe()
	must(s.t, err)
	defer w.Close()
	s.t.Cleanup(func() { r.Close() })
	s.ours, s.cmd.Stdout, s.cmd.Stderr = r, w, w
	must(s.t, s.cmd.Start())
	return s
}

// startInTerminal returns a function that checks that the terminal's mode is as before.
func (s *session) startInTerminal() (restored func()) {
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	must(s.t, err)
	s.ours = os.NewFile(uintptr(fd), "terminal")
	s.t.Cleanup(func() { s.ours.Close() })
	must(s.t, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	must(s.t, err)
	theirs, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(s.t, err)
	defer theirs.Close()
	before, err := unix.IoctlGetTermios(fd, unix.TCGETS)
	must(s.t, err)
	s.cmd.Stdin, s.cmd.Stdout, s.cmd.Stderr = theirs, theirs, theirs
	s.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	must(s.t, s.cmd.Start())
	const leaveScreen = "\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l"
	return func() {
		if after, err := unix.IoctlGetTermios(fd, unix.TCGETS); err != nil || *after != *before || !bytes.Contains(s.output, []byte(leaveScreen)) {
			s.t.Errorf("the terminal was not restored: %v", err)
		}
	}
}

// expect reads until the pattern matches.
func (s *session) expect(pattern string) {
	s.t.Helper()
	s.ours.SetReadDeadline(time.Now().Add(5 * time.Minute))
	for re, buf := regexp.MustCompile(pattern), make([]byte, 1<<16); ; {
		rest := s.output[s.seen:]
		if at := re.FindIndex(rest); at != nil {
			s.seen += at[1]
			return
		}
		n, err := s.ours.Read(buf)
		if s.output = append(s.output, buf[:n]...); err != nil {
			s.t.Fatalf("no %q before %v:\n%s", pattern, err, bytes.ReplaceAll(s.output, []byte("\x1b"), nil))
		}
	}
}

// shell runs a malla command in a shell that the demo's file has signed in.
func (s *session) shell(program string, args ...string) []byte {
	s.t.Helper()
	shell := exec.Command("sh", append([]string{"-c", `. "$HOME"/*/env; "$0" "$@"`, program}, args...)...)
	shell.Env = []string{"HOME=" + s.dir}
	said, err := shell.CombinedOutput()
	if err != nil {
		s.t.Fatalf("malla %v: %v\n%s", args, err, said)
	}
	return said
}

// changePassword signs in with the printed link's password and changes it, which revokes all tokens.
func (s *session) changePassword() {
	s.t.Helper()
	link := regexp.MustCompile(`(http://[\d.:]+)/#demo=(\w+)`).FindStringSubmatch(string(s.output))
	if link == nil {
		s.t.Fatalf("no link in %q", s.output)
	}
	c := &api.Client{Base: link[1]}
	_, err := c.Login(s.t.Context(), user, link[2])
	must(s.t, err)
	_, err = c.ChangePassword(s.t.Context(), link[2], "another long one")
	must(s.t, err)
}

// ends checks the exit code, and that no file or process is left.
func (s *session) ends(code int) {
	s.t.Helper()
	defer time.AfterFunc(time.Minute, func() { s.cmd.Process.Signal(syscall.SIGQUIT) }).Stop()
	rest, _ := io.ReadAll(s.ours) // a terminal ends with an error
	s.output = append(s.output, rest...)
	if s.cmd.Wait(); s.cmd.ProcessState.ExitCode() != code {
		s.t.Errorf("got %s, want %d: %q", s.cmd.ProcessState, code, rest)
	}
	if left, _ := os.ReadDir(s.dir); len(left) > 0 && code >= 0 {
		s.t.Errorf("it exited before deleting %v", left)
	}
	nodetest.Eventually(s.t, "nothing is left", func() error {
		left, _ := filepath.Glob(s.dir + "/*")
		processes, _ := filepath.Glob("/proc/[0-9]*")
		for _, p := range processes {
			args, _ := os.ReadFile(p + "/cmdline")
			if cwd, _ := os.Readlink(p + "/cwd"); strings.Contains(string(args)+cwd, s.dir) {
				left = append(left, string(args))
			}
		}
		if len(left) > 0 {
			return fmt.Errorf("found %q", left)
		}
		return nil
	})
}

func TestDemoCommand(t *testing.T) {
	suite.Long(t)
	program, dir := nodetest.Program(t), t.TempDir()
	short, song := filepath.Join(dir, "it's short.mkv"), filepath.Join(dir, "song.mp3")
	must(t, testmedia.Film(t.Context(), short, 1, 1))
	must(t, nodetest.Song(t.Context(), song, 1))

	t.Run("chaos", func(t *testing.T) {
		s := newSession(t, program, "--chaos", "--nodes=3", "--duration=12s").startWithPipe()
		s.expect(`segments on [23] nodes`)
		s.expect(`node\d killed .* [1-9] task`)
		s.expect(`same bytes from 3 of 3 nodes`)
		s.ends(0)
	})
	t.Run("keys", func(t *testing.T) {
		s := newSession(t, program, "--nodes=3", "--duration=4s")
		restored := s.startInTerminal()
		s.expect(`split the film`)
		s.ours.WriteString("1k\x1b[Bp3k")
		s.expect(`No majority: 0 of 3`)
		s.ours.WriteString("r2p")
		s.expect(`same bytes from 2 of 3 nodes`)
		if said := s.shell(program, "jobs"); !bytes.Contains(said, []byte("demo.mp4")) {
			t.Errorf("malla jobs without node1: %s", said)
		}
		s.ours.WriteString("c")
		s.expect(`s  Deleting`)
		s.expect(`━|─`)
		s.ours.WriteString("pq")
		s.ends(0)
		restored()
	})
	for name, tc := range map[string]struct {
		end  func(*session)
		code int
	}{
		"Ctrl-C":          {func(s *session) { s.ours.WriteString("\x03") }, 130},
		"SIGKILL":         {func(s *session) { syscall.Kill(-s.cmd.Process.Pid, syscall.SIGKILL) }, -1},
		"closed terminal": {func(s *session) { s.ours.Close() }, 130},
	} {
		t.Run(name+" with a paused node", func(t *testing.T) {
			s := newSession(t, program, "--nodes=1", "--duration=10s", "--exit")
			s.startInTerminal()
			s.expect(`━`)
			s.ours.WriteString("p")
			s.expect(`was paused during segment`)
			tc.end(s)
			s.ends(tc.code)
		})
	}
	for step, signal := range map[string]os.Signal{"Starting": os.Interrupt, "Generating": syscall.SIGTERM, "Uploading": os.Interrupt} {
		t.Run("signal while "+step, func(t *testing.T) {
			s := newSession(t, program, "--nodes=2", "--duration=5s", "--exit").startWithPipe()
			s.expect(step)
			must(t, s.cmd.Process.Signal(signal))
			s.ends(130)
		})
	}
	t.Run("short film and closed pipe", func(t *testing.T) {
		s := newSession(t, program, "--nodes=1", short).startWithPipe()
		s.expect(`(?s)Not split.*Verified: 25 frames.*keep running`)
		s.ours.Close()
		s.ends(0)
	})
	t.Run("deleted film and changed password", func(t *testing.T) {
		s := newSession(t, program, "--nodes=1", short)
		s.startInTerminal()
		s.expect(`convert again`)
		s.shell(program, "rm", "--yes", filepath.Base(short))
		s.ours.WriteString("c")
		s.expect(`(?s)Deleting.*Verified: 25 frames`)
		s.changePassword()
		s.expect(`token was revoked`)
		s.ours.WriteString("cq")
		s.ends(0)
	})
	t.Run("changed password with --exit", func(t *testing.T) {
		s := newSession(t, program, "--nodes=1", "--duration=10s", "--exit").startWithPipe()
		s.expect(`split the film`)
		s.changePassword()
		s.expect(`malla: .*token was revoked`)
		s.ends(1)
	})
	t.Run("truncated film", func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "half.mkv")
		must(t, testmedia.Film(t.Context(), path, 2, 1))
		stat, err := os.Stat(path)
		must(t, err)
		must(t, os.Truncate(path, stat.Size()/2))
		s := newSession(t, program, "--nodes=1", "--exit", path).startWithPipe()
		s.expect(`(?s)Verified.*The input is damaged`)
		s.ends(0)
	})
	t.Run("refusals", func(t *testing.T) {
		for _, tc := range []struct {
			arg, env, want string
			code           int
		}{
			{"--nodes=0", "", "use 1 to 9", 2},
			{"--nodes=100", "", "use 1 to 9", 2},
			{"--nodes=0", "MALLA_SLOTS=many", "use 1 to 9", 2},
			{"--nodes=0", "MALLA_LOG_LEVEL=loud", "use 1 to 9", 2},
			{"--duration=0s", "", "--duration", 2},
			{"--port=65535", "", "--port", 2},
			{"missing.mp4", "", "no such file", 2},
			{dir, "", "not a regular file", 2},
			{"demo.go", "", "Name a video file", 2},
			{song, "", "no video", 2},
			{"--exit", "PATH=" + dir, "needs ffmpeg", 1},
			{"--exit", "TMPDIR=" + short, "set TMPDIR", 1},
		} {
			s := newSession(t, program, tc.arg)
			s.cmd.Env = append(s.cmd.Env, tc.env)
			s.startWithPipe().expect(tc.want)
			s.ends(tc.code)
		}
	})
}
