package suite

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

func TestQuickTestsLinkNoLargeLibraries(t *testing.T) {
	quick, err := exec.Command(Tool(t, "bash"), Root+"/.ci/test", "quick-packages").Output()
	if err != nil || !strings.Contains(string(quick), "malla/node/e2e/releases\n") {
		t.Fatalf("got the packages %q and the error %v, want node/e2e/releases among them", quick, err)
	}
	args := append([]string{"list", "-test", "-f", "{{.ImportPath}} {{.Deps}}"}, strings.Fields(string(quick))...)
	programs, err := exec.Command("go", args...).Output()
	if err != nil {
		t.Fatal(err)
	}
	large := regexp.MustCompile(`(?m)^(\S+\.test) .*(chromedp|aws-sdk|mockoidc|zitadel|pebble)`)
	for _, m := range large.FindAllSubmatch(programs, -1) {
		t.Errorf("%s links %s: move that test below node/e2e", m[1], m[2])
	}
}
