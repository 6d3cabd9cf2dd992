// Width reports lines of Go and of type-checked JavaScript that are wider than 160 columns. `make lint` runs it in the
// root of the repository.
//
// A line may be wider because of a long string, such as a message or a struct tag, which people search for in one piece.
// The files in old.txt may keep the number of wide lines that is listed there; lower it when you wrap one.
package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

const (
	maxWidth   = 160
	longString = 100 // columns
	tabWidth   = 4
)

//go:embed old.txt
var old string

func main() {
	problems, err := check(os.DirFS("."), old)
	if err != nil {
		problems = append(problems, err.Error())
	}
	for _, p := range problems {
		fmt.Fprintln(os.Stderr, p)
	}
	if len(problems) > 0 {
		os.Exit(1)
	}
}

// check returns a message for each wide line in a tree. Each line of allowed has a number and a file that may have that many.
func check(tree fs.FS, allowed string) (problems []string, err error) {
	most := map[string]int{}
	for line := range strings.Lines(allowed) {
		number, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if most[name], err = strconv.Atoi(number); err != nil {
			return nil, fmt.Errorf("old.txt has %q, want a number and a file", line)
		}
	}
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (strings.HasPrefix(d.Name(), ".") || slices.Contains(skipped, name)) {
			return fs.SkipDir
		}
		if ext := path.Ext(name); d.IsDir() || ext != ".go" && ext != ".js" {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if path.Ext(name) == ".js" && !bytes.HasPrefix(text, []byte("// @ts-check\n")) {
			return err
		}
		if wide := wideLines(string(text)); len(wide) > most[name] {
			problems = append(problems, fmt.Sprintf("%s:%d: got %d lines wider than %d columns, want at most %d: wrap your new ones among %v",
				name, wide[0], len(wide), maxWidth, most[name], wide))
		}
		return err
	})
	return problems, err
}

// skipped lists the folders that have no code of ours: the data of `make run`, and libraries.
var skipped = []string{"data", "web/vendor"}

var literal = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|` + "`[^`]*`")

// wideLines returns the numbers of the lines that are too wide.
func wideLines(text string) (numbers []int) {
	isLong := func(s string) bool { return utf8.RuneCountInString(s) >= longString }
	for i, line := range strings.Split(text, "\n") {
		width := utf8.RuneCountInString(line) + (tabWidth-1)*strings.Count(line, "\t")
		if width > maxWidth && !slices.ContainsFunc(literal.FindAllString(line, -1), isLong) {
			numbers = append(numbers, i+1)
		}
	}
	return numbers
}
