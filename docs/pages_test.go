package docs

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var root = os.DirFS("..")

// texts gives every file of ours that ends so, by its path from the root.
func texts(t *testing.T, end string) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{"vendor", "node_modules", "data", ".cache", ".git"}, d.Name()):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(name, end):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		found[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := fs.ReadFile(root, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// hasFlag tells whether a command takes a flag; one without a name is its default.
func hasFlag(command *kong.Node, name string) bool {
	for ; command != nil; command = command.DefaultCmd {
		for _, group := range command.AllFlags(false) {
			for _, flag := range group {
				if flag.Name == name || flag.Tag.Negatable != "" && "no-"+flag.Name == name {
					return true
				}
			}
		}
	}
	return false
}

func child(command *kong.Node, name string) *kong.Node {
	for _, c := range command.Children {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// TestFlagsExist looks at what is said of commands, also where it is not run.
func TestFlagsExist(t *testing.T) {
	program := commandLine(t)
	said := regexp.MustCompile("\\bmalla((?: +[^\\s`#|;)]+)+)")
	for page, text := range texts(t, ".md") {
		for _, words := range said.FindAllStringSubmatch(strings.ReplaceAll(text, "-->", ""), -1) {
			command := program
			for _, word := range strings.Fields(words[1]) {
				flag, isFlag := strings.CutPrefix(word, "--")
				if next := child(command, word); next != nil {
					command = next
				} else if flag, _, _ = strings.Cut(flag, "="); isFlag && !hasFlag(command, flag) {
					t.Errorf("%s: %s has no --%s", page, command.FullPath(), flag)
				}
			}
		}
	}
}

// TestMessagesExist holds messages.md to what the program and the pages say.
func TestMessagesExist(t *testing.T) {
	var said strings.Builder
	for _, end := range []string{".go", ".js"} {
		for name, text := range texts(t, end) {
			if !strings.HasSuffix(name, "_test.go") {
				said.WriteString(text)
			}
		}
	}
	rows := regexp.MustCompile("(?m)^\\| `([^`]+)` \\|").FindAllStringSubmatch(read(t, "docs/reference/messages.md"), -1)
	if rows == nil {
		t.Fatal("the page has no messages")
	}
	for _, row := range rows {
		for part := range strings.SplitSeq(row[1], "…") {
			if !strings.Contains(said.String(), strings.TrimSpace(part)) {
				t.Errorf("nothing says %q", part)
			}
		}
	}
}

// TestLinks follows every link inside the repository.
func TestLinks(t *testing.T) {
	all := texts(t, ".md")
	htmlExamples := regexp.MustCompile("(?ms)^```html\n.*?^```$") // their addresses are on the reader's site
	for page, text := range all {
		text = htmlExamples.ReplaceAllString(text, "")
		for _, link := range regexp.MustCompile(`(?:\]\(|src=")([^)"\s]+)[)"]`).FindAllStringSubmatch(text, -1) {
			if strings.Contains(link[1], "://") {
				continue
			}
			file, anchor, _ := strings.Cut(link[1], "#")
			target := page
			if file != "" {
				target = path.Join(path.Dir(page), file)
			}
			if _, err := fs.Stat(root, target); err != nil {
				t.Errorf("%s: %v", page, err)
			} else if anchor != "" && !anchors(all[target])[anchor] {
				t.Errorf("%s: %s has no heading #%s", page, target, anchor)
			}
		}
	}
}

// TestLinksOfTheProgram follows the pages that messages, comments and example files name.
func TestLinksOfTheProgram(t *testing.T) {
	pages := texts(t, ".md")
	named := regexp.MustCompile(`\b(docs/[a-z/-]+\.md)(?:#([a-z-]+))?`)
	for _, end := range []string{".go", ".js", ".html", ".json", ".yml", ".yaml", ".toml", ".sh", ".conf", "file"} {
		for name, text := range texts(t, end) {
			if !strings.Contains(text, "docs/") { // much faster than the regular expression
				continue
			}
			for _, link := range named.FindAllStringSubmatch(text, -1) {
				if page, ok := pages[link[1]]; !ok || link[2] != "" && !anchors(page)[link[2]] {
					t.Errorf("%s: there is no %s", name, link[0])
				}
			}
		}
	}
}

// TestLinksReachEveryPage checks that the README lists the whole manual, or links to a page that does.
func TestLinksReachEveryPage(t *testing.T) {
	pages, indexes := texts(t, ".md"), map[string]string{"docs/deploy": "docs/install.md", "docs/reference": "docs/reference/README.md"}
	for page := range pages {
		index := cmp.Or(indexes[path.Dir(page)], "README.md")
		link := strings.TrimPrefix(page, path.Dir(index)+"/")
		if strings.HasPrefix(page, "docs/") && page != index && !strings.Contains(pages[index], "]("+link+")") {
			t.Errorf("%s does not link to %s", index, page)
		}
	}
}

// TestPathsExist holds to the code what design.md and CONTRIBUTING say of where things are.
func TestPathsExist(t *testing.T) {
	for _, page := range []string{"docs/design.md", ".github/CONTRIBUTING.md"} {
		for _, file := range regexp.MustCompile("`([a-z][\\w./-]*/[\\w./-]*)`").FindAllStringSubmatch(read(t, page), -1) {
			if _, err := fs.Stat(root, strings.TrimSuffix(file[1], "/")); err != nil {
				t.Errorf("%s: %v", page, err)
			}
		}
	}
}

var (
	headings    = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// anchors are the names that GitHub gives to the headings of a page.
func anchors(text string) map[string]bool {
	found := map[string]bool{}
	for _, heading := range headings.FindAllStringSubmatch(text, -1) {
		name := punctuation.ReplaceAllString(strings.ToLower(heading[1]), "")
		found[strings.ReplaceAll(name, " ", "-")] = true
	}
	return found
}
