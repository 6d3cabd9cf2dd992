package suite

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/repo"
)

// command returns the words that a program prints in the repository.
func command(t *testing.T, program string, args ...string) []string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), Tool(t, program), args...)
	cmd.Dir, cmd.Stderr = repo.Root, t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v", program, args, err)
	}
	return strings.Fields(string(out))
}

// packages returns the packages whose row of .ci/packages meets a condition.
func packages(t *testing.T, condition string) []string {
	t.Helper()
	return command(t, "bash", ".ci/test", "packages", condition)
}

// list returns the words that a pattern finds in a file of the repository.
func list(t *testing.T, file, pattern string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repo.Root, file))
	found := regexp.MustCompile(pattern).FindSubmatch(text)
	if err != nil || found == nil {
		t.Fatalf("%s has no %s: %v", file, pattern, err)
	}
	return regexp.MustCompile(`\w+`).FindAllString(string(found[1]), -1)
}

func TestQuickTestsLinkNoLargeLibraries(t *testing.T) {
	quick := packages(t, `set != "slow"`)
	if !slices.Contains(quick, "./node/e2e/releases") {
		t.Fatalf("got the packages %q, want node/e2e/releases among them", quick)
	}
	const format = `{{if eq .Name "main"}}{{range .Deps}}{{$.ImportPath}}:{{.}} {{end}}{{end}}`
	large := regexp.MustCompile(`^(\S+\.test):.*(chromedp|aws-sdk|mockoidc|zitadel|pebble)`)
	reported := map[string]bool{}
	for _, link := range command(t, "go", append([]string{"list", "-test", "-f", format}, quick...)...) {
		if m := large.FindStringSubmatch(link); m != nil && !reported[m[0]] {
			reported[m[0]] = true
			t.Errorf("%s links %s: move that test to a package that is slow in .ci/packages", m[1], m[2])
		}
	}
}

func TestPackagesAndWorkflowsLeaveNothingOut(t *testing.T) {
	groups := list(t, "Makefile", `(?m)^GROUPS *=(.*)`)
	known := `NF == 5 && group ~ /^(` + strings.Join(groups, "|") + `)$/ && set ~ /^(quick|mixed|slow)$/ && how ~ /^(together|alone|race)$/`
	if wrong := packages(t, "!("+known+")"); len(wrong) > 0 {
		t.Errorf("the rows of %s in .ci/packages have words that its head does not explain", wrong)
	}

	if listed := list(t, ".ci/packages", `(?s)\n# directory(.*)`); slices.Contains(listed, "quick") {
		t.Error("a row of .ci/packages says quick, want mixed: CI would miss the slow tests that the package gets later")
	}
	if left := packages(t, `set == "quick"`); !slices.Contains(left, "./node/ports") || slices.Contains(left, "./node/organizer") {
		t.Errorf("got %s as packages with only quick tests, want node/ports among them, but not node/organizer", left)
	}

	for workflow, variable := range map[string]string{"test.yml": "CI_PARTS", "test-all.yml": "ALL_PARTS"} {
		want := list(t, "Makefile", `(?m)^`+variable+` *=(.*)`)
		at := slices.Index(want, "GROUPS")
		want = slices.Replace(want, at, at+1, groups...)
		if got := list(t, ".github/workflows/"+workflow, `part: \[(.*)\]`); !slices.Equal(got, want) {
			t.Errorf("%s runs the parts %s, want %s", workflow, got, want)
		}
	}
}
