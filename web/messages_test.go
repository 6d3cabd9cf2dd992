package web

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/nodetest/suite"
)

// goSource returns the text of the nodes' Go files, without tests.
func goSource(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	for _, dir := range []string{"../cluster", "../httpapi", "../node"} {
		tree := os.DirFS(dir)
		err := fs.WalkDir(tree, ".", func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			text, err := fs.ReadFile(tree, name)
			all.Write(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all.String()
}

// A message that is reworded in Go would silently stay English on the page.
func TestTranslatedMessagesAreThoseOfTheNodes(t *testing.T) {
	suite.Slow(t)
	source, verb := goSource(t), regexp.MustCompile(`%(\.\d)?[sqdf]`)
	entries := regexp.MustCompile(`(?m)^  '((?:[^'\\]|\\.)*)':\s+'((?:[^'\\]|\\.)*)',$`).FindAllStringSubmatch(sources(t, ".js")["assets/js/i18n/messages-es.js"], -1)
	if len(entries) < 100 {
		t.Fatalf("got %d messages, want at least 100", len(entries))
	}
	for _, entry := range entries {
		format := strings.ReplaceAll(entry[1], `\'`, `'`)
		if !strings.Contains(source, `"`+format+`"`) && !strings.Contains(source, `"`+strings.TrimSuffix(format, "%s")+`"`) {
			t.Errorf("no node says %q", format)
		}
		for _, n := range references(entry[2], `\{(\d)\}`) {
			if values := len(verb.FindAllString(format, -1)); int(n[0]-'0') > values {
				t.Errorf("the translation of %q has {%s}, want at most {%d}", format, n, values)
			}
		}
	}
}

func TestNotesAreTranslatedWithTheirArguments(t *testing.T) {
	source, err := os.ReadFile("../node/convert/note/kinds.go")
	if err != nil {
		t.Fatal(err)
	}
	arguments := func(text, entry string) (all []string) {
		for _, m := range regexp.MustCompile(entry).FindAllStringSubmatch(text, -1) {
			all = append(all, fmt.Sprint(m[1], slices.Sorted(slices.Values(references(m[2], `\{(\w+)`)))))
		}
		return all
	}
	got, want := arguments(sources(t, ".js")["assets/js/i18n/notes-es.js"], `(?m)^  (\w+): '(.*)',$`), arguments(string(source), `\("(\w+)",\s+"(.*)"\)`)
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestIdleReasonsAreTranslated(t *testing.T) {
	source, err := os.ReadFile("../httpapi/api/idle.go")
	if err != nil {
		t.Fatal(err)
	}
	codes := references(string(source), `IdleCode = "(\w+)"`)
	for _, language := range []string{"en", "es"} {
		texts := sources(t, ".js")["assets/js/i18n/"+language+"-progress.js"]
		for _, entry := range []string{`'idle\.(\w+)':`, `'idle\.cure\.(\w+)':`} {
			got := slices.DeleteFunc(references(texts, entry), func(code string) bool { return code == "text" })
			if len(codes) == 0 || !slices.Equal(got, codes) {
				t.Errorf("%s, %s: got %v, want %v", language, entry, got, codes)
			}
		}
	}
}
