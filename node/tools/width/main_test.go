package main

import (
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

func TestWidthReportsOnlyNewWideLines(t *testing.T) {
	code := func(columns int) string { return strings.Repeat("x", columns) + "\n" }
	for _, row := range []struct {
		what, name, text, allowed string
		want                      int
	}{
		{"a line at the limit", "a.go", code(160), "", 0},
		{"a line beyond it", "a.go", code(161), "", 1},
		{"a tab counts four times", "a.go", "\t" + code(157), "", 1},
		{"a letter counts once", "a.go", strings.Repeat("ñ", 160), "", 0},
		{"a long string", "a.go", strconv.Quote(strings.Repeat("x", 100)) + code(100), "", 0},
		{"many short strings", "a.go", strings.Repeat(`"x", `, 40), "", 1},
		{"an old line", "a_test.go", code(200), "1 a_test.go\n", 0},
		{"a new line beside an old one", "a_test.go", code(200) + code(200), "1 a_test.go\n", 1},
		{"a checked module", "a.js", "// @ts-check\n" + code(200), "", 1},
		{"an old module", "a.js", code(200), "", 0},
		{"a hidden folder", ".cache/a.go", code(200), "", 0},
	} {
		got, err := check(fstest.MapFS{row.name: {Data: []byte(row.text)}}, row.allowed)
		if err != nil || len(got) != row.want {
			t.Errorf("%s: got %q and the error %v, want %d problems", row.what, got, err, row.want)
		}
	}
}
