// Longtests lists the tests that do more in `make test-all` than in CI: those with long parts or with a
// seed. .ci/test runs it in the root of the repository. Each line has a package and a test.
//
// It follows names instead of types, so it may list a test too many. It does not follow methods
// of other packages.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

func main() {
	tests, err := list(os.DirFS("."))
	if err != nil {
		fmt.Fprintln(os.Stderr, "longtests:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(tests, "\n"))
}

// A graph maps a name to the declarations that mention it. Each starts with its package and a space.
type graph map[string][]string

var testName = regexp.MustCompile(` (Test|Fuzz)[^a-z]`)

func list(tree fs.FS) (tests []string, err error) {
	users := graph{}
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name()[0] == '.' || d.Name() == "testdata" || name == "data"):
			return fs.SkipDir
		case d.IsDir() || path.Ext(name) != ".go" || path.Dir(name) == suite:
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err == nil {
			users.add(path.Join("malla", path.Dir(name)), file)
		}
		return err
	})
	reached := map[string]bool{}
	for _, name := range []string{"All", "Long", "LongExcept", "Rows", "Seed", "Rand"} {
		users.visit("malla/"+suite+" "+name, reached)
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(reached)), func(name string) bool { return !testName.MatchString(name) }), err
}

const suite = "node/nodetest/suite"

func (g graph) add(pkg string, file *ast.File) {
	imports := map[string]string{}
	for _, i := range file.Imports {
		imported := strings.Trim(i.Path.Value, `"`)
		if imports[path.Base(imported)] = imported; i.Name != nil {
			imports[i.Name.Name] = imported
		}
	}
	declare := func(name *ast.Ident, body ast.Node) {
		for n := range ast.Preorder(body) {
			var used string
			switch n := n.(type) {
			case *ast.Ident:
				used = pkg + " " + n.Name
			case *ast.SelectorExpr:
				used = imports[types.ExprString(n.X)] + " " + n.Sel.Name
			default:
				continue
			}
			g[used] = append(g[used], pkg+" "+name.Name)
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			declare(n.Name, n)
			return false
		case *ast.ValueSpec:
			for _, name := range n.Names {
				declare(name, n)
			}
		}
		return true
	})
}

func (g graph) visit(name string, reached map[string]bool) {
	if !reached[name] {
		reached[name] = true
		for _, user := range g[name] {
			g.visit(user, reached)
		}
	}
}
