// Package docs holds the pages to what malla does.
package docs

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest"
	"malla/node/nodetest/group"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/suite"
)

// pages are those whose commands are run, in the order in which one reader goes
// through them on one machine.
var pages = []string{
	"README.md", "docs/using.md", "docs/transcode.md", "docs/codecs.md", "docs/api.md", "docs/install.md", "docs/https.md",
	"docs/mesh.md", "docs/settings.md", "docs/troubleshooting.md", "docs/backup.md",
}

// commands finds what is run: blocks that begin with ```sh and no more, and in
// comments, which readers do not see, what they do by hand: <!-- run: stop two -->.
// A block that cannot run here says what it lacks: ```sh needs docker.
var commands = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$|^<!-- run: (.*?) -->$")

// pagePorts are those that stand in the pages. Each gets a reserved one in its place.
var pagePorts = regexp.MustCompile(`\b(80|79)\d\d\b`)

// TestCommands runs the commands of the pages as they stand there, in one shell
// that session.sh makes, from a copy of the repository without data.
func TestCommands(t *testing.T) {
	if exec.Command("bash", "-c", "((BASH_VERSINFO[0] >= 5))").Run() != nil {
		suite.Missing(t, "bash 5")
	}
	for _, tool := range []string{"jq", "zstd", "curl", "make"} {
		suite.Tool(t, tool)
	}
	script, err := os.ReadFile("session.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join("..", page))
		if err != nil {
			t.Fatal(err)
		}
		for _, at := range commands.FindAllSubmatchIndex(text, -1) {
			line := 1 + bytes.Count(text[:at[0]], []byte("\n"))
			from, to := max(at[2], at[4]), max(at[3], at[5])
			script = fmt.Appendf(script, "\nat %s:%d\n%s\n", page, line, text[from:to])
		}
	}
	script = bytes.ReplaceAll(script, []byte("/mnt/nas"), []byte(t.TempDir())) // the NAS of the examples
	free := map[string]string{}
	script = pagePorts.ReplaceAllFunc(script, func(p []byte) []byte {
		if free[string(p)] == "" {
			_, free[string(p)], _ = strings.Cut(nodetest.ReserveAddr(t), ":")
		}
		return []byte(free[string(p)])
	})
	log := logfile.New(t, "the shell")
	if err := run(t, script, log); err != nil {
		places, failures := log.Lines("== "), log.Lines("failed: ")
		t.Errorf("%v %s%s", err, strings.Join(places[max(0, len(places)-1):], ""), strings.Join(failures, ""))
	}
}

// run runs a script from a copy of the repository, and ends what it left running.
func run(t *testing.T, script []byte, log logfile.File) error {
	dir, file := repository(t), filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(file, script, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", file)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.Env = dir, log.File, log.File, environment(t, dir)
	if err := group.Start(cmd); err != nil {
		return err
	}
	defer group.Kill(cmd)
	return cmd.Wait()
}

// sources leaves out the nodes and files of a reader who has followed the pages in this checkout.
var sources = regexp.MustCompile(`^(\.ci|\.cache|Makefile|go\.(mod|sum)|.*\.go|blobs|cluster|docs|examples|httpapi|node|web)$`)

// repository is a folder with links to the sources in ours.
func repository(t *testing.T) string {
	dir := t.TempDir()
	entries, err := os.ReadDir("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !sources.MatchString(e.Name()) {
			continue
		}
		path, err := filepath.Abs(filepath.Join("..", e.Name()))
		if err == nil {
			err = os.Symlink(path, filepath.Join(dir, e.Name()))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// environment is ours without settings of malla, with a home in dir.
func environment(t *testing.T, dir string) []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "MALLA_") })
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} { // in the home of before
		path, err := exec.Command("go", "env", name).Output()
		if err != nil {
			t.Fatal(err)
		}
		env = append(env, name+"="+strings.TrimSpace(string(path)))
	}
	return append(env, "HOME="+dir, "XDG_CONFIG_HOME="+dir+"/.config", "MALLA_ADVERTISE=127.0.0.1")
}
