//go:build unix

package main

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/suite"
)

// run runs the program in dir. Words such as MALLA_NAME=x are set in its environment.
func run(t *testing.T, dir, line string) (output string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0])
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "MALLA_TEST_MAIN=1")
	for word := range strings.FieldsSeq(line) {
		if strings.HasPrefix(word, "MALLA_") {
			cmd.Env = append(cmd.Env, word)
		} else {
			cmd.Args = append(cmd.Args, word)
		}
	}
	text, _ := cmd.CombinedOutput()
	return string(text), cmd.ProcessState.ExitCode()
}

// systemd restarts a node after the exit code 1, but not after 2.
func TestSettingsThatAreInvalidExitWith2(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for name, row := range map[string]struct {
		line string
		want int
	}{
		"number":       {"MALLA_COPIES=many", 2},
		"range":        {"MALLA_COPIES=0", 2},
		"choice":       {"MALLA_SIGNUP=maybe", 2},
		"size":         {"--reserve lots", 2},
		"port":         {"--http 127.0.0.1:99999", 2},
		"secret":       {"MALLA_SECRET=short", 2},
		"secret file":  {"--secret-file text", 2},
		"missing file": {"--secret-file typo", 2},
		"no secret":    {"--join " + taken.Addr().String(), 2},
		"certificate":  {"--tls-cert text --tls-key text", 2},
		"data":         {"--data text", 2},
		"log":          {"--log-file typo/log", 2},
		"slots":        {"--slots=-5", 2},
		"zone":         {"--zone " + strings.Repeat("z", 64), 2},
		"public URL":   {"--public-url http://", 2},
		"host":         {"--advertise http://127.0.0.1:8000", 2},
		"same port":    {"--http " + taken.Addr().String() + " --peer " + taken.Addr().String(), 2},
		"busy":         {"--http " + taken.Addr().String(), 1},
		"not mounted":  {"--secret-file mnt/malla/secret", 1},
	} {
		t.Run(name, func(t *testing.T) {
			suite.LongExcept(t, "range", "secret", "busy")
			dir := t.TempDir()
			if err := os.Mkdir(filepath.Join(dir, "mnt"), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, "text"), []byte("text"), 0o600); err != nil {
				t.Fatal(err)
			}
			const local = "MALLA_ADVERTISE=127.0.0.1 MALLA_HTTP=127.0.0.1:0 MALLA_GOSSIP=127.0.0.1:0 MALLA_PEER=127.0.0.1:0"
			if said, code := run(t, dir, local+" serve "+row.line); code != row.want {
				t.Errorf("%s: exit code %d, want %d: %s", row.line, code, row.want, said)
			}
		})
	}
}
