package cli

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
)

func TestConfigThatOthersMayReadIsRefused(t *testing.T) {
	song := []byte("a song")
	url, _ := server(t, song, song)
	s, get := loggedIn(t, url), []string{"get", "song", "-o", "-"}
	s.ok(get...)

	file := filepath.Join(s.env.ConfigDir, "config.json")
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	s.fails(exit.Failed, "chmod 600", get...)
	if err := os.WriteFile(file, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	s.fails(exit.Failed, "log in again", get...)
}

func TestServerNames(t *testing.T) {
	for given, want := range map[string]string{
		"localhost:8000":             "http://localhost:8000",
		"http://a:1/":                "http://a:1",
		"https://media.example.org":  "https://media.example.org",
		"https://example.org/malla/": "https://example.org/malla",
		"ftp://a":                    "",
		"http://":                    "",
		"http://user:pass@a":         "",
		"http://a/?q=1":              "",
		"http://a b":                 "",
	} {
		got, err := checkServer(given)
		if got != want || (err == nil) != (want != "") {
			t.Errorf("%q becomes %q, %v; want %q", given, got, err, want)
		}
	}
	for listen, want := range map[string]string{
		"": "http://127.0.0.1:8000", ":9000": "http://127.0.0.1:9000", "0.0.0.0:1": "http://127.0.0.1:1",
		"[::]:1": "http://127.0.0.1:1", "10.0.0.7:8000": "http://10.0.0.7:8000",
	} {
		if got := ownAddress(listen); got != want {
			t.Errorf("a node that listens on %q is at %q, want %q", listen, got, want)
		}
	}
}

func TestExitCodes(t *testing.T) {
	for name, tc := range map[string]struct {
		err  error
		code int
	}{
		"nothing wrong":      {nil, exit.Done},
		"no such file":       {&httpapi.Problem{Status: http.StatusNotFound, Detail: "x"}, exit.NotFound},
		"session ended":      {&httpapi.Problem{Status: http.StatusUnauthorized, Detail: "x"}, exit.Denied},
		"mesh has no leader": {&httpapi.Problem{Status: http.StatusServiceUnavailable, Detail: "x"}, exit.Unavailable},
		"bad option":         {&httpapi.Problem{Status: http.StatusBadRequest, Detail: "x"}, exit.Failed},
		"wrong usage":        {Usage("x"), ExitUsage},
		"one of several":     {errors.Join(errors.New("x"), &httpapi.Problem{Status: http.StatusNotFound, Detail: "y"}), exit.NotFound},
	} {
		var said strings.Builder
		if code := Report(&said, tc.err); code != tc.code {
			t.Errorf("%s: %d, want %d (%s)", name, code, tc.code, said.String())
		}
	}
	s := newShell(t)
	s.fails(exit.Unavailable, "no answer", "status", "--server", "127.0.0.1:1")
	s.fails(ExitUsage, "--server", "status", "--server", "ftp://x")
	s.fails(ExitUsage, "unknown flag", "ls", "--nonsense")
}

func TestPlainTextHidesControls(t *testing.T) {
	if got := sanitize("a\x1b]0;x\x07b\u202e"); strings.ContainsAny(got, "\x1b\x07\u202e") || !strings.HasPrefix(got, "a") {
		t.Errorf("%q", got)
	}
	for text, want := range map[string]string{"می\u200cخواهم": "می\u200cخواهم", "👩\u200d👩\u200d👧 Familie": "👩\u200d👩\u200d👧 Familie", "日本\u3000語": "日本 語"} {
		if got := sanitize(text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}
