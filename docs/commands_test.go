// Package docs holds the pages to what malla does.
package docs

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest"
	"malla/node/nodetest/group"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/suite"
)

// pagePorts are those that stand in the pages. Each gets a reserved one in its place.
var pagePorts = regexp.MustCompile(`\b(80|79)\d\d\b`)

// pagesInCI are the README, and the guides for converting, access, durability and upgrades.
var pagesInCI = []string{
	"README", "convert", "recipes", "automation", "lending", "two-computers",
	"users", "sharing", "web-site", "scripts", "three-nodes", "backup", "recovery", "upgrading",
}

// TestCommands runs the examples of the README, the tutorials and the guides. Each page
// gets a shell that session.sh makes, in a copy of the repository without data.
func TestCommands(t *testing.T) {
	if exec.Command("bash", "-c", "((BASH_VERSINFO[0] >= 5))").Run() != nil {
		suite.Missing(t, "bash 5")
	}
	for _, tool := range []string{"jq", "zstd", "curl", "make"} {
		suite.Tool(t, tool)
	}
	program := buildProgram(t)
	for page, text := range texts(t, ".md") {
		if page != "README.md" && !isGuide(page) {
			continue
		}
		if examples := examplesOf(page, text); examples != nil {
			t.Run(strings.TrimSuffix(path.Base(page), ".md"), func(t *testing.T) {
				suite.LongExcept(t, pagesInCI...)
				if page == "docs/web-site.md" {
					suite.Tool(t, "rclone")
				}
				t.Parallel()
				followPage(t, program, page, examples)
			})
		}
	}
}

func followPage(t *testing.T, program, page string, examples []example) {
	script, outputs := []byte(read(t, "docs/session.sh")), t.TempDir()
	if page == "README.md" { // with this copy, make has nothing to link
		script = fmt.Appendf(script, "\nmkdir bin && cp %q bin/malla\n", program)
	} else {
		script = fmt.Appendf(script, "\ninstall_malla %q\n", program)
	}
	if path.Dir(page) == "docs" {
		script = append(script, "first_node\n"...)
	}
	for i, e := range examples {
		form := "{\n%s\n} >\"$output\" 2>&1\n"
		if e.fails() {
			form = "if {\n%s\n} >\"$output\" 2>&1; then false; fi\n"
		}
		script = fmt.Appendf(script, "at %s \"$OUTPUTS/%d\"\n"+form, e.place, i, e.command)
	}
	free := map[string]string{}
	script = pagePorts.ReplaceAllFunc(script, func(p []byte) []byte {
		if free[string(p)] == "" {
			_, free[string(p)], _ = strings.Cut(nodetest.ReserveAddr(t), ":")
		}
		return []byte(free[string(p)])
	})
	log, nas := logfile.New(t, "the shell"), t.TempDir()
	script = bytes.ReplaceAll(script, []byte("/mnt/nas"), []byte(nas))
	if err := run(t, script, log, "OUTPUTS="+outputs); err != nil {
		places, failures := log.Lines("== "), log.Lines("failed: ")
		t.Fatalf("%v %s%s", err, strings.Join(places[max(0, len(places)-1):], ""), strings.Join(failures, ""))
	}
	for i, e := range examples {
		printed, err := os.ReadFile(filepath.Join(outputs, strconv.Itoa(i)))
		if err != nil {
			t.Fatal(err)
		}
		if lines := e.missing(strings.ReplaceAll(string(printed), nas, "/mnt/nas")); lines != nil {
			t.Errorf("%s: %s\ndid not print:\n%s\nbut:\n%s", e.place, e.command, strings.Join(lines, "\n"), printed)
		}
	}
}

// run runs a script from a copy of the repository, and ends what it left running.
func run(t *testing.T, script []byte, log logfile.File, variables ...string) error {
	dir, file := repository(t), filepath.Join(t.TempDir(), "script")
	if err := os.WriteFile(file, script, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", file)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.Env = dir, log.File, log.File, append(environment(t, dir), variables...)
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
	return append(env, "HOME="+dir, "XDG_CONFIG_HOME="+dir+"/.config", "XDG_CACHE_HOME="+dir+"/cache", "MALLA_ADVERTISE=127.0.0.1", "MALLA_ALLOW_SLEEP=true")
}
