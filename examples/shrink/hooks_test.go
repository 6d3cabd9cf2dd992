//go:build unix

// Package shrink tests the example hooks of `malla shrink --after` against mocks.
package shrink

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

const (
	apiKey = "0123456789abcdef0123456789abcdef"

	// oddName breaks a script that treats a name as code, a pattern, a URL or a line.
	oddName = "-Amélie's \"夜\" $(exit 1) `exit 1` $HOME & #1 [a-z]* 100%s \\n\nend\n"
)

// hook is one of the scripts with its environment.
type hook struct {
	script  string
	env     map[string]string
	library string // the folder that the other program knows as /media
	temp    string
}

// newHook serves the mock of a program below the URL base /base, and points the program's hook at it.
func newHook(t *testing.T, program string, mock http.Handler) *hook {
	t.Helper()
	routes := http.NewServeMux()
	routes.Handle("/base/", http.StripPrefix("/base", mock))
	routes.Handle("/", http.RedirectHandler("/base/", http.StatusTemporaryRedirect))
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)

	h := &hook{script: "./" + program + ".sh", library: filepath.Join(t.TempDir(), "my [films]"), temp: t.TempDir()}
	prefix := strings.ToUpper(program)
	h.env = map[string]string{
		prefix + "_URL":       server.URL + "/base/",
		prefix + "_API_KEY":   apiKey,
		prefix + "_PATH_FROM": h.library + "/",
		prefix + "_PATH_TO":   "/media",
		"TMPDIR":              h.temp,
		"CURL":                suite.Tool(t, "curl"),
		"PATH":                standIns + ":" + filepath.Dir(suite.Tool(t, "jq")) + ":" + os.Getenv("PATH"),
	}
	return h
}

// standIns has a sleep that does not wait, and a curl that refuses a key in its command line.
var standIns, _ = filepath.Abs("testdata")

// run runs the hook as malla does after it replaced oldFile with file. Both are relative to the library.
func (h *hook) run(t *testing.T, oldFile, file string) (output string, err error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), h.script)
	cmd.Env = []string{
		"MALLA_EVENT=shrunk", "MALLA_ORIGINAL=", "MALLA_SIZE=1", "MALLA_OLD_SIZE=2",
		"MALLA_FILE=" + filepath.Join(h.library, file),
		"MALLA_OLD_FILE=" + filepath.Join(h.library, oldFile),
	}
	for name, value := range h.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	printed, err := cmd.CombinedOutput()
	return string(printed), err
}

func (h *hook) mustRun(t *testing.T, oldFile, file string) {
	t.Helper()
	if output, err := h.run(t, oldFile, file); err != nil || output != "" {
		t.Fatalf("got %v and %q, want success and no output", err, output)
	}
}

// readJSON is stricter than the real programs, which ignore unknown fields. It answers the request if it returns false.
func readJSON(w http.ResponseWriter, r *http.Request, body any) bool {
	if r.Header.Get("Content-Type") != "application/json" {
		w.WriteHeader(http.StatusUnsupportedMediaType)
		return false
	}
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(body); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return false
	}
	return true
}

func TestHooksReportWrongSettings(t *testing.T) {
	mocks := map[string]http.Handler{"sonarr": &arr{kind: sonarr}, "radarr": &arr{kind: radarr}, "jellyfin": &jellyfin{}}
	for program, mock := range mocks {
		prefix := strings.ToUpper(program)
		for _, row := range []struct{ name, setting, remove, want string }{
			{"no key", "_API_KEY", apiKey, prefix + "_API_KEY"},
			{"wrong key", "_API_KEY", "f", "401"},
			{"no URL base", "_URL", "/base", "redirects"},
		} {
			t.Run(program+" with "+row.name, func(t *testing.T) {
				h := newHook(t, program, mock)
				h.env[prefix+row.setting] = strings.Replace(h.env[prefix+row.setting], row.remove, "", 1)
				if output, err := h.run(t, "a/a.mkv", "a/a.mkv"); err == nil || !strings.Contains(output, row.want) {
					t.Errorf("got %v and %q, want a failure with %q", err, output, row.want)
				}
			})
		}
	}
}
