package subsonic

import (
	"os"
	"strings"
	"testing"
)

// TestSchemaHasEveryCall keeps the list whole by which the answers are tested.
func TestSchemaHasEveryCall(t *testing.T) {
	schema, err := os.ReadFile("testdata/opensubsonic.txt")
	if err != nil {
		t.Fatal(err)
	}
	for name := range calls {
		if !strings.Contains(string(schema), "\n"+name+"()") {
			t.Errorf("testdata/opensubsonic.txt does not say what %s answers", name)
		}
	}
}
