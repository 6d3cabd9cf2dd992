package plantest

import (
	"strings"
	"testing"
)

// IsReason reports whether got contains want, or both are empty.
func IsReason(got, want string) bool {
	return (got == "") == (want == "") && strings.Contains(got, want)
}

// CheckPhrases checks that a command line has each phrase, or lacks it if it starts with "!".
func CheckPhrases(t *testing.T, name string, args []string, phrases ...string) {
	t.Helper()
	line := strings.Join(args, " ") + " "
	for _, phrase := range phrases {
		if text, unwanted := strings.CutPrefix(phrase, "!"); strings.Contains(line, text) == unwanted {
			t.Errorf("%s: got %s, want %q", name, line, phrase)
		}
	}
}
