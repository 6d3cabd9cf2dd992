package cli

import (
	"os"
	"os/user"
	"testing"

	"malla/httpapi/cli/exit"
)

// Cron gives a command next to nothing of its user's environment.
func TestWithoutHOME(t *testing.T) {
	me, err := user.Current()
	if err != nil || me.HomeDir == "" {
		t.Skipf("nobody knows where this user is at home: %v", err)
	}
	t.Setenv("HOME", "")
	t.Setenv("XDG_CONFIG_HOME", "")
	NewEnv(t.Context())
	if home := os.Getenv("HOME"); home != me.HomeDir {
		t.Errorf("HOME is %q, want %q", home, me.HomeDir)
	}
	// Nor is there any place for a login where the user is a number alone.
	t.Setenv("HOME", "")
	s := &shell{t: t, env: Env{ctx: t.Context()}}
	s.fails(ExitUsage, "set HOME", "ls", "--server", "localhost:1")
	s.fails(exit.Unavailable, "no answer from http://localhost:1: connect: connection refused", "status", "--server", "localhost:1")
}
