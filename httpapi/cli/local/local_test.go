package local

import (
	"path/filepath"
	"testing"
)

func TestUploadsAreRemembered(t *testing.T) {
	u := &Uploads{file: filepath.Join(t.TempDir(), "malla", "uploads.json")}
	if at := u.Location("a"); at != "" {
		t.Errorf("before anything: %q, want none", at)
	}
	for _, err := range []error{u.Remember("a", "http://n/files/1"), u.Remember("b", "http://n/files/2"), u.Remember("b", ""), u.Remember("c", "")} {
		if err != nil {
			t.Fatal(err)
		}
	}
	again := &Uploads{file: u.file}
	if again.Location("a") != "http://n/files/1" || again.Location("b") != "" {
		t.Errorf("%q, %q, want http://n/files/1 and nothing", again.Location("a"), again.Location("b"))
	}
}
