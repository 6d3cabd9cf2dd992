package node

import (
	"os"
	"testing"
)

// TestDataFormatIsClaimed by the first version that writes another one, before
// it writes anything else.
func TestDataFormatIsClaimed(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	for _, step := range []struct {
		what    string
		format  int
		version string
		reads   bool
		file    string // that is there then
	}{
		{"a version of the first format", 1, "v1.0.0", true, ""},
		{"one of the next", 2, "v2.0.0", true, "2 v2.0.0\n"},
		{"the one after that", 2, "v2.1.0", true, "2 v2.0.0\n"},
		{"the first one again", 1, "v1.0.0", false, "2 v2.0.0\n"},
	} {
		err := claimFormat(data, step.format, step.version)
		text, _ := os.ReadFile(formatPath(data))
		if (err == nil) != step.reads || string(text) != step.file {
			t.Errorf("%s: %v, and the file says %q", step.what, err, text)
		}
	}
	if err := os.WriteFile(formatPath(data), []byte("\x00"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := claimFormat(data, 2, "v2.0.0"); err == nil {
		t.Error("a damaged file counts as none")
	}
}
